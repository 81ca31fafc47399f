//! Finds sequences that are behind the columns that they fill.
//!
//! MariaDB does not always log a sequence's advance, for example if the table has a trigger. On another member, or after a
//! replay of the log, the sequence then repeats values.

use super::{Session, SessionError, literal, qualified, quote};

pub struct LaggingSequence {
    /// The quoted name, with its schema.
    pub sequence: String,
    /// The column's furthest value that the sequence would still return.
    last: i64,
}

impl LaggingSequence {
    /// The statement that moves the sequence past the column's values.
    pub fn repair_statement(&self) -> String {
        format!("DO SETVAL({}, {})", self.sequence, self.last)
    }
}

/// The lagging sequences among the defaults of a table. There are none if a sequence cannot be read, as after it was dropped.
pub fn lagging(session: &mut Session, schema: &str, table: &str) -> Result<Vec<LaggingSequence>, SessionError> {
    match find(session, schema, table) {
        Err(SessionError::NoSuchTable(_) | SessionError::Refused(_) | SessionError::Denied(_)) => Ok(Vec::new()),
        found => found,
    }
}

fn find(session: &mut Session, schema: &str, table: &str) -> Result<Vec<LaggingSequence>, SessionError> {
    let defaults: Vec<(String, String)> = session.rows(&format!(
        "SELECT column_name, column_default FROM information_schema.columns WHERE table_schema = {} AND table_name = {} \
         AND data_type LIKE '%int' AND column_default REGEXP '^nextval[(](`[^`]+`)+[.](`[^`]+`)+[)]$'",
        literal(schema),
        literal(table)
    ))?;
    let mut found = Vec::new();
    for (column, default) in defaults {
        let sequence = default["nextval(".len()..default.len() - 1].to_owned();
        let state = "next_not_cached_value, minimum_value, maximum_value, increment < 0";
        let read = |session: &mut Session| -> Result<Option<(i64, i64, i64, bool)>, SessionError> {
            session.first(&format!("SELECT {state} FROM {sequence} WHERE NOT cycle_option"))
        };
        let Some((next, minimum, maximum, descends)) = read(session)? else { continue };
        let (function, from, to) = if descends { ("MIN", minimum, next) } else { ("MAX", next, maximum) };
        let (table, column) = (qualified(schema, table), quote(&column));
        let query = format!("SELECT {function}({column}) FROM {table} WHERE {column} BETWEEN {from} AND {to}");
        let Some(last) = session.first::<Option<i64>>(&query)?.flatten() else { continue };
        // A client may have advanced the sequence meanwhile.
        if read(session)?.is_some_and(|(next, ..)| if descends { next >= last } else { next <= last }) {
            found.push(LaggingSequence { sequence, last });
        }
    }
    Ok(found)
}
