//! Tracks whether a command may have changed the cluster, so that a failed command can report that nothing changed.
//!
//! A request counts as a change from the moment it is sent, unless it is known to be read-only.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// A flag that one command's runs and connections share through clones.
#[derive(Clone, Debug, Default)]
pub struct ChangeTracker(Arc<AtomicBool>);

impl ChangeTracker {
    /// Records a change to a host, to the cluster file or to the operator's keys.
    pub fn record(&self) {
        self.0.store(true, Ordering::SeqCst);
    }

    /// Whether any change was attempted.
    pub fn attempted(&self) -> bool {
        self.0.load(Ordering::SeqCst)
    }
}
