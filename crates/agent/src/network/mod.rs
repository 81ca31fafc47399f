//! Measures packet loss, MTU black holes and flapping on the cluster network, and identifies the impaired host.
//!
//! The probes go to the peers' agent port, and their kernels answer them. They therefore need no additional firewall rule,
//! work with agents of any release, and do not depend on how busy a process is. [`path`] classifies the results, and
//! [`attribution`] combines them with the peers' reports.

mod attribution;
mod path;
pub(crate) mod state;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use components::agent_config::Config;
use host_storage::glusterfs::healing::STALLING;
use host_system::{clock, network_quality};
use wire::ProbeReport;
use wire::network::{BRICK, NetworkReport, PROBE};

use self::attribution::ImpairmentMarks;
use self::path::ROUND_INTERVAL;
use self::state::{MAX_FITNESS_AGE, Network};
use crate::board::{Board, ProbeRound};
use crate::{Error, worker};

const EXCHANGE_INTERVAL: Duration = Duration::from_secs(1);
const MAX_MEASUREMENT_AGE: Duration = Duration::from_secs(3);

/// Starts the measurements, unless no peers are configured.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    if config.network_peers.is_empty() {
        return Ok(());
    }
    // One thread per peer, so that a faulty path does not delay the others.
    for (peer, agent) in config.network_peers.clone() {
        let board = Arc::clone(board);
        worker::start("network-peer", move || repeat(EXCHANGE_INTERVAL, || poll_peer(&peer, agent, &board.network)))?;
    }
    let (config, board, mut marks) = (Arc::clone(config), Arc::clone(board), ImpairmentMarks::default());
    worker::start("network", move || {
        repeat(ROUND_INTERVAL, || {
            measure(&config, &board.network);
            update_report(&config, &board, &mut marks);
            publish(&config, &board);
        });
    })
}

fn repeat(interval: Duration, mut work: impl FnMut()) {
    loop {
        let started = Instant::now();
        work();
        std::thread::sleep(interval.saturating_sub(started.elapsed()));
    }
}

fn poll_peer(peer: &str, agent: SocketAddr, network: &Network) {
    let fetch = || network_quality::reported_by(agent).filter(|report| report.host == peer);
    if let Some(report) = fetch().or_else(fetch) {
        network.lock().received.insert(peer.to_owned(), (report, clock::now()));
    }
    if let Ok(dropped) = network_quality::drops_full_segment(agent) {
        network.lock().path(peer).record_segment(dropped);
    }
}

fn measure(config: &Config, network: &Network) {
    let probes = |(peer, agent): (&String, &SocketAddr)| vec![*agent; network.lock().path(peer).probe_count()];
    let targets: Vec<_> = config.network_peers.iter().flat_map(probes).collect();
    // An error means a lack of local resources, not a network fault.
    let Ok(results) = net::handshakes(&targets, ROUND_INTERVAL) else { return };
    for (peer, agent) in &config.network_peers {
        let peer_results =
            targets.iter().zip(&results).filter(|(target, _)| *target == agent).map(|(_, result)| *result);
        network.lock().path(peer).record_round(&peer_results.collect::<Vec<_>>());
    }
}

fn update_report(config: &Config, board: &Board, marks: &mut ImpairmentMarks) {
    let mut fit: BTreeSet<String> = board.reach_report().map(|report| report.fit).unwrap_or_default();
    let serves = |report: &ProbeReport| report.ok && report.note.as_ref().is_none_or(|note| note.code != STALLING);
    let brick_serves =
        board.reports("others", MAX_FITNESS_AGE).iter().any(|report| report.name == BRICK && serves(report));
    fit.extend(brick_serves.then(|| BRICK.to_owned()));
    let (mut state, now) = (board.network.lock(), clock::now());
    let paths = state.paths.iter().map(|(peer, path)| (peer.clone(), path.state())).collect();
    let mut own = NetworkReport { host: config.host.clone(), paths, fit, ..NetworkReport::default() };
    own.impaired = marks.update(&own, &state.reports(MAX_MEASUREMENT_AGE).collect::<Vec<_>>(), now);
    if !own.impaired.keys().eq(state.own_report.impaired.keys()) {
        tracing::warn!(impaired = ?own.impaired, "the set of hosts with an impaired network changed");
    }
    let is_unreported = |host: &&String| {
        let has_report = state.reports(MAX_FITNESS_AGE).any(|report| report.host == **host);
        // A host that is powered off stays marked, so its path must be checked too.
        !has_report && state.paths.get(*host).is_some_and(|path| path.state().impairment().is_some())
    };
    own.unreported = own.impaired.keys().filter(is_unreported).cloned().collect();
    state.own_report = own;
    state.own_report.bricks = state.fit_peers(BRICK).into_iter().collect();
    let reached = 1 + state.paths.values().filter(|path| !path.is_unreachable()).count();
    state.majority_since = (2 * reached > 1 + state.paths.len()).then(|| state.majority_since.unwrap_or(now));
}

fn publish(config: &Config, board: &Board) {
    let own = board.network.report();
    let impaired = own.impaired.keys().filter_map(|host| config.network_peers.get(host));
    board.network.etcd_endpoints().avoid(impaired.map(SocketAddr::ip).collect());
    let note = own.warning();
    let report = ProbeReport {
        component: "agent".to_owned(),
        name: PROBE.to_owned(),
        ok: true,
        note: note.clone(),
        readings: BTreeMap::new(),
        took_ms: 0,
    };
    let gauges = [("quorate_network_impaired", u64::from(own.own_impairment().is_some()))].into();
    board.publish(PROBE, ProbeRound { ok: note.is_none(), note, reports: vec![report], gauges, expires_at: None });
}
