//! Monitors the network links of a host that serves clients on separate networks (service networks).
//!
//! Twice a second the agent probes a few peers on each link. If no peer responds on one link, it fetches their reports
//! over another link, and [`tracker`] decides whose link is at fault. A host releases a virtual IP while a link that
//! the address needs is down.

pub(crate) mod state;
mod tracker;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use components::agent_config::Config;
use host_system::{clock, link};
use wire::link::{LinkState, MonitoredLink};

use self::tracker::Tracker;
use crate::board::Board;
use crate::{Error, worker};

const ROUND_INTERVAL: Duration = Duration::from_millis(500);
/// Shared by all probes of a round, which run in parallel.
const PROBE_TIMEOUT: Duration = Duration::from_millis(400);

/// Starts monitoring, if this host has service networks.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    if config.links.is_empty() {
        return Ok(());
    }
    let (config, board) = (Arc::clone(config), Arc::clone(board));
    worker::start("links", move || {
        let mut trackers = vec![Tracker::default(); config.links.len()];
        loop {
            let started = Instant::now();
            board.links.publish(probe_links(&config, &mut trackers));
            std::thread::sleep(ROUND_INTERVAL.saturating_sub(started.elapsed()));
        }
    })
}

fn probe_links(config: &Config, trackers: &mut [Tracker]) -> Vec<(LinkState, BTreeSet<IpAddr>)> {
    let agent = |address: &IpAddr| SocketAddr::new(*address, config.listen.port());
    let peers = || config.links.iter().flat_map(|link| &link.peers);
    let open = net::probe_ports(&peers().map(|(_, address)| agent(address)).collect(), PROBE_TIMEOUT);
    let responds = |(_, address): &(&String, &IpAddr)| open.get(&agent(address)) == Some(&true);
    let observe = |monitored: &MonitoredLink| LinkState {
        reaches: monitored.peers.iter().filter(responds).map(|(host, _)| host.clone()).collect(),
        ..LinkState::from_carrier(monitored.network.clone(), monitored.address, link::has_carrier(monitored.address))
    };
    let observed: Vec<_> = config.links.iter().map(observe).collect();
    let mut reported = Vec::new();
    if observed.iter().any(|state| !state.carrier || state.reaches.is_empty()) {
        let reachable: BTreeMap<_, _> = peers().filter(responds).collect();
        reported.extend(reachable.into_values().filter_map(|address| link::reported_by(agent(address))).flatten());
    }
    let evaluate = |((monitored, tracker), observed): ((&MonitoredLink, &mut Tracker), LinkState)| {
        let before = tracker.failure();
        let state = tracker.update(&config.host, observed, &reported, clock::now());
        if state.failure != before {
            tracing::warn!(address = %state.address, failure = ?state.failure, "the state of a network link changed");
        }
        (state, monitored.virtual_ips.clone())
    };
    config.links.iter().zip(trackers).zip(observed).map(evaluate).collect()
}
