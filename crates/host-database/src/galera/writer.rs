//! The table in which Galera's members agree on one writer: `quorate.writer`, one row.
//!
//! Each statement is one transaction that Galera certifies on all members: of two statements for the same epoch, at
//! most one changes the row.

use host_system::history::record_repair;
use wire::Note;

use crate::mariadb::{Session, SessionError, literal, sql};

/// The row of `quorate.writer`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriterRow {
    /// The writer's host name. Empty before the first claim, and after a resignation.
    pub host: String,
    /// Counts the claims.
    pub epoch: u64,
    /// Counts the heartbeats, across all epochs.
    pub beat: u64,
}

/// Reads this member's copy of the row, which may lag slightly behind the cluster.
pub fn read(session: &mut Session) -> Result<Option<WriterRow>, SessionError> {
    let row = session.first::<(String, u64, u64)>("SELECT host, epoch, beat FROM quorate.writer WHERE id = 1")?;
    Ok(row.map(|(host, epoch, beat)| WriterRow { host, epoch, beat }))
}

/// Whether clients write to another member of this server's group. Root only.
pub fn is_another_member_writer(session: &mut Session) -> Result<bool, SessionError> {
    // A node name is the host's name, possibly with a trailing underscore.
    let others = "SELECT TRIM(TRAILING '_' FROM node_name) FROM mysql.wsrep_cluster_members \
                  WHERE BINARY node_name <> @@wsrep_node_name";
    if session.first("SELECT @@GLOBAL.wsrep_on")? != Some(true) {
        return Ok(false);
    }
    let others: Vec<String> = session.column(others)?;
    let row = read(session);
    Ok(!is_missing(&row) && row?.is_some_and(|writer| others.contains(&writer.host)))
}

/// This member's host name, if it is the writer.
pub fn local_name_if_writer(session: &mut Session) -> Result<Option<String>, SessionError> {
    let own_name: Option<String> = session.first("SELECT TRIM(TRAILING '_' FROM @@wsrep_node_name)")?;
    let writer = read(session)?.map(|writer| writer.host);
    Ok(writer.filter(|host| own_name.as_ref() == Some(host)))
}

/// Whether the table or its row does not exist.
pub fn is_missing(row: &Result<Option<WriterRow>, SessionError>) -> bool {
    matches!(row, Ok(None) | Err(SessionError::NoSuchTable(_)))
}

/// Recreates the table or its row after an administrator has deleted it. The agents' privileges survive the deletion.
/// Root only.
pub fn recreate(session: &mut Session, last_epoch: u64) -> Result<(), SessionError> {
    let [table, row] = sql::writer_table_statements(last_epoch + 1);
    session.execute("CREATE DATABASE IF NOT EXISTS quorate CHARACTER SET utf8mb4")?;
    session.execute(&table)?;
    if session.execute(&row)? == 1 {
        record_repair(Some("galera"), Note::new("history-writer-table-recreated"));
    }
    Ok(())
}

/// Waits until this member has applied all writes that the cluster has committed so far.
pub fn wait_until_applied(session: &mut Session) -> Result<(), SessionError> {
    session.execute("SET SESSION wsrep_sync_wait = 1")?;
    read(session).map(|_| ())
}

/// Prepares a session for [`claim`] and [`write_heartbeat`]: they time out quickly on a row lock or a backup lock.
pub fn prepare(session: &mut Session) -> Result<(), SessionError> {
    session.execute("SET SESSION innodb_lock_wait_timeout = 1, lock_wait_timeout = 1, tx_read_only = 0").map(|_| ())
}

/// Makes `host` the writer if the row still has this epoch and beat. Returns whether it did. A newer beat is a
/// heartbeat of the current writer, and so fails the claim.
pub fn claim(session: &mut Session, host: &str, epoch: u64, beat: u64) -> Result<bool, SessionError> {
    let host = literal(host);
    let changed = session.execute(&format!(
        "UPDATE quorate.writer SET host = {host}, epoch = epoch + 1, beat = beat + 1 \
         WHERE id = 1 AND epoch = {epoch} AND beat = {beat}"
    ))?;
    Ok(changed == 1)
}

/// Gives up the writer role. There is no writer until the next claim.
pub fn resign(session: &mut Session, host: &str, epoch: u64) -> Result<bool, SessionError> {
    update_as_writer(session, host, epoch, "host = '', beat = beat + 1")
}

/// Writes a heartbeat, which also proves that writes are acknowledged. Returns `false` if `host` is no longer the
/// writer.
pub fn write_heartbeat(session: &mut Session, host: &str, epoch: u64) -> Result<bool, SessionError> {
    update_as_writer(session, host, epoch, "beat = beat + 1")
}

/// Updates the row if `host` is still the writer in this epoch. Returns whether it did.
fn update_as_writer(session: &mut Session, host: &str, epoch: u64, change: &str) -> Result<bool, SessionError> {
    let host = literal(host);
    let changed = session
        .execute(&format!("UPDATE quorate.writer SET {change} WHERE id = 1 AND epoch = {epoch} AND host = {host}"))?;
    Ok(changed == 1)
}
