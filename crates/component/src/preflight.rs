//! Checks that run before anything is changed.

use model::{Cluster, Host};
use serde::{Deserialize, Serialize};
use wire::engines::Image;
use wire::host_move::HostMove;
use wire::{FactQuery, Note};

use super::facts::HostFacts;
use super::markers;

/// A component's additional checks of the hosts and the cluster file.
pub trait Preflight: markers::Preflight {
    /// Facts that only preflight collects, in addition to [`Component::queries`](super::Component::queries).
    fn extra_queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        vec![]
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        vec![]
    }

    /// Checks that need only the cluster file.
    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        vec![]
    }

    /// A known bug in this patch release of the component's engine. The planner adds the arguments `package` and
    /// `version`.
    fn version_warning(&self, cluster: &Cluster, version: (u32, u32, u32)) -> Option<Note> {
        None
    }

    /// The memory that the cluster file reserves for the component's buffer pool.
    fn buffer_pool_mib(&self, cluster: &Cluster) -> Option<u32> {
        None
    }

    /// The reason why a host cannot use this engine image.
    fn image_refusal(&self, at: HostFacts<'_>, image: &Image) -> Option<Note> {
        None
    }

    /// The reason why hosts cannot get these names or addresses. Replaces [`Self::change_refusal`] for a relocation.
    fn relocation_refusal(&self, before: &Cluster, after: &Cluster, moves: &[HostMove]) -> Option<Note> {
        None
    }

    /// The reason why a running cluster cannot change from one cluster file to the other, such as an immutable setting.
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        None
    }
}

impl Preflight for markers::Defaults {}

/// The importance of a finding, in descending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    /// Applying would fail, or break something.
    Error,
    /// A risk that the operator should accept deliberately.
    Warning,
    Info,
}

/// The result of a check on one host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub severity: Severity,
    pub note: Note,
    /// The finding is the same on every member, so it is reported once, without a host.
    pub is_cluster_wide: bool,
}
