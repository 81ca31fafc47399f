//! Elects the single Galera writer, using Galera itself for consensus. No I/O and no clock.
//!
//! The election state is one replicated row (host, epoch, heartbeat counter). Two mechanisms prevent a second writer:
//!
//! * **The epoch.** A claim is a compare-and-swap on the row. Galera certifies it on all members, so at most one of
//!   several claims succeeds. A member without quorum cannot claim.
//! * **The lease.** The writer commits a heartbeat every second. Its lease expires [`LEASE`] after it *sent* the last
//!   acknowledged heartbeat. Other members replace it no earlier than [`HEARTBEAT_TIMEOUT`] after they *observed* that
//!   heartbeat, which is later. A heartbeat that commits before a claim changes the row, so the claim fails. Hosts
//!   compare only durations, never timestamps.
//!
//! A late heartbeat does not always mean that the writer has failed. During DDL on a large table, a member applies and
//! acknowledges nothing. No member sees heartbeats then, and none could write instead. These rules prevent a failover:
//!
//! * **Only a caught-up member times out the writer.** Before it claims, it verifies that it has applied all of the
//!   cluster's writes. While it cannot verify that, its timer restarts.
//! * **The timer restarts during flow control**, because no other member could write either.
//! * **The timer restarts while the writer sends a large write set**, behind which its heartbeat waits. The writer
//!   announces this as a grant to itself.
//! * **Flow control extends the lease.** No claim can commit during a pause, so a writer that has applied everything
//!   keeps its role. It needs no grants, which the lagging member may be unable to give.
//! * **A stall delays the timer by its own duration.** The writer may apply the same change more slowly. After a stall,
//!   a member therefore waits as long again before its timer starts, unless the writer has written since.
//! * **Grants extend the lease.** Each member states for how long it will not replace the writer. A writer without an
//!   acknowledged heartbeat requests these grants, and keeps its role while all members give one. While Galera may be
//!   removing a failed member, a majority is enough: no claim can commit until then.
//!
//! There is no failback: a returning host does not take over, so a failover causes one interruption, not two.

use std::time::Duration;

/// How long the writer passes its health check after it sent an acknowledged heartbeat.
pub const LEASE: Duration = Duration::from_millis(2500);
/// How long a writer that is still in the view may send no heartbeat before it is replaced. Its last heartbeat may be a
/// second old when its agent hangs, and HAProxy then needs up to 2.7 s to stop routing to it. With a shorter timeout,
/// two hosts would receive writes.
pub const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(4);
/// The maximum time that load balancers need to notice that a host is no longer the writer.
pub const BALANCER_DELAY: Duration = HEARTBEAT_TIMEOUT.saturating_sub(LEASE);
/// The heartbeat age at which the writer requests grants, and the other members verify that they are caught up.
pub const LATE_HEARTBEAT_AGE: Duration = Duration::from_millis(1200);
/// A member whose catch-up check takes this long is stalled.
const STALL_THRESHOLD: Duration = Duration::from_millis(300);
/// How long a successful catch-up check remains valid.
const CATCH_UP_VALIDITY: Duration = Duration::from_millis(2500);
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// The delay between successive candidates' claims: slightly more than a claim needs to become visible.
const CLAIM_STAGGER: Duration = Duration::from_millis(400);
/// The additional claim delay of a state transfer donor.
const DONOR_CLAIM_DELAY: Duration = Duration::from_secs(1);
/// The additional claim delay of a member whose data may have diverged. It claims after all others, including donors.
const SUSPECT_DATA_CLAIM_DELAY: Duration = Duration::from_secs(5);
/// Prevents a busy loop when writes are refused.
const MIN_WRITE_INTERVAL: Duration = Duration::from_millis(200);
/// After a longer gap between probe rounds, a missing heartbeat proves nothing, because this agent was not observing.
const MAX_ROUND_GAP: Duration = Duration::from_secs(1);

/// The election row, as read on this member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ElectionRow {
    /// The writer; empty before the first claim.
    pub host: String,
    pub epoch: u64,
    pub beat: u64,
}

/// This member's eligibility for the writer role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fitness {
    /// In the primary component, with all data, and accepting statements.
    Synced,
    /// Like `Synced`, but donating a state transfer.
    Donor,
    /// Like `Synced`, but its data may have diverged. It becomes the writer only if no other member claims.
    SuspectData,
    /// Never becomes the writer.
    Unfit,
}

/// The members of the current Galera view.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GaleraView {
    pub hosts: Vec<String>,
    /// The number of members that match no configured host. Any of them might be the writer.
    pub unknown_members: usize,
}

/// The member's state in one probe round.
#[derive(Clone, Debug)]
pub struct MemberState {
    /// The time on a monotonic clock that never stops.
    pub now: Duration,
    pub fitness: Fitness,
    pub view: GaleraView,
    /// `None` when the row could not be read.
    pub row: Option<ElectionRow>,
    /// Flow control has paused all writes, because a member is too far behind.
    pub paused: bool,
    /// This member has not applied all write sets that it received, so `row` may be outdated.
    pub backlog: bool,
    /// This member is making progress with sending one large write set.
    pub sending: bool,
    /// The last grant received. The writer gets it from all other members, and they get it from the writer.
    pub received_grant: Option<Grant>,
    /// This host must yield the writer role to another host that can take it.
    pub must_yield: bool,
}

/// A promise not to replace the writer of an epoch before `until`, which is a time on the local clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    pub host: String,
    pub epoch: u64,
    pub until: Duration,
}

/// A write to the election row that the caller must attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Become the writer, unless another claim or a heartbeat has changed the row from this epoch and beat.
    Claim { seen: u64, beat: u64 },
    /// Send a heartbeat to remain the writer of this epoch.
    Heartbeat { epoch: u64 },
    /// Stop being the writer of this epoch, so that the next writer need not wait.
    Resign { epoch: u64 },
}

/// The result of an [`Action`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Acknowledged by the cluster.
    Done,
    /// Another write won, or the cluster accepts no writes.
    Refused,
    /// No result was received, so the write may still commit.
    Unknown,
}

/// Why this host is, or is not, the writer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    Writer,
    /// The member has no quorum, or is not synced yet.
    Unfit,
    /// The election row could not be read.
    NoRow,
    /// The row names this host, but no write of this epoch was acknowledged recently.
    Unconfirmed,
    /// Another host is the writer.
    OtherWriter(String),
    /// This host yields the writer role to another host.
    Yielding,
    /// There is no writer; a claim is due or in progress.
    Vacant,
}

/// The result of one probe round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Decision {
    pub reason: Reason,
    /// When this host's lease expires, on the clock of [`MemberState::now`].
    pub expires_at: Option<Duration>,
    pub action: Option<Action>,
    /// This host's grant to the current writer.
    pub grant: Option<Grant>,
    /// If set, request a grant for this epoch from all other members of the view.
    pub request_grants: Option<u64>,
    /// Whether to start a catch-up check. Pass its result to [`Election::record_catch_up`].
    pub check_catch_up: bool,
}

impl Decision {
    fn not_writer(reason: Reason) -> Self {
        Self { reason, expires_at: None, action: None, grant: None, request_grants: None, check_catch_up: false }
    }

    pub fn is_writer(&self) -> bool {
        self.reason == Reason::Writer
    }
}

/// One host's election state machine.
#[derive(Debug)]
pub struct Election {
    me: String,
    /// All database hosts; earlier ones claim sooner.
    order: Vec<String>,
    lease: Option<WriterLease>,
    observed: Option<ObservedRow>,
    last_round_at: Option<Duration>,
    /// The write in progress, and when it was sent.
    pending: Option<(Action, Duration)>,
    last_write_at: Option<Duration>,
    /// When the last successful catch-up check started.
    caught_up_at: Option<Duration>,
    /// When a catch-up check became necessary; `None` once one has succeeded.
    unverified_since: Option<Duration>,
    /// When the catch-up check in progress started.
    catch_up_started: Option<Duration>,
    /// Since when this host has failed its health check in order to yield the writer role.
    yielding_since: Option<Duration>,
    /// When the current flow control pause was first and last observed.
    pause: Option<(Duration, Duration)>,
}

/// This host's lease: the epoch and send time of its last acknowledged write, and the expiry, which grants can extend.
#[derive(Clone, Copy, Debug)]
struct WriterLease {
    epoch: u64,
    sent: Duration,
    until: Duration,
}

/// The last observed row. The heartbeat timeout counts from `since`, and the claim delay from `vacant_since`.
#[derive(Clone, Debug)]
struct ObservedRow {
    row: ElectionRow,
    since: Duration,
    /// This member was stalled, as by DDL. The next heartbeat that it sees may have waited behind the same DDL on the
    /// writer, so that heartbeat does not prove that the writer has finished the DDL.
    was_stalled: bool,
    vacant_since: Option<Duration>,
    /// No claim by this host can still replace this row's writer, because the row has changed since any such claim.
    has_no_pending_claim: bool,
}

impl Election {
    /// Creates the state machine of host `me`. `order` lists all candidates.
    pub fn new(me: impl Into<String>, order: Vec<String>) -> Self {
        Self {
            me: me.into(),
            order,
            lease: None,
            observed: None,
            last_round_at: None,
            pending: None,
            last_write_at: None,
            caught_up_at: None,
            unverified_since: None,
            catch_up_started: None,
            yielding_since: None,
            pause: None,
        }
    }

    /// Decides on one probe round. A returned action is in progress until [`Self::record_outcome`] is called.
    pub fn step(&mut self, member: &MemberState) -> Decision {
        let had_gap = self.last_round_at.is_none_or(|last| member.now.saturating_sub(last) > MAX_ROUND_GAP);
        if member.fitness == Fitness::Unfit {
            // This member's row may be outdated, so it drops its lease and restarts the heartbeat timeout.
            self.reset_lease();
            return Decision::not_writer(Reason::Unfit);
        }
        let Some(row) = &member.row else {
            self.reset_lease();
            return Decision::not_writer(Reason::NoRow);
        };
        self.last_round_at = Some(member.now);
        self.observe_row(row, member.now, had_gap);
        let is_own_row = row.host == self.me;
        if member.must_yield {
            return self.yield_role(row, is_own_row, member.now);
        }
        self.yielding_since = None;
        if is_own_row && member.paused && !member.backlog {
            self.extend_during_pause(row.epoch, member.now);
        }
        let until = if is_own_row { self.update_lease_expiry(row, member) } else { None };
        let (reason, desired) = if is_own_row {
            self.decide_as_writer(row, until, member.now)
        } else {
            self.decide_as_standby(row, member)
        };
        let action = self.begin_write(desired, member.now);
        if let (Some(Action::Claim { .. }), Some(observed)) = (action, &mut self.observed) {
            observed.has_no_pending_claim = false;
        }
        let check_catch_up = self.unverified_since.is_some() && self.catch_up_started.is_none();
        if check_catch_up {
            self.catch_up_started = Some(member.now);
        }
        let is_late = |lease: &WriterLease| is_own_row && member.now.saturating_sub(lease.sent) >= LATE_HEARTBEAT_AGE;
        let request_grants = self.lease.filter(is_late).map(|lease| lease.epoch);
        let self_grant = || Grant {
            host: self.me.clone(),
            epoch: row.epoch,
            until: member.now + BALANCER_DELAY + HEARTBEAT_INTERVAL,
        };
        let grant = (until.is_some() && member.sending).then(self_grant).or_else(|| self.grant(&reason, member.now));
        Decision { grant, reason, expires_at: until, action, request_grants, check_catch_up }
    }

    /// Returns the desired write if it may start now, and marks it as in progress.
    fn begin_write(&mut self, desired: Option<Action>, now: Duration) -> Option<Action> {
        let interval_elapsed = self.last_write_at.is_none_or(|last| now.saturating_sub(last) >= MIN_WRITE_INTERVAL);
        let action = desired.filter(|_| interval_elapsed && self.pending.is_none())?;
        self.pending = Some((action, now));
        self.last_write_at = Some(now);
        Some(action)
    }

    /// Fails the health check first, and resigns once the load balancers have stopped routing to this host.
    fn yield_role(&mut self, row: &ElectionRow, is_own_row: bool, now: Duration) -> Decision {
        self.lease = None;
        let since = *self.yielding_since.get_or_insert(now);
        let due = is_own_row && now.saturating_sub(since) >= BALANCER_DELAY;
        let action = self.begin_write(due.then_some(Action::Resign { epoch: row.epoch }), now);
        Decision { action, ..Decision::not_writer(Reason::Yielding) }
    }

    /// The grant that the current writer can rely on, even if its heartbeats fail.
    fn grant(&self, reason: &Reason, now: Duration) -> Option<Grant> {
        let observed =
            self.observed.as_ref().filter(|w| w.has_no_pending_claim && matches!(reason, Reason::OtherWriter(_)))?;
        let until = observed.since.min(now) + HEARTBEAT_TIMEOUT;
        Some(Grant { host: observed.row.host.clone(), epoch: observed.row.epoch, until })
    }

    /// Records the result of a catch-up check: whether this member has applied all writes from before the check
    /// started.
    pub fn record_catch_up(&mut self, done: bool) {
        let catch_up_started = self.catch_up_started.take();
        if done && catch_up_started.is_some() {
            self.caught_up_at = catch_up_started;
            self.unverified_since = None;
        }
    }

    /// Records the outcome of the write in progress.
    pub fn record_outcome(&mut self, outcome: Outcome) {
        let Some((action, sent)) = self.pending.take() else { return };
        match (action, outcome) {
            (Action::Claim { seen, .. }, Outcome::Done) => self.extend_lease(seen + 1, sent),
            (Action::Heartbeat { epoch }, Outcome::Done) => self.extend_lease(epoch, sent),
            // Other outcomes prove nothing. The next read of the row identifies the writer, and the lease expires by
            // itself.
            _ => {}
        }
    }

    fn extend_lease(&mut self, epoch: u64, sent: Duration) {
        let before = self.lease.filter(|lease| lease.epoch == epoch).map_or(Duration::ZERO, |lease| lease.until);
        self.lease = Some(WriterLease { epoch, sent, until: before.max(sent + LEASE) });
    }

    /// Extends the lease during flow control. An expired lease is restored only once the other members have had time to
    /// observe the pause, too.
    fn extend_during_pause(&mut self, epoch: u64, now: Duration) {
        let since =
            self.pause.filter(|(_, last)| now.saturating_sub(*last) <= MAX_ROUND_GAP).map_or(now, |(first, _)| first);
        self.pause = Some((since, now));
        let valid = self.lease.is_some_and(|lease| lease.epoch == epoch && now < lease.until);
        if valid || now.saturating_sub(since) >= LEASE {
            self.extend_lease(epoch, now);
        }
    }

    /// Drops the lease and all timers, but keeps the observed row, whose timeout restarts anyway. Otherwise this member
    /// could grant nothing until the next heartbeat.
    fn reset_lease(&mut self) {
        self.pause = None;
        self.lease = None;
        self.last_round_at = None;
        self.caught_up_at = None;
        self.unverified_since = None;
    }

    fn observe_row(&mut self, row: &ElectionRow, now: Duration, had_gap: bool) {
        match &mut self.observed {
            Some(observed) if observed.row == *row => {
                if had_gap {
                    observed.since = observed.since.max(now);
                    observed.vacant_since = None;
                }
            }
            _ => {
                let unclaimed = self.observed.is_some();
                let stalled_in_same_epoch =
                    |w: &&ObservedRow| w.was_stalled && (&w.row.host, w.row.epoch) == (&row.host, row.epoch);
                let since = self.observed.as_ref().filter(stalled_in_same_epoch).map_or(now, |w| w.since.max(now));
                self.observed = Some(ObservedRow {
                    row: row.clone(),
                    since,
                    was_stalled: false,
                    vacant_since: None,
                    has_no_pending_claim: unclaimed,
                });
            }
        }
    }

    /// The expiry of this host's lease, from its last acknowledged heartbeat or from the other members' grants.
    /// If the row names this host in an unknown epoch, the claim preceded a restart or its reply was lost. The lease
    /// then starts with the next acknowledged write of that epoch. The same applies after the lease has expired,
    /// because the members that grant now may not know of a newer claim.
    fn update_lease_expiry(&mut self, row: &ElectionRow, member: &MemberState) -> Option<Duration> {
        let lease = self.lease.as_mut().filter(|held| held.epoch == row.epoch && member.now < held.until)?;
        if let Some(granted) = member.received_grant.as_ref().filter(|g| g.host == self.me && g.epoch == row.epoch) {
            lease.until = lease.until.max(granted.until);
        }
        Some(lease.until)
    }

    /// Decides when the election row names this host as the writer.
    fn decide_as_writer(&self, row: &ElectionRow, until: Option<Duration>, now: Duration) -> (Reason, Option<Action>) {
        let due =
            until.is_none() || self.last_write_at.is_none_or(|last| now.saturating_sub(last) >= HEARTBEAT_INTERVAL);
        let reason = if until.is_some() { Reason::Writer } else { Reason::Unconfirmed };
        (reason, due.then_some(Action::Heartbeat { epoch: row.epoch }))
    }

    /// Decides when the election row names another host as the writer, or none.
    fn decide_as_standby(&mut self, row: &ElectionRow, member: &MemberState) -> (Reason, Option<Action>) {
        self.lease = None;
        let Some(observed) = &mut self.observed else { return (Reason::Vacant, None) };
        if !has_left_view(row, &member.view, &self.me, &self.order) {
            let is_busy = |it: &Grant| it.host == row.host && it.epoch == row.epoch && member.now < it.until;
            if member.paused || member.received_grant.as_ref().is_some_and(is_busy) {
                observed.since = observed.since.max(member.now);
            }
            let unverified_for = self.unverified_since.map(|since| member.now.saturating_sub(since));
            if let Some(stall) = unverified_for.filter(|stall| *stall >= STALL_THRESHOLD) {
                observed.since = observed.since.max(member.now + LATE_HEARTBEAT_AGE + stall);
                observed.was_stalled = true;
            }
            let heartbeat_age = member.now.saturating_sub(observed.since);
            let caught_up_age = self.caught_up_at.map(|at| member.now.saturating_sub(at));
            if heartbeat_age >= LATE_HEARTBEAT_AGE && caught_up_age.is_none_or(|ago| ago >= CATCH_UP_VALIDITY / 2) {
                self.unverified_since.get_or_insert(member.now);
            }
            if heartbeat_age < HEARTBEAT_TIMEOUT || caught_up_age.is_none_or(|ago| ago >= CATCH_UP_VALIDITY) {
                observed.vacant_since = None;
                return (Reason::OtherWriter(row.host.clone()), None);
            }
        }
        let vacant_since = *observed.vacant_since.get_or_insert(member.now);
        // Count the candidates that precede this host in the order and are in the view, except the old writer.
        let earlier_candidates = self
            .order
            .iter()
            .take_while(|h| **h != self.me)
            .filter(|h| **h != row.host && member.view.hosts.contains(h))
            .count();
        let mut wait = CLAIM_STAGGER * u32::try_from(earlier_candidates).unwrap_or(u32::MAX);
        wait += match member.fitness {
            Fitness::Donor => DONOR_CLAIM_DELAY,
            Fitness::SuspectData => SUSPECT_DATA_CLAIM_DELAY,
            Fitness::Synced | Fitness::Unfit => Duration::ZERO,
        };
        let due = member.now.saturating_sub(vacant_since) >= wait;
        (Reason::Vacant, due.then_some(Action::Claim { seen: row.epoch, beat: row.beat }))
    }
}

/// Whether the row's host has certainly left the cluster. The view is trusted only if it contains this host and no
/// unknown members.
fn has_left_view(row: &ElectionRow, view: &GaleraView, me: &str, order: &[String]) -> bool {
    if row.host.is_empty() || !order.contains(&row.host) {
        return true;
    }
    let is_trusted = view.unknown_members == 0 && view.hosts.iter().any(|h| h == me);
    is_trusted && !view.hosts.contains(&row.host)
}

#[cfg(test)]
mod tests;
