//! Matches a source table with its staged copy: which columns are copied and compared, and how large a chunk is.

use host_database::mariadb::checksum::Table;
use host_database::mariadb::columns::{Column, Origin};
use host_database::mariadb::{Session, Trouble};
use host_system::Error;
use wire::Note;
use wire::database::import::TableId;

use super::Pair;
use super::transfer::TRANSACTION_BYTES;
use super::workers::{Worker, target_error};
use crate::source;

/// One changed row makes the cutover copy a whole chunk.
const MAX_CHUNK_ROWS: u64 = 10_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Table,
    /// Has one row, which a load overwrites.
    Sequence,
    /// Its history is copied too.
    Versioned,
}

/// Both tables have the same compared columns and the same key columns.
pub(super) struct Definition {
    pub source: Table,
    pub target: Table,
    pub kind: Kind,
    /// The columns that the target does not compute.
    pub copied: Vec<Column>,
    /// An estimate.
    pub row_bytes: u64,
}

impl Definition {
    pub fn read(worker: &mut Worker<'_>, pair: &Pair) -> Result<Self, Error> {
        let id = &pair.id;
        let (source, kind, source_bytes) = describe(worker.source, &id.schema, &id.table).map_err(source::error)?;
        let (target, _, target_bytes) = describe(&mut worker.target, &pair.staging_schema, &id.table)
            .map_err(|trouble| target_error(id, trouble))?;
        Self::new(id, source, target, kind, source_bytes.max(target_bytes), worker.is_mysql).map_err(Error::Noted)
    }

    fn new(
        id: &TableId,
        mut source: Table,
        mut target: Table,
        kind: Kind,
        row_bytes: u64,
        is_mysql: bool,
    ) -> Result<Self, Note> {
        let changed = || Note::new("import-rows-definition-changed").with("table", id);
        if source.columns.iter().any(|column| column.origin == Origin::RowEnd && column.is_integer()) {
            return Err(Note::new("import-rows-transaction-history").with("table", id));
        }
        // Bytes are copied unchanged, so another character set would change their meaning. MySQL's JSON has none.
        let counterpart = |column: &Column| {
            let has_charset = |other: &Column| column.charset.is_none() || column.charset == other.charset;
            target.columns.iter().find(|other| other.name == column.name && has_charset(other)).ok_or_else(changed)
        };
        let (mut compared, mut copied) = (Vec::new(), Vec::new());
        for column in &source.columns {
            let origin = counterpart(column)?.origin;
            // The target might compute other values. Only MariaDB allows a virtual column that is not deterministic.
            compared.extend((is_mysql || origin != Origin::Virtual).then(|| column.clone()));
            copied.extend((!matches!(origin, Origin::Virtual | Origin::Stored)).then(|| column.clone()));
        }
        if compared.is_empty() {
            return Err(changed());
        }
        if kind == Kind::Versioned {
            // History cannot be deleted by key.
            source.key.clear();
        }
        target.key = source.key.iter().map(|column| counterpart(column).cloned()).collect::<Result<_, _>>()?;
        target.columns.clone_from(&compared);
        source.columns = compared;
        Ok(Self { source, target, kind, copied, row_bytes: row_bytes.max(1) })
    }

    pub fn chunk_rows(&self) -> u64 {
        (TRANSACTION_BYTES as u64 / self.row_bytes).clamp(1, MAX_CHUNK_ROWS)
    }

    /// Whether all servers sort the key alike.
    pub fn has_integer_key(&self) -> bool {
        self.source.key.iter().all(Column::is_integer)
    }
}

/// Also returns the average size of a row.
fn describe(session: &mut Session, schema: &str, name: &str) -> Result<(Table, Kind, u64), Trouble> {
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

    fn define(source: &[Column], target: &[Column], is_mysql: bool) -> Result<Definition, Note> {
        let table = |columns: &[Column]| Table {
            name: "t".into(),
            filter: String::new(),
            columns: columns.into(),
            key: vec![],
        };
        Definition::new(
            &TableId { schema: "s".into(), table: "t".into() },
            table(source),
            table(target),
            Kind::Table,
            0,
            is_mysql,
        )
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
    fn a_copy_that_would_lose_or_reinterpret_values_is_refused() {
        let text = |name, charset| vec![column(name, "text", Some(charset), Origin::Written)];
        let by_transaction = || vec![column("e", "bigint", None, Origin::RowEnd)];
        let changed = Some("import-rows-definition-changed");
        for (source, target, expected) in [
            (vec![column("a", "json", None, Origin::Written)], text("a", "utf8mb4"), None),
            (text("a", "latin1"), text("a", "utf8mb4"), changed),
            (text("a", "latin1"), text("b", "latin1"), changed),
            (vec![], text("a", "latin1"), changed),
            (by_transaction(), by_transaction(), Some("import-rows-transaction-history")),
        ] {
            assert_eq!(define(&source, &target, false).err().map(|note| note.code).as_deref(), expected, "{source:?}");
        }
    }
}
