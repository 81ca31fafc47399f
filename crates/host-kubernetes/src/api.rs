//! API clients with this node's credentials, and accessors for Kubernetes objects.

use std::fs;
use std::net::SocketAddr;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use components::kubernetes::BALANCER;
use net::kubernetes::Api;
use net::sanitize_line;
use serde_json::Value;
use wire::Note;
use wire::kubernetes::{KUBELET_IDENTITY, PKI};

use super::credentials;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

fn ca_certificate() -> Vec<u8> {
    fs::read(format!("{PKI}/ca.crt")).unwrap_or_default()
}

fn kubelet_identity() -> Vec<u8> {
    fs::read(KUBELET_IDENTITY).unwrap_or_default()
}

/// An anonymous client, which may check readiness.
pub(super) fn anonymous(address: SocketAddr, timeout: Duration) -> Api {
    Api::anonymous(address, &ca_certificate(), timeout)
}

/// A cluster administrator's client. Works only on a control plane node.
pub(super) fn admin(address: SocketAddr, timeout: Duration) -> Result<Api, Note> {
    Api::new(address, &ca_certificate(), credentials::admin_identity().expose().as_bytes(), timeout)
}

/// An administrator's client that reaches a ready API server through the local load balancer.
pub fn admin_client() -> Result<Api, Note> {
    admin(BALANCER, REQUEST_TIMEOUT)
}

/// A client with the credentials of this node's kubelet, which cover the node and its pods.
pub(super) fn node_client(timeout: Option<Duration>) -> Result<Api, Note> {
    Api::new(BALANCER, &ca_certificate(), &kubelet_identity(), timeout.unwrap_or(REQUEST_TIMEOUT))
}

/// Like [`node_client`], but connects to `endpoint`, which may be a DNS name.
pub(super) fn node_client_at(endpoint: &str) -> Result<Api, Note> {
    Api::by_name(endpoint, &ca_certificate(), &kubelet_identity(), REQUEST_TIMEOUT)
}

pub(super) fn node_path(name: &str) -> String {
    format!("/api/v1/nodes/{name}")
}

/// `None` if the node is registered but its kubelet has not reported yet.
pub(super) fn kubelet_version(node: &Value) -> Option<&str> {
    node["status"]["nodeInfo"]["kubeletVersion"].as_str().filter(|version| !version.is_empty())
}

pub(super) fn readiness(object: &Value) -> Option<&Value> {
    items(&object["status"]["conditions"]).find(|it| it["type"] == "Ready")
}

/// A warning about disk, memory or PID pressure. Such a node stays ready, but evicts pods and rejects new ones.
pub(super) fn pressure(node: &Value) -> Option<Note> {
    let is_set =
        |name: &&str| items(&node["status"]["conditions"]).any(|it| it["type"] == *name && it["status"] == "True");
    let condition = ["DiskPressure", "MemoryPressure", "PIDPressure"].into_iter().find(is_set)?;
    Some(Note::new("kubernetes-node-pressure").with("condition", condition))
}

/// Iterates over a list that may be missing.
pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub(super) fn namespaced_name(object: &Value) -> [&str; 2] {
    ["namespace", "name"].map(|key| object["metadata"][key].as_str().unwrap_or_default())
}

pub(super) fn secret_value(secret: &Value, name: &str) -> String {
    let bytes = STANDARD.decode(secret["data"][name].as_str().unwrap_or_default()).unwrap_or_default();
    String::from_utf8(bytes).unwrap_or_default()
}

pub(super) fn check_node_ready(name: &str, node: Option<&Value>) -> Result<(), Note> {
    let Some(node) = node else { return Err(Note::new("kubernetes-unregistered").with("node", name)) };
    let ready = readiness(node);
    if ready.is_some_and(|it| it["status"] == "True") {
        return Ok(());
    }
    let message = ready.and_then(|it| it["message"].as_str()).unwrap_or("-");
    Err(Note::new("kubernetes-not-ready").with("node", name).with("said", sanitize_line(message)))
}

pub(super) fn controller(pod: &Value) -> Option<&Value> {
    items(&pod["metadata"]["ownerReferences"]).find(|owner| owner["controller"] == true)
}

pub(super) fn has_terminated(pod: &Value) -> bool {
    ["Succeeded", "Failed"].iter().any(|phase| pod["status"]["phase"] == *phase)
}

/// Whether a controller would recreate the pod on another node. A bare pod would be lost, so it is not evicted.
pub(super) fn is_evictable(pod: &Value) -> bool {
    let kind = controller(pod).and_then(|owner| owner["kind"].as_str());
    !has_terminated(pod) && kind.is_some_and(|kind| !["DaemonSet", "Node"].contains(&kind))
}

pub(super) fn pods(api: &Api, node: &str) -> Result<Vec<Value>, Note> {
    api.list(&format!("/api/v1/pods?fieldSelector=spec.nodeName%3D{node}"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_pods_that_a_controller_recreates_are_evicted() {
        let pod = |kind: &str, phase: &str| json!({ "metadata": { "ownerReferences": [{ "kind": kind, "controller": true }] }, "status": { "phase": phase } });
        assert!(is_evictable(&pod("ReplicaSet", "Running")) && is_evictable(&pod("StatefulSet", "Pending")));
        let bare = json!({ "metadata": {}, "status": { "phase": "Running" } });
        assert!(
            ![pod("DaemonSet", "Running"), pod("Node", "Running"), pod("Job", "Succeeded"), bare]
                .iter()
                .any(is_evictable)
        );
    }
}
