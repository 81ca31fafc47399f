//! Reads the source's schemas, tables, views and stored programs.

use host_database::mariadb::{Session, SessionError, quote};
use host_system::Error;
use wire::Note;
use wire::database::import::{Object, ObjectKind, Options, Schema, Table};

use super::{Row, field, query_batch, sql_list};
use crate::source::error;

/// Each query returns `db`, `name` and `kind`. `{}` stands for the selected schemas.
const LIST_QUERIES: [&str; 4] = [
    "SELECT table_schema AS db, table_name AS name, table_type AS kind, data_length, index_length \
     FROM information_schema.TABLES WHERE table_schema IN ({}) ORDER BY CAST(table_name AS BINARY)",
    "SELECT routine_schema AS db, routine_name AS name, routine_type AS kind \
     FROM information_schema.ROUTINES WHERE routine_schema IN ({}) ORDER BY routine_type, routine_name",
    "SELECT trigger_schema AS db, trigger_name AS name, 'TRIGGER' AS kind FROM information_schema.TRIGGERS \
     WHERE trigger_schema IN ({}) ORDER BY event_object_table, event_manipulation, action_timing, action_order",
    "SELECT event_schema AS db, event_name AS name, 'EVENT' AS kind \
     FROM information_schema.EVENTS WHERE event_schema IN ({}) ORDER BY event_name",
];

/// The type name from [`LIST_QUERIES`], the `SHOW CREATE` keyword, the result column with the definition, and the
/// object kind (`None` for tables and sequences).
type Kind = (&'static str, &'static str, &'static str, Option<ObjectKind>);
const KINDS: [Kind; 8] = [
    ("BASE TABLE", "TABLE", "create table", None),
    ("SYSTEM VERSIONED", "TABLE", "create table", None),
    ("SEQUENCE", "SEQUENCE", "create table", None),
    ("VIEW", "VIEW", "create view", Some(ObjectKind::View)),
    ("FUNCTION", "FUNCTION", "create function", Some(ObjectKind::Function)),
    ("PROCEDURE", "PROCEDURE", "create procedure", Some(ObjectKind::Procedure)),
    ("TRIGGER", "TRIGGER", "sql original statement", Some(ObjectKind::Trigger)),
    ("EVENT", "EVENT", "create event", Some(ObjectKind::Event)),
];

/// The selected schemas, without their contents.
pub(super) fn schemas(session: &mut Session, options: &Options) -> Result<Vec<Schema>, SessionError> {
    let mut rows: Vec<(String, String, String)> = session.rows(
        "SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.SCHEMATA",
    )?;
    rows.retain(|(name, ..)| {
        import::is_application_schema(name) && (options.schemas.is_empty() || options.schemas.contains(name))
    });
    rows.sort();
    let schema = |(name, charset, collation)| Schema {
        name,
        charset: Some(charset),
        collation: Some(collation),
        ..Schema::default()
    };
    Ok(rows.into_iter().map(schema).collect())
}

pub(super) fn read_contents(session: &mut Session, schemas: &mut [Schema]) -> Result<(), Error> {
    let names = sql_list(schemas.iter().map(|schema| &schema.name));
    let entries = query_batch(session, &LIST_QUERIES.map(|query| query.replace("{}", &names))).map_err(error)?.concat();
    for schema in schemas {
        // With the schema as the default one, a definition qualifies only the names in other schemas.
        let mut statements = vec![format!("USE {}", quote(&schema.name))];
        let mut requested = Vec::new();
        for entry in entries.iter().filter(|entry| field(entry, "db") == schema.name) {
            let Some(kind) = KINDS.into_iter().find(|kind| kind.0 == field(entry, "kind")) else {
                let note = Note::new("import-check-object-kind").with("kind", field(entry, "kind"));
                return Err(Error::Noted(note.with("name", format!("{}.{}", schema.name, field(entry, "name")))));
            };
            statements.push(format!("SHOW CREATE {} {}", kind.1, quote(field(entry, "name"))));
            requested.push((entry, kind));
        }
        let results = query_batch(session, &statements).map_err(error)?;
        for ((entry, kind), rows) in requested.into_iter().zip(results.into_iter().skip(1)) {
            add(session, schema, entry, kind, rows.into_iter().next().unwrap_or_default())?;
        }
    }
    Ok(())
}

fn add(session: &mut Session, schema: &mut Schema, entry: &Row, kind: Kind, mut create_row: Row) -> Result<(), Error> {
    let (_, _, column, kind) = kind;
    let name = field(entry, "name").to_owned();
    // U+FFFD in a view or stored program may be a corrupted literal, so reject it. For tables, `restore_literals`
    // recovers the original.
    let is_intact = |create: &String| kind.is_none() || !create.contains(char::REPLACEMENT_CHARACTER);
    let Some(create) = create_row.remove(column).filter(|create| !create.is_empty() && is_intact(create)) else {
        return Err(Error::Noted(Note::new("import-check-unreadable").with("name", format!("{}.{name}", schema.name))));
    };
    if let Some(kind) = kind {
        let [sql_mode, time_zone, collation_connection] =
            ["sql_mode", "time_zone", "collation_connection"].map(|setting| create_row.remove(setting));
        schema.objects.push(Object { kind, name, create, sql_mode, time_zone, collation_connection });
    } else {
        let query = |sql: &str| session.first::<Option<String>>(sql).map(Option::flatten);
        let create = import::restore_literals(create, &quote(&name), query).map_err(error)?;
        let size = |column: &str| field(entry, column).parse::<u64>().unwrap_or(0);
        let (data_bytes, index_bytes) = (size("data_length"), size("index_length"));
        schema.tables.push(Table { name, create, time_zone: Some("+00:00".to_owned()), data_bytes, index_bytes });
    }
    Ok(())
}
