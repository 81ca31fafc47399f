//! Whether the workloads of a namespace have rolled out.

use net::kubernetes::Api;
use platforms::release::WorkloadKind;
use serde_json::Value;
use wire::Note;

fn start_failure(pod: &Value) -> Option<String> {
    let list = |key: &str| pod["status"][key].as_array().into_iter().flatten();
    let waiting = list("initContainerStatuses").chain(list("containerStatuses")).map(|it| &it["state"]["waiting"]);
    let unschedulable = list("conditions").filter(|it| it["reason"] == "Unschedulable");
    let cause = waiting.chain(unschedulable).find(|it| it["message"].is_string())?;
    Some(net::sanitize_line(&format!("{}: {}", cause["reason"].as_str()?, cause["message"].as_str()?)))
}

/// The name of an unready, non-terminating pod of a Deployment for which `is_needed` is true.
pub(crate) fn unready_pod(pods: &[Value], is_needed: impl Fn(&str) -> bool) -> Option<String> {
    pods.iter().find_map(|pod| {
        let (name, status) = (pod["metadata"]["name"].as_str()?, &pod["status"]);
        let deployment = name.rsplitn(3, '-').nth(2)?;
        let has_ended = !pod["metadata"]["deletionTimestamp"].is_null()
            || status["phase"] == "Failed"
            || status["phase"] == "Succeeded";
        let mut conditions = status["conditions"].as_array().into_iter().flatten();
        let is_ready = conditions.any(|it| it["type"] == "Ready" && it["status"] == "True");
        (is_needed(deployment) && !has_ended && !is_ready).then(|| name.to_owned())
    })
}

pub(crate) fn check_rolled_out(api: &Api, namespace: &str) -> Result<(), Note> {
    for kind in WorkloadKind::ALL {
        for workload in api.list(&format!("/apis/apps/v1/namespaces/{namespace}/{}s", kind.name))? {
            let Some(why) = kind.pending_rollout(&workload) else { continue };
            let prefix = format!("{}-", workload["metadata"]["name"].as_str().unwrap_or_default());
            let explain = |pod: &Value| {
                let name = pod["metadata"]["name"].as_str().filter(|name| name.starts_with(&prefix))?;
                let note = Note::new("platform-workload-pod").with_note("why", &why).with("pod", name);
                Some(note.with("reason", start_failure(pod)?))
            };
            let explained = api.list(&format!("/api/v1/namespaces/{namespace}/pods"))?.iter().find_map(explain);
            return Err(explained.unwrap_or(why));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_live_pod_of_a_needed_deployment_counts_as_unready() {
        for (name, phase, ready, expected) in [
            ("my-web-5d8f-x1", "Running", "False", true),
            ("my-web-5d8f-x1", "Running", "True", false),
            ("my-web-5d8f-x1", "Failed", "False", false),
            ("my-web-jobs-5d8f-x1", "Running", "False", false),
        ] {
            let status = json!({ "phase": phase, "conditions": [{ "type": "Ready", "status": ready }] });
            let pod = json!({ "metadata": { "name": name }, "status": status });
            assert_eq!(unready_pod(&[pod], |it| it == "my-web").is_some(), expected, "{name} {phase} {ready}");
        }
    }
}
