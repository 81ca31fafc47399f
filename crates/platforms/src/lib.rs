//! The platform itself: its console and API on the control hosts, and the workloads on the compute hosts.
//!
//! Cloudpods, Rainbond, Rancher and DCE have installers of their own, which run on the infrastructure that Quorate
//! deploys. Quorate deploys plain Kubernetes itself (`components::kubernetes`); this crate models Kubernetes only if
//! the cluster file has no settings for it.
//!
//! # Adding a platform
//!
//! 1. Add a variant to [`PlatformKind`] and to its `ALL`.
//! 2. Add a module and a template for the installer's configuration here, and call it from `handover.rs`.
//! 3. Extend `installer.rs` (installer host and nodes), `ports.rs` (ports), `prerequisites.rs` (other prerequisites),
//!    `ranges.rs` (default networks), `inspection/pages.rs` (health checks), `placement/scope.rs` (namespaces) and
//!    `components/src/database/external/version.rs` (accepted databases).
//! 4. Add cases to `components/tests/handover.rs`.
//! 5. If it has a Helm chart, implement [`release::Definition`], list it in `release/mod.rs`, and add a preset.

mod cloudpods;
mod cloudpods_chart;
mod dce;
pub mod handover;
pub mod inspection;
pub mod installer;
pub mod listeners;
mod network_ranges;
pub mod placement;
mod ports;
pub mod preflight;
mod prerequisites;
mod rainbond;
mod rainbond6;
pub mod rancher;
mod rancher2;
pub mod registry;
pub mod release;
mod replicas;
pub mod site;
mod versions;

use ::component::{self, shared};
use model::{Cluster, Host, Owner, PlatformKind, Role};
use wire::{FactQuery, Note};

use crate::component::*;
use crate::shared::Catalog;
use crate::shared::database::accounts;
use crate::shared::ids::{COMPUTE, PLATFORM as ID};

pub struct Platform(pub Catalog);
declare_component!(Platform, DESCRIPTOR, [Preflight, FailureModel]);
pub struct Compute(pub Catalog);
declare_component!(Compute, COMPUTE_DESCRIPTOR, [Preflight, FailureModel]);

/// The database account that is created for the platform's installer.
pub fn installer_account(cluster: &Cluster) -> Option<&'static str> {
    accounts::installer(cluster).map(|_| accounts::INSTALLER)
}

fn deployable(cluster: &Cluster) -> Deployable {
    match cluster.platform.map(|p| p.kind) {
        Some(PlatformKind::Kubernetes) => Deployable::NotYetSupported,
        Some(PlatformKind::Cloudpods | PlatformKind::Rainbond | PlatformKind::Rancher | PlatformKind::Dce) | None => {
            Deployable::External
        }
    }
}

/// The hosts with the role, if the cluster has a platform but not Quorate's Kubernetes.
fn with_role(cluster: &Cluster, role: Role) -> Vec<&Host> {
    if cluster.platform.is_some() && cluster.kubernetes.is_none() { cluster.with_role(role) } else { vec![] }
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    endpoints: &[(model::CONTROL, Capability::Control)],
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Platform {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        with_role(cluster, Role::Control)
    }

    fn deployable(&self, cluster: &Cluster, _host: &Host) -> Deployable {
        deployable(cluster)
    }

    fn logins(&self, cluster: &Cluster) -> Vec<&'static str> {
        installer_account(cluster).into_iter().collect()
    }

    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        rancher2::bootstrap_secret_name(cluster).into_iter().collect()
    }
}

impl Preflight for Platform {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        preflight::queries(cluster)
    }

    fn host_findings(&self, host_facts: HostFacts<'_>) -> Vec<Finding> {
        preflight::findings(self.0, host_facts)
    }

    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        rainbond::etcd_overwrite_error(cluster).map(|note| (Severity::Warning, note)).into_iter().collect()
    }
}

impl FailureModel for Platform {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let up: Vec<_> = self.hosts(cluster).iter().map(|h| Rule::up(ID, &h.name)).collect();
        if up.is_empty() {
            return vec![];
        }
        // An installer runs a member of its own etcd on each control host.
        let own_etcd = cluster.platform.is_some_and(|platform| platform.has_installer() && platform.kind.uses_etcd());
        let rule = if own_etcd { Rule::majority(up) } else { Rule::Any(up) };
        let coordination = (cluster.etcd.by == Owner::Platform).then(|| (Capability::Coordination, rule.clone()));
        [(Capability::Control, rule)].into_iter().chain(coordination).collect()
    }

    fn dependencies(&self, cluster: &Cluster) -> Vec<(Capability, Capability)> {
        let Some(platform) = cluster.platform.filter(|_| cluster.kubernetes.is_none()) else { return vec![] };
        let mut dependencies = Vec::new();
        // Users connect through the gateways, unless the control plane has its own endpoint.
        if cluster.endpoint(model::CONTROL).is_none() {
            dependencies.push(Capability::Ingress);
        }
        if platform.uses_database() {
            dependencies.push(Capability::Database);
        }
        if platform.kind.uses_etcd() && !platform.has_installer() {
            dependencies.push(Capability::Coordination);
        }
        dependencies.into_iter().map(|l| (Capability::Control, l)).collect()
    }
}

const COMPUTE_DESCRIPTOR: Descriptor = Descriptor::stateless(COMPUTE, Rollout::NonDisruptive);

impl Component for Compute {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        with_role(cluster, Role::Compute)
    }

    fn deployable(&self, cluster: &Cluster, _host: &Host) -> Deployable {
        deployable(cluster)
    }
}

impl Preflight for Compute {
    fn extra_queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        preflight::queries(cluster)
    }

    fn host_findings(&self, host_facts: HostFacts<'_>) -> Vec<Finding> {
        if host_facts.host.roles.contains(&Role::Control) { vec![] } else { preflight::findings(self.0, host_facts) }
    }
}

impl FailureModel for Compute {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // Running workloads do not depend on the control plane, the database or etcd (RA16-10).
        let up: Vec<_> = self.hosts(cluster).iter().map(|h| Rule::up(COMPUTE, &h.name)).collect();
        if up.is_empty() { vec![] } else { vec![(Capability::Workloads, Rule::Any(up))] }
    }
}
