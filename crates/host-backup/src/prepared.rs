//! The result of preparing the restored server for loading schemas or tables into the live database.

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{Session, literal, quote};
use host_system::Error;
use wire::Note;

use super::table_swap::{SchemaChange, SequenceDefault, TableMove};

/// The tables to copy from the restored server, and the metadata that the swap needs.
#[derive(Default)]
pub(super) struct PreparedLoad {
    /// The schemas of the restored server whose tables are copied.
    pub schemas: Vec<String>,
    pub incoming: Vec<TableMove>,
    pub schema_changes: Vec<SchemaChange>,
    pub deferred_keys: Vec<ForeignKey>,
    /// Column defaults that are set after the swap.
    pub sequence_defaults: Vec<SequenceDefault>,
    /// Views that cannot be created, because they refer to missing objects.
    pub skipped_views: Vec<String>,
    /// Events that stay disabled, because it is unknown whether they were enabled.
    pub disabled_events: Vec<String>,
    pub warnings: Vec<Note>,
}

/// Removes and returns the column defaults that use a sequence, with the sequence's schema renamed from `old` to `new`.
/// They are set last, because they name the schema, need the sequence to exist, and would access it while rows are
/// loaded, when no other table may be used.
pub(super) fn take_sequence_defaults(
    server: &mut Session,
    from: &str,
    incoming: &[TableMove],
    (old, new): (&str, &str),
) -> Result<Vec<SequenceDefault>, Error> {
    let columns: Vec<(String, String, String)> = server.rows(&format!(
        "SELECT table_name, column_name, column_default FROM information_schema.columns \
         WHERE table_schema = {} AND column_default REGEXP '(next|last|set)val[(]'",
        literal(from)
    ))?;
    let mut taken = Vec::new();
    for (staging_name, column, default) in columns {
        let Some(table_move) = incoming.iter().find(|m| m.aside == staging_name) else { continue };
        let table = format!("{}.{}", quote(from), quote(&staging_name));
        server.execute(&format!("ALTER TABLE {table} ALTER COLUMN {} DROP DEFAULT", quote(&column)))?;
        let default = default.replace(&format!("{}.", quote(old)), &format!("{}.", quote(new)));
        taken.push(SequenceDefault {
            schema: table_move.schema.clone(),
            table: table_move.table.clone(),
            column,
            default,
        });
    }
    Ok(taken)
}
