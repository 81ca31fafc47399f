//! Rebalances replicas to one per node, so that logins through a node do not depend on a second host.
//!
//! Kubernetes never moves a pod back to a node that was drained or lost. A rolling update also often leaves two replicas on
//! one node, because the scheduler counts old and new pods alike.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use wire::Note;

use super::workload::is_rolled_out;
use super::{Kubernetes, items};

/// The annotation on a Deployment that is being rebalanced: its revision and the pods to evict, separated by spaces.
const ANNOTATION: &str = "quorate.dev/spread";

/// A stateless Deployment with pod anti-affinity.
#[derive(Clone, Copy)]
pub struct SpreadDeployment {
    pub namespace: &'static str,
    pub deployment: &'static str,
    /// The key and the value of a label that only its pods have.
    pub label: (&'static str, &'static str),
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap_or_default()
}

fn node(pod: &Value) -> &str {
    pod["spec"]["nodeName"].as_str().unwrap_or_default()
}

impl SpreadDeployment {
    pub const DNS: Self = Self { namespace: "kube-system", deployment: "coredns", label: ("k8s-app", "kube-dns") };

    fn pods_path(self) -> String {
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
        let (terminating, running): (Vec<_>, Vec<_>) = items(&pods["items"])
            .filter(|pod| pod["status"]["phase"] == "Running")
            .partition(|pod| pod["metadata"]["deletionTimestamp"].is_string());
        let mut occupied = BTreeSet::new();
        let surplus: Vec<_> = running.into_iter().filter(|pod| !occupied.insert(node(pod))).collect();
        let nodes = if surplus.is_empty() { None } else { kubernetes.get("/api/v1/nodes")? }.unwrap_or_default();
        // A node that is cordoned or not ready has a taint.
        let untainted = items(&nodes["items"]).filter(|node| items(&node["spec"]["taints"]).next().is_none());
        let free: Vec<_> = untainted.map(name).filter(|node| !occupied.contains(node)).collect();

        let metadata = &deployment["metadata"];
        let annotation = |key: &str| metadata["annotations"][key].as_str();
        let (mark, revision) = (annotation(ANNOTATION), annotation("deployment.kubernetes.io/revision").unwrap_or("0"));
        // `resourceVersion` lets only one of several hosts proceed.
        let set_mark = |mark: Option<&str>| {
            let metadata =
                json!({ "resourceVersion": metadata["resourceVersion"], "annotations": { ANNOTATION: mark } });
            kubernetes.merge(&path, &json!({ "metadata": metadata }))
        };
        if free.is_empty() {
            return mark.map_or(Ok(()), |_| set_mark(None)).map(|()| true);
        }
        let mut chosen: Vec<_> = mark.unwrap_or_default().split(' ').collect();
        if chosen[0] != revision {
            // The scheduler avoids a node until its old pod is gone.
            if terminating.iter().any(|pod| free.contains(&node(pod))) {
                return Ok(false);
            }
            chosen = [revision].into_iter().chain(surplus.iter().copied().take(free.len()).map(name)).collect();
            set_mark(Some(&chosen.join(" ")))?;
        }
        // Retry failed evictions, but keep replacement pods: the scheduler had a reason to put them on the same node.
        let mut is_settled = true;
        for pod in surplus.into_iter().filter(|pod| chosen[1..].contains(&name(pod))) {
            is_settled &= !kubernetes.evict(pod)?;
        }
        Ok(is_settled)
    }
}

/// Spreads the Deployments in order. Returns the name of the first that has not settled.
pub fn spread(all: &[SpreadDeployment], kubernetes: &dyn Kubernetes) -> Result<Option<&'static str>, Note> {
    for replicas in all {
        if !replicas.spread(kubernetes)? {
            return Ok(Some(replicas.deployment));
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use helm::values::overlay;
    use secret::Secret;

    use super::*;

    /// A mock Kubernetes API whose nodes and pods have one-character names.
    struct Api {
        deployment: RefCell<Value>,
        pods: Vec<Value>,
        nodes: Vec<Value>,
        eviction: Result<bool, Note>,
        evicted: RefCell<String>,
    }

    impl Kubernetes for Api {
        fn get(&self, path: &str) -> Result<Option<Value>, Note> {
            Ok(Some(match path {
                "/api/v1/nodes" => json!({ "items": self.nodes }),
                "/apis/apps/v1/namespaces/kube-system/deployments/coredns" => self.deployment.borrow().clone(),
                _ => json!({ "items": self.pods }),
            }))
        }

        fn merge(&self, _: &str, patch: &Value) -> Result<(), Note> {
            overlay(&mut self.deployment.borrow_mut(), patch);
            Ok(())
        }

        fn create(&self, _: &str, _: &Value) -> Result<(), Note> {
            unreachable!()
        }

        fn evict(&self, pod: &Value) -> Result<bool, Note> {
            self.evicted.borrow_mut().push_str(name(pod));
            self.eviction.clone()
        }

        fn exec(&self, _: &str, _: &str, _: &[&str], _: &Secret) -> Result<String, Note> {
            unreachable!()
        }

        fn generate_ca(&self, _: &str) -> Result<(String, Secret), Note> {
            unreachable!()
        }
    }

    impl Api {
        /// Each character names a node: of the three running pods, of a terminating pod, and with a taint.
        fn new(running: &str, terminating: &str, tainted: &str) -> Self {
            let pods = running.chars().chain(terminating.chars()).enumerate().map(|(index, node)| {
                let metadata = json!({ "name": index.to_string(), "deletionTimestamp": (index > 2).then_some("t") });
                json!({ "metadata": metadata, "spec": { "nodeName": node }, "status": { "phase": "Running" } })
            });
            let nodes = ["a", "b", "c"].map(|name| {
                json!({ "metadata": { "name": name }, "spec": { "taints": (name == tainted).then(|| json!([{}])) } })
            });
            let status = json!({ "replicas": 3, "updatedReplicas": 3, "availableReplicas": 3 });
            let deployment = RefCell::new(json!({ "spec": { "replicas": 3 }, "status": status }));
            Self {
                deployment,
                pods: pods.collect(),
                nodes: nodes.into(),
                eviction: Ok(true),
                evicted: RefCell::default(),
            }
        }

        /// Whether the caller must wait, and the pods whose eviction was requested.
        fn attempt(&self) -> (bool, String) {
            (spread(&[SpreadDeployment::DNS], self) != Ok(None), self.evicted.take())
        }
    }

    #[test]
    fn pods_that_share_a_node_are_evicted_if_another_node_is_free() {
        for (running, terminating, tainted, waits, evicted) in [
            ("abc", "", "", false, ""),
            ("aab", "", "", true, "1"),
            ("aaa", "", "", true, "12"),
            ("aaa", "", "c", true, "1"),
            ("aab", "", "c", false, ""),
            ("aab", "c", "", true, ""),
            ("aab", "b", "", true, "1"),
            ("abc", "a", "", false, ""),
        ] {
            let api = Api::new(running, terminating, tainted);
            assert_eq!(api.attempt(), (waits, evicted.to_owned()), "{running} {terminating} {tainted}");
        }
    }

    #[test]
    fn a_replacement_pod_is_not_evicted_until_the_revision_or_the_nodes_change() {
        let mut api = Api::new("aab", "", "");
        assert_eq!(api.attempt(), (true, "1".into()));
        api.pods[1]["metadata"]["name"] = json!("x");
        assert_eq!(api.attempt(), (false, String::new()));

        let revised = json!({ "metadata": { "annotations": { "deployment.kubernetes.io/revision": "2" } } });
        api.merge("", &revised).unwrap();
        assert_eq!(api.attempt(), (true, "x".into()));
        api.pods[1]["metadata"]["name"] = json!("y");

        let free = api.nodes.pop().unwrap();
        assert_eq!(api.attempt(), (false, String::new()));
        api.nodes.push(free);
        assert_eq!(api.attempt(), (true, "y".into()));
    }

    #[test]
    fn failed_evictions_are_retried_but_a_disruption_budget_does_not_block() {
        let mut api = Api::new("aab", "", "");
        for (eviction, waits) in [(Err(Note::new("platform-unknown")), true), (Ok(false), false), (Ok(true), true)] {
            api.eviction = eviction;
            assert_eq!(api.attempt(), (waits, "1".into()));
        }
    }
}
