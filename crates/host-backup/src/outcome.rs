//! What becomes of a restore into the live database whose operator has gone: noted on the host that works on it, for
//! `quorate status`.

use std::fs;
use std::path::{Path, PathBuf};

use host_system::{Error, json_file, store};
use net::probes::ProbeResult;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::backup::{RESTORE_FAILED, RESTORE_UNDER_WAY};

const FILE: &str = "restore.json";

#[derive(Serialize, Deserialize)]
struct Noted {
    what: String,
    /// Who works on it.
    pid: u32,
    failed: Option<Note>,
}

fn file() -> PathBuf {
    Path::new(wire::STATE_DIR).join(FILE)
}

fn write(noted: &Noted) {
    // Who asked for it is told in any case; a full disk must not end the restore that may be the way out.
    let text = serde_json::to_vec(noted).unwrap_or_default();
    if let Err(error) = store::replace(&file(), &text, 0o600) {
        tracing::warn!(%error, "cannot record the result of the restore");
    }
}

/// Does the work, and leaves a note while it lasts, and when it has failed with nobody there any more to be told.
pub(super) fn noted<T>(
    what: &str,
    alone: &dyn Fn() -> bool,
    work: impl FnOnce() -> Result<T, Error>,
) -> Result<T, Error> {
    let note = |failed| Noted { what: what.to_owned(), pid: std::process::id(), failed };
    write(&note(None));
    let done = work();
    match &done {
        Err(error) if alone() => write(&note(Some(error.note()))),
        _ => drop(fs::remove_file(file())),
    }
    done
}

/// Adds what was noted to what was seen of the database.
pub(super) fn told(seen: ProbeResult) -> ProbeResult {
    match json_file::read(file()) {
        Some(Noted { what, failed: Some(error), .. }) => {
            let note = Note::new("restore-failed").with("what", what).with_note("error", &error);
            seen.reading(RESTORE_FAILED, serde_json::to_string(&note).unwrap_or_default())
        }
        Some(Noted { what, pid, failed: None }) if Path::new("/proc").join(pid.to_string()).exists() => {
            seen.reading(RESTORE_UNDER_WAY, what)
        }
        _ => seen,
    }
}
