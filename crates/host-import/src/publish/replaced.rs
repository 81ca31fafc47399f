//! Archives the schemas that `--replace` replaces. The tables of each schema move to a schema of their own, in which
//! one more table holds the definitions of the views, routines, triggers and events. Only the operator ever drops that
//! schema.

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{Session, SessionError, literal, quote};
use host_database::swap::digest;
use host_system::Error;
use import::PlannedSchema;
use serde::{Deserialize, Serialize};
use wire::Note;

use crate::staging::contents::{Contents, StoredObject, schemas_with_prefix};
use crate::staging::execute::{qualified, rejection_reason};

const DEFINITIONS_TABLE: &str = "quorate_definitions";
const MAX_NAME_LENGTH: usize = 64;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ReplacedSchema {
    pub name: String,
    /// The archive schema.
    pub kept_in: String,
    pub objects: Vec<StoredObject>,
}

impl ReplacedSchema {
    /// Creates the schema for the old tables, and saves the definitions in it.
    pub fn save(session: &mut Session, id: &str, name: &str, contents: &Contents) -> Result<Self, Error> {
        let schema = Self { name: name.to_owned(), kept_in: archive_name(id, name), objects: contents.objects.clone() };
        save_definitions(session, &schema)?;
        Ok(schema)
    }

    pub fn note(&self) -> Note {
        Note::new("import-publish-kept").with("schema", &self.name).with("kept", &self.kept_in)
    }
}

/// Undoes [`ReplacedSchema::save`] for a publication that has not begun.
pub(super) fn discard(session: &mut Session, id: &str) -> Result<(), Error> {
    for schema in schemas_with_prefix(session, &archive_prefix(id))? {
        if Contents::read_tables(session, &schema)?.tables.iter().all(|table| table == DEFINITIONS_TABLE) {
            session.execute(&format!("DROP DATABASE {}", quote(&schema)))?;
        }
    }
    Ok(())
}

/// The foreign keys from other schemas to the replaced tables. Fails if one would lose its parent table.
pub(super) fn incoming_keys(
    session: &mut Session,
    occupied: &[(&PlannedSchema, Contents)],
) -> Result<Vec<ForeignKey>, Error> {
    if occupied.is_empty() {
        return Ok(vec![]);
    }
    let names: Vec<_> = occupied.iter().map(|(schema, _)| literal(&schema.name)).collect();
    let mut keys = ForeignKey::read(session, &format!("k.referenced_table_schema IN ({})", names.join(", ")))?;
    // The server compares these names without regard to case.
    let find = |name: &str| occupied.iter().find(|(schema, contents)| contents.fold_case(&schema.name) == name);
    keys.retain(|key| find(&key.schema).is_none());
    keys.retain(|key| find(&key.to_schema).is_some_and(|(_, contents)| contents.has_table(&key.to_table)));
    let is_imported = |key: &ForeignKey| {
        find(&key.to_schema).is_some_and(|(schema, contents)| {
            schema.tables.iter().any(|table| contents.fold_case(&table.name) == key.to_table)
        })
    };
    if let Some(key) = keys.iter().find(|key| !is_imported(key)) {
        let note = Note::new("import-publish-referenced").with("table", format!("{}.{}", key.schema, key.table));
        return Err(Error::Noted(note.with("parent", format!("{}.{}", key.to_schema, key.to_table))));
    }
    Ok(keys)
}

fn save_definitions(session: &mut Session, schema: &ReplacedSchema) -> Result<(), Error> {
    let mut rows = Vec::new();
    for (position, object) in schema.objects.iter().enumerate() {
        match definition(session, &schema.name, object) {
            Ok(values) => rows.push(format!("({position}, {values})")),
            Err(error) => {
                let note = Note::new("import-publish-unreadable").with("kind", &object.kind);
                let note = note.with("name", format!("{}.{}", schema.name, object.name));
                return Err(Error::Noted(note.with("error", rejection_reason(error)?)));
            }
        }
    }
    let table = qualified(&schema.kept_in, DEFINITIONS_TABLE);
    session.execute(&format!("CREATE DATABASE {}", quote(&schema.kept_in)))?;
    session.execute(&format!(
        "CREATE TABLE {table} (position INT UNSIGNED NOT NULL PRIMARY KEY, kind VARCHAR(16) NOT NULL, \
         name VARCHAR(64) NOT NULL, definition LONGTEXT NOT NULL, sql_mode TEXT, time_zone TEXT, \
         collation_connection TEXT) ENGINE=InnoDB CHARACTER SET utf8mb4"
    ))?;
    if !rows.is_empty() {
        session.execute(&format!("INSERT INTO {table} VALUES {}", rows.join(", ")))?;
    }
    Ok(())
}

/// The object's SQL values for its row in [`DEFINITIONS_TABLE`].
fn definition(session: &mut Session, schema: &str, object: &StoredObject) -> Result<String, SessionError> {
    let query = format!("SHOW CREATE {} {}", object.kind, qualified(schema, &object.name));
    let create_row = match object.in_dialect(session, |session| session.named_rows(&query)) {
        // The server cannot open a broken view, but still has its text.
        Err(SessionError::Refused(_) | SessionError::NoSuchTable(_)) if object.kind == "VIEW" => session.named_rows(&format!(
            "SELECT CONCAT({}, view_definition) AS `create view`, collation_connection FROM information_schema.views \
             WHERE table_schema = {} AND table_name = {} AND view_definition <> ''",
            literal(&format!("CREATE VIEW {} AS ", quote(&object.name))),
            literal(schema),
            literal(&object.name)
        )),
        create_row => create_row,
    };
    let create_row = create_row?.pop().unwrap_or_default();
    let statement = create_row
        .get(&format!("create {}", object.kind.to_ascii_lowercase()))
        .or_else(|| create_row.get("sql original statement"))
        .ok_or_else(|| SessionError::unexpected("the definition is not valid UTF-8"))?;
    let settings = ["sql_mode", "time_zone", "collation_connection"]
        .map(|name| create_row.get(name).map_or_else(|| "NULL".to_owned(), |value| literal(value)));
    Ok(format!("{}, {}, {}, {}", literal(&object.kind), literal(&object.name), literal(statement), settings.join(", ")))
}

fn archive_prefix(id: &str) -> String {
    format!("quorate_kept_{id}_")
}

/// The archive schema's name. It ends with the original name if that is safe on every server and file system.
fn archive_name(id: &str, schema: &str) -> String {
    let prefix = archive_prefix(id);
    let is_plain = schema.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'));
    if is_plain && prefix.len() + schema.len() <= MAX_NAME_LENGTH { prefix + schema } else { prefix + &digest(schema) }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn an_archive_schema_has_a_valid_unique_name() {
        assert_eq!(archive_name("7", "shop"), "quorate_kept_7_shop");
        let names =
            ["shop", "Shop", "商店", &"a".repeat(63), &"a".repeat(64)].map(|name| archive_name("20270102193000", name));
        assert!(
            names.iter().all(|name| name.len() <= MAX_NAME_LENGTH && name.is_ascii() && *name == name.to_lowercase())
        );
        assert_eq!(names.iter().collect::<BTreeSet<_>>().len(), names.len());
    }
}
