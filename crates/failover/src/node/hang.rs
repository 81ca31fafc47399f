//! Decides when to kill an unresponsive server. It is not killed while it is busy or failover is paused.

use std::time::Duration;

use super::{LeaderState, Node, Phase};
use crate::{OnReplicaLoss, Record, Report};

/// Without a successor, a kill only helps a server that would never recover by itself.
const NO_SUCCESSOR_TIMEOUT: Duration = Duration::from_secs(30);

impl Node {
    /// Whether a synchronous replica could be promoted now.
    ///
    /// The replica need not have the primary's whole log: with a full disk, the primary's position includes
    /// transactions that were never written. The replica always has the acknowledged ones.
    pub fn has_successor(&self, now: Duration) -> bool {
        let (Some(view), Some(record)) = (self.view(), self.record()) else { return false };
        !record.paused
            && record.sync.iter().any(|member| {
                let ready =
                    |r: &Report| r.instance == member.instance && r.io && r.sql && !r.rows_differ && !r.out_of_space;
                self.has_recent_report(now, &member.host) && view.report(&member.host).is_some_and(ready)
            })
    }

    /// Whether a stall that began at `since` has lasted for `limit` while the server was not busy.
    pub(super) fn is_hung(&self, now: Duration, since: Duration, limit: Duration) -> bool {
        !self.is_paused() && now.saturating_sub(since.max(self.busy_at)) >= limit
    }

    /// Always false without a recent read of etcd, because no replica can be promoted while etcd is down.
    pub(super) fn primary_is_hung(&self, now: Duration, since: Duration) -> bool {
        let limit = if self.has_successor(now) { 2 * self.settings.timing.silence } else { NO_SUCCESSOR_TIMEOUT };
        self.has_recent_view(now) && self.is_hung(now, since, limit)
    }

    /// Whether the primary answers queries but cannot commit, and a failover or a restart would help.
    pub(super) fn cannot_commit(&self, now: Duration, record: &Record) -> bool {
        let Phase::Lead(LeaderState { canary_stuck_since, stalled, .. }) = &self.phase else { return false };
        // With `OnReplicaLoss::Degrade`, commits should no longer wait. If they do, the server hangs on the new
        // connection that would turn the wait off.
        let degrades = record.sync.is_empty() && self.settings.on_replica_loss == OnReplicaLoss::Degrade;
        let since = if degrades {
            stalled.map(|(since, _)| since)
        } else {
            canary_stuck_since.filter(|_| self.has_successor(now))
        };
        since.is_some_and(|since| self.primary_is_hung(now, since))
    }
}
