//! The state that the tasks of the history thread share.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use history::protocol::Revision;
use history::record::{ClusterClock, Snapshot};
use host_system::clock;
use wire::ProbeReport;
use wire::history::Digest;

pub fn uptime_ms() -> i64 {
    millis(clock::now())
}

pub fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}

#[derive(Clone)]
pub struct Shared(Arc<Mutex<State>>);

/// All times are uptimes, unless stated otherwise.
pub struct State {
    pub clock: ClusterClock,
    /// Whether the clock has ever been compared with other hosts' clocks. Until then nothing is recorded.
    pub clock_checked: bool,
    /// Whether this host polls all agents to record the cluster's history.
    pub is_recorder: bool,
    /// The revision of the recorder's configuration; `None` unless this host is a recorder.
    pub applied_revision: Option<Revision>,
    /// This host's snapshot with its fingerprint; `None` while the agent is starting.
    pub own_snapshot: Option<(u64, Arc<Snapshot>)>,
    pub peers: BTreeMap<String, Peer>,
    /// The latest results of the client probes, by name.
    pub client_reports: BTreeMap<String, ProbeReport>,
    /// When a snapshot or the reachability of a host last changed.
    pub last_change_ms: i64,
    /// The cluster time until which this recorder's latest view is valid.
    pub observed_until_ms: Option<i64>,
}

/// A recorder's latest information about another agent.
#[derive(Default)]
pub struct Peer {
    pub snapshot: Option<(u64, Arc<Snapshot>)>,
    /// `None` until the first attempt has ended.
    pub connection: Option<ConnectionState>,
    pub unresponsive_since_ms: Option<i64>,
    /// The peer's cluster time, and the local uptime at which it was read.
    pub time: Option<(i64, i64)>,
    pub log_digest: Digest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConnectionState {
    Established,
    /// The host refuses or closes connections, or its agent has no snapshot yet.
    NoAgent,
    /// The kernel accepts connections, but there is no reply: the agent hangs, or the whole host is paused.
    Hung,
    /// The handshake fails, as it does with an agent of an earlier release.
    Incompatible,
    Unreachable,
}

impl Shared {
    pub fn new(saved_correction_ms: Option<i64>) -> Self {
        let clock = ClusterClock::new(clock::now_ms().saturating_add(saved_correction_ms.unwrap_or(0)), uptime_ms());
        Self(Arc::new(Mutex::new(State {
            clock,
            clock_checked: saved_correction_ms.is_some(),
            is_recorder: false,
            applied_revision: None,
            own_snapshot: None,
            peers: BTreeMap::new(),
            client_reports: BTreeMap::new(),
            last_change_ms: uptime_ms(),
            observed_until_ms: None,
        })))
    }

    pub fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    pub fn time_at(&self, uptime_ms: i64) -> Option<i64> {
        self.clock_checked.then(|| self.clock.time_at(uptime_ms))
    }

    pub fn publish(&mut self, snapshot: Snapshot) -> Arc<Snapshot> {
        let (fingerprint, snapshot) = (snapshot.fingerprint(), Arc::new(snapshot));
        if self
            .own_snapshot
            .replace((fingerprint, Arc::clone(&snapshot)))
            .is_none_or(|(before, _)| before != fingerprint)
        {
            self.last_change_ms = uptime_ms();
        }
        snapshot
    }
}
