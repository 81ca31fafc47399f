//! Console replicas on different nodes, for platforms whose installers have no setting for them (R51-26, R517-13).

use serde_json::{Value, json};
use wire::{Note, shell};

use super::cloudpods_chart::NAMESPACE;

/// Keeps two pods with this label apart, on a cluster with this many schedulable nodes.
pub(super) fn anti_affinity(label: &str, value: &str, nodes: usize) -> Value {
    apart(&json!({ "matchLabels": { label: value } }), nodes)
}

/// [`anti_affinity`] for any label selector.
pub(super) fn apart(selector: &Value, nodes: usize) -> Value {
    let term = json!({ "labelSelector": selector, "topologyKey": "kubernetes.io/hostname" });
    // A rolling update starts a third pod before it stops one. On two nodes, a hard rule would block it forever.
    let rule = if nodes > 2 {
        json!({ "requiredDuringSchedulingIgnoredDuringExecution": [term] })
    } else {
        json!({ "preferredDuringSchedulingIgnoredDuringExecution": [{ "podAffinityTerm": term, "weight": 100 }] })
    };
    json!({ "podAntiAffinity": rule })
}

/// The step that replicates Cloudpods' web server and API gateway. Its operator reverts changes to the Deployments, but
/// follows the OnecloudCluster called `name`.
pub(super) fn of_cloudpods(name: &str, nodes: usize) -> Note {
    if nodes < 2 {
        return Note::new("handover-console-one-node");
    }
    let patch = |(key, app): (&str, &str)| {
        let spec = json!({ "spec": { key: { "affinity": anti_affinity("app", app, nodes), "replicas": 2 } } });
        format!(
            "kubectl -n {NAMESPACE} patch onecloudcluster {name} --type merge -p {}",
            shell::quote(&spec.to_string())
        )
    };
    let lines = [("web", "web"), ("apiGateway", "apigateway")].map(patch).join("\n");
    Note::new("handover-cloudpods-console").with("lines", lines)
}
