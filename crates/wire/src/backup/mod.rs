//! Backup types that the CLI, the helper and a host's timers share.

mod config;
mod listing;
mod restore;
mod search;
mod status;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

pub use self::config::*;
pub use self::listing::*;
pub use self::restore::*;
pub use self::search::*;
pub use self::status::*;
use crate::Note;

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

/// Each schema with the users that have privileges on it.
pub type SchemaUsers = BTreeMap<String, BTreeSet<String>>;
