//! Decides when an unreliable Galera member leaves the cluster, and when it returns.
//!
//! Every commit waits for every member, and Galera evicts only a member that stays unresponsive. A member that loses packets,
//! stalls or keeps reconnecting would therefore delay all writes for as long as its fault lasts.

use std::collections::VecDeque;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use wire::Note;

/// How long a quarantined member must be free of faults before it returns.
const MIN_HOLD: Duration = Duration::from_secs(10);
/// The backoff limit. It is low, because the quorum lacks a quarantined member's vote.
const MAX_HOLD: Duration = Duration::from_secs(80);
/// A failure this soon after a return doubles the hold time.
const RELAPSE_WINDOW: Duration = Duration::from_secs(30);
/// A shorter delay is ordinary scheduling latency.
const MIN_STALL: Duration = Duration::from_millis(400);
const STALL_WINDOW: Duration = Duration::from_secs(15);
/// A server is unreliable once it has stalled this often, and for this long in total, within the window.
const STALL_LIMIT: (usize, Duration) = (3, Duration::from_secs(3));
/// A disconnect counts as a fault for this long, so that the peers can be queried when the link is back.
const DISCONNECT_WINDOW: Duration = Duration::from_secs(2);

/// The state that a member publishes to its peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Condition {
    /// Synced, and not about to leave.
    Reliable,
    /// In the primary component, but joining, donating, or affected by a fault.
    Degraded,
    /// Not in the primary component.
    Outside,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberStatus {
    Synced {
        votes: usize,
        arbitrators: usize,
    },
    /// A joiner or a donor. Leaving would abort the state transfer.
    Transferring,
    NonPrimary,
    /// Stopped, starting or unresponsive.
    Unknown,
}

#[derive(Clone, Debug)]
pub struct Observation {
    pub now: Duration,
    pub status: MemberStatus,
    /// How late the server's reply to a ping was, or how long a flush took while this member delayed the others.
    pub delay: Duration,
    /// A lasting fault, such as packet loss.
    pub fault: Option<Note>,
    /// The server has no connection to any member. Galera reports that only after its timeout.
    pub disconnected: bool,
    /// Automatic failover is paused.
    pub paused: bool,
}

/// The quarantine state of one server process.
#[derive(Debug, Default)]
pub struct Quarantine {
    /// The time and the length of each recent stall.
    stalls: VecDeque<(Duration, Duration)>,
    last_disconnect: Option<Duration>,
    /// The member was synced, and the other votes were a majority without it.
    was_dispensable: bool,
    isolation: Option<Isolation>,
    /// The time of the last return, and the hold time before it.
    last_return: Option<(Duration, Duration)>,
}

#[derive(Debug)]
struct Isolation {
    reason: Note,
    hold: Duration,
    last_fault: Duration,
    /// A peer has reported a primary component since the isolation began.
    confirmed: bool,
    had_contact: bool,
}

impl Quarantine {
    /// Records an observation. The result must be published before [`Self::decide`] queries the peers, so that two
    /// members cannot each leave in reliance on the other.
    pub fn observe(&mut self, seen: &Observation) -> Condition {
        self.stalls.retain(|(at, _)| seen.now.saturating_sub(*at) < STALL_WINDOW);
        self.stalls.extend((seen.delay >= MIN_STALL).then_some((seen.now, seen.delay)));
        // The peers also close their connections during a stall.
        if seen.disconnected && self.stalls.is_empty() && !self.is_isolated() {
            self.last_disconnect = Some(seen.now);
        }
        // An overload of all hosts must not single out the first one that reaches the limit.
        let is_reliable = self.fault(seen).is_none() && self.stalls.len() + 1 < STALL_LIMIT.0;
        match seen.status {
            _ if self.is_isolated() => Condition::Outside,
            MemberStatus::Synced { .. } if is_reliable => Condition::Reliable,
            MemberStatus::Synced { .. } | MemberStatus::Transferring => Condition::Degraded,
            MemberStatus::NonPrimary | MemberStatus::Unknown => Condition::Outside,
        }
    }

    /// Starts or ends the quarantine. `peers` returns the conditions of the reachable members, and is not called while
    /// this member is healthy.
    pub fn decide(&mut self, seen: &Observation, peers: impl FnOnce() -> Vec<Condition>) {
        if self.is_isolated() {
            return self.review_isolation(seen, &peers());
        }
        let reason = match seen.status {
            MemberStatus::Unknown => return,
            _ if seen.paused => None,
            MemberStatus::Synced { votes, arbitrators } => self.fault(seen).filter(|_| {
                let reliable = peers().into_iter().filter(|peer| *peer == Condition::Reliable).count();
                reliable > 0 && 2 * (reliable + arbitrators) > votes
            }),
            // There is no time to query the peers before Galera reconnects. `review_isolation` queries them later.
            MemberStatus::NonPrimary if self.was_dispensable => {
                self.fault(seen).or_else(|| Some(Note::new("galera-lost-contact")))
            }
            MemberStatus::NonPrimary => self.fault(seen).filter(|_| has_primary(&peers())),
            MemberStatus::Transferring => None,
        };
        self.was_dispensable = reason.is_none() && matches!(seen.status, MemberStatus::Synced { votes: 3.., .. });
        let hold = backoff(MIN_HOLD, self.last_return, seen.now);
        self.isolation =
            reason.map(|reason| Isolation { reason, hold, last_fault: seen.now, confirmed: false, had_contact: false });
    }

    /// Only contact with a primary component prolongs the isolation, so a failure of the agents cannot keep a member out.
    fn review_isolation(&mut self, seen: &Observation, peers: &[Condition]) {
        let fault = self.fault(seen);
        let Some(isolation) = &mut self.isolation else { return };
        let contact = has_primary(peers);
        if contact && (!isolation.had_contact || fault.is_some()) {
            isolation.last_fault = seen.now;
        }
        isolation.had_contact = contact;
        isolation.confirmed |= contact;
        if let Some(fault) = fault {
            isolation.reason = fault;
        }
        let hold_elapsed = seen.now.saturating_sub(isolation.last_fault) >= isolation.hold;
        // Galera restores a lost primary component only when all its members are connected.
        let is_needed = !peers.is_empty() && !contact;
        if hold_elapsed && isolation.confirmed {
            self.last_return = Some((seen.now, isolation.hold));
        }
        if hold_elapsed || is_needed {
            self.isolation = None;
        }
    }

    fn fault(&self, seen: &Observation) -> Option<Note> {
        let total: Duration = self.stalls.iter().map(|(_, length)| *length).sum();
        let stalls = self.stalls.len() >= STALL_LIMIT.0 && total >= STALL_LIMIT.1;
        let disconnected = self.last_disconnect.is_some_and(|at| seen.now.saturating_sub(at) < DISCONNECT_WINDOW);
        let fault = seen.fault.clone().or_else(|| stalls.then(|| Note::new("galera-stalls")));
        fault.or_else(|| disconnected.then(|| Note::new("galera-lost-contact")))
    }

    /// Whether the server must be disconnected from the other members.
    pub fn is_isolated(&self) -> bool {
        self.isolation.is_some()
    }

    /// The reason and the hold time, once the other members are known to serve without this one.
    pub fn reason(&self) -> Option<(&Note, Duration)> {
        self.isolation.as_ref().filter(|it| it.confirmed).map(|it| (&it.reason, it.hold))
    }
}

/// The hold time of a member that fails now. `last_return` is the time of its last return, and the hold time before it.
pub fn backoff(initial: Duration, last_return: Option<(Duration, Duration)>, now: Duration) -> Duration {
    let relapse = last_return.filter(|(at, _)| now.saturating_sub(*at) < RELAPSE_WINDOW);
    relapse.map_or(initial, |(_, hold)| MAX_HOLD.min(2 * hold))
}

fn has_primary(peers: &[Condition]) -> bool {
    peers.iter().any(|peer| *peer != Condition::Outside)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs phases of the form `SECONDS:OWN:PEERS`, and returns the seconds at which the member leaves or returns.
    fn transitions(phases: &str) -> Vec<u64> {
        let (mut quarantine, mut second, mut changes) = (Quarantine::default(), 0, vec![]);
        for phase in phases.split(' ') {
            let [seconds, own, peers] = phase.split(':').collect::<Vec<_>>()[..] else { panic!("{phase}") };
            let condition = |letter| match letter {
                'R' => Condition::Reliable,
                'D' => Condition::Degraded,
                _ => Condition::Outside,
            };
            for _ in 0..seconds.parse().unwrap() {
                let was_isolated = quarantine.is_isolated();
                let standing = match () {
                    () if was_isolated || own.contains("out") => MemberStatus::NonPrimary,
                    () if own.contains("donor") => MemberStatus::Transferring,
                    () if own.contains("last") => MemberStatus::Synced { votes: 2, arbitrators: 1 },
                    () => MemberStatus::Synced { votes: 3, arbitrators: own.contains("arbitrator").into() },
                };
                let seen = Observation {
                    now: Duration::from_secs(second),
                    status: standing,
                    delay: Duration::from_secs(own.contains("stall").into()),
                    disconnected: own.contains("cut"),
                    fault: own.contains("loss").then(|| Note::new("loss")),
                    paused: own.contains("paused"),
                };
                let published = quarantine.observe(&seen);
                quarantine.decide(&seen, || peers.chars().map(condition).collect());
                assert!(!quarantine.is_isolated() || published != Condition::Reliable, "{phases}");
                changes.extend((quarantine.is_isolated() != was_isolated).then_some(second));
                second += 1;
            }
        }
        changes
    }

    #[test]
    fn a_member_is_quarantined_only_while_the_others_keep_quorum() {
        for (case, phases, expected) in [
            ("packet loss", "60:loss:RR 20::RR", &[0, 69][..]),
            ("two stalls", "2:stall,cut:RR 20::RR", &[]),
            ("repeated stalls", "20:stall:RR 30::RR", &[2, 41]),
            ("all hosts stall", "20:stall:DD", &[]),
            ("a peer is unreachable", "20:loss:R", &[]),
            ("a peer may leave too", "20:loss:RD", &[]),
            ("the arbitrator completes the majority", "20:loss,arbitrator:R", &[0]),
            ("the last data member loses the arbitrator", "1:last: 2:out: 20:last:", &[]),
            ("a donor", "20:loss,donor:RR", &[]),
            ("a pause", "5:loss,paused:RR 5:out,paused:RR", &[]),
            ("a flapping link", "1::RR 2:out: 5::RR 2:out: 5::RR 2:out: 20::RR", &[1, 27]),
            ("a short outage of its link", "1:cut: 20::RR", &[1, 12]),
            ("a short outage of the switch", "1:cut: 1::RD 20::RR", &[]),
            ("a long partition", "1::RR 30:out: 20::RR", &[1, 11]),
            ("all members lose the quorum", "1::RR 20:out:OO", &[1, 2]),
            ("the others lose the quorum later", "5:loss:RR 20:out,loss:O", &[0, 5]),
            ("relapses", "1:loss:RR 19::RR 1:loss:RR 29::RR 1:loss:RR 50::RR", &[0, 11, 20, 41, 50, 91]),
            ("an unrelated failure", "1:loss:RR 49::RR 1:loss:RR 20::RR", &[0, 11, 50, 61]),
        ] {
            assert_eq!(transitions(phases), expected, "{case}");
        }
    }
}
