//! The replication state machine of one host.
//!
//! [`Node::step`] applies an event, compares the observed state with the desired state, and returns the next actions.
//! It remembers nothing that a probe can show, so a failed task is simply requested again, and a restarted agent
//! resumes where the previous one stopped. etcd, the lease and the server each have at most one operation in flight.
//! [`Action::Kill`] and changes to the client port never wait.
//!
//! A host moves through the phases `Follow` → `Claim` → `Lead`, and back to `Follow`. If it loses a lease under which it
//! may have accepted writes, it passes through `Fence`. The *gate* is the firewall rule that opens the client port until
//! a deadline, and the *view* is the latest read of etcd.
//!
//! | Module | Subject |
//! |---|---|
//! | `events`, `report` | the start and the end of every step: applying an event, and publishing this host's report |
//! | `follow` | a host without the lease |
//! | `promote` | from acquiring the lease to accepting writes |
//! | `serve` | a running primary, and switchovers |
//! | `sync_replicas`, `flapping` | adding, replacing and removing synchronous replicas |
//! | `renewal`, `takeover` | extending the lease, and deposing a holder that has stopped doing so |
//! | `failsafe`, `expiry` | a lease that cannot be renewed |
//! | `durability`, `rollback`, `hang` | a server that no longer protects writes, has lost data, or stalls |
//! | `maintenance`, `pause` | an operator who stops a server, or pauses failover |

mod durability;
mod events;
mod expiry;
mod failsafe;
mod flapping;
mod follow;
mod hang;
mod maintenance;
mod pause;
mod promote;
mod renewal;
mod report;
mod rollback;
mod serve;
mod sync_replicas;
mod takeover;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use self::failsafe::Failsafe;
use self::flapping::IncidentCounter;
pub use self::maintenance::StopBlocker;
use self::renewal::Renewal;
use self::takeover::Heartbeat;
use crate::{Action, EtcdFacts, Event, LocalState, Record, RecordUpdate, Report, Server, ServerStatus, Settings, Task};

/// How long operator commands stay valid.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(60);

/// An acquired lease: its epoch, and its deadline on this host unless it is renewed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lease {
    pub epoch: u64,
    /// On the clock of [`Node::step`].
    pub until: Duration,
    /// Whether the server was instructed to accept writes, after which only a kill reliably stops them. True if
    /// unknown.
    #[serde(default = "assume_opened")]
    pub opened: bool,
    /// Failover is paused, and client access does not end at `until`.
    #[serde(default)]
    pub pinned: bool,
}

fn assume_opened() -> bool {
    true
}

/// A host's state, for `status`, health checks and logs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeState {
    /// Nothing was read from etcd yet.
    Starting,
    /// It follows the primary, or waits for the reason in `waits`.
    Following { waits: Option<&'static str> },
    /// It holds the lease but does not accept writes yet, for the reason in `waits`.
    Promoting { waits: &'static str },
    /// It accepts writes until `until`, unless its lease is renewed. `asynchronous`: there is no synchronous replica.
    Primary { until: Duration, asynchronous: bool },
    /// It is switching over to this host.
    HandingOver { to: String },
    /// It is fencing itself, for the reason in `why`.
    Fencing { why: &'static str },
}

/// The state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    settings: Settings,
    phase: Phase,
    /// The latest read of etcd.
    view: Option<Observed<EtcdFacts>>,
    /// The latest probe of the server.
    local: Option<Observed<LocalState>>,
    in_flight: InFlight,
    client_port: ClientPort,
    /// The hosts that are allowed to replicate, if known.
    admitted: Option<Observed<BTreeSet<String>>>,
    /// Since when etcd shows no leader.
    leaderless_since: Option<Duration>,
    /// Since when the server has been unresponsive.
    unresponsive_since: Option<Duration>,
    no_claim_before: Duration,
    /// After a failed start or copy, the earliest time for the next attempt.
    retry_at: Duration,
    /// The server did not start as a replica, and only a clone repairs it ([`crate::TaskOutcome::RecoveryFailed`]).
    recovery_failed: bool,
    /// The revision of each host's report, and when that revision was first seen.
    reports_seen: BTreeMap<String, (u64, Duration)>,
    heartbeat: Option<Heartbeat>,
    /// The [`Record::lineage`] of which this host's log is a prefix.
    lineage: Option<u64>,
    /// The last published report.
    last_report: Option<Observed<Report>>,
    /// After a failed write, the earliest time for the next report.
    next_report_at: Duration,
    commands: PendingCommands,
    /// Hosts that may be stopped at any moment.
    in_maintenance: BTreeSet<String>,
    /// Hosts with an unreliable network link.
    impaired: BTreeSet<String>,
    /// When etcd first answered.
    first_view_at: Option<Duration>,
    /// When etcd last answered after an interruption.
    reconnected_at: Duration,
    /// When etcd last failed to store this host's report.
    report_failed_at: Duration,
    /// This host has promised not to acquire the lease before this time. See [`Node::confirm_primary`].
    promised_until: Duration,
    /// When the server was last [busy](LocalState::busy).
    busy_at: Duration,
    /// The pending value of [`Record::log_broken_at`]. Cleared when the record has it or the data is replaced.
    log_broken_at: Option<u64>,
    /// The first and the latest attempt to restore changed settings.
    restore_attempts: Option<(Duration, Duration)>,
    clone_reason: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "each host has one value, which is never moved")]
enum Phase {
    Follow {
        waits: Option<&'static str>,
    },
    /// A request for the lease is in flight.
    Claim,
    Lead(LeaderState),
    /// The server is being killed. The leader key of the epoch in `release` is released afterwards.
    Fence {
        why: &'static str,
        release: Option<u64>,
    },
}

/// The state of the lease holder.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LeaderState {
    lease: Lease,
    since: Duration,
    renew_at: Duration,
    renewal: Renewal,
    /// Why this host does not accept writes yet.
    wait_reason: &'static str,
    /// Since when commits have waited without progress, and the count of acknowledged commits at that time.
    stalled: Option<(Duration, u64)>,
    /// The current stall has lasted for [`flapping::LONG_STALL`].
    long_stall: bool,
    /// Since when no acknowledging replica has been connected.
    no_replica_since: Option<Duration>,
    /// Since when the agent's test write has not completed.
    canary_stuck_since: Option<Duration>,
    /// The instance that is becoming synchronous, and the position that it must reach: where the log ended when all
    /// other hosts had been blocked from acknowledging.
    catch_up_target: Option<(String, crate::Position)>,
    /// The host that is asked to become synchronous, and since when.
    requested_replica: Option<(String, Duration)>,
    /// Recent log positions, against which replica lag is measured.
    lag_window: Option<LagWindow>,
    /// Replicas that failed to acknowledge. Each must receive new writes before it is a candidate again.
    lost_replicas: BTreeMap<String, LostReplica>,
    /// After a failed attempt to add a synchronous replica, the earliest time for the next.
    next_add_attempt_at: Duration,
    switchover: Option<Switchover>,
    /// Whether the client sessions that could block the applier were closed.
    sessions_closed: bool,
    /// This process has seen the server accept writes.
    was_writable: bool,
    failsafe: Failsafe,
    /// The highest sequence number that the log has shown.
    highest_sequence: u64,
    /// Commits have not waited for the replica in the record.
    semi_sync_bypassed: bool,
    /// [`ServerStatus::fallbacks`] at the previous probe.
    fallbacks: Option<u64>,
    /// [`Task::RestartLog`] has succeeded, and the record does not reflect that yet.
    log_restarted: bool,
    /// Replicas that acknowledged late, and those that were removed for not acknowledging.
    stalls: IncidentCounter,
    losses: IncidentCounter,
}

/// A replica that failed to acknowledge.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LostReplica {
    since: Duration,
    /// The log position shortly after the loss, which the replica must reach.
    catch_up_target: Option<crate::Position>,
}

/// Two positions of the log, and when the newer one was sampled.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct LagWindow {
    older: crate::Position,
    newer: crate::Position,
    since: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Switchover {
    to: String,
    requested_at: Duration,
    /// When the target was first seen in the record.
    recorded_at: Option<Duration>,
    /// When the client port was closed for the switchover, and when the server stopped accepting writes.
    gate_closed_at: Option<Duration>,
    quiesced_at: Option<Duration>,
}

/// Determines how often the server and etcd are polled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Urgency {
    /// No host accepts writes.
    Urgent,
    /// Commits are waiting, or a replica is being selected or made synchronous.
    Busy,
    Idle,
}

/// An observed value, and a time at or after which it was observed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Observed<T> {
    value: T,
    as_of: Duration,
}

/// The operations in progress, and the times before which observations are outdated.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct InFlight {
    etcd_write: Option<EtcdWrite>,
    /// The record's revision after this process's last update; `None` if an update's outcome is unknown. While the
    /// record is at this revision, no update from this process can still take effect.
    settled_revision: Option<u64>,
    /// Decisions on the record wait for a read of etcd that was sent after this.
    view_stale_before: Duration,
    renewing: bool,
    awaiting_peers: bool,
    pending_report: Option<Report>,
    /// When `pending_report` was sent, if it is a heartbeat.
    heartbeat_sent: Option<Duration>,
    task: Option<Task>,
    /// The lineage of the `Follow` or `Rebuild` task in progress.
    copy_lineage: Option<u64>,
    /// Probes that started before this may be outdated.
    probe_stale_before: Duration,
    killing: bool,
    admitting: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum EtcdWrite {
    Claim,
    Reacquire,
    UpdateRecord(Box<RecordUpdate>),
    Release,
    Depose,
}

/// The state of the client port's firewall rule and of the virtual IP.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct ClientPort {
    /// Whether the rule is known to match `open_until`.
    is_rule_known: bool,
    open_until: Option<Duration>,
    /// The deadline for read-only access to a replica.
    read_until: Option<Duration>,
    /// Assumed at startup, because an earlier process may have left the address.
    may_hold_vip: bool,
}

/// Operator commands expire, because an operator does not expect an old command to take effect.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct PendingCommands {
    received_at: Duration,
    bootstrap: bool,
    force: bool,
    rebuild: bool,
    /// When `PrepareStop` was first received.
    stop_requested_at: Option<Duration>,
    switchover: Option<Option<String>>,
    pause: Option<bool>,
}

impl Node {
    /// The state at agent startup. `inherited`: the lease that an earlier agent process held during this boot.
    pub fn new(settings: Settings, inherited: Option<Lease>) -> Self {
        let phase = match inherited {
            Some(lease) => Phase::Lead(LeaderState::new(lease, Duration::ZERO)),
            None => Phase::Follow { waits: None },
        };
        // With an inherited lease, the client port is as the earlier process left it: open no longer than the lease.
        let client_port = ClientPort {
            is_rule_known: inherited.is_some(),
            open_until: inherited.map(Lease::gate_deadline),
            read_until: None,
            may_hold_vip: true,
        };
        Self {
            settings,
            phase,
            view: None,
            local: None,
            in_flight: InFlight::default(),
            client_port,
            admitted: None,
            leaderless_since: None,
            unresponsive_since: None,
            no_claim_before: Duration::ZERO,
            retry_at: Duration::ZERO,
            recovery_failed: false,
            reports_seen: BTreeMap::new(),
            heartbeat: None,
            lineage: None,
            last_report: None,
            next_report_at: Duration::ZERO,
            commands: PendingCommands::default(),
            in_maintenance: BTreeSet::new(),
            impaired: BTreeSet::new(),
            first_view_at: None,
            reconnected_at: Duration::ZERO,
            report_failed_at: Duration::ZERO,
            promised_until: Duration::ZERO,
            busy_at: Duration::ZERO,
            log_broken_at: None,
            restore_attempts: None,
            clone_reason: "ordered",
        }
    }

    /// Handles an event, and returns the actions to execute in order. The clock of `now` must never go back or stop.
    pub fn step(&mut self, now: Duration, event: Event) -> Vec<Action> {
        let mut out = Vec::new();
        if now.saturating_sub(self.commands.received_at) > COMMAND_TIMEOUT {
            self.commands = PendingCommands { received_at: now, ..PendingCommands::default() };
        }
        self.apply_event(now, event, &mut out);
        self.observe_challenge(now);
        self.check_guarantee(&mut out);
        self.check_lease(now, &mut out);
        match &self.phase {
            Phase::Follow { .. } => self.follow(now, &mut out),
            Phase::Claim => {}
            Phase::Lead(_) => self.lead(now, &mut out),
            Phase::Fence { release, .. } => {
                let release = *release;
                self.finish_fencing(now, release, &mut out);
            }
        }
        self.publish_report(now, &mut out);
        self.restore_settings(now, &mut out);
        out
    }

    pub fn state(&self) -> NodeState {
        match &self.phase {
            Phase::Follow { .. } if self.view.is_none() => NodeState::Starting,
            Phase::Follow { waits } => NodeState::Following { waits: *waits },
            Phase::Claim => NodeState::Promoting { waits: "claim" },
            Phase::Fence { why, .. } => NodeState::Fencing { why },
            Phase::Lead(lead) => match (&lead.switchover, self.client_port.open_until) {
                (Some(Switchover { to, gate_closed_at: Some(_), .. }), _) => NodeState::HandingOver { to: to.clone() },
                (_, Some(until)) if self.is_serving(lead) => {
                    NodeState::Primary { until, asynchronous: self.record().is_some_and(|r| r.sync.is_empty()) }
                }
                _ => NodeState::Promoting { waits: lead.wait_reason },
            },
        }
    }

    /// Whether this is the primary, and its lease has missed a renewal.
    pub fn lease_overdue(&self, now: Duration) -> bool {
        matches!(self.state(), NodeState::Primary { until, .. } if self.settings.timing.is_overdue(until, now))
    }

    /// The host from which this one is being cloned.
    pub fn clone_source(&self) -> Option<&str> {
        match &self.in_flight.task {
            Some(Task::Rebuild(source)) => Some(source),
            _ => None,
        }
    }

    /// Why the latest clone was started.
    pub fn clone_reason(&self) -> &'static str {
        self.clone_reason
    }

    /// Whether a host whose client port is open counts as the primary. It still counts during a stall, or load
    /// balancers would close the sessions of a busy server.
    fn is_serving(&self, lead: &LeaderState) -> bool {
        let known = self.own_record().is_some() || lead.lease.pinned || lead.failsafe.was_confirmed();
        known && (lead.was_writable || self.server_status().is_some_and(|status| status.writable || lead.lease.pinned))
    }

    /// The delay until the next probe of the server. An exit of the server is noticed without a probe.
    pub fn probe_interval(&self) -> Duration {
        Duration::from_millis(match self.urgency() {
            Urgency::Urgent => 50,
            Urgency::Busy => 200,
            Urgency::Idle => 400,
        })
    }

    /// The delay until the next read of etcd. A replica learns from a read that the lease is free, and the holder
    /// renews the lease only after a recent read.
    pub fn etcd_read_interval(&self) -> Duration {
        let (urgent, busy, idle) = (Duration::from_millis(50), Duration::from_millis(200), Duration::from_millis(250));
        match self.urgency() {
            Urgency::Urgent => urgent,
            Urgency::Idle if matches!(self.phase, Phase::Lead(_)) => idle.max(self.settings.timing.renew * 2 / 5),
            Urgency::Busy | Urgency::Idle => busy,
        }
    }

    /// How long commits have waited without any acknowledgement. A probe over an existing connection cannot show
    /// whether this server or a replica is the cause: a server can hang on new connections and commits while it still
    /// answers existing sessions.
    pub fn commit_wait(&self, now: Duration) -> Duration {
        let Phase::Lead(LeaderState { stalled: Some((since, _)), .. }) = &self.phase else { return Duration::ZERO };
        now.saturating_sub(*since)
    }

    fn urgency(&self) -> Urgency {
        let record = self.record();
        let (urgent, busy) = match &self.phase {
            Phase::Claim | Phase::Fence { .. } => (true, false),
            Phase::Follow { .. } => {
                let is_switchover_target = record.and_then(|r| r.handover.as_deref()) == Some(self.me());
                let urgent = !self.is_paused()
                    && (is_switchover_target || self.leaderless_since.is_some() || self.leader_overdue());
                (urgent, self.view().is_none_or(|view| self.is_position_awaited(view)))
            }
            Phase::Lead(lead) => {
                let settled = record.is_some_and(|r| r.sync.len() == 1 && r.wanted.is_none());
                let waits =
                    lead.stalled.is_some() || lead.no_replica_since.is_some() || lead.canary_stuck_since.is_some();
                let is_serving = self.client_port.open_until.is_some() && self.server_status().is_some();
                (lead.switchover.is_some() || !is_serving, waits || !settled)
            }
        };
        if urgent {
            Urgency::Urgent
        } else if busy {
            Urgency::Busy
        } else {
            Urgency::Idle
        }
    }

    /// Whether the leader's report is so old that its lease may expire soon. Its agent writes at least once a second.
    fn leader_overdue(&self) -> bool {
        let Some(Observed { value: view, as_of }) = &self.view else { return false };
        let last_seen = view.leader.as_ref().and_then(|leader| self.reports_seen.get(&leader.host));
        last_seen.is_some_and(|(_, since)| as_of.saturating_sub(*since) >= self.settings.timing.ttl * 3 / 4)
    }

    /// The latest read of etcd.
    pub fn view(&self) -> Option<&EtcdFacts> {
        self.view.as_ref().map(|at| &at.value)
    }

    /// The latest probe of the server.
    pub fn local(&self) -> Option<&LocalState> {
        self.local.as_ref().map(|at| &at.value)
    }

    fn me(&self) -> &str {
        &self.settings.me
    }

    fn record(&self) -> Option<&Record> {
        self.view().and_then(EtcdFacts::current_record)
    }

    /// The record, if it names this host as the primary.
    fn own_record(&self) -> Option<&Record> {
        self.record().filter(|record| record.primary.host == self.me())
    }

    fn server_status(&self) -> Option<&ServerStatus> {
        match self.local() {
            Some(LocalState { server: Server::Up(status), .. }) => Some(status),
            _ => None,
        }
    }

    /// Whether a host's report is recent enough to rely on.
    fn has_recent_report(&self, now: Duration, host: &str) -> bool {
        self.reports_seen.get(host).is_some_and(|(_, since)| now.saturating_sub(*since) <= self.settings.timing.report)
    }

    /// Whether no task or kill is in progress, and the server was probed after the last one.
    fn server_idle(&self) -> bool {
        let fresh = self.local.as_ref().is_some_and(|at| at.as_of >= self.in_flight.probe_stale_before);
        self.in_flight.task.is_none() && !self.in_flight.killing && fresh
    }

    /// Whether no write to the record or leader key is in progress, and the view reflects the last one.
    fn etcd_idle(&self) -> bool {
        let fresh = self.view.as_ref().is_some_and(|at| at.as_of >= self.in_flight.view_stale_before);
        self.in_flight.etcd_write.is_none() && fresh
    }

    /// The lineage of which this host's log is a prefix, from memory or else from this host's last report.
    fn lineage(&self) -> Option<u64> {
        self.lineage.or_else(|| self.view()?.report(self.me())?.lineage)
    }

    /// Starts a task, if the server is idle.
    fn start_task(&mut self, task: Task, out: &mut Vec<Action>) {
        if self.server_idle() {
            self.in_flight.task = Some(task.clone());
            out.push(Action::RunTask(task));
        }
    }

    /// Handles a lease that is lost or in doubt. A server that never accepted writes under it is not killed, because it
    /// is still a valid replica.
    fn lose_lease(&mut self, why: &'static str, release: bool, now: Duration, out: &mut Vec<Action>) {
        match &self.phase {
            Phase::Lead(lead) if !lead.lease.opened => {
                let epoch = lead.lease.epoch;
                out.push(Action::PersistLease(None));
                self.phase = Phase::Follow { waits: Some(why) };
                if release && self.in_flight.etcd_write.is_none() {
                    self.release(now, epoch, out);
                }
            }
            _ => self.fence(why, release, out),
        }
    }

    /// Closes the client port, kills the server, and then releases the lease if `release` is set.
    fn fence(&mut self, why: &'static str, release: bool, out: &mut Vec<Action>) {
        let epoch = match &self.phase {
            Phase::Lead(lead) => Some(lead.lease.epoch),
            _ => None,
        };
        out.push(Action::CloseGate);
        self.client_port = ClientPort { is_rule_known: true, open_until: None, read_until: None, may_hold_vip: true };
        if !self.in_flight.killing {
            self.in_flight.killing = true;
            out.push(Action::Kill);
        }
        out.push(Action::PersistLease(None));
        self.phase = Phase::Fence { why, release: epoch.filter(|_| release) };
    }

    fn finish_fencing(&mut self, now: Duration, release: Option<u64>, out: &mut Vec<Action>) {
        if self.in_flight.killing {
            return;
        }
        // The virtual IP was kept until now, so that clients could be notified of their closed connections.
        self.release_virtual_ip(out);
        match release {
            Some(epoch) if self.in_flight.etcd_write.is_none() => {
                self.release(now, epoch, out);
            }
            Some(_) => {}
            None => self.phase = Phase::Follow { waits: None },
        }
    }

    /// Releases the leader key of an epoch. The server must be read-only or stopped.
    fn release(&mut self, now: Duration, epoch: u64, out: &mut Vec<Action>) {
        self.in_flight.etcd_write = Some(EtcdWrite::Release);
        out.push(Action::PersistLease(None));
        out.push(Action::Release { epoch });
        // Delay the next claim only if another host is eligible.
        let has_other_candidates = self.record().is_some_and(|r| !r.sync.is_empty());
        self.no_claim_before = if has_other_candidates { now + self.settings.timing.courtesy / 4 } else { now };
        self.phase = Phase::Follow { waits: None };
    }

    fn release_virtual_ip(&mut self, out: &mut Vec<Action>) {
        if std::mem::take(&mut self.client_port.may_hold_vip) {
            out.push(Action::ReleaseVip);
        }
    }

    /// Replaces the record as the lease holder, unless another change is in progress.
    fn update_record(&mut self, record: Record, out: &mut Vec<Action>) {
        if let Some(view) = self.view().filter(|_| self.etcd_idle()) {
            let (seen, epoch) = (view.record_revision(), Some(record.epoch));
            self.send_record_update(RecordUpdate { record, expected_revision: seen, epoch, unchanged: [].into() }, out);
        }
    }

    fn send_record_update(&mut self, update: RecordUpdate, out: &mut Vec<Action>) {
        self.in_flight.etcd_write = Some(EtcdWrite::UpdateRecord(Box::new(update.clone())));
        out.push(Action::UpdateRecord(update));
    }
}

impl LeaderState {
    fn new(lease: Lease, since: Duration) -> Self {
        Self {
            lease,
            since,
            renew_at: Duration::ZERO,
            renewal: Renewal::new(lease.until),
            wait_reason: "look",
            stalled: None,
            long_stall: false,
            no_replica_since: None,
            canary_stuck_since: None,
            catch_up_target: None,
            requested_replica: None,
            lag_window: None,
            lost_replicas: BTreeMap::new(),
            next_add_attempt_at: Duration::ZERO,
            switchover: None,
            sessions_closed: false,
            was_writable: false,
            failsafe: Failsafe::default(),
            highest_sequence: 0,
            semi_sync_bypassed: false,
            fallbacks: None,
            log_restarted: false,
            stalls: IncidentCounter::default(),
            losses: IncidentCounter::default(),
        }
    }
}
