//! Schedules the checks of whether the cluster has recovered. Times count from the end of the fault.
//!
//! A check runs every probe on every host. On busy hosts, continuous checks take the CPU time that the recovery needs.

use std::time::Duration;

use wire::{Note, code};

/// A pause is this many times as long as the check before it.
const PAUSE_FACTOR: u32 = 3;
/// Limits the error of the reported recovery time.
const MAX_PAUSE: Duration = Duration::from_secs(15);

/// During this period, probes may time out because services are starting.
const STARTUP_GRACE_PERIOD: Duration = Duration::from_secs(15);

/// Whether the drill's clients may be keeping the cluster from recovering. `problems` are the result of a check.
pub(super) fn is_overloaded(now: Duration, problems: &[(String, Note)]) -> bool {
    now >= STARTUP_GRACE_PERIOD && problems.iter().any(|(_, note)| note.code == code::PROBE_HANGS)
}

pub(super) struct RecoveryChecks {
    next: Duration,
    deadline: Duration,
}

impl RecoveryChecks {
    pub fn new(deadline: Duration) -> Self {
        Self { next: Duration::ZERO, deadline }
    }

    pub fn is_due(&self, now: Duration) -> bool {
        now >= self.next
    }

    /// The last check does not wait for its pause, so that the verdict is about the cluster at the deadline.
    pub fn is_last(&self, now: Duration) -> bool {
        now >= self.deadline
    }

    pub fn record(&mut self, started: Duration, ended: Duration) {
        self.next = ended + (ended.saturating_sub(started) * PAUSE_FACTOR).min(MAX_PAUSE);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probe_timeouts_after_the_grace_period_count_as_overload() {
        for (seconds, code, expected) in
            [(14, code::PROBE_HANGS, false), (15, code::PROBE_HANGS, true), (60, "galera-joining", false)]
        {
            let problems = [("node1".to_owned(), Note::new(code))];
            assert_eq!(is_overloaded(Duration::from_secs(seconds), &problems), expected, "{seconds} {code}");
        }
    }

    #[test]
    fn the_pause_between_checks_grows_with_their_duration_up_to_a_limit() {
        let ms = Duration::from_millis;
        for (took, pause) in [(100, 300), (4000, 12_000), (20_000, 15_000)] {
            let mut checks = RecoveryChecks::new(ms(180_000));
            assert!(checks.is_due(ms(0)));
            checks.record(ms(1000), ms(1000 + took));
            let next = 1000 + took + pause;
            assert!(!checks.is_due(ms(next - 1)) && checks.is_due(ms(next)), "{took}");
        }
    }
}
