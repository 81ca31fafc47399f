//! Publishes this host's report, which the primary and status queries read.

use std::time::Duration;

use super::{Node, Phase};
use crate::{Action, BinaryLog, EtcdFacts, Report, Server, ServerStatus, Task};

/// An unchanged report is repeated at this interval, to show that the agent is alive.
const UNCHANGED_INTERVAL: Duration = Duration::from_secs(2);
/// Positions change constantly. They are published at this interval, unless another host is waiting for them.
const POSITION_INTERVAL: Duration = Duration::from_millis(500);
const AWAITED_POSITION_INTERVAL: Duration = Duration::from_millis(50);

impl Node {
    pub(super) fn publish_report(&mut self, now: Duration, out: &mut Vec<Action>) {
        let fresh = self.view.as_ref().is_some_and(|at| at.as_of >= self.in_flight.view_stale_before);
        // etcd drops a write that it forwards to a lost leader, which would block further reports beyond the election.
        if self.in_flight.pending_report.is_some() || now < self.next_report_at || !fresh || !self.has_recent_view(now)
        {
            return;
        }
        let Some(view) = self.view() else { return };
        let (leads, heartbeat) = match &self.phase {
            Phase::Lead(lead) => (lead.lease_parameters(now, self.settings.timing), lead.renewal.heartbeat_due),
            _ => (None, false),
        };
        // A heartbeat cannot wait for a busy server, so it repeats the previous report.
        let repeated = || view.report(self.me()).filter(|_| heartbeat).map(|report| (report.clone(), None));
        let Some((report, record)) = self.build_report(view).filter(|_| self.server_idle()).or_else(repeated) else {
            return;
        };
        let report = Report { leads, sent: None, challenges: self.challenge(now, view), ..report };
        let before = self.last_report.as_ref();
        let since = before.map_or(Duration::MAX, |at| now.saturating_sub(at.as_of));
        let due = match before.map(|at| &at.value) {
            Some(previous) if *previous == report => since >= UNCHANGED_INTERVAL,
            Some(previous) if differs_only_in_positions(previous, &report) => {
                since >= if self.is_position_awaited(view) { AWAITED_POSITION_INTERVAL } else { POSITION_INTERVAL }
            }
            _ => true,
        };
        if due || heartbeat {
            let seen = view.report_revision(self.me());
            if let Phase::Lead(lead) = &mut self.phase {
                lead.renewal.heartbeat_due = false;
            }
            self.in_flight.heartbeat_sent = heartbeat.then_some(now);
            self.in_flight.pending_report = Some(report.clone());
            out.push(Action::PublishReport { report: Report { sent: leads.and(Some(now)), ..report }, seen, record });
        }
    }

    /// The report, and the record revision on which its write is conditional, if any.
    fn build_report(&self, view: &EtcdFacts) -> Option<(Report, Option<u64>)> {
        let status = match &self.local()?.server {
            // Keep the previous report: a restarted agent needs it to detect the violation.
            Server::Up(_) if self.guarantee_violation().is_some() => return None,
            Server::Up(status) => status,
            // A stopped server acknowledges nothing, and restarts with acknowledgements off.
            Server::Stopped => {
                return Some((
                    Report { lineage: self.lineage(), watermark: self.watermark(view), ..Report::default() },
                    None,
                ));
            }
            // An unresponsive server may resume in its previous state, so the previous report stays.
            Server::Unresponsive => return None,
        };
        let declared = view.report(self.me()).is_some_and(|r| r.semi && r.instance == status.instance);
        let required = self.should_acknowledge(status, view);
        let semi = status.semi_sync_replica || required;
        // A promise to acknowledge counts only as long as the record still requests it.
        let guard = (semi && !declared && !status.semi_sync_replica).then(|| view.record_revision());
        let report = Report {
            lineage: self.lineage(),
            stopped_for: self.stopped_for(status, view),
            rests: self.commands.stop_requested_at.is_some() || status.log != BinaryLog::Complete,
            watermark: self.watermark(view),
            ..Self::base_report(status, semi)
        };
        Some((report, guard))
    }

    fn base_report(status: &ServerStatus, semi: bool) -> Report {
        let source = status.source.as_ref();
        Report {
            instance: status.instance.clone(),
            source: source.map(|s| s.host.clone()),
            io: source.is_some_and(|s| s.io_running),
            sql: source.is_some_and(|s| s.sql_running),
            semi,
            received: source.map(|s| s.received.clone()).unwrap_or_default().max_per_domain(&status.written),
            applied: status.written.clone(),
            rows_differ: source.is_some_and(|s| s.rows_differ),
            out_of_space: status.out_of_space,
            ..Report::default()
        }
    }

    /// Whether the primary requires this host to acknowledge.
    fn should_acknowledge(&self, status: &ServerStatus, view: &EtcdFacts) -> bool {
        let Some(record) = view.current_record() else { return false };
        let owner = view.leader.as_ref().filter(|l| l.epoch == record.epoch && l.host != self.me());
        let follows = owner
            .is_some_and(|l| status.source.as_ref().is_some_and(|s| s.host == l.host && s.io_running && s.sql_running));
        follows && matches!(self.phase, Phase::Follow { .. }) && self.record_requires_acks(record, status, view)
    }

    /// The epoch of the promotion for which this host has stopped receiving.
    fn stopped_for(&self, status: &ServerStatus, view: &EtcdFacts) -> Option<u64> {
        let leader = view.leader.as_ref()?;
        let promoted = view.current_record().is_some_and(|r| r.epoch != leader.epoch && r.primary.host != leader.host);
        let stopped =
            status.source.as_ref().is_none_or(|s| !s.io_running) && !matches!(self.in_flight.task, Some(Task::StartIo));
        (promoted && stopped && leader.host != self.me()).then_some(leader.epoch)
    }

    /// Whether another host is waiting for this host's positions.
    pub(super) fn is_position_awaited(&self, view: &EtcdFacts) -> bool {
        let me = Some(self.me());
        let Some(record) = view.current_record() else { return false };
        let promotion = view.leader.as_ref().is_some_and(|l| l.epoch != record.epoch);
        record.handover.as_deref() == me || record.wanted.as_deref() == me || promotion
    }
}

fn differs_only_in_positions(before: &Report, after: &Report) -> bool {
    let without_positions = |r: &Report| Report {
        received: Default::default(),
        applied: Default::default(),
        watermark: Default::default(),
        ..r.clone()
    };
    without_positions(before) == without_positions(after)
}
