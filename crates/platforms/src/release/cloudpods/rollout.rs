//! Waits for the Cloudpods operator to reconcile, and then scales up the replicated services.

use serde_json::{Map, json};
use wire::Note;
use wire::platform::Release;

use super::services::{self, Service};
use super::settings::Settings;
use super::{CLUSTER_PATH, KIND, Kubernetes, NAMESPACE, deployment_path, pending, read_replicas, require};
use crate::release::{SpreadDeployment, spread};

/// The Deployments to spread across nodes. The API gateway keeps its connections, so its backends come before it.
pub(super) fn replicas() -> Vec<SpreadDeployment> {
    let services = services::replicated().map(|service| (service.deployment, service.name));
    let all = [(read_replicas::DEPLOYMENT, read_replicas::APP)].into_iter().chain(services);
    all.map(|(deployment, app)| SpreadDeployment { namespace: NAMESPACE, deployment, label: ("app", app) }).collect()
}

/// The OnecloudCluster has no `observedGeneration`, so its Deployments are compared with its `spec`.
pub(super) fn converge(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let (object, settings) = (require(kubernetes, CLUSTER_PATH)?, Settings::from_release(release));
    let spec = &object["spec"];
    read_replicas::resume(spec, kubernetes)?;
    let is_enabled = |service: &&Service| services::is_enabled(spec, service.key);
    for service in services::ALL.iter().filter(is_enabled) {
        let deployed = &require(kubernetes, &deployment_path(service.deployment))?["spec"];
        let image = &deployed["template"]["spec"]["containers"][0]["image"];
        if *image != service.image(spec) || deployed["replicas"] != spec[service.key]["replicas"] {
            return Err(pending(service.deployment));
        }
    }
    if object["status"]["specChecksum"].as_str().is_none_or(str::is_empty) {
        return Err(pending(KIND));
    }

    // Scale up last: replicas that start together on an empty database would each create the first user and token keys.
    let is_patched = |(service, key): (&str, &str)| {
        release.patches.iter().any(|patch| patch.kind == KIND && patch.merge["spec"][service][key].is_u64())
    };
    // The operator writes every field that it supports, so a missing field is skipped.
    let differs =
        |(service, key): (&str, &str)| spec[service][key].as_u64().is_some_and(|it| it != settings.replicas as u64);
    let read_only = (settings.replicas > 1).then_some(read_replicas::REPLICA_COUNT_KEYS);
    let counts = services::REPLICATED.map(|service| (service, "replicas")).into_iter().chain(read_only);
    let outdated = counts.filter(|&keys| services::is_enabled(spec, keys.0) && !is_patched(keys) && differs(keys));
    let scaled: Map<_, _> =
        outdated.map(|(service, key)| (service.to_owned(), json!({ key: settings.replicas }))).collect();
    if !scaled.is_empty() {
        kubernetes.merge(CLUSTER_PATH, &json!({ "spec": scaled }))?;
        return Err(pending(KIND));
    }

    let has_read_replicas = read_replicas::are_used(spec);
    if has_read_replicas {
        read_replicas::keep_on_their_nodes(kubernetes)?;
    }
    if let Some(deployment) = spread(&replicas(), kubernetes)? {
        return Err(pending(deployment));
    }
    if has_read_replicas { read_replicas::restart_gateway_once(kubernetes) } else { Ok(()) }
}
