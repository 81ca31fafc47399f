//! The interface of a component: one engine, or one piece of host configuration, that Quorate deploys.
//!
//! The plan, `status`, the quorum guard, alerts, fault trees and drills all derive from this one definition, so that they
//! always agree. None of them may have rules of its own.
//!
//! | Part | Defines | Used for |
//! |---|---|---|
//! | [`Descriptor`] | constants: identifier, rollout policy, data, order, packages, metrics | everything below |
//! | [`Component`] | hosts, facts to collect, desired resources, ports, secrets | plan, apply, drift, destroy, firewalls |
//! | [`Preflight`] | additional checks, and changes that are refused | `check`, `handover`, plan validation |
//! | [`Membership`] | how members bootstrap, join, leave, move and are restored | recovery, host replacement, snapshots |
//! | [`Disruption`] | the impact of restarts and address changes | the guard, maintenance, plan warnings |
//! | [`FailureModel`] | when a capability works, and how members fail | failure tolerance, the guard, alerts, drills |
//! | [`Monitoring`] | probes, health checks and alert rules | `status`, step completion, the agent, alerts |
//!
//! The last five are optional. A component lists its own in [`declare_component!`](crate::declare_component).
//! Callers use an accessor, such as `component.monitoring().probes(cluster, host)`, which works for every component.
//!
//! # Adding a component
//!
//! `crates/quorate/tests/new_component` adds a cache with a virtual IP. To start, copy its `cache/` directory and import
//! from `crate::component` and `crate::shared`. Steps 6 to 8 apply to components with configuration keys, a virtual IP or data.
//!
//! 1. **Implement it** in `components/src/NAME/mod.rs`, or in the directory of its subject, with its templates alongside. Put
//!    definitions that another component needs in [`shared`]. To query all other components, give it a `Catalog` field.
//! 2. **Register it**: in `components`, add `mod NAME;` to `lib.rs`, and append it to the list in `builtin.rs`.
//! 3. **Add Fluent messages** to its `words` directory, in both languages: `component-NAME`, and `watch-NAME-…` for its
//!    alerts. Add the alerts to `docs/runbook.md`.
//! 4. **Declare its [packages](Descriptor::packages).** They are added to the engine image and, at the next `lab up`, to lab
//!    hosts. A package must never replace one that a host already has. Install scripts do not run in an image, so declare the
//!    accounts and directories that they create. Mark a large, rarely needed package with [`Package::only_for`]; its tests
//!    then need bare hosts and a matching image.
//! 5. **Add tests**: a rendered example (`tests/rendered.rs`; `INSTA_UPDATE=always` writes the snapshots), table-driven cases
//!    for each decision, and a lab test that it tolerates the failures that its rules claim (`crates/quorate/tests/e2e`).
//!    Use an emulated host if it needs its own kernel or clock.
//! 6. **Add cluster file keys**, or the component runs in every cluster that has its role.
//!    - Define them in `model/src/raw.rs` or `raw/`, where comments become schema descriptions. Add a field to
//!      [`Cluster`], and update `docs/reference/cluster-file.md` in both languages.
//!    - Validate them in `model/src/check`, with codes in `model/src/codes.rs` and messages in `problems.ftl`. Reserve
//!      directories and ports in [`model::reserved`].
//!    - New roles and capabilities are variants of [`model::Role`] and [`Capability`]. A capability needs a name in
//!      `cli.ftl`. To drill it, add a client in `drill/src/workload`, and use it in `drill::prediction` and `drill::conduct`.
//! 7. **For a virtual IP**, declare the [endpoint](Descriptor::endpoints), and assign one of its
//!    [agent probes](Monitoring::agent_probes) to the health check with the component's identifier.
//! 8. **For a stateful group**, use [`Descriptor::stateful`], implement [`Membership::remove_member`], and declare the
//!    [`Engine`] for upgrades. A replacement is a join and a removal (`planner::host_removal`). The leader's probe must report the
//!    reading `leads` with the component's identifier: `node list` shows it, and a drain waits for it to move. Only the
//!    database primary gets an explicit switchover. Add a model to the simulation in `planner/tests/simulation`.
//!
//! An engine with its own CLI can use three generic types. [`wire::query::printed`] captures a command's output.
//! [`wire::ProbeKind::Prints`] expects a string in it, and turns `name=value` lines into readings. [`Resource::Command`]
//! compares it with the desired value, and runs a second command to change it. They take argument lists and never use a
//! shell. Secrets go to standard input, which the first two read from a file such as a [`Resource::SecretFile`]. Any other
//! type needs a variant in `wire`, an implementation on the host, and an arm in `wire/src/secrets.rs` for its secret fields.

#![allow(unused_variables, reason = "default methods name their arguments for the reader")]

pub mod agreement;
pub mod ca;
mod declaration;
mod descriptor;
mod disruption;
mod facts;
mod failure_model;
mod host_work;
pub mod markers;
mod membership;
mod monitoring;
mod network_check;
pub mod package;
mod preflight;
mod relocation;
mod rule;
#[warn(unused_variables, reason = "the exception above is for the traits")]
pub mod shared;

use model::{Cluster, Host, HostName};
use wire::engines::Image;
use wire::{FactQuery, Facts, FirewallRule, Resource};

pub use agreement::Agreement;
pub use ca::ComponentCas;
pub use declaration::Declaration;
pub use descriptor::{Descriptor, Engine, Messages, Order, Rollout, UpgradePath};
pub use disruption::{Disruption, VipRoles};
pub use facts::{ClusterFacts, HostFacts};
pub use failure_model::{FailureModel, unit_failures};
pub use host_work::HostWork;
pub use membership::{COPY_TIMEOUT_S, Membership, MembershipPlan, Snapshots, Start};
pub use monitoring::{AlertImpact, AlertRule, Gauge, HealthCheck, Metric, Monitoring, Reports};
pub use network_check::{NetworkCheck, NetworkCheckResult, ReportByHost};
pub use package::Package;
pub use preflight::{Finding, Preflight, Severity};
pub use relocation::Relocation;
pub use rule::{Capability, Losses, Rule, min_replication_members, quorum};

/// The methods of this trait and of the optional ones are pure functions of the cluster file and the observed facts.
pub trait Component: Declaration + Sync {
    /// The hosts that run the component; empty if the cluster does not use it.
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host>;

    /// The parts that fail independently and are counted separately, such as `service/NAME`, each with its hosts.
    fn parts<'c>(&self, cluster: &'c Cluster) -> Vec<(String, Vec<&'c Host>)> {
        vec![(self.descriptor().id.to_owned(), self.hosts(cluster))]
    }

    /// Who deploys the component on one of its hosts.
    fn deployable(&self, cluster: &Cluster, host: &Host) -> Deployable {
        Deployable::Supported
    }

    /// The facts that every run collects from a host. A `Fact::Obstacle` with a note refuses the host.
    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        vec![]
    }

    /// The desired state of a host, with units last.
    fn desired(&self, host_facts: HostFacts<'_>) -> Vec<Resource> {
        vec![]
    }

    /// The desired state of a host that uses the engine image, given the `packages` of all components. `None` selects the
    /// standard conversion, `components::installed::desired`.
    fn desired_in_image(
        &self,
        host_facts: HostFacts<'_>,
        image: &Image,
        packages: &[Package],
    ) -> Option<Vec<Resource>> {
        None
    }

    /// Resources that depend on other hosts' facts, which [`Self::desired`] does not see.
    fn agreement(&self, cluster_facts: ClusterFacts<'_>) -> Agreement {
        Agreement::default()
    }

    /// State inside the engine that exists once per cluster, such as schemas and accounts.
    fn cluster_resources(&self, cluster_facts: ClusterFacts<'_>) -> Option<ClusterResources> {
        None
    }

    /// Keys of resources that the running version still needs. They are not cleaned up, even if no longer desired.
    fn in_use(&self, facts: &Facts) -> Vec<String> {
        vec![]
    }

    /// The ports that the component listens on, for preflight and firewall rules.
    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        vec![]
    }

    /// The traffic of a network that the component's hosts route, for preflight and firewall rules.
    fn routed_traffic(&self, cluster: &Cluster) -> Vec<FirewallRule> {
        vec![]
    }

    /// The component's database accounts. Each has a generated password, stored as a cluster secret of the same name.
    fn logins(&self, cluster: &Cluster) -> Vec<&'static str> {
        vec![]
    }

    /// The names of the generated secrets besides [`Self::logins`]. Each name contains a slash.
    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        vec![]
    }
}

impl dyn Component + '_ {
    /// Short for [`Descriptor::id`].
    pub fn id(&self) -> &'static str {
        self.descriptor().id
    }

    /// Short for [`Descriptor::data_unit`].
    pub fn data_unit(&self) -> Option<&'static str> {
        self.descriptor().data_unit
    }
}

/// Who deploys a component on a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deployable {
    /// This version of Quorate deploys it.
    Supported,
    /// Only a later version can deploy it. The cluster file may select it and the rules include it, but `apply`
    /// refuses.
    NotYetSupported,
    /// Another installer, on the same hosts. Quorate relies on it and never deploys it.
    External,
}

/// Cluster-wide state inside an engine, with the host through which it is applied.
#[derive(Clone, Debug, PartialEq)]
pub struct ClusterResources {
    pub via_host: HostName,
    pub resources: Vec<Resource>,
}

/// Inbound traffic that a component needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Port {
    Tcp(u16, Caller),
    /// A TCP port of a server that Quorate does not run. It is opened in the firewall, and need not be free.
    ExternalTcp(u16, Caller),
    /// A UDP port for the cluster's hosts.
    Udp(u16),
    /// VRRP advertisements from the other candidates for a virtual IP.
    Vrrp,
}

/// Who connects to a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Caller {
    /// Processes on the same host.
    Host,
    /// The cluster's hosts, including this one.
    Peers,
    /// Users of the platform, from any address.
    Clients,
}
