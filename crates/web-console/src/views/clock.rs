//! A point in time whose age is never understated.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// The monotonic clock stops while a laptop sleeps, and the wall clock can be set back. `age` returns the larger.
#[derive(Clone, Copy)]
pub(super) struct DualClockInstant(Instant, SystemTime);

impl DualClockInstant {
    pub fn now() -> Self {
        Self(Instant::now(), SystemTime::now())
    }

    pub fn age(self) -> Duration {
        self.0.elapsed().max(self.1.elapsed().unwrap_or_default())
    }
}

pub(super) fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

/// This machine's Unix time in milliseconds.
pub(super) fn local_ms() -> i64 {
    0_i64.saturating_add_unsigned(millis(UNIX_EPOCH.elapsed().unwrap_or_default()))
}
