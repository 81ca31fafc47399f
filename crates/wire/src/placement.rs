//! Where the pods of a Kubernetes cluster run. A control host reduces the API objects to these types, so that no
//! environment value or command line leaves it.

use serde::{Deserialize, Serialize};

use crate::Note;

/// The result of a placement query. `Ok(None)`: the host has no Kubernetes.
pub type Reading = Result<Option<Inventory>, Note>;

/// The deadline for listing API objects. After it, a host requests no more pages.
pub const DEADLINE_S: u64 = 20;
/// The timeout for one page of API objects.
pub const PAGE_TIMEOUT_S: u64 = 4;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Source {
    pub access: Access,
    /// The mount points of shared storage. A `hostPath` below one is not local to a node.
    pub shared_paths: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Access {
    /// The credentials of a control plane node that Quorate deployed.
    Own,
    /// Uses the first binary and the first kubeconfig that exist.
    Kubectl { programs: Vec<String>, kubeconfigs: Vec<String> },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Inventory {
    pub nodes: Vec<Node>,
    pub workloads: Vec<Workload>,
    /// The kinds of objects that could not be listed, and why.
    pub gaps: Vec<Note>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    pub name: String,
    pub addresses: Vec<String>,
}

/// The pods of one controller, or one pod without a controller.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workload {
    pub namespace: String,
    pub name: String,
    pub kind: String,
    pub pods: Vec<Pod>,
    pub quorum: Option<Quorum>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pod {
    /// `None` while it is not scheduled.
    pub node: Option<String>,
    pub ready: bool,
    pub constraint: Option<Constraint>,
}

/// Why a pod does not resume on another node when its own stops. The strongest constraint is first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Constraint {
    LocalVolume,
    /// No other node is eligible for it.
    Pinned,
    HostPath,
    NoController,
    /// Its replacement waits until the node is drained or fenced.
    StatefulSet,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Quorum {
    pub basis: QuorumBasis,
    pub members: usize,
    /// The number of ready members needed for full service.
    pub needs: usize,
    /// The number of ready members needed for reads.
    pub needs_for_reads: usize,
}

/// How a quorum set was recognized.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum QuorumBasis {
    Annotation,
    Minio,
    Etcd,
    DisruptionBudget,
}
