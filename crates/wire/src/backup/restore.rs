//! The selection and the result of a database restore.

use serde::{Deserialize, Serialize};

use crate::Note;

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

/// How far the data of a restore is behind the live database.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DataAge {
    /// Writes after this time are not restored. Seconds since 1970.
    pub as_of_s: i64,
    /// The time since then, by the host's clock.
    pub age_s: u64,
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
