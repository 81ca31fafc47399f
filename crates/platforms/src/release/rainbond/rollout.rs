//! Waits for Rainbond's operator to reconcile, and adds the replicas that must start after a component's first pod.

use model::Version;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Patch, Release};

use super::{COMPONENT_KIND, CONSOLE, Kubernetes, NAMESPACE, component_images, items};

/// The components that always have a workload of the same name.
const CORE_COMPONENTS: [&str; 6] = ["rbd-gateway", "rbd-mq", "rbd-api", "rbd-worker", "rbd-chaos", CONSOLE];
/// The ConfigMap from which the operators of version 6 read the installation's ID.
pub(super) const ID_CONFIG_MAP: &str = "quorate-enterprise-id";
const GENERATION_ANNOTATION: &str = "quorate.dev/cluster-generation";

fn path(api: &str, resource: &str) -> String {
    format!("/{api}/namespaces/{NAMESPACE}/{resource}")
}

fn cluster_path() -> String {
    path("apis/rainbond.io/v1alpha1", "rainbondclusters/rainbondcluster")
}

fn component_path(name: &str) -> String {
    path("apis/rainbond.io/v1alpha1", &format!("rbdcomponents/{name}"))
}

fn pending(name: &str) -> Note {
    Note::new("rainbond-component-pending").with("component", name)
}

fn workload(kubernetes: &dyn Kubernetes, name: &str) -> Result<Option<Value>, Note> {
    let get = |kind: &str| kubernetes.get(&path("apis/apps/v1", &format!("{kind}/{name}")));
    get("deployments")?.map_or_else(|| get("daemonsets"), |deployment| Ok(Some(deployment)))
}

/// The components that get a shared volume, each with its claim.
fn claims(release: &Release) -> impl Iterator<Item = (&String, &Value)> {
    release.settings["claims"].as_object().into_iter().flatten()
}

/// Creates the ReadWriteMany PVCs. The operator reuses an existing PVC, so an adopted release keeps its data.
pub(super) fn create_claims(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    claims(release).try_for_each(|(_, claim)| kubernetes.create(&path("api/v1", "persistentvolumeclaims"), claim))
}

/// Creates the ConfigMap with the installation's ID, unless Rainbond is already installed and has an ID. An operator
/// pod that generates the ID lists it twice in the console's Deployment, but the next leader lists it once. That change
/// would restart every console pod just after the first leader's host has failed.
pub(super) fn create_enterprise_id(kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    if kubernetes.get(&cluster_path())?.is_some() {
        return Ok(());
    }
    let namespace = kubernetes.get(&format!("/api/v1/namespaces/{NAMESPACE}"))?.unwrap_or_default();
    let id = namespace["metadata"]["uid"].as_str().ok_or_else(|| pending(NAMESPACE))?.replace('-', "");
    let object =
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": ID_CONFIG_MAP }, "data": { "id": id } });
    kubernetes.create(&path("api/v1", "configmaps"), &object)
}

/// Reads the version from the components' images, because an upgrade from the console replaces them without Helm.
pub(super) fn running_version(kubernetes: &dyn Kubernetes) -> Result<Option<Version>, Note> {
    let version = |component: Value| {
        let (_, tag) = component["spec"]["image"].as_str()?.rsplit_once(':')?;
        Version::parse(tag.split('-').next()?)
    };
    let version_of = |name| kubernetes.get(&component_path(name)).map(|component| component.and_then(version));
    Ok(version_of("rbd-api")?.max(version_of(CONSOLE)?))
}

pub(super) fn converge(release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    let cluster = kubernetes.get(&cluster_path())?;
    let generation = cluster.ok_or_else(|| pending("rainbondcluster"))?["metadata"]["generation"].to_string();
    let mut waiting = None;
    for name in CORE_COMPONENTS {
        let component = kubernetes.get(&component_path(name))?.ok_or_else(|| pending(name))?;
        // Annotate the component to trigger a reconciliation. The operator watches only components, so it would miss a
        // new database password or gateway.
        let is_current = component["metadata"]["annotations"][GENERATION_ANNOTATION] == *generation;
        if !is_current {
            let annotation = json!({ "metadata": { "annotations": { GENERATION_ANNOTATION: generation } } });
            kubernetes.merge(&component_path(name), &annotation)?;
        }
        let workload = workload(kubernetes, name)?.unwrap_or_default();
        let runs = |image| items(&workload["spec"]["template"]["spec"]["containers"]).any(|it| it["image"] == image);
        if !is_current || !component_images(&component).into_iter().all(runs) {
            waiting.get_or_insert(name);
        }
    }
    if let Some(name) = waiting {
        return Err(pending(name));
    }
    claims(release).try_for_each(|(name, _)| scale_up(release, kubernetes, name))
}

fn scale_up(release: &Release, kubernetes: &dyn Kubernetes, name: &str) -> Result<(), Note> {
    // `required` marks the patches that come from the cluster file.
    let sets_replicas = |patch: &Patch| {
        let selects = patch.kind == COMPONENT_KIND && patch.name.as_deref().is_none_or(|selected| selected == name);
        patch.required && selects && !patch.merge["spec"]["replicas"].is_null()
    };
    let deployment = workload(kubernetes, name)?.ok_or_else(|| pending(name))?;
    let wanted = &release.settings["replicas"];
    let has_enough = deployment["spec"]["replicas"].as_u64() >= wanted.as_u64();
    if has_enough || release.patches.iter().any(sets_replicas) || !has_shared_volumes(kubernetes, &deployment)? {
        return Ok(());
    }
    // Every console pod migrates the database when it starts, so the first one must finish alone.
    if deployment["status"]["availableReplicas"].as_u64() >= Some(1) {
        kubernetes.merge(&component_path(name), &json!({ "spec": { "replicas": wanted } }))?;
    }
    Err(pending(name))
}

/// Whether all PVCs are ReadWriteMany. A second pod would wait indefinitely for a ReadWriteOnce volume.
fn has_shared_volumes(kubernetes: &dyn Kubernetes, deployment: &Value) -> Result<bool, Note> {
    let volumes = items(&deployment["spec"]["template"]["spec"]["volumes"]);
    for name in volumes.filter_map(|volume| volume["persistentVolumeClaim"]["claimName"].as_str()) {
        let claim = kubernetes.get(&path("api/v1", &format!("persistentvolumeclaims/{name}")))?.unwrap_or_default();
        if !items(&claim["spec"]["accessModes"]).any(|mode| mode == "ReadWriteMany") {
            return Ok(false);
        }
    }
    Ok(true)
}
