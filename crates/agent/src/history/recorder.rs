//! The history recorder: polls all agents, and derives a view of the cluster's health from their probe snapshots.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use components::history::{Config, recorders};
use history::protocol::{Revision, hosts_digest};
use history::record::{Assessment, Contact, Evidence, Observer, Round, assess_started, client_probes};
use host_system::{clock, json_file, progress};
use model::HostName;
use tokio::task::JoinSet;
use wire::AGENT_PORT;
use wire::history::{Event, HostState, RECORDER_CONFIGURATION};

use super::shared::{ConnectionState, Peer, Shared, uptime_ms};
use super::store::StoreHandle;
use super::{TICK_INTERVAL, peers, sync};
use crate::board::Board;

/// How long the last snapshot of a restarting agent remains in use.
const RESTART_GRACE_MS: i64 = 10_000;
/// A recorder polls at most about a hundred hosts per second.
const INTERVAL_PER_HOST: Duration = Duration::from_millis(10);
const MAX_INTERVAL: Duration = Duration::from_secs(20);

pub struct Recorder<'a> {
    host: &'a str,
    shared: &'a Shared,
    store: &'a StoreHandle,
    board: &'a Arc<Board>,
    /// `None` on a host that is not a recorder.
    config: Option<Config>,
    config_modified_at: Option<SystemTime>,
    tasks: JoinSet<()>,
    /// The latest assessment with its inputs. Evaluating the rules costs more than everything else here.
    cached_assessment: Option<(Inputs, Assessment)>,
}

/// The snapshots' fingerprints, the agentless hosts, the client probes' results, and whether a change is being applied.
type Inputs = (BTreeMap<String, u64>, BTreeSet<HostName>, Vec<bool>, bool);

impl<'a> Recorder<'a> {
    pub fn new(host: &'a str, shared: &'a Shared, store: &'a StoreHandle, board: &'a Arc<Board>) -> Self {
        Self {
            host,
            shared,
            store,
            board,
            config: None,
            config_modified_at: None,
            tasks: JoinSet::new(),
            cached_assessment: None,
        }
    }

    /// Reloads the configuration if it has changed, and sets the cluster clock to the median of the hosts' clocks.
    pub fn update(&mut self) {
        let modified = std::fs::metadata(RECORDER_CONFIGURATION).and_then(|file| file.modified()).ok();
        if std::mem::replace(&mut self.config_modified_at, modified) != modified {
            self.configure(json_file::read(RECORDER_CONFIGURATION));
        }
        let Some(Config { cluster, .. }) = &self.config else { return };
        let mut state = self.shared.lock();
        state.clock.vote(self.host, clock::now_ms(), uptime_ms());
        let earlier = recorders(cluster).into_iter().take_while(|host| host.name.as_str() != self.host);
        let arbiter = earlier.filter_map(|host| state.peers.get(host.name.as_str())?.time).next();
        let hosts: Vec<&str> = cluster.hosts.iter().map(|host| host.name.as_str()).collect();
        let settled = state.clock.sync_to_median(&hosts, arbiter);
        state.clock_checked |= settled;
    }

    fn configure(&mut self, config: Option<Config>) {
        (self.config, self.tasks, self.cached_assessment) = (config, JoinSet::new(), None);
        let mut state = self.shared.lock();
        state.is_recorder = self.config.is_some();
        state.applied_revision =
            self.config.as_ref().map(|it| Revision { generation: it.generation, hosts: hosts_digest(&it.cluster) });
        let Some(Config { cluster, .. }) = &self.config else { return state.peers.clear() };
        net::open_files::raise_limit();
        let others = cluster.hosts.iter().filter(|host| host.name.as_str() != self.host);
        let others: Vec<_> =
            others.map(|host| (host.name.to_string(), SocketAddr::new(host.address, AGENT_PORT))).collect();
        let interval =
            (INTERVAL_PER_HOST * u32::try_from(others.len()).unwrap_or(u32::MAX)).clamp(TICK_INTERVAL, MAX_INTERVAL);
        let mut before = std::mem::take(&mut state.peers);
        for (name, address) in &others {
            state.peers.insert(name.clone(), before.remove(name).unwrap_or_default());
            let board = Arc::clone(self.board);
            self.tasks.spawn(peers::poll_agent(self.shared.clone(), board, name.clone(), *address, interval));
        }
        let probes = client_probes(cluster, self.host);
        state.client_reports.retain(|name, _| probes.iter().any(|probe| probe.name == *name));
        for probe in probes {
            self.tasks.spawn(peers::probe_endpoint(self.shared.clone(), probe));
        }
        self.tasks.spawn(sync::run(self.shared.clone(), self.store.clone(), others));
    }

    /// Returns the view changes. If the evidence is insufficient, there are none, and the period is marked as
    /// unobserved.
    pub fn observe(&mut self, observer: &mut Observer, uptime_ms: i64) -> Vec<(i64, Event)> {
        let Some(config) = &self.config else { return vec![] };
        let changing = progress::generation() < Some(config.generation) || progress::unfinished_run_age().is_some();
        let state = self.shared.lock();
        if are_control_agents_stopped(&config.cluster, &state.peers) {
            return vec![];
        }
        let own_contact = Contact { state: HostState::Reachable, unresponsive_since_ms: None };
        let mut contacts = BTreeMap::from([(self.host.to_owned(), own_contact)]);
        let mut current: BTreeMap<&str, _> =
            state.own_snapshot.iter().map(|own_contact| (self.host, own_contact)).collect();
        let mut agentless = BTreeSet::new();
        for (name, peer) in &state.peers {
            let Some(host_state) = classify(peer, uptime_ms, changing) else { return vec![] };
            if host_state == HostState::Unresponsive && peer.connection != Some(ConnectionState::Hung) {
                agentless.insert(HostName::from(name.as_str()));
            }
            let silent_since_ms = peer.unresponsive_since_ms.map(|since_ms| state.clock.time_at(since_ms));
            contacts.insert(name.clone(), Contact { state: host_state, unresponsive_since_ms: silent_since_ms });
            current.extend(
                peer.snapshot.as_ref().filter(|_| host_state == HostState::Reachable).map(|it| (name.as_str(), it)),
            );
        }
        let fingerprints = current.iter().map(|(name, (fingerprint, _))| ((*name).to_owned(), *fingerprint)).collect();
        let inputs: Inputs = (
            fingerprints,
            agentless.clone(),
            state.client_reports.values().map(|report| report.ok).collect(),
            changing,
        );
        self.cached_assessment.take_if(|(before, _)| *before != inputs);
        let (_, assessment) = self.cached_assessment.get_or_insert_with(|| {
            let snapshots = current.iter().map(|(name, (_, snapshot))| (HostName::from(*name), Arc::clone(snapshot)));
            let as_client: Vec<_> = state.client_reports.values().cloned().collect();
            let evidence =
                Evidence { snapshots: &snapshots.collect(), agentless: &agentless, client_reports: &as_client };
            let previous = config.previous.as_ref().filter(|_| changing);
            (inputs, assess_started(&config.cluster, previous, evidence, &observer.memory))
        });
        let age = self.config_modified_at.and_then(|modified| modified.elapsed().ok()).unwrap_or_default();
        let now_ms = state.clock.time_at(uptime_ms);
        let configured_ms = now_ms - i64::try_from(age.as_millis()).unwrap_or_default();
        let maintenance = self.board.maintenance().hosts.into_iter().filter(|it| it.quiet).map(|it| it.host).collect();
        let round =
            Round { now_ms, contacts: &contacts, assessment, maintenance, is_applying: changing, configured_ms };
        observer.inherit_hosts(
            config.previous.iter().flat_map(|previous| &previous.hosts).map(|host| host.name.to_string()),
        );
        observer.observe(&round).into_iter().map(|(at_ms, view)| (at_ms, Event::View(Box::new(view)))).collect()
    }
}

/// If all their agents are stopped, a recorder cannot determine whether the control hosts still serve clients.
fn are_control_agents_stopped(cluster: &model::Cluster, peers: &BTreeMap<String, Peer>) -> bool {
    let control = cluster.hosts.iter().filter(|host| host.roles.contains(&model::Role::Control));
    let connections = control.map(|host| peers.get(host.name.as_str()).and_then(|peer| peer.connection));
    connections.map(|connection| connection == Some(ConnectionState::NoAgent)).reduce(|a, b| a && b) == Some(true)
}

/// The state of a peer's host; `None` if it may be healthy, but there is no snapshot of it.
fn classify(peer: &Peer, uptime_ms: i64, changing: bool) -> Option<HostState> {
    let restarting = peer.unresponsive_since_ms.is_some_and(|since_ms| uptime_ms - since_ms < RESTART_GRACE_MS);
    match peer.connection? {
        ConnectionState::Established => Some(HostState::Reachable),
        ConnectionState::Unreachable => Some(HostState::Unreachable),
        ConnectionState::Incompatible if changing => None,
        _ if restarting => peer.snapshot.as_ref().map(|_| HostState::Reachable),
        _ => Some(HostState::Unresponsive),
    }
}

#[cfg(test)]
mod tests {
    use super::ConnectionState::{Established, NoAgent, Unreachable};
    use super::*;

    #[test]
    fn recording_is_suspended_only_if_all_control_agents_are_stopped() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        for (case, connections, expected) in [
            ("all are stopped", &[NoAgent, NoAgent, NoAgent][..], true),
            ("one runs", &[NoAgent, NoAgent, Established], false),
            ("one host is lost", &[NoAgent, NoAgent, Unreachable], false),
            ("a power failure", &[Unreachable, Unreachable, Unreachable], false),
            ("the recorder is the third control host", &[NoAgent, NoAgent], false),
        ] {
            let peers = connections.iter().map(|it| Peer { connection: Some(*it), ..Peer::default() });
            let peers = cluster.hosts.iter().map(|host| host.name.to_string()).zip(peers).collect();
            assert_eq!(are_control_agents_stopped(&cluster, &peers), expected, "{case}");
        }
    }
}
