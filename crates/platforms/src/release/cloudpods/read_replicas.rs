//! Read-only replicas of region, the compute service.
//!
//! After each login, the console requests the user's details, for which the API gateway reads from region. The gateway waits
//! up to a minute for a lost one. It sends reads to the replicas instead, if the service catalog lists them.

use model::Version;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::Release;

use super::rollout::{deployment_path, pending};
use super::{Kubernetes, OBJECT, items, require, services, settings};

pub(super) const OLDEST: Version = Version(4, 0, 2);
/// The service's key in the OnecloudCluster's `spec`, and the key of the number of replicas in it.
pub(super) const KEYS: (&str, &str) = ("regionServer", "slave_replicas");
/// The value of the pods' label `app`.
pub(super) const APP: &str = "region-slave";
pub(super) const DEPLOYMENT: &str = "default-cloudpods-region-slave";
const KEYSTONE: &str = "default-cloudpods-keystone";
const GATEWAY: &str = "default-cloudpods-apigateway";
/// On the gateway's pods: the UID of the replicas' Deployment when the pods started.
const ANNOTATION: &str = "quorate.dev/read-replicas";

fn count(spec: &Value) -> u64 {
    spec[KEYS.0][KEYS.1].as_u64().unwrap_or(0)
}

/// A replica migrates the database too, so an upgrade leaves that to region and adds the replicas afterwards.
pub(super) fn remove_before_upgrade(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let spec = kubernetes.get(OBJECT)?.unwrap_or_default()["spec"].take();
    if count(&spec) == 0 || spec["version"] == release.values["cluster"]["version"] {
        return Ok(());
    }
    kubernetes.merge(OBJECT, &json!({ "spec": { KEYS.0: { KEYS.1: 0 } } }))
}

/// The operator keeps a change to a Deployment's pod template until the OnecloudCluster changes that template.
pub(super) fn converge(spec: &Value, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    if count(spec) == 0 || !["keystone", "apiGateway", KEYS.0].iter().all(|key| services::is_enabled(spec, key)) {
        return Ok(());
    }
    let change = |name: &str, template: Value| {
        kubernetes.merge(&deployment_path(name), &json!({ "spec": { "template": template } })).and(Err(pending(name)))
    };
    // The replicas inherit region's tolerations, but only region should move to another node at once.
    let replicas = require(kubernetes, &deployment_path(DEPLOYMENT))?;
    let inherited: Vec<_> = items(&replicas["spec"]["template"]["spec"]["tolerations"]).cloned().collect();
    if !inherited.iter().any(|toleration| toleration["effect"] == "NoExecute") {
        let tolerations = [inherited, settings::tolerations().into()].concat();
        return change(DEPLOYMENT, json!({ "spec": { "tolerations": tolerations } }));
    }
    // A gateway reads the catalog when it starts. It also keeps its connections, which should lead to its own node.
    let (gateway, uid) = (require(kubernetes, &deployment_path(GATEWAY))?, &replicas["metadata"]["uid"]);
    if gateway["spec"]["template"]["metadata"]["annotations"][ANNOTATION] == *uid {
        return Ok(());
    }
    for name in [DEPLOYMENT, KEYSTONE] {
        let deployment = require(kubernetes, &deployment_path(name))?;
        let has_all = |key: &str| deployment["status"][key] == deployment["spec"]["replicas"];
        if !["replicas", "updatedReplicas", "availableReplicas"].into_iter().all(has_all) {
            return Err(pending(name));
        }
    }
    change(GATEWAY, json!({ "metadata": { "annotations": { ANNOTATION: uid } } }))
}
