//! Derives an instance's condition from its series of health checks. Only a passing check ends a failure.

use std::time::{Duration, Instant};

/// For this long, timeouts do not count against an instance that was healthy.
const DELAY_LIMIT: Duration = Duration::from_secs(2);
/// After timeouts for this long, an instance counts as hung, and its connections are closed.
const HANG_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Passed,
    TimedOut,
    Failed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Condition {
    Healthy,
    /// The instance was healthy, and its checks have timed out for less than [`DELAY_LIMIT`].
    Delayed,
    Slow,
    Hung,
    Failed,
}

#[derive(Debug, Default)]
pub(crate) struct CheckHistory {
    /// The latest check that did not time out.
    last_response: Option<Outcome>,
    slow_since: Option<Instant>,
}

impl CheckHistory {
    pub(crate) fn record(&mut self, outcome: Outcome, now: Instant) -> Condition {
        if outcome != Outcome::TimedOut {
            *self = Self { last_response: Some(outcome), slow_since: None };
            return if outcome == Outcome::Passed { Condition::Healthy } else { Condition::Failed };
        }
        let slow_for = now.saturating_duration_since(*self.slow_since.get_or_insert(now));
        match self.last_response {
            Some(Outcome::Failed) => Condition::Failed,
            Some(Outcome::Passed) if slow_for < DELAY_LIMIT => Condition::Delayed,
            _ if slow_for < HANG_TIMEOUT => Condition::Slow,
            _ => Condition::Hung,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_passing_check_ends_a_failure() {
        use Condition::{Delayed, Failed, Healthy, Hung, Slow};
        let start = Instant::now();
        for (case, checks, seconds_apart, expected) in [
            ("a short delay", "pttp", 1, [Healthy, Delayed, Delayed, Healthy]),
            ("an overload", "pttt", 15, [Healthy, Delayed, Slow, Hung]),
            ("errors between timeouts", "ftft", 1, [Failed; 4]),
            ("a recovery", "ftpt", 1, [Failed, Failed, Healthy, Delayed]),
            ("it has never passed", "tttp", 1, [Slow, Slow, Slow, Healthy]),
        ] {
            let mut history = CheckHistory::default();
            let conditions = checks.chars().zip(0..).map(|(check, number)| {
                let outcome = match check {
                    'p' => Outcome::Passed,
                    't' => Outcome::TimedOut,
                    _ => Outcome::Failed,
                };
                history.record(outcome, start + Duration::from_secs(number * seconds_apart))
            });
            assert_eq!(Vec::from_iter(conditions), expected, "{case}");
        }
    }
}
