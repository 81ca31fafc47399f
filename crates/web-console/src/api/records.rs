//! The history, alerts, backups, certificates and logs.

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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    Info,
    Warning,
    Critical,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum AlertState {
    Firing,
    /// The condition holds, but has not lasted long enough.
    Pending,
    Inactive,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AlertsView {
    /// Every rule of this cluster, firing ones first.
    pub alerts: Vec<AlertView>,
    /// Absent if the rules have not been evaluated yet.
    pub age_ms: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AlertView {
    pub name: String,
    pub severity: Severity,
    pub state: AlertState,
    pub since_ms: Option<i64>,
    pub hosts: Vec<String>,
    pub summary: String,
    /// The runbook's entry. Backticks mark commands.
    pub runbook: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupsView {
    pub configured: bool,
    /// Latest first.
    pub backups: Vec<BackupView>,
    /// Whether `backups` lists the target. Otherwise it has those that the hosts have reported.
    pub complete: bool,
    /// The end of the range of point-in-time recovery.
    pub recoverable_until_ms: Option<i64>,
    pub warnings: Vec<Message>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BackupView {
    pub id: String,
    /// `database`, `etcd`, `kubernetes` or `files`.
    pub kind: Named,
    pub taken_ms: i64,
    pub host: Option<String>,
    pub bytes: Option<u64>,
    pub verified: Option<bool>,
    pub schemas: Vec<String>,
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
    pub host: Option<String>,
    pub component: Option<String>,
    pub since_ms: Option<i64>,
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
