//! Fences a node that the operator has confirmed to be powered off: releases its pods and volumes until it returns.

use std::time::Duration;

use host_system::Error;
use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;

use super::lock::{self, Lock};
use super::waiting::{blocking_lock, pending_pods};
use super::{claims, is_terminating, node_pods_path};
use crate::api::{self, check_node_ready, controller, has_terminated, is_evictable, items, namespaced_name, node_path};
use crate::control_plane::ControlPlaneRecord;
use crate::retry_until;

/// From Kubernetes 1.26 on, this taint also detaches CSI volumes.
const OUT_OF_SERVICE: &str = "node.kubernetes.io/out-of-service";
/// The label that distinguishes Quorate's taint from one that an administrator has set.
const FENCED_LABEL: &str = "quorate.dev/fenced";
/// Covers Kubernetes' default grace period, during which a lost node still counts as ready.
const FENCE_TIMEOUT: Duration = Duration::from_secs(90);
/// Several rounds of the node daemon.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(30);

/// Taints the node, deletes its pods and releases its volume locks. Runs on a control plane node, and is idempotent.
/// `removed`: the node has just been removed from the cluster.
pub fn fence(node: &str, removed: bool) -> Result<(), Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    let registered = retry_until(FENCE_TIMEOUT, || {
        let Some(object) = api.get(&node_path(node))? else { return Ok(false) };
        if check_node_ready(node, Some(&object)).is_ok() {
            return Err(Note::new("kubernetes-fence-ready").with("node", node));
        }
        api.merge_patch(&node_path(node), &patch(&object, true)).map(|()| true)
    })?;
    let locks = retry_until(FENCE_TIMEOUT, || lock::held_by(&api, node))?;
    if !registered && !removed && locks.is_empty() {
        return Err(Error::Noted(Note::new("kubernetes-fence-unknown").with("node", node)));
    }
    retry_until(FENCE_TIMEOUT, || {
        // Delete waiting pods too: the kubelet retries a failed mount only every two minutes, but starts a new pod at
        // once.
        let is_replaceable = |pod: &Value| controller(pod).is_some_and(|owner| owner["kind"] == "ReplicaSet");
        let mut pods = pending_pods(&api)?;
        pods.retain(|pod| is_replaceable(pod) && blocking_lock(pod, &locks).is_some());
        pods.extend(
            api.list(&node_pods_path(node))?.into_iter().filter(|pod| is_evictable(pod) || is_terminating(pod)),
        );
        pods.iter().try_for_each(|pod| force_delete(&api, pod))?;
        locks.iter().try_for_each(|lock| lock.release(&api))
    })
}

/// Waits until a drained node has released the volumes of its evicted pods, because it may be powered off next.
pub(crate) fn await_release(api: &Api, node: &str) -> Result<(), Error> {
    retry_until(RELEASE_TIMEOUT, || {
        let locks = lock::held_by(api, node)?;
        let pods = if locks.is_empty() { vec![] } else { api.list(&node_pods_path(node))? };
        let needed: Vec<_> = pods.iter().filter(|pod| !has_terminated(pod)).flat_map(claims).collect();
        let unreleased =
            |lock: &Lock| Note::new("kubernetes-volume-unreleased").with("node", node).with("claim", &lock.claim);
        locks.iter().find(|lock| !needed.contains(&lock.claim)).map(unreleased).map_or(Ok(()), Err)
    })
}

fn force_delete(api: &Api, pod: &Value) -> Result<(), Note> {
    let [namespace, name] = namespaced_name(pod);
    let options = json!({
        "apiVersion": "v1", "kind": "DeleteOptions", "gracePeriodSeconds": 0,
        // Match the UID, because a StatefulSet's replacement pod has the same name.
        "preconditions": { "uid": pod["metadata"]["uid"] },
    });
    api.request("DELETE", &format!("/api/v1/namespaces/{namespace}/pods/{name}"), Some(("json", &options)), &[404, 409])
        .map(drop)
}

/// The patch that sets or lifts the fence. It applies only to the node version whose readiness was checked.
fn patch(node: &Value, fenced: bool) -> Value {
    let others = items(&node["spec"]["taints"]).filter(|taint| taint["key"] != OUT_OF_SERVICE).cloned();
    let taint = fenced.then(|| json!({ "key": OUT_OF_SERVICE, "value": "nodeshutdown", "effect": "NoExecute" }));
    json!({
        "metadata": { "labels": { FENCED_LABEL: fenced.then_some("true") }, "resourceVersion": node["metadata"]["resourceVersion"] },
        "spec": { "taints": others.chain(taint).collect::<Vec<_>>() },
    })
}

/// Unfences nodes that are ready again. Runs on control plane nodes, because a kubelet may not change its own taints.
pub(crate) fn unfence_ready_nodes() -> Result<(), Note> {
    if ControlPlaneRecord::load().is_none() {
        return Ok(());
    }
    let api = api::admin_client()?;
    for node in api.list(&format!("/api/v1/nodes?labelSelector={FENCED_LABEL}&resourceVersion=0"))? {
        let [_, name] = namespaced_name(&node);
        if check_node_ready(name, Some(&node)).is_ok() {
            api.request("PATCH", &node_path(name), Some(("merge-patch+json", &patch(&node, false))), &[404, 409])?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fencing_is_idempotent_and_keeps_other_taints() {
        let node = json!({ "spec": { "taints": [{ "key": "gpu" }] } });
        let fenced = patch(&patch(&node, true), true);
        assert_eq!(
            items(&fenced["spec"]["taints"]).map(|taint| &taint["key"]).collect::<Vec<_>>(),
            ["gpu", OUT_OF_SERVICE]
        );
        let lifted = patch(&fenced, false);
        assert_eq!((&lifted["spec"], &lifted["metadata"]["labels"]), (&node["spec"], &json!({ FENCED_LABEL: null })));
    }
}
