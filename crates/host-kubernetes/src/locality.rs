//! Makes Services prefer endpoints on the client's node.
//!
//! The pods of a lost node remain Service endpoints until the node is marked unreachable, which takes 22 s or more. A
//! node with a local replica is not affected by that delay.

use net::kubernetes::Api;
use serde_json::json;
use wire::Note;

use super::dns::{COREDNS_PATH, DNS_SERVICE_PATH};

/// Sets `PreferSameNode` on a Service. kube-proxy still uses other nodes' pods if its own node has no ready one.
fn prefer_same_node(api: &Api, service: &str) -> Result<(), Note> {
    let Some(present) = api.get(service)? else { return Ok(()) };
    if present["spec"]["selector"].is_null() || !present["spec"]["trafficDistribution"].is_null() {
        return Ok(());
    }
    let patch = json!({ "spec": { "trafficDistribution": "PreferSameNode" } });
    // Kubernetes before 1.34 rejects the value, or ignores the field.
    api.request("PATCH", service, Some(("merge-patch+json", &patch)), &[404, 422]).map(drop)
}

/// Applies the preference to a namespace's Services and to DNS. Scales CoreDNS to 3 if there are at least 3 nodes.
pub fn prefer_local_endpoints(api: &Api, namespace: &str) -> Result<(), Note> {
    let services = format!("/api/v1/namespaces/{namespace}/services");
    for service in api.list(&services)? {
        prefer_same_node(api, &format!("{services}/{}", super::api::namespaced_name(&service)[1]))?;
    }
    prefer_same_node(api, DNS_SERVICE_PATH)?;
    // Keep any replica count other than kubeadm's default: the operator has set it.
    let has_default = api.get(COREDNS_PATH)?.is_some_and(|coredns| coredns["spec"]["replicas"] == 2);
    if has_default && api.list("/api/v1/nodes")?.len() > 2 {
        api.merge_patch(COREDNS_PATH, &json!({ "spec": { "replicas": 3 } }))?;
    }
    Ok(())
}
