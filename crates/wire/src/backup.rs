//! Backup types that the CLI, the helper and a host's timers share.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::Note;

/// A host's backup configuration, which the `backup` component writes to [`CONFIG_PATH`]. It contains no secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupConfig {
    pub cluster: String,
    /// This host.
    pub host: String,
    pub target: BackupTarget,
    pub keep: Retention,
    /// Seconds between scheduled backups; 0 if only etcd snapshots are taken.
    pub interval_s: u64,
    /// The backup hosts, in order of preference.
    pub makers: Vec<String>,
    /// The endpoints of etcd, whose snapshots go to the same target.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub etcd: Vec<SocketAddr>,
    /// The Kubernetes control plane nodes that take snapshots of its etcd.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub masters: Vec<String>,
    /// Kubernetes uses the cluster's etcd, so `masters` only store the Kubernetes CAs next to its snapshots.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shared_etcd: bool,
    /// The backup hosts that also back up the shared files, in order of preference.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
}

/// The path of the [`BackupConfig`].
pub const CONFIG_PATH: &str = "/etc/quorate/backup/config.json";
/// The path of the [`Credentials`]. Root only.
pub const CREDENTIALS_PATH: &str = "/etc/quorate/backup/credentials.json";
/// The result of the last check of the target ([`BackupStatus`]). The agent reads it.
pub const STATUS_PATH: &str = "/var/lib/quorate/backup/status.json";

/// The progress stage in which a restore on one Galera member waits for the writer to swap the tables.
pub const AWAITS_WRITER: &str = "writer";

/// Reading key: the data that an interrupted restore was loading. No live data has changed.
pub const RESTORE_INTERRUPTED: &str = "restoreCutOff";
/// Reading key: the schemas in which an interrupted restore has left the replaced data.
pub const RESTORE_REPLACED: &str = "restoreReplaced";
/// Reading key: the data that is being restored into the live database.
pub const RESTORE_IN_PROGRESS: &str = "restoreUnderWay";
/// Reading key: the note of a failed restore.
pub const RESTORE_FAILED: &str = "restoreFailed";

/// Where backups are kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BackupTarget {
    /// A directory of this host.
    Directory { path: PathBuf },
    /// A bucket of an S3-compatible store, addressed by its path.
    S3 {
        endpoint: String,
        bucket: String,
        prefix: String,
        region: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        proxy: Option<String>,
    },
}

/// Retention: the last backup is kept from each of the latest `daily` days and `weekly` weeks that have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Retention {
    pub daily: u32,
    pub weekly: u32,
}

/// The secrets of a backup host. They do not include the decryption key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Credentials {
    /// The public key that backups are encrypted to.
    pub recipient: String,
    /// The key with which this cluster's hosts authenticate their backups, so that these cannot be forged.
    pub seal: Secret,
    /// Distinguishes this cluster from others with the same name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The key comes from an earlier cluster, so decrypting a backup does not prove which cluster took it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherited: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_key: Option<Secret>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_key: Option<Secret>,
}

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

/// A test restore that found the backup damaged.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailedVerification {
    pub host: String,
    /// Seconds since 1970.
    pub at_s: i64,
    pub why: crate::Note,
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
    /// `None` if it has never been restored, so it is not known to be restorable.
    pub verified: Option<Verification>,
    /// A test restore found it damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedVerification>,
    /// The end of point-in-time recovery from this backup, in Unix seconds. `None` if only the backup can be restored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reaches_s: Option<i64>,
    /// Another cluster with this name took it: a lost one, or one that runs alongside this one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub of_another: bool,
}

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
    pub trouble: Option<crate::Note>,
    /// `trouble` is the first failure in a row: the previous attempt succeeded.
    #[serde(default)]
    pub first_trouble: bool,
    /// This host's last scheduled backup, if it failed and no host has taken one since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedBackup>,
    /// The directory in which backups were last seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<PathBuf>,
    /// Why `place` was unusable at the last check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gone: Option<crate::Note>,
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
    pub why: crate::Note,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RecoveryTarget {
    /// Only the backup, without binary logs.
    Backup,
    /// The end of the archived binary logs.
    Latest,
    /// Up to this Unix time, exclusive.
    Time(i64),
    /// Up to this transaction, inclusive.
    Gtid(String),
}

/// The part of a restored backup to load into the live database.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Load {
    pub piece: LoadScope,
    /// Replace existing objects with these names, after taking a new full backup.
    pub replace: bool,
    /// Users whose accounts get the passwords and privileges that they have in the backup.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounts: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum LoadScope {
    Schema {
        schema: String,
        /// The name that it gets in the live database.
        under: String,
    },
    /// Several schemas under their own names, all at the same point in time.
    Schemas(Vec<String>),
    Tables(Vec<LoadTable>),
}

impl LoadScope {
    /// Whole schemas, each with its name in the live database.
    pub fn schemas(&self) -> Vec<(&str, &str)> {
        match self {
            Self::Schema { schema, under } => vec![(schema, under)],
            Self::Schemas(names) => names.iter().map(|name| (name.as_str(), name.as_str())).collect(),
            Self::Tables(_) => vec![],
        }
    }
}

/// One table, which stays in its schema.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LoadTable {
    pub schema: String,
    pub table: String,
    /// The name that it gets in the live database.
    pub under: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BackupRequest {
    /// Report whether this host is suitable for taking a backup now.
    Maker,
    /// Take a backup now. With the decryption key, also verify it with a test restore.
    Take {
        identity: Option<Secret>,
        /// Also take an etcd snapshot.
        #[serde(default)]
        etcd: bool,
    },
    /// Take a snapshot of every etcd cluster now, through a control plane node.
    TakeSnapshots,
    List,
    /// Restore into a temporary instance on this host, check it, and remove it again.
    Restore {
        backup: String,
        until: RecoveryTarget,
        identity: Secret,
        load: Option<Load>,
        /// This host becomes the primary once the data is ready to load. Until then, it accepts no writes.
        #[serde(default)]
        lead: bool,
    },
    /// Run the checks of [`Self::Restore`] that do not need the restored data.
    CheckRestore {
        backup: String,
        until: RecoveryTarget,
        identity: Secret,
        load: Load,
        lead: bool,
    },
    /// Complete or roll back an interrupted table swap. This needs no access to the backups.
    Settle,
    /// If this host is the Galera writer, swap the tables of a restore that is in the stage [`AWAITS_WRITER`].
    Publish,
    /// Back up the shared files, and verify the backup with this key.
    TakeFiles {
        identity: Secret,
    },
    ListFiles,
    /// Decrypt and read a whole backup of the shared files. `identity` holds the keys, one per line.
    VerifyFiles {
        backup: String,
        identity: Secret,
    },
    /// Unpack a backup of the shared files, or these paths of it, into a new top-level directory of the shared storage.
    RestoreFiles {
        backup: String,
        identity: Secret,
        paths: Vec<String>,
        under: String,
    },
    /// Unpack the Kubernetes volumes of a backup of the shared files, for [`Self::ReplaceVolumes`].
    StageVolumes {
        backup: String,
        identity: Secret,
    },
    /// Move the live volumes aside, and the staged ones into their place.
    ReplaceVolumes,
    /// List the live schemas that have tables.
    ListSchemas,
    ListSets,
    /// Record a backup set, which protects its backups from retention.
    StoreSet(BackupSet),
    /// Archive the current binary log, and search all archived ones. `identity` holds the keys, one per line.
    Search {
        filter: SearchFilter,
        identity: Secret,
    },
    /// Report the progress of the current operation.
    Progress,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BackupReply {
    Maker {
        /// Whether the local database server is serving, is the writer, and lags.
        serves: bool,
        writes: bool,
        behind: bool,
    },
    Taken {
        backup: ListedBackup,
        /// The backups that retention deleted.
        removed: Vec<String>,
        #[serde(default)]
        own_disk: bool,
    },
    SnapshotsTaken,
    /// `own_disk`: the directory is on the system or database disk, and would be lost with it.
    Listed {
        backups: Vec<ListedBackup>,
        binlogs: Vec<BinlogSpan>,
        #[serde(default)]
        snapshots: Vec<ListedSnapshot>,
        #[serde(default)]
        of_kubernetes: Vec<ListedSnapshot>,
        #[serde(default)]
        own_disk: bool,
    },
    Searched(SearchResult),
    RestoreChecked {
        /// `None` if the request only completes an interrupted restore.
        age: Option<DataAge>,
    },
    /// One note for each swap that was completed or rolled back.
    Settled {
        notes: Vec<Note>,
    },
    Restored(RestoreResult),
    /// All backups of the shared files, oldest first; or the one that was just taken.
    Files {
        backups: Vec<ListedFiles>,
        own_disk: bool,
    },
    FilesVerified {
        entries: u64,
        bytes: u64,
    },
    FilesRestored {
        path: PathBuf,
        /// See [`FilesVerification::missed`].
        missed: u64,
    },
    VolumesReplaced {
        /// The directory with the previous volumes, if there were any.
        previous: Option<PathBuf>,
    },
    Schemas(SchemaUsers),
    /// Oldest first.
    Sets(Vec<BackupSet>),
    Progress {
        stage: String,
        bytes: u64,
        /// The estimated total bytes of this stage, if known.
        #[serde(default)]
        total: Option<u64>,
    },
}

/// How far the data of a restore is behind the live database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DataAge {
    /// Writes after this time are not restored. Seconds since 1970.
    pub as_of_s: i64,
    /// The time since then, by the host's clock.
    pub age_s: u64,
}

/// Each schema with the users that have privileges on it.
pub type SchemaUsers = BTreeMap<String, BTreeSet<String>>;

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

/// Selects destructive statements in the binary logs. Names are compared without regard to case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SearchFilter {
    pub schema: Option<String>,
    pub table: Option<String>,
    /// Seconds since 1970, inclusive.
    pub since_s: Option<i64>,
    /// Seconds since 1970, exclusive.
    pub before_s: Option<i64>,
    /// Only this many of the latest matches are returned.
    pub limit: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SearchResult {
    /// Oldest first.
    pub statements: Vec<FoundStatement>,
    /// The limit was reached, so there may be earlier matches.
    pub limited: bool,
    /// The periods that the searched logs cover, oldest first.
    pub searched: Vec<Period>,
    /// The number of logs that are damaged, or that none of the keys decrypts.
    pub unreadable: usize,
    /// Why the first unreadable log could not be read.
    pub unreadable_error: Option<crate::Note>,
    /// Why the server's current log could not be archived, and so was not searched.
    pub archive_error: Option<crate::Note>,
}

/// Seconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Period {
    pub from_s: i64,
    pub to_s: i64,
}

/// A statement that destroyed data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FoundStatement {
    /// Seconds since 1970.
    pub at_s: i64,
    pub gtid: String,
    /// Rebuilt from keywords and names, so it contains no comments or values.
    pub statement: String,
    /// The schemas of the objects that `statement` names.
    #[serde(default)]
    pub schemas: Vec<String>,
    /// The affected tables, in the syntax of `--table`. Empty for other objects, and if `statement` is shortened.
    #[serde(default)]
    pub tables: Vec<String>,
    /// The value of `db restore --until` that stops immediately before the statement.
    pub until: String,
    /// The latest backup from which the logs reach that point.
    pub backup: Option<String>,
    /// Another cluster with the same name executed the statement.
    pub of_another: bool,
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
    /// `None` if it was never verified.
    pub verified: Option<FilesVerification>,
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

/// The result of a restore.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RestoreResult {
    pub backup: String,
    pub host: String,
    /// The table and row counts of each schema.
    pub schemas: Vec<RestoredSchema>,
    /// The number of binary logs that were applied.
    pub binlogs: usize,
    /// The host that wrote those logs.
    pub binlogs_of: Option<String>,
    /// The last restored transaction.
    pub gtid: String,
    /// Time of that transaction in seconds since 1970, where binary logs were applied.
    pub reached_s: Option<i64>,
    /// The number of tables that were checked and found intact.
    pub checked: u64,
    /// The schema, or the tables, that were loaded into the live database.
    pub loaded: Option<String>,
    /// Rows whose foreign key has no parent row, after a table was replaced with an older version.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dangling: Vec<OrphanedRows>,
    /// The safety backup that was taken before a live schema was replaced.
    pub saved_as: Option<String>,
    /// The accounts, in SQL notation, that can access a schema that was loaded under a new name.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub open_to: Vec<String>,
    /// Views that were skipped because the objects that they refer to are missing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<String>,
    /// Events that stay disabled, because it is unknown whether they were enabled.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub events_off: Vec<String>,
    /// Tables whose stored generated columns now have other values than in the backup.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recomputed: Vec<String>,
    /// Other differences from the backup, and links that the operator should know of.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Note>,
    /// See [`BackupRecord::diverged`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub diverged: bool,
    /// The backup's time zone, if the server's zone differs from it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_time_zone: Option<String>,
    /// The schema that keeps the replaced data, if no backup is proven to contain all of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept: Option<String>,
    /// An interrupted restore had already loaded the data, and this request only completed it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ended: bool,
    pub took_ms: u64,
}

/// Rows of a table that refer to missing rows of another table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OrphanedRows {
    pub table: String,
    pub refers_to: String,
    pub rows: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RestoredSchema {
    pub name: String,
    pub tables: u64,
    pub rows: u64,
}
