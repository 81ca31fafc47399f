//! Checks that the primary's commits are logged and wait for the synchronous replica.
//!
//! When either is no longer true, the primary blocks clients, and then removes all failover candidates from the record.
//! Replicas must then become synchronous again in the usual way, which proves that they have every write.

use std::time::Duration;

use super::{Node, Phase};
use crate::{Action, BinaryLog, EtcdFacts, OnReplicaLoss, Position, Record, ServerStatus, Task};

/// A new log starts this far beyond the highest known sequence number. No replica finds its position in it, even if it is
/// offline now, so each one is cloned.
const SEQUENCE_GAP: u64 = 1_000_000;
const SETTINGS_RESTORE_INTERVAL: Duration = Duration::from_millis(500);
/// If settings cannot be restored within this time, no replica may be synchronous.
const SETTINGS_RESTORE_TIMEOUT: Duration = Duration::from_secs(10);

impl Node {
    /// Detects commits that bypassed the binary log or the replica. Runs after every event, before fencing or a new
    /// report can erase the evidence.
    pub(super) fn check_guarantee(&mut self, out: &mut Vec<Action>) {
        let (Some(status), Some(record), Phase::Lead(lead)) = (self.server_status(), self.own_record(), &self.phase)
        else {
            return;
        };
        if status.source.is_some() {
            return;
        }
        // The last report reveals a log reset that happened while the agent was not running.
        let reported = self.view().and_then(|view| view.report(self.me())).filter(|it| it.instance == status.instance);
        let highest =
            reported.map_or(0, |it| it.applied.sequence()).max(lead.highest_sequence).max(status.written.sequence());
        let broken = status.log != BinaryLog::Complete || (lead.lease.opened && status.written.sequence() < highest);
        // Semi-synchronous mode can be turned off and on again between two probes.
        let fallbacks = status.fallbacks;
        let was_off =
            !status.semi_sync_primary || (fallbacks > 0 && lead.fallbacks.is_some_and(|before| before != fallbacks));
        let semi_sync_bypassed = !record.sync.is_empty() && (lead.semi_sync_bypassed || (lead.lease.opened && was_off));
        let (recorded, paused) = (record.log_broken_at.is_some(), record.paused);
        self.log_broken_at = self.log_broken_at.or(broken.then_some(highest)).filter(|_| !recorded);
        if let Phase::Lead(lead) = &mut self.phase {
            (lead.highest_sequence, lead.semi_sync_bypassed, lead.fallbacks) =
                (highest, semi_sync_bypassed, Some(fallbacks));
            lead.log_restarted &= recorded;
        }
        if let Some(breach) = self.guarantee_violation().filter(|_| !paused) {
            self.close_gate(breach, out);
        }
    }

    /// Why this primary's server no longer provides the durability that the record states.
    pub fn guarantee_violation(&self) -> Option<&'static str> {
        let Phase::Lead(lead) = &self.phase else { return None };
        self.log_broken_at.and(Some("log-broken")).or(lead.semi_sync_bypassed.then_some("semi-sync-off"))
    }

    pub(super) fn clear_sync_replicas(&mut self, record: &Record, out: &mut Vec<Action>) {
        let log_broken_at = record.log_broken_at.or(self.log_broken_at);
        self.update_record(Record { sync: vec![], wanted: None, handover: None, log_broken_at, ..record.clone() }, out);
    }

    /// Why no replica can be synchronous at present, regardless of its position.
    pub fn sync_blocker(&self) -> Option<&'static str> {
        let (status, view, record) = (self.server_status()?, self.view()?, self.own_record()?);
        let members = view.reports.values().filter(|(report, _)| report.semi).count();
        let observed = self.local.as_ref()?.as_of;
        if record.log_broken_at.is_some() {
            Some(if status.log == BinaryLog::Filtered { "log-filtered" } else { "log-broken" })
        } else if status.foreign_replica && status.acking_replicas as usize > members {
            Some("foreign-replica")
        } else {
            self.restore_attempts
                .filter(|(first, _)| observed > *first + SETTINGS_RESTORE_TIMEOUT)
                .and(Some("settings"))
        }
    }

    /// Replaces a broken binary log with an empty one, which starts a new [`Record::lineage`]. Returns whether clients
    /// must wait.
    pub(super) fn repair_log(
        &mut self,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) -> bool {
        let (Some(broken_at), Phase::Lead(lead)) = (record.log_broken_at, &self.phase) else { return false };
        let (restarted, highest) = (lead.log_restarted, lead.highest_sequence.max(broken_at));
        let postponed = record.paused || status.out_of_space || status.log == BinaryLog::Filtered;
        if postponed && self.settings.on_replica_loss == OnReplicaLoss::Degrade {
            return false;
        }
        self.close_gate("log-broken", out);
        if postponed || !self.server_idle() {
            return true;
        }
        if status.log == BinaryLog::Failed {
            self.fence("log-failed", true, out);
        } else if restarted {
            // Revisions only grow, so this one differs from every earlier lineage number.
            let (lineage, begins) = (view.record_revision(), Position::default());
            self.update_record(Record { lineage, begins, log_broken_at: None, ..record.clone() }, out);
        } else {
            let received = view.reports.values().flat_map(|(report, _)| [&report.received, &report.watermark]);
            let after = received.map(Position::sequence).fold(highest, u64::max) + SEQUENCE_GAP;
            self.start_task(Task::RestartLog { after }, out);
        }
        true
    }

    /// Restores changed durability variables. Runs on every member, because a replica keeps its variables when it is
    /// promoted.
    pub(super) fn restore_settings(&mut self, now: Duration, out: &mut Vec<Action>) {
        let managed = self.record().is_some_and(|record| !record.paused) && !matches!(self.phase, Phase::Claim);
        if !managed || !self.server_status().is_some_and(|status| status.settings_changed) {
            self.restore_attempts = None;
        } else if self.server_idle()
            && self.restore_attempts.is_none_or(|(_, last)| now >= last + SETTINGS_RESTORE_INTERVAL)
        {
            self.restore_attempts = Some((self.restore_attempts.map_or(now, |(first, _)| first), now));
            self.start_task(Task::RestoreSettings, out);
        }
    }
}
