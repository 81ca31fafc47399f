//! Promotion: the steps from acquiring the lease to accepting writes.
//!
//! A synchronous replica stops receiving, applies its relay log, resets its source, and updates the record. The last
//! primary starts with the unacknowledged tail of its binary log, and waits until a synchronous replica has that tail
//! too. The client port stays closed until the record names this epoch.

use std::time::Duration;

use super::{Node, Phase};
use crate::{Action, BinaryLog, DataDirectory, EtcdFacts, Member, Position, Record, Role, Server, ServerStatus, Task};

/// With two synchronous replicas, how long to wait for the other's report.
const OTHER_REPLICA_TIMEOUT: Duration = Duration::from_secs(3);
/// The maximum age of a recent etcd read: two or three read intervals on a busy primary, and over one on an idle
/// primary.
const VIEW_AGE_LIMIT: Duration = Duration::from_millis(500);
/// How long the last primary's server may take to start before the lease is released.
const START_TIMEOUT: Duration = Duration::from_secs(60);

impl Node {
    pub(super) fn lead(&mut self, now: Duration, out: &mut Vec<Action>) {
        self.request_peer_confirmations(now, out);
        // Before the first etcd read, only a server whose commits wait for a replica is known to be safe.
        if self.view.is_some()
            || self.server_status().is_some_and(|status| status.semi_sync_primary && status.log == BinaryLog::Complete)
        {
            self.renew_gate(out);
        }
        if self.has_lost_leader_key() {
            return self.reacquire(out);
        }
        let has_recent_view = self.has_recent_view(now);
        let Phase::Lead(lead) = &mut self.phase else { return };
        if has_recent_view && !self.in_flight.renewing && now >= lead.renew_at {
            self.in_flight.renewing = true;
            lead.renew_at = now + self.settings.timing.renew;
            lead.renewal.heartbeat_due = true;
            out.push(Action::Renew);
        }
        if lead.lease.has_expired(now) {
            return;
        }
        let (epoch, since, opened) = (lead.lease.epoch, lead.since, lead.lease.opened);
        let Some(view) = self.view().cloned() else { return };
        if self.local.as_ref().is_none_or(|at| at.as_of < since) {
            return;
        }
        match view.current_record() {
            Some(record) if record.epoch == epoch => self.serve(now, &record.clone(), &view, out),
            // The lease was reacquired, and the server has kept running.
            Some(record) if opened && record.primary.host == self.me() => {
                self.update_record(Record { epoch, ..record.clone() }, out);
            }
            current => {
                let waits = self.promote(now, since, current, &view, out);
                if let (Phase::Lead(lead), Some(waits)) = (&mut self.phase, waits) {
                    lead.wait_reason = waits;
                }
            }
        }
    }

    /// Whether etcd has answered a read recently. Without this check, a host that can send but not receive, or cannot
    /// parse what it reads, would keep renewing a lease that it cannot use.
    pub(super) fn has_recent_view(&self, now: Duration) -> bool {
        let max_age = VIEW_AGE_LIMIT.max(self.settings.timing.renew * 3 / 5);
        self.view.as_ref().is_some_and(|at| now.saturating_sub(at.as_of) <= max_age)
    }

    fn promote(
        &mut self,
        now: Duration,
        since: Duration,
        record: Option<&Record>,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        let member = record.and_then(|r| r.member(self.me())).cloned();
        let is_last_primary = record.is_none_or(|r| r.primary.host == self.me());
        let status = match self.local().map(|s| s.server.clone()) {
            Some(Server::Up(status)) => status,
            Some(Server::Stopped) if is_last_primary => {
                if now >= self.retry_at {
                    self.start_task(Task::Start(Role::Primary), out);
                }
                if now.saturating_sub(since) > START_TIMEOUT {
                    self.abort_promotion(now, "start-failed", out);
                }
                return Some("start");
            }
            Some(Server::Unresponsive) if is_last_primary && now.saturating_sub(since) <= START_TIMEOUT => {
                return Some("start");
            }
            Some(Server::Unresponsive)
                if self.unresponsive_since.is_none_or(|at| now.saturating_sub(at) < self.settings.timing.silence) =>
            {
                return Some("look");
            }
            _ => {
                self.abort_promotion(now, "server-lost", out);
                return None;
            }
        };
        // After a forced failover, even the last primary starts a new `Record::lineage`, because its log may be
        // shorter than it was.
        let forced = member.as_ref().is_some_and(|member| member.instance == status.instance);
        if is_last_primary && !forced {
            self.resume_as_primary(now, since, record, &status, view, out)
        } else {
            self.take_over(now, since, member, &status, view, out)
        }
    }

    /// Promotes the last primary, or the first one during bootstrap.
    fn resume_as_primary(
        &mut self,
        now: Duration,
        since: Duration,
        record: Option<&Record>,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        if status.source.is_some() {
            self.abort_promotion(now, "follows", out);
            return None;
        }
        if self.replica_with_lost_writes().is_some() {
            self.abort_promotion(now, "not-eligible", out);
            return None;
        }
        let sync = record.filter(|_| self.log_broken_at.is_none()).map(|r| r.sync.clone()).unwrap_or_default();
        if !sync.is_empty() && !status.semi_sync_primary {
            self.start_task(Task::SetSemiSyncPrimary(true), out);
            return Some("semi");
        }
        // The tail becomes visible to clients when the port opens, and then counts as acknowledged.
        let has_tail = |m: &Member| {
            view.report(&m.host).is_some_and(|r| r.instance == m.instance && r.received.covers(&status.written))
        };
        let tail_replicated = sync.is_empty() || sync.iter().any(has_tail);
        // Measured up to the last answered etcd read, as in `is_lost`.
        let as_of = self.view.as_ref().map_or(since, |at| at.as_of);
        let may_wait = as_of.saturating_sub(since) < 2 * self.settings.timing.patience;
        if !tail_replicated && may_wait {
            return Some("tail");
        }
        let sync = if tail_replicated { sync } else { vec![] };
        let log = record.map_or((None, status.written.clone()), |r| (Some(r.lineage), r.begins.clone()));
        self.write_epoch_record(sync, log, view, out);
        Some("record")
    }

    /// Promotes a synchronous replica.
    fn take_over(
        &mut self,
        now: Duration,
        since: Duration,
        member: Option<Member>,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        if member.is_none_or(|m| m.instance != status.instance) {
            self.abort_promotion(now, "other-instance", out);
            return None;
        }
        // From here on, the old primary cannot acknowledge writes. This fence does not depend on clocks.
        if status.source.as_ref().is_some_and(|s| s.io_running) {
            self.start_task(Task::StopIo, out);
            return Some("stop-receiving");
        }
        if !self.server_idle() {
            return Some("look");
        }
        let received = status
            .source
            .as_ref()
            .map_or_else(Position::default, |s| s.received.clone())
            .max_per_domain(&status.written);
        match self.other_is_ahead(&received, view) {
            Some(false) => {}
            Some(true) => {
                self.abort_promotion(now, "other-goes-further", out);
                return None;
            }
            None if now.saturating_sub(since) < OTHER_REPLICA_TIMEOUT => return Some("other-member"),
            None => {
                self.abort_promotion(now, "other-member", out);
                return None;
            }
        }
        if let Some(source) = &status.source {
            if !source.sql_running || source.rows_differ {
                self.abort_promotion(now, "not-applying", out);
                return None;
            }
            if !status.written.covers(&received) {
                self.close_sessions(out);
                return Some("drain");
            }
            self.start_task(Task::Detach, out);
            return Some("detach");
        }
        self.write_epoch_record(vec![], (None, status.written.clone()), view, out);
        Some("record")
    }

    /// A reader's transaction or a backup can block the applier indefinitely. The client port is closed, so no new
    /// sessions follow.
    fn close_sessions(&mut self, out: &mut Vec<Action>) {
        if let Phase::Lead(lead) = &mut self.phase
            && !lead.sessions_closed
        {
            lead.sessions_closed = true;
            self.start_task(Task::CloseSessions, out);
        }
    }

    /// Whether another synchronous replica has received more. `None` until it has stopped receiving for this epoch and
    /// reported its position.
    fn other_is_ahead(&self, received: &Position, view: &EtcdFacts) -> Option<bool> {
        let Phase::Lead(lead) = &self.phase else { return None };
        for other in view.current_record()?.sync.iter().filter(|m| m.host != self.me()) {
            let report = view
                .report(&other.host)
                .filter(|r| r.instance == other.instance && r.stopped_for == Some(lead.lease.epoch))?;
            if !received.covers(&report.received) {
                return Some(true);
            }
        }
        Some(false)
    }

    /// Writes the record for this epoch. `log` is the lineage to continue (`None` starts a new one) and its start
    /// position.
    fn write_epoch_record(
        &mut self,
        sync: Vec<Member>,
        log: (Option<u64>, Position),
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) {
        let Phase::Lead(lead) = &self.phase else { return };
        let epoch = lead.lease.epoch;
        let Some(data) = self.local().and_then(|s| s.data_id.clone()) else { return };
        if self.server_idle() {
            let primary = DataDirectory { host: self.me().to_owned(), data };
            let (lineage, begins) = (log.0.unwrap_or(epoch), log.1);
            let paused = view.current_record().is_some_and(|record| record.paused);
            let (wanted, handover) = (None, None);
            // Kept even after a forced failover: the former primary has writes that its position does not show.
            let log_broken_at = view.current_record().and_then(|record| record.log_broken_at).or(self.log_broken_at);
            self.update_record(
                Record { epoch, primary, lineage, begins, sync, wanted, handover, paused, log_broken_at },
                out,
            );
        }
    }

    /// Releases a lease under which no write was accepted.
    fn abort_promotion(&mut self, now: Duration, why: &'static str, out: &mut Vec<Action>) {
        if self.in_flight.etcd_write.is_some() {
            return;
        }
        self.lose_lease(why, true, now, out);
        // Longer than the last primary's delay, so that it can acquire the lease instead.
        self.no_claim_before = now + self.settings.timing.courtesy * 3 / 2;
    }
}
