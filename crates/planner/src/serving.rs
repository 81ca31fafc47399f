//! Whether each capability serves clients at this moment, according to the agents. The history records this verdict.
//!
//! It starts from [`crate::health`], which `status` calculates from one round of its own probes. It differs because
//! agents know the database writer, report at different times, and can stop while their host keeps serving.

use std::collections::{BTreeMap, BTreeSet};

use components::{Capability, MOUNT, Rule};
use model::{Cluster, HostName};
use wire::singleton::STANDBY;
use wire::{Note, Probe, ProbeReport, reading};

use crate::health::{CapabilityHealth, Health, State, health_with_operator_probes, probes};
use crate::reports::{ClusterReports, impaired_according_to};

type Reports = BTreeMap<HostName, Vec<ProbeReport>>;

/// The state of the cluster as one observer has collected it from the agents.
pub struct AgentEvidence<'a> {
    /// The latest probe results of each agent that responds.
    pub reports: BTreeMap<&'a HostName, &'a [ProbeReport]>,
    /// The hosts that are online, but whose agent is stopped or starting.
    pub agentless: &'a BTreeSet<HostName>,
    /// The observer's own probes of the endpoints.
    pub endpoint_reports: &'a [ProbeReport],
    /// The hosts whose database is the writer.
    pub writers: BTreeSet<HostName>,
    /// The hosts on which commits are waiting.
    pub commits_blocked: BTreeSet<HostName>,
    pub failover_paused: bool,
}

pub struct Verdict {
    /// Whether each capability works, and each service as `CAPABILITY/NAME`.
    pub up_by_subject: BTreeMap<String, bool>,
    /// The health assessment that `subjects` is derived from.
    pub health: Health,
}

/// The health that `status` would report, based on the agents' reports. `absent` explains the hosts without reports.
pub fn health(cluster: &Cluster, evidence: &AgentEvidence<'_>, absent: &BTreeMap<HostName, Note>) -> Health {
    let reports = as_status_reports(cluster, evidence);
    health_of(ClusterReports { cluster, reports: &reports, absent, overlap: None }, evidence)
}

/// Decides which capabilities and services work. Each works unless [`health`] reports it as lost, except:
///
/// - One passing etcd member proves the quorum, even if other members report failures.
/// - The database works exactly while it has a writer that commits. Everything that writes depends on it.
/// - A singleton service needs an active instance with a working mount, and not only a lease holder.
/// - An active singleton service keeps working without etcd.
pub fn verdict(cluster: &Cluster, evidence: &AgentEvidence<'_>) -> Verdict {
    let mut reports = as_status_reports(cluster, evidence);
    apply_proven_quorum(&mut reports, evidence);
    let health =
        health_of(ClusterReports { cluster, reports: &reports, absent: &BTreeMap::new(), overlap: None }, evidence);

    // Standbys report the lease holder of a singleton service until its lease expires, even if that host is dead.
    let is_inactive = |service: &&model::Service| {
        let role = format!("service-{}", service.name);
        // The standbys' mounts do not help the active instance.
        let lacks_mount = |host| health.components.iter().any(|it| it.component == MOUNT && it.failed.contains(host));
        let mut active = health.hosts.iter().filter(|host| host.leads.contains(&role));
        service.is_singleton()
            && active.all(|host| service.uses_storage() && lacks_mount(&host.host))
            && !has_agentless_instance(evidence, &service.name)
    };
    let inactive: Vec<_> = cluster.services.iter().filter(is_inactive).collect();

    // Without etcd, an active singleton keeps serving until its lease ends.
    let is_singleton = |name: &String| cluster.services.iter().any(|it| it.name == *name && it.is_singleton());
    let lost = health.capabilities.iter().filter(|it| it.state == State::Lost && it.parts.is_empty());
    let mut lost = lost.map(|it| it.capability).filter(|it| ![Capability::Database, Capability::Reads].contains(it));
    let lacks_only_coordination = lost.next() == Some(Capability::Coordination) && lost.next().is_none();
    let serves = |it: &CapabilityHealth| {
        it.state != State::Lost || (lacks_only_coordination && it.service.as_ref().is_some_and(is_singleton))
    };

    let writable = accepts_writes(cluster, evidence, &health);
    let scopes = if writable == Some(false) { components::scopes(cluster) } else { vec![] };
    let mut subjects = BTreeMap::new();
    for parent in &health.capabilities {
        let id = parent.capability.id();
        let needs_writes = |foundation: &BTreeSet<Capability>| needs_writes(parent.capability, foundation);
        let works = match writable {
            Some(writable) if parent.capability == Capability::Database => writable,
            Some(false) if needs_writes(&components::with_dependencies(cluster, parent.capability)) => false,
            _ => {
                (serves(parent)
                    || (lacks_only_coordination && !parent.parts.is_empty() && parent.parts.iter().all(serves)))
                    && inactive.iter().all(|service| service.capability != parent.capability)
            }
        };
        subjects.insert(id.to_owned(), works);
        for (service, part) in parent.parts.iter().filter_map(|part| Some((part.service.as_ref()?, part))) {
            let blocked = scopes.iter().any(|s| s.subject.service == part.service && needs_writes(&s.dependencies))
                || inactive.iter().any(|inactive| inactive.name == *service);
            subjects.insert(format!("{id}/{service}"), serves(part) && !blocked);
        }
    }
    Verdict { up_by_subject: subjects, health }
}

/// Converts the agents' reports to those that the probes of `status` would return.
fn as_status_reports(cluster: &Cluster, evidence: &AgentEvidence<'_>) -> Reports {
    let complete = |host: &model::Host| {
        let mut reports = evidence.reports.get(&host.name)?.to_vec();
        for component in components::components_on_host(cluster, host) {
            let agent_probes = component.monitoring().agent_probes(cluster, host);
            let status_probes = component.monitoring().probes(cluster, host);
            for (_, probe) in
                agent_probes.iter().filter(|(_, probe)| is_reported_under_other_component(probe, &status_probes))
            {
                let results = reports.iter_mut().filter(|it| it.component == probe.component && it.name == probe.name);
                results.for_each(|report| component.id().clone_into(&mut report.component));
            }
            // An agent skips probes of itself and those that need root. They must not count as failed.
            let is_unprobed = |probe: &Probe| agent_probes.iter().all(|(_, own)| own.component != probe.component);
            let unprobed = status_probes.into_iter().filter(is_unprobed);
            reports.extend(unprobed.filter(|probe| probe.component != "endpoint").map(assume_passed));
        }
        Some((host.name.clone(), reports))
    };
    components::memoized(cluster, || cluster.hosts.iter().filter_map(complete).collect())
}

/// Whether the agent reports a component's probe under another component, so that it raises that component's alerts.
/// `status` does not count it there: an API server keeps serving while its kubelet is stopped.
fn is_reported_under_other_component(probe: &Probe, status_probes: &[Probe]) -> bool {
    components::by_id(&probe.component).is_some() && status_probes.iter().all(|own| own.component != probe.component)
}

fn health_of(seen: ClusterReports<'_>, evidence: &AgentEvidence<'_>) -> Health {
    // With LVS, only some hosts can probe an endpoint. Losing them is no outage.
    let all = || seen.reports.values().flatten().chain(evidence.endpoint_reports);
    let ports = components::published(seen.cluster).into_iter().map(|port| port.probe);
    let unprobed = ports.filter(|probe| all().all(|report| report.name != probe.name)).map(assume_passed);
    let as_client: Vec<_> = evidence.endpoint_reports.iter().cloned().chain(unprobed).collect();
    let mut health = health_with_operator_probes(seen, &as_client);
    retract_agentless_outages(&mut health, seen, &as_client, evidence);
    health
}

/// One etcd member whose probe passes proves a quorum. Counting the failed ones would show a rolling restart as an
/// outage, because the reports differ in age. Hosts without reports still count as failed: the passing result may be
/// the outdated one.
fn apply_proven_quorum(reports: &mut Reports, evidence: &AgentEvidence<'_>) {
    let is_member = components::probes_coordination_quorum;
    if evidence.reports.values().copied().flatten().any(|report| is_member(report) && report.ok) {
        for report in reports.values_mut().flatten().filter(|report| is_member(report) && !report.ok) {
            (report.ok, report.note) = (true, None);
        }
    }
}

fn needs_writes(capability: Capability, foundation: &BTreeSet<Capability>) -> bool {
    capability != Capability::Reads && foundation.contains(&Capability::Database)
}

fn assume_passed(Probe { component, name, .. }: Probe) -> ProbeReport {
    ProbeReport { component, name, ok: true, note: None, readings: BTreeMap::new(), took_ms: 0 }
}

/// Whether the database accepts writes; `None` unless the cluster runs its own database.
///
/// The rule of `database` holds if a writer can exist, which is also true throughout a failover. An outage ends only
/// when a writer acknowledges commits and the endpoint reaches a server.
fn accepts_writes(cluster: &Cluster, evidence: &AgentEvidence<'_>, health: &Health) -> Option<bool> {
    let members = cluster.database_members();
    let writes =
        |host: &&model::Host| evidence.writers.contains(&host.name) && !evidence.commits_blocked.contains(&host.name);
    let ports = components::published(cluster).into_iter();
    let results = ports
        .filter(|port| components::capability_of(port.endpoint) == Capability::Database)
        .filter_map(|port| evidence.endpoint_reports.iter().find(|report| report.name == port.probe.name));
    let reachable = results.map(|report| report.ok).reduce(|a, b| a || b).unwrap_or(true);
    let has_agentless_writer = evidence.failover_paused
        && evidence.writers.is_empty()
        && members.iter().any(|host| evidence.agentless.contains(&host.name));
    let has_writer = match components::database_serves_without_election(cluster) {
        true => health.capabilities.iter().any(|it| it.capability == Capability::Database && it.state != State::Lost),
        false => members.iter().any(writes) || has_agentless_writer,
    };
    (!members.is_empty()).then_some(has_writer && reachable)
}

/// A stopped agent on an online host lowers the failure tolerance, but is no evidence of an outage.
///
/// A lost capability becomes degraded, with no tolerance, if it would work with the members of the agentless hosts and
/// its observed members all pass. A member of a group passes only with a quorum, which proves that others work.
fn retract_agentless_outages(
    health: &mut Health,
    seen: ClusterReports<'_>,
    as_client: &[ProbeReport],
    evidence: &AgentEvidence<'_>,
) {
    if evidence.agentless.is_empty() || health.state != State::Lost {
        return;
    }
    let cluster = seen.cluster;
    let reports = with_assumed_members(seen, evidence.agentless);
    let assumed = health_with_operator_probes(ClusterReports { reports: &reports, ..seen }, as_client);
    let rejects_writes = accepts_writes(cluster, evidence, &assumed) == Some(false);
    let is_confirmed = |capability: Capability, rule: &Rule, foundation: &BTreeSet<Capability>| {
        let observed: Vec<_> = rule.leaves().into_iter().filter(|(_, host)| seen.reports.contains_key(*host)).collect();
        let is_blocked = rejects_writes && needs_writes(capability, foundation);
        !is_blocked && !observed.is_empty() && observed.iter().all(|(component, host)| seen.is_up(component, host))
    };
    let rules = components::capabilities(cluster);
    let scopes = if cluster.services.is_empty() { vec![] } else { components::scopes(cluster) };
    // Both assessments list the same capabilities and parts, in the same order.
    for (parent, assumed) in health.capabilities.iter_mut().zip(&assumed.capabilities) {
        let capability = parent.capability;
        let foundation = components::with_dependencies(cluster, capability);
        let confirmed =
            rules.iter().any(|(other, rule)| *other == capability && is_confirmed(capability, rule, &foundation));
        if confirmed {
            downgrade_to_degraded(parent, assumed);
        }
        for (part, assumed) in parent.parts.iter_mut().zip(&assumed.parts) {
            let scope =
                scopes.iter().find(|it| it.subject.capability == capability && it.subject.service == part.service);
            if confirmed || scope.is_some_and(|it| is_confirmed(capability, &it.rule, &it.dependencies)) {
                downgrade_to_degraded(part, assumed);
            }
        }
    }
    health.state = health.capabilities.iter().map(|it| it.state).fold(State::Degraded, State::max);
}

/// Whether the standbys report an agentless host as the active one. That host's mount cannot be observed, so it does
/// not count while its network link is suspect.
fn has_agentless_instance(evidence: &AgentEvidence<'_>, service: &str) -> bool {
    let impaired: BTreeSet<_> =
        evidence.reports.iter().flat_map(|(host, reports)| impaired_according_to(host, reports)).collect();
    let leaf = components::service_leaf(service);
    let instances = evidence.reports.values().copied().flatten().filter(|it| it.component == leaf);
    let mut holders = instances.filter_map(|it| it.readings.get(STANDBY)).map(String::as_str);
    holders.any(|holder| evidence.agentless.contains(&HostName::from(holder)) && !impaired.contains(holder))
}

fn downgrade_to_degraded(observed: &mut CapabilityHealth, assumed: &CapabilityHealth) {
    if observed.state == State::Lost && assumed.state != State::Lost {
        (observed.state, observed.margin) = (State::Degraded, Some(0));
        observed.notes.clone_from(&assumed.notes);
    }
}

/// Adds passing reports for the agentless hosts, except for probes of endpoints.
fn with_assumed_members(
    seen: ClusterReports<'_>,
    agentless: &BTreeSet<HostName>,
) -> BTreeMap<HostName, Vec<ProbeReport>> {
    let mut reports = seen.reports.clone();
    let mut held: BTreeSet<String> =
        reports.values().flatten().filter(|it| it.holds_vip()).map(|it| it.name.clone()).collect();
    for host in seen.cluster.hosts.iter().filter(|host| agentless.contains(&host.name)) {
        let is_local = |probe: &Probe| probe.component != "endpoint" || probe.name.starts_with("holds-");
        let members = probes(seen.cluster, host).into_iter().filter(is_local);
        let mut assumed: Vec<_> = members.map(assume_passed).collect();
        // A virtual IP without a known holder may be here. The probes of its endpoint decide whether it works.
        for report in &mut assumed {
            if report.name.starts_with("holds-") && held.insert(report.name.clone()) {
                report.readings.insert(reading::HOLDS.to_owned(), reading::yes_or_no(true).to_owned());
            }
        }
        reports.entry(host.name.clone()).or_insert(assumed);
    }
    reports
}
