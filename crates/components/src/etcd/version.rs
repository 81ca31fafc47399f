//! The version of the Kubernetes etcd, if the cluster file selects an upstream release.
//!
//! The package stays installed: it provides the account, and the cluster's own etcd usually runs on the same hosts.

use model::Cluster;
use wire::Resource;
use wire::upstream::Project;

use super::instance::{Etcd, KUBERNETES_UNIT};
use crate::component::{ClusterFacts, MembershipPlan, Start};
use crate::kubernetes::upgrade_path::{self, InstalledVersion};
use crate::kubernetes::upstream;
use crate::shared::{plain_file, trigger};

/// The system's CAs, without which the release cannot be downloaded over HTTPS. Minimal installations lack them.
pub(super) fn trusted_cas() -> Resource {
    Resource::package("ca-certificates")
}

/// The release, if there is one, and the unit that runs it.
pub(super) fn resources(cluster: &Cluster) -> impl Iterator<Item = Resource> + use<> {
    let version = upstream::etcd_version(cluster);
    let directory = version.map_or_else(|| "/usr/bin".to_owned(), |it| upstream::directory(Project::Etcd, it));
    let unit = plain_file(
        &format!("/etc/systemd/system/{KUBERNETES_UNIT}"),
        crate::shared::render(include_str!("kubernetes.service.j2"), minijinja::context! { directory }),
        trigger(KUBERNETES_UNIT, wire::UnitEffect::Restart),
    );
    let release = version.map(|version| [trusted_cas(), upstream::install(cluster, Project::Etcd, version)]);
    release.into_iter().flatten().chain([unit])
}

/// Announces a version change, or refuses it.
pub(super) fn check_change(view: ClusterFacts<'_>, membership: &mut MembershipPlan) {
    let (etcd, cluster) = (Etcd::Kubernetes, view.cluster);
    let members = etcd.members(cluster);
    let with_data: Vec<_> =
        members.iter().filter(|host| view.fact(&host.name, &etcd.data_query(cluster)) == Some(&true)).collect();
    let Some(first) = with_data.first() else { return };
    let installed: Vec<_> =
        with_data.iter().filter_map(|host| InstalledVersion::etcd(view.facts.get(&host.name)?)).collect();
    let absent: Vec<_> = view.unreachable_hosts(&members).iter().map(|host| host.name.as_str()).collect();
    match upgrade_path::check_etcd_change(upstream::etcd_version(cluster), &installed, &absent) {
        Ok(announcement) => membership.remarks.extend(announcement),
        Err(refusal) => drop(membership.starts.insert(first.name.clone(), Start::Refused(refusal))),
    }
}
