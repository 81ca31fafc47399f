//! The labels and the taint that mark a node's roles.

use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;
use wire::kubernetes::Roles;

use super::api::node_path;

pub(super) const CONTROL_PLANE_LABEL: &str = "node-role.kubernetes.io/control-plane";
const WORKER_LABEL: &str = "node-role.kubernetes.io/worker";

pub(super) fn taints(node: &Value) -> impl Iterator<Item = &Value> {
    node["spec"]["taints"].as_array().into_iter().flatten()
}

/// The taint that keeps pods off a node without the worker role.
pub(super) fn taint(roles: Roles) -> Option<Value> {
    (!roles.worker).then(|| json!({ "key": CONTROL_PLANE_LABEL, "effect": "NoSchedule" }))
}

/// The roles in the node's labels; `None` if its taint does not match them.
pub(super) fn roles(node: &Value) -> Option<Roles> {
    let [master, worker] =
        [CONTROL_PLANE_LABEL, WORKER_LABEL].map(|label| node["metadata"]["labels"][label].is_string());
    (taints(node).any(|taint| taint["key"] == CONTROL_PLANE_LABEL) != worker).then_some(Roles { master, worker })
}

pub(super) fn set_roles(api: &Api, name: &str, wanted: Roles) -> Result<(), Note> {
    let node = api.get(&node_path(name))?.ok_or_else(|| Note::new("kubernetes-unregistered").with("node", name))?;
    if roles(&node) == Some(wanted) {
        return Ok(());
    }
    let taints: Vec<_> =
        taints(&node).filter(|taint| taint["key"] != CONTROL_PLANE_LABEL).cloned().chain(taint(wanted)).collect();
    let labels = json!({ CONTROL_PLANE_LABEL: wanted.master.then_some(""), WORKER_LABEL: wanted.worker.then_some("") });
    // The patch replaces the list of taints, so it must fail if a controller has changed the node.
    let metadata = json!({ "labels": labels, "resourceVersion": node["metadata"]["resourceVersion"] });
    api.merge_patch(&node_path(name), &json!({ "metadata": metadata, "spec": { "taints": taints } }))
}
