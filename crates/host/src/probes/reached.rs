//! Whether others reach what this host publishes: asked of its agent, which hears it from the other agents.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use net::probes::{LIMIT, ProbeResult, http};
use wire::Note;
use wire::reach::{Handicap, ReachReport};

/// Well, unless the agent says that the host leaves one of the choices to another one. An agent that does not know, or does
/// not answer, is no sign of a closed door; it is looked at by itself.
pub(super) fn here(agent: SocketAddr, choices: &[String], theirs: &BTreeMap<String, Vec<SocketAddr>>) -> ProbeResult {
    let told: ReachReport = http::body(agent, "/reach").and_then(|b| serde_json::from_str(&b).ok()).unwrap_or_default();
    let shut: Vec<_> = told.shut.iter().cloned().collect();
    let leads: Vec<_> = told.leads.iter().cloned().collect();
    let left = |choice: &String| {
        let outdated = told.outdated.get(choice).map(|generation| wire::reach::outdated(choice, *generation));
        outdated.or_else(|| {
            let (other, maintenance) = (told.yields.get(choice)?, told.maintenance.has(&told.host));
            let silent =
                |ports: &Vec<_>| net::knock(&ports.iter().copied().collect(), LIMIT).values().any(|open| !open);
            (maintenance || !theirs.get(choice).is_some_and(silent))
                .then(|| wire::reach::yields(choice, other, maintenance, told.handicaps.get(choice)))
        })
    };
    // No other candidate is fit, so the host keeps serving.
    let stalls = choices.iter().find_map(|choice| match told.handicaps.get(choice)? {
        Handicap::Stalling(unit) => Some(Note::new("unit-stalling").with("unit", unit)),
        Handicap::ImpairedNetwork => None,
    });
    let seen =
        choices.iter().find_map(left).map_or(ProbeResult { note: stalls, ..ProbeResult::good() }, ProbeResult::bad);
    let readings = [("shut", shut), (wire::LEADS, leads)].into_iter().filter(|(_, names)| !names.is_empty());
    readings.fold(seen, |seen, (reading, names)| seen.reading(reading, names.join(" ")))
}
