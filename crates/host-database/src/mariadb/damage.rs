//! Finds damage that a comparison of rows cannot see: earlier releases loaded tables in UTC, regardless of the server's
//! time zone.

use wire::Note;
use wire::database::replication::TableComparison;

use super::zone_dependent::ZoneDependentTable;
use super::{Session, SessionError, checksum, code, literal, quote, sequences};

/// Checks all application tables of a server that has no replicas.
pub fn inspect(is_cancelled: &dyn Fn() -> bool) -> TableComparison {
    let mut result = TableComparison::default();
    result.error = inspect_tables(is_cancelled, &mut result).err().map(|error| error.note());
    result
}

fn inspect_tables(is_cancelled: &dyn Fn() -> bool, result: &mut TableComparison) -> Result<(), SessionError> {
    let mut session = Session::open(checksum::TIMEOUT)?;
    checksum::prepare(&mut session)?;
    let tables: Vec<(String, String, u8)> = session.rows(&checksum::list_tables("0", "'InnoDB', 'Aria', 'MyISAM'"))?;
    for (schema, table, _) in tables.into_iter().take_while(|_| !is_cancelled()) {
        match check_generated(&mut session, &schema, &table, result) {
            Ok(()) => result.identical += 1,
            Err(SessionError::Refused(_) | SessionError::NoSuchTable(_)) => {
                result.skipped.push(format!("{schema}.{table}"))
            }
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Checks the generated columns on one server, which reads the whole table if they depend on the time zone. The session's zone
/// must be UTC.
pub fn check_generated(
    session: &mut Session,
    schema: &str,
    table: &str,
    result: &mut TableComparison,
) -> Result<(), SessionError> {
    let Some(zoned) = ZoneDependentTable::read(session, schema, table)? else { return Ok(()) };
    let name = format!("{}.{}", quote(schema), quote(table));
    let report = |notes: &mut Vec<Note>, note: Note, names: &[String]| {
        let note = note.with("table", &name).with("names", names.join(", "));
        if !names.is_empty() && !notes.contains(&note) {
            notes.push(note);
        }
    };
    match zoned.inconsistent_indexes(session).and_then(|indexes| Ok((indexes, zoned.columns_from_other_zone(session)?)))
    {
        Ok((indexes, columns)) => {
            report(&mut result.damaged, Note::new("db-verify-index-zone"), &indexes);
            // Only a warning, because clients whose sessions use another zone cause this too.
            report(&mut result.warnings, Note::new("db-verify-stored-zone"), &columns);
        }
        Err(SessionError::Refused(why)) if why.code == code::STATEMENT_TIMEOUT => {
            result.warnings.push(Note::new("db-verify-zone-too-large").with("table", &name));
        }
        Err(error) => return Err(error),
    }
    Ok(())
}

/// Warns about sequences that lag behind their columns. That is not an error, because an application can also insert
/// such values on purpose.
pub(crate) fn check_sequences(
    session: &mut Session,
    schema: &str,
    table: &str,
    result: &mut TableComparison,
) -> Result<(), SessionError> {
    for lagging in sequences::lagging(session, schema, table)? {
        let note = Note::new("db-verify-sequence").with("table", format!("{}.{}", quote(schema), quote(table)));
        result.warnings.push(note.with("sequence", &lagging.sequence).with("sql", lagging.repair_statement()));
    }
    Ok(())
}

/// Compares the constant defaults of TIMESTAMP columns between servers. Different versions print other parts of a
/// definition differently. A difference does not take a server out of service, because the majority may have the wrong
/// default.
pub(crate) fn compare_defaults<'s>(
    sessions: impl IntoIterator<Item = &'s mut Session>,
    schema: &str,
    table: &str,
    result: &mut TableComparison,
) -> Result<(), SessionError> {
    let query = format!(
        "SELECT COLUMN_NAME, COLUMN_DEFAULT FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = {} AND TABLE_NAME = {} \
         AND DATA_TYPE = 'timestamp' AND COLUMN_DEFAULT LIKE '''%'",
        literal(schema),
        literal(table)
    );
    let mut sessions = sessions.into_iter();
    let Some(first) = sessions.next() else { return Ok(()) };
    let mut first_defaults: Vec<(String, String)> = first.rows(&query)?;
    for session in sessions {
        if first_defaults.is_empty() {
            break;
        }
        for (column, other) in session.rows::<(String, String)>(&query)? {
            let Some(index) = first_defaults.iter().position(|(name, value)| *name == column && *value != other) else {
                continue;
            };
            let note = Note::new("db-verify-default").with("table", format!("{}.{}", quote(schema), quote(table)));
            result.damaged.push(
                note.with("column", quote(&column)).with("own", first_defaults.remove(index).1).with("other", other),
            );
        }
    }
    Ok(())
}
