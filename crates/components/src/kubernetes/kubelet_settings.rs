//! The cluster file's kubelet settings.

use std::collections::BTreeMap;

use model::Cluster;
use serde_json::Value;
use wire::Note;

/// Replaces or adds top-level fields. Each field of `defaults` that may be replaced must be on one line.
pub(super) fn merge(defaults: &str, settings: &BTreeMap<String, Value>) -> String {
    let is_replaced = |line: &&str| line.split_once(':').is_some_and(|(key, _)| settings.contains_key(key));
    let kept = defaults.lines().filter(|line| !is_replaced(line)).map(|line| format!("{line}\n"));
    kept.chain(settings.iter().map(|(key, value)| format!("{key}: {value}\n"))).collect()
}

/// Refuses to change the kubelet's version and settings together, because a version change is not rolled back.
pub(super) fn change_refusal(before: &Cluster, after: &Cluster) -> Option<Note> {
    let (before, after) = (before.kubernetes.as_ref()?, after.kubernetes.as_ref()?);
    (before.version() != after.version() && before.kubelet != after.kubelet)
        .then(|| Note::new("kubelet-settings-with-version"))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_kubelet_setting_overrides_the_default_and_cannot_inject_yaml() {
        let settings = [("a".to_owned(), json!("x\nport: 1")), ("c".to_owned(), json!({ "d": 1 }))].into();
        assert_eq!(merge("a: 1\nb:\n  a: 2\n", &settings), "b:\n  a: 2\na: \"x\\nport: 1\"\nc: {\"d\":1}\n");
    }

    #[test]
    fn changing_kubelet_settings_and_version_together_is_refused() {
        let cluster = |keys: &str| {
            let kind = format!("  platform: {{ kind: kubernetes, version: {keys} }}\n");
            let example = include_str!("../../../../examples/kubernetes.yaml");
            model::parse(&format!("{}{kind}", example.split("  platform:").next().unwrap())).unwrap()
        };
        let is_refused = |keys| change_refusal(&cluster("1.33.4"), &cluster(keys)).is_some();
        let changes = ["1.34.3", "1.33.4, kubelet: { maxPods: 9 }", "1.34.3, kubelet: { maxPods: 9 }"];
        assert_eq!(changes.map(is_refused), [false, false, true]);
    }
}
