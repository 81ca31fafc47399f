//! Gives each node its own replica again after a rolling update.
//!
//! The scheduler counts old and new pods alike, so an update often ends with two replicas on one node and none on another,
//! whose logins then depend on a second host. The operator drops the newer Kubernetes fields that would prevent this.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use wire::Note;

use super::rollout::{deployment_path, is_rolled_out, pending};
use super::{Kubernetes, NAMESPACE, items, require};

/// On a Deployment: the revision whose pods were last evicted.
const ANNOTATION: &str = "quorate.dev/spread";

pub(super) fn pods_path(app: &str) -> String {
    format!("/api/v1/namespaces/{NAMESPACE}/pods?labelSelector=app%3D{app}")
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap_or_default()
}

fn node(pod: &Value) -> &str {
    pod["spec"]["nodeName"].as_str().unwrap_or_default()
}

/// Succeeds once the Deployment has rolled out, and its pods with this label `app` need no move.
///
/// It evicts pods only once for each revision, because the scheduler may have a reason to return them to the same node.
pub(super) fn spread(deployment: &str, app: &str, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let object = require(kubernetes, &deployment_path(deployment))?;
    if !is_rolled_out(&object) {
        return Err(pending(deployment));
    }
    let annotations = &object["metadata"]["annotations"];
    let revision = &annotations["deployment.kubernetes.io/revision"];
    if annotations[ANNOTATION] == *revision {
        return Ok(());
    }
    let pods = kubernetes.get(&pods_path(app))?.unwrap_or_default();
    let nodes = kubernetes.get("/api/v1/nodes")?.unwrap_or_default();
    let (ending, running): (Vec<_>, Vec<_>) = items(&pods["items"])
        .filter(|pod| pod["status"]["phase"] == "Running")
        .partition(|pod| pod["metadata"]["deletionTimestamp"].is_string());
    let mut occupied = BTreeSet::new();
    let surplus: Vec<_> = running.into_iter().filter(|pod| !occupied.insert(node(pod))).collect();
    // A node that is cordoned or not ready has a taint.
    let untainted = items(&nodes["items"]).filter(|node| items(&node["spec"]["taints"]).next().is_none());
    let free: Vec<_> = untainted.map(name).filter(|node| !occupied.contains(node)).collect();
    if surplus.is_empty() || free.is_empty() {
        return Ok(());
    }
    // The scheduler avoids a node until its old pod is gone.
    if !ending.iter().any(|pod| free.contains(&node(pod))) {
        let mark = json!({ "metadata": { "annotations": { ANNOTATION: revision } } });
        kubernetes.merge(&deployment_path(deployment), &mark)?;
        for pod in surplus.into_iter().take(free.len()).map(name) {
            let eviction = json!({ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": pod } });
            kubernetes.create(&format!("/api/v1/namespaces/{NAMESPACE}/pods/{pod}/eviction"), &eviction)?;
        }
    }
    Err(pending(deployment))
}
