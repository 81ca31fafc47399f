//! Inserts one batch, and verifies that the server has stored its values without a warning.

use host_database::mariadb::zone_dependent::ZoneDependentTable;
use host_database::mariadb::{Session, SessionError, code, literal, quote};
use host_system::Error;
use wire::Note;
use wire::database::import::{Batch, InsertHead};
use wire::text::printable;

use super::duplicates::{self, COUNTER};

const ATTEMPTS: u32 = 10;
const DATA_TRUNCATED: u16 = 1265;

/// Inserts into the staging schema `schema`. Returns the number of duplicate rows that were skipped or replaced.
pub(super) fn run(
    session: &mut Session,
    schema: &str,
    zoned: Option<&ZoneDependentTable>,
    batch: Batch,
) -> Result<u64, Error> {
    let Batch { head, line, empty_enums, values, .. } = batch;
    let table = format!("{}.{}", quote(schema), quote(&head.table.table));
    let failure = |note: Note, error: &str| {
        Error::Noted(note.with("table", &head.table).with("line", line).with("error", printable(error)))
    };
    let rejected = |error: SessionError| match error {
        SessionError::Refused(error) => failure(Note::new("import-dump-rows-rejected"), &error.to_string()),
        error => error.into(),
    };
    let columns: Vec<_> = head.columns.iter().map(|column| quote(column)).collect();
    // A dump that sets no time zone is read in the server's.
    let zoned = zoned.filter(|_| head.time_zone.is_some());
    let buffer = zoned.map(|zoned| zoned.create_buffer(session, &columns)).transpose().map_err(rejected)?;
    if let Some(zoned) = zoned.filter(|_| values.windows(7).any(|window| window.eq_ignore_ascii_case(b"DEFAULT"))) {
        zoned.copy_defaults(session, &columns).map_err(rejected)?;
    }
    let statement = statement(buffer.as_deref().unwrap_or(&table), &head, values)
        .map_err(|error| rejected(SessionError::unexpected(error.to_string())))?;
    let time_zone = head.time_zone.as_deref().map_or_else(|| "DEFAULT".to_owned(), literal);
    session.execute(&format!("SET SESSION time_zone = {time_zone}")).map_err(rejected)?;
    let mut unproven_error = None;
    for mut statement in [statement].into_iter().chain(zoned.map(|zoned| zoned.flush_statement(&columns))) {
        match execute(session, &statement, None) {
            Err(SessionError::Refused(error)) if error.code == code::DUPLICATE_KEY => {
                let Some(rule) = &head.on_duplicate else {
                    return Err(failure(Note::new("import-dump-duplicate-key"), &error.to_string()));
                };
                let unproven = || failure(Note::new("import-dump-duplicate-unproven"), &error.to_string());
                statement += &duplicates::clause(session, schema, &head.table.table, rule)?.ok_or_else(unproven)?;
                match execute(session, &statement, Some(&format!("SET {COUNTER} = 0"))) {
                    Err(SessionError::Refused(error)) if error.code == code::DUPLICATE_KEY => return Err(unproven()),
                    outcome => outcome.map_err(rejected)?,
                }
                unproven_error = Some(unproven());
            }
            outcome => outcome.map_err(rejected)?,
        }
        if let Some(warning) = unexpected_warning(session, empty_enums, &head.enum_columns)? {
            return Err(failure(Note::new("import-dump-rows-altered"), &warning));
        }
    }
    let Some(error) = unproven_error else { return Ok(0) };
    session.first::<Option<u64>>(&format!("SELECT {COUNTER}"))?.flatten().ok_or(error)
}

/// One of the last statement's warnings, if it had more than `expected`. A strict SQL mode would reject valid values.
fn unexpected_warning(
    session: &mut Session,
    expected: u64,
    enum_columns: &[String],
) -> Result<Option<String>, SessionError> {
    // The count in the server's reply stops at 65535.
    let warnings: u64 = match session.connection().warnings() {
        0 => 0,
        _ => session.first("SELECT @@warning_count")?.unwrap_or(u64::MAX),
    };
    if warnings <= expected {
        return Ok(None);
    }
    let warnings: Vec<(String, u16, Vec<u8>)> = session.rows("SHOW WARNINGS")?;
    let warnings: Vec<_> =
        warnings.iter().map(|(_, code, text)| (*code, String::from_utf8_lossy(text).into_owned())).collect();
    Ok(Some(most_relevant(&warnings, enum_columns).to_owned()))
}

fn statement(table: &str, head: &InsertHead, mut values: Vec<u8>) -> Result<String, std::str::Utf8Error> {
    let columns: Vec<_> = head.columns.iter().map(|column| quote(column)).collect();
    values.splice(..0, format!("INSERT INTO {table} ({}) VALUES ", columns.join(",")).into_bytes());
    String::from_utf8(values).map_err(|error| error.utf8_error())
}

/// Retries after a deadlock. `reset` runs before each attempt, because a rollback does not restore variables.
fn execute(session: &mut Session, statement: &str, reset: Option<&str>) -> Result<(), SessionError> {
    let mut attempt = || reset.into_iter().chain([statement]).try_for_each(|sql| session.execute(sql).map(drop));
    for _ in 1..ATTEMPTS {
        match attempt() {
            Err(SessionError::Refused(error)) if error.code == code::DEADLOCK => {}
            outcome => return outcome,
        }
    }
    attempt()
}

/// Prefers a warning that no empty `ENUM` value can have caused.
fn most_relevant<'w>(warnings: &'w [(u16, String)], enum_columns: &[String]) -> &'w str {
    let may_be_harmless = |code: u16, text: &str| {
        code == DATA_TRUNCATED && enum_columns.iter().any(|column| text.contains(&format!("'{column}'")))
    };
    let relevant = warnings.iter().find(|(code, text)| !may_be_harmless(*code, text));
    relevant.or(warnings.first()).map_or("", |(_, text)| text.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn insert_statements_quote_column_names_against_sql_injection() {
        let head = InsertHead { columns: vec!["a`) SELECT 1; --".into(), "b".into()], ..InsertHead::default() };
        let built = statement("`staged`.`t`", &head, b"(1,2)".to_vec()).unwrap();
        assert_eq!(built, "INSERT INTO `staged`.`t` (`a``) SELECT 1; --`,`b`) VALUES (1,2)");
    }

    #[test]
    fn other_warnings_take_precedence_over_empty_enum_warnings() {
        let truncated = |column: &str| (DATA_TRUNCATED, format!("Data truncated for column '{column}' at row 1"));
        let (warnings, enums) = ([truncated("state"), truncated("name")], ["state".to_owned()]);
        assert_eq!(most_relevant(&warnings, &enums), warnings[1].1);
        assert_eq!(most_relevant(&warnings[..1], &enums), warnings[0].1);
    }
}
