//! Moving a node's pods elsewhere, as far as their disruption budgets allow.

use std::time::Duration;

use host_system::Error;
use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;
use wire::registry::abbreviated_list;

use super::api::{is_ready, items, name, node_path};
use super::{api, patiently, settings};

/// For an API server to answer at all.
pub(super) const ANSWER: Duration = Duration::from_secs(60);

pub(super) fn controller(pod: &Value) -> Option<&Value> {
    items(&pod["metadata"]["ownerReferences"]).find(|owner| owner["controller"] == true)
}

pub(super) fn has_ended(pod: &Value) -> bool {
    ["Succeeded", "Failed"].iter().any(|phase| pod["status"]["phase"] == *phase)
}

/// Whether a pod would come back elsewhere. One without a controller would be gone for good, so it stays.
pub(super) fn moves(pod: &Value) -> bool {
    let kind = controller(pod).and_then(|owner| owner["kind"].as_str());
    !has_ended(pod) && kind.is_some_and(|kind| !["DaemonSet", "Node"].contains(&kind))
}

/// Returns whether the pod leaves. Its disruption budget can refuse the eviction.
pub fn evict_pod(api: &Api, pod: &Value) -> Result<bool, Note> {
    let [namespace, name] = name(pod);
    // Every release still takes the older form here.
    let eviction = json!({
        "apiVersion": "policy/v1beta1", "kind": "Eviction", "metadata": { "name": name, "namespace": namespace },
        // A StatefulSet's next pod has the same name.
        "deleteOptions": { "preconditions": { "uid": pod["metadata"]["uid"] } },
    });
    let path = format!("/api/v1/namespaces/{namespace}/pods/{name}/eviction");
    Ok(api.ask("POST", &path, Some(("json", &eviction)), &[404, 409, 429])?.is_some())
}

pub(super) fn pods(api: &Api, node: &str) -> Result<Vec<Value>, Note> {
    api.list(&format!("/api/v1/pods?fieldSelector=spec.nodeName%3D{node}"))
}

/// Whether the node takes new pods.
pub(super) fn cordon(api: &Api, node: &str, closed: bool) -> Result<(), Note> {
    api.merge(&node_path(node), &json!({ "spec": { "unschedulable": closed } }))
}

pub(super) fn evict(api: &Api, node: &str, limit: Duration) -> Result<(), Error> {
    // Those that are there now: some tolerate the cordon, and their successors come here again.
    let present = patiently(ANSWER, || cordon(api, node, true).and_then(|()| pods(api, node)))?;
    // Until it is deleted, not merely ended: only then does a StatefulSet start it elsewhere.
    let leaves = |pod: &Value| present.iter().any(|it| moves(it) && it["metadata"]["uid"] == pod["metadata"]["uid"]);
    patiently(limit, || {
        let pods: Vec<_> = pods(api, node)?.into_iter().filter(leaves).collect();
        for pod in pods.iter().filter(|pod| pod["metadata"]["deletionTimestamp"].is_null()) {
            evict_pod(api, pod)?;
        }
        let left: Vec<_> = pods.iter().map(|pod| name(pod).join("/")).collect();
        if left.is_empty() {
            Ok(())
        } else {
            Err(Note::new("kubernetes-undrained").with("node", node).with("pods", abbreviated_list(&left)))
        }
    })?;
    crate::fencing::node::await_release(api, node)
}

/// On a master: drains a node that goes for good, and deletes it. The pods of one that is lost would never be seen to end.
pub(super) fn forget(node: &str) -> Result<(), Error> {
    let (api, limit) = (api::any_master().map_err(Error::Noted)?, Duration::from_secs(settings()?.drain_s));
    let Some(seen) = patiently(ANSWER, || api.get(&node_path(node)))? else { return Ok(()) };
    let answers = |address: &str| {
        let address =
            address.parse::<std::net::IpAddr>().map(|address| (address, components::kubernetes::KUBELET_PORT).into());
        address.is_ok_and(|address| std::net::TcpStream::connect_timeout(&address, Duration::from_secs(3)).is_ok())
    };
    // Kubernetes calls a node ready for most of a minute after it is lost.
    let mut addresses = items(&seen["status"]["addresses"]).filter_map(|it| it["address"].as_str());
    if is_ready(node, Some(&seen)).is_ok() && addresses.any(answers) {
        let alone = |pod: &&Value| pod["metadata"]["ownerReferences"].is_null() && pod["status"]["phase"] == "Running";
        let lost: Vec<_> =
            patiently(ANSWER, || pods(&api, node))?.iter().filter(alone).map(|pod| name(pod).join("/")).collect();
        if !lost.is_empty() {
            return Err(Error::Noted(
                Note::new("kubernetes-bare-pods").with("node", node).with("pods", abbreviated_list(&lost)),
            ));
        }
        evict(&api, node, limit).inspect_err(|_| drop(cordon(&api, node, seen["spec"]["unschedulable"] == true)))?;
    }
    patiently(ANSWER, || api.ask("DELETE", &node_path(node), None, &[404])).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_pods_that_come_back_elsewhere_are_evicted() {
        let pod = |kind: &str, phase: &str| json!({ "metadata": { "ownerReferences": [{ "kind": kind, "controller": true }] }, "status": { "phase": phase } });
        assert!(moves(&pod("ReplicaSet", "Running")) && moves(&pod("StatefulSet", "Pending")));
        let bare = json!({ "metadata": {}, "status": { "phase": "Running" } });
        assert!(
            ![pod("DaemonSet", "Running"), pod("Node", "Running"), pod("Job", "Succeeded"), bare].iter().any(moves)
        );
    }
}
