//! Cloudpods' own etcd, which carries notifications between the services and keeps its data in memory.

use serde_json::Value;
use wire::Note;
use wire::platform::Release;

use super::settings::Settings;
use super::{CLUSTER_PATH, Kubernetes, NAMESPACE, items};

/// The operator runs three members only if three nodes have this label, which Kubernetes no longer sets.
pub(super) fn label_nodes(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let label = serde_json::json!({ "metadata": { "labels": { "node-role.kubernetes.io/master": "" } } });
    let nodes = Settings::from_release(release).etcd_nodes;
    nodes.iter().try_for_each(|node| kubernetes.merge(&format!("/api/v1/nodes/{node}"), &label))
}

/// The remaining members, if too many others have terminated for the quorum to recover.
///
/// The operator then deletes them and starts a new cluster. But if it has restarted in the meantime, it waits forever
/// for their member list.
pub(super) fn members_without_quorum(kubernetes: &dyn Kubernetes) -> Result<Vec<String>, Note> {
    let object = kubernetes.get(CLUSTER_PATH)?.unwrap_or_default();
    let pods = kubernetes.get(&pods_path())?.unwrap_or_default();
    let status = &object["status"]["etcd"];
    let is_alive = |pod: &&Value| pod["metadata"]["deletionTimestamp"].is_null() && pod["status"]["phase"] != "Failed";
    let alive: Vec<_> = items(&pods["items"]).filter(is_alive).collect();
    let has_claim = |pod: &&Value| items(&pod["spec"]["volumes"]).any(|it| it["persistentVolumeClaim"].is_object());
    let has_quorum = alive.len() as u64 * 2 > status["size"].as_u64().unwrap_or(0);
    if has_quorum || status["phase"] != "Running" || alive.iter().any(has_claim) {
        return Ok(Vec::new());
    }
    Ok(alive.iter().filter_map(|pod| pod["metadata"]["name"].as_str().map(str::to_owned)).collect())
}

pub(super) fn pods_path() -> String {
    format!("/api/v1/namespaces/{NAMESPACE}/pods?labelSelector=etcd_cluster%3Ddefault-cloudpods-etcd")
}
