//! Records the outcome of a restore into the live database on the host that runs it, so that `quorate status` can show
//! it after the CLI has disconnected.

use std::fs;
use std::path::{Path, PathBuf};

use host_system::{Error, json_file, store};
use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::backup::{RESTORE_FAILED, RESTORE_IN_PROGRESS};

const FILE: &str = "restore.json";

#[derive(Serialize, Deserialize)]
struct RestoreRecord {
    /// The names of the restored schemas or tables.
    what: String,
    /// The process that runs the restore.
    pid: u32,
    failed: Option<Note>,
}

fn file() -> PathBuf {
    Path::new(wire::STATE_DIR).join(FILE)
}

fn write(record: &RestoreRecord) {
    // A connected CLI gets the result anyway. A full disk must not abort a restore that may be the fix.
    let text = serde_json::to_vec(record).unwrap_or_default();
    if let Err(error) = store::replace(&file(), &text, 0o600) {
        tracing::warn!(%error, "cannot record the result of the restore");
    }
}

/// Runs `work`. The record exists while it runs, and remains if it fails after the CLI has disconnected.
pub(super) fn run_recorded<T>(
    name: &str,
    is_abandoned: &dyn Fn() -> bool,
    work: impl FnOnce() -> Result<T, Error>,
) -> Result<T, Error> {
    let record = |failed| RestoreRecord { what: name.to_owned(), pid: std::process::id(), failed };
    write(&record(None));
    let result = work();
    match &result {
        Err(error) if is_abandoned() => write(&record(Some(error.note()))),
        _ => drop(fs::remove_file(file())),
    }
    result
}

/// Adds the recorded outcome to the database's probe result.
pub(super) fn add_readings(result: ProbeResult) -> ProbeResult {
    match json_file::read(file()) {
        Some(RestoreRecord { what, failed: Some(error), .. }) => {
            let note = Note::new("restore-failed").with("what", what).with_note("error", &error);
            result.with_reading(RESTORE_FAILED, serde_json::to_string(&note).unwrap_or_default())
        }
        Some(RestoreRecord { what, pid, failed: None }) if Path::new("/proc").join(pid.to_string()).exists() => {
            result.with_reading(RESTORE_IN_PROGRESS, what)
        }
        _ => result,
    }
}
