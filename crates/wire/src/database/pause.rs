//! A pause of automatic database failover.

use serde::{Deserialize, Serialize};

/// The pause marker, in the state directory of database hosts and load balancers.
pub const FILE: &str = "pause.json";
/// Reading key: 1 during a pause, and otherwise 0.
pub const PAUSED: &str = "failoverPaused";
/// The metric of [`PAUSED`]. Agents that do not export it cannot be paused.
pub const METRIC: &str = "quorate_database_failover_paused";
/// Reading key: the host that keeps the writer role during a pause.
pub const WRITER: &str = "pausedWriter";
/// Reading key: set on the writer while it cannot commit during a pause.
pub const UNAVAILABLE: &str = "writerUnavailable";
/// The note code of a capability whose failover is paused.
pub const NOTE: &str = "failover-paused";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    /// The host that keeps the writer role.
    pub writer: String,
}
