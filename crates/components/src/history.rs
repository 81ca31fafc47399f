//! The recorders: the agents that observe the whole cluster and keep a full copy of its history.

use model::{Cluster, Host};
use serde::{Deserialize, Serialize};

use crate::notify;

/// A recorder's configuration. It derives from the stored cluster state and restarts nothing, so it is sent with that
/// state instead of in a plan step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Config {
    pub generation: u64,
    pub cluster: Cluster,
    /// The previous revision of the cluster file, which serves clients until a change is complete.
    pub previous: Option<Cluster>,
}

impl Config {
    pub fn new(generation: u64, cluster: &Cluster, previous: Option<&Cluster>) -> Self {
        Self { generation, cluster: notify::redacted(cluster), previous: previous.map(notify::redacted) }
    }
}

pub fn recorders(cluster: &Cluster) -> Vec<&Host> {
    notify::observers(cluster)
}
