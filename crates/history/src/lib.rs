//! The cluster's history. No I/O.
//!
//! [`record`] runs in the agents and decides what to write. [`read`] runs on the operator's machine and derives one
//! timeline from the records of all hosts. The design is described in `docs/design/history.md`.

pub mod protocol;
pub mod read;
pub mod record;

/// The role of the host whose database accepts writes.
pub const WRITER: &str = "writer";
/// A reading that the writer reports while its commits wait for a replica. It keeps its role until its lease expires.
pub const COMMITS_BLOCKED: &str = "commits-blocked";
