//! The nodes on which a pod or a volume may be placed. Free capacity and pod affinity are not considered.

use serde_json::{Value, json};

use super::object::{has_labels, items, meets_requirements, text};

pub(super) struct Node {
    pub name: String,
    labels: Value,
    /// For `matchFields`.
    fields: Value,
    taints: Vec<Value>,
}

impl Node {
    pub fn new(node: &Value) -> Self {
        // Kubernetes sets and removes its own taints with the node's condition, so they do not pin other nodes' pods.
        let is_lasting = |taint: &&Value| {
            taint["effect"] != "PreferNoSchedule" && !text(&taint["key"]).starts_with("node.kubernetes.io/")
        };
        let name = text(&node["metadata"]["name"]);
        Self {
            name: name.to_owned(),
            labels: node["metadata"]["labels"].clone(),
            fields: json!({ "metadata.name": name }),
            taints: items(&node["spec"]["taints"]).filter(is_lasting).cloned().collect(),
        }
    }

    /// Whether it meets a required node affinity, which may be missing.
    pub fn matches(&self, affinity: &Value) -> bool {
        let matches = |term: &Value| {
            meets_requirements(&self.labels, &term["matchExpressions"])
                && meets_requirements(&self.fields, &term["matchFields"])
        };
        affinity.is_null() || items(&affinity["nodeSelectorTerms"]).any(matches)
    }

    fn admits(&self, spec: &Value) -> bool {
        has_labels(&self.labels, &spec["nodeSelector"])
            && self.matches(&spec["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"])
            && self.taints.iter().all(|taint| items(&spec["tolerations"]).any(|it| tolerates(it, taint)))
    }
}

fn tolerates(toleration: &Value, taint: &Value) -> bool {
    let covers = |field: &str| text(&toleration[field]).is_empty() || toleration[field] == taint[field];
    covers("key")
        && covers("effect")
        && (toleration["operator"] == "Exists" || text(&toleration["value"]) == text(&taint["value"]))
}

/// Whether no node other than its own is eligible for a pod.
pub(super) fn is_pinned(pod: &Value, nodes: &[Node]) -> bool {
    // The scheduler adds no `managedFields` entry, so an entry for `nodeName` means that the pod's template sets it.
    let sets_node_name = |manager: &Value| !manager["fieldsV1"]["f:spec"]["f:nodeName"].is_null();
    let spec = &pod["spec"];
    items(&pod["metadata"]["managedFields"]).any(sets_node_name)
        || !nodes.iter().any(|node| node.name != text(&spec["nodeName"]) && node.admits(spec))
}
