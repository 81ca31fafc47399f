//! Probes whether other hosts reach this host's published ports. The local agent learns that from the other agents.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use net::probes::{LIMIT, ProbeResult, http};
use wire::Note;
use wire::reach::{Handicap, ReachReport};

/// Passes unless the agent reports that this host yields one of the choices. An agent that does not know or does not
/// reply is no evidence of an unreachable port, and has its own probe.
pub(super) fn here(agent: SocketAddr, choices: &[String], theirs: &BTreeMap<String, Vec<SocketAddr>>) -> ProbeResult {
    let report: ReachReport =
        http::body(agent, "/reach").and_then(|b| serde_json::from_str(&b).ok()).unwrap_or_default();
    let shut: Vec<_> = report.shut.iter().cloned().collect();
    let leads: Vec<_> = report.leads.iter().cloned().collect();
    let left = |choice: &String| {
        let outdated = report.outdated.get(choice).map(|generation| wire::reach::outdated(choice, *generation));
        outdated.or_else(|| {
            let (other, maintenance) = (report.yields.get(choice)?, report.maintenance.has(&report.host));
            let silent =
                |ports: &Vec<_>| net::probe_ports(&ports.iter().copied().collect(), LIMIT).values().any(|open| !open);
            (maintenance || !theirs.get(choice).is_some_and(silent))
                .then(|| wire::reach::yields(choice, other, maintenance, report.handicaps.get(choice)))
        })
    };
    // No other candidate is fit, so the host keeps serving.
    let stalls = choices.iter().find_map(|choice| match report.handicaps.get(choice)? {
        Handicap::Stalling(unit) => Some(Note::new("unit-stalling").with("unit", unit)),
        Handicap::ImpairedNetwork => None,
    });
    let seen =
        choices.iter().find_map(left).map_or(ProbeResult { note: stalls, ..ProbeResult::good() }, ProbeResult::bad);
    let readings = [("shut", shut), (wire::LEADS, leads)].into_iter().filter(|(_, names)| !names.is_empty());
    readings.fold(seen, |seen, (reading, names)| seen.reading(reading, names.join(" ")))
}
