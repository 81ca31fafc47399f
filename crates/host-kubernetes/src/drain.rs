//! Drains a node, respecting pod disruption budgets.

use std::time::Duration;

use host_system::Error;
use net::kubernetes::Api;
use serde_json::{Value, json};
use wire::Note;
use wire::registry::abbreviated_list;

use super::api::{check_node_ready, is_evictable, items, namespaced_name, node_path, pods};
use super::{api, retry_until, settings};

/// How long to wait for any API server to respond.
pub(super) const API_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns whether the eviction was accepted. The pod's disruption budget can refuse it.
pub fn evict_pod(api: &Api, pod: &Value) -> Result<bool, Note> {
    let [namespace, name] = namespaced_name(pod);
    // Every Kubernetes version still accepts v1beta1 here.
    let eviction = json!({
        "apiVersion": "policy/v1beta1", "kind": "Eviction", "metadata": { "name": name, "namespace": namespace },
        // Match the UID, because a StatefulSet's replacement pod has the same name.
        "deleteOptions": { "preconditions": { "uid": pod["metadata"]["uid"] } },
    });
    let path = format!("/api/v1/namespaces/{namespace}/pods/{name}/eviction");
    Ok(api.request("POST", &path, Some(("json", &eviction)), &[404, 409, 429])?.is_some())
}

pub(super) fn set_cordoned(api: &Api, node: &str, unschedulable: bool) -> Result<(), Note> {
    api.merge_patch(&node_path(node), &json!({ "spec": { "unschedulable": unschedulable } }))
}

pub(super) fn drain_node(api: &Api, node: &str, timeout: Duration) -> Result<(), Error> {
    // Evict only the current pods: some tolerate the cordon, so their replacements return to this node.
    let present = retry_until(API_TIMEOUT, || set_cordoned(api, node, true).and_then(|()| pods(api, node)))?;
    // Wait for deletion, not just termination: only then does a StatefulSet recreate the pod.
    let must_leave =
        |pod: &Value| present.iter().any(|it| is_evictable(it) && it["metadata"]["uid"] == pod["metadata"]["uid"]);
    retry_until(timeout, || {
        let pods: Vec<_> = pods(api, node)?.into_iter().filter(must_leave).collect();
        for pod in pods.iter().filter(|pod| pod["metadata"]["deletionTimestamp"].is_null()) {
            evict_pod(api, pod)?;
        }
        let remaining: Vec<_> = pods.iter().map(|pod| namespaced_name(pod).join("/")).collect();
        if remaining.is_empty() {
            Ok(())
        } else {
            Err(Note::new("kubernetes-undrained").with("node", node).with("pods", abbreviated_list(&remaining)))
        }
    })?;
    crate::fencing::node::await_release(api, node)
}

/// Drains and deletes a node, from a control plane node. A lost node is not drained: its pods would never terminate.
pub(super) fn remove_node(node: &str) -> Result<(), Error> {
    let (api, timeout) = (api::admin_client().map_err(Error::Noted)?, Duration::from_secs(settings()?.drain_s));
    let Some(seen) = retry_until(API_TIMEOUT, || api.get(&node_path(node)))? else { return Ok(()) };
    let kubelet_responds = |address: &str| {
        let address =
            address.parse::<std::net::IpAddr>().map(|address| (address, components::kubernetes::KUBELET_PORT).into());
        address.is_ok_and(|address| std::net::TcpStream::connect_timeout(&address, Duration::from_secs(3)).is_ok())
    };
    // Kubernetes reports a lost node as ready for up to a minute.
    let mut addresses = items(&seen["status"]["addresses"]).filter_map(|it| it["address"].as_str());
    if check_node_ready(node, Some(&seen)).is_ok() && addresses.any(kubelet_responds) {
        let is_bare =
            |pod: &&Value| pod["metadata"]["ownerReferences"].is_null() && pod["status"]["phase"] == "Running";
        let bare_pods: Vec<_> = retry_until(API_TIMEOUT, || pods(&api, node))?
            .iter()
            .filter(is_bare)
            .map(|pod| namespaced_name(pod).join("/"))
            .collect();
        if !bare_pods.is_empty() {
            return Err(Error::Noted(
                Note::new("kubernetes-bare-pods").with("node", node).with("pods", abbreviated_list(&bare_pods)),
            ));
        }
        drain_node(&api, node, timeout)
            .inspect_err(|_| drop(set_cordoned(&api, node, seen["spec"]["unschedulable"] == true)))?;
    }
    retry_until(API_TIMEOUT, || api.request("DELETE", &node_path(node), None, &[404])).map(drop)
}
