//! Unique names. The process ID is not enough, because the web console runs many workflows.

use std::sync::atomic::{AtomicU64, Ordering};

/// `PREFIX-PID-NUMBER`, which this process returns only once.
pub fn name(prefix: &str) -> String {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    format!("{prefix}-{}-{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed))
}
