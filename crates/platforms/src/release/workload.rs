//! The rollout status of workloads.

use serde_json::Value;
use wire::Note;

#[derive(Clone, Copy)]
pub struct WorkloadKind {
    pub name: &'static str,
    /// JSON pointers to the numbers of wanted, ready, updated and all pods.
    count_pointers: [&'static str; 4],
}

impl WorkloadKind {
    pub(super) const DEPLOYMENT: Self = Self {
        name: "deployment",
        count_pointers: ["/spec/replicas", "/status/availableReplicas", "/status/updatedReplicas", "/status/replicas"],
    };
    const STATEFUL_SET: Self = Self {
        name: "statefulset",
        count_pointers: ["/spec/replicas", "/status/readyReplicas", "/status/updatedReplicas", "/status/replicas"],
    };
    const DAEMON_SET: Self = Self {
        name: "daemonset",
        count_pointers: [
            "/status/desiredNumberScheduled",
            "/status/numberAvailable",
            "/status/updatedNumberScheduled",
            "/status/currentNumberScheduled",
        ],
    };
    pub const ALL: [Self; 3] = [Self::DEPLOYMENT, Self::STATEFUL_SET, Self::DAEMON_SET];

    /// The progress of a rollout, unless it is complete.
    pub fn pending_rollout(self, workload: &Value) -> Option<Note> {
        let number = |pointer: &str| workload.pointer(pointer).and_then(Value::as_u64).unwrap_or(0);
        let [wanted, ready, updated, all] = self.count_pointers.map(number);
        let updated = if workload["spec"]["updateStrategy"]["type"] == "OnDelete" { all } else { updated };
        let is_observed = number("/status/observedGeneration") >= number("/metadata/generation");
        // The ready pods may be the old ones.
        let ready = if is_observed { ready.saturating_sub(all.saturating_sub(updated)) } else { 0 };
        (!is_observed || ready < wanted || all > updated).then(|| {
            let name = format!("{}/{}", self.name, workload["metadata"]["name"].as_str().unwrap_or_default());
            Note::new("platform-workload").with("workload", name).with("ready", ready).with("wanted", wanted)
        })
    }
}

/// Whether the rollout is complete. False during a scale-down: the controller may then delete one pod while an eviction
/// removes another.
pub(super) fn is_rolled_out(deployment: &Value) -> bool {
    let is_shrinking = deployment["status"]["replicas"].as_u64() > deployment["spec"]["replicas"].as_u64();
    !is_shrinking && WorkloadKind::DEPLOYMENT.pending_rollout(deployment).is_none()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn pods_of_the_old_revision_do_not_count_as_ready() {
        for ([observed, available, updated, all], expected) in [
            ([2, 2, 2, 2], None),
            ([1, 2, 2, 2], Some("0")),
            ([2, 2, 1, 3], Some("0")),
            ([2, 3, 2, 3], Some("2")),
            ([2, 1, 2, 2], Some("1")),
        ] {
            let status = json!({
                "observedGeneration": observed, "availableReplicas": available, "updatedReplicas": updated, "replicas": all,
            });
            let deployment = json!({ "metadata": { "generation": 2 }, "spec": { "replicas": 2 }, "status": status });
            let note = WorkloadKind::DEPLOYMENT.pending_rollout(&deployment);
            assert_eq!(note.as_ref().map(|note| note.args["ready"].as_str()), expected, "{status}");
        }
    }

    #[test]
    fn a_deployment_that_scales_down_has_not_rolled_out() {
        let status = json!({ "availableReplicas": 3, "updatedReplicas": 3, "replicas": 3 });
        let with_replicas = |replicas: u64| json!({ "spec": { "replicas": replicas }, "status": status });
        assert!(is_rolled_out(&with_replicas(3)) && !is_rolled_out(&with_replicas(2)));
    }
}
