//! Works around trigger DDL that fails on a Galera member because of its clients.
//!
//! Galera aborts the writes that conflict with DDL. If one of them is just opening the table, MariaDB 10.11.19 caches
//! the table with triggers that it has not finished parsing, and the DDL uses that copy. `CREATE TRIGGER` then fails,
//! and `DROP TRIGGER` succeeds without removing the trigger. The other members are not affected and report nothing, so
//! this DDL must run on the writer, which can see the failure and repeat the statement. `LOCK TABLES` would prevent the
//! fault, but DDL under that lock deadlocks with a replicated write.

use std::time::Duration;

use super::{NEW_PREFIX, TableName, rename};
use crate::mariadb::{Session, SessionError, code};

pub const ATTEMPTS: u32 = 10;

/// Backs off: every attempt makes the clients reopen the table, and the next attempt succeeds once they have done so.
pub fn pause_after(attempt: u32) {
    std::thread::sleep(Duration::from_millis(20) * attempt);
}

/// Whether `CREATE TRIGGER` was refused because of the table's other triggers. The error number is that of any syntax
/// error.
pub fn is_other_trigger_error(error: &str) -> bool {
    error.contains("has an error in its body")
}

/// Runs a statement that may be `CREATE TRIGGER`. Members that already have the trigger ignore a repetition.
pub fn create(session: &mut Session, statement: &str) -> Result<(), SessionError> {
    for attempt in 1..ATTEMPTS {
        match session.execute(statement) {
            Err(error) if error.code() == Some(code::SYNTAX) && is_other_trigger_error(&error.to_string()) => {
                pause_after(attempt);
            }
            result => return result.map(drop),
        }
    }
    session.execute(statement).map(drop)
}

/// Renames the table and back. A failed `DROP TRIGGER` deletes the file by which the server finds the trigger's table.
/// A rename writes it again, and quotes the table's name in the definitions of its triggers.
pub(super) fn make_droppable(session: &mut Session, table: &TableName) -> Result<(), SessionError> {
    let (live, hidden) = (table.sql(), table.hidden(NEW_PREFIX).sql());
    rename(session, &[(live.clone(), hidden.clone()), (hidden, live)])
}
