//! Keeps a brick stopped while it stalls or its network is impaired. Every write waits for all connected bricks, so a
//! brick that responds slowly, or reconnects repeatedly, stalls the clients on all hosts.

use std::collections::BTreeSet;
use std::time::Duration;
use std::{fs, thread};

use host_system::json_file::{publish, read};
use host_system::stalls::{self, StallDetector};
use host_system::{Error, clock, history, network_quality, processes};
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::storage::{BRICK_DIR, BRICK_UNIT, WatcherConfig};

use super::{local_state, pending_heals};
use crate::read_config;

const MARKER: &str = "/run/quorate-brick/withdrawn.json";
const INTERVAL: Duration = Duration::from_secs(1);
/// The marker outlasts a slow response from the agents, but expires so that a stopped agent or watcher cannot keep the
/// brick down.
const MARKER_LIFETIME: Duration = Duration::from_secs(10);
/// How long a stalling brick reports its state to its peers before it stops, so that two bricks do not stop together.
const ANNOUNCEMENT_PERIOD: Duration = Duration::from_secs(6);

#[derive(Serialize, Deserialize)]
struct Marker {
    until: Duration,
    withdrawn: Option<Note>,
    stalling: bool,
}

fn marker() -> Option<Marker> {
    read::<Marker>(MARKER).filter(|marker| clock::now() < marker.until)
}

/// Why the brick must not start, while it is withdrawn.
pub(super) fn reason() -> Option<Note> {
    marker()?.withdrawn
}

pub(super) fn is_stalling() -> bool {
    marker().is_some_and(|marker| marker.stalling)
}

pub(super) fn watch() {
    let mut detector = StallDetector::default();
    loop {
        if let Err(error) = update(detector.update(stalls::suspension(BRICK_UNIT), clock::now())) {
            tracing::warn!(%error, "cannot withdraw the brick");
        }
        thread::sleep(INTERVAL);
    }
}

fn update(stalling_for: Option<Duration>) -> Result<(), Error> {
    let Ok(watch) = read_config(BRICK_DIR) else { return Ok(()) };
    let peers = || watch.peers().into_iter().filter_map(|position| watch.addresses.get(position).copied()).collect();
    let Some(report) = network_quality::own_link_report(&watch.host, peers) else { return Ok(()) };
    let impaired = report.own_impairment().map(|it| Note::new("brick-withdrawn").with_note("fault", &it.note()));
    if impaired.is_none() && stalling_for.is_none() {
        let _ = fs::remove_file(MARKER);
        return Ok(());
    }
    let stalled = (stalling_for >= Some(ANNOUNCEMENT_PERIOD)).then(|| Note::new("brick-withdrawn-stalling"));
    let withdrawn =
        impaired.or(stalled).filter(|_| is_dispensable(&watch, &report.bricks, &pending_heals::blamed(&watch)));
    let marker = Marker { until: clock::now() + MARKER_LIFETIME, withdrawn, stalling: stalling_for.is_some() };
    publish(MARKER, &marker)?;
    if let Some(reason) = marker.withdrawn.filter(|_| local_state::has_process()) {
        tracing::warn!(%reason, "stopping the brick");
        history::record_repair(Some("glusterfs"), reason);
        processes::kill(BRICK_UNIT);
    }
    Ok(())
}

/// Whether all other bricks of the set serve and have every write of this brick, and at least two of them store data.
fn is_dispensable(watch: &WatcherConfig, serving: &BTreeSet<String>, blamed: &BTreeSet<usize>) -> bool {
    let peers = watch.peers();
    peers.iter().filter(|position| !watch.arbiters.contains(position)).count() >= 2
        && peers.iter().all(|position| !blamed.contains(position))
        && watch.hosts(&peers).iter().all(|host| serving.contains(host))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_impaired_brick_is_stopped_only_if_two_complete_copies_remain() {
        for (case, bricks, arbiter, serving, blamed, expected) in [
            ("three replicas", "abc", None, "bc", None, true),
            ("another brick is down", "abc", None, "b", None, false),
            ("another brick lacks writes", "abc", None, "bc", Some(1), false),
            ("this is the arbiter", "bca", Some(2), "bc", None, true),
            ("one copy and the arbiter would remain", "abc", Some(2), "bc", None, false),
            ("two replicas", "ab", None, "b", None, false),
        ] {
            let watch = WatcherConfig {
                host: "a".to_owned(),
                bricks: bricks.chars().map(String::from).collect(),
                sets: vec![],
                directory: "/srv".into(),
                every_ms: 1000,
                addresses: vec![],
                arbiters: Vec::from_iter(arbiter),
            };
            let serving = serving.chars().map(String::from).collect();
            assert_eq!(is_dispensable(&watch, &serving, &BTreeSet::from_iter(blamed)), expected, "{case}");
        }
    }
}
