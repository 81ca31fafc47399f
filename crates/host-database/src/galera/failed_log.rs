//! Fences a member whose binary log has failed.
//!
//! Galera takes its write sets from the binary log's cache. After an error, MariaDB stops logging until its next start.
//! The member stays synced and keeps committing, but replicates none of its writes. No setting makes it fail instead.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use host_system::Error;
use host_system::history::notice_repair;
use wire::Note;

use super::writer;
use crate::agent;
use crate::mariadb::{DATA, Session, Trouble};

/// Marks a member that may have acknowledged such writes. A full state transfer deletes it.
pub(super) fn marker() -> PathBuf {
    Path::new(DATA).join("quorate-log-failed")
}

/// `log_bin` stays on after the error. Root only.
pub(super) fn has_failed(session: &mut Session) -> Result<bool, Trouble> {
    Ok(session.first("SELECT @@GLOBAL.log_bin")? == Some(true) && session.named("SHOW MASTER STATUS")?.is_empty())
}

/// Closes all sessions and rejects queries until the server restarts, which also repairs its log. Root only.
pub fn fence(session: &mut Session) -> Result<(), Error> {
    let serves = "SELECT @@GLOBAL.wsrep_on AND @@GLOBAL.wsrep_reject_queries = 'NONE'";
    if !has_failed(session)? || session.first(serves)? != Some(true) {
        return Ok(());
    }
    let is_writer = writer::read(session).ok().flatten().is_none_or(|row| Some(row.host) == agent::host_name());
    let fenced = session.change("SET GLOBAL wsrep_reject_queries = ALL_KILL");
    let marked = if is_writer { mark() } else { Ok(()) };
    notice_repair(Some("galera"), Note::new("history-galera-log-failed"));
    fenced?;
    marked
}

/// A hard link needs neither a block nor an inode, and the disk probably lacks one of them.
fn mark() -> Result<(), Error> {
    if marker().exists() {
        return Ok(());
    }
    fs::hard_link(Path::new(DATA).join("grastate.dat"), marker())
        .and_then(|()| File::open(DATA)?.sync_all())
        .map_err(Error::file("cannot create", marker()))
}
