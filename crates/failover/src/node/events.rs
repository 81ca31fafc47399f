//! Applies events to the node's state. The only decisions here are those that follow directly from a reply.

use std::time::Duration;

use super::{EtcdWrite, LeaderState, Lease, Node, Observed, Phase};
use crate::{Action, Event, Leader, OperatorCommand, Server, Task, TaskOutcome, WriteOutcome};

/// The delay after a failed start or copy.
const RETRY_INTERVAL: Duration = Duration::from_secs(3);
/// The delay after a failed report. A rejected write would be rejected again until etcd has been read.
const REPORT_RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// Reads of etcd that are further apart were interrupted by an outage.
const ETCD_OUTAGE_GAP: Duration = Duration::from_secs(1);

impl Node {
    pub(super) fn apply_event(&mut self, now: Duration, event: Event, out: &mut Vec<Action>) {
        match event {
            Event::Tick => {}
            Event::InMaintenance(hosts) => self.in_maintenance = hosts,
            Event::Impaired(hosts) => self.impaired = hosts,
            Event::PeersAnswered { sent, confirmed } => self.on_peer_confirmations(now, sent, &confirmed, out),
            Event::EtcdFacts { view, as_of } => self.on_etcd_facts(now, view, as_of, out),
            Event::ServerFacts { local, as_of } => {
                // Replies can arrive out of order.
                if self.local.as_ref().is_some_and(|at| at.as_of > as_of) {
                    return;
                }
                match local.server {
                    Server::Unresponsive => self.unresponsive_since = self.unresponsive_since.or(Some(as_of)),
                    Server::Up(_) | Server::Stopped => self.unresponsive_since = None,
                }
                if local.busy {
                    self.busy_at = now;
                }
                self.commands.stop_requested_at =
                    self.commands.stop_requested_at.filter(|_| local.server != Server::Stopped);
                self.local = Some(Observed { value: local, as_of });
            }
            Event::Claimed { stored: outcome, sent } if self.in_flight.etcd_write == Some(EtcdWrite::Reacquire) => {
                self.on_reacquire_result(now, outcome, sent, out);
            }
            Event::Claimed { stored: outcome, sent } => self.on_claim_result(now, outcome, sent, out),
            Event::Renewed { sent } => {
                self.in_flight.renewing = false;
                self.on_keep_alive(sent, out);
            }
            Event::RenewalFailed { gone } => {
                self.in_flight.renewing = false;
                if gone && matches!(self.phase, Phase::Lead(_)) && !self.may_reacquire(now) {
                    self.lose_lease("lease-gone", false, now, out);
                } else if let Phase::Lead(lead) = &mut self.phase {
                    lead.renew_at = now + self.settings.timing.renew / 5;
                }
            }
            Event::RecordUpdated(outcome) => self.on_record_update_result(now, outcome),
            Event::ReportPublished(outcome) => {
                let published_report =
                    self.in_flight.pending_report.take().filter(|_| matches!(outcome, WriteOutcome::Done(_)));
                self.on_heartbeat_result(now, published_report.is_some(), out);
                if published_report.is_none() {
                    (self.next_report_at, self.report_failed_at) = (now + REPORT_RETRY_INTERVAL, now);
                }
                if let (WriteOutcome::Done(revision), Some(report)) = (outcome, published_report) {
                    self.last_report = Some(Observed { value: report.clone(), as_of: now });
                    let me = self.settings.me.clone();
                    if let Some(at) = &mut self.view
                        && at.value.reports.get(&me).is_none_or(|(_, known)| *known < revision)
                    {
                        at.value.reports.insert(me, (report, revision));
                    }
                }
            }
            Event::Released => {
                self.in_flight.etcd_write = None;
                self.in_flight.view_stale_before = now;
            }
            Event::Killed => {
                self.in_flight.killing = false;
                self.in_flight.probe_stale_before = now;
                self.unresponsive_since = None;
                if let Some(at) = &mut self.local {
                    at.value.server = Server::Stopped;
                    at.as_of = now;
                }
            }
            Event::TaskEnded { task, ended } => {
                let done = ended == TaskOutcome::Done;
                self.in_flight.task = None;
                self.in_flight.probe_stale_before = now;
                if matches!(task, Task::Follow(_) | Task::Rebuild(_)) {
                    let lineage = self.in_flight.copy_lineage.take();
                    self.lineage = if done { lineage } else { self.lineage };
                }
                if matches!(task, Task::Start(_)) || (matches!(task, Task::Rebuild(_)) && done) {
                    self.recovery_failed = ended == TaskOutcome::RecoveryFailed;
                }
                match task {
                    // Another start would fail in the same way.
                    Task::Start(_) if ended == TaskOutcome::RecoveryFailed => {}
                    Task::Start(_) | Task::Rebuild(_) | Task::Follow(_) | Task::AuditLog if !done => {
                        self.retry_at = now + RETRY_INTERVAL
                    }
                    // A completed clone fulfils a rebuild command and replaces a broken log.
                    Task::Rebuild(_) => (self.commands.rebuild, self.log_broken_at) = (false, None),
                    Task::RestartLog { .. } => {
                        if let Phase::Lead(lead) = &mut self.phase {
                            lead.log_restarted = done;
                        }
                    }
                    Task::Quiesce if done => {
                        if let Phase::Lead(LeaderState { switchover: Some(switchover), .. }) = &mut self.phase {
                            switchover.quiesced_at = Some(now);
                        }
                    }
                    _ => {}
                }
            }
            Event::ReplicasAdmitted(hosts) => {
                self.in_flight.admitting = false;
                self.admitted = Some(Observed { value: hosts, as_of: now });
            }
            Event::Command(command) => {
                self.commands.received_at = now;
                match command {
                    OperatorCommand::Bootstrap => self.commands.bootstrap = true,
                    OperatorCommand::Force => self.commands.force = true,
                    OperatorCommand::PrepareStop => {
                        self.commands.stop_requested_at = self.commands.stop_requested_at.or(Some(now))
                    }
                    OperatorCommand::Pause(paused) => self.commands.pause = self.own_record().and(Some(paused)),
                    OperatorCommand::Rebuild => self.commands.rebuild = true,
                    // A host without the lease drops the command, so that it does not switch over after a later
                    // promotion.
                    OperatorCommand::Switchover { to } => {
                        self.commands.switchover = matches!(self.phase, Phase::Lead(_)).then_some(to);
                    }
                }
            }
        }
    }

    fn on_etcd_facts(&mut self, now: Duration, view: crate::EtcdFacts, as_of: Duration, out: &mut Vec<Action>) {
        if self.view.as_ref().is_some_and(|at| at.value.revision > view.revision) {
            return;
        }
        self.first_view_at.get_or_insert(now);
        if self.view.as_ref().is_none_or(|previous| now > previous.as_of + ETCD_OUTAGE_GAP) {
            self.reconnected_at = now;
        }
        self.leaderless_since = if view.leader.is_some() { None } else { self.leaderless_since.or(Some(as_of)) };
        for (host, (_, revision)) in &view.reports {
            let last_seen = self.reports_seen.entry(host.clone()).or_insert((*revision, now));
            if last_seen.0 != *revision {
                *last_seen = (*revision, now);
            }
        }
        self.observe_heartbeat(now, &view);
        if let Phase::Lead(lead) = &self.phase
            && view.leader.as_ref().is_some_and(|leader| leader.epoch == lead.lease.epoch)
        {
            self.extend_by_read(&view, as_of, out);
        }
        self.view = Some(Observed { value: view, as_of });
    }

    /// The lease is counted from when the claim was sent, which is no later than its start in etcd.
    fn on_claim_result(&mut self, now: Duration, outcome: WriteOutcome, sent: Duration, out: &mut Vec<Action>) {
        self.in_flight.etcd_write = None;
        let WriteOutcome::Done(epoch) = outcome else {
            // If the claim succeeded without a reply, a later etcd read shows this host as the leader. The host then
            // releases that key.
            self.in_flight.view_stale_before = now;
            self.phase = Phase::Follow { waits: None };
            return;
        };
        let lease = Lease { epoch, until: sent + self.settings.timing.fence, opened: false, pinned: false };
        let me = self.settings.me.clone();
        if let Some(at) = &mut self.view {
            at.value.leader = Some(Leader { host: me, epoch });
            at.value.revision = at.value.revision.max(epoch);
        }
        self.leaderless_since = None;
        self.commands.bootstrap = false;
        self.commands.force = false;
        self.in_flight.heartbeat_sent = None;
        self.phase = Phase::Lead(LeaderState::new(lease, now));
        // From now on, the lease determines client access.
        if self.client_port.read_until.take().is_some() {
            out.push(Action::CloseGate);
        }
        out.push(Action::PersistLease(Some(lease)));
    }

    /// A committed update is applied to the cached etcd state at once. Otherwise, decisions wait for a new read of
    /// etcd.
    fn on_record_update_result(&mut self, now: Duration, outcome: WriteOutcome) {
        let pending = self.in_flight.etcd_write.take();
        match (outcome, pending, &mut self.view) {
            (WriteOutcome::Done(revision), Some(EtcdWrite::UpdateRecord(update)), Some(at)) => {
                at.value.revision = at.value.revision.max(revision);
                self.in_flight.settled_revision = Some(revision);
                if update.record.primary.host == self.settings.me {
                    self.lineage = Some(update.record.lineage);
                }
                at.value.record = Some((update.record, revision));
            }
            (WriteOutcome::Unknown, ..) => {
                self.in_flight.settled_revision = None;
                self.in_flight.view_stale_before = now;
            }
            _ => self.in_flight.view_stale_before = now,
        }
    }
}
