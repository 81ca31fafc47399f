//! What a host says of its own server, for the primary and for whoever asks how things are.

use std::time::Duration;

use super::{Node, Phase};
use crate::{Action, BinaryLog, EtcdFacts, Report, Server, Task, Up};

/// A report that says nothing new is repeated so often: a heartbeat.
const HEARTBEAT: Duration = Duration::from_secs(2);
/// Positions change all the time; so often they are told, unless somebody waits for them.
const PROGRESS: Duration = Duration::from_millis(500);
const AWAITED: Duration = Duration::from_millis(50);

impl Node {
    pub(super) fn tell(&mut self, now: Duration, out: &mut Vec<Action>) {
        let fresh = self.view.as_ref().is_some_and(|at| at.asked >= self.lanes.store_floor);
        // etcd drops a write that it forwards to a lost leader, and the lane would stay blocked beyond the election.
        if self.lanes.telling.is_some() || now < self.tell_after || !fresh || !self.hears(now) {
            return;
        }
        let Some(view) = self.view() else { return };
        let (leads, heartbeat) = match &self.phase {
            Phase::Lead(lead) => (lead.terms(now, self.settings.timing), lead.renewal.heartbeat_due),
            _ => (None, false),
        };
        // A heartbeat cannot wait for a busy server, so it repeats the previous report.
        let repeated = || view.report(self.me()).filter(|_| heartbeat).map(|report| (report.clone(), None));
        let Some((report, record)) = self.report(view).filter(|_| self.server_idle()).or_else(repeated) else { return };
        let report = Report { leads, sent: None, challenges: self.challenge(now, view), ..report };
        let before = self.said.as_ref();
        let since = before.map_or(Duration::MAX, |at| now.saturating_sub(at.asked));
        let due = match before.map(|at| &at.what) {
            Some(said) if *said == report => since >= HEARTBEAT,
            Some(said) if only_positions(said, &report) => since >= if self.awaited(view) { AWAITED } else { PROGRESS },
            _ => true,
        };
        if due || heartbeat {
            let seen = view.report_revision(self.me());
            if let Phase::Lead(lead) = &mut self.phase {
                lead.renewal.heartbeat_due = false;
            }
            self.lanes.heartbeat = heartbeat.then_some(now);
            self.lanes.telling = Some(report.clone());
            out.push(Action::Tell { report: Report { sent: leads.and(Some(now)), ..report }, seen, record });
        }
    }

    /// The report, and the record's revision that it holds for only.
    fn report(&self, view: &EtcdFacts) -> Option<(Report, Option<u64>)> {
        let up = match &self.local()?.server {
            // The previous report is the evidence for an agent that restarts now.
            Server::Up(_) if self.breach().is_some() => return None,
            Server::Up(up) => up,
            // A server that is gone acknowledges nothing, and starts without.
            Server::Stopped => {
                return Some((
                    Report { lineage: self.lineage(), watermark: self.watermark(view), ..Report::default() },
                    None,
                ));
            }
            // It may yet do what it could.
            Server::Silent => return None,
        };
        let declared = view.report(self.me()).is_some_and(|r| r.semi && r.instance == up.instance);
        let asked = self.asked(up, view);
        let semi = up.semi_replica || asked;
        // A promise to acknowledge counts only as long as the primary still asks for it.
        let guard = (semi && !declared && !up.semi_replica).then(|| view.record_revision());
        let report = Report {
            lineage: self.lineage(),
            stopped_for: self.stopped_for(up, view),
            rests: self.orders.rest.is_some() || up.log != BinaryLog::Complete,
            watermark: self.watermark(view),
            ..Self::said_of(up, semi)
        };
        Some((report, guard))
    }

    fn said_of(up: &Up, semi: bool) -> Report {
        let source = up.source.as_ref();
        Report {
            instance: up.instance.clone(),
            source: source.map(|s| s.host.clone()),
            io: source.is_some_and(|s| s.io),
            sql: source.is_some_and(|s| s.sql),
            semi,
            received: source.map(|s| s.received.clone()).unwrap_or_default().or_further(&up.written),
            applied: up.written.clone(),
            rows_differ: source.is_some_and(|s| s.rows_differ),
            out_of_space: up.out_of_space,
            ..Report::default()
        }
    }

    /// Whether the primary asks this host to acknowledge.
    fn asked(&self, up: &Up, view: &EtcdFacts) -> bool {
        let Some(record) = view.known() else { return false };
        let owner = view.leader.as_ref().filter(|l| l.epoch == record.epoch && l.host != self.me());
        let follows = owner.is_some_and(|l| up.source.as_ref().is_some_and(|s| s.host == l.host && s.io && s.sql));
        follows && matches!(self.phase, Phase::Follow { .. }) && self.asked_to_acknowledge(record, up, view)
    }

    /// The epoch that this host has stopped receiving for.
    fn stopped_for(&self, up: &Up, view: &EtcdFacts) -> Option<u64> {
        let leader = view.leader.as_ref()?;
        let promoted = view.known().is_some_and(|r| r.epoch != leader.epoch && r.primary.host != leader.host);
        let stopped = up.source.as_ref().is_none_or(|s| !s.io) && !matches!(self.lanes.server, Some(Task::StartIo));
        (promoted && stopped && leader.host != self.me()).then_some(leader.epoch)
    }

    /// Whether somebody waits for this host's positions.
    pub(super) fn awaited(&self, view: &EtcdFacts) -> bool {
        let me = Some(self.me());
        let Some(record) = view.known() else { return false };
        let promotion = view.leader.as_ref().is_some_and(|l| l.epoch != record.epoch);
        record.handover.as_deref() == me || record.wanted.as_deref() == me || promotion
    }
}

fn only_positions(before: &Report, after: &Report) -> bool {
    let steady = |r: &Report| Report {
        received: Default::default(),
        applied: Default::default(),
        watermark: Default::default(),
        ..r.clone()
    };
    steady(before) == steady(after)
}
