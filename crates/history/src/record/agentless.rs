//! A stopped agent on an online host lowers the failure tolerance, but is no evidence of an outage.

use std::collections::{BTreeMap, BTreeSet};

use components::{Capability, Rule};
use model::HostName;
use planner::health::{CapabilityHealth, ClusterReports, Health, State, health_from, probes};
use wire::network::implicated;
use wire::singleton::STANDBY;
use wire::{Probe, ProbeReport};

use super::assessment::{Evidence, accepts_writes, assume_passed, needs_writes};

/// A lost capability becomes degraded, with no tolerance, if it would work with the members of the agentless hosts and
/// its observed members all pass. A member of a group passes only with a quorum, so it vouches for the others.
pub(super) fn retract_outages(
    health: &mut Health,
    seen: ClusterReports<'_>,
    as_client: &[ProbeReport],
    evidence: Evidence<'_>,
) {
    if evidence.agentless.is_empty() || health.state != State::Lost {
        return;
    }
    let cluster = seen.cluster;
    let reports = with_assumed_members(seen, evidence.agentless);
    let assumed = health_from(ClusterReports { reports: &reports, ..seen }, as_client);
    let rejects_writes = accepts_writes(cluster, evidence, &assumed) == Some(false);
    let is_confirmed = |capability: Capability, rule: &Rule, foundation: &BTreeSet<Capability>| {
        let observed: Vec<_> = rule.leaves().into_iter().filter(|(_, host)| seen.reports.contains_key(*host)).collect();
        let is_blocked = rejects_writes && needs_writes(capability, foundation);
        !is_blocked && !observed.is_empty() && observed.iter().all(|(component, host)| seen.up(component, host))
    };
    let rules = components::capabilities(cluster);
    let scopes = if cluster.services.is_empty() { vec![] } else { components::scopes(cluster) };
    // Both assessments list the same capabilities and parts, in the same order.
    for (whole, assumed) in health.capabilities.iter_mut().zip(&assumed.capabilities) {
        let capability = whole.capability;
        let foundation = components::foundation(cluster, capability);
        let confirmed = rules.iter().any(|(of, rule)| *of == capability && is_confirmed(capability, rule, &foundation));
        if confirmed {
            retract(whole, assumed);
        }
        for (part, assumed) in whole.parts.iter_mut().zip(&assumed.parts) {
            let scope =
                scopes.iter().find(|it| it.subject.capability == capability && it.subject.service == part.service);
            if confirmed || scope.is_some_and(|it| is_confirmed(capability, &it.rule, &it.foundation)) {
                retract(part, assumed);
            }
        }
    }
    health.state = health.capabilities.iter().map(|it| it.state).fold(State::Degraded, State::max);
}

/// Whether the standbys name an agentless host as the one that serves. Its own mount cannot be observed, so it is not
/// trusted while its link is in doubt.
pub(super) fn serves_singleton(evidence: Evidence<'_>, service: &str) -> bool {
    let reports =
        || evidence.snapshots.iter().flat_map(|(host, it)| it.reports.iter().map(move |report| (host, report)));
    let is_doubtful = |holder: &str| {
        let mut warnings = reports().filter_map(|(host, report)| Some((host, report.note.as_ref()?)));
        warnings.any(|(host, warning)| implicated(warning, host.as_str()).contains(&holder))
    };
    let leaf = components::service_leaf(service);
    let mut holders = reports().filter(|(_, it)| it.component == leaf).filter_map(|(_, it)| it.readings.get(STANDBY));
    holders.any(|holder| evidence.agentless.contains(&HostName::from(holder.as_str())) && !is_doubtful(holder))
}

fn retract(observed: &mut CapabilityHealth, assumed: &CapabilityHealth) {
    if observed.state == State::Lost && assumed.state != State::Lost {
        (observed.state, observed.margin) = (State::Degraded, Some(0));
        observed.notes.clone_from(&assumed.notes);
    }
}

/// Probes of endpoints are never assumed to pass.
fn with_assumed_members(
    seen: ClusterReports<'_>,
    agentless: &BTreeSet<HostName>,
) -> BTreeMap<HostName, Vec<ProbeReport>> {
    let mut reports = seen.reports.clone();
    let holds = |report: &&ProbeReport| report.readings.get("holds").is_some_and(|holds| holds == "yes");
    let mut held: BTreeSet<String> = reports.values().flatten().filter(holds).map(|it| it.name.clone()).collect();
    for host in seen.cluster.hosts.iter().filter(|host| agentless.contains(&host.name)) {
        let is_local = |probe: &Probe| probe.component != "endpoint" || probe.name.starts_with("holds-");
        let members = probes(seen.cluster, host).into_iter().filter(is_local);
        let mut assumed: Vec<_> = members.map(assume_passed).collect();
        // A virtual IP without a known holder may be here. The probes of its endpoint decide whether it works.
        for report in &mut assumed {
            if report.name.starts_with("holds-") && held.insert(report.name.clone()) {
                report.readings.insert("holds".to_owned(), "yes".to_owned());
            }
        }
        reports.entry(host.name.clone()).or_insert(assumed);
    }
    reports
}
