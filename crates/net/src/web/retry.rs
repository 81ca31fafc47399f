//! The retry policy and backoff of HTTP requests.

use std::time::{Duration, Instant, SystemTime};

use ureq::http::HeaderMap;

const FIRST_PAUSE: Duration = Duration::from_millis(250);
const MAX_PAUSE: Duration = Duration::from_secs(8);

pub fn is_transient(status: u16) -> bool {
    matches!(status, 408 | 429 | 500 | 502..)
}

/// The delay in the `Retry-After` header, which has seconds or a date.
pub fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let value = headers.get("retry-after")?.to_str().ok()?.trim();
    let date = || Some(httpdate::parse_http_date(value).ok()?.duration_since(SystemTime::now()).unwrap_or_default());
    value.parse().ok().map(Duration::from_secs).or_else(date)
}

/// Exponential backoff. Its clock starts at the first failure, so a request that timed out is still retried.
#[derive(Default)]
pub struct Backoff {
    first_failure: Option<Instant>,
    pause: Duration,
}

impl Backoff {
    /// The pause before the next attempt, at least `requested`; `None` if it would end after `limit`.
    pub fn next_pause(&mut self, limit: Duration, requested: Option<Duration>) -> Option<Duration> {
        let remaining = limit.checked_sub(self.first_failure.get_or_insert_with(Instant::now).elapsed())?;
        self.pause = (self.pause * 2).clamp(FIRST_PAUSE, MAX_PAUSE);
        Some(self.pause.min(remaining).max(requested.unwrap_or_default())).filter(|pause| *pause <= remaining)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_is_obeyed_within_the_limit() {
        let pause = |value: &str| {
            let headers = HeaderMap::from_iter([(ureq::http::header::RETRY_AFTER, value.parse().unwrap())]);
            Backoff::default().next_pause(Duration::from_secs(600), retry_after(&headers))
        };
        assert_eq!(pause("30"), Some(Duration::from_secs(30)));
        assert_eq!(["0", "soon", "Sun, 06 Nov 1994 08:49:37 GMT"].map(pause), [Some(FIRST_PAUSE); 3]);
        assert_eq!(["18446744073709551615", "Fri, 31 Dec 9999 23:59:59 GMT"].map(pause), [None; 2]);
    }
}
