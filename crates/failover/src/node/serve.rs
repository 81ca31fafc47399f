//! A running primary: it keeps the client port open while its lease is valid, detects failures of its own server, and
//! performs switchovers.

use std::collections::BTreeSet;
use std::time::Duration;

use super::flapping::{LONG_STALL, MAX_LOSSES};
use super::{LeaderState, Node, Observed, Phase, Switchover};
use crate::{Action, EtcdFacts, OnReplicaLoss, Record, Server, ServerStatus, Task};

/// A switchover is aborted this long after the client port was closed.
const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(3);
/// The time for the switchover target to read its name in the record.
const SWITCHOVER_NOTICE_DELAY: Duration = Duration::from_millis(250);
/// How long the switchover target may take to become synchronous.
const PREPARE_TIMEOUT: Duration = Duration::from_secs(60);

impl Node {
    pub(super) fn serve(&mut self, now: Duration, record: &Record, view: &EtcdFacts, out: &mut Vec<Action>) {
        if self.guarantee_violation().is_some() {
            return self.clear_sync_replicas(record, out);
        }
        self.apply_pause(now, record, view, out);
        self.update_admitted_replicas(record, view, out);
        let status = match self.local().map(|s| s.server.clone()) {
            Some(Server::Up(status)) => status,
            Some(Server::Unresponsive) => {
                if self.primary_is_hung(now, self.unresponsive_since.unwrap_or(now)) {
                    self.fence("server-silent", true, out);
                }
                return;
            }
            _ => return self.fence("server-ended", true, out),
        };
        if status.source.is_some() {
            return self.fence("follows", true, out);
        }
        self.track_stalls(now, record, &status);
        if self.cannot_commit(now, record) {
            return self.fence("server-stuck", true, out);
        }
        if self.repair_log(record, &status, view, out) {
            return;
        }
        self.start_switchover(now, record);
        if self.advance_switchover(now, record, &status, view, out) {
            return;
        }
        self.update_sync_replicas(now, record, &status, view, out);
        self.accept_writes(now, record, &status, view, out);
    }

    /// Tracks since when commits have been blocked, and why.
    fn track_stalls(&mut self, now: Duration, record: &Record, status: &ServerStatus) {
        let Phase::Lead(lead) = &mut self.phase else { return };
        let (before, observed) = (lead.stalled, self.local.as_ref().map_or(now, |at| at.as_of));
        lead.stalled = match lead.stalled {
            _ if status.waiting_commits == 0 => None,
            Some((since, count)) if count == status.acked_commits => Some((since, count)),
            _ => Some((now, status.acked_commits)),
        };
        // A stall is counted when it ends. If it never ends, the replica is removed anyway.
        if lead.stalled == before {
            lead.long_stall = before.is_some_and(|(since, _)| observed >= since + LONG_STALL);
        } else if let (true, [replica]) = (std::mem::take(&mut lead.long_stall), record.sync.as_slice()) {
            lead.stalls.add(now, &replica.host);
        }
        let has_no_replica = status.semi_sync_primary && status.acking_replicas == 0;
        lead.no_replica_since = if has_no_replica { lead.no_replica_since.or(Some(now)) } else { None };
        // A write that waits for an acknowledgement is not a failure of this server.
        let stuck = status.canary == Some(false) && status.waiting_commits == 0;
        lead.canary_stuck_since = if stuck { lead.canary_stuck_since.or(Some(now)) } else { None };
    }

    /// The hosts that may replicate: all except those that might acknowledge without the record requesting it.
    pub(super) fn allowed_replicas(&self, record: &Record, view: &EtcdFacts) -> BTreeSet<String> {
        let trusted = |host: &&String| {
            let requested =
                record.member(host).is_some() || (record.sync.is_empty() && record.wanted.as_ref() == Some(*host));
            record.log_broken_at.is_none() && (requested || view.report(host).is_some_and(|r| !r.semi))
        };
        self.settings.hosts.iter().filter(|h| *h != self.me()).filter(trusted).cloned().collect()
    }

    fn update_admitted_replicas(&mut self, record: &Record, view: &EtcdFacts, out: &mut Vec<Action>) {
        let hosts = self.allowed_replicas(record, view);
        if !self.in_flight.admitting && self.admitted.as_ref().is_none_or(|at| at.value != hosts) {
            self.in_flight.admitting = true;
            self.admitted = None;
            if let Phase::Lead(lead) = &mut self.phase {
                lead.catch_up_target = None;
            }
            out.push(Action::AdmitReplicas(hosts));
        }
    }

    /// Makes the server writable, and opens the client port until the lease's deadline.
    fn accept_writes(
        &mut self,
        now: Duration,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) {
        let needs_semi_sync = self.needs_semi_sync(now, record, status, view);
        if needs_semi_sync && !status.semi_sync_primary {
            self.start_task(Task::SetSemiSyncPrimary(true), out);
        }
        if !needs_semi_sync && status.semi_sync_primary && self.etcd_idle() {
            // Safe to turn off: the record names no other candidate, and no update that names one can still take
            // effect.
            if self.in_flight.settled_revision == Some(view.record_revision()) {
                self.start_task(Task::SetSemiSyncPrimary(false), out);
            } else {
                self.update_record(record.clone(), out);
            }
        }
        let Phase::Lead(lead) = &mut self.phase else { return };
        let until = lead.lease.until;
        let protected = if record.sync.is_empty() {
            self.settings.on_replica_loss == OnReplicaLoss::Degrade || (lead.lease.opened && status.semi_sync_primary)
        } else {
            status.semi_sync_primary
        };
        if !protected {
            return self.close_gate("synchronous", out);
        }
        if !status.writable && self.client_port.open_until.is_some() && (lead.was_writable || lead.lease.pinned) {
            if !record.paused {
                self.start_task(Task::RestoreReadOnly(false), out);
            }
            return;
        }
        if !status.writable {
            lead.wait_reason = "writable";
            if self.in_flight.task.is_none() && !lead.lease.opened {
                lead.lease.opened = true;
                // Persisted before the task runs, because a restarted agent must know that the server may be writable.
                out.push(Action::PersistLease(Some(lead.lease)));
            }
            self.start_task(Task::AcceptWrites { until }, out);
            return;
        }
        lead.was_writable = true;
        self.open_gate(out);
    }

    fn open_gate(&mut self, out: &mut Vec<Action>) {
        let Phase::Lead(lead) = &self.phase else { return };
        let until = lead.lease.gate_deadline();
        if self.client_port.open_until.replace(until) != Some(until) {
            self.client_port.may_hold_vip = true;
            out.push(Action::OpenGate { until });
        }
    }

    /// Moves an open client port's deadline with the lease, even while the server stalls. A restarted agent extends it
    /// only after it has seen the server writable.
    pub(super) fn renew_gate(&mut self, out: &mut Vec<Action>) {
        let Phase::Lead(lead) = &self.phase else { return };
        let serving = lead.was_writable || self.server_status().is_some_and(|status| status.writable);
        if self.client_port.open_until.is_some_and(|until| serving || lead.lease.gate_deadline() < until) {
            self.open_gate(out);
        }
    }

    /// Blocks clients, but keeps the server and the lease.
    pub(super) fn close_gate(&mut self, why: &'static str, out: &mut Vec<Action>) {
        if let Phase::Lead(lead) = &mut self.phase {
            lead.wait_reason = why;
        }
        if self.client_port.open_until.take().is_some() {
            out.push(Action::CloseGate);
        }
    }

    /// Starts the switchover that the operator has requested, if there is a valid target.
    fn start_switchover(&mut self, now: Duration, record: &Record) {
        // Without a named target, wait for a synchronous replica. The command eventually expires.
        if self.commands.switchover == Some(None) && record.sync.is_empty() {
            return;
        }
        let Some(to) = self.commands.switchover.take().filter(|_| !record.paused) else { return };
        let to = to.or_else(|| record.sync.first().map(|m| m.host.clone()));
        let me = self.settings.me.clone();
        let known = |host: &String| *host != me && self.settings.hosts.contains(host);
        if let (Some(to), Phase::Lead(lead)) = (to.filter(known), &mut self.phase)
            && lead.switchover.is_none()
        {
            lead.switchover =
                Some(Switchover { to, requested_at: now, recorded_at: None, gate_closed_at: None, quiesced_at: None });
        }
    }

    /// Advances a switchover. Returns whether it has reached the stage at which the primary does nothing else.
    fn advance_switchover(
        &mut self,
        now: Duration,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> bool {
        let Phase::Lead(LeaderState { switchover: Some(switchover), lease, losses, .. }) = &self.phase else {
            // An aborted switchover leaves its target in the record.
            return false;
        };
        let (switchover, epoch) = (switchover.clone(), lease.epoch);
        let has_timed_out = match switchover.gate_closed_at {
            Some(gate_closed_at) => now.saturating_sub(gate_closed_at) > SWITCHOVER_TIMEOUT,
            None => now.saturating_sub(switchover.requested_at) > PREPARE_TIMEOUT,
        };
        // Each attempt to make a flapping or out-of-space host synchronous pauses writes, and removes the working
        // replica from the record.
        let is_unfit = record.member(&switchover.to).is_none()
            && (losses.count(now, &switchover.to) >= MAX_LOSSES
                || view.report(&switchover.to).is_some_and(|report| report.out_of_space));
        if has_timed_out || is_unfit {
            if let Phase::Lead(lead) = &mut self.phase {
                lead.switchover = None;
            }
            return false;
        }
        let Some(member) = record.sync.first().filter(|m| record.sync.len() == 1 && m.host == switchover.to).cloned()
        else {
            return false;
        };
        let Some(report) =
            view.report(&member.host).filter(|r| r.instance == member.instance && r.io && r.sql && !r.rows_differ)
        else {
            return false;
        };
        if switchover.gate_closed_at.is_none() {
            // Wait while the target has a backlog or a large transaction to apply, because clients would wait for it.
            let has_backlog =
                report.applied.behind(&status.written) > 1000 || !self.is_within_lag_limit(&report.applied);
            if has_backlog || self.may_hold_peer_promises(now) || !self.server_idle() || !self.etcd_idle() {
                return false;
            }
            if record.handover.as_ref() != Some(&switchover.to) {
                self.update_record(Record { handover: Some(switchover.to.clone()), ..record.clone() }, out);
                return false;
            }
            let Phase::Lead(LeaderState { switchover: Some(switchover), .. }) = &mut self.phase else { return false };
            // Once the target has read its name, it polls and reports more often, which shortens the interruption.
            if now.saturating_sub(*switchover.recorded_at.get_or_insert(now)) < SWITCHOVER_NOTICE_DELAY {
                return false;
            }
            switchover.gate_closed_at = Some(now);
            out.push(Action::CloseGate);
            self.client_port.open_until = None;
            self.start_task(Task::Quiesce, out);
            return true;
        }
        let Some(quiesced_at) = switchover.quiesced_at else {
            self.start_task(Task::Quiesce, out);
            return true;
        };
        // The probe must have started after the last write completed.
        let settled = self.local.as_ref().is_some_and(|at| at.as_of >= quiesced_at)
            && !status.writable
            && status.waiting_commits == 0;
        if settled && report.received.covers(&status.written) && self.etcd_idle() && self.server_idle() {
            out.push(Action::ReleaseVip);
            self.client_port.may_hold_vip = false;
            self.release(now, epoch, out);
            self.no_claim_before = now + self.settings.timing.courtesy;
        }
        true
    }

    /// Whether commits must wait for an acknowledgement.
    fn needs_semi_sync(&self, now: Duration, record: &Record, status: &ServerStatus, view: &EtcdFacts) -> bool {
        if !record.sync.is_empty() || self.settings.on_replica_loss == OnReplicaLoss::Block {
            return true;
        }
        let Phase::Lead(lead) = &self.phase else { return false };
        // Wait only for a candidate that has connected in synchronous mode. Its report announces that mode earlier, and
        // it never acknowledges what it receives in between.
        let connected = |host: &String| {
            status.acking_replicas > 0 && self.admitted.as_ref().is_some_and(|a| a.value.contains(host))
        };
        let ready = |host: &String| {
            view.report(host).is_some_and(|r| r.semi && r.io) && (status.semi_sync_primary || connected(host))
        };
        now >= lead.next_add_attempt_at && record.wanted.as_ref().is_some_and(ready)
    }
}

impl<T> Observed<T> {
    /// The value, if it was observed at or after `time`.
    pub(super) fn since(&self, time: Duration) -> Option<&T> {
        (self.as_of >= time).then_some(&self.value)
    }
}
