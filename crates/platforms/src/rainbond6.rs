//! Rainbond 6, installed by its Helm chart on Quorate's Kubernetes.

use minijinja::context;
use model::{Cluster, Platform};
use secret::Secret;
use serde_json::{Value, json};
use wire::{Note, shell};

use super::installer::{chart_version, installer_host};
use super::rainbond::{self, NAMESPACE, has_built_in_registry};
use super::replicas;
use super::site::{Handover, Site, yaml_string};
use crate::shared::render;

const VALUES_FILE: &str = "rainbond-values.yaml";
const CLAIM_FILE: &str = "rainbond-console-volume.yaml";
const CLAIM: &str = "rbd-app-ui-shared";
const REGISTRY_CLAIM_FILE: &str = "rainbond-registry-volume.yaml";
pub(super) const CHART_REPO_URL: &str = "https://chart.rainbond.com";
pub(super) const CONSOLE: &str = "rbd-app-ui";
pub(super) const CONSOLE_GIB: u32 = 5;
/// The component of the built-in registry, which serves plain HTTP through the gateway.
pub(super) const REGISTRY: &str = "rbd-hub";
/// The name and size in GiB of the registry's PVC. The operator creates a ReadWriteOnce PVC unless this one exists.
pub(super) const REGISTRY_CLAIM: (&str, u32) = (REGISTRY, 200);
/// The first version whose operator reads `STORAGE_CLASS_NAME`.
const STORAGE_CLASS_SINCE: (u32, u32) = (6, 4);
/// The first version whose console pods share one key for login tokens. Earlier pods derive it from their address.
pub(super) const SHARED_TOKEN_KEY_SINCE: (u32, u32) = (6, 9);

/// The values for the chart, as YAML.
pub(super) fn values(site: Site<'_>, class: Option<&str>) -> Result<String, Note> {
    let (replicas, common) = (site.cluster.workers().len().min(2), rainbond::chart_context(site)?);
    Ok(render(rainbond::VALUES_TEMPLATE, context! { six => true, class => class.map(yaml_string), replicas, ..common }))
}

/// A ReadWriteMany claim with this name and size in GiB, as YAML.
pub(super) fn shared_claim(cluster: &Cluster, (claim, gib): (&str, u32), class: &str) -> String {
    let context = context! { cluster => cluster.name.as_str(), claim, gib, class => yaml_string(class) };
    render(include_str!("rainbond-volume.yaml.j2"), context)
}

/// Anti-affinity for the registry's replicas. It excludes the pods of the Job that edits /etc/hosts, which have the
/// same labels and must run on every node.
pub(super) fn registry_affinity(nodes: usize) -> Value {
    let not_the_job = json!({ "key": "rainbond.io/hosts-job", "operator": "DoesNotExist" });
    replicas::anti_affinity_for_selector(
        &json!({ "matchLabels": { "name": REGISTRY }, "matchExpressions": [not_the_job] }),
        nodes,
    )
}

/// Warns of the gateway's two admin ports. No Helm value or patch closes them: Rainbond's operator hard-codes the
/// command that opens the second one.
pub(super) fn admin_ports_warning(cluster: &Cluster) -> Option<Note> {
    let applies = cluster.install().is_some() && cluster.platform.is_some_and(Platform::is_rainbond_6);
    applies.then(|| Note::new("handover-rainbond6-admin-ports"))
}

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let kubernetes = cluster.kubernetes.as_ref().ok_or_else(|| Note::new("handover-needs-kubernetes"))?;
    let chooses_class = platform.version >= Some(STORAGE_CLASS_SINCE);
    // Shared storage is optional: the operator falls back to local volumes.
    let provisioner =
        rainbond::provisioner_step(site).ok().filter(|_| chooses_class && kubernetes.storage_class.is_none());
    let class = kubernetes.storage_class.as_deref().or(provisioner.as_ref().map(|_| rainbond::NFS_CLASS));
    let class = class.filter(|_| chooses_class);
    let nodes = cluster.workers().len();
    let mut files = vec![(VALUES_FILE, Secret::new(values(site, class)?))];
    let claim = |claim| class.map(|class| Secret::new(shared_claim(cluster, claim, class)));
    let registry_claim = claim(REGISTRY_CLAIM).filter(|_| has_built_in_registry(cluster));
    let registry = registry_claim.map(|claim| {
        files.push((REGISTRY_CLAIM_FILE, claim));
        let lines =
            format!("kubectl create namespace {NAMESPACE}\nkubectl -n {NAMESPACE} apply -f {REGISTRY_CLAIM_FILE}");
        Note::new("handover-rainbond6-registry-volume").with("lines", lines)
    });

    let console = if nodes < 2 {
        Note::new("handover-console-one-node")
    } else if platform.version < Some(SHARED_TOKEN_KEY_SINCE) {
        Note::new("handover-rainbond-one-console")
    } else if class.is_none() {
        Note::new("handover-rainbond6-console-storage")
    } else {
        files.extend(claim((CLAIM, CONSOLE_GIB)).map(|claim| (CLAIM_FILE, claim)));
        Note::new("handover-rainbond6-console").with("lines", scale_console_commands(nodes))
    };
    let install = format!(
        "helm repo add rainbond {CHART_REPO_URL}\n\
         helm install rainbond rainbond/rainbond --version {} -n {NAMESPACE} --create-namespace -f {VALUES_FILE}",
        chart_version(platform)
    );
    let mut steps = vec![Note::new("handover-rainbond6-ready").with("host", &installer_host(cluster)?.name)];
    steps.extend(provisioner);
    steps.extend(class.is_none().then(|| Note::new("handover-rainbond6-local")));
    steps.extend(lacks_mirror(cluster).then(|| Note::new("handover-rainbond6-mirror")));
    steps.extend(rainbond::install_warnings(site));
    steps.extend(registry);
    steps.extend([
        Note::new("handover-rainbond6-admin-ports"),
        Note::new("handover-rainbond6-install").with("lines", install),
        console,
    ]);
    Ok(Handover { files, steps })
}

/// Whether the cluster file lacks a containerd mirror for the built-in registry. Rainbond's guide edits containerd's
/// configuration instead, but Quorate owns that file.
fn lacks_mirror(cluster: &Cluster) -> bool {
    let has_mirror = cluster.kubernetes.as_ref().is_some_and(|it| it.mirrors.contains_key(Platform::RAINBOND_REGISTRY));
    has_built_in_registry(cluster) && !has_mirror
}

/// The commands that scale the console to two replicas, for which the chart has no value. The operator reverts changes
/// to the Deployment, but follows the RbdComponent.
fn scale_console_commands(nodes: usize) -> String {
    let kubectl = format!("kubectl -n {NAMESPACE}");
    let patch = |spec| {
        let patch = shell::quote(&json!({ "spec": spec }).to_string());
        format!("{kubectl} patch rbdcomponent {CONSOLE} --type merge -p {patch}")
    };
    // The operator's own claim is ReadWriteOnce. A volume of the same name takes precedence.
    let volumes = json!([{ "name": "app", "persistentVolumeClaim": { "claimName": CLAIM } }]);
    [
        format!("{kubectl} apply -f {CLAIM_FILE}"),
        patch(json!({ "affinity": replicas::anti_affinity("name", CONSOLE, nodes), "volumes": volumes })),
        // Every pod migrates the database when it starts, so the first one must finish alone.
        format!("until {kubectl} rollout status deployment/{CONSOLE}; do sleep 10; done"),
        patch(json!({ "replicas": 2 })),
    ]
    .join("\n")
}
