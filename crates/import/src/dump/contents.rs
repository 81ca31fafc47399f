//! The schemas, tables and objects that a dump has defined so far.

use std::collections::{BTreeMap, BTreeSet};

use wire::Note;
use wire::database::import::{Object, ObjectKind, Schema, Table, TableId};

use super::cursor::Name;
use super::sequence::Sequence;
use super::table::Definition;
use super::{Selection, object};
use crate::{is_application_schema, lexer};

/// InnoDB's header and hidden columns.
const ROW_OVERHEAD: u64 = 20;

pub(super) enum Structure {
    Table(Definition),
    Sequence(Sequence),
}

pub(super) struct DumpedTable {
    pub structure: Structure,
    /// The session's time zone when the table was defined.
    pub time_zone: Option<String>,
    /// The names of the table's `INSERT` triggers so far.
    pub insert_triggers: BTreeSet<String>,
    /// Greater than every `AUTO_INCREMENT` value so far.
    pub next_id: u64,
    pub rows: u64,
    pub bytes: u64,
}

#[derive(Default)]
pub(super) struct DumpedSchema {
    pub charset: Option<String>,
    pub collation: Option<String>,
    pub tables: BTreeMap<String, DumpedTable>,
    pub objects: Vec<Object>,
}

impl DumpedSchema {
    pub fn is_empty(&self) -> bool {
        self.tables.is_empty() && self.objects.is_empty()
    }

    pub fn add_object(&mut self, object: Object) {
        self.drop_object(object.kind, &object.name);
        if let Some(name) = object::insert_trigger_table(&object) {
            // A case-insensitive source keeps the table name as it was typed in the trigger.
            let is_exact = self.tables.contains_key(&name);
            let is_match = |other: &String| if is_exact { *other == name } else { other.eq_ignore_ascii_case(&name) };
            if let Some((_, table)) = self.tables.iter_mut().find(|(other, _)| is_match(other)) {
                table.insert_triggers.insert(object.name.clone());
            }
        }
        self.objects.push(object);
    }

    pub fn drop_object(&mut self, kind: ObjectKind, name: &str) {
        self.objects.retain(|object| object.kind != kind || object.name != name);
        if kind == ObjectKind::Trigger {
            for table in self.tables.values_mut() {
                table.insert_triggers.remove(name);
            }
        }
    }
}

pub(super) struct Contents<'s> {
    pub selection: &'s Selection,
    /// Only the selected schemas.
    pub schemas: BTreeMap<String, DumpedSchema>,
    pub skipped: BTreeSet<String>,
    /// The schema of the last `USE`.
    pub current_schema: Option<String>,
    pub has_accounts: bool,
}

impl<'s> Contents<'s> {
    pub fn new(selection: &'s Selection) -> Self {
        Self {
            selection,
            schemas: BTreeMap::new(),
            skipped: BTreeSet::new(),
            current_schema: None,
            has_accounts: false,
        }
    }

    /// Returns the schema, and adds it if it is new. `None` if it is not imported.
    pub fn schema(&mut self, name: &str) -> Result<Option<&mut DumpedSchema>, Note> {
        if let Some(default) = &self.selection.default_schema
            && default != name
            && !self.schemas.contains_key(default)
        {
            return Err(Note::new("import-dump-names-schema").with("schema", name));
        }
        let is_selected =
            self.selection.schemas.is_empty() || self.selection.schemas.iter().any(|chosen| chosen == name);
        // Keep an explicitly selected system schema, so that the import check refuses it.
        let is_explicit = !self.selection.schemas.is_empty() || self.selection.default_schema.as_deref() == Some(name);
        if is_selected && (is_explicit || is_application_schema(name)) {
            return Ok(Some(self.schemas.entry(name.to_owned()).or_default()));
        }
        self.has_accounts |= name == "mysql";
        self.skipped.insert(name.to_owned());
        Ok(None)
    }

    /// Qualifies a name with the current schema. `None` if its schema is not imported.
    pub fn resolve(&mut self, name: Name) -> Result<Option<(TableId, &mut DumpedSchema)>, Note> {
        let schema =
            name.schema.or_else(|| self.current_schema.clone()).or_else(|| self.selection.default_schema.clone());
        let id = TableId { schema: schema.ok_or_else(|| Note::new("import-dump-no-schema"))?, table: name.name };
        Ok(self.schema(&id.schema)?.map(|schema| (id, schema)))
    }

    /// A table that must have been defined. `None` if its schema is not imported.
    pub fn table(&mut self, name: Name) -> Result<Option<(TableId, &mut DumpedTable)>, Note> {
        let Some((id, schema)) = self.resolve(name)? else { return Ok(None) };
        match schema.tables.get_mut(&id.table) {
            Some(table) => Ok(Some((id, table))),
            None => Err(Note::new("import-dump-no-table").with("table", id)),
        }
    }

    pub fn record_rows(&mut self, id: &TableId, rows: u64, bytes: usize, next_id: u64) {
        if let Some(table) = self.schemas.get_mut(&id.schema).and_then(|schema| schema.tables.get_mut(&id.table)) {
            table.next_id = next_id;
            table.rows += rows;
            table.bytes += bytes as u64;
        }
    }

    pub fn tables(&self) -> impl Iterator<Item = (TableId, &DumpedTable)> {
        self.schemas.iter().flat_map(|(schema, dumped)| {
            let tables = dumped.tables.iter();
            tables.map(move |(name, table)| (TableId { schema: schema.clone(), table: name.clone() }, table))
        })
    }

    /// The schemas for the catalog. `original` is the default schema's name on the source; column defaults that qualify
    /// a sequence with it get the new name.
    pub fn catalog_schemas(&self, original: Option<&str>) -> Vec<Schema> {
        let schema = |(name, dumped): (&String, &DumpedSchema)| {
            let is_renamed = self.selection.default_schema.as_ref() == Some(name);
            let rename = |qualifier: &str| (is_renamed && original == Some(qualifier)).then(|| name.clone());
            let table = |(name, table): (&String, &DumpedTable)| Table {
                name: name.clone(),
                create: match &table.structure {
                    Structure::Table(definition) => lexer::rename_schemas(&definition.create_statement(name), rename),
                    Structure::Sequence(sequence) => sequence.create_statement(name),
                },
                time_zone: table.time_zone.clone(),
                data_bytes: table.bytes + table.rows * ROW_OVERHEAD,
                index_bytes: 0,
            };
            Schema {
                name: name.clone(),
                charset: dumped.charset.clone(),
                collation: dumped.collation.clone(),
                tables: dumped.tables.iter().map(table).collect(),
                objects: dumped.objects.clone(),
            }
        };
        self.schemas.iter().map(schema).collect()
    }
}
