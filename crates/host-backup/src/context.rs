//! What this host was told about backups, and what lies at the target.

use std::collections::BTreeSet;
use std::fs;
use std::os::fd::OwnedFd;
use std::path::Path;

use backup::{BackupName, Binlog, Own};
use host_system::Error;
use rustix::fs::{FlockOperation, flock};
use serde::de::DeserializeOwned;
use wire::Note;
use wire::backup::{
    BackupConfig, BackupRecord, BackupStatus, CONFIG, CREDENTIALS, Credentials, FailedTrial, ListedBackup, STATUS,
    Verification,
};

use super::target::Target;

/// Records are a few hundred bytes.
const LONGEST_RECORD: u64 = 64 << 10;

pub(super) struct Context {
    pub config: BackupConfig,
    pub credentials: Credentials,
    pub target: Target,
}

impl Context {
    /// What the component `backup` wrote here.
    pub fn load() -> Result<Self, Error> {
        let config: BackupConfig = read(Path::new(CONFIG))?;
        let credentials: Credentials = read(Path::new(CREDENTIALS))?;
        // The directory in which this host's backups were last seen.
        let last_place = host_system::json_file::read(STATUS).and_then(|status: BackupStatus| status.place);
        let target = Target::open(&config, &credentials, last_place.as_deref())?;
        Ok(Self { config, credentials, target })
    }

    /// This cluster, among those that had its name. `proven`: a key has shown which older backups are its own.
    pub fn own(&self, proven: bool) -> Own<'_> {
        Own { cluster: self.credentials.cluster.as_deref(), unproven: !proven && !self.credentials.inherited }
    }

    /// Every whole backup, oldest first.
    pub fn backups(&self) -> Result<Vec<ListedBackup>, Error> {
        let objects = self.target.list("base/")?;
        let verified: BTreeSet<BackupName> = kind(&objects, "verified").collect();
        let failed: BTreeSet<BackupName> = kind(&objects, "failed").collect();
        let mut backups = Vec::new();
        for name in kind(&objects, "json") {
            // Damaged by somebody: it is not a backup of ours.
            let Ok(record) = self.json::<BackupRecord>(&name.object("json")) else { continue };
            if record.name != name.to_string() {
                continue;
            }
            let verified = verified.contains(&name).then(|| self.json::<Verification>(&name.object("verified")));
            let failed = failed.contains(&name).then(|| self.json::<FailedTrial>(&name.object("failed")));
            let of_another = !self.own(false).may_have_made(&record);
            let (verified, failed) = (verified.and_then(Result::ok), failed.and_then(Result::ok));
            backups.push(ListedBackup { record, verified, failed, reaches_s: None, of_another });
        }
        backups.sort_by_key(|b| b.record.begun_s);
        Ok(backups)
    }

    /// When this cluster's backups that are whole or being made were begun.
    pub fn begun(&self) -> Result<Vec<i64>, Error> {
        let whole = self.backups()?.into_iter().filter(|b| !b.of_another && !b.record.is_safety());
        let mut begun: Vec<i64> = whole.map(|b| b.record.begun_s).collect();
        for name in kind(&self.target.list("base/")?, "begun") {
            // Ended in the meantime, it is no longer there.
            let of = self.target.get(&name.object("begun"), LONGEST_RECORD).unwrap_or_default();
            if of == self.mark() || of.is_empty() {
                begun.push(name.begun_s);
            }
        }
        Ok(begun)
    }

    /// What says of a backup that is being made or removed whose it is.
    pub fn mark(&self) -> &[u8] {
        self.credentials.cluster.as_deref().unwrap_or_default().as_bytes()
    }

    /// The backup of that name.
    pub fn backup(&self, name: &str) -> Result<(BackupName, ListedBackup), Error> {
        let parsed = BackupName::parse(name);
        let found = self.backups()?.into_iter().find(|b| b.record.name == name);
        parsed.zip(found).ok_or_else(|| {
            Error::Noted(Note::new("backup-unknown").with("backup", name).with("target", self.target.to_string()))
        })
    }

    /// Every binary log at the target.
    pub fn binlogs(&self) -> Result<Vec<Binlog>, Error> {
        Ok(self.target.list("binlog/")?.iter().filter_map(|o| Binlog::of_object(o)).collect())
    }

    fn json<T: DeserializeOwned>(&self, object: &str) -> Result<T, Error> {
        let bytes = self.target.get(object, LONGEST_RECORD)?;
        serde_json::from_slice(&bytes).map_err(|e| Error::Damaged(format!("{object} is damaged: {e}")))
    }
}

/// The backups that have an object of this kind.
fn kind<'o>(objects: &'o [String], kind: &'o str) -> impl Iterator<Item = BackupName> + 'o {
    objects.iter().filter_map(|o| BackupName::of_object(o)).filter(move |(_, k)| *k == kind).map(|(name, _)| name)
}

fn read<T: DeserializeOwned>(path: &Path) -> Result<T, Error> {
    let bytes = fs::read(path).map_err(|e| match e.kind() {
        std::io::ErrorKind::NotFound => Error::Noted(Note::new("backup-not-here")),
        _ => Error::file("cannot read", path)(e),
    })?;
    serde_json::from_slice(&bytes).map_err(|e| Error::Damaged(format!("{} is damaged: {e}", path.display())))
}

/// One backup or restoration at a time on a host; held for as long as the value lives, and no longer than the process.
pub(super) fn turn() -> Result<OwnedFd, Error> {
    locked("backup.lock", FlockOperation::NonBlockingLockExclusive)?
        .ok_or_else(|| Note::new("backup-busy").into_error())
}

/// Like [`turn`], waited for: nobody would start a scheduled backup again.
pub(super) fn awaited_turn() -> Result<OwnedFd, Error> {
    awaited("backup.lock")
}

/// The same for the shared files, whose backup does not wait for the database's.
pub(super) fn files_turn() -> Result<OwnedFd, Error> {
    locked("files.lock", FlockOperation::NonBlockingLockExclusive)?.ok_or_else(|| Note::new("backup-busy").into_error())
}

/// The same for shipping logs and snapshots, which takes a moment.
pub(super) fn shipping() -> Result<OwnedFd, Error> {
    awaited("ship.lock")
}

/// The same for the status: both timers go off in the same second.
pub(super) fn noting() -> Result<OwnedFd, Error> {
    awaited("backup-status.lock")
}

fn awaited(name: &str) -> Result<OwnedFd, Error> {
    locked(name, FlockOperation::LockExclusive)?.ok_or_else(|| Note::new("backup-busy").into_error())
}

fn locked(name: &str, operation: FlockOperation) -> Result<Option<OwnedFd>, Error> {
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

/// A note as the error that carries it.
trait IntoError {
    fn into_error(self) -> Error;
}

impl IntoError for Note {
    fn into_error(self) -> Error {
        Error::Noted(self)
    }
}
