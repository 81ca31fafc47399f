//! Hosts in maintenance, which hand their roles to other hosts while an operator works on them.

use serde::{Deserialize, Serialize};

/// The [`Maintenance`] list in every host's state directory. The agents read it.
pub const FILE: &str = "maintenance.json";

/// The hosts in maintenance. A host that was unreachable during a change learns the list from the others.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Maintenance {
    /// Milliseconds since 1970 by the operator's clock. Of two lists, the later one wins.
    pub changed_ms: i64,
    pub hosts: Vec<MaintenanceEntry>,
}

impl Maintenance {
    pub fn latest(lists: impl IntoIterator<Item = Self>) -> Self {
        lists.into_iter().max_by_key(|list| list.changed_ms).unwrap_or_default()
    }

    pub fn has(&self, host: &str) -> bool {
        self.hosts.iter().any(|maintained| maintained.host == host)
    }
}

/// The workloads to drain before a host may be stopped.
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
pub struct MaintenanceEntry {
    pub host: String,
    /// Milliseconds since 1970 by the operator's clock.
    pub since_ms: i64,
    /// Such as `root@operator`.
    pub by: String,
    /// The host may be stopped, and is not only drained. Alerts about missing members are suppressed meanwhile.
    pub quiet: bool,
}
