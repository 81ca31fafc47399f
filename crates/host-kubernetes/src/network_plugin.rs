//! Finds the pod that keeps a node's network plugin from becoming ready.
//!
//! Until the plugin is ready, only host-network pods can start, and the plugin's own pod is one of them.

use net::kubernetes::Api;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use net::sanitize_line;
use serde_json::Value;
use wire::Note;

use super::api::{self, check_node_ready, items, namespaced_name, node_path, readiness};
use super::settings;

/// Container states that are part of a normal start.
const NORMAL_REASONS: [&str; 3] = ["ContainerCreating", "PodInitializing", "Completed"];

/// Fails only if a failing pod blocks this node's network plugin. Other probes report an unreachable API.
pub(super) fn probe() -> ProbeResult {
    let find = || {
        let (node_name, api) = (settings().ok()?.name, api::node_client(Some(PROBE_TIMEOUT)).ok()?);
        let node = api.get(&node_path(&node_name)).ok()??;
        diagnose(&api, &node_name, &node)
    };
    find().map_or_else(ProbeResult::passed, ProbeResult::failed)
}

/// Like [`check_node_ready`], but the error includes the failing pod if there is one.
pub(super) fn require_ready(api: &Api, node_name: &str, node: Option<&Value>) -> Result<(), Note> {
    check_node_ready(node_name, node).map_err(|why| node.and_then(|node| diagnose(api, node_name, node)).unwrap_or(why))
}

fn diagnose(api: &Api, node_name: &str, node: &Value) -> Option<Note> {
    if !awaits_plugin(node) {
        return None;
    }
    let pods = api::pods(api, node_name).ok()?;
    pods.iter().find_map(start_failure).map(|note| note.with("node", node_name))
}

fn awaits_plugin(node: &Value) -> bool {
    let message = readiness(node).filter(|it| it["status"] == "False").and_then(|it| it["message"].as_str());
    message.is_some_and(|message| message.contains("NetworkPluginNotReady"))
}

fn start_failure(pod: &Value) -> Option<Note> {
    // Static pods belong to the control plane, which has its own probes.
    let is_static = api::controller(pod).is_some_and(|owner| owner["kind"] == "Node");
    if pod["spec"]["hostNetwork"] != true || is_static || api::has_terminated(pod) {
        return None;
    }
    let containers = items(&pod["status"]["initContainerStatuses"]).chain(items(&pod["status"]["containerStatuses"]));
    let mut states = containers.flat_map(|it| [&it["state"]["waiting"], &it["state"]["terminated"]]);
    let reason = states.find_map(|state| {
        let reason = state["reason"].as_str().filter(|reason| !NORMAL_REASONS.contains(reason))?;
        Some(state["message"].as_str().map_or_else(|| reason.to_owned(), |message| format!("{reason}: {message}")))
    })?;
    let [namespace, pod] = namespaced_name(pod);
    let note = Note::new("kubernetes-plugin-pod-failing").with("namespace", namespace).with("pod", pod);
    Some(note.with("reason", sanitize_line(&reason)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_failing_host_network_pod_is_reported() {
        let waiting = |reason: &str| json!({ "waiting": { "reason": reason } });
        let ended = |reason: &str| json!({ "terminated": { "reason": reason } });
        let pull = json!({ "waiting": { "reason": "ErrImagePull", "message": "no such host" } });
        let cases = [
            (true, "DaemonSet", pull.clone(), waiting("PodInitializing"), Some("ErrImagePull: no such host")),
            (true, "DaemonSet", ended("Completed"), waiting("CrashLoopBackOff"), Some("CrashLoopBackOff")),
            (true, "DaemonSet", ended("Completed"), ended("Error"), Some("Error")),
            (true, "DaemonSet", json!({ "running": {} }), waiting("PodInitializing"), None),
            (true, "DaemonSet", ended("Completed"), waiting("ContainerCreating"), None),
            (false, "DaemonSet", pull.clone(), waiting("PodInitializing"), None),
            (true, "Node", pull, waiting("PodInitializing"), None),
        ];
        for (host_network, owner, init, main, expected) in cases {
            let pod = json!({
                "metadata": { "ownerReferences": [{ "kind": owner, "controller": true }] },
                "spec": { "hostNetwork": host_network },
                "status": { "initContainerStatuses": [{ "state": init }], "containerStatuses": [{ "state": main }] },
            });
            let note = start_failure(&pod);
            assert_eq!(note.as_ref().map(|note| note.args["reason"].as_str()), expected, "{pod}");
        }
    }

    #[test]
    fn pods_are_diagnosed_only_if_the_network_plugin_is_not_ready() {
        let cases = [
            ("False", "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady", true),
            ("False", "container runtime is down", false),
            ("Unknown", "Kubelet stopped posting node status.", false),
            ("True", "kubelet is posting ready status", false),
        ];
        for (status, message, expected) in cases {
            let node =
                json!({ "status": { "conditions": [{ "type": "Ready", "status": status, "message": message }] } });
            assert_eq!(awaits_plugin(&node), expected, "{message}");
        }
    }
}
