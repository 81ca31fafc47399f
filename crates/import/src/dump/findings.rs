//! Warnings about what a dump lacks, compared with the server that it was taken from.

use std::collections::BTreeSet;

use wire::Note;
use wire::database::import::{Finding, Severity, TableId};

use super::contents::Structure;
use super::statement::State;

/// The number of tables that a finding names.
const EXAMPLES: usize = 5;

/// `zoneless` are the tables whose `TIMESTAMP` values are in an unstated time zone.
pub(super) fn list(state: &State<'_>, is_complete: bool, zoneless: &BTreeSet<TableId>) -> Vec<Finding> {
    let State { contents, framing, settings } = state;
    let (mut rounded, mut versioned) = (BTreeSet::new(), BTreeSet::new());
    for (id, table) in contents.tables().filter(|(_, table)| table.rows > 0) {
        let Structure::Table(definition) = &table.structure else { continue };
        if definition.columns().any(|column| column.data_type == "float") {
            rounded.insert(id.clone());
        }
        if definition.is_system_versioned() {
            versioned.insert(id);
        }
    }
    let assumed_zone = if settings.is_compact_mysqldump() {
        Note::new("import-dump-assumed-utc")
    } else {
        Note::new("import-dump-no-zone")
    };
    let missing = framing.missing_options();
    let notes = [
        (!is_complete).then(|| Note::new("import-dump-completeness-unknown")),
        (contents.has_accounts && !contents.selection.skip_accounts).then(|| Note::new("import-dump-accounts")),
        (!missing.is_empty()).then(|| Note::new("import-dump-omits-objects").with("options", missing.join(" "))),
        with_tables(Note::new("import-dump-float"), &rounded),
        with_tables(Note::new("import-dump-history"), &versioned),
        with_tables(assumed_zone, zoneless),
    ];
    notes.into_iter().flatten().map(|note| Finding { severity: Severity::Warning, note }).collect()
}

fn with_tables(note: Note, tables: &BTreeSet<TableId>) -> Option<Note> {
    let mut names: Vec<_> = tables.iter().take(EXAMPLES).map(ToString::to_string).collect();
    if tables.len() > EXAMPLES {
        names.push(format!("… (+{})", tables.len() - EXAMPLES));
    }
    (!names.is_empty()).then(|| note.with("tables", names.join(", ")))
}
