//! Verifies the restored data: checks every table and counts its rows.

use std::collections::BTreeMap;

use host_database::mariadb::{Session, literal, quote};
use host_system::Error;
use wire::backup::RestoredSchema;
use wire::{Note, code};

/// Schemas that the server generates itself.
const VIRTUAL_SCHEMAS: &str = "('information_schema', 'performance_schema', 'sys')";

pub(super) struct CheckReport {
    pub schemas: Vec<RestoredSchema>,
    pub tables: u64,
}

/// Checks that the restored data has the canary row that was written before the backup.
pub(super) fn require_canary(session: &mut Session, name: &str) -> Result<(), Error> {
    let query = format!("SELECT COUNT(*) FROM quorate.backup_canary WHERE name = {}", literal(name));
    match session.first::<u64>(&query) {
        Ok(Some(1)) => Ok(()),
        _ => Err(Error::Noted(Note::new(code::BACKUP_CANARY_MISSING).with("backup", name))),
    }
}

/// Checks every table, and fails at the first damaged one.
pub(super) fn check(session: &mut Session) -> Result<CheckReport, Error> {
    let tables: Vec<(String, String)> = session.rows(&format!(
        "SELECT table_schema, table_name FROM information_schema.tables \
         WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN {VIRTUAL_SCHEMAS} ORDER BY 1, 2"
    ))?;
    let mut schemas: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
    for (schema, table) in &tables {
        let quoted = format!("{}.{}", quote(schema), quote(table));
        let results: Vec<(String, String, String, String)> = session.rows(&format!("CHECK TABLE {quoted}"))?;
        let damage =
            results.iter().find(|(_, _, kind, text)| kind == "error" || (kind == "status" && text == "Corrupt"));
        if let Some((.., text)) = damage {
            let note = Note::new(code::BACKUP_TABLE_DAMAGED).with("table", format!("{schema}.{table}"));
            return Err(Error::Noted(note.with("error", text)));
        }
        let totals = schemas.entry(schema).or_default();
        totals.0 += 1;
        totals.1 += count_rows(session, &quoted)?;
    }
    let schema = |(name, (tables, rows)): (&str, (u64, u64))| RestoredSchema { name: name.to_owned(), tables, rows };
    Ok(CheckReport { schemas: schemas.into_iter().map(schema).collect(), tables: tables.len() as u64 })
}

fn count_rows(session: &mut Session, quoted: &str) -> Result<u64, Error> {
    Ok(session.first(&format!("SELECT COUNT(*) FROM {quoted}"))?.unwrap_or(0))
}
