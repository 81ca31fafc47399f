//! SQL for table checksums. A table is split into chunks by its primary key, so that every query is short.

use std::time::Duration;

use components::server::OWN_SCHEMA;

use super::{SYSTEM_SCHEMAS, Session, Trouble, literal, quote};

const CHUNK_ROWS: u32 = 2000;
pub(crate) const TIMEOUT: Duration = Duration::from_secs(40);
/// A comparison never waits for a row lock, so it cannot cause a deadlock. If another server hangs, the locks are released
/// after `idle_transaction_timeout`.
const SETTINGS: &str = "SET NAMES utf8mb4, SESSION sql_mode = '', time_zone = '+00:00', autocommit = 1, \
     max_statement_time = 30, innodb_lock_wait_timeout = 0, lock_wait_timeout = 1, idle_transaction_timeout = 2, \
     wait_timeout = 28800";
/// For each chunk.
pub(crate) const ATTEMPTS: u32 = 5;
/// Larger chunks, which occur in tables without a primary key, would block writers for too long.
pub(crate) const MAX_LOCKED_ROWS: u64 = 50_000;
const UNKNOWN_COLUMN: &str = "1054 ";

/// Row count and checksum; `None` if the table or a column is missing.
pub(crate) type Checksum = Option<(u64, String)>;

pub(crate) fn prepare(session: &mut Session) -> Result<(), Trouble> {
    session.change(SETTINGS)?;
    // For gap locks, which keep new rows out of a locked chunk.
    session.change("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ").map(drop)
}

/// A query for the schema, the name and one more `column` of the application tables that use one of the `engines`.
pub(crate) fn list_tables(column: &str, engines: &str) -> String {
    let excluded: Vec<_> = SYSTEM_SCHEMAS.into_iter().chain([OWN_SCHEMA]).map(literal).collect();
    format!(
        "SELECT TABLE_SCHEMA, TABLE_NAME, {column} FROM information_schema.TABLES \
         WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND ENGINE IN ({engines}) \
         AND TABLE_SCHEMA NOT IN ({}) ORDER BY 1, 2",
        excluded.join(", ")
    )
}

/// Runs a [`Table::checksum_query`].
pub(crate) fn read(session: &mut Session, query: &str) -> Result<Checksum, Trouble> {
    match session.first(query) {
        Err(Trouble::Missing(_)) => Ok(None),
        Err(Trouble::Refused(error)) if error.starts_with(UNKNOWN_COLUMN) => Ok(None),
        checksum => checksum,
    }
}

/// For queries that run while a chunk is locked.
pub(crate) fn with_time_limit(query: &str) -> String {
    format!("SET STATEMENT max_statement_time = 1 FOR {query}")
}

/// SQL literals for the leading columns of a primary key.
pub(crate) type Key = Vec<String>;

pub(crate) struct Table {
    /// Quoted and qualified.
    name: String,
    /// Selects the table in `information_schema`.
    filter: String,
    columns: Vec<String>,
    /// The leading primary key columns, each with an expression that formats its value as a literal.
    key: Vec<(String, String)>,
}

impl Table {
    pub fn describe(session: &mut Session, schema: &str, table: &str) -> Result<Self, Trouble> {
        let filter = format!("TABLE_SCHEMA = {} AND TABLE_NAME = {}", literal(schema), literal(table));
        // Generated columns need not be deterministic.
        let columns: Vec<(String, String)> = session.rows(&format!(
            "SELECT COLUMN_NAME, DATA_TYPE FROM information_schema.COLUMNS WHERE {filter} AND IS_GENERATED = 'NEVER'"
        ))?;
        let key: Vec<String> = session.column(&format!(
            "SELECT COLUMN_NAME FROM information_schema.STATISTICS \
             WHERE {filter} AND INDEX_NAME = 'PRIMARY' ORDER BY SEQ_IN_INDEX"
        ))?;
        let key = key.iter().map_while(|name| {
            let (_, data_type) = columns.iter().find(|(column, _)| column == name)?;
            Some((quote(name), literal_expression(&quote(name), data_type)?))
        });
        Ok(Self {
            name: format!("{}.{}", quote(schema), quote(table)),
            filter,
            key: key.collect(),
            columns: columns.iter().map(|(name, _)| quote(name)).collect(),
        })
    }

    /// The number of compared columns.
    pub fn width(&self) -> usize {
        self.columns.len()
    }

    pub fn is_innodb_condition(&self) -> String {
        format!("EXISTS (SELECT 1 FROM information_schema.TABLES WHERE {} AND ENGINE = 'InnoDB')", self.filter)
    }

    /// The last key of the chunk that follows `after`; `None` for the final chunk.
    pub fn chunk_end(&self, session: &mut Session, after: Option<&Key>) -> Result<Option<Key>, Trouble> {
        if self.key.is_empty() {
            return Ok(None);
        }
        let (columns, literals): (Vec<_>, Vec<_>) = self.key.iter().cloned().unzip();
        let end: Option<String> = session.first(&format!(
            "SELECT CONCAT_WS(',', {}) FROM {} WHERE {} ORDER BY {} LIMIT {CHUNK_ROWS}, 1",
            literals.join(", "),
            self.name,
            self.range(after, None),
            columns.join(", ")
        ))?;
        Ok(end.map(|end| end.split(',').map(str::to_owned).collect::<Key>()).filter(|end| Some(end) != after))
    }

    /// A query for a chunk's row count and checksum.
    pub fn checksum_query(&self, after: Option<&Key>, through: Option<&Key>) -> String {
        let columns: Vec<_> = self.columns.iter().map(|column| format!("IFNULL(CRC32({column}), -1)")).collect();
        format!(
            "SELECT SQL_NO_CACHE COUNT(*), IFNULL(SUM(CRC32(CONCAT_WS(',', {}))), 0) FROM {} WHERE {}",
            columns.join(", "),
            self.name,
            self.range(after, through)
        )
    }

    fn range(&self, after: Option<&Key>, through: Option<&Key>) -> String {
        let lower = after.map_or_else(|| "TRUE".to_owned(), |key| self.greater_than(key));
        through.map_or_else(|| lower.clone(), |key| format!("{lower} AND NOT {}", self.greater_than(key)))
    }

    /// MariaDB does not use an index for `(a, b) > (1, 2)`.
    fn greater_than(&self, key: &Key) -> String {
        self.key.iter().zip(key).rev().fold(String::new(), |rest, ((column, _), value)| {
            if rest.is_empty() {
                format!("({column} > {value})")
            } else {
                format!("({column} > {value} OR ({column} = {value} AND {rest}))")
            }
        })
    }
}

/// Text is hex-encoded, so row contents never become SQL. `None` for types whose literals sort differently from the index.
fn literal_expression(column: &str, data_type: &str) -> Option<String> {
    Some(match data_type {
        "tinyint" | "smallint" | "mediumint" | "int" | "bigint" | "decimal" | "year" => format!("{column} + 0"),
        "binary" | "varbinary" => format!("CONCAT('x''', HEX({column}), '''')"),
        "char" | "varchar" | "date" | "datetime" | "timestamp" | "time" | "uuid" | "inet4" | "inet6" => {
            format!("CONCAT('_utf8mb4 x''', HEX(CAST({column} AS CHAR CHARACTER SET utf8mb4)), '''')")
        }
        _ => return None,
    })
}
