//! Read-only replicas of `region`, the compute service of Cloudpods.
//!
//! After each login, the console requests the user's details, which the API gateway reads from region. If region is
//! down, the gateway waits up to a minute. It reads from the replicas instead if the service catalog lists them.

use model::Version;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::Release;

use super::{CLUSTER_PATH, Kubernetes, deployment_path, items, pending, require, services};
use crate::release::workload::is_rolled_out;

pub(super) const MIN_VERSION: Version = Version(4, 0, 2);
/// The service's key in the OnecloudCluster's `spec`, and the key of the number of replicas in it.
pub(super) const REPLICA_COUNT_KEYS: (&str, &str) = ("regionServer", "slave_replicas");
/// The value of the pods' label `app`.
pub(super) const APP: &str = "region-slave";
pub(super) const DEPLOYMENT: &str = "default-cloudpods-region-slave";
pub(super) const REGION: &str = "default-cloudpods-region";
const GATEWAY: &str = "default-cloudpods-apigateway";
/// On the gateway's pods: the UID of the replicas' Deployment when the pods started.
const ANNOTATION: &str = "quorate.dev/read-replicas";

fn set_paused(kubernetes: &dyn Kubernetes, paused: bool) -> Result<(), Note> {
    kubernetes.merge(&deployment_path(DEPLOYMENT), &json!({ "spec": { "paused": paused } }))
}

/// Pauses the replicas' rollout, because a new replica would migrate the database at the same time as region. The old
/// replicas keep running until [`resume`]: without any, the operator fails before it removes them from the catalog.
pub(super) fn pause_for_upgrade(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let is_upgrade = |object: Value| object["spec"]["version"] != release.values["cluster"]["version"];
    if kubernetes.get(&deployment_path(DEPLOYMENT))?.is_some() && kubernetes.get(CLUSTER_PATH)?.is_some_and(is_upgrade)
    {
        set_paused(kubernetes, true)?;
    }
    Ok(())
}

/// Resumes the replicas' rollout once region runs with this `spec`.
pub(super) fn resume(spec: &Value, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    if kubernetes.get(&deployment_path(DEPLOYMENT))?.is_none_or(|replicas| replicas["spec"]["paused"] != true) {
        return Ok(());
    }
    let region = require(kubernetes, &deployment_path(REGION))?;
    let image = &region["spec"]["template"]["spec"]["containers"][0]["image"];
    let is_new = services::ALL.iter().any(|service| service.deployment == REGION && *image == service.image(spec));
    if is_new && is_rolled_out(&region) { set_paused(kubernetes, false) } else { Err(pending(REGION)) }
}

pub(super) fn are_used(spec: &Value) -> bool {
    spec[REPLICA_COUNT_KEYS.0][REPLICA_COUNT_KEYS.1].as_u64().is_some_and(|count| count > 0)
        && ["keystone", "apiGateway", REPLICA_COUNT_KEYS.0].iter().all(|key| services::is_enabled(spec, key))
}

/// Patches a Deployment's pod template, and returns a pending error until the next check. The operator keeps the patch
/// until the OnecloudCluster changes that template.
fn change_template(name: &str, template: &Value, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    kubernetes.merge(&deployment_path(name), &json!({ "spec": { "template": template } })).and(Err(pending(name)))
}

/// The replicas inherit region's tolerations, but only region should move to another node at once.
pub(super) fn keep_on_their_nodes(kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let replicas = require(kubernetes, &deployment_path(DEPLOYMENT))?;
    let inherited: Vec<_> = items(&replicas["spec"]["template"]["spec"]["tolerations"]).cloned().collect();
    if inherited.iter().any(|toleration| toleration["effect"] == "NoExecute") {
        return Ok(());
    }
    let tolerations = [inherited, services::tolerations().into()].concat();
    change_template(DEPLOYMENT, &json!({ "spec": { "tolerations": tolerations } }), kubernetes)
}

/// Restarts the API gateway, which reads the service catalog only at startup. It also keeps its connections, which
/// should go to its own node, so the services that it calls must be spread first.
pub(super) fn restart_gateway_once(kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let uid = &require(kubernetes, &deployment_path(DEPLOYMENT))?["metadata"]["uid"];
    let gateway = require(kubernetes, &deployment_path(GATEWAY))?;
    if gateway["spec"]["template"]["metadata"]["annotations"][ANNOTATION] == *uid {
        return Ok(());
    }
    change_template(GATEWAY, &json!({ "metadata": { "annotations": { ANNOTATION: uid } } }), kubernetes)
}
