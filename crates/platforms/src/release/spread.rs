//! Gives each node its own replica again, so that its logins do not depend on a second host.
//!
//! Kubernetes never moves a pod back to a node that was drained or lost. A rolling update also often leaves two replicas on
//! one node, because the scheduler counts old and new pods alike.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use wire::Note;

use super::{Kubernetes, items};

/// On a Deployment: the revision whose pods were evicted, until they are spread.
const ANNOTATION: &str = "quorate.dev/spread";

/// A Deployment whose pods prefer different nodes, and keep no state.
#[derive(Clone, Copy)]
pub struct Replicas {
    pub namespace: &'static str,
    pub deployment: &'static str,
    /// The key and the value of a label that only its pods have.
    pub label: (&'static str, &'static str),
}

pub(super) fn is_rolled_out(deployment: &Value) -> bool {
    let (status, wanted) = (&deployment["status"], &deployment["spec"]["replicas"]);
    // The status omits a count of zero.
    let is_complete = |key: &str| status[key].as_u64().unwrap_or(0) == wanted.as_u64().unwrap_or(1);
    status["observedGeneration"] == deployment["metadata"]["generation"]
        && ["replicas", "updatedReplicas", "availableReplicas"].into_iter().all(is_complete)
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap_or_default()
}

fn node(pod: &Value) -> &str {
    pod["spec"]["nodeName"].as_str().unwrap_or_default()
}

impl Replicas {
    pub const DNS: Self = Self { namespace: "kube-system", deployment: "coredns", label: ("k8s-app", "kube-dns") };

    pub(super) fn pods_path(self) -> String {
        format!("/api/v1/namespaces/{}/pods?labelSelector={}%3D{}", self.namespace, self.label.0, self.label.1)
    }

    /// Evicts the pods that share a node, if another node has none. Returns whether the Deployment has settled.
    fn spread(self, kubernetes: &dyn Kubernetes) -> Result<bool, Note> {
        let path = format!("/apis/apps/v1/namespaces/{}/deployments/{}", self.namespace, self.deployment);
        let Some(deployment) = kubernetes.get(&path)? else { return Ok(true) };
        if !is_rolled_out(&deployment) {
            return Ok(false);
        }
        let pods = kubernetes.get(&self.pods_path())?.unwrap_or_default();
        let (ending, running): (Vec<_>, Vec<_>) = items(&pods["items"])
            .filter(|pod| pod["status"]["phase"] == "Running")
            .partition(|pod| pod["metadata"]["deletionTimestamp"].is_string());
        let mut occupied = BTreeSet::new();
        let surplus: Vec<_> = running.into_iter().filter(|pod| !occupied.insert(node(pod))).collect();
        let nodes = if surplus.is_empty() { None } else { kubernetes.get("/api/v1/nodes")? }.unwrap_or_default();
        // A node that is cordoned or not ready has a taint.
        let untainted = items(&nodes["items"]).filter(|node| items(&node["spec"]["taints"]).next().is_none());
        let free: Vec<_> = untainted.map(name).filter(|node| !occupied.contains(node)).collect();

        let metadata = &deployment["metadata"];
        let (mark, revision) =
            (&metadata["annotations"][ANNOTATION], &metadata["annotations"]["deployment.kubernetes.io/revision"]);
        // The version lets only one of several hosts proceed.
        let set_mark = |mark: &Value| {
            let metadata =
                json!({ "resourceVersion": metadata["resourceVersion"], "annotations": { ANNOTATION: mark } });
            kubernetes.merge(&path, &json!({ "metadata": metadata }))
        };
        if free.is_empty() {
            return if mark.is_null() { Ok(true) } else { set_mark(&Value::Null).map(|()| true) };
        }
        // The scheduler had a reason to return the evicted pods to the same node.
        if mark == revision {
            return Ok(true);
        }
        // The scheduler avoids a node until its old pod is gone.
        if ending.iter().any(|pod| free.contains(&node(pod))) {
            return Ok(false);
        }
        set_mark(revision)?;
        for pod in surplus.into_iter().take(free.len()).map(name) {
            let eviction = json!({ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": { "name": pod } });
            kubernetes.create(&format!("/api/v1/namespaces/{}/pods/{pod}/eviction", self.namespace), &eviction)?;
        }
        Ok(false)
    }
}

/// Spreads one Deployment after the other. Returns the name of the first that has not settled.
pub fn spread(all: &[Replicas], kubernetes: &dyn Kubernetes) -> Result<Option<&'static str>, Note> {
    for replicas in all {
        if !replicas.spread(kubernetes)? {
            return Ok(Some(replicas.deployment));
        }
    }
    Ok(None)
}
