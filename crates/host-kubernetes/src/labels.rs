//! Applies the cluster file's labels and taints to a node. An annotation records them, so that they can be removed
//! without touching those of controllers and administrators.

use std::time::Duration;

use host_system::Error;
use serde_json::{Map, Value, json};
use wire::Note;
use wire::kubernetes::{NodeLabels, ObservedLabels, Taint};

use super::api::{items, node_path};
use super::{api, retry_until};

const RECORD_ANNOTATION: &str = "quorate.dev/labels-and-taints";
/// The first node of a new cluster may still be registering.
const REGISTRATION_TIMEOUT: Duration = Duration::from_secs(240);

/// Kubernetes identifies a taint by its key and effect.
fn is_same_taint(present: &Value, taint: &Taint) -> bool {
    present["key"] == taint.key && present["effect"] == taint.effect
}

fn is_equal_taint(present: &Value, taint: &Taint) -> bool {
    is_same_taint(present, taint) && present["value"].as_str().unwrap_or_default() == taint.value
}

pub(super) fn observe(node: &Value) -> ObservedLabels {
    let record = node["metadata"]["annotations"][RECORD_ANNOTATION].as_str();
    let recorded: NodeLabels = record.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    let mut present = recorded.clone();
    present.labels.retain(|key, value| node["metadata"]["labels"][key] == *value);
    present.taints.retain(|taint| items(&node["spec"]["taints"]).any(|it| is_equal_taint(it, taint)));
    ObservedLabels { recorded, present }
}

fn patch(node: &Value, wanted: &NodeLabels) -> Value {
    let recorded = observe(node).recorded;
    let mut labels: Map<_, _> = recorded.labels.into_keys().map(|key| (key, Value::Null)).collect();
    labels.extend(wanted.labels.iter().map(|(key, value)| (key.clone(), json!(value))));
    let is_managed =
        |present: &Value| recorded.taints.iter().chain(&wanted.taints).any(|it| is_same_taint(present, it));
    let others = items(&node["spec"]["taints"]).filter(|present| !is_managed(present)).cloned();
    let taints: Vec<_> = others.chain(wanted.taints.iter().map(|taint| json!(taint))).collect();
    let record = (*wanted != NodeLabels::default()).then(|| json!(wanted).to_string());
    // The list of taints is replaced as a whole, so the patch must fail if a controller has changed it.
    let version = &node["metadata"]["resourceVersion"];
    json!({
        "metadata": { "labels": labels, "annotations": { RECORD_ANNOTATION: record }, "resourceVersion": version },
        "spec": { "taints": taints },
    })
}

pub(super) fn apply(name: &str, wanted: &NodeLabels) -> Result<(), Error> {
    let (api, path) = (api::admin_client().map_err(Error::Noted)?, node_path(name));
    retry_until(REGISTRATION_TIMEOUT, || {
        let node = api.get(&path)?.ok_or_else(|| Note::new("kubernetes-unregistered").with("node", name))?;
        api.merge_patch(&path, &patch(&node, wanted))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_recorded_labels_and_taints_are_removed() {
        let taint = |key: &str, value: &str| json!({ "key": key, "value": value, "effect": "NoSchedule" });
        let recorded =
            json!({ "labels": { "old": "1", "lost": "1" }, "taints": [taint("old", ""), taint("kept", "1")] });
        let node = json!({
            "metadata": { "labels": { "old": "1", "foreign": "1" }, "annotations": { RECORD_ANNOTATION: recorded.to_string() } },
            "spec": { "taints": [{ "key": "old", "effect": "NoSchedule" }, taint("foreign", "1"), taint("kept", "edited")] },
        });
        assert_eq!(json!(observe(&node).present), json!({ "labels": { "old": "1" }, "taints": [taint("old", "")] }));
        let wanted = json!({ "labels": { "new": "2" }, "taints": [taint("kept", "2")] });
        let changed = patch(&node, &serde_json::from_value(wanted).unwrap());
        assert_eq!(changed["metadata"]["labels"], json!({ "old": null, "lost": null, "new": "2" }));
        assert_eq!(changed["spec"]["taints"], json!([taint("foreign", "1"), taint("kept", "2")]));
        assert_eq!(patch(&node, &NodeLabels::default())["metadata"]["annotations"], json!({ RECORD_ANNOTATION: null }));
    }
}
