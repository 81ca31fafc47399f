//! Converts `CREATE TABLE`. The columns keep their number and order, because the source's row events rely on both.

use std::ops::Range;

use wire::Note;
use wire::database::import::{Table, TableId};

use super::columns::{self, Column};
use super::context::Context;
use super::statement::Statement;
use super::{collations, expressions, introducers};
use crate::PlannedTable;
use crate::lexer::{Kind, quote};

/// Engines that store their own rows. The others only access data that is stored elsewhere.
const CONVERTIBLE_ENGINES: [&str; 8] = ["myisam", "aria", "memory", "heap", "archive", "csv", "tokudb", "rocksdb"];
/// Options that refer to the source's files or plugins.
const STORAGE_OPTIONS: [&str; 10] = [
    "AUTOEXTEND_SIZE",
    "COMPRESSION",
    "DATA DIRECTORY",
    "ENCRYPTION_KEY_ID",
    "ENGINE_ATTRIBUTE",
    "INDEX DIRECTORY",
    "SECONDARY_ENGINE",
    "SECONDARY_ENGINE_ATTRIBUTE",
    "STORAGE",
    "TABLESPACE",
];
/// Options that InnoDB rejects, or interprets differently from the converted engines.
const ENGINE_OPTIONS: [&str; 7] =
    ["CHECKSUM", "DELAY_KEY_WRITE", "KEY_BLOCK_SIZE", "PACK_KEYS", "PAGE_CHECKSUM", "ROW_FORMAT", "TRANSACTIONAL"];
const NON_COLUMN_KEYWORDS: [&str; 11] = [
    "CHECK",
    "CONSTRAINT",
    "FOREIGN",
    "FULLTEXT",
    "INDEX",
    "KEY",
    "PERIOD FOR",
    "PRIMARY",
    "SPATIAL",
    "UNIQUE",
    "VECTOR KEY",
];
/// MariaDB's mark on a temporal column in its old format, whose row events the new format cannot apply.
const OLD_TEMPORAL_FORMAT: &str = "/* mariadb-5.3 */";

struct Converter<'c, 'a, 's> {
    context: &'c mut Context<'a>,
    statement: Statement<'s>,
    id: &'c TableId,
    subject: String,
    planned: PlannedTable,
    columns: Vec<Column>,
    /// The first column of each index.
    indexed: Vec<String>,
    has_row_identity: bool,
    changes_engine: bool,
    is_followable: bool,
}

/// Returns the converted table, and whether its row events can be applied.
pub(super) fn convert(context: &mut Context<'_>, id: &TableId, table: &Table) -> (PlannedTable, bool) {
    let statement = Statement::new(&table.create, "");
    let is_sequence = statement.is_any(0, &["CREATE SEQUENCE", "CREATE OR REPLACE SEQUENCE"]);
    let body = statement.find(statement.all(), "(").map(|open| statement.inside(open));
    let options = body.as_ref().map_or(3, |body| body.end + 1)..statement.all().end;
    let is_sequence = is_sequence || statement.find(options.clone(), "SEQUENCE = 1").is_some();
    let is_versioned = statement.find(options.clone(), "WITH SYSTEM VERSIONING").is_some();
    let mut converter = Converter {
        context,
        statement,
        id,
        subject: id.to_string(),
        planned: PlannedTable { name: table.name.clone(), data_bytes: table.data_bytes, ..PlannedTable::default() },
        columns: Vec::new(),
        indexed: Vec::new(),
        has_row_identity: is_sequence,
        changes_engine: false,
        is_followable: !is_versioned && !table.create.contains(OLD_TEMPORAL_FORMAT),
    };
    converter.convert_engine(options.clone());
    converter.convert_options(options);
    if let Some(body) = body {
        converter.convert_body(body);
    }

    let Converter { context, mut statement, subject, mut planned, changes_engine, is_followable, .. } = converter;
    collations::rewrite(context, &mut statement, &subject, true);
    expressions::rewrite(context, &mut statement, &subject, false);
    introducers::rewrite(context, &mut statement, &subject);
    planned.create = statement.render();
    planned.time_zone.clone_from(&table.time_zone);
    planned.is_transactional = !changes_engine && !is_sequence;
    let is_followable = is_followable && planned.is_transactional;
    (planned, is_followable)
}

impl Converter<'_, '_, '_> {
    /// Converts the table to InnoDB: only InnoDB is crash-safe and replicated by Galera, and a single server can become
    /// a cluster later.
    fn convert_engine(&mut self, options: Range<usize>) {
        for index in options {
            let at = self.statement.value_index(index + 1);
            if !self.statement.is(index, "ENGINE") || self.statement.is(at, "InnoDB") {
                continue;
            }
            let engine = self.statement.name(at);
            if CONVERTIBLE_ENGINES.contains(&engine.to_ascii_lowercase().as_str()) {
                self.statement.replace(at, "InnoDB");
                self.changes_engine = true;
                self.context.report_conversion(Note::new("import-check-engine").with("engine", engine), &self.subject);
            } else if !engine.is_empty() {
                self.context.refuse(Note::new("import-check-foreign-engine").with("engine", engine), &self.subject);
            }
        }
    }

    /// Removes the table and partition options that the target cannot use, and extracts `AUTO_INCREMENT`.
    fn convert_options(&mut self, options: Range<usize>) {
        for index in options {
            let statement = &self.statement;
            // MariaDB quotes the options that an engine defines.
            let is_quoted = statement.is_kind(index, Kind::Identifier) && statement.is(index + 1, "=");
            let is_named = |name: &&str| {
                statement.is(index, name) || (is_quoted && statement.name(index).eq_ignore_ascii_case(name))
            };
            let value = statement.value_index(index + 1 + usize::from(statement.is(index + 1, "DIRECTORY")));
            if statement.is_removed(index) || statement.name(value).is_empty() || statement.is(index - 1, "PARTITION") {
                continue;
            }
            if statement.is(index, "AUTO_INCREMENT") {
                self.planned.auto_increment = statement.text(value).parse().ok();
            } else if ["ENCRYPTION", "ENCRYPTED"].iter().any(is_named) {
                if statement.name(value).starts_with(['Y', 'y']) {
                    self.context.warn(Note::new("import-check-encryption"), &self.subject);
                }
            } else if STORAGE_OPTIONS.iter().any(is_named) && !statement.is(value, "ENGINE") {
                self.context.report_conversion(Note::new("import-check-storage-options"), &self.subject);
            } else if !(statement.is(index, "ROW_FORMAT = FIXED")
                || self.changes_engine && ENGINE_OPTIONS.iter().any(is_named))
            {
                continue;
            }
            self.statement.remove(index..value + 1);
        }
    }

    fn convert_body(&mut self, body: Range<usize>) {
        let elements = self.statement.split(body.clone());
        let (keys, columns): (Vec<_>, Vec<_>) =
            elements.into_iter().partition(|element| self.statement.is_any(element.start, &NON_COLUMN_KEYWORDS));
        for element in columns {
            let column = columns::convert(self.context, &mut self.statement, element, &self.subject);
            self.is_followable &= !column.is_binary_json;
            if column.is_primary_key {
                self.has_row_identity = true;
                self.indexed.push(column.name.clone());
            }
            self.columns.push(column);
        }
        for element in keys {
            self.convert_key(element);
        }
        if !self.has_row_identity {
            self.context.warn(Note::new("import-check-no-primary-key"), &self.subject);
        }
        // MyISAM allows `AUTO_INCREMENT` on a later column of a key. InnoDB needs an index that starts with the column.
        let counter = self.columns.iter().find(|column| column.is_auto_increment && self.changes_engine);
        if let Some(column) = counter.filter(|column| !self.indexed.contains(&column.name)) {
            self.statement.replace(body.end, &format!(", KEY ({}))", quote(&column.name)));
            self.context.warn(Note::new("import-check-grouped-auto-increment"), &self.subject);
        }
    }

    fn convert_key(&mut self, element: Range<usize>) {
        let statement = &self.statement;
        let find = |phrase| statement.find(element.clone(), phrase);
        if let Some(references) = find("REFERENCES") {
            let (first, second) = (statement.name(references + 1), statement.name(references + 3));
            self.planned.parents.push(if statement.is(references + 2, ".") {
                TableId { schema: first, table: second }
            } else {
                TableId { schema: self.id.schema.clone(), table: first }
            });
        } else if find("CHECK").is_some() {
            if find("NOT ENFORCED").is_some() {
                self.remove_element(&element);
                self.context.report_conversion(Note::new("import-check-not-enforced"), &self.subject);
            }
        } else if let Some(open) = find("(").filter(|_| !statement.is(element.start, "PERIOD")) {
            self.convert_index(element, open);
        }
    }

    fn convert_index(&mut self, element: Range<usize>, open: usize) {
        let statement = &self.statement;
        let parts = statement.split(statement.inside(open));
        let primary = statement.find(element.start..open, "PRIMARY KEY");
        let is_unique = statement.find(element.start..open, "UNIQUE").is_some();
        if parts.iter().any(|part| statement.is(part.start, "(")) {
            // The source's row events include a hidden column for each expression.
            self.is_followable = false;
            let subject = format!("{}.{}", self.subject, statement.name(open - 1));
            if is_unique {
                self.context.refuse(Note::new("import-check-unique-functional-index"), &subject);
            } else {
                self.context.warn(Note::new("import-check-functional-index"), &subject);
            }
            self.remove_element(&element);
            return;
        }

        let names: Vec<String> = parts.iter().map(|part| statement.name(part.start).to_lowercase()).collect();
        let columns = || self.columns.iter().filter(|column| names.contains(&column.name));
        let has_generated = columns().any(|column| column.is_generated);
        let is_required = columns().all(|column| column.is_not_null);
        self.has_row_identity |= !has_generated && (primary.is_some() || is_unique && is_required);
        self.indexed.extend(names.first().cloned());
        if let Some(index) = primary.filter(|_| has_generated) {
            self.statement.replace(index, "UNIQUE");
            self.statement.replace(index + 1, "KEY `generated_primary_key`");
            self.context.warn(Note::new("import-check-generated-primary-key"), &self.subject);
        }
        for index in self.statement.top_level(element).collect::<Vec<_>>() {
            self.convert_index_option(index);
        }
    }

    fn convert_index_option(&mut self, index: usize) {
        let statement = &mut self.statement;
        if statement.is(index, "INVISIBLE") {
            statement.replace(index, "IGNORED");
        } else if statement.is(index, "WITH PARSER") {
            let note = Note::new("import-check-fulltext-parser").with("parser", statement.name(index + 2));
            statement.remove(index..index + 3);
            self.context.warn(note, &self.subject);
        } else if statement.is(index, "USING HASH") && (self.changes_engine || self.context.is_from_mysql()) {
            // MariaDB would add a hidden hash column.
            statement.remove(index..index + 2);
        } else if statement.is_any(index, &["ENGINE_ATTRIBUTE", "SECONDARY_ENGINE_ATTRIBUTE"]) {
            statement.remove(index..statement.value_index(index + 1) + 1);
        }
    }

    /// The comma is emptied, not removed, because a column may have inserted text before it.
    fn remove_element(&mut self, element: &Range<usize>) {
        self.statement.replace(element.start - 1, "");
        self.statement.remove(element.clone());
    }
}
