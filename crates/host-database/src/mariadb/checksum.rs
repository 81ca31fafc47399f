//! SQL for table checksums. A table is split into chunks by its primary key, so that every query is short.
//!
//! One process sends the same query to every server that it compares, and stores no checksums. Releases can therefore change
//! the formula. The queries give the same result on MySQL and MariaDB.

use std::time::Duration;

use components::server::OWN_SCHEMA;
use wire::database::import::STAGING_PREFIX;

use super::columns::{Column, Origin};
use super::{SYSTEM_SCHEMAS, Session, SessionError, code, literal, quote};

pub(crate) const CHUNK_ROWS: u64 = 2000;
pub(crate) const TIMEOUT: Duration = Duration::from_secs(40);
/// A comparison never waits for a row lock, so it cannot cause a deadlock. If another server hangs, the locks are released
/// after `idle_transaction_timeout`.
const SETTINGS: &str = "SET NAMES utf8mb4, SESSION sql_mode = '', time_zone = '+00:00', autocommit = 1, \
     max_statement_time = 30, innodb_lock_wait_timeout = 0, lock_wait_timeout = 1, idle_transaction_timeout = 2, \
     wait_timeout = 28800";
/// The number of comparison attempts for each chunk.
pub(crate) const ATTEMPTS: u32 = 5;
/// Larger chunks, which occur in tables without a primary key, would block writers for too long.
pub(crate) const MAX_LOCKED_ROWS: u64 = 50_000;

/// Row count and checksum; `None` if the table or a column is missing.
pub(crate) type Checksum = Option<(u64, u128)>;

pub(crate) fn prepare(session: &mut Session) -> Result<(), SessionError> {
    session.execute(SETTINGS)?;
    // For gap locks, which keep new rows out of a locked chunk.
    session.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ").map(drop)
}

/// A query for the schema, the name and one more `column` of the application tables that use one of the `engines`.
/// An import's staging schemas are omitted: it empties and drops their tables, and verifies them itself.
pub(crate) fn list_tables(column: &str, engines: &str) -> String {
    let excluded: Vec<_> = SYSTEM_SCHEMAS.into_iter().chain([OWN_SCHEMA]).map(literal).collect();
    format!(
        "SELECT TABLE_SCHEMA, TABLE_NAME, {column} FROM information_schema.TABLES \
         WHERE TABLE_TYPE IN ('BASE TABLE', 'SYSTEM VERSIONED') AND ENGINE IN ({engines}) \
         AND TABLE_SCHEMA NOT IN ({}) AND INSTR(TABLE_SCHEMA, '{STAGING_PREFIX}') <> 1 ORDER BY 1, 2",
        excluded.join(", ")
    )
}

/// Runs a [`Table::checksum_query`].
pub(crate) fn read(session: &mut Session, query: &str) -> Result<Checksum, SessionError> {
    match session.first(query) {
        Err(SessionError::NoSuchTable(_)) => Ok(None),
        Err(SessionError::Refused(error)) if error.code == code::UNKNOWN_COLUMN => Ok(None),
        checksum => checksum,
    }
}

/// Limits a query to one second, for use while a chunk is locked.
pub(crate) fn with_time_limit(query: &str) -> String {
    format!("SET STATEMENT max_statement_time = 1 FOR {query}")
}

/// SQL literals for the leading columns of a primary key.
pub type Key = Vec<String>;
/// The rows after the first key, up to and including the second.
pub(crate) type Chunk<'k> = (Option<&'k Key>, Option<&'k Key>);

#[derive(Clone, Debug)]
pub struct Table {
    /// Quoted and qualified.
    pub name: String,
    /// Selects the table in `information_schema`.
    pub filter: String,
    /// The compared columns.
    pub columns: Vec<Column>,
    /// The leading primary key columns that can delimit chunks.
    pub key: Vec<Column>,
}

impl Table {
    /// Like [`Self::describe_all`], but omits generated columns, which need not be deterministic.
    pub(crate) fn describe(session: &mut Session, schema: &str, table: &str) -> Result<Self, SessionError> {
        let mut table = Self::describe_all(session, schema, table)?;
        table.columns.retain(|column| column.origin == Origin::Written);
        Ok(table)
    }

    /// Reads the table's columns and primary key. A missing table has no columns.
    pub fn describe_all(session: &mut Session, schema: &str, table: &str) -> Result<Self, SessionError> {
        let filter = format!("TABLE_SCHEMA = {} AND TABLE_NAME = {}", literal(schema), literal(table));
        let columns = Column::list(session, &filter)?;
        let parts: Vec<KeyPart> = session.rows(&format!(
            "SELECT COLUMN_NAME, COLLATION, SUB_PART FROM information_schema.STATISTICS \
             WHERE {filter} AND INDEX_NAME = 'PRIMARY' ORDER BY SEQ_IN_INDEX"
        ))?;
        let key = chunk_key(&parts, &columns);
        Ok(Self { name: format!("{}.{}", quote(schema), quote(table)), filter, columns, key })
    }

    pub(crate) fn column_count(&self) -> usize {
        self.columns.len()
    }

    pub(crate) fn is_innodb_condition(&self) -> String {
        format!("EXISTS (SELECT 1 FROM information_schema.TABLES WHERE {} AND ENGINE = 'InnoDB')", self.filter)
    }

    /// The table in a `FROM` clause. It includes a system-versioned table's history if its `row_end` is compared.
    pub fn all_rows(&self) -> String {
        let has_history = self.columns.iter().any(|column| column.origin == Origin::RowEnd);
        format!("{}{}", self.name, if has_history { " FOR SYSTEM_TIME ALL" } else { "" })
    }

    /// The last key of the chunk of about `rows` rows that follows `after`; `None` for the final chunk.
    pub fn chunk_end(
        &self,
        session: &mut Session,
        after: Option<&Key>,
        rows: u64,
    ) -> Result<Option<Key>, SessionError> {
        if self.key.is_empty() {
            return Ok(None);
        }
        let literals: Vec<_> = self.key.iter().filter_map(Column::literal_expression).collect();
        let columns: Vec<_> = self.key.iter().map(|column| column.name.as_str()).collect();
        // The subquery keeps the server from formatting the skipped rows.
        let end: Option<String> = session.first(&format!(
            "SELECT CONCAT_WS(',', {}) FROM (SELECT {columns} FROM {} WHERE {} ORDER BY {columns} LIMIT {rows}, 1) AS k",
            literals.join(", "),
            self.name,
            self.range(after, None),
            columns = columns.join(", ")
        ))?;
        Ok(end.map(|end| end.split(',').map(str::to_owned).collect::<Key>()).filter(|end| Some(end) != after))
    }

    /// Whether `second` follows `first` in this table's order. This can be false for keys from a copy with other
    /// collations.
    pub fn is_ascending(&self, session: &mut Session, first: &Key, second: &Key) -> Result<bool, SessionError> {
        let row = self.key.iter().zip(second).map(|(column, it)| format!("{} AS {}", column.sortable(it), column.name));
        let query =
            format!("SELECT {} FROM (SELECT {}) AS k", self.greater_than(first), Vec::from_iter(row).join(", "));
        Ok(session.first::<Option<bool>>(&query)? == Some(Some(true)))
    }

    /// A query for a chunk's row count and checksum. The checksums of several chunks add up to that of their union.
    pub fn checksum_query(&self, after: Option<&Key>, through: Option<&Key>) -> String {
        let digests: Vec<_> = self.columns.iter().map(Column::digest).collect();
        // CRC32 is linear, so the same change in two rows could cancel out. Hashing its decimal digits prevents that.
        format!(
            "SELECT SQL_NO_CACHE COUNT(*), IFNULL(SUM(CRC32(CRC32(CONCAT_WS(',', {})))), 0) FROM {} WHERE {}",
            digests.join(", "),
            self.all_rows(),
            self.range(after, through)
        )
    }

    /// A query for a chunk's row count and a checksum of each column, separated by commas.
    fn columns_query(&self, (after, through): Chunk<'_>) -> String {
        let key: String = self.key.iter().map(|column| column.digest() + ", ").collect();
        let sum = |column: &Column| format!("SUM(CRC32(CRC32(CONCAT_WS(',', {key}{}))))", column.digest());
        let sums: Vec<_> = self.columns.iter().map(sum).collect();
        with_time_limit(&format!(
            "SELECT SQL_NO_CACHE CONCAT_WS(',', COUNT(*), {}) FROM {} WHERE {}",
            sums.join(", "),
            self.all_rows(),
            self.range(after, through)
        ))
    }

    /// The columns of a chunk that differ between these servers. They only explain a confirmed
    /// difference, so errors are ignored.
    pub(crate) fn different_columns<'s>(
        &self,
        chunk: Chunk<'_>,
        sessions: impl IntoIterator<Item = &'s mut Session>,
    ) -> Vec<String> {
        let query = self.columns_query(chunk);
        let results: Vec<String> = sessions.into_iter().filter_map(|session| session.first(&query).ok()?).collect();
        let columns = different_positions(&results).into_iter().filter_map(|position| self.columns.get(position));
        columns.map(|column| column.name.trim_matches('`').replace("``", "`")).collect()
    }

    /// The condition that selects a chunk.
    pub fn range(&self, after: Option<&Key>, through: Option<&Key>) -> String {
        let lower = after.map_or_else(|| "TRUE".to_owned(), |key| self.greater_than(key));
        through.map_or_else(|| lower.clone(), |key| format!("{lower} AND NOT {}", self.greater_than(key)))
    }

    /// The condition for rows after `key`. It is expanded column by column, because MariaDB does not use an index for
    /// `(a, b) > (1, 2)`.
    fn greater_than(&self, key: &Key) -> String {
        self.key.iter().zip(key).rev().fold(String::new(), |rest, (Column { name, .. }, value)| {
            if rest.is_empty() {
                format!("({name} > {value})")
            } else {
                format!("({name} > {value} OR ({name} = {value} AND {rest}))")
            }
        })
    }
}

/// The positions of the columns that differ. Empty if the servers have different sets of rows, which changes every
/// column's checksum.
fn different_positions(results: &[String]) -> Vec<usize> {
    let rows: Vec<Vec<_>> = results.iter().map(|result| result.split(',').collect()).collect();
    let Some(first) = rows.first() else { return vec![] };
    let differs = |field: &usize| rows.iter().any(|row| row.get(*field) != first.get(*field));
    let positions: Vec<_> = (1..first.len()).filter(differs).map(|field| field - 1).collect();
    if differs(&0) || positions.len() + 1 == first.len() { vec![] } else { positions }
}

/// A column of a primary key, its direction, and the length of its indexed prefix.
type KeyPart = (String, Option<String>, Option<u64>);

/// The leading key columns that the index keeps in order. With more columns, the server would sort the table for every
/// chunk.
fn chunk_key(parts: &[KeyPart], columns: &[Column]) -> Vec<Column> {
    let usable = |(name, direction, prefix): &KeyPart| {
        let column = columns.iter().find(|column| column.name == quote(name))?;
        let is_ordered = direction.is_some() && *direction == parts[0].1 && prefix.is_none();
        (is_ordered && column.origin == Origin::Written && column.literal_expression().is_some())
            .then(|| column.clone())
    };
    parts.iter().map_while(usable).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differing_columns_are_reported_only_if_the_row_sets_match() {
        for (results, expected) in [
            ("2,5,6,7 2,5,9,7", &[1][..]),
            ("2,5,6,7 2,5,6,7 2,5,8,9", &[1, 2]),
            ("2,5,6,7 2,1,2,3", &[]),
            ("2,5,6,7 0", &[]),
            ("2,5,6,7", &[]),
        ] {
            assert_eq!(
                different_positions(&Vec::from_iter(results.split(' ').map(str::to_owned))),
                expected,
                "{results}"
            );
        }
    }

    #[test]
    fn chunks_use_the_key_columns_that_the_index_orders() {
        let columns = [("a", "int"), ("b", "varchar"), ("c", "enum")].map(|(name, data_type)| Column {
            name: quote(name),
            data_type: data_type.to_owned(),
            charset: None,
            collation: None,
            is_nullable: false,
            origin: Origin::Written,
        });
        let part = |name: &str, direction: &str| (name.to_owned(), Some(direction.to_owned()), None);
        for (case, parts, expected) in [
            ("ascending", vec![part("a", "A"), part("b", "A")], 2),
            ("descending", vec![part("a", "D"), part("b", "D")], 2),
            ("mixed", vec![part("a", "A"), part("b", "D")], 1),
            ("enum", vec![part("a", "A"), part("c", "A"), part("b", "A")], 1),
            ("prefix", vec![("b".to_owned(), Some("A".to_owned()), Some(8)), part("a", "A")], 0),
            ("hash", vec![("a".to_owned(), None, None)], 0),
            ("no key", vec![], 0),
        ] {
            assert_eq!(chunk_key(&parts, &columns).len(), expected, "{case}");
        }
    }
}
