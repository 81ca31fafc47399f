//! What Quorate knows of each engine: one folder per component. No I/O.
//!
//! A component answers the questions of [`Component`] as pure functions of the cluster file and of what was
//! observed; plan, status, guard, alerts and drills are derived from these answers and state nothing themselves.

mod agent;
pub mod authorities;
mod backup;
pub mod component;
mod database;
mod etcd;
mod firewall;
mod gateway;
mod identity;
pub mod installed;
mod kernel;
pub mod kubernetes;
mod leftovers;
mod lvs;
mod names;
pub mod notify;
mod outside;
mod platform;
mod reach;
pub mod registry;
mod requirement;
mod service;
mod shared;
mod singleton;
mod storage;
mod time;
pub mod validators;
mod vip;
mod watchdog;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use model::{Cluster, Endpoint, Host};

use backup::{files, snapshots};
use database::{arbitrator, balancer, external, galera, mariadb, maxscale, replication};
use etcd::instance;
use kubernetes::{addons, grpc_proxy, kubelet, masters, runtime};
use platform::listeners;
use shared::{ids, room};
use singleton::fence;
use storage::{bricks, mounts};

pub use agent::CONFIGURATION as AGENT_CONFIGURATION;
pub use agent::recovery::UNIT as GALERA_RECOVERY_UNIT;
pub use backup::RESTORE_ORPHANS;
pub use backup::placement::{
    keepers as backup_keepers, keepers_down as backup_keepers_down, kept_in as backups_in, masters as backup_masters,
    unsaved as kubernetes_unsaved, without_keepers as without_backups,
};
pub use component::{
    Agreement, AlertRule, At, COPY_LIMIT, Caller, Capability, ClusterFacts, ClusterResources, Component, Deployable,
    Descriptor, Disruption, Engine, FailureModel, Finding, Gauge, HealthCheck, Losses, Membership, MembershipPlan,
    Messages, Metric, Monitoring, Order, Port, Preflight, Reports, Rollout, Rule, Severity, Snapshots, Start,
    UpgradePath, VipRoles, quorum, succession, unit_failures,
};
pub use database::external::version as external_version;
pub use database::galera::group::{GROUP_PORT as GALERA_PORT, REDUCED_GROUP};
pub use database::galera::{DONORS as GALERA_DONORS, answers_late};
pub use database::replication::replicas::Replicas;
pub use database::server;
pub use etcd::alarms::{CORRUPT as ETCD_CORRUPT, FULL as ETCD_FULL};
pub use etcd::instance::{
    LOCAL_ONLY as ETCD_LOCAL_ONLY, SETTINGS as ETCD_SETTINGS, UNITS as ETCD_UNITS, data_dir as etcd_data,
};
pub use etcd::integrity::{DAMAGE_MARKER as ETCD_DAMAGE_MARKER, LocalMember as LocalEtcdMember};
pub use etcd::{
    access as etcd_access, access_of_agent as etcd_access_of_agent, access_of_kubernetes as kube_etcd_access,
    environment as etcdctl_environment, own_address as etcd_own_address, own_data as etcd_own_data,
    own_local_only as etcd_own_local_only,
};
pub use firewall::openings;
pub use gateway::certificates::file as gateway_certificate;
pub use gateway::proxy::{HEALTH as GATEWAY_PAGE, configuration as gateway_configuration};
pub use model::places;
pub use platform::handover::{prepare as handover, queries as handover_queries};
pub use platform::installer::wants_etcd_secret;
pub use platform::listeners::listener;
pub use platform::site::{Handover, Site};
pub use platform::{inspection, installers_login};
pub use reach::export::{Balancer, export};
pub use reach::{Published, external_balancer, gateways_of, published, used_by_hosts};
pub use requirement::{AFFECTED, Requirement, Scope, Subject, named_services, requirements, scopes};
pub use service::{clash as service_clash, own_packages as service_packages, routes_cut_off, unit as service_unit};
pub use shared::addresses::HOSTS_FILE;
pub use shared::agent_config;
pub use shared::credentials::agent_certificate;
pub use shared::files::{directory, plain_file};
pub use shared::ids::{FENCE, LEFTOVERS, MOUNT, SERVICE, TIME, VIP, service_leaf};
pub use shared::render::render;
pub use shared::services::runs as service_runs;
pub use shared::units::{AGENT as AGENT_UNIT, GATEWAY as GATEWAY_UNIT};
pub use singleton::keeper::served_by;
pub use singleton::site::Site as OnceSite;
pub use storage::class::storage_class;
pub use storage::mounts::VERDICT as STORAGE_VERDICT;
pub use vip::{DROP_IN as VIP_DROP_IN, Held, SETTINGS as VIP_SETTINGS, UNIT as VIP_UNIT, held_with_inbound_blocked};

/// Numbered for `-j`, so new ones come at the end. Whoever writes a component adds its folder, above, and its line here.
const OWN: &[&dyn Component] = &[
    &names::Names,
    &kernel::Kernel,
    &identity::Identity,
    &instance::Etcd::Own,
    &galera::Galera,
    &mariadb::Mariadb,
    &agent::Agent,
    &balancer::Balancer,
    &gateway::Gateway,
    &vip::Vip,
    &replication::Replication,
    &backup::Backup,
    &arbitrator::Arbitrator,
    &maxscale::Maxscale,
    &lvs::Lvs,
    &bricks::Bricks,
    &storage::Nfs,
    &platform::Platform,
    &platform::Compute,
    &service::Services,
    &outside::Outside,
    &external::External,
    &leftovers::Leftovers,
    &firewall::Firewall,
    &listeners::Listeners,
    &notify::Notify,
    &mounts::Mounts,
    &time::Time,
    &fence::Fence,
    &registry::Pair,
    &registry::Sources,
    &runtime::Runtime,
    &crate::kubernetes::balancer::Balancer,
    &masters::Masters,
    &kubelet::Kubelet,
    &addons::Addons,
    &instance::Etcd::OfKubernetes,
    &snapshots::Snapshots,
    &files::Files,
    &grpc_proxy::GrpcProxy,
    &watchdog::Watchdog,
];
static ALL: OnceLock<Vec<&'static dyn Component>> = OnceLock::new();

/// Every component; the position is the number that `-j` selects by.
pub fn all() -> &'static [&'static dyn Component] {
    ALL.get().map_or(OWN, Vec::as_slice)
}

/// Adds a component of another crate behind this one's own, before anything was asked; `false` if one was added before.
pub fn add(component: &'static dyn Component) -> bool {
    ALL.set(OWN.iter().copied().chain([component]).collect()).is_ok()
}

/// What must be seen of a database that somebody else keeps before anything is changed on a host that needs it.
pub fn external_query(cluster: &Cluster, host: &Host) -> Option<wire::FactQuery> {
    external::query(cluster, host).map(Into::into)
}

/// A host's answer to [`external_query`].
pub fn external_facts(at: At<'_>) -> Option<&external::Answer> {
    at.fact(&external::query(at.cluster, at.host)?)
}

/// The events outside the cluster that are looked at all the same, each with the component whose probes see it.
pub fn watched_outside(cluster: &Cluster) -> Vec<(String, &'static str)> {
    let storage = outside::storage(cluster).filter(|_| cluster.export().is_some()).map(|event| (event, MOUNT));
    outside::database(cluster).map(|event| (event, ids::EXTERNAL)).into_iter().chain(storage).collect()
}

/// The texts of every component, and those that several share.
pub fn words() -> impl Iterator<Item = Messages> {
    std::iter::once(room::MESSAGES).chain(all().iter().map(|c| c.descriptor().messages))
}

/// The components that run on a host.
pub fn on<'a>(cluster: &'a Cluster, host: &'a Host) -> impl Iterator<Item = &'static dyn Component> + 'a {
    all().iter().copied().filter(|c| c.hosts(cluster).iter().any(|h| h.name == host.name))
}

/// What `apply --from` deploys only after it has pushed the bundle, from which these get their packages and programs.
pub fn after_the_push(cluster: &Cluster) -> Vec<&'static str> {
    all().iter().filter(|c| cluster.kubernetes.is_some() && c.descriptor().order.needs_bundle).map(|c| c.id()).collect()
}

/// Whose work on the same host comes before a component starts, whichever of the two says so.
pub fn after(id: &str) -> Vec<&'static str> {
    let precedes = |d: &&Descriptor| d.order.before.contains(&id) || (id == VIP && !d.endpoints.is_empty());
    let others = all().iter().map(|c| c.descriptor()).filter(precedes).map(|d| d.id);
    by_id(id).into_iter().flat_map(|c| c.descriptor().order.after).copied().chain(others).collect()
}

/// The same for work on every host.
pub fn after_everywhere(id: &str) -> Vec<&'static str> {
    let others = all().iter().filter(|c| c.descriptor().order.before_everywhere.contains(&id)).map(|c| c.id());
    by_id(id).into_iter().flat_map(|c| c.descriptor().order.after_everywhere).copied().chain(others).collect()
}

/// The component of that identifier.
pub fn by_id(id: &str) -> Option<&'static dyn Component> {
    all().iter().copied().find(|c| c.id() == id)
}

/// The number under which `-j` knows the component, from 1.
pub fn number(id: &str) -> usize {
    all().iter().position(|c| c.id() == id).map_or(0, |p| p + 1)
}

/// The component that a leaf of a rule is about. Leaves are named like their component; those of services that the
/// file names are `service/NAME`.
pub fn of_leaf(leaf: &str) -> Option<&'static dyn Component> {
    by_id(leaf.split('/').next().unwrap_or(leaf))
}

/// Whether a leaf is the component, or a part of it.
pub fn is_part(leaf: &str, component: &str) -> bool {
    leaf.strip_prefix(component).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The hosts that a component, or a part of one, runs on.
pub fn hosts_of<'c>(cluster: &'c Cluster, leaf: &str) -> Vec<&'c Host> {
    let mut parts = of_leaf(leaf).into_iter().flat_map(|component| component.parts(cluster));
    parts.find(|(part, _)| part == leaf).map(|(_, hosts)| hosts).unwrap_or_default()
}

/// What the file asks for and this version cannot deploy yet, with the hosts; `apply` must not begin.
pub fn later(cluster: &Cluster) -> Vec<(&'static dyn Component, Vec<&Host>)> {
    let of = |component: &'static dyn Component| {
        let mut hosts = component.hosts(cluster);
        hosts.retain(|h| component.deployable(cluster, h) == Deployable::Later);
        (component, hosts)
    };
    all().iter().copied().map(of).filter(|(_, hosts)| !hosts.is_empty()).collect()
}

/// Accounts of the database that components log in with by a password: it is made up, like those of the file's accounts.
pub fn logins(cluster: &Cluster) -> Vec<&'static str> {
    all().iter().flat_map(|c| c.logins(cluster)).collect()
}

/// All secrets that are made up for components, by their names.
pub fn secrets(cluster: &Cluster) -> Vec<&'static str> {
    all().iter().flat_map(|c| c.logins(cluster).into_iter().chain(c.secrets(cluster))).collect()
}

/// What users of an endpoint come for.
pub fn behind(endpoint: &Endpoint) -> Capability {
    if endpoint.name == model::BOOTSTRAP && (endpoint.pair || endpoint.ports_by == model::Owner::Platform) {
        return Capability::Artifacts;
    }
    owner(endpoint).map_or(Capability::Ingress, |(_, capability)| capability)
}

/// The component that calls an endpoint its own, and what for.
fn owner(endpoint: &Endpoint) -> Option<(&'static str, Capability)> {
    all()
        .iter()
        .find_map(|c| Some((c.id(), c.descriptor().endpoints.iter().find(|(name, _)| *name == endpoint.name)?.1)))
}

/// The hosts that keep data of any component.
pub fn hosts_with_data(cluster: &Cluster) -> impl Iterator<Item = &Host> {
    all().iter().filter(|c| c.data_unit().is_some()).flat_map(|c| c.hosts(cluster))
}

/// The capability and all those that it rests on, directly or through others.
pub fn foundation(cluster: &Cluster, capability: Capability) -> BTreeSet<Capability> {
    let pairs: Vec<_> = all().iter().flat_map(|c| c.failure_model().dependencies(cluster)).collect();
    let mut found = BTreeSet::from([capability]);
    let mut open = vec![capability];
    while let Some(upper) = open.pop() {
        open.extend(pairs.iter().filter(|(u, _)| *u == upper).map(|(_, l)| *l).filter(|l| found.insert(*l)));
    }
    found
}

/// When each capability of this cluster works: all that its components contribute to it and to what it rests on.
pub fn capabilities(cluster: &Cluster) -> Vec<(Capability, Rule)> {
    let mut contributed: BTreeMap<Capability, Vec<Rule>> = BTreeMap::new();
    for (capability, rule) in all().iter().flat_map(|c| c.failure_model().rules(cluster)) {
        contributed.entry(capability).or_default().push(rule);
    }
    let whole = |capability: Capability| {
        let mut foundation = foundation(cluster, capability);
        foundation.remove(&capability);
        let parts = std::iter::once(capability).chain(foundation);
        let mut rules: Vec<Rule> = parts.filter_map(|c| contributed.get(&c)).flatten().cloned().collect();
        if rules.len() == 1 { rules.remove(0) } else { Rule::All(rules) }
    };
    contributed.keys().map(|c| (*c, whole(*c))).collect()
}
