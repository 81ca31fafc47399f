//! The backups at the target, and their metadata.

use serde::{Deserialize, Serialize};

use crate::Note;

/// The metadata of a backup, readable without decrypting it. It is written last: without it, a backup is incomplete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupRecord {
    pub name: String,
    /// Identifies the cluster that took it, among clusters with the same name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The host that took the backup.
    pub host: String,
    /// Seconds since 1970.
    pub begun_s: i64,
    /// Seconds since 1970. The data is from shortly before this time.
    pub ended_s: i64,
    /// Bytes at the target.
    pub stored_bytes: u64,
    /// Bytes before compression: roughly the disk space that a restore needs.
    pub raw_bytes: u64,
    /// The server's version.
    pub server: String,
    /// The binary log position of the data; empty if the server writes no binary log.
    #[serde(default)]
    pub gtid: String,
    /// Whether a canary row was written first, which must exist after a restore.
    pub canary: bool,
    /// Exempt from retention until this time, in seconds since 1970, because it holds deliberately replaced data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_until_s: Option<i64>,
    /// Taken from a replica that reached no primary, so its data may be older than the time in its name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_primary: bool,
    /// Taken from a Galera member whose rows may differ from the majority's.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub diverged: bool,
    /// The server's time zone; older backups do not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
}

impl BackupRecord {
    /// Whether it was taken before a schema was replaced, to allow a rollback.
    pub fn is_safety_backup(&self) -> bool {
        self.held_until_s.is_some()
    }
}

/// A verification or a restore that found the backup damaged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailedVerification {
    pub host: String,
    /// Seconds since 1970.
    pub at_s: i64,
    pub why: Note,
}

/// The result of a successful test restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Verification {
    /// The host that restored it.
    pub host: String,
    /// Seconds since 1970.
    pub at_s: i64,
    pub took_ms: u64,
    pub tables: u64,
    pub rows: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedBackup {
    pub record: BackupRecord,
    /// `None` if it is not known to be restorable: it has never been restored, or has been found damaged since.
    pub verified: Option<Verification>,
    /// It was found damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedVerification>,
    /// The end of point-in-time recovery from this backup, in Unix seconds. `None` if only the backup can be restored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reaches_s: Option<i64>,
    /// Another cluster with this name took it: a lost one, or one that runs alongside this one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub of_another: bool,
}

/// The backups that restore a platform together. It is stored unencrypted at the target, because retention must read it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupSet {
    pub name: String,
    /// Seconds since 1970.
    pub taken_s: i64,
    /// See [`Release::platform`](crate::platform::Release::platform).
    pub platform: String,
    pub version: String,
    /// See [`Installed::complete`](crate::platform::Installed::complete).
    pub complete: bool,
    pub reason: SetReason,
    /// The name of the snapshot of Kubernetes' etcd.
    pub snapshot: String,
    pub database: Option<SetDatabase>,
    /// The name of the backup of the shared files.
    pub files: Option<String>,
    /// A digest of the cluster's passwords that the platform stores. One is random, so the digest cannot be
    /// brute-forced.
    pub credentials: Option<String>,
    /// Another cluster of this name took it.
    #[serde(default)]
    pub of_another: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SetReason {
    Manual,
    /// Taken before an upgrade.
    Upgrade,
    /// The safety set that was taken before a restore.
    Restore,
}

/// The database backup of a set, and the platform's schemas in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetDatabase {
    pub backup: String,
    pub schemas: Vec<String>,
    /// The users that the platform has created for them.
    pub accounts: Vec<String>,
}

/// A backup of the shared files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedFiles {
    pub name: String,
    /// Seconds since 1970.
    pub begun_s: i64,
    /// Another cluster of this name took it.
    pub of_another: bool,
    /// `None` if it was never verified, or has been found damaged since.
    pub verified: Option<FilesVerification>,
    /// It was found damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedVerification>,
}

/// The verified contents of a backup of the shared files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilesVerification {
    /// Files, directories and links.
    pub entries: u64,
    /// Before compression.
    pub bytes: u64,
    /// Paths that were moved or removed during the backup; [`MISSED_PATHS_FILE`] lists them.
    pub missed: u64,
}

/// A file in the root of every backup of the shared files.
pub const MISSED_PATHS_FILE: &str = ".quorate.missed";

/// An etcd snapshot that is stored with the backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedSnapshot {
    pub name: String,
    /// Seconds since 1970.
    pub taken_s: i64,
    /// Another cluster of this name took it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub of_another: bool,
    /// It was found damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedVerification>,
}

/// A period for which a host's binary logs are archived without a gap, in seconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BinlogSpan {
    pub host: String,
    pub from_s: i64,
    pub to_s: i64,
    /// Another cluster of this name wrote them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub of_another: bool,
}
