//! This host's backup configuration, the listing of the target, and the host-local locks.

use std::collections::BTreeSet;
use std::fs;
use std::os::fd::OwnedFd;
use std::path::Path;

use backup::{BackupName, Binlog, Ownership};
use host_system::Error;
use rustix::fs::{FlockOperation, flock};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::Note;
use wire::backup::{
    BackupConfig, BackupRecord, BackupStatus, CONFIG_PATH, CREDENTIALS_PATH, Credentials, FailedVerification,
    ListedBackup, STATUS_PATH,
};

use super::damage;
use super::target::Target;

/// Records are a few hundred bytes.
const MAX_RECORD_BYTES: u64 = 64 << 10;

pub(super) struct Context {
    pub config: BackupConfig,
    pub credentials: Credentials,
    pub target: Target,
}

impl Context {
    /// Reads the files that the `backup` component wrote.
    pub fn load() -> Result<Self, Error> {
        let config: BackupConfig = read(Path::new(CONFIG_PATH))?;
        let credentials: Credentials = read(Path::new(CREDENTIALS_PATH))?;
        // The directory in which this host's backups were last seen.
        let last_directory = host_system::json_file::read(STATUS_PATH).and_then(|status: BackupStatus| status.place);
        let target = Target::open(&config, &credentials, last_directory.as_deref())?;
        Ok(Self { config, credentials, target })
    }

    /// Decides which backups are this cluster's. `proven` means that its key has already identified those of its
    /// backups that have no cluster ID.
    pub fn ownership(&self, proven: bool) -> Ownership<'_> {
        Ownership {
            cluster: self.credentials.cluster.as_deref(),
            may_own_unlabelled: !proven && !self.credentials.inherited,
        }
    }

    /// Empty if the credentials have no cluster ID.
    pub fn cluster_id(&self) -> &str {
        self.credentials.cluster.as_deref().unwrap_or_default()
    }

    /// Every complete backup, oldest first.
    pub fn backups(&self) -> Result<Vec<ListedBackup>, Error> {
        let objects = self.target.list("base/")?;
        let [archives, verified, failed] =
            ["age", "verified", "failed"].map(|kind| BTreeSet::from_iter(backups_with(&objects, kind)));
        let mut backups = Vec::new();
        for name in backups_with(&objects, "json") {
            // A damaged record is not treated as a backup.
            let Ok(record) = self.read_json::<BackupRecord>(&name.object_name("json")) else { continue };
            if record.name != name.to_string() {
                continue;
            }
            let archive = name.object_name("age");
            let failed = match archives.contains(&name) {
                true => failed.contains(&name).then(|| damage::read(self, &archive)),
                false => Some(self.missing(&archive)),
            };
            let is_verified = verified.contains(&name) && failed.is_none();
            let verified = is_verified.then(|| self.read_json(&name.object_name("verified")).ok()).flatten();
            let of_another = !self.ownership(false).may_own(&record);
            backups.push(ListedBackup { record, verified, failed, reaches_s: None, of_another });
        }
        backups.sort_by_key(|b| b.record.begun_s);
        Ok(backups)
    }

    fn missing(&self, object: &str) -> FailedVerification {
        let why = Note::new("backup-object-missing").with("object", object).with("target", &self.target);
        damage::found_now(self, why)
    }

    /// The start times of this cluster's complete and running backups.
    pub fn start_times(&self) -> Result<Vec<i64>, Error> {
        let complete = self.backups()?.into_iter().filter(|b| !b.of_another && !b.record.is_safety_backup());
        let mut begun: Vec<i64> = complete.map(|b| b.record.begun_s).collect();
        for name in backups_with(&self.target.list("base/")?, "begun") {
            // The marker is gone if the backup has just ended.
            let owner = self.target.get(&name.object_name("begun"), MAX_RECORD_BYTES).unwrap_or_default();
            if owner == self.begun_marker_content() || owner.is_empty() {
                begun.push(name.started_s);
            }
        }
        Ok(begun)
    }

    /// The content of a `begun` marker: the cluster that is taking or removing the backup.
    pub fn begun_marker_content(&self) -> &[u8] {
        self.credentials.cluster.as_deref().unwrap_or_default().as_bytes()
    }

    pub fn find_backup(&self, name: &str) -> Result<(BackupName, ListedBackup), Error> {
        let parsed = BackupName::parse(name);
        let found = self.backups()?.into_iter().find(|b| b.record.name == name);
        parsed.zip(found).ok_or_else(|| {
            Error::Noted(Note::new("backup-unknown").with("backup", name).with("target", self.target.to_string()))
        })
    }

    pub fn binlogs(&self) -> Result<Vec<Binlog>, Error> {
        Ok(self.target.list("binlog/")?.iter().filter_map(|o| Binlog::from_object_name(o)).collect())
    }

    pub fn put_json(&self, object: &str, value: &impl Serialize) -> Result<(), Error> {
        self.target.put(object, &serde_json::to_vec_pretty(value).map_err(|e| Error::Other(e.to_string()))?)
    }

    pub fn read_json<T: DeserializeOwned>(&self, object: &str) -> Result<T, Error> {
        let bytes = self.target.get(object, MAX_RECORD_BYTES)?;
        serde_json::from_slice(&bytes).map_err(|e| Error::Other(format!("{object} is damaged: {e}")))
    }
}

/// The backups that have an object of this kind.
fn backups_with<'o>(objects: &'o [String], kind: &'o str) -> impl Iterator<Item = BackupName> + 'o {
    objects
        .iter()
        .filter_map(|o| BackupName::from_object_name(o))
        .filter(move |(_, k)| *k == kind)
        .map(|(name, _)| name)
}

fn read<T: DeserializeOwned>(path: &Path) -> Result<T, Error> {
    let bytes = fs::read(path).map_err(|e| match e.kind() {
        std::io::ErrorKind::NotFound => Error::Noted(Note::new("backup-not-here")),
        _ => Error::file("cannot read", path)(e),
    })?;
    serde_json::from_slice(&bytes).map_err(|e| Error::Other(format!("{} is damaged: {e}", path.display())))
}

/// Takes the lock that allows one backup or restore per host. It is released on drop, or when the process exits.
pub(super) fn try_lock_database() -> Result<OwnedFd, Error> {
    lock_file("backup.lock", FlockOperation::NonBlockingLockExclusive)?
        .ok_or_else(|| Note::new("backup-busy").into_error())
}

/// Like [`try_lock_database`], but waits, because a scheduled backup is not retried.
pub(super) fn lock_database() -> Result<OwnedFd, Error> {
    wait_for_lock("backup.lock")
}

/// Takes the lock for file backups and restores, which run independently of database backups.
pub(super) fn try_lock_files() -> Result<OwnedFd, Error> {
    lock_file("files.lock", FlockOperation::NonBlockingLockExclusive)?
        .ok_or_else(|| Note::new("backup-busy").into_error())
}

/// Waits for the lock for archiving logs and snapshots, which is held only briefly.
pub(super) fn lock_archiving() -> Result<OwnedFd, Error> {
    wait_for_lock("ship.lock")
}

/// Waits for the lock on the status file: two timers can fire in the same second.
pub(super) fn lock_status() -> Result<OwnedFd, Error> {
    wait_for_lock("backup-status.lock")
}

fn wait_for_lock(name: &str) -> Result<OwnedFd, Error> {
    lock_file(name, FlockOperation::LockExclusive)?.ok_or_else(|| Note::new("backup-busy").into_error())
}

fn lock_file(name: &str, operation: FlockOperation) -> Result<Option<OwnedFd>, Error> {
    let directory = Path::new(wire::RUNTIME_DIR);
    fs::create_dir_all(directory).map_err(Error::file("cannot create the directory", directory))?;
    let path = directory.join(name);
    let file = fs::OpenOptions::new()
        .create(true)
        .truncate(false)
        .write(true)
        .open(&path)
        .map_err(Error::file("cannot open", &path))?;
    match flock(&file, operation) {
        Ok(()) => Ok(Some(file.into())),
        Err(rustix::io::Errno::WOULDBLOCK) => Ok(None),
        Err(e) => Err(Error::file("cannot lock", &path)(e.into())),
    }
}

trait IntoError {
    fn into_error(self) -> Error;
}

impl IntoError for Note {
    fn into_error(self) -> Error {
        Error::Noted(self)
    }
}
