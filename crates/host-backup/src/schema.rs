//! Selects a schema on the live or the restored server, and reads its attributes.

use host_database::mariadb::{Session, literal};
use host_system::Error;
use wire::Note;

/// A schema on the server at `socket`. If `tables` is set, only the triggers of those tables are in scope.
pub(super) struct SchemaScope<'a> {
    pub socket: &'a str,
    pub schema: &'a str,
    pub tables: Option<&'a [String]>,
}

/// The character set and collation of a schema, if it exists.
pub(super) fn charset_of(server: &mut Session, schema: &str) -> Result<Option<(String, String)>, Error> {
    Ok(server.first(&format!(
        "SELECT default_character_set_name, default_collation_name FROM information_schema.schemata \
         WHERE schema_name = {}",
        literal(schema)
    ))?)
}

/// The character set and collation of a restored schema, which must exist.
pub(super) fn require_charset(server: &mut Session, schema: &str) -> Result<(String, String), Error> {
    charset_of(server, schema)?
        .ok_or_else(|| Error::Noted(Note::new(wire::code::BACKUP_LOAD_NO_SCHEMA).with("schema", schema)))
}

/// The comment of a schema; empty if the schema does not exist.
pub(super) fn comment_of(server: &mut Session, schema: &str) -> Result<String, Error> {
    let query =
        format!("SELECT schema_comment FROM information_schema.schemata WHERE schema_name = {}", literal(schema));
    Ok(server.first(&query)?.unwrap_or_default())
}

/// The clause for `CREATE DATABASE` or `ALTER DATABASE`.
pub(super) fn charset_clause((charset, collation): &(String, String)) -> String {
    format!(" CHARACTER SET {charset} COLLATE {collation}")
}
