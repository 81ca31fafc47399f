//! Retries and polling with a deadline.
//!
//! The deadline does not interrupt an attempt, so an attempt that can hang needs a timeout of its own. Requests to
//! third-party HTTP servers back off instead, with `net::web::retry`.

use std::time::{Duration, Instant};

/// A deadline, and the pause between attempts.
///
/// There is always at least one attempt, and every pause is followed by another. A process that was suspended beyond
/// the deadline therefore checks once more before it gives up.
#[derive(Clone, Copy, Debug)]
#[must_use]
pub struct Retry {
    deadline: Instant,
    interval: Duration,
}

impl Retry {
    /// The timeout starts now.
    pub fn new(timeout: Duration, interval: Duration) -> Self {
        Self::with_deadline(Instant::now() + timeout, interval)
    }

    pub fn with_deadline(deadline: Instant, interval: Duration) -> Self {
        Self { deadline, interval }
    }

    /// Sleeps for one interval. After the deadline, returns `false` at once.
    #[must_use]
    pub fn pause(&self) -> bool {
        let has_time = Instant::now() < self.deadline;
        if has_time {
            std::thread::sleep(self.interval);
        }
        has_time
    }

    /// [`Retry::pause`] for async code.
    #[must_use]
    pub async fn pause_async(&self) -> bool {
        let has_time = Instant::now() < self.deadline;
        if has_time {
            tokio::time::sleep(self.interval).await;
        }
        has_time
    }

    /// Repeats `attempt` until `is_final` accepts its result or the deadline passes. Returns the last result.
    pub fn until<T>(self, mut attempt: impl FnMut() -> T, mut is_final: impl FnMut(&T) -> bool) -> T {
        loop {
            let result = attempt();
            if is_final(&result) || !self.pause() {
                return result;
            }
        }
    }

    /// Returns the first success, or the last error.
    pub fn until_ok<T, E>(self, attempt: impl FnMut() -> Result<T, E>) -> Result<T, E> {
        self.until(attempt, Result::is_ok)
    }

    /// Like [`Retry::until_ok`], but returns any error at once unless `is_transient` accepts it.
    pub fn while_err<T, E>(
        self,
        attempt: impl FnMut() -> Result<T, E>,
        mut is_transient: impl FnMut(&E) -> bool,
    ) -> Result<T, E> {
        self.until(attempt, |result| !result.as_ref().is_err_and(&mut is_transient))
    }

    pub fn until_some<T>(self, attempt: impl FnMut() -> Option<T>) -> Option<T> {
        self.until(attempt, Option::is_some)
    }

    /// Whether the condition came true in time.
    pub fn until_true(self, condition: impl FnMut() -> bool) -> bool {
        self.until(condition, |holds| *holds)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SHORT: Duration = Duration::from_millis(1);
    const LONG: Duration = Duration::from_secs(3600);

    #[test]
    fn an_expired_deadline_allows_one_attempt_and_no_pause() {
        let mut attempts = 1..;
        assert_eq!(Retry::new(Duration::ZERO, LONG).until_ok(|| Err::<(), _>(attempts.next())), Err(Some(1)));
    }

    #[test]
    fn a_pause_beyond_the_deadline_is_followed_by_an_attempt() {
        let (retry, mut results) = (Retry::new(Duration::from_millis(200), Duration::from_millis(250)), Vec::new());
        assert!(!retry.until_true(|| {
            results.push(Instant::now() >= retry.deadline);
            false
        }));
        assert_eq!(results.last(), Some(&true));
    }

    #[test]
    fn retrying_stops_at_the_first_success() {
        let mut results = [None, None, Some(1), Some(2)].into_iter();
        assert_eq!(Retry::new(LONG, SHORT).until_some(|| results.next().flatten()), Some(1));
    }

    #[test]
    fn only_transient_errors_are_retried() {
        let mut results = ["busy", "busy", "denied", "busy"].into_iter();
        let result = Retry::new(LONG, SHORT).while_err(|| Err::<(), _>(results.next()), |error| *error == Some("busy"));
        assert_eq!(result, Err(Some("denied")));
    }

    #[tokio::test]
    async fn an_async_pause_respects_the_deadline() {
        assert!(Retry::new(LONG, SHORT).pause_async().await);
        assert!(!Retry::new(Duration::ZERO, LONG).pause_async().await);
    }
}
