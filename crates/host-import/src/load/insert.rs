//! Inserts one batch, and proves that the server has stored its values unchanged.

use host_database::mariadb::{Session, Trouble, literal, quote};
use host_system::Error;
use wire::Note;
use wire::database::import::{Batch, InsertHead};
use wire::text::printable;

/// The transaction was rolled back, and can be repeated.
const DEADLOCK: &str = "1213 ";
const ATTEMPTS: u32 = 10;
const DATA_TRUNCATED: u16 = 1265;

/// `table` is the quoted name of the staged table.
pub(super) fn run(session: &mut Session, table: &str, batch: Batch) -> Result<(), Error> {
    let Batch { head, line, empty_enums, values, .. } = batch;
    let failure = |note: Note, error: &str| {
        Error::Noted(note.with("table", &head.table).with("line", line).with("error", printable(error)))
    };
    let rejected = |trouble: Trouble| match trouble {
        Trouble::Refused(error) => failure(Note::new("import-dump-rows-rejected"), &error),
        trouble => trouble.into(),
    };
    let statement = statement(table, &head, values).map_err(|error| rejected(Trouble::Refused(error.to_string())))?;
    let time_zone = head.time_zone.as_deref().map_or_else(|| "DEFAULT".to_owned(), literal);
    session.change(&format!("SET SESSION time_zone = {time_zone}")).map_err(rejected)?;
    execute(session, &statement).map_err(rejected)?;
    // A strict mode would reject legitimate values. The count in the server's reply stops at 65535.
    let warnings: u64 = match session.connection().warnings() {
        0 => 0,
        _ => session.first("SELECT @@warning_count")?.unwrap_or(u64::MAX),
    };
    if warnings <= empty_enums {
        return Ok(());
    }
    let warnings: Vec<(String, u16, Vec<u8>)> = session.rows("SHOW WARNINGS")?;
    let warnings: Vec<_> =
        warnings.iter().map(|(_, code, text)| (*code, String::from_utf8_lossy(text).into_owned())).collect();
    Err(failure(Note::new("import-dump-rows-altered"), most_relevant(&warnings, &head.enum_columns)))
}

fn statement(table: &str, head: &InsertHead, mut values: Vec<u8>) -> Result<String, std::str::Utf8Error> {
    let columns: Vec<_> = head.columns.iter().map(|column| quote(column)).collect();
    values.splice(..0, format!("INSERT INTO {table} ({}) VALUES ", columns.join(",")).into_bytes());
    String::from_utf8(values).map_err(|error| error.utf8_error())
}

fn execute(session: &mut Session, statement: &str) -> Result<(), Trouble> {
    for _ in 1..ATTEMPTS {
        match session.change(statement) {
            Err(Trouble::Refused(error)) if error.starts_with(DEADLOCK) => {}
            outcome => return outcome.map(drop),
        }
    }
    session.change(statement).map(drop)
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
    fn the_head_is_rebuilt_from_quoted_names() {
        let head = InsertHead { columns: vec!["a`) SELECT 1; --".into(), "b".into()], ..InsertHead::default() };
        let built = statement("`staged`.`t`", &head, b"(1,2)".to_vec()).unwrap();
        assert_eq!(built, "INSERT INTO `staged`.`t` (`a``) SELECT 1; --`,`b`) VALUES (1,2)");
    }

    #[test]
    fn an_empty_enum_does_not_hide_the_warning_that_matters() {
        let truncated = |column: &str| (DATA_TRUNCATED, format!("Data truncated for column '{column}' at row 1"));
        let (warnings, enums) = ([truncated("state"), truncated("name")], ["state".to_owned()]);
        assert_eq!(most_relevant(&warnings, &enums), warnings[1].1);
        assert_eq!(most_relevant(&warnings[..1], &enums), warnings[0].1);
    }
}
