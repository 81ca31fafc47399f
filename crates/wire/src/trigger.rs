//! The reloads and restarts that a changed resource causes.

use serde::{Deserialize, Serialize};

/// A unit that uses a file, and the reload or restart that it needs after a change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct UnitTrigger {
    pub unit: String,
    pub effect: UnitEffect,
}

/// How a running unit picks up a change, least disruptive first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum UnitEffect {
    Reload,
    Restart,
}
