//! Selects the host that runs a singleton service, with a lease in etcd and fencing at the GlusterFS bricks. No I/O.
//!
//! The holder stops its server before its lease can expire. A frozen host cannot, so safety does not rely on that.
//! Along with the lease, a host writes a key that does not expire, and only that host removes the key, after its server
//! has exited. Bricks reject every host that has such a key but no lease. The next holder starts when the bricks that
//! have not confirmed this cannot form a write quorum.

mod records;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use wire::singleton::ReplicaSet;

pub use records::{Holder, Key, Records, RunningServer};

/// The TTL of the lease in etcd.
pub const LEASE_TTL: Duration = Duration::from_secs(8);
/// How long the holder relies on the lease, from when it sent the request.
const LEASE_VALIDITY: Duration = Duration::from_secs(6);
/// How long a server may fail its check, or its host lack storage. Exceeds the write pause after the loss of a brick.
const UNHEALTHY_TIMEOUT: Duration = Duration::from_secs(20);
/// After a failure, this host lets the others claim first. The delay doubles with each additional failure.
const INITIAL_BACKOFF: Duration = Duration::from_secs(3);
const BACKOFF_LIMIT: Duration = Duration::from_secs(60);
/// How long a host in maintenance leaves a free lease to the others.
const LAST_RESORT_DELAY: Duration = Duration::from_secs(5);
/// How long a host counts as a standby while no host serves. Longer than a failover.
const NO_SERVER_TIMEOUT: Duration = Duration::from_secs(30);
/// How long etcd may be unreachable before that is reported. Longer than an etcd election.
const ETCD_TIMEOUT: Duration = Duration::from_secs(4);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcquiredLease {
    pub lease: u64,
    /// The revision of the lease key.
    pub revision: u64,
    /// The deadline, on this host's clock.
    pub until: Duration,
}

/// The service's unit on this host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServerState {
    /// No process is running or starting.
    Stopped,
    Starting,
    /// It is stopping, or fails its check.
    Unhealthy,
    Healthy,
}

/// Why the lease controller's own unit is stopping.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControllerStop {
    /// The next controller keeps the lease, so that a new version is tried on a host where it can be rolled back.
    Restart,
    Stop,
}

/// The observations of one probe round.
#[derive(Clone, Copy, Debug)]
pub struct ControllerFacts<'a> {
    pub now: Duration,
    /// `None` if etcd did not answer.
    pub records: Option<&'a Records>,
    pub sets: &'a [ReplicaSet],
    pub server: ServerState,
    /// A shared file can be written here.
    pub is_storage_writable: bool,
    pub maintenance: bool,
    /// Clients cannot reach the virtual IP on this host, but could on another one.
    pub isolated: bool,
    pub stop_reason: Option<ControllerStop>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControllerAction {
    /// Put [`Key::Lease`] and [`Key::Running`] if the lease key is absent, then call [`LeaseController::on_claimed`].
    Claim,
    Start,
    /// Put [`Key::Serving`].
    PublishServing,
    Stop,
    Kill,
    /// Remove this host's keys, if they are unchanged since they were read.
    Release,
    Exit,
}

/// The status that a lease controller reports for its host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Activity {
    /// `holder` has the lease, and `serves` is whether its service is healthy.
    Standby {
        holder: Option<String>,
        serves: bool,
    },
    /// No host has served for a long time, so this host does not count as a standby.
    Nowhere,
    NoEtcd,
    /// The controller is backing off after a failure of its server.
    Rests,
    /// The controller has the lease, and waits for these bricks to confirm the fencing.
    Fencing(Vec<String>),
    /// Its server is starting or stopping.
    Changes,
    Serves,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Fencing,
    /// systemd enforces the start timeout.
    Starting,
    Serving,
    Stopping {
        since: Duration,
        failed: bool,
    },
}

/// The state machine of one host's lease controller.
#[derive(Clone, Debug)]
pub struct LeaseController {
    host: String,
    /// How long its server may take to stop.
    stop_timeout: Duration,
    lease: Option<(AcquiredLease, Phase)>,
    /// When the server and storage were last healthy, or the lease was acquired.
    healthy_at: Duration,
    /// When the controller last saw a reply from etcd, a lease holder, and a serving host.
    etcd_seen_at: Duration,
    holder_seen_at: Duration,
    server_seen_at: Duration,
    backoff_until: Duration,
    backoff: Duration,
    /// This host acquired the lease during maintenance, because no other host did.
    last_resort: bool,
    activity: Activity,
}

impl LeaseController {
    /// `term`: the lease that the previous controller held during this boot.
    pub fn new(host: &str, stop_timeout: Duration, term: Option<AcquiredLease>, now: Duration) -> Self {
        Self {
            host: host.to_owned(),
            stop_timeout,
            lease: term.map(|term| (term, Phase::Fencing)),
            healthy_at: now,
            etcd_seen_at: now,
            holder_seen_at: now,
            server_seen_at: now,
            backoff_until: Duration::ZERO,
            backoff: INITIAL_BACKOFF,
            last_resort: false,
            activity: Activity::Standby { holder: None, serves: false },
        }
    }

    pub fn lease(&self) -> Option<AcquiredLease> {
        self.lease.map(|(term, _)| term)
    }

    /// The deadline until which this host may run the server and hold its virtual IP.
    pub fn run_deadline(&self) -> Option<Duration> {
        self.lease.filter(|(_, phase)| *phase != Phase::Fencing).map(|(term, _)| term.until)
    }

    pub fn activity(&self) -> &Activity {
        &self.activity
    }

    /// Records an acquired lease. `requested_at` is a time before the lease was requested.
    pub fn on_claimed(&mut self, lease: u64, revision: u64, requested_at: Duration) {
        self.lease = Some((AcquiredLease { lease, revision, until: requested_at + LEASE_VALIDITY }, Phase::Fencing));
        self.healthy_at = requested_at;
    }

    /// Call this only if etcd has renewed the lease and then answered a read, because an isolated etcd leader keeps
    /// renewing leases for a while.
    pub fn on_renewed(&mut self, requested_at: Duration) {
        if let Some((term, _)) = &mut self.lease {
            term.until = requested_at + LEASE_VALIDITY;
        }
    }

    pub fn step(&mut self, facts: ControllerFacts<'_>) -> Option<ControllerAction> {
        let ControllerFacts { now, records, .. } = facts;
        if let Some(records) = records {
            self.etcd_seen_at = now;
            self.holder_seen_at = if records.holder.is_some() { now } else { self.holder_seen_at };
            self.server_seen_at = if records.is_serving { now } else { self.server_seen_at };
        }
        self.last_resort &= facts.maintenance;
        let is_valid = |term: &AcquiredLease| {
            let is_same_term = |records: &Records| records.holder.as_ref().is_some_and(|h| h.revision == term.revision);
            now < term.until && records.is_none_or(is_same_term)
        };
        self.lease = self.lease.filter(|(term, _)| is_valid(term));
        let action = match self.lease {
            Some((term, phase)) => {
                let (phase, action) = self.step_as_holder(phase, facts);
                self.lease = phase.map(|phase| (term, phase));
                action
            }
            None => self.step_as_standby(facts),
        };
        self.activity = self.current_activity(facts);
        action
    }

    /// The next phase and action. The phase is `None` if the lease is released.
    fn step_as_holder(
        &mut self,
        phase: Phase,
        facts: ControllerFacts<'_>,
    ) -> (Option<Phase>, Option<ControllerAction>) {
        let ControllerFacts { now, server, .. } = facts;
        if facts.is_storage_writable && (phase != Phase::Serving || server == ServerState::Healthy) {
            self.healthy_at = now;
        }
        let failed = now.saturating_sub(self.healthy_at) >= UNHEALTHY_TIMEOUT;
        let must_hand_over = facts.stop_reason.is_some() || facts.isolated || (facts.maintenance && !self.last_resort);
        let fenced = facts.records.is_some_and(|records| records.awaited_bricks(facts.sets).is_empty());
        match (phase, server) {
            (Phase::Stopping { .. }, ServerState::Stopped) if facts.stop_reason == Some(ControllerStop::Restart) => {
                (Some(phase), Some(ControllerAction::Exit))
            }
            (Phase::Stopping { failed, .. }, ServerState::Stopped) => self.release_lease(now, failed),
            (Phase::Stopping { since, .. }, _) => {
                (Some(phase), (now >= since + self.stop_timeout).then_some(ControllerAction::Kill))
            }
            (Phase::Fencing, ServerState::Starting | ServerState::Unhealthy | ServerState::Healthy) => {
                (Some(phase), Some(ControllerAction::Kill))
            }
            _ if failed || must_hand_over => {
                (Some(Phase::Stopping { since: now, failed }), Some(ControllerAction::Stop))
            }
            (Phase::Fencing, _) if fenced && facts.is_storage_writable => {
                (Some(Phase::Starting), Some(ControllerAction::Start))
            }
            (Phase::Fencing, _) | (Phase::Starting, ServerState::Starting) => (Some(phase), None),
            (_, ServerState::Stopped) => self.release_lease(now, true),
            (Phase::Starting | Phase::Serving, _) => {
                let unannounced = facts.records.is_some_and(|records| !records.is_serving);
                (Some(Phase::Serving), unannounced.then_some(ControllerAction::PublishServing))
            }
        }
    }

    fn release_lease(&mut self, now: Duration, failed: bool) -> (Option<Phase>, Option<ControllerAction>) {
        if failed {
            // The backoff resets after a long time without failures.
            let backoff = if now >= self.backoff_until + BACKOFF_LIMIT * 5 { INITIAL_BACKOFF } else { self.backoff };
            (self.backoff_until, self.backoff) = (now + backoff, (backoff * 2).min(BACKOFF_LIMIT));
        }
        (None, Some(ControllerAction::Release))
    }

    fn step_as_standby(&mut self, facts: ControllerFacts<'_>) -> Option<ControllerAction> {
        if facts.server != ServerState::Stopped {
            return Some(ControllerAction::Kill);
        }
        let has_own_keys =
            |records: &Records| records.running.contains_key(&self.host) || records.is_held_by(&self.host);
        if facts.records.is_some_and(has_own_keys) {
            return Some(ControllerAction::Release);
        }
        if facts.stop_reason.is_some() {
            return (facts.records.is_some() || facts.now >= self.etcd_seen_at + ETCD_TIMEOUT)
                .then_some(ControllerAction::Exit);
        }
        let is_lease_free = facts.records.is_some_and(|records| records.holder.is_none());
        let may_claim = facts.now >= self.backoff_until
            && (!facts.maintenance || facts.now >= self.holder_seen_at + LAST_RESORT_DELAY);
        (is_lease_free && may_claim && facts.is_storage_writable && !facts.isolated).then(|| {
            self.last_resort = facts.maintenance;
            ControllerAction::Claim
        })
    }

    fn current_activity(&self, ControllerFacts { now, records, sets, .. }: ControllerFacts<'_>) -> Activity {
        match (self.lease.map(|(_, phase)| phase), records) {
            (Some(Phase::Serving), _) => Activity::Serves,
            (Some(Phase::Fencing), Some(records)) if !records.awaited_bricks(sets).is_empty() => {
                Activity::Fencing(records.awaited_bricks(sets))
            }
            (Some(_), _) => Activity::Changes,
            (None, _) if now < self.backoff_until => Activity::Rests,
            (None, None) if now >= self.etcd_seen_at + ETCD_TIMEOUT => Activity::NoEtcd,
            (None, _) if now >= self.server_seen_at + NO_SERVER_TIMEOUT => Activity::Nowhere,
            (None, records) => {
                let holder = records.and_then(|records| records.holder.as_ref()).map(|holder| holder.host.clone());
                let holder = holder.filter(|holder| *holder != self.host);
                Activity::Standby {
                    serves: holder.is_some() && records.is_some_and(|records| records.is_serving),
                    holder,
                }
            }
        }
    }
}
