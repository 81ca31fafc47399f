//! Version compatibility. Kubernetes' version skew policy is checked for a whole upgrade before its first step.

use model::{Engines, Kubernetes, Version};
use wire::engines::Image;
use wire::kubernetes::minor;
use wire::query::{self, Output, Query, Versions};
use wire::{FactQuery, Note};

use super::nodes::{reachable_nodes, roles};
use super::{upgrade_path, upstream};
use crate::component::{ClusterFacts, HostFacts};

const ETCD_PACKAGE: &str = "etcd-server";
const CONTAINERD_PACKAGE: &str = super::image::CONTAINERD.name;

pub(super) fn installed_etcd() -> Query<Output> {
    query::printed(vec!["etcd".to_owned(), "--version".to_owned()], None)
}

pub(super) fn available_etcd() -> Query<Versions> {
    query::offered(vec![ETCD_PACKAGE.to_owned()])
}

/// The refusal if a control plane node's etcd is too old.
pub(super) fn etcd_refusal(at: HostFacts<'_>) -> Option<Note> {
    if let Some(version) = upstream::etcd_version(at.cluster) {
        return etcd_too_old(at, &version.to_string());
    }
    let text = at.fact(&installed_etcd())?.as_ref().ok()?;
    etcd_too_old(at, text.lines().next()?.rsplit(' ').next()?)
}

/// Like [`etcd_refusal`], for the version that the node would install.
pub(super) fn available_etcd_refusal(at: HostFacts<'_>) -> Option<Note> {
    let available = at.fact(&available_etcd()).filter(|_| upstream::etcd_version(at.cluster).is_none())?;
    let decided = etcd_refusal(at).is_some() || matches!(at.cluster.engines, Some(Engines::Image { .. }));
    etcd_too_old(at, available.get(ETCD_PACKAGE).filter(|_| !decided)?)
}

fn version_parts(version: &str) -> Vec<u32> {
    version.split(|c: char| !c.is_ascii_digit()).take(3).map_while(|n| n.parse().ok()).collect()
}

fn installed_containerd() -> Query<Output> {
    query::printed([CONTAINERD_PACKAGE, "--version"].map(str::to_owned).into(), None)
}

fn available_containerd() -> Query<Versions> {
    query::offered(vec![CONTAINERD_PACKAGE.to_owned()])
}

/// The queries for a node's installed and available containerd versions.
pub(super) fn containerd_queries() -> [FactQuery; 2] {
    [installed_containerd().into(), available_containerd().into()]
}

/// The version of the host's own containerd, unless an image has replaced it.
fn installed_containerd_version(at: HostFacts<'_>) -> Option<String> {
    if super::image::CONTAINERD.is_from_image(&at.facts.owned) {
        return None;
    }
    let text = at.fact(&installed_containerd())?.as_ref().ok()?;
    // The output is: name, source, version.
    Some(text.split(' ').nth(2)?.trim_start_matches('v').to_owned())
}

/// The refusal if a node's containerd and kubelet would have no CRI version in common.
pub(super) fn containerd_refusal(at: HostFacts<'_>) -> Option<Note> {
    cri_mismatch(at, &expected_containerd(at)?)
}

/// A warning if containerd's maintainers do not support this version with the cluster's Kubernetes.
pub(super) fn unsupported_containerd(at: HostFacts<'_>) -> Option<Note> {
    let version = Version::from_package_version(&expected_containerd(at)?)?;
    upgrade_path::unsupported_containerd(at.cluster.kubernetes.as_ref()?, version)
}

fn expected_containerd(at: HostFacts<'_>) -> Option<String> {
    match upstream::runtime_versions(at.cluster) {
        Some(versions) => Some(versions.containerd.to_string()),
        // The image may provide another version.
        None if matches!(at.cluster.engines, Some(Engines::Image { .. })) => None,
        None => host_containerd_version(at),
    }
}

fn host_containerd_version(at: HostFacts<'_>) -> Option<String> {
    installed_containerd_version(at).or_else(|| at.fact(&available_containerd())?.get(CONTAINERD_PACKAGE).cloned())
}

/// The refusal if an image's etcd or containerd cannot be used. A newer containerd on the host may have migrated its
/// database.
pub(super) fn image_refusal(at: HostFacts<'_>, image: &Image) -> Option<Note> {
    let runtime = || {
        if upstream::runtime_versions(at.cluster).is_some() {
            return None;
        }
        let Some(in_image) = image.version(CONTAINERD_PACKAGE) else {
            return cri_mismatch(at, &host_containerd_version(at)?);
        };
        let newer = installed_containerd_version(at)
            .filter(|on_host| version_parts(on_host).get(..2) > version_parts(&in_image).get(..2));
        let older = |on_host| Note::new("kubernetes-containerd-newer").with("has", on_host).with("comes", &in_image);
        newer.map(older).or_else(|| cri_mismatch(at, &in_image))
    };
    image
        .version(ETCD_PACKAGE)
        .filter(|_| roles(at.cluster, at.host).master && upstream::etcd_version(at.cluster).is_none())
        .and_then(|version| etcd_too_old(at, &version))
        .or_else(runtime)
}

fn cri_mismatch(at: HostFacts<'_>, version: &str) -> Option<Note> {
    let kubernetes = at.cluster.kubernetes.as_ref()?;
    let [major, containerd_minor, ..] = version_parts(version)[..] else { return None };
    let required = match (kubernetes.minor, major, containerd_minor) {
        (..23, 2.., _) => "< 2.0",
        (26.., 1, ..6) => "≥ 1.6",
        _ => return None,
    };
    Some(
        Note::new("kubernetes-containerd")
            .with("version", kubernetes.version())
            .with("needs", required)
            .with("has", version),
    )
}

fn etcd_too_old(at: HostFacts<'_>, version: &str) -> Option<Note> {
    let kubernetes = at.cluster.kubernetes.as_ref()?;
    let oldest = match kubernetes.minor {
        ..31 => [3, 4, 13],
        31..35 => [3, 5, 11],
        _ => [3, 5, 13],
    };
    let numbers = version_parts(version);
    let note = Note::new("kubernetes-etcd-old").with("version", kubernetes.version()).with("has", version);
    (numbers.len() == 3 && numbers[..] < oldest[..])
        .then(|| note.with("oldest", oldest.map(|n| n.to_string()).join(".")))
}

/// The version that the control plane changes from, if any, or why the change is refused.
pub(super) fn check_upgrade(view: ClusterFacts<'_>, wanted: &Kubernetes) -> Result<Option<String>, Note> {
    let control_plane: Vec<_> = reachable_nodes(view, view.cluster.control_plane_nodes()).collect();
    let versions: Vec<&str> =
        control_plane.iter().filter_map(|(_, facts)| Some(facts.master.as_ref()?.version.as_str())).collect();
    let minors = || versions.iter().filter_map(|version| minor(version));
    let Some((oldest, newest)) = minors().min().zip(minors().max()) else { return Ok(None) };
    let refuse = |why: &str, names: Vec<&str>| {
        let note = Note::new("kubernetes-skew").with("why", why).with("version", wanted.version());
        Err(note.with("runs", oldest).with("next", oldest + 1).with("hosts", names.join(", ")))
    };
    if wanted.minor < oldest {
        return refuse("back", vec![]);
    }
    if wanted.minor > oldest + 1 {
        return refuse("jump", vec![]);
    }
    let from = versions.iter().find(|version| **version != wanted.version()).map(|version| (*version).to_owned());
    if (oldest, newest) == (wanted.minor, wanted.minor) && !all_kubelets_lag(view, wanted) {
        return Ok(from);
    }
    // An unreachable node would return with an API server older than the kubelets, which connect to all of them.
    let absent = view.unreachable_hosts(&view.cluster.control_plane_nodes());
    if !absent.is_empty() {
        return refuse("absent", absent.iter().map(|host| host.name.as_str()).collect());
    }
    if (oldest, newest) == (wanted.minor, wanted.minor) {
        return Ok(from);
    }
    let new: Vec<_> =
        control_plane.iter().filter(|(_, facts)| facts.master.is_none()).map(|(host, _)| host.name.as_str()).collect();
    if !new.is_empty() {
        return refuse("new", new);
    }
    // The API also lists unreachable nodes.
    let known = control_plane
        .iter()
        .filter_map(|(_, facts)| facts.cluster.as_ref())
        .take(1)
        .flat_map(|cluster| &cluster.kubelets);
    let max_skew = if wanted.minor >= 28 { 3 } else { 2 };
    let is_within_skew =
        |version: &str| minor(version).is_none_or(|other| other <= wanted.minor && other + max_skew >= wanted.minor);
    let outside_skew: Vec<_> = known
        .filter(|(version, _)| !is_within_skew(version))
        .flat_map(|(_, nodes)| nodes)
        .map(String::as_str)
        .collect();
    if outside_skew.is_empty() { Ok(from) } else { refuse("kubelets", outside_skew) }
}

/// Whether no kubelet has this minor version yet, which means that no run has seen it on all control plane nodes.
fn all_kubelets_lag(view: ClusterFacts<'_>, wanted: &Kubernetes) -> bool {
    let nodes = reachable_nodes(view, view.cluster.control_plane_nodes()).filter(|(_, facts)| facts.master.is_some());
    let mut minors = nodes.filter_map(|(_, facts)| minor(facts.kubelet.as_ref()?)).peekable();
    minors.peek().is_some() && minors.all(|other| other < wanted.minor)
}
