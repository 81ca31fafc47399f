//! A host without the lease: it rejects writes, replicates from the primary, and claims a free lease if it is eligible.
//!
//! The *record* is the [`Record`] in etcd. A *lineage* is the binary log history since the primary's promotion.

use std::time::Duration;

use super::{EtcdWrite, Node, Observed, Phase};
use crate::{Action, BinaryLog, EtcdFacts, Leader, Member, Record, RecordUpdate, Role, Server, ServerStatus, Task};

/// How long a free lease is reserved for the target of a switchover.
const SWITCHOVER_GRACE: Duration = Duration::from_secs(2);

impl Node {
    pub(super) fn follow(&mut self, now: Duration, out: &mut Vec<Action>) {
        if !self.client_port.is_rule_known || self.client_port.open_until.is_some() {
            self.client_port.is_rule_known = true;
            self.client_port.open_until = None;
            out.push(Action::CloseGate);
        }
        self.release_virtual_ip(out);
        let wait_reason = self.follow_step(now, out);
        if let Phase::Follow { waits: stored_reason } = &mut self.phase {
            *stored_reason = wait_reason;
            self.serve_reads(now, out);
        }
    }

    /// Opens a replica's client port for reads, with a deadline as on the primary. If the server is unresponsive, its
    /// state is unknown, and readers keep access until the current deadline.
    fn serve_reads(&mut self, now: Duration, out: &mut Vec<Action>) {
        let may_serve_reads = match self.local().map(|s| &s.server) {
            Some(Server::Up(status)) => {
                let is_log_intact = self.record().is_none_or(|record| record.log_broken_at.is_none());
                is_log_intact
                    && !status.writable
                    && status.source.as_ref().is_some_and(|s| !s.diverged && !s.rows_differ)
                    && !self.in_flight.killing
            }
            Some(Server::Unresponsive) if !self.in_flight.killing => return,
            _ => false,
        };
        let validity = self.settings.timing.fence;
        if !may_serve_reads {
            if self.client_port.read_until.take().is_some() {
                out.push(Action::CloseGate);
            }
        } else if self.client_port.read_until.is_none_or(|until| until < now + validity / 2) {
            self.client_port.read_until = Some(now + validity);
            out.push(Action::OpenGateReadOnly { until: now + validity });
        }
    }

    /// Takes the next step as a replica. Returns why it waits, unless it is replicating normally.
    fn follow_step(&mut self, now: Duration, out: &mut Vec<Action>) -> Option<&'static str> {
        // The server is writable without a lease, for example because the agent was down for too long.
        if let Some(status) =
            self.server_status().filter(|status| status.writable && self.server_idle() && !self.is_paused())
        {
            if status.source.is_some() {
                self.start_task(Task::RestoreReadOnly(true), out);
            } else {
                self.fence("stray-primary", false, out);
            }
            return None;
        }
        if self.unresponsive_since.is_some_and(|since| self.is_hung(now, since, 5 * self.settings.timing.silence))
            // A restart would disqualify the only host that can take over.
            && (self.leaderless_since.is_none()
                || self.commands.force
                || self.record().is_none_or(|r| r.member(self.me()).is_none()))
            // A healthy server can be unresponsive for long during these tasks. Any other task is blocked by a hang.
            && !matches!(self.in_flight.task, Some(Task::Start(_) | Task::Rebuild(_) | Task::AuditLog))
            && !self.in_flight.killing
        {
            self.in_flight.killing = true;
            out.push(Action::Kill);
            return Some("server-silent");
        }
        let Some(view) = self.view().cloned() else { return Some("no-store") };
        if let Some(Leader { host, epoch }) = &view.leader
            && host == self.me()
        {
            // This process does not know the lease: a claim's reply was lost, or an earlier process held it.
            if self.etcd_idle() {
                self.release(now, *epoch, out);
            }
            return Some("stale-lead");
        }
        let Some(record) = view.current_record() else { return self.bootstrap_if_requested(now, &view, out) };
        match view.leader.as_ref() {
            None => self.claim_if_eligible(now, record, &view, out),
            Some(leader) if leader.epoch == record.epoch => {
                self.depose(now, &view, out);
                self.follow_primary(now, record, leader, &view, out)
            }
            Some(leader) => self.await_promotion(record, leader, out),
        }
    }

    /// There is no record: the database is new, or etcd has lost its data. Only an operator's command bootstraps it.
    fn bootstrap_if_requested(
        &mut self,
        now: Duration,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        // Epochs can restart with a new etcd, so the old lineage number is meaningless.
        self.lineage = None;
        let can_bootstrap = match self.local().map(|s| s.server.clone()) {
            Some(Server::Stopped) => true,
            Some(Server::Up(status)) => match &status.source {
                None => true,
                // A replica whose record was lost with etcd's members: it first applies everything that it has
                // received.
                Some(source) => {
                    if self.commands.bootstrap && source.io_running {
                        self.start_task(Task::StopIo, out);
                    } else if self.commands.bootstrap && status.written.covers(&source.received) {
                        self.start_task(Task::Detach, out);
                    }
                    false
                }
            },
            _ => false,
        };
        if self.commands.bootstrap
            && view.leader.is_none()
            && can_bootstrap
            && now >= self.retry_at.max(self.promised_until)
        {
            self.claim(view, out);
        }
        Some("no-record")
    }

    /// Replicates from the lease holder, whose promotion is complete.
    fn follow_primary(
        &mut self,
        now: Duration,
        record: &Record,
        leader: &Leader,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        // The promotion for which this host delayed its claim is complete.
        self.no_claim_before = Duration::ZERO;
        self.commands.pause = None;
        if record.log_broken_at.is_some() {
            return Some("log-broken");
        }
        if self.commands.rebuild {
            return self.rebuild(now, "ordered", record, leader, out);
        }
        if record.paused {
            // Commits must not wait for a replica that the operator has stopped, so the synchronous role still moves.
            if let Some(status) = self
                .server_status()
                .filter(|status| status.source.as_ref().is_some_and(|s| s.io_running && s.sql_running))
                .cloned()
            {
                self.update_semi_sync(record, &status, view, out);
                return status
                    .source
                    .is_none_or(|it| it.host != leader.host || it.diverged || it.unaudited)
                    .then_some("paused");
            }
            return Some("paused");
        }
        if self.log_broken_at.is_some() {
            return self.rebuild(now, "log-broken", record, leader, out);
        }
        let Some(local) = self.local() else { return Some("no-sight") };
        let status = match &local.server {
            Server::Up(status) => status.clone(),
            // The primary has every acknowledged write, so the clone discards only unacknowledged ones.
            Server::Stopped if self.recovery_failed => {
                return self.rebuild(now, "recovery-failed", record, leader, out);
            }
            Server::Stopped => {
                if now >= self.retry_at {
                    self.start_task(Task::Start(Role::Replica), out);
                }
                return Some("start");
            }
            Server::Unresponsive => return Some("server-silent"),
        };
        if status.source.as_ref().is_some_and(|source| source.unaudited) {
            if now >= self.retry_at {
                self.start_task(Task::AuditLog, out);
            }
            return Some("audit");
        }
        if status.log == BinaryLog::Failed
            && !status.out_of_space
            && self.server_idle()
            && self.stop_blocker(now).is_none()
        {
            self.fence("log-failed", false, out);
            return None;
        }
        let same_lineage = self.lineage() == Some(record.lineage);
        let Some(source) = status.source.as_ref().filter(|s| same_lineage && s.host == leader.host) else {
            // Transactions beyond the start of the lineage were never acknowledged, and the primary lacks them.
            if !same_lineage && !record.begins.covers(&status.written) {
                let why = if record.begins.is_empty() { "log-broken" } else { "unacknowledged" };
                return self.rebuild(now, why, record, leader, out);
            }
            self.start_copy(now, record, Task::Follow(leader.host.clone()), out);
            return Some("follow");
        };
        if source.diverged {
            return self.rebuild(now, "diverged", record, leader, out);
        }
        if !source.sql_running {
            if self.start_copy(now, record, Task::Follow(leader.host.clone()), out) {
                self.retry_at = now + Duration::from_secs(1);
            }
            return Some("not-applying");
        }
        if !source.io_running {
            self.start_task(Task::StartIo, out);
            return Some("not-receiving");
        }
        self.update_semi_sync(record, &status, view, out);
        None
    }

    fn rebuild(
        &mut self,
        now: Duration,
        why: &'static str,
        record: &Record,
        leader: &Leader,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        if self.start_copy(now, record, Task::Rebuild(leader.host.clone()), out) {
            self.clone_reason = why;
        }
        Some("rebuild")
    }

    /// Starts a task that makes this host's log a prefix of the primary's. Returns whether it started.
    fn start_copy(&mut self, now: Duration, record: &Record, task: Task, out: &mut Vec<Action>) -> bool {
        let can_start = now >= self.retry_at && self.server_idle();
        if can_start {
            self.in_flight.copy_lineage = Some(record.lineage);
            self.start_task(task, out);
        }
        can_start
    }

    /// Enables acknowledgements only after this host's report announces them, and disables them as soon as they are not
    /// wanted.
    fn update_semi_sync(&mut self, record: &Record, status: &ServerStatus, view: &EtcdFacts, out: &mut Vec<Action>) {
        let wanted = self.record_requires_acks(record, status, view);
        let declared = view.report(self.me()).is_some_and(|r| r.semi && r.instance == status.instance);
        if wanted != status.semi_sync_replica && (!wanted || declared) {
            self.start_task(Task::SetSemiSyncReplica(wanted), out);
        }
    }

    /// Whether the record requires this server instance to acknowledge.
    pub(super) fn record_requires_acks(&self, record: &Record, status: &ServerStatus, view: &EtcdFacts) -> bool {
        let me = self.me();
        match record.member(me) {
            Some(member) if member.instance == status.instance => {
                // If the record has two replicas, the outgoing one stops acknowledging once the other starts.
                let leaves = record.sync.len() > 1 && record.wanted.as_deref().is_some_and(|w| w != me);
                let replaced = record.wanted.as_ref().and_then(|w| view.report(w)).is_some_and(|r| r.semi);
                !(leaves && replaced)
            }
            _ => record.sync.is_empty() && record.wanted.as_deref() == Some(me),
        }
    }

    /// The lease holder has not written its epoch to the record yet. If it is a replica being promoted, this host
    /// stops receiving from the old primary and keeps its relay log.
    fn await_promotion(&mut self, record: &Record, leader: &Leader, out: &mut Vec<Action>) -> Option<&'static str> {
        if leader.host != record.primary.host
            && self.server_status().and_then(|u| u.source.as_ref()).is_some_and(|s| s.io_running)
        {
            self.start_task(Task::StopIo, out);
        }
        Some("promotion")
    }

    /// No host holds the lease. Claims it if this host is eligible.
    fn claim_if_eligible(
        &mut self,
        now: Duration,
        record: &Record,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> Option<&'static str> {
        let since = self.leaderless_since.unwrap_or(now);
        let waited = now.saturating_sub(since);
        let reserved = record.handover.as_deref().is_some_and(|h| h != self.me());
        if now < self.no_claim_before.max(self.promised_until) || (reserved && waited < SWITCHOVER_GRACE) {
            return Some("courtesy");
        }
        match self.eligibility(record, view) {
            Eligibility::LastPrimary if record.paused => {
                // The operator decides when a stopped server starts.
                if now < self.retry_at
                    || (self.server_status().is_none() && self.commands.pause != Some(false) && !self.commands.force)
                {
                    return Some("paused");
                }
                if self.commands.force {
                    self.commands.pause = Some(false);
                }
                self.claim(view, out);
            }
            Eligibility::SyncReplica => self.claim(view, out),
            // A synchronous replica is ready at once, whereas this server may have to start first.
            Eligibility::LastPrimary if !record.sync.is_empty() && waited < self.settings.timing.courtesy => {
                return Some("courtesy");
            }
            Eligibility::LastPrimary if now >= self.retry_at => self.claim(view, out),
            Eligibility::LastPrimary => return Some("retry"),
            Eligibility::None => {
                if self.commands.force {
                    self.force_failover(now, record, view, out);
                }
                return Some("not-eligible");
            }
        }
        Some("claim")
    }

    /// Whether this host may acquire the lease now, and in which role.
    pub(super) fn eligibility(&self, record: &Record, view: &EtcdFacts) -> Eligibility {
        let Some(Observed { value: local, .. }) = &self.local else { return Eligibility::None };
        let is_last_primary = record.primary.host == self.me() && local.data_id.as_ref() == Some(&record.primary.data);
        match &local.server {
            Server::Stopped if is_last_primary => Eligibility::LastPrimary,
            Server::Up(status)
                if is_last_primary && status.source.is_none() && self.replica_with_lost_writes().is_none() =>
            {
                Eligibility::LastPrimary
            }
            Server::Up(status) => {
                let is_same_instance = record.member(self.me()).is_some_and(|m| m.instance == status.instance);
                let is_applying = status.source.as_ref().is_none_or(|s| s.sql_running && !s.diverged && !s.rows_differ);
                // Another replica's received position is valid only for the instance in the record.
                let has_reported = |m: &&Member| view.report(&m.host).is_some_and(|r| r.instance == m.instance);
                let all_reported = record.sync.iter().filter(|m| m.host != self.me()).all(|m| has_reported(&m));
                if is_same_instance && is_applying && all_reported && !record.paused {
                    Eligibility::SyncReplica
                } else {
                    Eligibility::None
                }
            }
            Server::Stopped | Server::Unresponsive => Eligibility::None,
        }
    }

    fn claim(&mut self, view: &EtcdFacts, out: &mut Vec<Action>) {
        // A task in progress could resume receiving after the lease is acquired.
        if self.etcd_idle() && self.server_idle() {
            self.in_flight.etcd_write = Some(EtcdWrite::Claim);
            self.phase = Phase::Claim;
            out.push(Action::Claim { record: view.record_revision() });
        }
    }

    /// A forced failover: records this host as the synchronous replica, even if it lacks writes.
    fn force_failover(&mut self, now: Duration, record: &Record, view: &EtcdFacts, out: &mut Vec<Action>) {
        let status = match self.local().map(|s| s.server.clone()) {
            Some(Server::Up(status)) if !status.writable => status,
            // Starting as a primary keeps the log's tail.
            Some(Server::Stopped) if now >= self.retry_at => return self.start_task(Task::Start(Role::Primary), out),
            _ => return,
        };
        if status.source.as_ref().is_some_and(|s| !s.sql_running || s.diverged || s.rows_differ) {
            // This discards the received transactions that the server cannot apply.
            return self.start_task(Task::Detach, out);
        }
        if self.etcd_idle() && self.server_idle() {
            let member = Member { host: self.me().to_owned(), instance: status.instance.clone() };
            let record = Record { sync: vec![member], wanted: None, handover: None, paused: false, ..record.clone() };
            let update =
                RecordUpdate { record, expected_revision: view.record_revision(), epoch: None, unchanged: [].into() };
            self.send_record_update(update, out);
        }
    }
}

/// Why a host may acquire the lease.
pub(super) enum Eligibility {
    /// It is the last primary, and still has its data.
    LastPrimary,
    /// It is a synchronous replica, and is still the instance in the record.
    SyncReplica,
    None,
}
