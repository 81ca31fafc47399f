//! Queries the Kubernetes nodes on every control host that has kubectl (CP-14).

use model::{Capability, Cluster, Host, PlatformKind};
use serde::Deserialize;
use wire::query::{Output, Query};
use wire::{FactQuery, Note};

use super::check::{Check, command_error, command_query, exists, has_path, is_control_host, reachable_hosts, sanitize};
use crate::cloudpods_chart::{NAMESPACE, WEB_SERVICE};
use crate::component::ClusterFacts;
use crate::installer::{RAINBOND_CONSOLE_PORT, is_node, on_managed_kubernetes, platform};
use crate::rancher2;

/// The kubeconfigs of kubeadm and kubespray, k3s, Rainbond 5.1, and RKE.
pub(crate) const KUBECONFIGS: [&str; 4] = [
    wire::kubernetes::ADMIN_CONFIG,
    "/etc/rancher/k3s/k3s.yaml",
    "/opt/rainbond/etc/kubernetes/kubecfg/admin.kubeconfig",
    "/etc/kubernetes/ssl/kubecfg-kube-node.yaml",
];
pub(crate) const KUBECTL_PATHS: [&str; 2] = ["/usr/local/bin/kubectl", "/usr/bin/kubectl"];
/// With a raw API path, kubectl writes no cache on the host.
const NODES_PATH: &str = "/api/v1/nodes?limit=500";
const API_UNRESPONSIVE: &str = "platform-api-silent";

#[derive(Deserialize)]
struct Nodes {
    metadata: Metadata,
    items: Vec<Node>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    name: String,
    /// Not empty if the list has more pages.
    r#continue: String,
}

#[derive(Deserialize)]
struct Node {
    metadata: Metadata,
    #[serde(default)]
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    addresses: Vec<Address>,
    conditions: Vec<Condition>,
}

#[derive(Deserialize)]
struct Address {
    address: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Condition {
    r#type: String,
    status: String,
    message: String,
}

impl Node {
    fn is_host(&self, host: &Host) -> bool {
        let address = host.address.to_string();
        [host.name.as_str(), &address].contains(&self.metadata.name.as_str())
            || self.status.addresses.iter().any(|own| own.address == address)
    }

    fn not_ready_note(&self) -> Option<Note> {
        let ready = self.status.conditions.iter().find(|condition| condition.r#type == "Ready");
        let message = ready.map_or_else(|| "-".to_owned(), |ready| sanitize(&ready.message));
        ready
            .is_none_or(|ready| ready.status != "True")
            .then(|| Note::new("platform-node-unready").with("said", message))
    }
}

/// The marker file that a host writes once the platform's console listens.
fn console_marker() -> String {
    format!("{}/{RAINBOND_CONSOLE_PORT}", wire::SEEN_DIR)
}

/// Reads the console's Service. kube-proxy serves it, so no host has a listener that would reveal the console.
fn web_service_query(cluster: &Cluster) -> Option<Query<Output>> {
    let (namespace, name) = match platform(cluster)?.kind {
        PlatformKind::Cloudpods => (NAMESPACE, WEB_SERVICE),
        PlatformKind::Rancher => (rancher2::NAMESPACE, rancher2::RELEASE),
        PlatformKind::Rainbond | PlatformKind::Dce | PlatformKind::Kubernetes => return None,
    };
    let path = format!("/api/v1/namespaces/{namespace}/services/{name}");
    Some(command_query(&[KUBECTL_PATHS[0], "--kubeconfig", KUBECONFIGS[0], "get", "--raw", &path]))
}

pub(super) fn discovery_queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    // Quorate's own Kubernetes is covered by its components' probes.
    if on_managed_kubernetes(cluster) {
        let web = web_service_query(cluster).map(|web| is_control_host(host).then(|| web.into()));
        return web.unwrap_or_else(|| Some(exists(&console_marker()))).into_iter().collect();
    }
    let has_own_kubernetes = platform(cluster).is_some_and(|platform| platform.kind.uses_etcd());
    KUBECONFIGS
        .iter()
        .chain(&KUBECTL_PATHS)
        .filter(|_| has_own_kubernetes && is_control_host(host))
        .map(|path| exists(path))
        .collect()
}

pub(super) fn is_installed(view: ClusterFacts<'_>) -> bool {
    let web = web_service_query(view.cluster);
    let has_service = |host: &Host| web.as_ref().and_then(|web| view.fact(&host.name, web)).is_some_and(Result::is_ok);
    let has_console = |host: &Host| has_path(view, host, &console_marker()) || has_service(host);
    reachable_hosts(view).any(|host| has_console(host) || KUBECONFIGS.iter().any(|path| has_path(view, host, path)))
}

/// An API request that uses the host's own kubectl and kubeconfig.
pub(super) fn get(view: ClusterFacts<'_>, host: &Host, api_path: &str) -> Option<Query<Output>> {
    let first = |paths: &[&'static str]| match view.cluster.kubernetes {
        Some(_) => is_control_host(host).then_some(paths[0]),
        None => paths.iter().copied().find(|path| has_path(view, host, path)),
    };
    Some(command_query(&[first(&KUBECTL_PATHS)?, "--kubeconfig", first(&KUBECONFIGS)?, "get", "--raw", api_path]))
}

fn query(view: ClusterFacts<'_>, host: &Host) -> Option<Query<Output>> {
    get(view, host, NODES_PATH).filter(|_| view.cluster.kubernetes.is_none())
}

pub(super) fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    query(view, host).map(Into::into).into_iter().collect()
}

/// The node list or the error from each queried host.
fn node_lists(view: ClusterFacts<'_>) -> impl Iterator<Item = (&Host, Result<Nodes, Note>)> {
    reachable_hosts(view).filter_map(move |host| {
        let list = match view.fact(&host.name, &query(view, host)?)? {
            Ok(text) => serde_json::from_str(text).map_err(|_| command_error("kubectl", &sanitize(text))),
            Err(message) if message.is_empty() => Err(Note::new(API_UNRESPONSIVE)),
            Err(message) => Err(command_error("kubectl", message)),
        };
        Some((host, list))
    })
}

pub(super) fn check_api(view: ClusterFacts<'_>) -> Option<Check> {
    let not_queried = || {
        (is_installed(view) && !on_managed_kubernetes(view.cluster)).then(|| Check {
            check: "api",
            healthy: 0,
            total: 0,
            notes: vec![],
            outage: None,
            remark: None,
            impairment: None,
        })
    };
    let Some(check) =
        Check::from_items("api", node_lists(view).map(|(host, list)| Some((host.name.clone(), list.err()?))))
    else {
        return not_queried();
    };
    // An API error may be due to the host's own kubeconfig, and other probes detect a closed port.
    let is_unresponsive = check.healthy == 0 && check.notes.iter().all(|(_, note)| note.code == API_UNRESPONSIVE);
    Some(Check { outage: is_unresponsive.then(|| (Capability::Control, Note::new("platform-api-down"))), ..check })
}

pub(super) fn check_nodes(view: ClusterFacts<'_>) -> Option<Check> {
    let nodes = node_lists(view).find_map(|(_, list)| list.ok())?;
    let problem = |host: &Host| {
        let note = match nodes.items.iter().find(|node| node.is_host(host)) {
            Some(node) => node.not_ready_note(),
            None => nodes.metadata.r#continue.is_empty().then(|| Note::new("platform-node-missing")),
        };
        Some((host.name.clone(), note?))
    };
    Check::from_items("nodes", view.cluster.hosts.iter().filter(|host| is_node(view.cluster, host)).map(problem))
}
