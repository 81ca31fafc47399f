//! The current state of the cluster.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{Message, Named};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum Condition {
    Healthy,
    Degraded,
    Down,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum Stage {
    /// The first observation is not complete yet.
    Connecting,
    /// There is no valid cluster file yet.
    NoFile,
    /// Host keys must be confirmed, or a passphrase entered: run the operation `connect`.
    NotConnected,
    /// The hosts have no cluster yet.
    NotDeployed,
    /// The latest observation failed. `cluster` is the last one that succeeded, if any.
    Unavailable,
    Observed,
}

/// Sent on every change, and at least once a second.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Live {
    pub stage: Stage,
    pub served_by: String,
    /// The clock that the other times refer to. The browser's clock may differ.
    pub now_ms: i64,
    /// The age of `cluster`.
    pub age_ms: Option<u64>,
    /// Data older than this must not be shown as current.
    pub stale_after_ms: u64,
    pub errors: Vec<Message>,
    /// Changes whenever `cluster` does.
    pub revision: u64,
    /// An event stream omits it while `revision` stays the same.
    pub cluster: Option<ClusterStatus>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ClusterStatus {
    pub name: String,
    pub state: Condition,
    pub capabilities: Vec<CapabilityStatus>,
    pub components: Vec<ComponentStatus>,
    pub hosts: Vec<HostStatus>,
    pub endpoints: Vec<EndpointStatus>,
    pub database: Option<DatabaseStatus>,
    /// The rows of `quorate status`: one for each service, and one for the rest of each capability.
    pub subjects: Vec<CapabilityStatus>,
    pub diagnosis: DiagnosisView,
    /// The caveats, actions and last resorts of `diagnosis` in one list, most urgent first.
    pub advice: Vec<Message>,
    /// Remarks and unapplied changes.
    pub remarks: Vec<Message>,
    pub after_stop: Option<AfterStop>,
}

/// What is wrong, its impact, and what to do.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiagnosisView {
    /// Reasons to distrust the rest.
    pub caveats: Vec<Message>,
    /// The most fundamental one comes first.
    pub causes: Vec<CauseView>,
    /// Absent while the cluster is healthy.
    pub impact: Option<Message>,
    /// The remedies for hosts that never return. They discard data.
    pub last_resort: Vec<Message>,
    /// The manual's procedure for a lost quorum, if that is the last resort.
    pub procedure: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CauseView {
    /// As in `quorate status --json`, such as `unreachable`, `disk-full` or `failed`.
    pub kind: String,
    pub summary: String,
    pub hosts: Vec<String>,
    pub component: Option<Named>,
    /// Starts with the first step.
    pub actions: Vec<Message>,
    pub symptoms: Vec<Message>,
    /// The runbook's entry. Backticks mark commands.
    pub runbook: Option<String>,
}

/// The outlook for hosts in maintenance that are still running.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AfterStop {
    pub hosts: Vec<String>,
    /// The lowest tolerance of any capability once they are stopped. Absent if stopping them causes an outage.
    pub tolerance: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CapabilityStatus {
    /// `CAPABILITY`, or `CAPABILITY/SERVICE` for a service.
    pub id: String,
    pub title: String,
    /// The capability that a service belongs to.
    pub parent: Option<String>,
    pub state: Condition,
    /// How many more hosts can fail. Absent if it is down or external. 4 means at least 4.
    pub tolerance: Option<usize>,
    /// The same when all hosts are healthy.
    pub planned_tolerance: Option<usize>,
    pub external: bool,
    pub down_since_ms: Option<i64>,
    pub messages: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ComponentStatus {
    pub id: String,
    pub title: String,
    pub state: Condition,
    pub healthy: usize,
    pub total: usize,
    pub members: Vec<MemberStatus>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct MemberStatus {
    pub host: String,
    pub state: Condition,
    pub down_since_ms: Option<i64>,
    pub messages: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HostStatus {
    pub name: String,
    pub address: String,
    pub roles: Vec<String>,
    /// Such as `rack: r1`.
    pub domains: std::collections::BTreeMap<String, String>,
    pub state: Condition,
    pub reachable: bool,
    pub maintenance: bool,
    pub down_since_ms: Option<i64>,
    /// Such as `writer`, `vip-platform` or `etcd`.
    pub leads: Vec<Named>,
    pub messages: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct EndpointStatus {
    pub name: String,
    pub address: String,
    /// Whether it is a virtual IP that the hosts hold, rather than an external load balancer or DNS name.
    pub is_virtual: bool,
    pub candidates: Vec<String>,
    /// More than one means a split.
    pub holders: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DatabaseStatus {
    /// `galera`, `replication`, `single` or `external`.
    pub mode: String,
    pub primary: Option<String>,
    pub members: Vec<DatabaseMember>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DatabaseMember {
    pub host: String,
    /// `primary`, `replica`, `member`, `arbitrator` or `unknown`.
    pub role: Named,
    pub state: Condition,
    pub lag_ms: Option<u64>,
}

/// One probe result, for the pages of hosts and components.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ProbeResult {
    pub host: String,
    pub component: Named,
    pub name: String,
    pub ok: bool,
    pub took_ms: u64,
    pub message: Option<Message>,
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[serde(rename_all = "camelCase")]
#[into_params(parameter_in = Query)]
pub struct ProbeQuery {
    pub host: Option<String>,
    pub component: Option<String>,
}
