//! What this host has of Kubernetes.

use std::path::Path;
use std::time::Duration;

use host_system::store::Store;
use host_system::upstream::in_use;
use wire::kubernetes::{KUBELET, NodeFacts};
use wire::upstream::Project;

use super::master::{self, Written};
use super::node::{Pause, is_enrolled};
use super::{addons, api, authorities, release, tokens};

const ANSWER: Duration = Duration::from_secs(3);

/// What kubeadm, k3s or RKE2 have left, where Quorate has made no node.
fn foreign() -> Option<String> {
    let store = Store::new(wire::STATE_DIR);
    let ours = |path: &str| store.owns(&format!("file:{path}")).unwrap_or(false);
    let marks =
        [wire::kubernetes::KUBELET_CONFIG, "/etc/kubernetes/pki/ca.crt", "/etc/rancher/k3s", "/etc/rancher/rke2"];
    let mark = marks.into_iter().find(|path| Path::new(path).exists() && !ours(path)).map(str::to_owned);
    let manifest = master::manifest(master::PODS[0]);
    mark.or_else(|| {
        (manifest.exists() && release::current().is_none() && Written::load().is_none())
            .then(|| manifest.display().to_string())
    })
}

pub fn facts() -> NodeFacts {
    let written = Written::load();
    let ask = |written: &Written| api::admin(written.master.address, ANSWER).and_then(|api| addons::look(&api)).ok();
    NodeFacts {
        foreign: foreign(),
        name: release::current().and(super::settings().ok()).map(|node| node.name),
        releases: release::complete(),
        upstream: [Project::Etcd, Project::Containerd].into_iter().filter_map(|it| Some((it, in_use(it)?))).collect(),
        kubelet: release::current(),
        kubelet_runs: host_system::systemd::unit(KUBELET).active == "active",
        switching: Pause::Upgrade.lasts(),
        enrolled: is_enrolled(),
        self_signed: super::serving::is_self_signed(),
        whole: written.as_ref().is_some_and(Written::is_whole),
        encryption: written.as_ref().map(Written::encryption).unwrap_or_default(),
        authorities: authorities::stamp(),
        replaced: tokens::was_replaced(),
        cluster: written.as_ref().and_then(ask),
        master: written.map(|written| written.master),
    }
}
