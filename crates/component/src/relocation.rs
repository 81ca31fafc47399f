//! The steps that a component needs when hosts get another name or address.

use model::Host;
use wire::Note;
use wire::host_move::HostMove;

use super::facts::{ClusterFacts, HostFacts};
use super::host_work::HostWork;

/// The result of [`Membership::relocation`](super::Membership::relocation).
///
/// The planner stops the units of every moved host and writes its new files, and an ordinary run starts them again.
/// That is enough for a component whose files contain all its names and addresses. These phases are for addresses
/// stored in an engine's data. Each phase ends on all hosts before the next begins, and must be safe to repeat.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Relocation {
    /// Runs on a moved host before the component's units stop.
    pub before_stop: Vec<HostWork>,
    /// Restores quorum after the new files are written, so that `update` can run. Runs in parallel.
    pub reconnect: Vec<HostWork>,
    /// Updates the stored names and addresses, one host at a time.
    pub update: Vec<HostWork>,
    /// Undoes the temporary settings of `reconnect`.
    pub finish: Vec<HostWork>,
    /// Shown to the operator before the move begins.
    pub remarks: Vec<Note>,
}

impl<'a> ClusterFacts<'a> {
    /// The `hosts` that are being relocated, are reachable and still have the cluster's files.
    pub fn moved(&self, hosts: &[&'a Host], moves: &'a [HostMove]) -> Vec<(HostFacts<'a>, &'a HostMove)> {
        let moved = |&host: &&'a Host| {
            let change = moves.iter().find(|change| change.name == host.name.as_str())?;
            let facts = self.facts.get(&host.name).filter(|facts| facts.cluster.is_some())?;
            Some((HostFacts { cluster: self.cluster, host, facts }, change))
        };
        hosts.iter().filter_map(moved).collect()
    }
}
