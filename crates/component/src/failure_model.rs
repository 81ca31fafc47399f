//! The conditions under which capabilities work, and the ways in which components fail.

use model::{Capability, Cluster, Host};
use wire::{Fault, Note};

use super::markers;
use super::rule::Rule;

/// A capability is a function that users depend on: `database` means that a write is acknowledged. It works while the
/// rules of all components hold. Its failure tolerance is the number of additional host failures that the rules allow
/// in the worst case.
pub trait FailureModel: markers::FailureModel {
    /// The component's availability rules, by capability. The quorum guard protects each rule separately.
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        vec![]
    }

    /// Pairs in which the first capability depends on the second.
    fn dependencies(&self, cluster: &Cluster) -> Vec<(Capability, Capability)> {
        vec![]
    }

    /// The network partitions in which both sides would accept writes.
    fn split_brains(&self, cluster: &Cluster) -> Vec<Note> {
        vec![]
    }

    /// The failures that lose acknowledged writes because the cluster file trades durability for speed.
    fn data_loss_risks(&self, cluster: &Cluster) -> Vec<Note> {
        vec![]
    }

    /// Single points of failure that no rule describes, because the cluster file does not determine their host.
    fn single_parts(&self, cluster: &Cluster) -> Vec<Note> {
        vec![]
    }

    /// The faults that drills inject into one of the component's [parts](super::Component::parts), usually
    /// [`unit_failures`]. The part is considered down on that host while a fault lasts; a killed unit is down until
    /// systemd has restarted it.
    fn failure_modes(&self, cluster: &Cluster, host: &Host, part: &str) -> Vec<Fault> {
        vec![]
    }
}

impl FailureModel for markers::Defaults {}

/// The failure modes of an engine that is one unit, with its data in a directory.
pub fn unit_failures(unit: &str, data: Option<&str>) -> Vec<Fault> {
    let unit = || unit.to_owned();
    let mut failures = vec![Fault::Stop { unit: unit() }, Fault::Kill { unit: unit() }, Fault::Freeze { unit: unit() }];
    failures.extend(data.map(|directory| Fault::Fill { directory: directory.into() }));
    failures
}
