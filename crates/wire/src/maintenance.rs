//! Hosts that are kept free of what others can do, because somebody works on them.

use serde::{Deserialize, Serialize};

/// The list of them in the state directory of every host, for the agents to read.
pub const FILE: &str = "maintenance.json";

/// All of them. A host that was away when it changed hears of it from the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Maintenance {
    /// Milliseconds since 1970 by the operator's clock: of two lists the later one counts.
    pub changed_ms: i64,
    pub hosts: Vec<Maintained>,
}

impl Maintenance {
    /// The latest of several lists.
    pub fn latest(lists: impl IntoIterator<Item = Self>) -> Self {
        lists.into_iter().max_by_key(|list| list.changed_ms).unwrap_or_default()
    }

    pub fn has(&self, host: &str) -> bool {
        self.hosts.iter().any(|maintained| maintained.host == host)
    }
}

/// Work that leaves a host before the host may be stopped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Drain {
    /// Kubernetes moves this node's pods to others, and schedules none here until its maintenance ends.
    Pods,
    /// The gateways send no new requests to these ports. Open connections have `limit_s` to finish.
    Connections { ports: Vec<u16>, limit_s: u32 },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Maintained {
    pub host: String,
    /// Milliseconds since 1970 by the operator's clock.
    pub since_ms: i64,
    /// Such as `root@operator`.
    pub by: String,
    /// Whether alerts about missing members wait meanwhile.
    pub quiet: bool,
}
