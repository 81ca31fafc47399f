//! Converts the definition of one column. The type's stored form never changes, except for JSON.

use std::ops::Range;

use wire::Note;

use super::column_behaviour;
use super::context::Context;
use super::statement::Statement;
use crate::lexer::{Kind, quote};

/// MySQL attributes that MariaDB lacks. Each takes one value.
const STORAGE_ATTRIBUTES: [&str; 4] = ["COLUMN_FORMAT", "STORAGE", "ENGINE_ATTRIBUTE", "SECONDARY_ENGINE_ATTRIBUTE"];
/// MariaDB's JSON functions reject documents that are nested this deeply.
const JSON_DEPTH_LIMIT: u32 = 32;

pub(super) struct Column {
    /// In lower case.
    pub name: String,
    pub is_not_null: bool,
    pub is_generated: bool,
    pub is_auto_increment: bool,
    pub is_primary_key: bool,
    /// MySQL's binary JSON, which MariaDB cannot read from a binary log.
    pub is_binary_json: bool,
}

pub(super) fn convert(
    context: &mut Context<'_>,
    statement: &mut Statement<'_>,
    definition: Range<usize>,
    table: &str,
) -> Column {
    let name = statement.name(definition.start);
    let subject = format!("{table}.{name}");
    let (kind, attributes) = (definition.start + 1, definition.start + 2..definition.end);
    let find = |phrase| statement.find(attributes.clone(), phrase);
    let (not_null, invisible, srid) = (find("NOT NULL"), find("INVISIBLE"), find("SRID"));
    let (null, not_secondary, has_default) = (find("NULL"), find("NOT SECONDARY"), find("DEFAULT").is_some());
    let has_check = find("CHECK").is_some();
    let storage: Vec<usize> = STORAGE_ATTRIBUTES.into_iter().filter_map(find).collect();
    let column = Column {
        name: name.to_lowercase(),
        is_not_null: not_null.is_some(),
        is_generated: find("AS (").is_some(),
        is_auto_increment: find("AUTO_INCREMENT").is_some(),
        is_primary_key: find("PRIMARY KEY").is_some(),
        is_binary_json: statement.is(kind, "json") && context.is_from_mysql(),
    };

    column_behaviour::check_column(context, statement, definition.clone(), &subject);
    if statement.is(kind, "vector") && context.is_from_mysql() {
        context.refuse(Note::new("import-check-vector"), &subject);
    }
    if column.is_binary_json {
        statement.replace(kind, "longtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin");
        if !has_check {
            statement.insert(definition.end, &json_check(&quote(&name)));
        }
        context.report_conversion(Note::new("import-check-json"), &subject);
    }
    if statement.is(kind, "geomcollection") {
        statement.replace(kind, "geometrycollection");
    }
    if column.is_generated {
        if let Some(index) = not_null {
            statement.remove(index..index + 2);
            context.warn(Note::new("import-check-generated-not-null"), &subject);
        } else if let Some(index) = null {
            statement.remove(index..index + 1);
        }
    } else if let Some(index) = invisible.filter(|_| column.is_not_null && !has_default && !column.is_auto_increment) {
        statement.remove(index..index + 1);
        context.warn(Note::new("import-check-invisible-column"), &subject);
    }
    if let Some(index) = srid {
        statement.remove(index..index + 2);
        context.warn(Note::new("import-check-srid"), &subject);
    }
    let storage = storage.into_iter().map(|index| index..statement.value_index(index + 1) + 1);
    for range in storage.chain(not_secondary.map(|index| index..index + 2)).collect::<Vec<_>>() {
        statement.remove(range);
        context.report_conversion(Note::new("import-check-storage-options"), table);
    }
    if suspect_literals(statement, definition).next().is_some() {
        context.warn(Note::new("import-check-lost-characters"), &subject);
    }
    column
}

/// The `CHECK` clause of a JSON column. A top-level `json_valid` makes MariaDB treat the column as JSON. The check
/// skips documents with enough brackets to exceed the depth limit, so that every row that MySQL accepted can be stored
/// and updated.
fn json_check(column: &str) -> String {
    let brackets = format!("length({column}) - length(replace(replace({column},'[',''),'{{',''))");
    format!(" CHECK (json_valid(if({brackets} < {JSON_DEPTH_LIMIT},{column},NULL)))")
}

/// The default value and the `ENUM` or `SET` members in which the server may have printed `?` for another character.
pub(super) fn suspect_literals(statement: &Statement<'_>, definition: Range<usize>) -> impl Iterator<Item = usize> {
    let has_members = statement.is_any(definition.start + 1, &["enum (", "set ("]);
    let members = if has_members { statement.inside(definition.start + 2) } else { 0..0 };
    members.chain(statement.find(definition, "DEFAULT").map(|index| index + 1)).filter(move |&index| {
        statement.is_kind(index, Kind::Text) && statement.text(index).contains(['?', char::REPLACEMENT_CHARACTER])
    })
}
