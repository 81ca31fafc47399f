//! Repairs the binary log's index after its files were deleted with `rm`.
//!
//! The server keeps writing to a deleted file. A replica that needs a listed but missing file reconnects indefinitely,
//! instead of getting the error that leads to a clone.

use std::fs;
use std::path::Path;

use host_system::history::notice_repair;
use wire::Note;

use super::COMPONENT;
use crate::mariadb::{Session, Trouble, literal};

const INDEX: &str = "mariadb-bin.index";

/// The file names, oldest first.
fn listed(data: &Path) -> Vec<String> {
    let index = fs::read_to_string(data.join(INDEX)).unwrap_or_default();
    index.lines().filter_map(|path| path.rsplit('/').next()).map(str::to_owned).collect()
}

fn is_missing(data: &Path, file: &str) -> bool {
    fs::exists(data.join(file)).is_ok_and(|exists| !exists)
}

/// Only a restart recreates it.
pub(super) fn lacks_index(data: &Path) -> bool {
    is_missing(data, INDEX)
}

/// Whether the oldest or the current file is missing.
pub(super) fn need_repair(data: &Path) -> bool {
    let files = listed(data);
    files.first().into_iter().chain(files.last()).any(|file| is_missing(data, file))
}

/// Purges no file that still exists, because a backup may need it.
pub(super) fn repair(session: &mut Session, data: &Path) -> Result<(), Trouble> {
    let lacks_current = || listed(data).last().is_some_and(|current| is_missing(data, current));
    if lacks_current() {
        session.change("FLUSH BINARY LOGS")?;
        // A log that has failed ignores the statement.
        if !lacks_current() {
            notice_repair(Some(COMPONENT), Note::new("history-log-file-deleted"));
        }
    }
    let files = listed(data);
    match files.iter().position(|file| !is_missing(data, file)) {
        Some(first @ 1..) => session.change(&format!("PURGE BINARY LOGS TO {}", literal(&files[first]))).map(drop),
        _ => Ok(()),
    }
}
