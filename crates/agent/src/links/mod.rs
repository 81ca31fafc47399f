//! Monitors the network links of a host that has service networks.
//!
//! Twice a second the agent probes a few peers on each link. If none answers on one link, it fetches their reports over
//! another, and [`judge`] decides whose link is at fault. A host does not hold a virtual IP while a link that it needs is down.

mod judge;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use components::agent_config::Config;
use host_system::{clock, link};
use wire::Note;
use wire::link::{LinkState, MonitoredLink};

use self::judge::Tracker;
use crate::board::Board;
use crate::{Error, worker};

const ROUND: Duration = Duration::from_millis(500);
/// For all probes of a round, which run in parallel.
const PROBE_LIMIT: Duration = Duration::from_millis(400);
/// An older report is no evidence for other hosts.
const STALE: Duration = Duration::from_secs(4);

/// The results of the last round, for the agent's other threads.
#[derive(Default)]
pub(crate) struct Links {
    latest: RwLock<Round>,
    successors: RwLock<Vec<String>>,
}

#[derive(Default)]
struct Round {
    /// Each link, with the virtual IPs that need it.
    states: Vec<(LinkState, BTreeSet<IpAddr>)>,
    at: Duration,
}

impl Links {
    pub(crate) fn report(&self) -> Option<Vec<LinkState>> {
        let round = self.latest.read().unwrap_or_else(PoisonError::into_inner);
        let is_recent = !round.states.is_empty() && clock::now().saturating_sub(round.at) <= STALE;
        is_recent.then(|| round.states.iter().map(|(state, _)| state.clone()).collect())
    }

    /// Why this host must not hold a virtual IP, if a link is the reason.
    pub(crate) fn failure_for(&self, vip: IpAddr) -> Option<Note> {
        self.needed_by(vip).into_iter().find_map(|state| Some(state.failure?.note(state.address)))
    }

    /// Whether this host reaches no peer on the service network of an address. Its failed probes then prove nothing about
    /// the holder.
    pub(crate) fn is_cut_off_from(&self, vip: IpAddr) -> bool {
        self.needed_by(vip).iter().any(|state| state.network.is_some() && state.reaches.is_empty())
    }

    /// The hosts that could take over from a primary whose link is down; empty while it is up.
    pub(crate) fn successors(&self) -> Vec<String> {
        self.successors.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(crate) fn set_successors(&self, hosts: Vec<String>) {
        *self.successors.write().unwrap_or_else(PoisonError::into_inner) = hosts;
    }

    fn needed_by(&self, vip: IpAddr) -> Vec<LinkState> {
        let round = self.latest.read().unwrap_or_else(PoisonError::into_inner);
        round.states.iter().filter(|(_, vips)| vips.contains(&vip)).map(|(state, _)| state.clone()).collect()
    }
}

/// Starts monitoring, if this host has service networks.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    if config.links.is_empty() {
        return Ok(());
    }
    let (config, board) = (Arc::clone(config), Arc::clone(board));
    worker::start("links", move || {
        let mut trackers = vec![Tracker::default(); config.links.len()];
        loop {
            let begun = Instant::now();
            let states = round(&config, &mut trackers);
            *board.links.latest.write().unwrap_or_else(PoisonError::into_inner) = Round { states, at: clock::now() };
            std::thread::sleep(ROUND.saturating_sub(begun.elapsed()));
        }
    })
}

fn round(config: &Config, trackers: &mut [Tracker]) -> Vec<(LinkState, BTreeSet<IpAddr>)> {
    let agent = |address: &IpAddr| SocketAddr::new(*address, config.listen.port());
    let peers = || config.links.iter().flat_map(|link| &link.peers);
    let open = net::probe_ports(&peers().map(|(_, address)| agent(address)).collect(), PROBE_LIMIT);
    let answers = |(_, address): &(&String, &IpAddr)| open.get(&agent(address)) == Some(&true);
    let observe = |monitored: &MonitoredLink| LinkState {
        reaches: monitored.peers.iter().filter(answers).map(|(host, _)| host.clone()).collect(),
        ..LinkState::of_carrier(monitored.network.clone(), monitored.address, link::has_carrier(monitored.address))
    };
    let observed: Vec<_> = config.links.iter().map(observe).collect();
    let mut reported = Vec::new();
    if observed.iter().any(|state| !state.carrier || state.reaches.is_empty()) {
        let reachable: BTreeMap<_, _> = peers().filter(answers).collect();
        reported.extend(reachable.into_values().filter_map(|address| link::reported_by(agent(address))).flatten());
    }
    let judged = |((monitored, tracker), observed): ((&MonitoredLink, &mut Tracker), LinkState)| {
        let before = tracker.failure();
        let state = tracker.update(&config.host, observed, &reported, clock::now());
        if state.failure != before {
            tracing::warn!(address = %state.address, failure = ?state.failure, "the state of a network link changed");
        }
        (state, monitored.virtual_ips.clone())
    };
    config.links.iter().zip(trackers).zip(observed).map(judged).collect()
}
