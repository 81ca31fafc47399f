//! The timeouts and retries of requests that change etcd's members or keys.

use std::time::{Duration, Instant};

use host_system::Error;
use retry::Retry;
use wire::Note;

use super::EtcdError;

/// A membership change waits for a quorum.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_millis(300);

pub(crate) fn request_deadline() -> Instant {
    Instant::now() + REQUEST_TIMEOUT
}

/// Retries until the attempt succeeds or `timeout` has passed.
pub(crate) fn retry_change<T>(
    name: &str,
    timeout: Duration,
    attempt: impl Fn() -> Result<T, EtcdError>,
) -> Result<T, Error> {
    Retry::new(timeout, RETRY_INTERVAL).until_ok(attempt).map_err(|error| change_error(name, &error))
}

pub(crate) fn change_error(name: &str, error: &EtcdError) -> Error {
    Error::Noted(Note::new("etcd-members-unchanged").with("member", name).with("error", error))
}
