//! Records when this host's database starts and stops committing the agent's heartbeat.

use std::collections::BTreeMap;

use wire::Note;
use wire::history::{Event, Heartbeat, StopReason};

use crate::MIN_STALL_MS;

/// Commits stop at an unknown time between two heartbeats, which are a second apart.
const HALF_INTERVAL_MS: i64 = 500;
const OVERDUE_MS: i64 = HALF_INTERVAL_MS + MIN_STALL_MS;
/// Reports of blocked writes that are closer than this belong to one episode.
const EPISODE_MS: i64 = 5000;

/// All times are uptimes, so that a correction of the cluster time does not look like a stall.
#[derive(Debug, Default)]
pub struct HeartbeatTracker {
    latest_ms: Option<i64>,
    stalled: bool,
    /// The time of the latest report of each reason.
    blocked_ms: BTreeMap<String, i64>,
}

impl HeartbeatTracker {
    /// Returns the start and stop events, given the times of the heartbeats since the previous call.
    pub fn observe(&mut self, commits: impl IntoIterator<Item = i64>, now_ms: i64) -> Vec<(i64, Event)> {
        let mut events = Vec::new();
        for at_ms in commits {
            events.extend(self.stop_if_overdue(at_ms));
            if self.latest_ms.replace(at_ms).is_none() {
                events.push((at_ms, Event::CommitsStarted));
            }
            self.stalled = false;
        }
        events.extend(self.stop_if_overdue(now_ms));
        events
    }

    fn stop_if_overdue(&mut self, now_ms: i64) -> Option<(i64, Event)> {
        let latest_ms = self.latest_ms.take_if(|latest_ms| now_ms - *latest_ms >= OVERDUE_MS)?;
        self.stalled = true;
        Some((latest_ms, Event::CommitsStopped { reason: StopReason::Stalled, after_ms: HALF_INTERVAL_MS }))
    }

    /// Returns an event for the first report of each reason in an episode.
    pub fn observe_blocked(&mut self, reason: Note, at_ms: i64) -> Option<(i64, Event)> {
        // A new primary may be unable to commit its first heartbeat.
        self.stalled |= self.latest_ms.is_none();
        let before_ms = self.blocked_ms.insert(reason.code.clone(), at_ms);
        let is_new = before_ms.is_none_or(|before_ms| at_ms - before_ms >= EPISODE_MS);
        is_new.then_some((at_ms, Event::WritesBlocked(reason)))
    }

    /// The latest heartbeat, unless the next one is overdue.
    pub fn latest_ms(&self) -> Option<i64> {
        self.latest_ms
    }

    /// Whether commits have stalled. False on a host that has never tried to commit a heartbeat, such as a standalone
    /// server.
    pub fn is_stalled(&self) -> bool {
        self.stalled
    }
}

/// The event, in cluster time, that the previous agent could not record because it exited while its host was the
/// writer.
///
/// While failover is paused, clients need no agent, so a heartbeat that was saved just before the pause is ignored
/// unless the host has rebooted.
pub fn missed_stop_event(saved: Heartbeat, rebooted: bool, paused: bool) -> Option<(i64, Event)> {
    let (reason, after_ms) =
        if rebooted { (StopReason::HostDown, HALF_INTERVAL_MS) } else { (StopReason::AgentDown, saved.grace_ms) };
    (rebooted || !paused).then_some((saved.at_ms, Event::CommitsStopped { reason, after_ms }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stall_timestamps_are_independent_of_the_polling_interval() {
        let commits = [1000, 2000, 4400, 9000, 10_000];
        let stopped = || Event::CommitsStopped { reason: StopReason::Stalled, after_ms: 500 };
        let expected =
            [(1000, Event::CommitsStarted), (4400, stopped()), (9000, Event::CommitsStarted), (10_000, stopped())];
        for tick_ms in [100, 500, 7000, 20_000] {
            let mut tracker = HeartbeatTracker::default();
            assert!(!tracker.is_stalled());
            let observe =
                |tick| tracker.observe(commits.into_iter().filter(|ms| ms / tick_ms == tick), (tick + 1) * tick_ms - 1);
            assert_eq!(Vec::from_iter((0..200).flat_map(observe)), expected, "{tick_ms}");
            assert!(tracker.is_stalled());
        }
    }

    #[test]
    fn stopping_the_agent_while_failover_is_paused_is_not_an_outage() {
        let is_outage =
            |(rebooted, paused)| missed_stop_event(Heartbeat { at_ms: 0, grace_ms: 0 }, rebooted, paused).is_some();
        assert_eq!([(false, false), (false, true), (true, true)].map(is_outage), [true, false, true]);
    }

    #[test]
    fn blocked_writes_are_recorded_once_per_episode() {
        let mut tracker = HeartbeatTracker::default();
        let recorded =
            [0, 3000, 6000, 12_000].map(|ms| tracker.observe_blocked(Note::new("agent-no-writer"), ms).is_some());
        assert_eq!(recorded, [true, false, false, true]);
        assert!(tracker.observe_blocked(Note::new("database-locked-by"), 13_000).is_some(), "another reason");
        assert!(tracker.is_stalled(), "it has never committed");
    }
}
