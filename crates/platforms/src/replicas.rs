//! Pod anti-affinity for console replicas, for platforms whose installers have no setting for it (R51-26, R517-13).

use serde_json::{Value, json};

/// Keeps two pods with this label on different nodes. `nodes` is the number of schedulable nodes.
pub(super) fn anti_affinity(label: &str, value: &str, nodes: usize) -> Value {
    anti_affinity_for_selector(&json!({ "matchLabels": { label: value } }), nodes)
}

/// [`anti_affinity`] for any label selector.
pub(super) fn anti_affinity_for_selector(selector: &Value, nodes: usize) -> Value {
    let term = json!({ "labelSelector": selector, "topologyKey": "kubernetes.io/hostname" });
    // A rolling update starts a third pod before it stops one. On two nodes, a hard rule would block it forever.
    let rule = if nodes > 2 {
        json!({ "requiredDuringSchedulingIgnoredDuringExecution": [term] })
    } else {
        json!({ "preferredDuringSchedulingIgnoredDuringExecution": [{ "podAffinityTerm": term, "weight": 100 }] })
    };
    json!({ "podAntiAffinity": rule })
}
