//! Detects a process that is suspended repeatedly, each time too briefly to count as hung.
//!
//! The evidence is the scheduler's state, not response times: a busy process must stay in service.

use std::collections::VecDeque;
use std::time::Duration;

use crate::processes;
use crate::procfs::Status;

const STALL_THRESHOLD: usize = 3;
const WINDOW: Duration = Duration::from_secs(30);
/// How long after its last stall a unit still counts as stalling.
const RECOVERY_DELAY: Duration = Duration::from_secs(60);

/// If a process of the unit is suspended, returns its context switch count, which identifies this suspension.
pub fn suspension(unit: &str) -> Option<u64> {
    processes::pids(unit).into_iter().find_map(|process| {
        let status = Status::read(format!("/proc/{process}"))?;
        (status.state == 'T').then_some(status.voluntary_switches)
    })
}

#[derive(Debug, Default)]
pub struct StallDetector {
    previous: Option<u64>,
    /// When the last stalls were seen, newest first.
    stalls: VecDeque<Duration>,
    stalling_since: Option<Duration>,
}

impl StallDetector {
    /// Records a result of [`suspension`]. Returns how long the unit has been stalling, or `None` if it is not.
    pub fn update(&mut self, suspension: Option<u64>, now: Duration) -> Option<Duration> {
        if std::mem::replace(&mut self.previous, suspension) != suspension && suspension.is_some() {
            self.stalls.push_front(now);
            self.stalls.truncate(STALL_THRESHOLD);
        }
        let reached_threshold = self.stalls.get(STALL_THRESHOLD - 1).is_some_and(|oldest| now < *oldest + WINDOW);
        let is_recent = self.stalls.front().is_some_and(|newest| now < *newest + RECOVERY_DELAY);
        self.stalling_since = self.stalling_since.or(reached_threshold.then_some(now)).filter(|_| is_recent);
        self.stalling_since.map(|since| now.saturating_sub(since))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_suspensions_within_the_window_count_as_stalling() {
        let mut detector = StallDetector::default();
        for (second, suspension, expected, case) in [
            (0, Some(1), None, "suspended"),
            (1, Some(1), None, "the same suspension"),
            (2, Some(1), None, "still the same"),
            (40, Some(2), None, "the second"),
            (41, Some(3), None, "the first was long ago"),
            (43, Some(4), Some(0), "three within the window"),
            (102, None, Some(59), "hold"),
            (103, None, None, "recovered"),
        ] {
            let duration = detector.update(suspension, Duration::from_secs(second));
            assert_eq!(duration.map(|duration| duration.as_secs()), expected, "{case}");
        }
    }
}
