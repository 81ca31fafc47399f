//! Sets aside what `--replace` replaces. The tables of each schema move to a schema of their own, in which one more table
//! holds the definitions of the views, routines, triggers and events. Only the operator ever drops that schema.

use std::collections::BTreeSet;

use host_database::mariadb::keys::Key;
use host_database::mariadb::{Session, Trouble, literal, quote};
use host_system::Error;
use import::PlannedSchema;
use serde::{Deserialize, Serialize};
use wire::Note;

use crate::staging::contents::{Contents, StoredObject, schemas_with_prefix};
use crate::staging::digest;
use crate::staging::execute::{qualified, rejection, rename_tables};
use crate::staging::state::State;

const DEFINITIONS: &str = "quorate_definitions";
const STATE_KEY: &str = "replaced";
const MAX_NAME: usize = 64;

/// Recorded before the first live change, because afterwards old and new contents cannot be told apart.
#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct Replaced {
    schemas: Vec<ReplacedSchema>,
    /// Foreign keys of tables that stay, into tables that are replaced.
    pub incoming_keys: Vec<Key>,
    /// Nothing old is left in the destinations.
    is_finished: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct ReplacedSchema {
    name: String,
    kept_in: String,
    objects: Vec<StoredObject>,
}

impl ReplacedSchema {
    fn tables_with_triggers(&self) -> BTreeSet<&String> {
        self.objects.iter().filter_map(|object| object.table.as_ref()).collect()
    }
}

/// Saves the definitions without changing anything live, and returns the renames that take the old tables out of service.
pub(super) fn prepare(
    session: &mut Session,
    id: &str,
    occupied: &[(&PlannedSchema, Contents)],
) -> Result<Vec<(String, String)>, Error> {
    discard_preparation(session, id)?;
    let mut replaced = Replaced { incoming_keys: incoming_keys(session, occupied)?, ..Replaced::default() };
    let mut moves = Vec::new();
    for (planned, contents) in occupied {
        let name = &planned.name;
        let schema =
            ReplacedSchema { name: name.clone(), kept_in: kept_name(id, name), objects: contents.objects.clone() };
        save_definitions(session, &schema)?;
        // Dropping their triggers first would let clients write without them, and could not be undone after a crash.
        let with_triggers = schema.tables_with_triggers();
        moves.extend(contents.tables.iter().map(|table| {
            let is_hidden = with_triggers.contains(table);
            let to = if is_hidden { qualified(name, &hidden_name(table)) } else { qualified(&schema.kept_in, table) };
            (qualified(name, table), to)
        }));
        replaced.schemas.push(schema);
    }
    replaced.is_finished = occupied.is_empty();
    replaced.store(session, &State::staged(id))?;
    Ok(moves)
}

/// Undoes [`prepare`] for a publication that has not begun.
pub(crate) fn discard_preparation(session: &mut Session, id: &str) -> Result<(), Error> {
    for schema in schemas_with_prefix(session, &kept_prefix(id))? {
        if Contents::tables_of(session, &schema)?.tables.iter().all(|table| table == DEFINITIONS) {
            session.change(&format!("DROP DATABASE {}", quote(&schema)))?;
        }
    }
    Ok(())
}

impl Replaced {
    /// Removes the rest of the old contents from the destinations, once the publication has begun.
    pub fn finish(session: &mut Session, id: &str) -> Result<Self, Error> {
        let state = State::published(id);
        let stored = state.read(session)?.remove(STATE_KEY).unwrap_or_default();
        let mut replaced: Self = serde_json::from_str(&stored)
            .map_err(|error| Error::Damaged(format!("{} is damaged: {error}", state.name())))?;
        if replaced.is_finished {
            return Ok(replaced);
        }
        let mut moves = Vec::new();
        for schema in &replaced.schemas {
            schema.objects.iter().try_for_each(|object| object.drop_from(session, &schema.name))?;
            let live = Contents::tables_of(session, &schema.name)?;
            for table in schema.tables_with_triggers().into_iter().filter(|table| live.has_table(&hidden_name(table))) {
                moves.push((qualified(&schema.name, &hidden_name(table)), qualified(&schema.kept_in, table)));
            }
        }
        rename_tables(session, &moves)?;
        // A kept row must not stop clients from deleting the live row that it refers to.
        let kept: Vec<_> = replaced.schemas.iter().map(|schema| literal(&schema.kept_in)).collect();
        let outgoing = format!("k.table_schema IN ({0}) AND k.referenced_table_schema NOT IN ({0})", kept.join(", "));
        Key::read(session, &outgoing)?.iter().try_for_each(|key| key.drop_from(session))?;
        replaced.is_finished = true;
        replaced.store(session, &state)?;
        Ok(replaced)
    }

    pub fn notes(&self) -> Vec<Note> {
        let note = |schema: &ReplacedSchema| {
            Note::new("import-publish-kept").with("schema", &schema.name).with("kept", &schema.kept_in)
        };
        self.schemas.iter().map(note).collect()
    }

    fn store(&self, session: &mut Session, state: &State) -> Result<(), Error> {
        let text = serde_json::to_string(self).map_err(|error| Error::Damaged(error.to_string()))?;
        Ok(state.write(session, [(STATE_KEY.to_owned(), text)])?)
    }
}

/// Fails if one of the keys would be left without its table.
fn incoming_keys(session: &mut Session, occupied: &[(&PlannedSchema, Contents)]) -> Result<Vec<Key>, Error> {
    if occupied.is_empty() {
        return Ok(vec![]);
    }
    let names: Vec<_> = occupied.iter().map(|(schema, _)| literal(&schema.name)).collect();
    let mut keys = Key::read(session, &format!("k.referenced_table_schema IN ({})", names.join(", ")))?;
    // The server compares these names without regard to case.
    let find = |name: &str| occupied.iter().find(|(schema, contents)| contents.fold(&schema.name) == name);
    keys.retain(|key| find(&key.schema).is_none());
    keys.retain(|key| find(&key.to_schema).is_some_and(|(_, contents)| contents.has_table(&key.to_table)));
    let is_imported = |key: &Key| {
        find(&key.to_schema).is_some_and(|(schema, contents)| {
            schema.tables.iter().any(|table| contents.fold(&table.name) == key.to_table)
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
            Err(trouble) => {
                let note = Note::new("import-publish-unreadable").with("kind", &object.kind);
                let note = note.with("name", format!("{}.{}", schema.name, object.name));
                return Err(Error::Noted(note.with("error", rejection(trouble)?)));
            }
        }
    }
    let table = qualified(&schema.kept_in, DEFINITIONS);
    session.change(&format!("CREATE DATABASE {}", quote(&schema.kept_in)))?;
    session.change(&format!(
        "CREATE TABLE {table} (position INT UNSIGNED NOT NULL PRIMARY KEY, kind VARCHAR(16) NOT NULL, \
         name VARCHAR(64) NOT NULL, definition LONGTEXT NOT NULL, sql_mode TEXT, time_zone TEXT, \
         collation_connection TEXT) ENGINE=InnoDB CHARACTER SET utf8mb4"
    ))?;
    if !rows.is_empty() {
        session.change(&format!("INSERT INTO {table} VALUES {}", rows.join(", ")))?;
    }
    Ok(())
}

/// The object's values for the table of definitions.
fn definition(session: &mut Session, schema: &str, object: &StoredObject) -> Result<String, Trouble> {
    let query = format!("SHOW CREATE {} {}", object.kind, qualified(schema, &object.name));
    let shown = object.in_dialect(session, |session| session.named(&query))?.pop().unwrap_or_default();
    let statement = shown
        .get(&format!("create {}", object.kind.to_ascii_lowercase()))
        .or_else(|| shown.get("sql original statement"))
        .ok_or_else(|| Trouble::Refused("the definition is not valid UTF-8".to_owned()))?;
    let settings = ["sql_mode", "time_zone", "collation_connection"]
        .map(|name| shown.get(name).map_or_else(|| "NULL".to_owned(), |value| literal(value)));
    Ok(format!("{}, {}, {}, {}", literal(&object.kind), literal(&object.name), literal(statement), settings.join(", ")))
}

fn kept_prefix(id: &str) -> String {
    format!("quorate_kept_{id}_")
}

/// Ends with the schema's own name if that is safe on every server and file system.
fn kept_name(id: &str, schema: &str) -> String {
    let prefix = kept_prefix(id);
    let is_plain = schema.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'));
    if is_plain && prefix.len() + schema.len() <= MAX_NAME { prefix + schema } else { prefix + &digest(schema) }
}

/// The name that an old table has while its triggers are dropped.
fn hidden_name(table: &str) -> String {
    format!("quorate_old_{}", digest(table))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kept_schema_has_a_valid_name_of_its_own() {
        assert_eq!(kept_name("7", "shop"), "quorate_kept_7_shop");
        let names =
            ["shop", "Shop", "商店", &"a".repeat(63), &"a".repeat(64)].map(|name| kept_name("20270102193000", name));
        assert!(names.iter().all(|name| name.len() <= MAX_NAME && name.is_ascii() && *name == name.to_lowercase()));
        assert_eq!(names.iter().collect::<BTreeSet<_>>().len(), names.len());
    }
}
