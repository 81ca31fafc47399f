//! Backups.

use serde::Serialize;
use utoipa::ToSchema;

use super::{Message, Named};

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

/// The statements that destroyed data.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SearchView {
    /// Latest first.
    pub statements: Vec<StatementView>,
    /// There are earlier matches.
    pub limited: bool,
    pub searched: Vec<SearchedPeriod>,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StatementView {
    pub at_ms: i64,
    pub gtid: String,
    /// Only keywords and names, without comments or values.
    pub statement: String,
    pub schemas: Vec<String>,
    /// Empty if the statement affects other objects, or too many tables to list.
    pub tables: Vec<String>,
    /// The recovery target immediately before the statement.
    pub until: String,
    /// The latest backup that reaches `until`.
    pub backup: Option<String>,
    /// Another cluster with the same name executed it.
    pub of_another: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SearchedPeriod {
    pub from_ms: i64,
    pub to_ms: i64,
}
