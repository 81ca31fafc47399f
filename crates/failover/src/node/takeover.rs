//! How a synchronous replica deposes a lost primary without waiting for etcd to expire the lease.
//!
//! etcd does not replicate keep-alives, so a new etcd leader restarts every lease. The holder's reports are replicated,
//! and serve as heartbeats. A replica that misses them announces a challenge in its own report, waits until the holder
//! must have fenced itself (`renewal`), and deletes the leader key if neither report has changed. Most of that wait is
//! counted from the last heartbeat, so it overlaps an etcd election.

use std::time::Duration;

use super::follow::Eligibility;
use super::{EtcdWrite, Node, Phase};
use crate::{Action, EtcdFacts, LeaseParameters};

/// A challenge counts only if it is committed this soon after the heartbeat. After a longer etcd outage or alarm, only
/// etcd's expiry ends the lease. Holders rely on this value, so later releases must not increase it.
pub(super) const CHALLENGE_WINDOW: Duration = Duration::from_secs(5);

/// The lease holder's latest heartbeat, as this host observed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Heartbeat {
    /// The revision of the holder's report.
    revision: u64,
    parameters: LeaseParameters,
    /// The end of the challenge window, counted from a read that preceded the heartbeat. Zero without such a read.
    window_ends: Duration,
    /// When it was sent, on the holder's clock.
    sent: Duration,
    /// When it was first seen.
    seen_at: Duration,
    /// The latest time at which it can have been sent, on this host's clock.
    sent_no_later_than: Duration,
    /// When this host first saw its challenge in etcd.
    challenged_at: Option<Duration>,
}

impl Node {
    /// Tracks the holder's heartbeat. Must be called before `view`, a new read of etcd, replaces the previous one.
    pub(super) fn observe_heartbeat(&mut self, now: Duration, view: &EtcdFacts) {
        self.heartbeat = view.leader.as_ref().and_then(|leader| {
            let (report, revision) = view.reports.get(&leader.host)?;
            // An agent of an earlier release relies on its lease alone, and does not set this field.
            let terms = report.leads.filter(|terms| terms.epoch == leader.epoch)?;
            let sent = report.sent?;
            let previous = self.heartbeat.filter(|previous| previous.parameters == terms);
            if previous.is_some_and(|previous| previous.revision == *revision) {
                return previous;
            }
            // An election can hide the last heartbeat for seconds, so estimate its send time from the previous
            // heartbeat. This is safe only within the previous challenge window: after it, the holder may have extended
            // its lease by a full period through a read.
            let sent_by = previous
                .filter(|previous| now < previous.window_ends)
                .map_or(now, |previous| now.min(previous.seen_at + sent.saturating_sub(previous.sent)));
            let earlier = self.view.as_ref().filter(|at| at.value.report_revision(&leader.host) < *revision);
            let window_ends = earlier.map_or(Duration::ZERO, |at| at.as_of + CHALLENGE_WINDOW);
            Some(Heartbeat {
                revision: *revision,
                parameters: terms,
                window_ends,
                sent,
                seen_at: now,
                sent_no_later_than: sent_by,
                challenged_at: None,
            })
        });
    }

    /// Records when this host's challenge has reached etcd, and clears that time if the challenge is withdrawn.
    pub(super) fn observe_challenge(&mut self, now: Duration) {
        let announced = self.view().and_then(|view| view.report(self.me())?.challenges);
        let Some(heartbeat) = &mut self.heartbeat else { return };
        if announced != Some(heartbeat.revision) {
            heartbeat.challenged_at = None;
        } else if now < heartbeat.window_ends {
            heartbeat.challenged_at = heartbeat.challenged_at.or(Some(now));
        }
    }

    /// The revision of the heartbeat that this host challenges. Only a host that could be promoted does so.
    pub(super) fn challenge(&self, now: Duration, view: &EtcdFacts) -> Option<u64> {
        let (heartbeat, record, leader) = (self.heartbeat?, view.current_record()?, view.leader.as_ref()?);
        let follows = matches!(self.phase, Phase::Follow { .. }) && leader.host != self.me();
        let eligible = follows
            && leader.epoch == record.epoch
            && matches!(self.eligibility(record, view), Eligibility::SyncReplica);
        let overdue =
            (heartbeat.sent_no_later_than + heartbeat.parameters.suspicion..heartbeat.window_ends).contains(&now);
        (eligible && (overdue || heartbeat.challenged_at.is_some())).then_some(heartbeat.revision)
    }

    /// Deletes the leader key once both of the holder's extensions, by heartbeat and by read, have run out.
    pub(super) fn depose(&mut self, now: Duration, view: &EtcdFacts, out: &mut Vec<Action>) {
        let Some(Heartbeat {
            revision,
            parameters: terms,
            sent_no_later_than: sent_by,
            challenged_at: Some(challenged),
            ..
        }) = self.heartbeat
        else {
            return;
        };
        let Some(leader) = &view.leader else { return };
        let fenced = now >= sent_by + terms.ttl && now + terms.suspicion >= challenged + terms.ttl;
        if fenced && now >= self.promised_until && self.challenge(now, view).is_some() && self.etcd_idle() {
            let own = (self.me().to_owned(), view.report_revision(self.me()));
            self.in_flight.etcd_write = Some(EtcdWrite::Depose);
            out.push(Action::Depose { epoch: leader.epoch, unchanged: [(leader.host.clone(), revision), own].into() });
        }
    }
}
