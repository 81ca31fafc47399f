//! Fences a member whose binary log has failed.
//!
//! Galera takes its write sets from the binary log's cache. After an error, MariaDB stops logging until its next start.
//! The member stays synced and keeps committing, but replicates none of its writes. No setting makes its commits fail
//! instead.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use failover::galera::{BypassDetector, LogState};
use host_system::Error;
use host_system::history::record_repair;
use wire::Note;

use super::writer;
use crate::agent;
use crate::mariadb::{DATA_DIR, Session, SessionError};

const IS_SERVING: &str = "SELECT @@GLOBAL.wsrep_on AND @@GLOBAL.wsrep_reject_queries = 'NONE'";

/// Marks a member that may have acknowledged unreplicated writes. A full state transfer deletes it.
pub(super) const MARKER_FILE: &str = "quorate-log-failed";

pub(super) fn marker_path() -> PathBuf {
    Path::new(DATA_DIR).join(MARKER_FILE)
}

/// Describes a member whose log has failed.
pub fn note() -> Note {
    Note::new(if marker_path().exists() { "galera-binlog-failed-as-writer" } else { "galera-binlog-failed" })
}

pub(super) fn has_binlog(session: &mut Session) -> Result<bool, SessionError> {
    Ok(session.first("SELECT @@GLOBAL.log_bin")? == Some(true))
}

/// Whether the binary log has failed. `log_bin` alone does not show that, because it stays on. Root only.
pub fn has_failed(session: &mut Session) -> Result<bool, SessionError> {
    Ok(has_binlog(session)? && session.named_rows("SHOW MASTER STATUS")?.is_empty())
}

/// Detects a failed binary log and fences the member. Root only.
#[derive(Debug, Default)]
pub struct LogGuard {
    detector: BypassDetector,
    /// Stays set until the marker is on disk, even if the server is restarted meanwhile.
    is_marker_due: bool,
}

impl LogGuard {
    /// If the log has failed, closes all sessions and rejects queries until the server restarts, which repairs its log.
    pub fn check(&mut self, session: &mut Session) -> Result<(), SessionError> {
        if !has_binlog(session)? {
            return Ok(());
        }
        // A lock on the writer table must not delay the fencing.
        session.execute("SET SESSION lock_wait_timeout = 0, wsrep_sync_wait = 0")?;
        let row = writer::read(session).ok().flatten();
        let standby_epoch = row.zip(agent::host_name()).filter(|(row, me)| row.host != *me).map(|(row, _)| row.epoch);
        let state = match has_failed(session)? {
            false => LogState::Working,
            true if session.first(IS_SERVING)? == Some(true) => LogState::Failed,
            true => LogState::Fenced,
        };
        self.is_marker_due |= self.detector.observe(state, standby_epoch);
        if state == LogState::Failed {
            let fenced = session.execute("SET GLOBAL wsrep_reject_queries = ALL_KILL");
            // The marker matters more than the history. The caller retries the write, and reports any error.
            let _ = self.write_marker();
            record_repair(Some("galera"), Note::new("history-galera-log-failed"));
            fenced?;
        }
        Ok(())
    }

    /// Creates the marker if it is due. A hard link needs neither a block nor an inode, and the disk has probably run
    /// out of them.
    pub fn write_marker(&mut self) -> Result<(), Error> {
        if self.is_marker_due {
            let linked = match fs::hard_link(Path::new(DATA_DIR).join("grastate.dat"), marker_path()) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
                linked => linked,
            };
            linked
                .and_then(|()| File::open(DATA_DIR)?.sync_all())
                .map_err(Error::file("cannot create", marker_path()))?;
            self.is_marker_due = false;
        }
        Ok(())
    }
}
