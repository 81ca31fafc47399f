//! Probes the scheduler: creates a pod, and deletes it as soon as it is assigned to a node.

use std::time::Duration;

use components::kubernetes::BALANCER;
use net::kubernetes::Api;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use net::sanitize_line;
use retry::Retry;
use serde_json::{Value, json};
use wire::Note;

use super::api;

const PODS: &str = "/api/v1/namespaces/kube-system/pods";
/// The label with the probe pod's creation time, in Unix seconds.
const LABEL: &str = "quorate.dev/probe";
/// The lifetime of a pod whose probe was killed. The next probe then deletes it.
const LIFETIME_S: i64 = 60;

/// Fails if no API server is ready. Passes with a warning if scheduling fails.
pub(super) fn probe(image: &str) -> ProbeResult {
    let api = match api::admin(BALANCER, PROBE_TIMEOUT).and_then(|api| api.check_ready().map(|()| api)) {
        Ok(api) => api,
        Err(why) => return ProbeResult::failed(why),
    };
    // An admission webhook that rejects or hangs blocks pods while all other writes succeed.
    let not_created = |why| Some(Note::new("kubernetes-no-pod").with_note("why", &why));
    let note = match schedule(&api, image).unwrap_or_else(not_created) {
        None => api.list("/api/v1/nodes?resourceVersion=0").map(|nodes| no_ready_node(&nodes)),
        failure => Ok(failure),
    };
    note.map_or_else(ProbeResult::failed, |note| ProbeResult { note, ..ProbeResult::passed() })
}

/// Needed because the probe pod tolerates every taint, and so is also scheduled on nodes that are not ready.
fn no_ready_node(nodes: &[Value]) -> Option<Note> {
    let rejects_pods = |node| api::check_node_ready("", Some(node)).is_err() || api::pressure(node).is_some();
    nodes.iter().all(rejects_pods).then(|| Note::new("kubernetes-no-ready-node"))
}

fn pod(image: &str, now_s: i64) -> Value {
    let security_context = json!({
        "runAsNonRoot": true, "runAsUser": 65535, "allowPrivilegeEscalation": false,
        "capabilities": { "drop": ["ALL"] }, "seccompProfile": { "type": "RuntimeDefault" },
    });
    json!({
        "metadata": { "generateName": "quorate-probe-", "labels": { LABEL: now_s.to_string() } },
        "spec": {
            "containers": [{ "name": "pause", "image": image, "imagePullPolicy": "Never", "securityContext": security_context }],
            // The operator's taints must not fail the probe.
            "tolerations": [{ "operator": "Exists" }],
            "automountServiceAccountToken": false, "restartPolicy": "Never",
            "activeDeadlineSeconds": LIFETIME_S, "terminationGracePeriodSeconds": 0,
        },
    })
}

fn schedule(api: &Api, image: &str) -> Result<Option<Note>, Note> {
    let retry = Retry::new(PROBE_TIMEOUT * 3 / 4, Duration::from_millis(20));
    let now_s = host_system::clock::now_ms() / 1000;
    let mut pod = api.request("POST", PODS, Some(("json", &pod(image, now_s))), &[])?.unwrap_or_default();
    let path = format!("{PODS}/{}", pod["metadata"]["name"].as_str().unwrap_or("-"));
    while pod["spec"]["nodeName"].is_null() && retry.pause() {
        pod = api.get(&path).ok().flatten().unwrap_or(pod);
    }
    api.request("DELETE", &path, None, &[404])?;
    let _ = api.send("DELETE", &format!("{PODS}?labelSelector={LABEL}%3C{}", now_s - LIFETIME_S), None);
    let message =
        pod["status"]["conditions"][0]["message"].as_str().map_or_else(|| "Pending".to_owned(), sanitize_line);
    Ok(pod["spec"]["nodeName"].is_null().then(|| Note::new("kubernetes-unscheduled").with("said", message)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_under_pressure_is_not_schedulable() {
        for (status, fails) in [("True", true), ("False", false)] {
            let conditions =
                json!([{ "type": "DiskPressure", "status": status }, { "type": "Ready", "status": "True" }]);
            assert_eq!(no_ready_node(&[json!({ "status": { "conditions": conditions } })]).is_some(), fails);
        }
    }

    #[test]
    fn scheduling_needs_a_ready_node() {
        let node = |status: &str| json!({ "status": { "conditions": [{ "type": "Ready", "status": status }] } });
        for (statuses, fails) in [(["False", "Unknown"], true), (["False", "True"], false)] {
            assert_eq!(no_ready_node(&statuses.map(node)).is_some(), fails, "{statuses:?}");
        }
    }
}
