//! Rainbond 6, installed by its Helm chart on Quorate's Kubernetes.

use minijinja::context;
use model::{Cluster, Platform};
use secret::Secret;
use serde_json::json;
use wire::Note;

use super::installer::{chart_version, first};
use super::site::{Handover, Site, text, word};
use super::{rainbond, registry, replicas};
use crate::shared::render;

const VALUES: &str = "rainbond-values.yaml";
const CLAIM_FILE: &str = "rainbond-console-volume.yaml";
const CLAIM: &str = "rbd-app-ui-shared";
const CHARTS: &str = "https://chart.rainbond.com";
const NAMESPACE: &str = "rbd-system";
const CONSOLE: &str = "rbd-app-ui";
/// Rainbond's built-in registry, which serves plain HTTP through the gateway.
const BUILT_IN_REGISTRY: &str = "goodrain.me";
/// The first operator that reads `STORAGE_CLASS_NAME`.
const CHOOSES_CLASS: (u32, u32) = (6, 4);
/// The first operator that gives all console pods one key for login tokens. Earlier pods derive it from their address.
const SHARES_TOKEN_KEY: (u32, u32) = (6, 9);

pub(super) fn prepare(site: Site<'_>, platform: Platform) -> Result<Handover, Note> {
    let cluster = site.cluster;
    let kubernetes = cluster.kubernetes.as_ref().ok_or_else(|| Note::new("handover-needs-kubernetes"))?;
    let common = rainbond::chart_context(site)?;
    let chooses_class = platform.version >= Some(CHOOSES_CLASS);
    // Shared storage is optional: the operator falls back to local volumes.
    let provisioner = rainbond::provisioner(site).ok().filter(|_| chooses_class && kubernetes.storage_class.is_none());
    let class = kubernetes.storage_class.as_deref().or(provisioner.as_ref().map(|_| rainbond::NFS_CLASS));
    let class = class.filter(|_| chooses_class);
    let nodes = cluster.workers().len();
    let values = context! { six => true, class => class.map(text), replicas => nodes.min(2), claim => CLAIM, ..common };
    let file = |template| Secret::new(render(template, values.clone()));
    let mut files = vec![(VALUES, file(include_str!("rainbond-values.yaml.j2")))];

    let console = if nodes < 2 {
        Note::new("handover-console-one-node")
    } else if platform.version < Some(SHARES_TOKEN_KEY) {
        Note::new("handover-rainbond-one-console")
    } else if class.is_none() {
        Note::new("handover-rainbond6-console-storage")
    } else {
        files.push((CLAIM_FILE, file(include_str!("rainbond-console-volume.yaml.j2"))));
        Note::new("handover-rainbond6-console").with("lines", replicate_console(nodes))
    };
    let install = format!(
        "helm repo add rainbond {CHARTS}\n\
         helm install rainbond rainbond/rainbond --version {} -n {NAMESPACE} --create-namespace -f {VALUES}",
        chart_version(platform)
    );
    let mut steps = vec![Note::new("handover-rainbond6-ready").with("host", &first(cluster)?.name)];
    steps.extend(provisioner);
    steps.extend(class.is_none().then(|| Note::new("handover-rainbond6-local")));
    steps.extend(lacks_mirror(cluster).then(|| Note::new("handover-rainbond6-mirror")));
    steps.extend(rainbond::cautions(site));
    steps.extend([
        Note::new("handover-rainbond6-admin-ports"),
        Note::new("handover-rainbond6-install").with("lines", install),
        console,
    ]);
    Ok(Handover { files, steps })
}

/// Rainbond's guide edits containerd's configuration for the built-in registry, but Quorate owns that file.
fn lacks_mirror(cluster: &Cluster) -> bool {
    let has_mirror = cluster.kubernetes.as_ref().is_some_and(|it| it.mirrors.contains_key(BUILT_IN_REGISTRY));
    registry::of(cluster).is_none() && !has_mirror
}

/// The chart has no value for this. The operator reverts changes to the Deployment, but follows the RbdComponent.
fn replicate_console(nodes: usize) -> String {
    let kubectl = format!("kubectl -n {NAMESPACE}");
    let patch = |spec| {
        let patch = word(&json!({ "spec": spec }).to_string());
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
