//! Briefly blocks writes on the source. Each lock has its own session, so it is released when the attempt ends.

use std::sync::mpsc;
use std::thread::{scope, sleep};
use std::time::Duration;

use host_database::mariadb::{Session, SessionError, code, quote};
use host_system::Error;
use wire::database::external::ExternalServer;
use wire::database::import::Options;

use super::{error, open_short};

/// Timeout of the whole statement. `lock_wait_timeout` is per lock, and locks already taken block writers meanwhile.
const LOCK_WAIT: Duration = Duration::from_millis(600);
/// If this host stalls or disconnects, the source closes the session, which releases the lock.
const SET_TIMEOUTS: &str = "SET SESSION lock_wait_timeout = 1, wait_timeout = 1";
const CONTENTION_ERRORS: [u16; 4] =
    [code::LOCK_WAIT_TIMEOUT, code::DEADLOCK, code::STATEMENT_KILLED, code::CONNECTION_KILLED];
const SAMPLES: u32 = 50;
const SAMPLE_PAUSE: Duration = Duration::from_millis(10);
/// Lists running statements, except those that only sleep or wait for a named lock.
const STATEMENTS_QUERY: &str = "SELECT ID, TIME, CAST(LEFT(INFO, 4000) AS BINARY) FROM information_schema.PROCESSLIST \
     WHERE ID <> CONNECTION_ID() AND INFO IS NOT NULL \
     AND NOT (IFNULL(STATE, '') IN ('User sleep', 'User lock') AND INFO NOT LIKE '%FROM%')";

pub(super) enum Attempt<T> {
    Done(T),
    /// Lock contention or timeout.
    Blocked,
    /// The account lacks the privilege for this lock.
    Refused(SessionError),
}

/// Runs `work` under the global read lock.
///
/// The lock includes a flush, which waits for every table in use. Even if the flush is cancelled, MySQL blocks new
/// statements on such a table until the running ones finish. So flush only while no statement is long-running.
pub(super) fn with_global_read_lock<T>(
    server: &ExternalServer,
    monitor: &mut Session,
    work: impl FnOnce(&mut Session) -> Result<T, Error>,
) -> Result<Attempt<T>, Error> {
    let holder = open_short(server)?;
    match await_short_statements(monitor) {
        Ok(true) => with_lock(holder, monitor, "FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK", work),
        Ok(false) => Ok(Attempt::Blocked),
        Err(cause @ SessionError::Unresponsive(_)) => Err(error(cause)),
        Err(cause) => Ok(Attempt::Refused(cause)),
    }
}

/// Runs `work` while the selected schemas' tables are locked. This waits for open transactions, but not for queries.
pub(super) fn with_table_locks<T>(
    server: &ExternalServer,
    monitor: &mut Session,
    options: &Options,
    work: impl FnOnce(&mut Session) -> Result<T, Error>,
) -> Result<Attempt<T>, Error> {
    // Query the tables, because the plan lacks newly created ones.
    let query = "SELECT table_schema, table_name FROM information_schema.TABLES WHERE table_type = 'BASE TABLE'";
    let mut tables: Vec<(String, String)> = monitor.rows(query).map_err(error)?;
    tables.retain(|(schema, _)| {
        import::is_application_schema(schema) && (options.schemas.is_empty() || options.schemas.contains(schema))
    });
    let locks: Vec<_> =
        tables.iter().map(|(schema, table)| format!("{}.{} READ", quote(schema), quote(table))).collect();
    let statement = if locks.is_empty() { "DO 0".to_owned() } else { format!("LOCK TABLES {}", locks.join(", ")) };
    with_lock(open_short(server)?, monitor, &statement, work)
}

fn with_lock<T>(
    mut holder: Session,
    monitor: &mut Session,
    statement: &str,
    work: impl FnOnce(&mut Session) -> Result<T, Error>,
) -> Result<Attempt<T>, Error> {
    let id = holder.connection().connection_id();
    holder.execute(SET_TIMEOUTS).map_err(error)?;
    let (sender, receiver) = mpsc::channel();
    let locked = scope(|threads| {
        threads.spawn(|| sender.send(holder.execute(statement)).is_ok());
        let locked = receiver.recv_timeout(LOCK_WAIT).ok();
        if locked.is_none()
            && let Err(error) = monitor.execute(&format!("KILL CONNECTION {id}"))
        {
            tracing::warn!(%error, "cannot end the session that waits for a lock on the source");
        }
        locked
    });
    match locked {
        Some(Ok(_)) => {}
        None | Some(Err(SessionError::Unresponsive(_) | SessionError::NoSuchTable(_))) => return Ok(Attempt::Blocked),
        Some(Err(SessionError::Refused(why))) if CONTENTION_ERRORS.contains(&why.code) => {
            return Ok(Attempt::Blocked);
        }
        Some(Err(error)) => return Ok(Attempt::Refused(error)),
    }
    let result = work(&mut holder);
    // If `UNLOCK` succeeds, the session survived, so the lock was held throughout.
    match (result, holder.execute("UNLOCK TABLES")) {
        (Err(error), Ok(_)) => Err(error),
        (Ok(value), Ok(_)) => Ok(Attempt::Done(value)),
        (_, Err(_)) => Ok(Attempt::Blocked),
    }
}

/// Waits until no long-running statement would block a flush. Returns false on timeout.
fn await_short_statements(session: &mut Session) -> Result<bool, SessionError> {
    // Checks the PROCESS privilege. Without it, the process list would show only this account's sessions.
    session.execute("SHOW ENGINE INNODB STATUS")?;
    let mut earlier = Activity::read(session)?;
    for _ in 0..SAMPLES {
        sleep(SAMPLE_PAUSE);
        let activity = Activity::read(session)?;
        if !activity.would_block_flush(&earlier) {
            return Ok(true);
        }
        earlier = activity;
    }
    Ok(false)
}

/// A sample of the source's other sessions. Names and statements are in lower case.
struct Activity {
    tables_in_use: Vec<String>,
    /// Session ID, age in seconds, and SQL text.
    statements: Vec<(u64, i64, String)>,
}

impl Activity {
    fn read(session: &mut Session) -> Result<Self, SessionError> {
        let tables = session.named_rows("SHOW OPEN TABLES WHERE In_use > 0")?;
        let statements: Vec<(u64, i64, Vec<u8>)> = session.rows(STATEMENTS_QUERY)?;
        let decode =
            |(id, seconds, text): (_, _, Vec<u8>)| (id, seconds, String::from_utf8_lossy(&text).to_lowercase());
        Ok(Self {
            tables_in_use: tables.iter().filter_map(|row| Some(row.get("table")?.to_lowercase())).collect(),
            statements: statements.into_iter().map(decode).collect(),
        })
    }

    fn would_block_flush(&self, earlier: &Self) -> bool {
        let is_long = |(id, seconds, text): &(u64, i64, String)| {
            let was_running = earlier.statements.iter().any(|other| other.0 == *id && other.2 == *text);
            // `TIME` has a resolution of one second, so 1 may be a few milliseconds.
            *seconds > 1 || (was_running && !is_write(text))
        };
        // A table in use without a statement, such as under `LOCK TABLES` in an idle session.
        let is_held = |table: &String| {
            earlier.tables_in_use.contains(table) && !self.statements.iter().any(|(_, _, text)| text.contains(table))
        };
        self.statements.iter().any(is_long) || self.tables_in_use.iter().any(is_held)
    }
}

/// Writes are harmless: the global lock waits for them before it flushes, so a timeout blocks no later statement.
fn is_write(statement: &str) -> bool {
    let first = import::lexer::tokens(statement).find(import::lexer::Token::is_code);
    first.is_some_and(|first| ["insert", "update", "delete", "replace", "commit"].contains(&first.text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_statements_and_idle_table_locks_block_a_flush() {
        let activity = |table: &str, seconds, text: &str| Activity {
            tables_in_use: table.split_terminator(' ').map(str::to_owned).collect(),
            statements: text.split_terminator(';').map(|text| (7, seconds, text.to_owned())).collect(),
        };
        let (query, write) = ("select * from orders", "/* app */ update orders set n = 1");
        for (case, earlier, now, expected) in [
            ("idle", activity("", 0, ""), activity("", 0, ""), false),
            ("short queries", activity("orders", 0, "select 1 from orders"), activity("orders", 1, query), false),
            ("a query that has just begun to last", activity("orders", 0, query), activity("orders", 0, query), true),
            ("slow commits", activity("orders", 0, write), activity("orders", 1, write), false),
            ("a long write", activity("orders", 2, write), activity("orders", 2, write), true),
            ("an idle table lock", activity("items", 0, ""), activity("items orders", 0, query), true),
        ] {
            assert_eq!(now.would_block_flush(&earlier), expected, "{case}");
        }
    }
}
