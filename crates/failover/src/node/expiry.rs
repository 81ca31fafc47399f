//! Handles a primary whose lease deadline has passed, or whose leader key has disappeared.
//!
//! If another host may take over, the server is killed, so that its unacknowledged commits can be truncated. Otherwise a kill
//! would only add a crash recovery to the outage: the primary blocks clients while it has no lease, and acquires a new one.

use std::time::Duration;

use super::renewal::Renewal;
use super::{EtcdWrite, Node, Phase};
use crate::{Action, Leader, Record, WriteOutcome};

/// From its first read of etcd, a restarted agent has this long to renew an inherited lease that etcd has not expired yet.
const RESTART_GRACE: Duration = Duration::from_secs(1);

impl Node {
    pub(super) fn check_lease(&mut self, now: Duration, out: &mut Vec<Action>) {
        let Phase::Lead(lead) = &self.phase else { return };
        let lease = lead.lease;
        if self.has_lost_leader_key() && !self.may_reacquire(now) {
            self.lose_lease("lease-gone", false, now, out);
        } else if lease.has_expired(now) {
            let restarted = self.first_view_at.is_none_or(|first| now < first + RESTART_GRACE);
            if lease.opened && (restarted || self.own_record().is_some_and(|record| !allows_failover(record))) {
                self.close_gate("lease", out);
                self.release_virtual_ip(out);
            } else {
                self.lose_lease("lease-over", true, now, out);
            }
        }
    }

    pub(super) fn has_lost_leader_key(&self) -> bool {
        let (Phase::Lead(lead), Some(view)) = (&self.phase, self.view()) else { return false };
        view.leader.as_ref().is_none_or(|leader| leader.epoch != lead.lease.epoch)
    }

    /// Whether no other host can acquire the lease at present.
    pub(super) fn may_reacquire(&self, now: Duration) -> bool {
        let (Phase::Lead(lead), Some(view), Some(record)) = (&self.phase, self.view(), self.own_record()) else {
            return false;
        };
        let is_lease_free = view.leader.as_ref().is_none_or(|leader| leader.host == self.me());
        lead.lease.opened && is_lease_free && (!allows_failover(record) || self.is_confirmed_by_peers(now))
    }

    pub(super) fn reacquire(&mut self, out: &mut Vec<Action>) {
        // The response to a renewal of the old lease must not be applied to the new one.
        let Some(view) = self.view().filter(|_| self.etcd_idle() && !self.in_flight.renewing) else { return };
        let (write, action) = match &view.leader {
            // An earlier attempt succeeded without a response, so this host does not know the ID of that lease.
            Some(leader) => (EtcdWrite::Release, Action::Release { epoch: leader.epoch }),
            None => (EtcdWrite::Reacquire, Action::Claim { record: view.record_revision() }),
        };
        self.in_flight.etcd_write = Some(write);
        out.push(action);
    }

    pub(super) fn on_reacquire_result(
        &mut self,
        now: Duration,
        outcome: WriteOutcome,
        sent: Duration,
        out: &mut Vec<Action>,
    ) {
        self.in_flight.etcd_write = None;
        self.in_flight.view_stale_before = now;
        let (WriteOutcome::Done(epoch), Phase::Lead(lead), Some(view)) = (outcome, &mut self.phase, &mut self.view)
        else {
            return;
        };
        let until = sent + self.settings.timing.fence;
        lead.lease.epoch = epoch;
        lead.lease.until = lead.lease.until.max(until);
        lead.renewal = Renewal::new(until);
        self.in_flight.heartbeat_sent = None;
        if view.value.revision < epoch {
            view.value.leader = Some(Leader { host: self.settings.me.clone(), epoch });
            view.value.revision = epoch;
        }
        out.push(Action::PersistLease(Some(lead.lease)));
    }
}

fn allows_failover(record: &Record) -> bool {
    !record.sync.is_empty() && !record.paused
}
