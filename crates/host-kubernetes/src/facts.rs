//! Collects this host's Kubernetes facts.

use std::path::Path;
use std::time::Duration;

use host_system::store::Store;
use host_system::upstream::in_use;
use net::kubernetes::Api;
use wire::Note;
use wire::kubernetes::{ApiFacts, KUBELET, NodeFacts};
use wire::upstream::Project;

use super::api::kubelet_version;
use super::control_plane::{self, ControlPlaneRecord};
use super::node::{CordonReason, is_enrolled};
use super::roles::roles;
use super::static_pod::PODS;
use super::{ADDONS_RECORD, api, ca, etcd_secret, release, tokens, volumes};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

/// A file left by kubeadm, k3s or RKE2 on a host where Quorate has not set up a node.
fn foreign_installation() -> Option<String> {
    let store = Store::new(wire::STATE_DIR);
    let is_owned = |path: &str| store.owns(&format!("file:{path}")).unwrap_or(false);
    let markers =
        [wire::kubernetes::KUBELET_CONFIG, "/etc/kubernetes/pki/ca.crt", "/etc/rancher/k3s", "/etc/rancher/rke2"];
    let marker = markers.into_iter().find(|path| Path::new(path).exists() && !is_owned(path)).map(str::to_owned);
    let manifest = control_plane::manifest(PODS[0]);
    marker.or_else(|| {
        (manifest.exists() && release::current().is_none() && ControlPlaneRecord::load().is_none())
            .then(|| manifest.display().to_string())
    })
}

pub fn facts() -> NodeFacts {
    let record = ControlPlaneRecord::load();
    let query_api = |record: &ControlPlaneRecord| {
        api::admin(record.master.address, REQUEST_TIMEOUT).and_then(|api| api_facts(&api)).ok()
    };
    NodeFacts {
        foreign: foreign_installation(),
        name: release::current().and(super::settings().ok()).map(|node| node.name),
        releases: release::installed_releases(),
        upstream: [Project::Etcd, Project::Containerd].into_iter().filter_map(|it| Some((it, in_use(it)?))).collect(),
        kubelet: release::current(),
        kubelet_runs: host_system::systemd::unit(KUBELET).active == "active",
        switching: CordonReason::Upgrade.is_active(),
        enrolled: is_enrolled(),
        self_signed: super::serving_certificates::is_self_signed(),
        whole: record.as_ref().is_some_and(ControlPlaneRecord::is_converged),
        encryption: record.as_ref().map(ControlPlaneRecord::encryption).unwrap_or_default(),
        authorities: ca::fingerprint(),
        replaced: tokens::was_ca_rotated(),
        cluster: record.as_ref().and_then(query_api),
        master: record.map(|record| record.master),
    }
}

fn api_facts(api: &Api) -> Result<ApiFacts, Note> {
    let addons = api.read_config_map(ADDONS_RECORD)?.and_then(|text| serde_json::from_str(&text).ok());
    let (secret, rollout) = (etcd_secret::read(api)?, tokens::TokenRollout::read(api)?);
    let (storage_classes, own_classes) = volumes::classes(api)?;
    let mut facts = ApiFacts {
        addons,
        etcd_secret: secret.as_ref().is_some_and(etcd_secret::is_current),
        lacks_network_probe: !super::probe_pods::is_installed(api)?,
        storage_classes,
        manifests: super::manifests::applied(api)?,
        own_classes,
        volumes: volumes::by_mount(api)?,
        unfenced_claims: volumes::unfenced_claims(api)?,
        former_authorities: ca::are_retired_published(api)?,
        encrypted_with: super::encryption::recorded_key(api)?,
        untold_pods: tokens::is_due(rollout.as_ref()),
        outdated_pods: secret.as_ref().and_then(etcd_secret::outdated).or(rollout.and_then(|it| it.outdated)).is_some(),
        ..ApiFacts::default()
    };
    for node in api.list("/api/v1/nodes")? {
        let name = node["metadata"]["name"].as_str().unwrap_or_default().to_owned();
        facts.roles.extend(roles(&node).map(|roles| (name.clone(), roles)));
        facts.labels.insert(name.clone(), super::labels::observe(&node));
        if let Some(version) = kubelet_version(&node) {
            facts.kubelets.entry(version.to_owned()).or_default().insert(name);
        }
    }
    Ok(facts)
}
