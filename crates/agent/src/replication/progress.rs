//! Distinguishes a server that is writing a large transaction from one that hangs.
//!
//! No counter advances during the final flush, so each byte written extends the deadline by a slow disk's flush time.

use std::time::Duration;

const MIB: u64 = 1 << 20;
/// Less than a MiB in this time is not progress, because the agent's own queries write temporary tables.
const WINDOW: Duration = Duration::from_secs(2);
const FLUSH_TIME_PER_MIB: Duration = Duration::from_millis(100);
const MAX_FLUSH_TIME: Duration = Duration::from_secs(120);
/// Queries that write temporary files to another disk must not hide a hung data disk for ever.
const MAX_STALL: Duration = Duration::from_secs(600);

#[derive(Default)]
pub struct Progress {
    healthy_at: Duration,
    /// When the current window began, and the byte counter then.
    window: Option<(Duration, u64)>,
    deadline: Duration,
}

impl Progress {
    /// Whether the server is making progress. `healthy_at` is when it was last known to work, and `written` is its
    /// count of bytes written.
    pub fn observe(&mut self, now: Duration, healthy_at: Duration, written: u64) -> bool {
        if std::mem::replace(&mut self.healthy_at, healthy_at) != healthy_at {
            self.deadline = now;
        }
        let (since, before) = *self.window.get_or_insert((now, written));
        let mib = written.saturating_sub(before) / MIB;
        if mib > 0 || now >= since + WINDOW {
            self.window = Some((now, written));
        }
        let extension = FLUSH_TIME_PER_MIB.saturating_mul(u32::try_from(mib).unwrap_or(u32::MAX));
        self.deadline = (self.deadline.max(now) + extension).min(now + MAX_FLUSH_TIME);
        now < self.deadline && now < healthy_at + MAX_STALL
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether each sample counts as progress. A sample is the time, the last healthy time, and the MiB written.
    fn observed<const N: usize>(samples: [(u64, u64, u64); N]) -> [bool; N] {
        let mut progress = Progress::default();
        samples.map(|(now, healthy, mib)| {
            progress.observe(Duration::from_secs(now), Duration::from_secs(healthy), mib * MIB)
        })
    }

    #[test]
    fn progress_requires_a_minimum_write_rate() {
        let progresses = |per_second: u64| {
            let mut progress = Progress::default();
            (0..60_000)
                .step_by(50)
                .any(|ms| progress.observe(Duration::from_millis(ms), Duration::ZERO, ms * per_second / 1000))
        };
        assert_eq!([MIB, MIB / 3].map(progresses), [true, false]);
    }

    #[test]
    fn a_large_write_extends_the_deadline_for_its_flush() {
        assert_eq!(observed([(0, 0, 900), (1, 0, 1200), (30, 0, 1200), (32, 0, 1200)]), [false, true, true, false]);
    }

    #[test]
    fn a_committed_heartbeat_resets_the_flush_deadline() {
        assert_eq!(observed([(0, 0, 0), (1, 0, 1000), (2, 2, 1000)]), [false, true, false]);
    }

    #[test]
    fn progress_without_a_commit_ends_after_the_maximum_stall() {
        assert_eq!(observed([(0, 0, 0), (599, 0, 50), (601, 0, 100)]), [false, true, false]);
    }
}
