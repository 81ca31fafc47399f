//! Guards: triggers that reject writes to a swapped-in table until its own triggers, defaults and keys exist.

use super::{Move, NEW_PREFIX, OLD_PREFIX, TableName, digest, existing_tables, triggers};
use crate::mariadb::{Session, SessionError, code, qualified};

const PREFIX: &str = "quorate_guard_";
const EVENTS: [&str; 3] = ["insert", "update", "delete"];
const MESSAGE: &str = "Quorate is replacing this table. Try again; if this error persists, run: quorate status";

/// The name prefix of a table's guards. It uses the staged name, because a rollback guards another table with the same
/// live name.
fn prefix(table: &Move) -> String {
    format!("{PREFIX}{}_", digest(&table.aside.sql()))
}

fn name(table: &Move, event: &str) -> String {
    qualified(&table.live.schema, &(prefix(table) + event))
}

pub(super) fn is_guard_of(table: &Move, trigger: &str) -> bool {
    trigger.starts_with(&prefix(table))
}

/// Creates the guards while the table still has its hidden name. Clients get the error of a locked table, which rolls
/// back only their statement, and which many of them retry.
pub(super) fn create(session: &mut Session, table: &Move) -> Result<(), SessionError> {
    for event in EVENTS {
        session.execute(&format!(
            "CREATE TRIGGER IF NOT EXISTS {} BEFORE {event} ON {} FOR EACH ROW \
             SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = {}, MESSAGE_TEXT = '{MESSAGE}'",
            name(table, event),
            table.live.hidden(NEW_PREFIX).sql(),
            code::LOCK_WAIT_TIMEOUT
        ))?;
    }
    Ok(())
}

pub(super) fn remove(session: &mut Session, table: &Move) -> Result<(), SessionError> {
    for event in EVENTS {
        match session.execute(&format!("DROP TRIGGER IF EXISTS {}", name(table, event))) {
            // The swap was interrupted before its schema was created.
            Ok(_) | Err(SessionError::NoSuchTable(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Drops the guards and hidden tables that a backup contains if it was taken during a swap. Only for a scratch server.
pub fn discard_leftovers(session: &mut Session, schema: &str) -> Result<(), SessionError> {
    let schema = [TableName::new(schema, "")];
    for (table, trigger) in triggers(session, schema.iter())? {
        if trigger.starts_with(PREFIX) {
            session.execute(&format!("DROP TRIGGER {}", qualified(&table.schema, &trigger)))?;
        }
    }
    for table in existing_tables(session, schema.iter())?.iter().filter(|table| is_hidden(&table.table)) {
        for kind in ["TABLE", "VIEW"] {
            session
                .execute(&format!("SET STATEMENT foreign_key_checks = 0 FOR DROP {kind} IF EXISTS {}", table.sql()))?;
        }
    }
    Ok(())
}

fn is_hidden(table: &str) -> bool {
    let suffix = table.strip_prefix(NEW_PREFIX).or_else(|| table.strip_prefix(OLD_PREFIX));
    suffix.is_some_and(|suffix| suffix.len() == digest("").len() && suffix.bytes().all(|byte| byte.is_ascii_hexdigit()))
}
