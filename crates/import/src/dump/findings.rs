//! Warnings about what a dump lacks, compared with the server that it was taken from.

use std::collections::BTreeSet;

use wire::Note;
use wire::database::import::{Finding, Severity, TableId};

use super::contents::Structure;
use super::settings::Settings;
use super::statement::State;
use super::table::{Definition, ValueKind};

/// The maximum number of tables that a finding lists.
const MAX_LISTED_TABLES: usize = 5;

/// The tables whose rows were written with possibly lossy settings, or after a trigger.
#[derive(Default)]
pub(super) struct SuspectTables {
    /// Their `TIMESTAMP` values are in an unstated time zone.
    without_time_zone: BTreeSet<TableId>,
    /// Their text was converted to `lossy_charset`.
    converted: BTreeSet<TableId>,
    lossy_charset: String,
    /// Their rows follow an `INSERT` trigger, which would have fired if a server had run the dump.
    pub triggered: BTreeSet<TableId>,
}

impl SuspectTables {
    pub fn record_rows(&mut self, id: &TableId, definition: &Definition, settings: &Settings) {
        if settings.time_zone.is_none() && definition.columns().any(|column| column.data_type == "timestamp") {
            self.without_time_zone.insert(id.clone());
        }
        if let Some((name, wider)) = settings.lossy_charset()
            && !self.converted.contains(id)
            && definition.columns().any(|column| column.value_kind == ValueKind::Text)
            && definition.mentions_charset(wider)
        {
            self.converted.insert(id.clone());
            name.clone_into(&mut self.lossy_charset);
        }
    }
}

pub(super) fn list(state: &State<'_>, is_complete: bool, suspect_tables: &SuspectTables) -> Vec<Finding> {
    let State { contents, framing, settings, .. } = state;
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
        with_tables(Note::new("import-dump-trigger-before-rows"), &suspect_tables.triggered),
        with_tables(assumed_zone, &suspect_tables.without_time_zone),
        with_tables(
            Note::new("import-dump-lossy-charset").with("charset", &suspect_tables.lossy_charset),
            &suspect_tables.converted,
        ),
    ];
    notes.into_iter().flatten().map(|note| Finding { severity: Severity::Warning, note }).collect()
}

fn with_tables(note: Note, tables: &BTreeSet<TableId>) -> Option<Note> {
    let mut names: Vec<_> = tables.iter().take(MAX_LISTED_TABLES).map(ToString::to_string).collect();
    if tables.len() > MAX_LISTED_TABLES {
        names.push(format!("… (+{})", tables.len() - MAX_LISTED_TABLES));
    }
    (!names.is_empty()).then(|| note.with("tables", names.join(", ")))
}
