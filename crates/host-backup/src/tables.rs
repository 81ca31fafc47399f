//! Prepares single tables of a restored backup for loading into the live database.
//!
//! A table that is loaded next to the live one has its rows, indexes and defaults, for inspection and for copying rows
//! back. Its foreign keys and triggers are omitted: the live table uses their schema-wide names, and a second trigger
//! would fire. A table that replaces the live one is complete, and rows that then refer to missing rows are reported.

use std::collections::BTreeMap;

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{Session, literal, quote};
use host_database::swap;
use host_system::Error;
use wire::Note;
use wire::backup::LoadTable;

use super::prepared::{PreparedLoad, take_sequence_defaults};
use super::schema::{SchemaScope, require_charset};
use super::schema_objects::SchemaObjects;
use super::scratch::ScratchServer;
use super::table_swap::{SchemaChange, TableMove};
use super::{adjust, live_server};

/// The schema of the restored server into which the tables are moved. It may exist in a backup taken during a load.
const COLLECTION_SCHEMA: &str = "quorate_gathered";

fn display_name(schema: &str, table: &str) -> String {
    format!("{schema}.{table}")
}

fn table_type(session: &mut Session, schema: &str, table: &str) -> Result<Option<String>, Error> {
    Ok(session.first(&format!(
        "SELECT table_type FROM information_schema.tables WHERE table_schema = {} AND table_name = {}",
        literal(schema),
        literal(table)
    ))?)
}

/// Whether objects of this type hold rows. A sequence has one row.
fn is_table(kind: &str) -> bool {
    ["BASE TABLE", "SYSTEM VERSIONED", "SEQUENCE"].contains(&kind)
}

/// Every table of a schema, without views.
pub(super) fn names(session: &mut Session, schema: &str) -> Result<Vec<String>, Error> {
    Ok(session.column(&format!(
        "SELECT table_name FROM information_schema.tables WHERE table_schema = {} AND table_type <> 'VIEW'",
        literal(schema)
    ))?)
}

/// Fails if a destination name exists, unless it is a table and `replace` is set.
pub(super) fn require_vacant(session: &mut Session, wanted: &[LoadTable], replace: bool) -> Result<(), Error> {
    for request in wanted {
        let code = match table_type(session, &request.schema, &request.under)? {
            None => continue,
            Some(kind) if replace && is_table(&kind) => continue,
            Some(_) if replace => "backup-load-no-place",
            Some(_) => "backup-load-table-occupied",
        };
        return Err(Error::Noted(Note::new(code).with("table", display_name(&request.schema, &request.under))));
    }
    Ok(())
}

/// A name that is unique among tables from several schemas: the table's own name, if that is free.
pub(super) fn unique_name(table: &str, taken: &[TableMove]) -> String {
    let is_free = |name: &str| !taken.iter().any(|m| m.aside.to_lowercase() == name.to_lowercase());
    let numbered = (1..).map(|n| format!("{n}_{}", table.chars().take(50).collect::<String>()));
    std::iter::once(table.to_owned()).chain(numbered).find(|n| is_free(n)).unwrap_or_default()
}

/// Collects the tables in one schema of the restored server, without their foreign keys and triggers.
pub(super) fn prepare(
    scratch: &ScratchServer,
    server: &mut Session,
    wanted: &[LoadTable],
    replace: bool,
) -> Result<PreparedLoad, Error> {
    // Check all tables before changing any.
    for request in wanted {
        let note = match table_type(server, &request.schema, &request.table)?.as_deref() {
            Some("VIEW") => Note::new("backup-load-view"),
            Some(kind) if is_table(kind) => continue,
            _ => Note::new(wire::code::BACKUP_LOAD_NO_TABLE),
        };
        return Err(Error::Noted(note.with("table", display_name(&request.schema, &request.table))));
    }
    let mut prepared = PreparedLoad { schemas: vec![COLLECTION_SCHEMA.to_owned()], ..PreparedLoad::default() };
    let mut schemas: BTreeMap<&str, Vec<&LoadTable>> = BTreeMap::new();
    for request in wanted {
        schemas.entry(&request.schema).or_default().push(request);
    }
    let socket = scratch.socket();
    for (schema, tables) in &schemas {
        swap::discard_leftovers(server, schema)?;
        // A table keeps its triggers and foreign keys only if it replaces the table of the same name.
        let replacing: Vec<String> =
            tables.iter().filter(|t| replace && t.table == t.under).map(|t| t.table.clone()).collect();
        let after = match replacing.as_slice() {
            [] => SchemaObjects::default(),
            replacing => {
                let scope = SchemaScope { socket: &socket, schema, tables: Some(replacing) };
                prepared.warnings.extend(adjust::drop_broken_triggers(server, &scope)?);
                prepared.warnings.extend(adjust::missing_definers(
                    server,
                    &mut live_server::session()?,
                    schema,
                    Some(replacing),
                )?);
                SchemaObjects::read(server, &scope)?.0
            }
        };
        prepared.deferred_keys.extend(ForeignKey::of_tables(server, schema, &replacing)?);
        prepared.schema_changes.push(SchemaChange {
            schema: (*schema).to_owned(),
            is_new: false,
            charset: Some(require_charset(server, schema)?),
            comment: None,
            tables: Some(tables.iter().map(|t| t.under.clone()).collect()),
            before: SchemaObjects::default(),
            after,
        });
    }
    server.execute("SET SESSION foreign_key_checks = 0")?;
    server.execute(&format!("DROP DATABASE IF EXISTS {COLLECTION_SCHEMA}"))?;
    server.execute(&format!("CREATE DATABASE {COLLECTION_SCHEMA}"))?;
    for (schema, tables) in &schemas {
        let names: Vec<String> = tables.iter().map(|t| t.table.clone()).collect();
        for key in ForeignKey::of_tables(server, schema, &names)? {
            key.drop_from(server)?;
        }
        let (all, _) = SchemaObjects::read(server, &SchemaScope { socket: &socket, schema, tables: Some(&names) })?;
        all.drop_triggers(server, schema)?;
        for request in tables {
            let staging_name = unique_name(&request.under, &prepared.incoming);
            let (from, to) = (quote(&request.table), quote(&staging_name));
            server.execute(&format!("RENAME TABLE {}.{from} TO {COLLECTION_SCHEMA}.{to}", quote(schema)))?;
            prepared.incoming.push(TableMove {
                schema: request.schema.clone(),
                table: request.under.clone(),
                aside: staging_name,
                place: 0,
            });
        }
    }
    prepared.sequence_defaults = take_sequence_defaults(server, COLLECTION_SCHEMA, &prepared.incoming, ("", ""))?;
    Ok(prepared)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_from_several_schemas_get_unique_staging_names() {
        let mut taken = Vec::new();
        for name in ["orders", "Orders", "orders", "1_orders"] {
            let aside = unique_name(name, &taken);
            taken.push(TableMove { schema: "a".into(), table: name.into(), aside, place: 0 });
        }
        let asides: Vec<_> = taken.into_iter().map(|m| m.aside).collect();
        assert_eq!(asides, ["orders", "1_Orders", "2_orders", "1_1_orders"]);
        let long = "表".repeat(64);
        let first = TableMove { schema: "a".into(), table: long.clone(), aside: long.clone(), place: 0 };
        assert!(unique_name(&long, &[first]).chars().count() <= 64);
    }
}
