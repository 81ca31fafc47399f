//! The table in which Galera's members agree on one writer: `quorate.writer`, one row.
//!
//! Each statement is one transaction that Galera certifies on all members: of two that name the same epoch, at most
//! one changes the row.

use host_system::history::notice_repair;
use wire::Note;

use crate::mariadb::{Session, Trouble, literal, sql};

/// The agreement as this member has it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Writer {
    /// Who writes; empty before the first claim.
    pub host: String,
    /// Counts the claims.
    pub epoch: u64,
    /// Counts the writer's signs of life, over all epochs.
    pub beat: u64,
}

/// The row as this member has it, which may be a moment behind the group.
pub fn read(session: &mut Session) -> Result<Option<Writer>, Trouble> {
    let row = session.first::<(String, u64, u64)>("SELECT host, epoch, beat FROM quorate.writer WHERE id = 1")?;
    Ok(row.map(|(host, epoch, beat)| Writer { host, epoch, beat }))
}

/// Whether clients write to another member of this server's group. Root only.
pub fn is_elsewhere(session: &mut Session) -> Result<bool, Trouble> {
    // A node name is the host's name, possibly with a terminator.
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
pub fn local(session: &mut Session) -> Result<Option<String>, Trouble> {
    let own: Option<String> = session.first("SELECT TRIM(TRAILING '_' FROM @@wsrep_node_name)")?;
    let writer = read(session)?.map(|writer| writer.host);
    Ok(writer.filter(|host| own.as_ref() == Some(host)))
}

/// Whether the table or its row does not exist.
pub fn is_missing(row: &Result<Option<Writer>, Trouble>) -> bool {
    matches!(row, Ok(None) | Err(Trouble::Missing(_)))
}

/// Recreates the table or its row after an administrator has deleted it. The agents' privileges outlast it. Root only.
pub fn recreate(session: &mut Session, last_epoch: u64) -> Result<(), Trouble> {
    let [table, row] = sql::writer_table(last_epoch + 1);
    session.change("CREATE DATABASE IF NOT EXISTS quorate CHARACTER SET utf8mb4")?;
    session.change(&table)?;
    if session.change(&row)? == 1 {
        notice_repair(Some("galera"), Note::new("history-writer-table-recreated"));
    }
    Ok(())
}

/// Waits until this member has taken in all that the group has written until now.
pub fn keep_up(session: &mut Session) -> Result<(), Trouble> {
    session.change("SET SESSION wsrep_sync_wait = 1")?;
    read(session).map(|_| ())
}

/// Makes a session fit for [`claim`] and [`beat`]: one that meets a lock, of the row or of a backup, gives up soon instead of
/// queueing.
pub fn prepare(session: &mut Session) -> Result<(), Trouble> {
    session.change("SET SESSION innodb_lock_wait_timeout = 1, lock_wait_timeout = 1, tx_read_only = 0").map(|_| ())
}

/// Names `host` the writer, if the row is still at this epoch and beat; whether it was. A beat that came in between
/// is a heartbeat of the writer that was to be replaced.
pub fn claim(session: &mut Session, host: &str, epoch: u64, beat: u64) -> Result<bool, Trouble> {
    let host = literal(host);
    let changed = session.change(&format!(
        "UPDATE quorate.writer SET host = {host}, epoch = epoch + 1, beat = beat + 1 \
         WHERE id = 1 AND epoch = {epoch} AND beat = {beat}"
    ))?;
    Ok(changed == 1)
}

/// Makes room for another writer: nobody is named until the next claim.
pub fn resign(session: &mut Session, host: &str, epoch: u64) -> Result<bool, Trouble> {
    as_writer(session, host, epoch, "host = '', beat = beat + 1")
}

/// The writer's heartbeat, and its proof that a write is acknowledged; `false` when it is no longer the writer.
pub fn beat(session: &mut Session, host: &str, epoch: u64) -> Result<bool, Trouble> {
    as_writer(session, host, epoch, "beat = beat + 1")
}

/// Changes the row, if this host is still the writer of this epoch; whether it was.
fn as_writer(session: &mut Session, host: &str, epoch: u64, change: &str) -> Result<bool, Trouble> {
    let host = literal(host);
    let changed = session
        .change(&format!("UPDATE quorate.writer SET {change} WHERE id = 1 AND epoch = {epoch} AND host = {host}"))?;
    Ok(changed == 1)
}
