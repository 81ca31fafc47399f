//! Passes the heartbeats of the database threads to the history.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use history::record::HeartbeatTracker;
use wire::Note;
use wire::history::{Event, Heartbeat};

use super::shared::{millis, uptime_ms};
use crate::Config;
use crate::board::{Board, DATABASE};

/// Bounds the memory while nothing is recorded.
const MAX_COMMITS: usize = 120;
/// HAProxy drops a Galera writer about this long after the last tick of its agent.
const BALANCER_GRACE_MS: i64 = 1000;

/// The reports since the history's previous tick, with their uptimes.
#[derive(Default)]
struct Pending {
    commits: VecDeque<i64>,
    blocked: Option<(Note, i64)>,
}

#[derive(Default)]
pub struct WriteReports(Mutex<Pending>);

impl WriteReports {
    fn lock(&self) -> MutexGuard<'_, Pending> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Board {
    /// Reports that the database has just acknowledged this host's heartbeat. The writer commits one every second.
    pub fn heartbeat_committed(&self) {
        let commits = &mut self.writes.lock().commits;
        commits.push_back(uptime_ms());
        if commits.len() > MAX_COMMITS {
            commits.pop_front();
        }
    }

    /// Reports why commits are waiting. Repeated reports are recorded once. The note must not contain SQL text.
    pub fn writes_blocked_by(&self, reason: Note) {
        self.writes.lock().blocked.get_or_insert((reason, uptime_ms()));
    }
}

/// The new events. `offset_ms` converts an uptime to cluster time.
pub fn poll(tracker: &mut HeartbeatTracker, board: &Board, offset_ms: i64) -> Vec<(i64, Event)> {
    let now_ms = uptime_ms();
    let Pending { commits, blocked } = std::mem::take(&mut *board.writes.lock());
    let mut events = tracker.observe(commits, now_ms);
    events.extend(blocked.and_then(|(reason, at_ms)| tracker.blocked(reason, at_ms)));
    events.into_iter().map(|(at_ms, event)| (at_ms + offset_ms, event)).collect()
}

/// The heartbeat from which the next agent measures the outage, should this one end now.
pub fn latest(tracker: &HeartbeatTracker, config: &Config, board: &Board, offset_ms: i64) -> Option<Heartbeat> {
    // While failover is paused, clients need no agent.
    let at_ms = tracker.latest_ms().filter(|_| host_system::pause::current().is_none())?;
    let serves_until_ms = if config.replication.is_some() {
        let lease = board.all().into_iter().find(|(name, ..)| *name == DATABASE).and_then(|(.., answer)| answer.until);
        lease.map_or(at_ms, millis)
    } else {
        uptime_ms() + BALANCER_GRACE_MS
    };
    Some(Heartbeat { at_ms: at_ms + offset_ms, grace_ms: (serves_until_ms - at_ms).max(0) })
}
