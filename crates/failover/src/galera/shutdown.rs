//! Decides when a stopping server is stuck. Members that stop together can wait for each other indefinitely.

use std::time::{Duration, SystemTime};

/// An orderly stop leaves the cluster first, and then flushes the data for as long as it needs.
const STUCK_STOP_TIMEOUT: Duration = Duration::from_secs(20);

/// The last write to a stopping server's redo log, and when it was first observed.
#[derive(Debug, Default)]
pub struct ShutdownTracker(Option<(SystemTime, Duration)>);

impl ShutdownTracker {
    /// Whether to kill the server. `last_write` is set only while the server is stopping and still in the cluster.
    ///
    /// A server that writes may be rolling back a large transaction, and an upgrade of MariaDB needs it to finish.
    pub fn is_stuck(&mut self, last_write: Option<SystemTime>, paused: bool, now: Duration) -> bool {
        let unchanged = self.0.filter(|(written, _)| Some(*written) == last_write && !paused);
        self.0 = unchanged.or(last_write.map(|written| (written, now)));
        self.0.take_if(|(_, since)| now.saturating_sub(*since) >= STUCK_STOP_TIMEOUT).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stuck_shutdown_is_killed_unless_failover_is_paused() {
        for (case, leaves_at, writes_until, paused_until, expected) in [
            ("a deadlock", 100, 0, 0, Some(20)),
            ("a long flush after leaving", 5, 0, 0, None),
            ("a long rollback", 100, 50, 0, Some(70)),
            ("a pause", 100, 0, 60, Some(80)),
        ] {
            let mut shutdown = ShutdownTracker::default();
            let killed = (0..100).find(|&second| {
                let written = SystemTime::UNIX_EPOCH + Duration::from_secs(u64::min(second, writes_until));
                let leaving = (second < leaves_at).then_some(written);
                shutdown.is_stuck(leaving, second <= paused_until, Duration::from_secs(second))
            });
            assert_eq!(killed, expected, "{case}");
        }
    }
}
