//! Checks that CoreDNS is ready, and spreads its pods across nodes.

use std::time::Duration;

use components::kubernetes::BALANCER;
use net::kubernetes::Api;
use net::probes;
use net::probes::ProbeResult;
use serde_json::Value;
use wire::Note;

use super::api::readiness;
use super::roles::{CONTROL_PLANE_LABEL, taints};
use super::{api, retry_until};

pub(super) const COREDNS_PATH: &str = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";
pub(super) const DNS_SERVICE_PATH: &str = "/api/v1/namespaces/kube-system/services/kube-dns";
const SPREAD_TIMEOUT: Duration = Duration::from_secs(30);

/// Checks that a pod of the current CoreDNS revision is ready, which needs the scheduler, pod network and kube-proxy.
pub(super) fn check_dns(api: &Api) -> Result<(), Note> {
    let coredns = api.get(COREDNS_PATH)?.unwrap_or_default();
    let (status, wanted) = (&coredns["status"], &coredns["spec"]["replicas"]);
    let count = |key: &str| status[key].as_u64().unwrap_or(0);
    let is_observed = status["observedGeneration"] == coredns["metadata"]["generation"];
    // More pods are ready than the previous revision has.
    let ready = count("readyReplicas") + count("updatedReplicas") > count("replicas");
    if *wanted == 0 || (is_observed && ready) { Ok(()) } else { Err(Note::new("kubernetes-no-dns")) }
}

/// Fails if no API server responds. Warns if CoreDNS is missing, or has replicas but none is ready.
pub(super) fn probe() -> ProbeResult {
    let coredns = api::admin(BALANCER, probes::PROBE_TIMEOUT).and_then(|api| api.get(COREDNS_PATH));
    coredns.map_or_else(ProbeResult::failed, |deployment| dns_result(deployment.as_ref()))
}

fn dns_result(deployment: Option<&Value>) -> ProbeResult {
    let code = match deployment {
        None => Some("kubernetes-dns-missing"),
        // The operator has replaced CoreDNS.
        Some(it) if it["spec"]["replicas"] == 0 => {
            return ProbeResult::passed().with_reading(wire::probe::NOT_APPLICABLE, true);
        }
        Some(it) => (it["status"]["readyReplicas"].as_u64().unwrap_or(0) == 0).then_some("kubernetes-no-dns"),
    };
    ProbeResult { note: code.map(Note::new), ..ProbeResult::passed() }
}

/// Evicts a CoreDNS pod if all are on one node. Kubernetes does not rebalance pods, so a cluster that was scaled out
/// from one node would lose DNS for minutes if that node failed. Errors are only logged.
pub(super) fn spread_dns(api: &Api, should_wait: bool) {
    let attempt = || {
        let pods = api.list("/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns")?;
        let Some(pod) = colocated_pod(&pods) else { return Ok(()) };
        let others: Vec<_> = api
            .list("/api/v1/nodes")?
            .into_iter()
            .filter(|node| node["metadata"]["name"] != pod["spec"]["nodeName"])
            .collect();
        // A new node is tainted until some seconds after it is ready.
        if others.iter().any(|node| taints(node).all(|taint| taint["key"] == CONTROL_PLANE_LABEL)) {
            return super::drain::evict_pod(api, pod).map(drop);
        }
        if others.is_empty() { Ok(()) } else { Err(Note::new("kubernetes-no-dns")) }
    };
    if let Err(error) = retry_until(if should_wait { SPREAD_TIMEOUT } else { Duration::ZERO }, attempt) {
        tracing::warn!("cannot spread CoreDNS across nodes: {error}");
    }
}

/// The pod to evict if there are several, all ready and all on one node.
fn colocated_pod(pods: &[Value]) -> Option<&Value> {
    let [first, .., last] = pods else { return None };
    let serves = |pod: &Value| {
        readiness(pod).is_some_and(|it| it["status"] == "True") && pod["metadata"]["deletionTimestamp"].is_null()
    };
    pods.iter().all(|pod| serves(pod) && pod["spec"]["nodeName"] == first["spec"]["nodeName"]).then_some(last)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn dns_probe_passes_only_with_a_ready_coredns_pod() {
        let scaled =
            |wanted: u64, ready: u64| json!({ "spec": { "replicas": wanted }, "status": { "readyReplicas": ready } });
        for (deployment, code, omitted) in [
            (None, Some("kubernetes-dns-missing"), false),
            (Some(scaled(2, 0)), Some("kubernetes-no-dns"), false),
            (Some(scaled(2, 1)), None, false),
            (Some(scaled(0, 0)), None, true),
        ] {
            let result = dns_result(deployment.as_ref());
            assert_eq!(result.note.as_ref().map(|note| note.code.as_str()), code);
            assert_eq!(result.readings.contains_key(wire::probe::NOT_APPLICABLE), omitted);
        }
    }
}
