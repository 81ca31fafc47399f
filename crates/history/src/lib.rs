//! The cluster's history. No I/O.
//!
//! [`record`] runs in the agents and selects the events to write. [`read`] runs on the operator's machine and derives
//! one timeline from the records of all hosts. The design is described in `docs/design/history.md`.

pub mod protocol;
pub mod read;
pub mod record;

/// The role of the host whose database accepts writes.
pub const WRITER: &str = "writer";
/// A probe result key that the writer reports while its commits are waiting. It keeps its role meanwhile.
pub const COMMITS_BLOCKED: &str = "commits-blocked";
/// A probe result key that database members report while failover is paused. The writer then serves without its agent.
pub const FAILOVER_PAUSED: &str = "failover-paused";
/// The component under which a host's impaired link is recorded.
const NETWORK: &str = "network";
/// The shortest recorded write stall. With one heartbeat per second, a shorter one looks like a late heartbeat.
const MIN_STALL_MS: i64 = 2000;
/// A recorder (an agent that observes all hosts) confirms a stopped agent within this time. It first waits ten seconds
/// for a restart.
const AGENT_DETECTION_MS: i64 = 15_000;
