//! How the members of a component bootstrap, join, leave and are restored.

use std::collections::BTreeMap;
use std::path::Path;

use model::{Cluster, Host, HostName};
use wire::host_move::HostMove;
use wire::{Note, Probe, Resource};

use super::facts::ClusterFacts;
use super::host_work::HostWork;
use super::markers;
use super::relocation::Relocation;

/// Decisions about members that depend on the facts of all hosts.
pub trait Membership: markers::Membership {
    /// How each member starts, or why it cannot.
    fn plan(&self, cluster_facts: ClusterFacts<'_>) -> MembershipPlan;

    /// How long a member may take to become ready after the planned `start`. `None` selects the default.
    fn start_timeout_s(&self, cluster_facts: ClusterFacts<'_>, host: &HostName, start: &Start) -> Option<u64> {
        None
    }

    /// Whether a start with this flag bootstraps a cluster by itself. A plan with two such starts is rejected.
    fn is_bootstrap_flag(&self, flag: &Resource) -> bool {
        false
    }

    /// The resources that every remaining member applies before an unreachable member is removed.
    fn disconnect_member(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        vec![]
    }

    /// The resources that a remaining member applies to remove another one, before that one stops.
    fn remove_member(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        vec![]
    }

    /// A probe that must fail before a member is considered lost, if a member that still runs could corrupt its
    /// replacement's data.
    fn liveness_probe(&self, cluster: &Cluster, lost: &Host) -> Option<Probe> {
        None
    }

    /// The updates to the engine's records for hosts whose name or address changes, or why they are impossible now.
    /// `cluster_facts` has the new cluster file.
    fn relocation(&self, cluster_facts: ClusterFacts<'_>, moves: &[HostMove]) -> Result<Relocation, Note> {
        Ok(Relocation::default())
    }

    /// How to restore a snapshot, if the component has snapshots.
    fn snapshots(&self) -> Option<Snapshots> {
        None
    }

    /// After another component was restored from a snapshot: whether a member still relies on state that it had stored
    /// there. `None` if it stores no such state.
    fn has_stale_state(&self, cluster_facts: ClusterFacts<'_>) -> Option<bool> {
        None
    }
}

impl Membership for markers::Defaults {
    fn plan(&self, _cluster_facts: ClusterFacts<'_>) -> MembershipPlan {
        MembershipPlan::default()
    }
}

/// The start timeout, in seconds, of a member that copies all data from another one.
pub const COPY_TIMEOUT_S: u64 = 3600;

/// The result of [`Membership::plan`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct MembershipPlan {
    pub starts: BTreeMap<HostName, Start>,
    /// The member that clients are connected to. It is disrupted last, because that ends their connections.
    pub disrupted_last: Option<HostName>,
    /// Members that are upgraded first, such as a singleton's active host, on which alone a new version can be tested.
    /// Each comes with the unit whose restart clients notice.
    pub upgraded_first: Vec<(HostName, String)>,
    /// Members that the engine knows and the cluster file does not list.
    pub unknown_members: Vec<String>,
    /// Resources that a member applies once its unit runs.
    pub after_start: BTreeMap<HostName, Vec<Resource>>,
    /// If starting this component causes an outage until the whole change is done: the components that must first run
    /// on every host. All hosts are also configured first, which minimizes the steps that can fail during the outage.
    pub start_prerequisites: Option<&'static [&'static str]>,
    /// Shown to the operator before the run begins.
    pub remarks: Vec<Note>,
}

/// How a member starts.
#[derive(Clone, Debug, PartialEq)]
pub enum Start {
    /// With the unit's own configuration.
    Plain,
    /// With one-shot flags, after the listed members have started.
    WithFlags { flags: Vec<Resource>, after: Vec<HostName> },
    /// Only these resources are applied now; the start is decided again afterwards.
    Prepare(Vec<Resource>),
    /// The member cannot start yet: it needs another pass of this run, an unreachable host or the operator's decision.
    /// Other steps continue.
    Deferred(Note),
    /// The member cannot start with this cluster file. The run changes nothing on any host.
    Refused(Note),
}

/// How a group restores a snapshot of its data.
#[derive(Clone, Copy)]
pub struct Snapshots {
    /// The members that have data, and whether they have a quorum.
    pub members: fn(ClusterFacts<'_>) -> (Vec<HostName>, bool),
    /// The steps, in order, after which the host with this snapshot file is the only member with data.
    pub restore: fn(&Cluster, &HostName, &Path) -> Vec<HostWork>,
}
