//! Gives `INSERT IGNORE` and `REPLACE` the result that they have on the source.
//!
//! Neither is sent to the target: `IGNORE` also hides invalid values, and both would drop a row whose key equals
//! another only in a converted collation. A repeated key counts only if its bytes are identical, which makes it equal
//! in every collation.

use host_database::mariadb::{Session, SessionError, literal, quote};
use wire::database::import::OnDuplicate;

/// The session variable that counts the skipped or replaced rows. It becomes NULL at the first key that is not
/// identical.
pub(super) const COUNTER: &str = "@repeated_rows";

/// The `ON DUPLICATE KEY UPDATE` clause that emulates `rule`. `None` if the result could differ from the source's.
pub(super) fn clause(
    session: &mut Session,
    schema: &str,
    table: &str,
    rule: &OnDuplicate,
) -> Result<Option<String>, SessionError> {
    let Some(first) = rule.keys.iter().flatten().next() else { return Ok(None) };
    let (schema_literal, table_literal) = (literal(schema), literal(table));
    // REPLACE deletes the earlier row, which cascades to other rows or is refused.
    let references = format!(
        "SELECT 1 FROM information_schema.REFERENTIAL_CONSTRAINTS \
         WHERE UNIQUE_CONSTRAINT_SCHEMA = {schema_literal} AND REFERENCED_TABLE_NAME = {table_literal}"
    );
    if rule.replaces && session.first::<u8>(&references)?.is_some() {
        return Ok(None);
    }
    let columns: Vec<(String, bool)> = session.rows(&format!(
        "SELECT COLUMN_NAME, EXTRA LIKE '%auto_increment%' FROM information_schema.COLUMNS \
         WHERE TABLE_SCHEMA = {schema_literal} AND TABLE_NAME = {table_literal} AND IS_GENERATED = 'NEVER'"
    ))?;
    let old = |column: &str| format!("{}.{}.{}", quote(schema), quote(table), quote(column));
    let new = |column: &str| format!("VALUES({})", old(column));
    let is_identical =
        |column: &String| format!("{0} = {1} AND CAST({0} AS BINARY) = CAST({1} AS BINARY)", old(column), new(column));
    let keys = rule.keys.iter().map(|key| key.iter().map(is_identical).collect::<Vec<_>>().join(" AND "));
    let mut conditions = vec![format!("({})", keys.collect::<Vec<_>>().join(" OR "))];
    // The source may have generated an ID in place of 0.
    conditions.extend(columns.iter().filter(|(_, is_id)| *is_id).map(|(id, _)| format!("{} <> 0", new(id))));
    let count = format!("{COUNTER} := IF({}, {COUNTER} + 1, NULL)", conditions.join(" AND "));
    // This assignment changes nothing. It comes first, so that the count sees the earlier row.
    let mut assignments = vec![format!("{0} = IF({count}, {0}, {0})", old(first))];
    if rule.replaces {
        assignments.extend(columns.iter().map(|(column, _)| format!("{} = {}", old(column), new(column))));
    }
    Ok(Some(format!(" ON DUPLICATE KEY UPDATE {}", assignments.join(", "))))
}
