//! Finds the client session that delays commits. Statement text is never reported, because it can contain data.

use components::server::AGENT_ACCOUNT;
use wire::Note;

use super::{Session, SessionError};

/// Matches a session that blocks all writes with a lock, even if it is idle. Needs the `metadata_lock_info` plugin.
const HOLDS_LOCK: &str = "ID IN (SELECT THREAD_ID FROM information_schema.METADATA_LOCK_INFO \
    WHERE LOCK_MODE IN ('MDL_BACKUP_FTWRL1', 'MDL_BACKUP_FTWRL2', 'MDL_BACKUP_WAIT_COMMIT') \
    OR (TABLE_SCHEMA = 'quorate' AND LOCK_MODE IN ('MDL_SHARED_READ_ONLY', 'MDL_SHARED_NO_READ_WRITE')))";
/// Matches an open transaction that has written the row of `quorate.writer`, or selected it for update.
const HOLDS_WRITER_ROW: &str = "ID IN (SELECT THREAD_ID FROM information_schema.METADATA_LOCK_INFO \
    WHERE TABLE_SCHEMA = 'quorate' AND TABLE_NAME = 'writer' AND LOCK_MODE = 'MDL_SHARED_WRITE')";
pub(crate) const IS_LONG_RUNNING: &str =
    "COMMAND IN ('Query', 'Execute', 'Bulk_execute') AND TIME >= 1 AND STATE NOT LIKE 'Waiting for%lock'";
const IS_COMMITTING: &str = "STATE IN ('Commit', 'Commit implicit', 'Writing to binlog')";

/// The holder of a lock on all writes, or else the oldest commit, or else the oldest statement. Needs `PROCESS`.
pub fn find(session: &mut Session) -> Result<Option<Note>, SessionError> {
    match lock_holder(session, "database-locked-by") {
        Ok(Some(note)) => Ok(Some(note)),
        _ => oldest_statement(session, IS_LONG_RUNNING),
    }
}

/// A note with this `code` that identifies the holder of a lock on all writes.
pub(crate) fn lock_holder(session: &mut Session, code: &str) -> Result<Option<Note>, SessionError> {
    Ok(oldest_session(session, code, HOLDS_LOCK)?.map(|(note, _)| note))
}

/// The client that has locked the row of `quorate.writer`.
pub(crate) fn writer_row_holder(session: &mut Session) -> Result<Option<Note>, SessionError> {
    let condition = format!("USER <> '{AGENT_ACCOUNT}' AND {HOLDS_WRITER_ROW}");
    Ok(oldest_session(session, "galera-heartbeat-locked-by", &condition)?.map(|(note, _)| note))
}

/// The oldest commit that meets the condition, or else the oldest such statement.
pub(crate) fn oldest_statement(session: &mut Session, condition: &str) -> Result<Option<Note>, SessionError> {
    Ok(oldest_session(session, "database-busy-with", condition)?.map(|(note, state)| note.with("state", state)))
}

/// Whether a commit has been running for seconds. Lock waits may then be mere symptoms of a hung disk.
pub fn has_slow_commit(session: &mut Session) -> Result<bool, SessionError> {
    let query = format!("SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE {IS_COMMITTING} AND TIME >= 2");
    Ok(session.first::<u64>(&query)? > Some(0))
}

fn oldest_session(session: &mut Session, code: &str, condition: &str) -> Result<Option<(Note, String)>, SessionError> {
    let found: Option<(u64, String, String, String)> = session.first(&format!(
        "SELECT ID, USER, HOST, IFNULL(STATE, '') FROM information_schema.PROCESSLIST \
         WHERE ID <> CONNECTION_ID() AND USER <> 'system user' AND {condition} \
         ORDER BY {IS_COMMITTING} OR STATE LIKE 'Waiting for semi-sync%' DESC, TIME_MS DESC LIMIT 1"
    ))?;
    Ok(found.map(|(id, user, client, state)| {
        (
            Note::new(code)
                .with("id", id)
                .with("user", net::sanitize_line(&user))
                .with("client", net::sanitize_line(&client)),
            net::sanitize_line(&state),
        )
    }))
}
