//! Detects log files that were deleted with `rm`, and repairs the binary log's index.
//!
//! The server keeps writing to a deleted file. A replica that needs a listed but missing file reconnects indefinitely,
//! instead of getting the error that leads to a clone. A server whose last listed file is missing does not start.

use std::path::Path;
use std::{fs, io};

use host_system::history::record_repair;
use wire::Note;

use super::{Session, SessionError, literal};

const INDEX: &str = "mariadb-bin.index";
pub(crate) const RELAY_INDEX: &str = "mariadb-relay.index";

fn indexed_binlogs(data: &Path) -> Vec<String> {
    indexed_files(data, INDEX)
}

/// The file names, oldest first.
fn indexed_files(data: &Path, index: &str) -> Vec<String> {
    let index = fs::read_to_string(data.join(index)).unwrap_or_default();
    index.lines().filter_map(|path| path.rsplit('/').next()).map(str::to_owned).collect()
}

fn is_missing(data: &Path, file: &str) -> bool {
    fs::exists(data.join(file)).is_ok_and(|exists| !exists)
}

/// Whether the binary log's index is missing. Only a restart recreates it.
pub fn lacks_index(data: &Path) -> bool {
    is_missing(data, INDEX)
}

/// Whether the oldest or the current file is missing.
pub fn needs_repair(data: &Path) -> bool {
    let files = indexed_binlogs(data);
    files.first().into_iter().chain(files.last()).any(|file| is_missing(data, file))
}

/// Whether a replica may have acknowledged writes that it can no longer apply. Its threads notice that only later.
pub fn lacks_relay_log(data: &Path) -> bool {
    let lacks_file =
        || is_missing(data, RELAY_INDEX) || indexed_files(data, RELAY_INDEX).iter().any(|file| is_missing(data, file));
    // The server may purge a file just after the index was read.
    (0..2).all(|_| lacks_file())
}

/// Rotates a deleted current log, and purges deleted old logs from the index. Existing files are kept, because a backup
/// may need them.
pub fn repair(session: &mut Session, data: &Path, component: &'static str) -> Result<(), SessionError> {
    let lacks_current = || indexed_binlogs(data).last().is_some_and(|current| is_missing(data, current));
    if lacks_current() {
        session.execute("FLUSH LOCAL BINARY LOGS")?;
        // A log that has failed ignores the statement.
        if !lacks_current() {
            record_repair(Some(component), Note::new("history-log-file-deleted"));
        }
    }
    let files = indexed_binlogs(data);
    match files.iter().position(|file| !is_missing(data, file)) {
        Some(first @ 1..) => session.execute(&format!("PURGE BINARY LOGS TO {}", literal(&files[first]))).map(drop),
        _ => Ok(()),
    }
}

/// Removes missing files from the index of a stopped server.
pub fn repair_index(data: &Path) -> io::Result<()> {
    if !needs_repair(data) {
        return Ok(());
    }
    let present = indexed_binlogs(data).into_iter().filter(|file| !is_missing(data, file));
    // In place, so that the file keeps its owner.
    fs::write(data.join(INDEX), present.map(|file| format!("./{file}\n")).collect::<Vec<_>>().concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_relay_log_needs_its_index_and_every_listed_file() {
        let files = [RELAY_INDEX, "mariadb-relay.000001", "mariadb-relay.000002"];
        for deleted in files {
            let data = tempfile::tempdir().unwrap();
            for file in files {
                fs::write(data.path().join(file), "./mariadb-relay.000001\n./mariadb-relay.000002\n").unwrap();
            }
            assert!(!lacks_relay_log(data.path()));
            fs::remove_file(data.path().join(deleted)).unwrap();
            assert!(lacks_relay_log(data.path()), "{deleted}");
        }
    }
}
