//! A pause of automatic database failover.

use serde::{Deserialize, Serialize};

/// The pause marker, in the state directory of database hosts and load balancers.
pub const FILE: &str = "pause.json";
/// The probe reading that is 1 during a pause, and otherwise 0.
pub const PAUSED: &str = "failoverPaused";
/// Its metric. Agents that do not export it cannot be paused.
pub const METRIC: &str = "quorate_database_failover_paused";
/// The probe reading that names the writer of a pause.
pub const WRITER: &str = "pausedWriter";
/// The probe reading of that writer while it cannot commit.
pub const UNAVAILABLE: &str = "writerUnavailable";
/// The note of a capability whose failover is paused.
pub const NOTE: &str = "failover-paused";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    /// The host that keeps the writer role.
    pub writer: String,
}
