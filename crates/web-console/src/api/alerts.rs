//! The alert rules and their states.

use serde::Serialize;
use utoipa::ToSchema;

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
    /// The active alert of which this one is a symptom.
    pub inhibited_by: Option<String>,
}
