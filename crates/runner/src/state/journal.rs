//! The journal on this machine: one directory per run with the plan, each step's intent and result, and a log.

use std::fs;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use serde::Serialize;
use time::OffsetDateTime;
use wire::{JournalEntry, Outcome};

use crate::Error;

pub struct Journal {
    pub run: String,
    pub directory: PathBuf,
    file: Mutex<fs::File>,
}

fn write_error(what: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Error {
    move |source| Error::File { what, path: path.to_owned(), source }
}

impl Journal {
    /// Creates the run's directory under the cluster's directory on this machine.
    pub fn begin(state_directory: &Path, now: OffsetDateTime) -> Result<Self, Error> {
        let stamp = format!(
            "{:04}{:02}{:02}T{:02}{:02}{:02}.{:03}Z-{}",
            now.year(),
            u8::from(now.month()),
            now.day(),
            now.hour(),
            now.minute(),
            now.second(),
            now.millisecond(),
            std::process::id(),
        );
        let directory = state_directory.join("runs").join(&stamp);
        atomic_file::create_dir_all(&directory, 0o700)
            .map_err(write_error("cannot create the directory", &directory))?;
        let path = directory.join("journal.jsonl");
        let file = fs::OpenOptions::new()
            .create(true)
            .append(true)
            .mode(0o600)
            .open(&path)
            .map_err(write_error("cannot open", &path))?;
        Ok(Self { run: stamp, directory, file: Mutex::new(file) })
    }

    /// Writes one entry and syncs it: an intent is on disk before anything is sent.
    pub fn write(&self, step: &str, outcome: Outcome) -> Result<(), Error> {
        let at_ms = i64::try_from(OffsetDateTime::now_utc().unix_timestamp_nanos() / 1_000_000).unwrap_or(i64::MAX);
        let entry = JournalEntry { run: self.run.clone(), step: step.to_owned(), at_ms, outcome };
        let mut line = serde_json::to_vec(&entry).unwrap_or_default();
        line.push(b'\n');
        let mut file = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        let path = self.directory.join("journal.jsonl");
        file.write_all(&line).and_then(|()| file.sync_data()).map_err(write_error("cannot write", &path))
    }

    /// Appends a line to the run's log. Write errors are ignored, because resuming relies only on the journal.
    pub fn log(&self, line: &str) {
        let now = OffsetDateTime::now_utc();
        let stamp = format!("{:02}:{:02}:{:02}.{:03}Z", now.hour(), now.minute(), now.second(), now.millisecond());
        let path = self.directory.join("log");
        let file = fs::OpenOptions::new().create(true).append(true).mode(0o600).open(path);
        let _ = file.and_then(|mut f| writeln!(f, "{stamp} {line}"));
    }

    /// Saves a document of the run, such as its plan.
    pub fn save_document(&self, name: &str, value: &impl Serialize) -> Result<(), Error> {
        let bytes = serde_json::to_vec_pretty(value).unwrap_or_default();
        write_private(&self.directory.join(name), &bytes)
    }
}

/// Atomically and durably writes a file that only the operator can read.
pub fn write_private(path: &Path, bytes: &[u8]) -> Result<(), Error> {
    if let Some(parent) = path.parent() {
        atomic_file::create_dir_all(parent, 0o700).map_err(write_error("cannot create the directory", parent))?;
    }
    atomic_file::write(path, bytes, atomic_file::PRIVATE_MODE).map_err(write_error("cannot write", path))
}
