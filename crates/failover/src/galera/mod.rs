//! Selects the member that bootstraps a Galera cluster after a full outage, or refuses if that is unsafe.
//!
//! After a power loss, the members recover their saved view. If the views differ, or were deleted by a clean shutdown,
//! they wait for each other indefinitely. The member with the latest writes must then bootstrap the cluster.
//! [`bootstrap_candidates`] selects it, both for `quorate apply` and for the hosts. [`decide`] lets the hosts agree on
//! it through etcd, without an operator.
//!
//! Safety: no member bootstraps until every member has stopped and reported its position. A member that is stopped for
//! recovery has deleted its saved view, so it can only join. The bootstrapping member takes a lock in the same etcd
//! transaction that verifies that no report has changed. An unreachable member has no report, which blocks recovery.

mod decide;
mod failed_binlog;
mod progress;
pub mod quarantine;
mod shutdown;
mod split_brain;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use wire::{Note, code};

pub use decide::{RecoveryAction, can_rejoin, decide};
pub use failed_binlog::{BypassDetector, LogState};
pub use progress::{CatchUp, ProgressTracker};
pub use shutdown::ShutdownTracker;
pub use split_brain::{Split, SplitDetector, SplitResponse, largest_disjoint_component};

/// Members that have waited for each other this long are stuck. A cluster that can form by itself does so within
/// seconds of its last member's start.
pub const STUCK_TIMEOUT: Duration = Duration::from_secs(20);

/// The cluster identity and position of a member's data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The cluster that the data belongs to; `None` if unknown.
    pub uuid: Option<String>,
    /// The last committed write; `None` if unknown.
    pub seqno: Option<i64>,
    /// The directory contains data of a cluster.
    pub formed: bool,
    /// Galera has invalidated this data for a state transfer, whose donor has every write. Such a member neither blocks
    /// recovery nor bootstraps.
    #[serde(default)]
    pub given_up: bool,
    /// The member has been in a cluster before, so its directory should contain data.
    pub known: bool,
}

/// The state of a member's server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum State {
    /// In the primary component.
    Primary,
    /// Running, and in no primary component.
    Outside,
    /// Starting, and waiting for the others.
    Waiting,
    /// Starting or stopping; a transient state.
    Busy,
    /// Its start failed, for example because it timed out waiting for the others.
    Failed,
    /// Stopped for the recovery: its position is final until it is started again.
    Held,
    /// Stopped manually.
    Stopped,
}

/// The state that a member publishes in etcd under a lease. An unreachable member has no report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub state: State,
    /// The member is stuck: it has been in this state without progress for longer than a cluster needs to form by
    /// itself.
    pub lasting: bool,
    pub position: Position,
}

/// The members that may bootstrap, in the given order: those with the latest writes. The error tells the operator why
/// none may, and what to do.
pub fn bootstrap_candidates<'m>(all: &[(&'m str, &Position)]) -> Result<Vec<&'m str>, Note> {
    let positions: Vec<_> = all.iter().filter(|(_, p)| !p.given_up).collect();
    if positions.is_empty() {
        let names: Vec<_> = all.iter().map(|(name, _)| *name).collect();
        return Err(Note::new(code::GALERA_POSITION_UNKNOWN).with("hosts", names.join(", ")));
    }
    let names_where = |predicate: &dyn Fn(&Position) -> bool| {
        let names: Vec<_> = positions.iter().filter(|(_, p)| predicate(p)).map(|(name, _)| *name).collect();
        names.join(", ")
    };
    let empty = names_where(&|p| p.known && !p.formed);
    if !empty.is_empty() {
        return Err(Note::new("galera-member-empty").with("hosts", empty));
    }
    let formed = || positions.iter().filter(|(_, p)| p.formed);
    let mut uuids: Vec<_> = formed().filter_map(|(_, p)| p.uuid.as_deref()).collect();
    uuids.sort_unstable();
    uuids.dedup();
    if uuids.len() > 1 {
        let facts: Vec<_> = formed().map(|(n, p)| format!("{n} {}", p.uuid.as_deref().unwrap_or("?"))).collect();
        return Err(Note::new("galera-several-clusters").with("uuids", facts.join(", ")));
    }
    let unknown = names_where(&|p| p.formed && (p.uuid.is_none() || p.seqno.is_none()));
    if !unknown.is_empty() {
        return Err(Note::new(code::GALERA_POSITION_UNKNOWN).with("hosts", unknown));
    }
    let latest = formed().filter_map(|(_, p)| p.seqno).max();
    let found: Vec<_> = formed().filter(|(_, p)| p.seqno == latest).map(|(name, _)| *name).collect();
    if found.is_empty() { Err(Note::new(code::GALERA_POSITION_UNKNOWN).with("hosts", "-")) } else { Ok(found) }
}

#[cfg(test)]
mod tests;
