//! Interprets every statement other than `INSERT`.

use std::collections::BTreeSet;

use wire::Note;

use super::contents::{Contents, DumpedSchema, DumpedTable, Structure};
use super::cursor::{Cursor, Name};
use super::header_trailer::Framing;
use super::sequence::Sequence;
use super::settings::Settings;
use super::table::{self, Definition};
use super::{object, unsupported};
use crate::lexer::{self, Token};

/// Locks, statistics and the source's replication settings. `EXECUTE` can only follow an ignored `PREPARE`.
const IGNORED_STATEMENTS: [&str; 16] = [
    "LOCK TABLES",
    "LOCK TABLE",
    "UNLOCK TABLES",
    "FLUSH",
    "ANALYZE TABLE",
    "CHANGE MASTER",
    "CHANGE REPLICATION",
    "START SLAVE",
    "START REPLICA",
    "START ALL SLAVES",
    "STOP SLAVE",
    "STOP REPLICA",
    "STOP ALL SLAVES",
    "ALTER INSTANCE",
    "EXECUTE s",
    "DEALLOCATE PREPARE",
];
const ACCOUNT_STATEMENTS: [&str; 11] = [
    "CREATE USER",
    "CREATE OR REPLACE USER",
    "CREATE ROLE",
    "CREATE OR REPLACE ROLE",
    "ALTER USER",
    "DROP USER",
    "DROP ROLE",
    "GRANT",
    "SET PASSWORD",
    "SET DEFAULT ROLE",
    "SET ROLE",
];
const INDEX_STATEMENTS: [&str; 4] =
    ["CREATE INDEX", "CREATE UNIQUE INDEX", "CREATE FULLTEXT INDEX", "CREATE SPATIAL INDEX"];
/// User variables whose statements are ignored. Percona's mysqldump tests for MyRocks, and `mariadb-dump --system`
/// saves the current role.
const DUMP_TOOL_VARIABLES: [&str; 2] = ["rocksdb_", "current_role"];

/// The state built from the statements read so far.
pub(super) struct State<'s> {
    pub settings: Settings,
    pub framing: Framing,
    pub contents: Contents<'s>,
    /// Whether a semicolon seems to have ended a stored program early.
    pub lacks_delimiter: bool,
}

impl State<'_> {
    pub fn apply(&mut self, bytes: &[u8]) -> Result<(), Note> {
        let (sql, is_exact) = self.settings.syntax.charset.decode(bytes);
        let sql = sql.replace("\r\n", "\n");
        let mode = self.settings.sql_mode.clone().unwrap_or_default();
        let code: Vec<_> = lexer::tokens(&sql).in_mode(&mode).filter(Token::is_code).collect();
        let mut rest = Cursor(&code);
        let refusal = || unsupported(code.first().map_or("", |first| &sql[first.start..]));
        // With a custom delimiter, a second statement would otherwise be ignored together with the first.
        if !rest.is_at("CREATE") && code.iter().rev().skip(1).any(|token| token.is(";")) {
            return Err(refusal());
        }
        if code.is_empty() || rest.is_at_any(&IGNORED_STATEMENTS) || is_dump_tool_query(rest) {
            return Ok(());
        }
        if rest.is_at_any(&ACCOUNT_STATEMENTS) {
            self.contents.has_accounts = true;
            return Ok(());
        }
        if !is_exact {
            return Err(self.settings.syntax.encoding_error());
        }
        let outcome = if rest.eat("SET") {
            Ok(self.settings.apply(rest))
        } else if rest.is_at_any(&["START TRANSACTION", "BEGIN", "COMMIT"]) {
            self.framing.is_in_transaction = !rest.is_at("COMMIT");
            Ok((code.len() <= 2).then_some(()))
        } else if rest.eat("USE") {
            self.use_schema(rest)
        } else if rest.eat_any(&["CREATE DATABASE", "CREATE SCHEMA"]) {
            self.create_schema(rest)
        } else if rest.eat_any(&["ALTER DATABASE", "ALTER SCHEMA"]) {
            // mysqldump writes the original schema name here, even if the dump has no other schema names.
            let schema = rest.name().and_then(|name| self.contents.schemas.get_mut(&name));
            Ok(schema.map_or(Some(()), |schema| set_schema_options(schema, rest)))
        } else if rest.is_at_any(&["CREATE TABLE", "CREATE OR REPLACE TABLE", "ALTER TABLE"]) {
            self.define_table(&table::sanitize(&sql, self.settings.syntax.has_ansi_quotes)?)
        } else if rest.is_at_any(&INDEX_STATEMENTS) {
            self.create_index(&table::sanitize(&sql, self.settings.syntax.has_ansi_quotes)?)
        } else if rest.eat("CREATE SEQUENCE") {
            self.create_sequence(rest)
        } else if rest.eat_any(&["DO SETVAL", "SELECT SETVAL"]) {
            self.set_sequence(rest)
        } else if rest.eat("DROP") {
            self.apply_drop(rest)
        } else if rest.eat_any(&["TRUNCATE TABLE", "TRUNCATE"]) {
            self.truncate(rest)
        } else {
            self.create_object(&sql)
        };
        outcome?.ok_or_else(refusal)
    }

    fn use_schema(&mut self, mut rest: Cursor<'_, '_>) -> Outcome {
        let Some(mut name) = rest.name() else { return Ok(None) };
        // The client needs no quotes around a name such as my-app.
        while rest.eat("-") {
            let Some(part) = rest.name() else { return Ok(None) };
            name.extend(["-", &part]);
        }
        if !rest.0.is_empty() {
            return Ok(None);
        }
        self.contents.schema(&name)?;
        self.contents.current_schema = Some(name);
        Ok(Some(()))
    }

    fn create_schema(&mut self, mut rest: Cursor<'_, '_>) -> Outcome {
        rest.eat("IF NOT EXISTS");
        let Some(name) = rest.name() else { return Ok(None) };
        Ok(self.contents.schema(&name)?.map_or(Some(()), |schema| set_schema_options(schema, rest)))
    }

    fn define_table(&mut self, sql: &str) -> Outcome {
        let code = lexer::code(sql);
        let mut rest = Cursor(&code);
        let is_new = rest.eat_any(&["CREATE TABLE IF NOT EXISTS", "CREATE TABLE", "CREATE OR REPLACE TABLE"]);
        rest.eat("ALTER TABLE");
        let Some(name) = rest.qualified_name() else { return Ok(None) };
        if is_new {
            return self.add_table(name, Definition::parse(sql, rest).map(Structure::Table));
        }
        if rest.0.len() == 2 && rest.is_at_any(&["DISABLE KEYS", "ENABLE KEYS"]) {
            return Ok(Some(()));
        }
        Ok(match self.contents.table(name)?.map(|(_, table)| &mut table.structure) {
            Some(Structure::Table(definition)) => definition.alter(sql, rest),
            Some(Structure::Sequence(_)) => None,
            None => Some(()),
        })
    }

    fn create_index(&mut self, sql: &str) -> Outcome {
        let code = lexer::code(sql);
        let kind = code.get(1).filter(|token| !token.is("INDEX")).map_or("", |token| token.text);
        let mut rest = Cursor(&code);
        rest.eat_any(&INDEX_STATEMENTS);
        rest.eat("IF NOT EXISTS");
        let Some(index) = rest.name() else { return Ok(None) };
        // InnoDB has only one type of index.
        rest.eat_any(&["USING BTREE", "USING HASH"]);
        let Some(name) = rest.eat("ON").then(|| rest.qualified_name()).flatten() else { return Ok(None) };
        Ok(match self.contents.table(name)?.map(|(_, table)| &mut table.structure) {
            Some(Structure::Table(definition)) => definition.add_index(sql, kind, &index, rest),
            Some(Structure::Sequence(_)) => None,
            None => Some(()),
        })
    }

    fn create_sequence(&mut self, mut rest: Cursor<'_, '_>) -> Outcome {
        let Some(name) = rest.qualified_name() else { return Ok(None) };
        self.add_table(name, Sequence::parse(rest).map(Structure::Sequence))
    }

    fn add_table(&mut self, name: Name, structure: Option<Structure>) -> Outcome {
        let Some((id, schema)) = self.contents.resolve(name)? else { return Ok(Some(())) };
        let Some(structure) = structure else { return Ok(None) };
        let time_zone = self.settings.effective_time_zone();
        let table =
            DumpedTable { structure, time_zone, insert_triggers: BTreeSet::new(), next_id: 1, rows: 0, bytes: 0 };
        match schema.tables.insert(id.table.clone(), table) {
            Some(_) => Err(redefinition_error(id)),
            None => Ok(Some(())),
        }
    }

    fn set_sequence(&mut self, mut rest: Cursor<'_, '_>) -> Outcome {
        let Some(mut arguments) = rest.group().filter(|_| rest.0.is_empty()) else { return Ok(None) };
        let Some(name) = arguments.qualified_name() else { return Ok(None) };
        Ok(match self.contents.table(name)?.map(|(_, table)| &mut table.structure) {
            Some(Structure::Sequence(sequence)) => sequence.set(arguments),
            Some(Structure::Table(_)) => None,
            None => Some(()),
        })
    }

    fn create_object(&mut self, sql: &str) -> Outcome {
        let Some((schema, object)) = object::parse(sql, &self.settings) else { return Ok(None) };
        self.lacks_delimiter |= self.settings.syntax.delimiter == b";" && object::has_open_block(&object);
        if let Some((_, schema)) = self.contents.resolve(Name { schema, name: object.name.clone() })? {
            schema.add_object(object);
        }
        Ok(Some(()))
    }

    /// Applies a `DROP`. Dumps drop each object before they create it, and drop the placeholder tables of views.
    fn apply_drop(&mut self, mut rest: Cursor<'_, '_>) -> Outcome {
        if rest.eat_any(&["DATABASE", "SCHEMA"]) {
            rest.eat("IF EXISTS");
            let Some(name) = rest.name() else { return Ok(None) };
            let is_defined = self.contents.schemas.get(&name).is_some_and(|schema| !schema.is_empty());
            return if is_defined { Err(redefinition_error(name)) } else { Ok(Some(())) };
        }
        let kind = object::parse_kind(&mut rest);
        if kind.is_none() && !rest.eat_any(&["TABLE", "SEQUENCE"]) {
            return Ok(None);
        }
        rest.eat("IF EXISTS");
        for mut part in rest.list() {
            let Some(name) = part.qualified_name() else { return Ok(None) };
            let Some((id, schema)) = self.contents.resolve(name)? else { continue };
            if let Some(kind) = kind {
                schema.drop_object(kind, &id.table);
            } else if schema.tables.remove(&id.table).is_some_and(|table| table.rows > 0) {
                return Err(redefinition_error(id));
            }
        }
        Ok(Some(()))
    }

    fn truncate(&mut self, mut rest: Cursor<'_, '_>) -> Outcome {
        let Some(name) = rest.qualified_name() else { return Ok(None) };
        match self.contents.table(name)? {
            Some((id, table)) if table.rows > 0 => Err(redefinition_error(id)),
            _ => Ok(Some(())),
        }
    }
}

/// `None` if the statement is not understood.
type Outcome = Result<Option<()>, Note>;

fn redefinition_error(name: impl ToString) -> Note {
    Note::new("import-dump-redefined").with("name", name)
}

fn is_dump_tool_query(statement: Cursor<'_, '_>) -> bool {
    let is_probed = |pair: &[Token<'_>]| {
        pair[0].is("@") && DUMP_TOOL_VARIABLES.iter().any(|variable| pair[1].text.starts_with(variable))
    };
    statement.is_at_any(&["SELECT", "PREPARE", "EXECUTE"]) && statement.0.windows(2).any(is_probed)
}

fn set_schema_options(schema: &mut DumpedSchema, mut rest: Cursor<'_, '_>) -> Option<()> {
    let value = |rest: &mut Cursor<'_, '_>| {
        rest.eat("=");
        rest.name().filter(|name| name.bytes().all(super::syntax::is_word))
    };
    while !rest.0.is_empty() {
        if rest.eat_any(&["CHARACTER SET", "CHARSET"]) {
            (schema.charset, schema.collation) = (Some(value(&mut rest)?), None);
        } else if rest.eat("COLLATE") {
            schema.collation = Some(value(&mut rest)?);
        } else {
            rest.token();
        }
    }
    Some(())
}
