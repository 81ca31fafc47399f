//! Cluster-wide add-ons and node roles, applied through this control plane node.

use std::collections::BTreeMap;
use std::io::Read;
use std::time::Duration;

use components::kubernetes::BALANCER;
use host_system::{Error, command};
use net::kubernetes::Api;
use net::probes;
use net::probes::ProbeResult;
use serde_json::{Value, json};
use wire::Note;
use wire::kubernetes::{ADMINS, Addons, ApiFacts, Master, Roles};

use super::api::{kubelet_version, node_path, readiness};
use super::control_plane::ControlPlaneRecord;
use super::network_plugin::require_ready;
use super::{
    api, authorities, credentials, etcd_secret, locality, release, retry_until, state_file, tokens, volumes,
    write_if_changed,
};

/// The ConfigMap that records the settings of the applied add-ons.
const RECORD: &str = "quorate-addons";
const MASTER: &str = "node-role.kubernetes.io/control-plane";
const WORKER: &str = "node-role.kubernetes.io/worker";
pub(super) const COREDNS: &str = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";
const LIMIT: Duration = Duration::from_secs(240);
/// Calico's manifest, including its CRDs, has 3 MiB.
const LONGEST_MANIFEST: u64 = 64 << 20;

fn taints(node: &Value) -> impl Iterator<Item = &Value> {
    node["spec"]["taints"].as_array().into_iter().flatten()
}

/// The taint that keeps pods off a node without the worker role.
pub(super) fn taint(roles: Roles) -> Option<Value> {
    (!roles.worker).then(|| json!({ "key": MASTER, "effect": "NoSchedule" }))
}

/// `None` if the node's taint does not match its labels.
fn roles(node: &Value) -> Option<Roles> {
    let [master, worker] = [MASTER, WORKER].map(|label| node["metadata"]["labels"][label].is_string());
    (taints(node).any(|taint| taint["key"] == MASTER) != worker).then_some(Roles { master, worker })
}

pub(super) fn were_applied(api: &Api) -> Result<bool, Note> {
    Ok(api.written(RECORD)?.is_some())
}

pub(super) fn api_facts(api: &Api) -> Result<ApiFacts, Note> {
    let addons = api.written(RECORD)?.and_then(|text| serde_json::from_str(&text).ok());
    let (secret, told) = (etcd_secret::read(api)?, tokens::TokenRollout::read(api)?);
    let (storage_classes, own_classes) = volumes::classes(api)?;
    let mut facts = ApiFacts {
        addons,
        etcd_secret: secret.as_ref().is_some_and(etcd_secret::works),
        lacks_network_probe: !super::probe_pods::is_installed(api)?,
        storage_classes,
        manifests: super::manifests::applied(api)?,
        own_classes,
        volumes: volumes::by_mount(api)?,
        unfenced_claims: volumes::unfenced_claims(api)?,
        former_authorities: authorities::former_are_published(api)?,
        encrypted_with: super::encryption::recorded_key(api)?,
        untold_pods: tokens::is_due(told.as_ref()),
        outdated_pods: secret.as_ref().and_then(etcd_secret::outdated).or(told.and_then(|it| it.outdated)).is_some(),
        ..ApiFacts::default()
    };
    for node in api.list("/api/v1/nodes")? {
        let name = node["metadata"]["name"].as_str().unwrap_or_default().to_owned();
        facts.roles.extend(roles(&node).map(|roles| (name.clone(), roles)));
        facts.labels.insert(name.clone(), super::labels::observe(&node));
        if let Some(version) = kubelet_version(&node) {
            facts.kubelets.entry(version.to_owned()).or_default().insert(name);
        }
    }
    Ok(facts)
}

fn set_roles(api: &Api, name: &str, wanted: Roles) -> Result<(), Note> {
    let node = api.get(&node_path(name))?.ok_or_else(|| Note::new("kubernetes-unregistered").with("node", name))?;
    if roles(&node) == Some(wanted) {
        return Ok(());
    }
    let taints: Vec<_> = taints(&node).filter(|taint| taint["key"] != MASTER).cloned().chain(taint(wanted)).collect();
    let labels = json!({ MASTER: wanted.master.then_some(""), WORKER: wanted.worker.then_some("") });
    // The patch replaces the list of taints, so it must fail if a controller has changed the node.
    let metadata = json!({ "labels": labels, "resourceVersion": node["metadata"]["resourceVersion"] });
    api.merge(&node_path(name), &json!({ "metadata": metadata, "spec": { "taints": taints } }))
}

fn bind_admins(api: &Api) -> Result<(), Note> {
    let group = "rbac.authorization.k8s.io";
    let binding = json!({
        "apiVersion": format!("{group}/v1"), "kind": "ClusterRoleBinding", "metadata": { "name": ADMINS },
        "roleRef": { "apiGroup": group, "kind": "ClusterRole", "name": "cluster-admin" },
        "subjects": [{ "apiGroup": group, "kind": "Group", "name": ADMINS }],
    });
    api.apply(&format!("/apis/{group}/v1/clusterrolebindings/{ADMINS}"), &binding)
}

/// Checks that a pod of the current CoreDNS revision is ready, which needs the scheduler, pod network and kube-proxy.
fn check_dns(api: &Api) -> Result<(), Note> {
    let coredns = api.get(COREDNS)?.unwrap_or_default();
    let (status, wanted) = (&coredns["status"], &coredns["spec"]["replicas"]);
    let count = |key: &str| status[key].as_u64().unwrap_or(0);
    let present = status["observedGeneration"] == coredns["metadata"]["generation"];
    // More pods are ready than the previous revision has.
    let ready = count("readyReplicas") + count("updatedReplicas") > count("replicas");
    if *wanted == 0 || (present && ready) { Ok(()) } else { Err(Note::new("kubernetes-no-dns")) }
}

/// Not ok if no API server responds. Has a note if CoreDNS is missing, or wants pods and has no ready one.
pub(super) fn probe() -> ProbeResult {
    let coredns = api::admin(BALANCER, probes::LIMIT).and_then(|api| api.get(COREDNS));
    coredns.map_or_else(ProbeResult::bad, |deployment| dns_result(deployment.as_ref()))
}

fn dns_result(deployment: Option<&Value>) -> ProbeResult {
    let code = match deployment {
        None => Some("kubernetes-dns-missing"),
        // The operator has replaced CoreDNS.
        Some(it) if it["spec"]["replicas"] == 0 => {
            return ProbeResult::good().reading(wire::probe::NOT_APPLICABLE, true);
        }
        Some(it) => (it["status"]["readyReplicas"].as_u64().unwrap_or(0) == 0).then_some("kubernetes-no-dns"),
    };
    ProbeResult { note: code.map(Note::new), ..ProbeResult::good() }
}

/// Kubernetes does not rebalance pods, so a cluster that has grown from one node would lose DNS for minutes if that
/// node failed. A failure here does not fail the join.
fn spread_dns(api: &Api, awaited: bool) {
    let attempt = || {
        let pods = api.list("/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns")?;
        let Some(pod) = colocated_pod(&pods) else { return Ok(()) };
        let others: Vec<_> = api
            .list("/api/v1/nodes")?
            .into_iter()
            .filter(|node| node["metadata"]["name"] != pod["spec"]["nodeName"])
            .collect();
        // A new node is tainted until some seconds after it is ready.
        if others.iter().any(|node| taints(node).all(|taint| taint["key"] == MASTER)) {
            return super::drain::evict_pod(api, pod).map(drop);
        }
        if others.is_empty() { Ok(()) } else { Err(Note::new("kubernetes-no-dns")) }
    };
    if let Err(error) = retry_until(if awaited { LIMIT / 8 } else { Duration::ZERO }, attempt) {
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

/// Runs a command against the API endpoint, with retries because the endpoint may be failing over.
fn run(program: &str, words: &[&str]) -> Result<(), Error> {
    let words = [words, &["--kubeconfig", credentials::ADMIN]].concat();
    retry_until(LIMIT / 4, || command::succeed(program, &words, LIMIT).map(drop).map_err(|error| error.note()))
}

/// kubeadm fails on a CoreDNS that it does not know: one that the operator has upgraded, or from a snapshot of a later
/// release. That CoreDNS works, and the failure would block every later run.
fn is_newer_coredns(failure: &Note) -> bool {
    let text = failure.to_string();
    text.contains("start version '") || text.contains("cannot migrate up to '")
}

fn network_plugin(version: &str, from: &str) -> Result<(), Error> {
    let (mut text, file) = (Vec::new(), state_file("network.yaml"));
    release::open(from)
        .and_then(|it| it.take(LONGEST_MANIFEST).read_to_end(&mut text))
        .map_err(release::fetch_error(from))?;
    write_if_changed(&file, &text, 0o600)?;
    let kubectl = release::version_dir(version).join("kubectl");
    run(
        &kubectl.to_string_lossy(),
        &["apply", "--server-side", "--force-conflicts", "--filename", &file.to_string_lossy()],
    )
}

pub(super) fn apply(addons: &Addons, nodes: &BTreeMap<String, Roles>, ready: bool) -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    let marked = || retry_until(LIMIT, || nodes.iter().try_for_each(|(name, roles)| set_roles(&api, name, *roles)));
    let made = serde_json::to_string(addons).unwrap_or_default();
    let before = retry_until(LIMIT, || api.written(RECORD))?;
    if before.as_ref() == Some(&made) {
        return marked().map(|()| spread_dns(&api, ready));
    }
    // An older kubeadm would downgrade the add-ons.
    let has_all = |master: &Master| addons.kubeadm.lines().all(|line| master.kubeadm.lines().any(|it| it == line));
    let master = ControlPlaneRecord::load().map(|written| written.master).filter(has_all);
    let master = master.ok_or_else(|| Error::Noted(Note::new("kubernetes-master-first")))?;
    let file = state_file("kubeadm.yaml");
    write_if_changed(&file, master.kubeadm.as_bytes(), 0o644)?;
    let phase = |words: &[&str]| {
        run(
            &release::kubeadm(&master.version),
            &[&["init", "phase"], words, &["--config", &file.to_string_lossy()]].concat(),
        )
    };
    retry_until(LIMIT, || bind_admins(&api))?;
    phase(&["addon", "kube-proxy"])?;
    retry_until(LIMIT, || super::relocation::restart_proxies(&api, before.as_deref(), addons))?;
    marked()?;
    let pods = || {
        if let Some(from) = &addons.manifest {
            network_plugin(&master.version, from)?;
        }
        if ready {
            retry_until(LIMIT, || {
                nodes.keys().try_for_each(|name| require_ready(&api, name, api.get(&node_path(name))?.as_ref()))
            })?;
        }
        // kubeadm replaces the Service.
        let distribution =
            retry_until(LIMIT, || api.get(locality::DNS))?.unwrap_or_default()["spec"]["trafficDistribution"].clone();
        match phase(&["addon", "coredns"]) {
            Err(error) if is_newer_coredns(&error.note()) => {
                tracing::warn!("keeping a CoreDNS that is newer than kubeadm's")
            }
            result => result?,
        }
        if !distribution.is_null() {
            retry_until(LIMIT, || {
                api.merge(locality::DNS, &json!({ "spec": { "trafficDistribution": distribution } }))
            })?;
        }
        if ready { retry_until(LIMIT, || check_dns(&api)) } else { Ok(()) }
    };
    std::thread::scope(|scope| {
        // No pod needs these phases. The token phase also allows kubelets to renew their certificates.
        let rest = scope.spawn(|| {
            phase(&["upload-config", "all"]).and_then(|()| phase(&["bootstrap-token", "--skip-token-print"]))
        });
        pods().and(rest.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })?;
    retry_until(LIMIT, || api.write(RECORD, &made))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_unknown_coredns_version_is_ignored() {
        let is_ignored = |output| is_newer_coredns(&Note::new(wire::code::HOST_ERROR).with("error", output));
        assert!(is_ignored(
            "unable to get list of changes to the configuration.: start version '1.14.7' not supported"
        ));
        assert!(!is_ignored("unable to fetch CoreDNS current installed version and ConfigMap.: connection refused"));
    }

    #[test]
    fn dns_passes_only_with_a_ready_pod() {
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
