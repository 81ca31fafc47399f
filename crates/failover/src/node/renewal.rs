//! Extends the leader's lease.
//!
//! The lease can end in two ways: etcd expires it, or a synchronous replica deposes the holder (`takeover`). The holder
//! tracks a deadline for each, and fences itself at the earlier one. Both deadlines precede the event that they guard
//! against by `ttl - fence`.

use std::time::Duration;

use super::takeover::CHALLENGE_WINDOW;
use super::{LeaderState, Node, Phase};
use crate::{Action, EtcdFacts, LeaseParameters, Timing};

/// A replica can no longer challenge a heartbeat of this age, which is the first step of a takeover. The extra two
/// seconds allow for different clock rates.
const UNCHALLENGEABLE_AGE: Duration = CHALLENGE_WINDOW.saturating_add(Duration::from_secs(2));

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Renewal {
    /// The deadline that guards against expiry in etcd.
    expiry_deadline: Duration,
    /// The deadline that guards against a takeover.
    takeover_deadline: Duration,
    /// Whether the next report is sent at once, as a heartbeat.
    pub(super) heartbeat_due: bool,
}

impl Renewal {
    pub(super) fn new(until: Duration) -> Self {
        Self { expiry_deadline: until, takeover_deadline: until, heartbeat_due: false }
    }
}

impl LeaderState {
    /// The lease parameters to publish. `None` while a deadline inherited from an agent with longer timeouts is later
    /// than `timing` allows.
    pub(super) fn lease_parameters(&self, now: Duration, timing: Timing) -> Option<LeaseParameters> {
        (self.lease.until <= now + timing.fence).then(|| timing.lease_parameters(self.lease.epoch))
    }

    fn extend(&mut self, out: &mut Vec<Action>) {
        self.extend_to(self.renewal.expiry_deadline.min(self.renewal.takeover_deadline), out);
    }

    pub(super) fn extend_to(&mut self, until: Duration, out: &mut Vec<Action>) {
        if until > self.lease.until {
            self.lease.until = until;
            out.push(Action::PersistLease(Some(self.lease)));
        }
    }
}

impl Node {
    /// Handles etcd's confirmation of the keep-alive that was sent at `sent`.
    pub(super) fn on_keep_alive(&mut self, sent: Duration, out: &mut Vec<Action>) {
        let Phase::Lead(lead) = &mut self.phase else { return };
        lead.renewal.expiry_deadline = lead.renewal.expiry_deadline.max(sent + self.settings.timing.fence);
        lead.extend(out);
    }

    /// Handles the result of writing a heartbeat (the holder's report). `committed`: etcd confirmed the write.
    pub(super) fn on_heartbeat_result(&mut self, now: Duration, committed: bool, out: &mut Vec<Action>) {
        let (Some(sent), Phase::Lead(lead)) = (self.in_flight.heartbeat_sent.take(), &mut self.phase) else { return };
        // After the deadline, the write may have been committed after a takeover.
        if committed && now < lead.renewal.takeover_deadline.min(lead.lease.until) {
            lead.renewal.takeover_deadline = lead.renewal.takeover_deadline.max(sent + self.settings.timing.fence);
            lead.extend(out);
        } else if !committed {
            lead.renewal.heartbeat_due = true;
        }
    }

    /// Extends the lease after an etcd read that shows this host as the unchallenged leader. Any challenge is committed
    /// after that read. The primary therefore keeps serving while etcd's writes are slow or refused by an alarm.
    pub(super) fn extend_by_read(&mut self, view: &EtcdFacts, as_of: Duration, out: &mut Vec<Action>) {
        let Phase::Lead(lead) = &mut self.phase else { return };
        let heartbeat = self.reports_seen.get(&self.settings.me).copied();
        let challenged = |revision| view.reports.values().any(|(report, _)| report.challenges == Some(revision));
        let timing = self.settings.timing;
        let terms = timing.lease_parameters(lead.lease.epoch);
        let published = view.report(&self.settings.me).and_then(|report| report.leads);
        if published.is_some_and(|published| published != terms) {
            return;
        }
        let valid_for = match heartbeat {
            Some((revision, _)) if challenged(revision) => {
                lead.renewal.heartbeat_due = true;
                return;
            }
            Some((_, seen)) if as_of >= seen + UNCHALLENGEABLE_AGE => timing.fence,
            _ => timing.fence.saturating_sub(terms.suspicion),
        };
        lead.renewal.takeover_deadline = lead.renewal.takeover_deadline.max(as_of + valid_for);
        lead.extend(out);
    }
}
