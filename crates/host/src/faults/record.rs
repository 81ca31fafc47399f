//! Records of faults and the state before them. A record is written before the injection and removed after the undo.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

use host_system::Error;
use host_system::store::Store;
use rustix::fs::{FlockOperation, flock};
use serde::{Deserialize, Serialize};
use wire::{Fault, Injection, Note};

/// Relative to the state directory.
const DIRECTORY: &str = "drill";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Record {
    pub injection: Injection,
    /// The boot in which the fault was injected. Most faults end with a reboot.
    pub boot_id: String,
    /// Units that were running, and must run again after the undo.
    pub units: Vec<String>,
    /// The file that fills a filesystem.
    pub file: Option<PathBuf>,
    /// Whether the filled disk belongs to a database server that was in a Galera primary component.
    pub grouped: bool,
    /// The original value of a changed variable.
    pub setting: Option<u64>,
}

impl Record {
    /// A short description of the fault. It uses the drill's fault keywords, so it needs no translation.
    pub fn describe(&self) -> String {
        describe(&self.injection.fault)
    }
}

fn describe(fault: &Fault) -> String {
    match fault {
        Fault::Kill { unit } => format!("kill {unit}"),
        Fault::Freeze { unit } => format!("freeze {unit}"),
        Fault::Stop { unit } => format!("stop {unit}"),
        Fault::Fill { directory } => format!("fill {}", directory.display()),
        Fault::Cut(_) => "cut".to_owned(),
        Fault::CutLink { address, .. } => format!("cut link {address}"),
        Fault::Impair { .. } => "impair".to_owned(),
        Fault::Stall { unit } => format!("stall {unit}"),
        Fault::ExhaustInodes { directory } => format!("inodes {}", directory.display()),
        Fault::ReadLock => "lock".to_owned(),
        Fault::Setting { variable, .. } => format!("misconfigure {variable}"),
        Fault::Reset => "reset".to_owned(),
    }
}

/// A record that is exclusively locked until this value is dropped.
pub struct LockedRecord {
    pub record: Record,
    _lock: File,
}

/// Writes a new record durably, and locks it.
pub fn create(store: &Store, record: &Record) -> Result<LockedRecord, Error> {
    let id = &record.injection.id;
    if store.read::<Record>(&file_name(id))?.is_some() {
        return Err(Error::Noted(Note::new("fault-exists").with("id", id)));
    }
    store.write(&file_name(id), record)?;
    lock_record(store, id)?
        .ok_or_else(|| Error::Other(format!("the record of fault {id} was removed during injection")))
}

/// Waits for the record's lock. `None` if the record no longer exists.
pub fn lock_record(store: &Store, id: &str) -> Result<Option<LockedRecord>, Error> {
    let path = store.root().join(file_name(id));
    loop {
        let lock = match File::open(&path) {
            Err(e) if e.kind() == ErrorKind::NotFound => return Ok(None),
            other => other.map_err(Error::file("cannot open", &path))?,
        };
        flock(&lock, FlockOperation::LockExclusive).map_err(|e| Error::file("cannot lock", &path)(e.into()))?;
        let locked = lock.metadata().map_err(Error::file("cannot inspect", &path))?;
        // The file may have been removed or recreated while this call waited for the lock.
        if fs::metadata(&path).is_ok_and(|current| (current.dev(), current.ino()) == (locked.dev(), locked.ino())) {
            return Ok(store.read(&file_name(id))?.map(|record| LockedRecord { record, _lock: lock }));
        }
    }
}

/// Removes a record durably.
pub fn remove(store: &Store, id: &str) -> Result<(), Error> {
    let path = store.root().join(file_name(id));
    fs::remove_file(&path).map_err(Error::file("cannot remove", &path))?;
    let directory = store.root().join(DIRECTORY);
    if fs::remove_dir(&directory).is_err()
        && let Ok(directory) = File::open(&directory)
    {
        let _ = directory.sync_all();
    }
    Ok(())
}

/// All records with their IDs. A record is `None` if its file is unreadable.
pub fn all(store: &Store) -> Vec<(String, Option<Record>)> {
    let entries = fs::read_dir(store.root().join(DIRECTORY)).into_iter().flatten().flatten();
    let names = entries.filter_map(|e| e.file_name().to_str()?.strip_suffix(".json").map(str::to_owned));
    let mut all: Vec<_> = names.map(|id| (id.clone(), store.read(&file_name(&id)).ok().flatten())).collect();
    all.sort_by(|a, b| a.0.cmp(&b.0));
    all
}

fn file_name(id: &str) -> String {
    format!("{DIRECTORY}/{id}.json")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_record_is_created_once_and_can_be_removed() {
        let root = std::env::temp_dir().join(format!("quorate-drill-record-{}", std::process::id()));
        let _ = fs::remove_dir_all(&root);
        let store = Store::new(&root);
        let injection = Injection {
            id: "one".into(),
            cluster: "demo".into(),
            token: 1,
            fault: Fault::Kill { unit: "a.service".into() },
            undo_after_ms: 1000,
        };
        let record = Record {
            injection,
            boot_id: "b".into(),
            units: vec!["a.service".into()],
            file: None,
            grouped: false,
            setting: None,
        };
        drop(create(&store, &record).unwrap());
        assert!(create(&store, &record).is_err(), "an identifier is used once at a time");
        assert_eq!(all(&store), [("one".to_owned(), Some(record.clone()))]);
        assert_eq!(lock_record(&store, "one").unwrap().unwrap().record, record);
        fs::write(root.join("drill/two.json"), "{").unwrap();
        assert_eq!(all(&store)[1], ("two".to_owned(), None), "a damaged record is still a leftover");
        fs::remove_file(root.join("drill/two.json")).unwrap();
        remove(&store, "one").unwrap();
        assert!(lock_record(&store, "one").unwrap().is_none() && !root.join(DIRECTORY).exists());
        fs::remove_dir_all(root).unwrap();
    }
}
