//! Failsafe mode: keeps a primary serving during an etcd outage.
//!
//! A member that cannot read etcd promises, on request, not to acquire the lease for `Timing::ttl`. If all other
//! members promise, the primary extends its deadline by `Timing::fence`, which keeps the usual safety margin. The
//! failover record in etcd cannot change meanwhile, so commits still wait for the same replica.

use std::collections::BTreeMap;
use std::time::Duration;

use super::{Node, Phase};
use crate::Action;

/// The primary's failsafe state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Failsafe {
    requested_at: Option<Duration>,
    /// No other host acquires the lease before this.
    confirmed_until: Duration,
}

impl Failsafe {
    pub(super) fn was_confirmed(&self) -> bool {
        !self.confirmed_until.is_zero()
    }
}

impl Node {
    /// Promises not to become the primary, and returns for how long the current primary may rely on that.
    ///
    /// A member that reads etcd refuses, so a primary that alone has lost etcd is replaced. It keeps confirming briefly
    /// after an outage, because the primary may reconnect later.
    pub fn confirm_primary(&mut self, now: Duration) -> Option<Duration> {
        let timing = self.settings.timing;
        let lacks_etcd = !self.has_recent_view(now) || now < self.reconnected_at + timing.ttl;
        (lacks_etcd && matches!(self.phase, Phase::Follow { .. }) && !self.commands.force).then(|| {
            self.promised_until = now + timing.ttl;
            timing.fence
        })
    }

    /// Until when this host must not acquire the lease. The agent persists this before it sends a confirmation.
    pub fn promised_until(&self) -> Duration {
        self.promised_until
    }

    #[must_use]
    pub fn with_promise(self, promised_until: Duration) -> Self {
        Self { promised_until, ..self }
    }

    /// Whether all other members currently confirm this primary.
    pub fn is_confirmed_by_peers(&self, now: Duration) -> bool {
        matches!(&self.phase, Phase::Lead(lead) if now < lead.failsafe.confirmed_until)
    }

    /// Whether a promise to this primary could still delay its successor.
    pub(super) fn may_hold_peer_promises(&self, now: Duration) -> bool {
        let Phase::Lead(lead) = &self.phase else { return false };
        lead.failsafe.requested_at.is_some_and(|requested_at| now < requested_at + self.settings.timing.ttl)
    }

    pub(super) fn request_peer_confirmations(&mut self, now: Duration, out: &mut Vec<Action>) {
        let timing = self.settings.timing;
        let continues = self.is_confirmed_by_peers(now) && !self.has_recent_view(now);
        let Phase::Lead(lead) = &mut self.phase else { return };
        let needed =
            lead.lease.opened && now < lead.lease.until && (continues || timing.is_overdue(lead.lease.until, now));
        if needed
            && !self.in_flight.awaiting_peers
            && lead.failsafe.requested_at.is_none_or(|requested_at| now >= requested_at + timing.renew / 4)
        {
            self.in_flight.awaiting_peers = true;
            lead.failsafe.requested_at = Some(now);
            out.push(Action::RequestConfirmations);
        }
    }

    pub(super) fn on_peer_confirmations(
        &mut self,
        now: Duration,
        sent: Duration,
        confirmed: &BTreeMap<String, Duration>,
        out: &mut Vec<Action>,
    ) {
        self.in_flight.awaiting_peers = false;
        let Phase::Lead(lead) = &mut self.phase else { return };
        let mut others = self.settings.hosts.iter().filter(|host| **host != self.settings.me);
        let shortest =
            others.try_fold(self.settings.timing.fence, |minimum, host| Some(minimum.min(*confirmed.get(host)?)));
        // After the deadline, another host may have been the primary in between.
        if let Some(valid_for) = shortest.filter(|_| now < lead.lease.until) {
            lead.failsafe.confirmed_until = sent + valid_for;
            lead.extend_to(sent + valid_for, out);
        }
    }
}
