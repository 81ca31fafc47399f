//! Queries about all components together.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Endpoint, Host, HostName};
use wire::{FirewallRule, Note, Probe};

use crate::builtin::{CATALOG, all};
use crate::component::{Capability, Component, Deployable, Descriptor, HostFacts, Losses, Messages, Rule};
use crate::database::external;
use crate::database::replication::replicas::Replicas;
use crate::platform::site::{Handover, Site};
use crate::reach::export::Balancer;
use crate::reach::{self, PublishedPort};
use crate::shared::capacity;
use crate::shared::ids::{self, MOUNT, VIP};
use crate::vip::{self, AffectedAddress};
use crate::{console, firewall, outside, platform, service};

/// The query of an external database that must succeed before a host that needs it is changed.
pub fn external_query(cluster: &Cluster, host: &Host) -> Option<wire::FactQuery> {
    external::query(cluster, host).map(Into::into)
}

/// A host's answer to [`external_query`].
pub fn external_facts(at: HostFacts<'_>) -> Option<&external::ExternalQueryResult> {
    at.fact(&external::query(at.cluster, at.host)?)
}

/// The external dependencies that are monitored, each with the component that probes it.
pub fn monitored_external_dependencies(cluster: &Cluster) -> Vec<(String, &'static str)> {
    let storage = outside::storage_dependency(cluster)
        .filter(|_| cluster.external_export().is_some())
        .map(|event| (event, MOUNT));
    outside::database_dependency(cluster).map(|event| (event, ids::EXTERNAL)).into_iter().chain(storage).collect()
}

/// The messages of all components, including shared ones.
pub fn messages() -> impl Iterator<Item = Messages> {
    std::iter::once(capacity::MESSAGES).chain(all().iter().map(|c| c.descriptor().messages))
}

/// The components that run on a host.
pub fn components_on_host<'a>(
    cluster: &'a Cluster,
    host: &'a Host,
) -> impl Iterator<Item = &'static dyn Component> + 'a {
    CATALOG.on_host(cluster, host)
}

/// The components that need packages or binaries from the bundle, which `apply --from` therefore pushes first.
pub fn needing_bundle(cluster: &Cluster) -> Vec<&'static str> {
    all().iter().filter(|c| cluster.kubernetes.is_some() && c.descriptor().order.needs_bundle).map(|c| c.id()).collect()
}

/// The components that precede this one on the same host, whichever side declares the order.
pub fn predecessors(id: &str) -> Vec<&'static str> {
    let precedes = |d: &&Descriptor| d.order.before.contains(&id) || (id == VIP && !d.endpoints.is_empty());
    let others = all().iter().map(|c| c.descriptor()).filter(precedes).map(|d| d.id);
    by_id(id).into_iter().flat_map(|c| c.descriptor().order.after).copied().chain(others).collect()
}

/// Like [`predecessors`], for steps on every host.
pub fn global_predecessors(id: &str) -> Vec<&'static str> {
    let others = all().iter().filter(|c| c.descriptor().order.before_everywhere.contains(&id)).map(|c| c.id());
    by_id(id).into_iter().flat_map(|c| c.descriptor().order.after_everywhere).copied().chain(others).collect()
}

pub fn by_id(id: &str) -> Option<&'static dyn Component> {
    all().iter().copied().find(|c| c.id() == id)
}

/// The component's step number in `plan` and `apply -j`, starting at 1.
pub fn component_number(id: &str) -> usize {
    all().iter().position(|c| c.id() == id).map_or(0, |p| p + 1)
}

/// The component of a rule's leaf. A leaf is a component's identifier, or a part such as `service/NAME`.
pub fn by_leaf(leaf: &str) -> Option<&'static dyn Component> {
    by_id(leaf.split('/').next().unwrap_or(leaf))
}

/// Whether a leaf is the component, or a part of it.
pub fn is_part(leaf: &str, component: &str) -> bool {
    leaf.strip_prefix(component).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The hosts that a component, or a part of one, runs on.
pub fn hosts_of<'c>(cluster: &'c Cluster, leaf: &str) -> Vec<&'c Host> {
    let mut parts = by_leaf(leaf).into_iter().flat_map(|component| component.parts(cluster));
    parts.find(|(part, _)| part == leaf).map(|(_, hosts)| hosts).unwrap_or_default()
}

/// The components that the cluster file selects and this version cannot deploy, with their hosts. `apply` refuses them.
pub fn undeployable(cluster: &Cluster) -> Vec<(&'static dyn Component, Vec<&Host>)> {
    let undeployable_hosts = |component: &'static dyn Component| {
        let mut hosts = component.hosts(cluster);
        hosts.retain(|h| component.deployable(cluster, h) == Deployable::NotYetSupported);
        (component, hosts)
    };
    all().iter().copied().map(undeployable_hosts).filter(|(_, hosts)| !hosts.is_empty()).collect()
}

/// The components' database accounts. Their passwords are generated, like those of the cluster file's accounts.
pub fn logins(cluster: &Cluster) -> Vec<&'static str> {
    CATALOG.logins(cluster)
}

/// The names of all secrets that are generated for components.
pub fn secrets(cluster: &Cluster) -> Vec<&'static str> {
    all().iter().flat_map(|c| c.logins(cluster).into_iter().chain(c.secrets(cluster))).collect()
}

/// Adds the contents that plans omit to a resource before it is sent to a host: manifests, and the platform's values.
pub fn attach_inputs(
    resource: wire::Resource,
    cluster: &Cluster,
    passwords: &std::collections::BTreeMap<String, secret::Secret>,
) -> wire::Resource {
    platform::release::attach_job(crate::kubernetes::manifests::attach(resource, cluster), cluster, passwords)
}

/// The capability that an endpoint provides.
pub fn capability_of(endpoint: &Endpoint) -> Capability {
    CATALOG.endpoint_capability(endpoint)
}

/// The hosts that keep data of any component.
pub fn hosts_with_data(cluster: &Cluster) -> impl Iterator<Item = &Host> {
    all().iter().filter(|c| c.data_unit().is_some()).flat_map(|c| c.hosts(cluster))
}

/// The capability and its transitive dependencies.
pub fn with_dependencies(cluster: &Cluster, capability: Capability) -> BTreeSet<Capability> {
    let pairs: Vec<_> = all().iter().flat_map(|c| c.failure_model().dependencies(cluster)).collect();
    let mut found = BTreeSet::from([capability]);
    let mut pending = vec![capability];
    while let Some(upper) = pending.pop() {
        pending.extend(pairs.iter().filter(|(u, _)| *u == upper).map(|(_, l)| *l).filter(|l| found.insert(*l)));
    }
    found
}

/// Whether the capability `upper` needs the services of its dependency `lower`. A service's capability defaults to
/// `control`, but the platform's login needs only that endpoint and Kubernetes.
pub fn needs_services(upper: Capability, lower: Capability) -> bool {
    (upper, lower) != (Capability::Platform, Capability::Control)
}

/// The rule of each capability: all components' contributions to it and to its dependencies.
pub fn capabilities(cluster: &Cluster) -> Vec<(Capability, Rule)> {
    let mut contributed: BTreeMap<Capability, Vec<Rule>> = BTreeMap::new();
    for (capability, rule) in all().iter().flat_map(|c| c.failure_model().rules(cluster)) {
        contributed.entry(capability).or_default().push(rule);
    }
    let full_rule = |capability: Capability| {
        let mut foundation = with_dependencies(cluster, capability);
        foundation.remove(&capability);
        let parts = std::iter::once(capability).chain(foundation);
        let is_service_rule = |rule: &Rule| rule.leaves().first().is_some_and(|(leaf, _)| is_part(leaf, ids::SERVICE));
        let needed = |lower: Capability| {
            let rules = contributed.get(&lower).into_iter().flatten();
            rules.filter(move |rule| needs_services(capability, lower) || !is_service_rule(rule))
        };
        let mut rules: Vec<Rule> = parts.flat_map(needed).cloned().collect();
        if rules.len() == 1 { rules.remove(0) } else { Rule::All(rules) }
    };
    contributed.keys().map(|c| (*c, full_rule(*c))).collect()
}

impl Replicas<'_> {
    /// The effect of losing this host now, given which components work on which hosts. A primary needs etcd.
    pub fn if_lost(&self, host: &HostName, cluster: &Cluster, works: &dyn Fn(&str, &HostName) -> bool) -> Note {
        if self.lacks_etcd() {
            return Note::new("db-fate-no-etcd");
        }
        let still_works = |component: &str, other: &HostName| other != host && works(component, other);
        let rules = capabilities(cluster);
        let loses_etcd =
            rules.iter().any(|(c, rule)| *c == Capability::Coordination && !rule.holds(Losses::AtOnce, &still_works));
        if loses_etcd {
            return Note::new("db-fate-loses-etcd");
        }
        let has_link = |other: &HostName| {
            let probe = cluster.host(other).and_then(|other| crate::primary_link_probe(cluster, other));
            probe.is_none_or(|probe| works(&probe.component, other))
        };
        let loss_effect = self.loss_effect(host);
        let successor = loss_effect.args.get("heir").map(|successor| HostName::from(successor.as_str()));
        let Some(successor) = successor.filter(|successor| !has_link(successor)) else { return loss_effect };
        // Replicas follow no host during a failover, so a running server is enough.
        let mut running = self.all().filter(|(_, status)| status.is_some_and(|status| status.server.up));
        match running.find(|(other, _)| *other != host && has_link(other)) {
            Some((other, _)) => Note::new("db-fate-hands-on").with("heir", successor).with("other", other),
            None => Note::new("db-fate-no-link").with("heir", successor),
        }
    }
}

/// Exports functions whose first argument is the catalog, with that argument supplied.
macro_rules! with_catalog {
    ($($name:ident$(<$life:lifetime>)?($($argument:ident: $type:ty),*) -> $result:ty = $function:path;)*) => {$(
        #[doc = concat!("See `", stringify!($function), "`.")]
        pub fn $name$(<$life>)?($($argument: $type),*) -> $result {
            $function(CATALOG, $($argument),*)
        }
    )*};
}

with_catalog! {
    console_clash(cluster: &Cluster) -> Option<(&Host, Note)> = console::port_conflict;
    export(cluster: &Cluster, balancer: Balancer) -> Result<String, Note> = reach::export::export;
    handover(site: Site<'_>, file: &str) -> Result<Handover, Vec<Note>> = platform::handover::prepare;
    held_with_inbound_blocked(cluster: &Cluster, host: &HostName) -> Vec<(Capability, AffectedAddress)> = vip::held_with_inbound_blocked;
    firewall_rules(cluster: &Cluster, host: &Host) -> Vec<FirewallRule> = firewall::firewall_rules;
    published(cluster: &Cluster) -> Vec<PublishedPort<'_>> = reach::published;
    service_clash(cluster: &Cluster) -> Option<(&Host, Note)> = service::conflicts::find_in_cluster_file;
    used_by_hosts(cluster: &Cluster, endpoint: &Endpoint) -> bool = reach::used_by_hosts;
}

/// An external load balancer in front of the cluster's hosts.
pub mod external_balancer {
    use super::*;

    with_catalog! {
        hosts<'c>(cluster: &'c Cluster, endpoint: &Endpoint) -> Vec<&'c Host> = reach::external_balancer::hosts;
        backend_probe(cluster: &Cluster, endpoint: &Endpoint) -> Option<Probe> = reach::external_balancer::backend_probe;
        backend_probes_from(cluster: &Cluster, host: Option<&Host>) -> Vec<Probe> = reach::external_balancer::backend_probes_from;
    }
}
