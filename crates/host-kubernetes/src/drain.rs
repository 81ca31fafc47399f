//! Drains a node, respecting pod disruption budgets.

use std::time::Duration;

use host_system::Error;
use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;
use wire::registry::abbreviated_list;

use super::api::{is_evictable, is_ready, items, name, node_path, pods};
use super::{api, retry_until, settings};

/// How long to wait for any API server to respond.
pub(super) const API_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns whether the pod leaves. Its disruption budget can refuse the eviction.
pub fn evict_pod(api: &Api, pod: &Value) -> Result<bool, Note> {
    let [namespace, name] = name(pod);
    // Every release still accepts v1beta1 here.
    let eviction = json!({
        "apiVersion": "policy/v1beta1", "kind": "Eviction", "metadata": { "name": name, "namespace": namespace },
        // A StatefulSet's next pod has the same name.
        "deleteOptions": { "preconditions": { "uid": pod["metadata"]["uid"] } },
    });
    let path = format!("/api/v1/namespaces/{namespace}/pods/{name}/eviction");
    Ok(api.request("POST", &path, Some(("json", &eviction)), &[404, 409, 429])?.is_some())
}

/// Cordons or uncordons the node.
pub(super) fn cordon(api: &Api, node: &str, closed: bool) -> Result<(), Note> {
    api.merge(&node_path(node), &json!({ "spec": { "unschedulable": closed } }))
}

pub(super) fn evict(api: &Api, node: &str, limit: Duration) -> Result<(), Error> {
    // Only the current pods: some tolerate the cordon, so their replacements return to this node.
    let present = retry_until(API_TIMEOUT, || cordon(api, node, true).and_then(|()| pods(api, node)))?;
    // Wait for deletion, not just termination: only then does a StatefulSet recreate the pod.
    let leaves =
        |pod: &Value| present.iter().any(|it| is_evictable(it) && it["metadata"]["uid"] == pod["metadata"]["uid"]);
    retry_until(limit, || {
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

/// Drains and deletes a node, from a control plane node. A lost node is not drained: its pods would never terminate.
pub(super) fn remove_node(node: &str) -> Result<(), Error> {
    let (api, limit) = (api::admin_client().map_err(Error::Noted)?, Duration::from_secs(settings()?.drain_s));
    let Some(seen) = retry_until(API_TIMEOUT, || api.get(&node_path(node)))? else { return Ok(()) };
    let answers = |address: &str| {
        let address =
            address.parse::<std::net::IpAddr>().map(|address| (address, components::kubernetes::KUBELET_PORT).into());
        address.is_ok_and(|address| std::net::TcpStream::connect_timeout(&address, Duration::from_secs(3)).is_ok())
    };
    // Kubernetes reports a lost node as ready for up to a minute.
    let mut addresses = items(&seen["status"]["addresses"]).filter_map(|it| it["address"].as_str());
    if is_ready(node, Some(&seen)).is_ok() && addresses.any(answers) {
        let alone = |pod: &&Value| pod["metadata"]["ownerReferences"].is_null() && pod["status"]["phase"] == "Running";
        let lost: Vec<_> = retry_until(API_TIMEOUT, || pods(&api, node))?
            .iter()
            .filter(alone)
            .map(|pod| name(pod).join("/"))
            .collect();
        if !lost.is_empty() {
            return Err(Error::Noted(
                Note::new("kubernetes-bare-pods").with("node", node).with("pods", abbreviated_list(&lost)),
            ));
        }
        evict(&api, node, limit).inspect_err(|_| drop(cordon(&api, node, seen["spec"]["unschedulable"] == true)))?;
    }
    retry_until(API_TIMEOUT, || api.request("DELETE", &node_path(node), None, &[404])).map(drop)
}
