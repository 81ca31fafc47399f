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
