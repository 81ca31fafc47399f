//! Follows the operator, and adds the replicas.

use serde_json::{Map, json};
use wire::Note;
use wire::platform::Release;

use super::services::{self, Service};
use super::settings::Settings;
use super::{KIND, Kubernetes, NAMESPACE, OBJECT, require};

pub(super) fn pending(object: &str) -> Note {
    Note::new("platform-cloudpods-pending").with("object", object)
}

/// The operator runs three members of its etcd only if three nodes have this label, which Kubernetes no longer sets.
pub(super) fn label_etcd_nodes(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let label = json!({ "metadata": { "labels": { "node-role.kubernetes.io/master": "" } } });
    let nodes = Settings::of(release).etcd_nodes;
    nodes.iter().try_for_each(|node| kubernetes.merge(&format!("/api/v1/nodes/{node}"), &label))
}

/// The OnecloudCluster has no `observedGeneration`, so its Deployments are compared with its `spec`.
pub(super) fn converge(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let (object, settings) = (require(kubernetes, OBJECT)?, Settings::of(release));
    let spec = &object["spec"];
    let is_enabled = |service: &&Service| services::is_enabled(spec, service.key);
    for service in services::ALL.iter().filter(is_enabled) {
        let path = format!("/apis/apps/v1/namespaces/{NAMESPACE}/deployments/{}", service.deployment);
        let deployed = &require(kubernetes, &path)?["spec"];
        let image = &deployed["template"]["spec"]["containers"][0]["image"];
        if *image != service.image(spec) || deployed["replicas"] != spec[service.key]["replicas"] {
            return Err(pending(service.deployment));
        }
    }
    if object["status"]["specChecksum"].as_str().is_none_or(str::is_empty) {
        return Err(pending(KIND));
    }

    // Only now: replicas that start together on an empty database would each create the first user and the token keys.
    let is_patched = |service: &Service| {
        release.patches.iter().any(|patch| patch.kind == KIND && patch.merge["spec"][service.key]["replicas"].is_u64())
    };
    let differs = |service: &&Service| !is_patched(service) && spec[service.key]["replicas"] != settings.replicas;
    let scale = |service: &Service| (service.key.to_owned(), json!({ "replicas": settings.replicas }));
    let scaled: Map<_, _> = services::replicated().filter(is_enabled).filter(differs).map(scale).collect();
    if !scaled.is_empty() {
        kubernetes.merge(OBJECT, &json!({ "spec": scaled }))?;
        return Err(pending(KIND));
    }
    Ok(())
}
