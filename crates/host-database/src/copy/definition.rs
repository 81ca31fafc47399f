//! Matches a source table with its staged copy: which columns are copied and compared, and how large a chunk is.

use super::error::{CopyError, TableError};
use super::workers::Worker;
use super::{Policy, TablePair};
use crate::mariadb::checksum::Table;
use crate::mariadb::columns::{Column, Origin};
use crate::mariadb::zone_dependent::ZoneDependentTable;
use crate::mariadb::{Session, SessionError};

/// Larger transactions delay all commits in Galera and with a synchronous replica. A larger row gets its own
/// transaction.
pub(super) const TRANSACTION_BYTES: usize = 4 << 20;
/// Limits an import's cutover time, because one changed row causes its whole chunk to be copied.
const MAX_CHUNK_ROWS: u64 = 10_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Table,
    /// Has one row, which an insert overwrites.
    Sequence,
    /// A system-versioned table, whose history is copied too.
    Versioned,
}

/// A source table and its copy, with the same compared columns and key columns.
pub(super) struct Definition {
    pub source: Table,
    pub target: Table,
    pub kind: Kind,
    /// The columns that the target does not compute.
    pub copied: Vec<Column>,
    /// Stored generated columns that may differ. They are not among the compared columns.
    pub tolerated: Vec<Column>,
    pub zoned: Option<ZoneDependentTable>,
    /// The estimated average size of a row.
    pub row_bytes: u64,
}

impl Definition {
    pub fn read(worker: &mut Worker<'_>, pair: &TablePair) -> Result<Self, CopyError> {
        let id = &pair.id;
        let (source, kind, source_bytes) = describe(worker.source, &id.schema, &id.table).map_err(CopyError::source)?;
        let (target, _, target_bytes) = describe(&mut worker.target, &pair.staging_schema, &id.table)
            .map_err(|error| CopyError::target(id, error))?;
        let mut definition = Self::new(source, target, kind, source_bytes.max(target_bytes), worker.is_mysql)
            .map_err(|fault| CopyError::Table(id.clone(), fault))?;
        let zoned = ZoneDependentTable::read(&mut worker.target, &pair.staging_schema, &id.table);
        if let Some(zoned) = zoned.map_err(|error| CopyError::target(id, error))? {
            definition.adapt_to_time_zone(zoned);
        }
        if worker.shared.policy == Policy::Tolerant {
            definition.tolerated = definition.exclude(|column| column.origin == Origin::Stored);
        }
        Ok(definition)
    }

    fn adapt_to_time_zone(&mut self, zoned: ZoneDependentTable) {
        // Rows are deleted in the server's zone, in which a TIMESTAMP literal can be ambiguous.
        if let Some(position) = self.target.key.iter().position(|column| column.data_type == "timestamp") {
            self.source.key.truncate(position);
            self.target.key.truncate(position);
        }
        // Comparisons run in UTC, so a zone-dependent virtual column's value would depend on whether the server reads
        // it from an index.
        self.exclude(|column| column.origin == Origin::Virtual && zoned.is_zone_dependent(&column.name));
        self.zoned = Some(zoned);
    }

    /// Stops comparing these columns, and returns them.
    fn exclude(&mut self, is_excluded: impl Fn(&Column) -> bool) -> Vec<Column> {
        let (excluded, compared): (Vec<_>, Vec<_>) = self.source.columns.iter().cloned().partition(is_excluded);
        if compared.is_empty() {
            return Vec::new();
        }
        self.target.columns.clone_from(&compared);
        self.source.columns = compared;
        excluded
    }

    fn new(
        mut source: Table,
        mut target: Table,
        kind: Kind,
        row_bytes: u64,
        is_mysql: bool,
    ) -> Result<Self, TableError> {
        if source.columns.iter().any(|column| column.origin == Origin::RowEnd && column.is_integer()) {
            return Err(TableError::TransactionHistory);
        }
        // Bytes are copied unchanged, so another character set would change their meaning. MySQL's JSON type has no
        // character set.
        let counterpart = |column: &Column| {
            let has_charset = |other: &Column| column.charset.is_none() || column.charset == other.charset;
            target
                .columns
                .iter()
                .find(|other| other.name == column.name && has_charset(other))
                .ok_or(TableError::ColumnsDiffer)
        };
        let (mut compared, mut copied) = (Vec::new(), Vec::new());
        for column in &source.columns {
            let origin = counterpart(column)?.origin;
            // Virtual columns are compared only for a MySQL source, because MariaDB allows nondeterministic ones.
            compared.extend((is_mysql || origin != Origin::Virtual).then(|| column.clone()));
            copied.extend((!matches!(origin, Origin::Virtual | Origin::Stored)).then(|| column.clone()));
        }
        if compared.is_empty() {
            return Err(TableError::ColumnsDiffer);
        }
        if kind == Kind::Versioned {
            // History cannot be deleted by key.
            source.key.clear();
        }
        target.key = source.key.iter().map(|column| counterpart(column).cloned()).collect::<Result<_, _>>()?;
        target.columns.clone_from(&compared);
        source.columns = compared;
        Ok(Self { source, target, kind, copied, tolerated: vec![], zoned: None, row_bytes: row_bytes.max(1) })
    }

    pub fn chunk_rows(&self) -> u64 {
        (TRANSACTION_BYTES as u64 / self.row_bytes).clamp(1, MAX_CHUNK_ROWS)
    }

    /// Whether all servers sort the key in the same order.
    pub fn has_integer_key(&self) -> bool {
        self.source.key.iter().all(Column::is_integer)
    }
}

/// Reads a table's columns and key, its kind, and its average row size.
fn describe(session: &mut Session, schema: &str, name: &str) -> Result<(Table, Kind, u64), SessionError> {
    let mut table = Table::describe_all(session, schema, name)?;
    let query = format!("SELECT TABLE_TYPE, AVG_ROW_LENGTH FROM information_schema.TABLES WHERE {}", table.filter);
    let (table_type, row_bytes) = session.first::<(String, Option<u64>)>(&query)?.unwrap_or_default();
    let kind = match table_type.as_str() {
        "SEQUENCE" => Kind::Sequence,
        "SYSTEM VERSIONED" => Kind::Versioned,
        _ => Kind::Table,
    };
    if kind == Kind::Versioned && !table.columns.iter().any(|column| column.origin == Origin::RowEnd) {
        table.columns.extend(Column::implicit_period());
    }
    Ok((table, kind, row_bytes.unwrap_or(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn column(name: &str, data_type: &str, charset: Option<&str>, origin: Origin) -> Column {
        let (name, data_type, charset) = (name.to_owned(), data_type.to_owned(), charset.map(str::to_owned));
        Column { name, data_type, charset, collation: None, is_nullable: true, origin }
    }

    fn define(source: &[Column], target: &[Column], is_mysql: bool) -> Result<Definition, TableError> {
        let table = |columns: &[Column]| Table {
            name: "t".into(),
            filter: String::new(),
            columns: columns.into(),
            key: vec![],
        };
        Definition::new(table(source), table(target), Kind::Table, 0, is_mysql)
    }

    #[test]
    fn the_target_decides_which_columns_are_copied_and_compared() {
        let columns = |origins: [Origin; 4]| -> Vec<_> {
            ["a", "b", "c", "d"].into_iter().zip(origins).map(|(name, it)| column(name, "int", None, it)).collect()
        };
        let source = columns([Origin::Written, Origin::Stored, Origin::Virtual, Origin::Virtual]);
        let mut target = columns([Origin::Written, Origin::Stored, Origin::Virtual, Origin::Written]);
        target.reverse();
        let definition = define(&source, &target, false).unwrap();
        let names = |columns: &[Column]| columns.iter().map(|column| column.name.as_str()).collect::<String>();
        assert_eq!(names(&definition.copied), "ad");
        assert_eq!(names(&definition.source.columns), "abd");
        assert_eq!(names(&define(&source, &target, true).unwrap().source.columns), "abcd");
        assert_eq!(definition.source.checksum_query(None, None), definition.target.checksum_query(None, None));
    }

    #[test]
    fn mismatched_columns_and_transaction_id_versioning_are_rejected() {
        let text = |name, charset| vec![column(name, "text", Some(charset), Origin::Written)];
        let by_transaction = || vec![column("e", "bigint", None, Origin::RowEnd)];
        for (source, target, expected) in [
            (vec![column("a", "json", None, Origin::Written)], text("a", "utf8mb4"), None),
            (text("a", "latin1"), text("a", "utf8mb4"), Some(TableError::ColumnsDiffer)),
            (text("a", "latin1"), text("b", "latin1"), Some(TableError::ColumnsDiffer)),
            (vec![], text("a", "latin1"), Some(TableError::ColumnsDiffer)),
            (by_transaction(), by_transaction(), Some(TableError::TransactionHistory)),
        ] {
            assert_eq!(define(&source, &target, false).err(), expected, "{source:?}");
        }
    }
}
