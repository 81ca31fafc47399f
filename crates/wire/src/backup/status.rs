//! The state of the backups, which the timers write and the probes read.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::Note;

/// The result of the last check of the target ([`BackupStatus`]). The agent reads it.
pub const STATUS_PATH: &str = "/var/lib/quorate/backup/status.json";

/// The state of the target, as a backup host last saw it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupStatus {
    /// When backups were first configured on this host, in seconds since 1970.
    pub since_s: i64,
    /// This status was recorded while only etcd snapshots were configured, so it does not describe the database.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub snapshots_alone: bool,
    /// End of the latest backup.
    #[serde(default)]
    pub latest_s: Option<i64>,
    /// End of the latest backup that has passed a test restore.
    #[serde(default)]
    pub verified_s: Option<i64>,
    /// The time up to which binary logs are archived at the target.
    #[serde(default)]
    pub binlogs_s: Option<i64>,
    /// The time at which recovery from the latest backup ends, if the logs at the target continue after a gap.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap_s: Option<i64>,
    /// When the latest etcd snapshot was taken or, if there is none, when snapshots were configured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etcd_s: Option<i64>,
    /// Like `etcd_s`, for Kubernetes' etcd.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes_s: Option<i64>,
    /// When the latest verified backup of the shared files started or, if there is none, when they were configured.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_s: Option<i64>,
    /// The shared files have no verified backup yet, so `files_s` is when their backups were configured.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub files_awaited: bool,
    /// Like `failed`, for the shared files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_failed: Option<FailedBackup>,
    /// Why the last backup attempt failed.
    #[serde(default)]
    pub trouble: Option<Note>,
    /// `trouble` is the first failure in a row: the previous attempt succeeded.
    #[serde(default)]
    pub first_trouble: bool,
    /// This host's last scheduled backup, if it failed and no host has taken one since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedBackup>,
    /// Describes a damaged backup, of any kind, that no later backup has replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damaged: Option<Note>,
    /// The directory in which backups were last seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<PathBuf>,
    /// Why `place` was unusable at the last check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gone: Option<Note>,
    #[serde(default)]
    pub database_history: BackupHistory,
    #[serde(default)]
    pub files_history: BackupHistory,
}

/// Distinguishes a cluster that has lost its backups from one that has not taken any yet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum BackupHistory {
    #[default]
    NoneYet,
    /// This host has seen a backup.
    Seen,
    /// Like `Seen`, and also recorded in etcd, which survives the loss of this host.
    Recorded,
    /// The cluster had backups, and the target has none.
    Lost,
}

/// A backup that failed or could not be verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailedBackup {
    pub at_s: i64,
    pub why: Note,
}
