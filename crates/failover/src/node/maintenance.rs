//! Decides when a server may be stopped for maintenance.
//!
//! A restarted synchronous replica can no longer be promoted. Writes wait for it, and if the primary fails before
//! another replica is synchronous, no host can take over. The synchronous role therefore moves first.

use std::time::Duration;

use super::{Node, Phase};
use crate::{EtcdFacts, Record, Report, Server};

/// The time that another host's report may take to be read here.
const REPORT_DELAY: Duration = Duration::from_millis(500);

/// Why a host's server should not be stopped yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopBlocker {
    /// It holds the lease, or is acquiring it.
    HoldsLease,
    /// It is synchronous, and another replica can replace it.
    AwaitsReplacement,
    /// It may be synchronous and has no recent report from the primary, so it may have the only copy of some
    /// acknowledged writes.
    MayTakeOver,
}

impl Node {
    /// Why this host's server must keep running, if it must.
    pub fn stop_blocker(&self, now: Duration) -> Option<StopBlocker> {
        if !matches!(self.phase, Phase::Follow { .. }) {
            return Some(StopBlocker::HoldsLease);
        }
        if self.local().is_some_and(|local| local.server == Server::Stopped) {
            return None;
        }
        let Some(view) = self.view() else { return Some(StopBlocker::MayTakeOver) };
        let record = view.current_record()?;
        let member = record.member(self.me());
        if member.is_none() && record.wanted.as_deref() != Some(self.me()) {
            return None;
        }
        if let Some(member) = member.filter(|_| !self.is_primary_alive(now, record, view)) {
            // A server that missed one probe may still be the synchronous replica.
            return self
                .server_status()
                .is_none_or(|status| status.instance == member.instance)
                .then_some(StopBlocker::MayTakeOver);
        }
        // The primary may have added this host to the record since the last read.
        if view.leader.is_some() && !self.is_primary_alive(now, record, view) {
            return Some(StopBlocker::MayTakeOver);
        }
        // Right after a switchover the other replicas do not follow the new primary yet.
        let follows = |report: &Report| report.source.is_some() && report.sql;
        let can_replace = |host: &String| {
            self.has_recent_report(now, host)
                && !self.is_unreliable(host, view)
                && view.report(host).is_some_and(follows)
        };
        let mut others = self.settings.hosts.iter().filter(|host| *host != self.me() && **host != record.primary.host);
        others.any(can_replace).then_some(StopBlocker::AwaitsReplacement)
    }

    /// A lease outlives a failed primary by seconds, so the primary must have reported since `PrepareStop` arrived.
    fn is_primary_alive(&self, now: Duration, record: &Record, view: &EtcdFacts) -> bool {
        let primary = &record.primary.host;
        let reported_since = |requested_at| {
            self.reports_seen.get(primary).is_some_and(|(_, seen_at)| *seen_at > requested_at + REPORT_DELAY)
        };
        let holds_lease = view.leader.as_ref().is_some_and(|leader| leader.epoch == record.epoch);
        holds_lease
            && self.has_recent_report(now, primary)
            && self.commands.stop_requested_at.is_none_or(reported_since)
    }

    /// Whether a host should not be synchronous because it may be stopped at any moment: it is in maintenance, or
    /// reports a planned stop. A replica whose rows differ counts too, because it cannot be promoted. So does one that
    /// is out of space or has a bad link.
    pub(super) fn is_unreliable(&self, host: &str, view: &EtcdFacts) -> bool {
        self.in_maintenance.contains(host)
            || self.impaired.contains(host)
            || view.report(host).is_some_and(|report| report.rests || report.rows_differ || report.out_of_space)
    }
}
