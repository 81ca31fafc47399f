//! etcd and the container runtime from upstream releases.
//!
//! All hosts download a release when a run begins. A unit file refers to the directory of its version, so a version
//! change is an ordinary restart: one host at a time, guarded, and reverted if the unit fails.

use minijinja::{Value, context};
use model::{Cluster, RuntimeVersions, Version};
use wire::upstream::{FOLDER, Install, ORIGIN, Project};
use wire::{Resource, UnitEffect};

use crate::registry::pair;
use crate::shared::addresses::proxy;
use crate::shared::units::CONTAINERD as UNIT;
use crate::shared::{plain_file, trigger};

/// The packages that upstream releases replace.
const REPLACED_PACKAGES: [&str; 2] = ["containerd", "containernetworking-plugins"];
const CTR: &str = "/usr/local/bin/ctr";

pub(crate) fn etcd_version(cluster: &Cluster) -> Option<Version> {
    cluster.kubernetes.as_ref()?.upstream.etcd
}

pub(super) fn runtime_versions(cluster: &Cluster) -> Option<RuntimeVersions> {
    cluster.kubernetes.as_ref()?.upstream.runtime
}

pub(super) fn replaces(cluster: &Cluster, package: &str) -> bool {
    runtime_versions(cluster).is_some() && REPLACED_PACKAGES.contains(&package)
}

pub(crate) fn directory(project: Project, version: Version) -> String {
    project.directory(&version.to_string())
}

pub(crate) fn install(cluster: &Cluster, project: Project, version: Version) -> Resource {
    let kubernetes = cluster.kubernetes.as_ref();
    let pair_url = || Some(format!("https://{}/files/{FOLDER}", pair::service(cluster)?));
    let from =
        kubernetes.and_then(|it| it.upstream.from.clone()).or_else(pair_url).unwrap_or_else(|| ORIGIN.to_owned());
    let proxy = kubernetes.and_then(|it| proxy(cluster, it));
    Resource::Release(Install { project, version: version.to_string(), from, proxy })
}

fn releases(versions: RuntimeVersions) -> [(Project, Version); 3] {
    let RuntimeVersions { containerd, runc, cni_plugins } = versions;
    [(Project::Containerd, containerd), (Project::Runc, runc), (Project::CniPlugins, cni_plugins)]
}

/// The replacements for the packages: the binaries, the unit, and `ctr` on the search path.
pub(super) fn runtime_resources(cluster: &Cluster) -> Vec<Resource> {
    let Some(versions) = runtime_versions(cluster) else { return vec![] };
    let installs = releases(versions).map(|(project, version)| install(cluster, project, version));
    let unit = plain_file(
        &format!("{}/{UNIT}", wire::LOCAL_UNITS),
        include_str!("containerd.service").to_owned(),
        trigger(UNIT, UnitEffect::Restart),
    );
    let (ctr, list) =
        (format!("{}/ctr", Project::Containerd.link()), |args: &[&str]| args.iter().map(|&w| w.to_owned()).collect());
    // An existing file of the operator is kept. `find` also sees the link before containerd's first start gives it a
    // target.
    let link = Resource::Command {
        name: format!("link{CTR}"),
        shows: list(&["find", CTR, "-prune", "-false"]),
        wanted: String::new(),
        sets: list(&["ln", "-s", &ctr, CTR]),
        unsets: list(&["find", CTR, "-lname", &ctr, "-delete"]),
        secret: None,
        value: None,
    };
    installs.into_iter().chain([unit, link]).collect()
}

/// The values for containerd's drop-in, if it comes from upstream.
pub(super) fn unit_settings(cluster: &Cluster) -> Option<Value> {
    let versions = runtime_versions(cluster)?;
    let links =
        releases(versions).map(|(project, version)| format!("{} {}", directory(project, version), project.link()));
    Some(context! {
        links => links.to_vec(),
        containerd => directory(Project::Containerd, versions.containerd),
        path => format!("{}:{}:{}", Project::Containerd.link(), Project::Runc.link(), super::image::host_path()),
    })
}
