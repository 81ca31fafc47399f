//! Probes whether other hosts reach this host's published ports. The local agent learns that from the other agents.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use net::probes::{PROBE_TIMEOUT, ProbeResult, http};
use wire::reachability::{Degradation, ReachReport};
use wire::{Note, reading};

/// Passes unless the agent reports that this host leaves one of these virtual IP elections to another host. Missing
/// data or an unresponsive agent does not prove that a port is unreachable, and the agent has its own probe.
pub(super) fn probe(
    agent: SocketAddr,
    elections: &[String],
    peer_addresses: &BTreeMap<String, Vec<SocketAddr>>,
) -> ProbeResult {
    let report: ReachReport =
        http::body(agent, "/reach").and_then(|b| serde_json::from_str(&b).ok()).unwrap_or_default();
    let blocked: Vec<_> = report.shut.iter().cloned().collect();
    let leads: Vec<_> = report.leads.iter().cloned().collect();
    let failure = |election: &String| {
        let outdated =
            report.outdated.get(election).map(|generation| wire::reachability::outdated_note(election, *generation));
        outdated.or_else(|| {
            let (other, maintenance) = (report.yields.get(election)?, report.maintenance.has(&report.host));
            let has_closed_port = |ports: &Vec<_>| {
                net::probe_ports(&ports.iter().copied().collect(), PROBE_TIMEOUT).values().any(|open| !open)
            };
            (maintenance || !peer_addresses.get(election).is_some_and(has_closed_port))
                .then(|| wire::reachability::yield_note(election, other, maintenance, report.handicaps.get(election)))
        })
    };
    // A stalling unit is only a warning here: no other candidate is eligible, so the host keeps serving.
    let stalls = elections.iter().find_map(|election| match report.handicaps.get(election)? {
        Degradation::Stalling(unit) => Some(Note::new("unit-stalling").with("unit", unit)),
        Degradation::ImpairedNetwork => None,
    });
    let seen = elections
        .iter()
        .find_map(failure)
        .map_or(ProbeResult { note: stalls, ..ProbeResult::passed() }, ProbeResult::failed);
    let readings =
        [(reading::BLOCKED_PROBES, blocked), (wire::LEADS, leads)].into_iter().filter(|(_, names)| !names.is_empty());
    readings.fold(seen, |seen, (reading, names)| seen.with_reading(reading, names.join(" ")))
}
