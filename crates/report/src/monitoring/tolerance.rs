//! Translates the rule of a capability into a PromQL expression for its remaining failure tolerance.
//!
//! A rule is a conjunction of groups, each of which needs some number of members on different hosts. The tolerance of a
//! conjunction is the lowest tolerance of its groups. The tolerance of a group depends only on its number of working
//! members.

use std::collections::{BTreeMap, BTreeSet};

use components::{Capability, FENCE, Losses, MOUNT, REDUCED_GROUP_CODE, Rule, Subject};
use model::{Cluster, HostName, Owner};

use super::query::{Queries, count};

/// The tolerance value of a capability that does not work.
pub(super) const DOWN: i64 = -1;
/// The highest tolerance that `status` reports.
pub(super) const MAX_TOLERANCE: usize = 4;

/// One row of the first table of `status`.
pub(super) struct Tolerance {
    pub subject: Subject,
    /// The tolerance while everything works; `None` if the capability runs outside the cluster.
    pub full: Option<usize>,
    /// `None` if the rule is not a conjunction of groups. The tile then stays empty rather than wrong.
    pub expression: Option<String>,
}

pub(super) fn tolerances(queries: &Queries<'_>) -> Vec<Tolerance> {
    let cluster = queries.cluster;
    let (scopes, monitored) = (components::scopes(cluster), components::monitored_external_dependencies(cluster));
    let mut rows = Vec::new();
    for (capability, rule) in components::capabilities(cluster) {
        if components::named_services(cluster).any(|service| service.capability == capability) {
            let parts = scopes.iter().filter(|scope| scope.subject.capability == capability);
            rows.extend(parts.map(|s| (s.subject.clone(), s.rule.clone(), &s.cluster, s.dependencies.clone())));
        } else {
            let foundation = components::with_dependencies(cluster, capability);
            rows.push((Subject { capability, service: None }, rule, cluster, foundation));
        }
    }
    let observed = |rule: &Rule| {
        !rule.leaves().is_empty()
            || rule
                .external_dependencies()
                .iter()
                .any(|dependency| monitored.iter().any(|(name, _)| name == dependency))
    };
    let hosts: Vec<HostName> = cluster.hosts.iter().map(|host| host.name.clone()).collect();
    let mut tolerances = Vec::new();
    for (subject, rule, scope, foundation) in rows.into_iter().filter(|row| observed(&row.1)) {
        let full = survival::margin(&rule, &hosts, Losses::AtOnce, &|_, _| true, MAX_TOLERANCE)
            .survives
            .unwrap_or(MAX_TOLERANCE);
        let expression = expression(queries, &rule, &conditions(queries, &rule, scope, &foundation));
        tolerances.push(Tolerance { subject, full: (!rule.leaves().is_empty()).then_some(full), expression });
    }
    tolerances
}

fn expression(queries: &Queries<'_>, rule: &Rule, conditions: &Conditions) -> Option<String> {
    let mut terms = BTreeSet::new();
    add_groups(queries, rule, &mut terms)?;
    for (value, any) in [(DOWN, &conditions.outage), (0, &conditions.no_failover)] {
        if !any.is_empty() {
            terms.insert(format!("vector({value}) and on () ({})", any.join(" or ")));
        }
    }
    terms.insert(format!("vector({MAX_TOLERANCE})"));
    // PromQL has no minimum of expressions. Distinct labels let `or` keep all of them for `min`.
    let label = |(index, term): (usize, &String)| format!("label_replace({term}, \"term\", \"{index}\", \"\", \"\")");
    let terms: Vec<_> = terms.iter().enumerate().map(label).collect();
    Some(queries.while_scraped(&format!("clamp_min(min(\n  {}\n), {DOWN})", terms.join("\n  or "))))
}

/// Adds the tolerance of each group, which is negative if the group does not work. The formulas are those of
/// [`Rule::as_settled`] and [`Rule::threshold`]: a dynamic quorum (`recounts`) shrinks to its working members.
fn add_groups(queries: &Queries<'_>, rule: &Rule, terms: &mut BTreeSet<String>) -> Option<()> {
    let term = match rule {
        Rule::Outside(_) => return Some(()),
        Rule::All(of) => return of.iter().try_for_each(|rule| add_groups(queries, rule, terms)),
        Rule::Up { .. } => format!("{} - 1", working_members(queries, std::slice::from_ref(rule))?),
        Rule::Quorum { recounts: true, of } => {
            let (working, quorum_size) =
                (working_members(queries, of)?, components::quorum(of.len(), true, Losses::Settled));
            // A last member keeps its quorum if the others left gracefully.
            let reduced = format!("quorate_probe_warning{{code=\"{REDUCED_GROUP_CODE}\"}}");
            format!("ceil(({working} >= {quorum_size} or {working} and on () {reduced}) / 2) - 1 or vector({DOWN})")
        }
        Rule::Succession { alone, of } => {
            format!("clamp_max({} - {}, 1)", working_members(queries, of)?, if *alone { 1 } else { 2 })
        }
        Rule::Any(_) | Rule::AtLeast { .. } | Rule::Quorum { recounts: false, .. } => {
            let (needed, of) = rule.threshold(Losses::AtOnce)?;
            format!("{} - {needed}", working_members(queries, of)?)
        }
    };
    terms.insert(term);
    Some(())
}

/// PromQL for the number of working members. `None` unless each member is a set of components on a distinct host.
fn working_members(queries: &Queries<'_>, members: &[Rule]) -> Option<String> {
    let mut kinds: BTreeMap<BTreeSet<&str>, Vec<HostName>> = BTreeMap::new();
    let mut seen = BTreeSet::new();
    for member in members {
        let leaves = member.leaves();
        let (_, host) = *leaves.first()?;
        if !is_conjunction(member) || leaves.iter().any(|(_, other)| *other != host) || !seen.insert(host) {
            return None;
        }
        kinds.entry(leaves.iter().map(|(component, _)| *component).collect()).or_default().push(host.clone());
    }
    let working = |(components, hosts): (&BTreeSet<&str>, &Vec<HostName>)| {
        components.iter().map(|component| queries.working(component, hosts)).collect::<Vec<_>>().join(" and ")
    };
    let kinds: Vec<String> = kinds.iter().map(working).collect();
    (!kinds.is_empty()).then(|| count(&kinds.join(" or ")))
}

fn is_conjunction(rule: &Rule) -> bool {
    match rule {
        Rule::Up { .. } => true,
        Rule::All(of) => of.iter().all(is_conjunction),
        _ => false,
    }
}

/// PromQL conditions under which `status` reports less than the number of working members implies.
#[derive(Default)]
struct Conditions {
    outage: Vec<String>,
    no_failover: Vec<String>,
}

/// Builds a capability's conditions. `scope` is the cluster without the services and endpoints that the capability does
/// not use. `foundation` is the capability with its dependencies.
fn conditions(queries: &Queries<'_>, rule: &Rule, scope: &Cluster, foundation: &BTreeSet<Capability>) -> Conditions {
    let mut found = Conditions::default();
    let is_required = |endpoint: &model::Endpoint| foundation.contains(&components::capability_of(endpoint));
    for port in components::published(scope) {
        if is_required(port.endpoint) && port.endpoint.ports_by == Owner::Quorate {
            let (component, name) = (&port.probe.component, &port.probe.name);
            found.outage.push(format!("max(quorate_probe_ok{{component=\"{component}\",name=\"{name}\"}}) == 0"));
        }
    }
    for (_, vip) in scope.vips().filter(|(endpoint, _)| is_required(endpoint) && endpoint.address_by == Owner::Quorate)
    {
        // A host whose agent does not respond may still hold the address.
        let held = format!("max(quorate_vip_held{{address=\"{}\"}})", vip.address);
        found.outage.push(format!("{held} == 0 unless on () {} == 0", queries.up()));
    }
    let external = components::monitored_external_dependencies(scope).into_iter();
    let external = external
        .filter(|(dependency, _)| rule.external_dependencies().contains(&dependency.as_str()))
        .map(|(_, component)| component);
    let storage = foundation.contains(&Capability::Storage);
    for component in external.chain(storage.then_some(MOUNT)).collect::<BTreeSet<_>>() {
        let hosts = queries.members(component);
        if !hosts.is_empty() {
            found.outage.push(format!("{} == 0", count(&queries.working(component, hosts))));
        }
    }
    if storage && scope.glusterfs().is_some() {
        // A GlusterFS brick with unhealed writes cannot replace a failed brick.
        found.no_failover.push("quorate_storage_unhealed_files > 0 or quorate_storage_stale_bricks > 0".to_owned());
    }
    let leaves = rule.leaves();
    for service in scope.services.iter().filter(|service| service.is_singleton()) {
        let leaf = components::service_leaf(&service.name);
        if leaves.iter().any(|(component, _)| *component == leaf) {
            found.outage.push(format!("max(quorate_service_active{{component=\"{leaf}\"}}) == 0"));
            found.no_failover.push(format!("quorate_probe_ok{{component=\"{FENCE}\"}} == 0"));
        }
    }
    found
}
