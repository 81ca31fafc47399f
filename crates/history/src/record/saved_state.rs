//! The state that a recorder keeps across restarts.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The capabilities, services and hosts that have ever worked. All others are still being deployed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SavedObserverState {
    /// Capabilities, and services as `CAPABILITY/NAME`.
    pub(super) subjects: BTreeSet<String>,
    pub(super) hosts: BTreeSet<String>,
}
