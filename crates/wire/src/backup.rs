//! Backups of the database, as they are spoken of between the operator's program, the helper and a host's own timers.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::Note;

/// What a host is told about backups; the component `backup` writes it to [`CONFIG`]. Nothing in it is secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupConfig {
    pub cluster: String,
    /// This host.
    pub host: String,
    pub target: BackupTarget,
    pub keep: Keep,
    /// Seconds between two scheduled backups; 0 where there are snapshots of etcd alone.
    pub interval_s: u64,
    /// Hosts that make backups, in the order in which they come forward.
    pub makers: Vec<String>,
    /// Where etcd answers, whose snapshots go to the same place.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub etcd: Vec<SocketAddr>,
    /// The masters of Kubernetes that take snapshots of its etcd.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub masters: Vec<String>,
    /// That is the cluster's, so they only put its authorities beside those snapshots.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shared_etcd: bool,
    /// Those of the makers that back the shared files up too, in the order in which they come forward.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
}

/// Where [`BackupConfig`] lies.
pub const CONFIG: &str = "/etc/quorate/backup/config.json";
/// Where [`Credentials`] lie; root only.
pub const CREDENTIALS: &str = "/etc/quorate/backup/credentials.json";
/// What the last look at the target said ([`BackupStatus`]); the agent reads it.
pub const STATUS: &str = "/var/lib/quorate/backup/status.json";

/// The stage in which a restore on one Galera member waits for the writer to swap the tables.
pub const AWAITS_WRITER: &str = "writer";

/// The reading under which a database host tells what a load that was cut off was to bring; nothing live has changed.
pub const RESTORE_CUT_OFF: &str = "restoreCutOff";
/// The same of schemas that hold what was replaced.
pub const RESTORE_REPLACED: &str = "restoreReplaced";
/// The reading with what is being restored into the live database.
pub const RESTORE_UNDER_WAY: &str = "restoreUnderWay";
/// The reading with the note of a restore that has failed.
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

/// How many backups stay: the last of each of the latest days and weeks that have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Keep {
    pub daily: u32,
    pub weekly: u32,
}

/// The secrets of a host that makes backups. The key that opens them is not among these.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Credentials {
    /// The public key that backups are encrypted to.
    pub recipient: String,
    /// With which this cluster's hosts mark what they wrote, so that nobody else's can pass for it.
    pub seal: Secret,
    /// Which cluster this is, among those that had its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The key is that of an earlier cluster: that it opens a backup does not prove whose it is.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherited: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_key: Option<Secret>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_key: Option<Secret>,
}

/// What is known of a backup without opening it. Written last: a backup without one is not a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupRecord {
    pub name: String,
    /// The cluster that made it, among those that had its name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The host that it was made on.
    pub host: String,
    /// Seconds since 1970.
    pub begun_s: i64,
    /// Seconds since 1970; the data are as of some moment shortly before.
    pub ended_s: i64,
    /// Bytes at the target.
    pub stored_bytes: u64,
    /// Bytes before compression: about what restoring needs on a disk.
    pub raw_bytes: u64,
    /// The server's version.
    pub server: String,
    /// The position in the binary logs that the data are as of; empty where the server writes none.
    #[serde(default)]
    pub gtid: String,
    /// Whether a row was written beforehand that must be there after restoring.
    pub canary: bool,
    /// Until when it stays whatever the schedule says, in seconds since 1970: it holds what was given up on purpose.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_until_s: Option<i64>,
    /// Made by a replica that reached no primary: its data may be older than its name says.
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
    /// Made before a schema was replaced, so that this could be undone.
    pub fn is_safety(&self) -> bool {
        self.held_until_s.is_some()
    }
}

/// Why a backup is not to be relied on: what was restored for a trial was not whole.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailedTrial {
    pub host: String,
    /// Seconds since 1970.
    pub at_s: i64,
    pub why: crate::Note,
}

/// How restoring a backup for a trial went.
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
    /// `None`: it has never been restored, so nobody knows whether it can be.
    pub verified: Option<Verification>,
    /// Restoring it for a trial showed that it is damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedTrial>,
    /// The last second that can be restored from it by binary logs that are at the target; `None`: it alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reaches_s: Option<i64>,
    /// Another cluster of this name made it: one that is lost, or that stands beside this one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub of_another: bool,
}

/// What the hosts that make backups remember of the target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupStatus {
    /// When backups were first asked for here, in seconds since 1970.
    pub since_s: i64,
    /// It was noted while only snapshots of etcd were asked for, and says nothing of the database.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub snapshots_alone: bool,
    /// End of the latest backup.
    #[serde(default)]
    pub latest_s: Option<i64>,
    /// End of the latest backup that has been restored for a trial.
    #[serde(default)]
    pub verified_s: Option<i64>,
    /// Until when binary logs are at the target.
    #[serde(default)]
    pub binlogs_s: Option<i64>,
    /// Where recovery from the latest backup ends, if the logs at the target continue after a gap.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gap_s: Option<i64>,
    /// When the latest snapshot of etcd was taken, or the first one was asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etcd_s: Option<i64>,
    /// The same of Kubernetes' etcd.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes_s: Option<i64>,
    /// When the latest verified backup of the shared files was begun, or the first one was asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_s: Option<i64>,
    /// It is the second of these.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub files_awaited: bool,
    /// The same as `failed`, of these.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_failed: Option<FailedBackup>,
    /// Why the last attempt failed.
    #[serde(default)]
    pub trouble: Option<crate::Note>,
    /// The attempt before that one went well.
    #[serde(default)]
    pub first_trouble: bool,
    /// This host's last scheduled backup, if it failed and no host has made one since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed: Option<FailedBackup>,
    /// The directory in which they were last seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<PathBuf>,
    /// Why that directory was not to be used at the last look.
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
    /// That fact is also stored in etcd, where it survives this host.
    Recorded,
    /// The cluster had backups, and the target has none.
    Lost,
}

/// A backup that was not made, or not verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailedBackup {
    pub at_s: i64,
    pub why: crate::Note,
}

/// The moment to restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Until {
    /// As the backup is.
    Backup,
    /// Everything that the binary logs hold.
    Latest,
    /// Before this second since 1970.
    Time(i64),
    /// With this transaction as the last.
    Gtid(String),
}

/// What of a restored backup comes into the live database.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Load {
    pub piece: Piece,
    /// What is there under those names goes first, after a fresh backup of everything.
    pub replace: bool,
    /// Users whose accounts get the passwords and privileges that they have in the backup.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounts: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Piece {
    Schema {
        schema: String,
        /// The name that it gets in the live database.
        under: String,
    },
    /// Several, each under its own name, all at the same moment.
    Schemas(Vec<String>),
    Tables(Vec<LoadTable>),
}

impl Piece {
    /// Whole schemas, each with the name that it gets.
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
    /// Whether this host should be the one to make a backup now.
    Maker,
    /// Make one now. With the key that opens it, restore it for a trial as well.
    Take {
        identity: Option<Secret>,
        /// And a snapshot of etcd.
        #[serde(default)]
        etcd: bool,
    },
    /// Snapshots of every etcd, now, through a master.
    TakeSnapshots,
    List,
    /// Restore into a scratch instance of this host, look at it, take it away again.
    Restore {
        backup: String,
        until: Until,
        identity: Secret,
        load: Option<Load>,
        /// This host gets the lead of a replicated database once there is something to load; until then it takes no writes.
        #[serde(default)]
        lead: bool,
    },
    /// Run the checks of [`Self::Restore`] that do not need the restored data.
    CheckRestore {
        backup: String,
        until: Until,
        identity: Secret,
        load: Load,
        lead: bool,
    },
    /// Complete or roll back an interrupted table swap. This needs no access to the backups.
    Settle,
    /// If this host is the Galera writer, swap the tables of a restore that is in the stage [`AWAITS_WRITER`].
    Publish,
    /// Back the shared files up, and verify that with this key.
    TakeFiles {
        identity: Secret,
    },
    ListFiles,
    /// Unpack a backup of them, or these paths of it, into a new directory at the top of the shared storage.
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
    /// Record a set, which protects its parts from retention.
    StoreSet(BackupSet),
    /// Archive the current binary log, and search all archived ones. `identity` holds the keys, one per line.
    Search {
        filter: SearchFilter,
        identity: Secret,
    },
    /// What is under way.
    Progress,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BackupReply {
    Maker {
        serves: bool,
        writes: bool,
        behind: bool,
    },
    Taken {
        backup: ListedBackup,
        removed: Vec<String>,
        #[serde(default)]
        own_disk: bool,
    },
    SnapshotsTaken,
    /// `own_disk`: the directory is on the system's or the database's own disk, and lost with it.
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
    RestoreChecked,
    /// One note for each swap that was ended.
    Settled {
        notes: Vec<Note>,
    },
    Restored(Restored),
    /// All backups of the shared files, oldest first; or the one that was just made.
    Files {
        backups: Vec<ListedFiles>,
        own_disk: bool,
    },
    FilesRestored {
        path: PathBuf,
        /// See [`FilesVerified::missed`].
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
        /// About as many bytes as the stage will come to, where that is known.
        #[serde(default)]
        total: Option<u64>,
    },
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
    /// A digest of the cluster's passwords that the platform stores. It includes a random one, so it cannot be guessed.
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
    /// The number of logs that are damaged, or that none of the keys opens.
    pub unreadable: usize,
    /// Why the first of them could not be read.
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
    /// The value of `db restore --until` that stops immediately before the statement.
    pub until: String,
    /// The latest backup from which the logs reach that point.
    pub backup: Option<String>,
    /// Another cluster of this name executed it.
    pub of_another: bool,
}

/// A backup of the shared files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedFiles {
    pub name: String,
    /// Seconds since 1970.
    pub begun_s: i64,
    /// Another cluster of this name made it.
    pub of_another: bool,
    /// `None`: it was never read back.
    pub verified: Option<FilesVerified>,
}

/// What a backup of the shared files held when it was read back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilesVerified {
    /// Files, directories and links.
    pub entries: u64,
    /// Before compression.
    pub bytes: u64,
    /// Paths that were moved or removed while it was made; [`MISSED`] names them.
    pub missed: u64,
}

/// At the top of every backup of the shared files.
pub const MISSED: &str = ".quorate.missed";

/// A snapshot of etcd that lies beside the backups.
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

/// From when to when a host's binary logs are at the target without a gap, in seconds since 1970.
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

/// What a restored instance held.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Restored {
    pub backup: String,
    pub host: String,
    /// Tables per schema, with their rows.
    pub schemas: Vec<RestoredSchema>,
    /// Binary logs that were applied, and the host whose they are.
    pub binlogs: usize,
    pub binlogs_of: Option<String>,
    /// The last transaction that is in it.
    pub gtid: String,
    /// Time of that transaction in seconds since 1970, where binary logs were applied.
    pub reached_s: Option<i64>,
    /// Tables that were checked and found whole.
    pub checked: u64,
    /// The schema, or the tables, that were loaded into the live database.
    pub loaded: Option<String>,
    /// Rows whose foreign key leads nowhere, after a table was replaced by an older state of itself.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dangling: Vec<Dangling>,
    /// The backup that was made before a live schema was replaced.
    pub saved_as: Option<String>,
    /// Accounts that may use a schema that was loaded under a new name, as SQL writes them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub open_to: Vec<String>,
    /// Views that were left out, for what they refer to is not there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left_out: Vec<String>,
    /// Events that stay off, for nobody knows whether they were enabled.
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
    /// The schema that still has what was replaced, where no backup is proved to have all of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept: Option<String>,
    /// It was loaded before and cut off; this time it was only brought to its end.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ended: bool,
    pub took_ms: u64,
}

/// Rows of a table that refer to rows which another one does not have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Dangling {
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
