//! Passes the heartbeats of the database threads to the history.

use history::record::HeartbeatTracker;
use wire::history::{Event, Heartbeat};

use super::shared::{millis, uptime_ms};
use super::write_reports::PendingReports;
use crate::Config;
use crate::board::{Board, DATABASE};

/// HAProxy drops a Galera writer about this long after the last tick of its agent.
const BALANCER_GRACE_MS: i64 = 1000;

/// Returns the new events. `offset_ms` converts an uptime to cluster time.
pub fn poll(tracker: &mut HeartbeatTracker, board: &Board, offset_ms: i64) -> Vec<(i64, Event)> {
    let now_ms = uptime_ms();
    let PendingReports { commits, blocked } = board.writes.take();
    let mut events = tracker.observe(commits, now_ms);
    events.extend(blocked.and_then(|(reason, at_ms)| tracker.observe_blocked(reason, at_ms)));
    events.into_iter().map(|(at_ms, event)| (at_ms + offset_ms, event)).collect()
}

/// The latest heartbeat. If this process exits now, the next agent process measures the outage from it.
pub fn latest(tracker: &HeartbeatTracker, config: &Config, board: &Board, offset_ms: i64) -> Option<Heartbeat> {
    // While failover is paused, clients need no agent.
    let at_ms = tracker.latest_ms().filter(|_| host_system::pause::current().is_none())?;
    let serves_until_ms = if config.replication.is_some() {
        let lease = board
            .all_results()
            .into_iter()
            .find(|(name, ..)| *name == DATABASE)
            .and_then(|(.., answer)| answer.expires_at);
        lease.map_or(at_ms, millis)
    } else {
        uptime_ms() + BALANCER_GRACE_MS
    };
    Some(Heartbeat { at_ms: at_ms + offset_ms, grace_ms: (serves_until_ms - at_ms).max(0) })
}
