//! The history, certificates, host resources, logs and support bundles.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{Message, Named};

#[derive(Debug, Default, Deserialize, IntoParams)]
#[serde(rename_all = "camelCase")]
#[into_params(parameter_in = Query)]
pub struct HistoryQuery {
    /// The default is seven days ago.
    pub since_ms: Option<i64>,
    pub host: Option<String>,
    pub component: Option<String>,
    /// The latest entries; 200 by default, and at most 2,000.
    pub limit: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HistoryView {
    /// Latest first.
    pub incidents: Vec<IncidentView>,
    pub entries: Vec<HistoryEntry>,
    /// Such as hosts whose records could not be read.
    pub warnings: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct IncidentView {
    pub id: i64,
    pub started_ms: i64,
    /// Absent while it lasts.
    pub ended_ms: Option<i64>,
    pub cause: String,
    /// The operator's command that was running.
    pub during: Option<String>,
    /// It began on a host in maintenance.
    pub planned: bool,
    pub outages: Vec<OutageView>,
    /// The hosts that its events name.
    pub hosts: Vec<String>,
    /// It is ongoing, and some hosts' records could not be read. Its times may change when they return.
    pub partial: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OutageView {
    pub capability: Named,
    pub started_ms: i64,
    /// Absent while it lasts.
    pub duration_ms: Option<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum Tone {
    Info,
    Good,
    Warning,
    Bad,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct HistoryEntry {
    pub at_ms: i64,
    /// As in `quorate history --json`.
    pub kind: String,
    pub tone: Tone,
    pub host: Option<String>,
    pub component: Option<Named>,
    pub text: String,
    pub incident: Option<i64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct CertificateView {
    pub kind: Named,
    pub host: String,
    pub expires_ms: i64,
    pub tone: Tone,
    /// How to renew it.
    pub remedy: String,
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[serde(rename_all = "camelCase")]
#[into_params(parameter_in = Query)]
pub struct LogQuery {
    /// One host, or several with commas between them.
    pub host: Option<String>,
    pub component: Option<String>,
    pub since_ms: Option<i64>,
    pub until_ms: Option<i64>,
    /// Only messages that contain this text, ignoring case.
    pub grep: Option<String>,
    /// Only this syslog level and more severe ones, by name or number.
    pub priority: Option<String>,
    /// 200 by default, and at most 2,000.
    pub lines: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LogsView {
    /// Oldest first.
    pub lines: Vec<LogLineView>,
    /// The values that `component` accepts.
    pub components: Vec<Named>,
    pub truncated: bool,
    /// Set if the search ran out of time: matches up to this time may be missing.
    pub searched_since_ms: Option<i64>,
    pub warnings: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LogLineView {
    pub at_ms: i64,
    pub host: String,
    pub unit: String,
    pub tone: Tone,
    pub text: String,
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(rename_all = "camelCase")]
#[into_params(parameter_in = Query)]
pub struct SupportBundleQuery {
    /// The period of the logs.
    pub since_ms: i64,
    pub until_ms: Option<i64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SupportBundleView {
    /// A file name that ends with `.tar.gz`.
    pub name: String,
    pub base64: String,
    /// The items that are missing, and why the archive may still contain a secret.
    pub warnings: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ResourcesView {
    pub cores: u32,
    /// The load averages over 1, 5 and 15 minutes.
    pub load: Vec<f64>,
    pub memory: Option<Usage>,
    pub disks: Vec<DiskView>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DiskView {
    /// The component whose data it holds. Absent for the root filesystem.
    pub component: Option<Named>,
    pub usage: Usage,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Usage {
    pub size_bytes: u64,
    pub free_bytes: u64,
}
