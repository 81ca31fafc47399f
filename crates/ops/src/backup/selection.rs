//! Validates the schemas or tables to load from a backup.

use wire::Note;
use wire::backup::{Load, LoadScope, LoadTable};

/// The suffix of a table that is loaded alongside the live one.
const RESTORED_SUFFIX: &str = "_restored";
/// MariaDB's limit for names, in characters.
const MAX_NAME_CHARS: usize = 64;

/// The schemas or tables to load into the live database. The default is none.
#[derive(Clone, Debug, Default)]
pub struct LoadSelection {
    pub schemas: Vec<String>,
    /// Each as `SCHEMA.TABLE`.
    pub tables: Vec<String>,
    /// The name under which a single schema or table is loaded.
    pub new_name: Option<String>,
    /// Overwrite the live schemas or tables, after a full backup.
    pub replace: bool,
}

impl LoadSelection {
    /// Runs the validation with which a restore starts.
    pub fn check(&self) -> Result<(), Note> {
        validate(self).map(drop)
    }
}

pub(super) fn validate(selection: &LoadSelection) -> Result<Option<Load>, Note> {
    let invalid = |code: &str, value: &str| Note::new(code).with("value", value);
    let schema = |name: &str| {
        let system = model::SYSTEM_SCHEMAS.iter().chain([&model::OWN_SCHEMA]).any(|s| s.eq_ignore_ascii_case(name));
        let is_valid = model::is_database_name(name, MAX_NAME_CHARS) && !system;
        if is_valid { Ok(name.to_owned()) } else { Err(invalid("backup-bad-schema", name)) }
    };
    if selection.tables.len().max(selection.schemas.len()) > 1 && selection.new_name.is_some() {
        return Err(Note::new("backup-one-name"));
    }
    let mut schemas: Vec<String> = Vec::new();
    for name in &selection.schemas {
        if !schemas.contains(name) {
            schemas.push(schema(name)?);
        }
    }
    let piece = match schemas.as_slice() {
        [] => None,
        [name] => Some(LoadScope::Schema {
            schema: name.clone(),
            under: schema(selection.new_name.as_ref().unwrap_or(name))?,
        }),
        _ => Some(LoadScope::Schemas(schemas)),
    };
    if let Some(piece) = piece {
        return Ok(Some(Load { piece, replace: selection.replace, accounts: vec![] }));
    }
    let mut tables: Vec<LoadTable> = Vec::new();
    for text in &selection.tables {
        let (schema_name, table) = split_qualified_name(text).ok_or_else(|| invalid("backup-bad-table", text))?;
        let under = match &selection.new_name {
            Some(name) => name.clone(),
            None if selection.replace => table.clone(),
            None => format!("{table}{RESTORED_SUFFIX}"),
        };
        if let Some(name) = [&table, &under].into_iter().find(|n| !model::is_database_name(n, MAX_NAME_CHARS)) {
            return Err(invalid("backup-bad-table", name));
        }
        let entry = LoadTable { schema: schema(&schema_name)?, table, under };
        if !tables.contains(&entry) {
            tables.push(entry);
        }
    }
    let piece = (!tables.is_empty()).then_some(LoadScope::Tables(tables));
    Ok(piece.map(|piece| Load { piece, replace: selection.replace, accounts: vec![] }))
}

/// Splits `schema.table`. As in SQL, a name with dots must be in backticks.
fn split_qualified_name(text: &str) -> Option<(String, String)> {
    let name = |text: &str| -> Option<(String, usize)> {
        let Some(quoted) = text.strip_prefix('`') else {
            let end = text.find('.').unwrap_or(text.len());
            return Some((text[..end].to_owned(), end));
        };
        let mut name = String::new();
        let mut characters = quoted.char_indices().peekable();
        while let Some((at, character)) = characters.next() {
            if character != '`' {
                name.push(character);
            } else if characters.next_if(|(_, next)| *next == '`').is_some() {
                name.push('`');
            } else {
                return Some((name, at + 2));
            }
        }
        None
    };
    let (schema, end) = name(text)?;
    let rest = text.get(end..)?.strip_prefix('.')?;
    let (table, end) = name(rest)?;
    (end == rest.len() && !schema.is_empty() && !table.is_empty()).then_some((schema, table))
}

#[cfg(test)]
mod tests {
    use super::split_qualified_name;

    #[test]
    fn qualified_table_names_are_parsed_with_sql_backtick_quoting() {
        let both = |text| split_qualified_name(text).map(|(schema, table)| format!("{schema}|{table}"));
        for (text, expected) in
            [("a.b", "a|b"), ("web-shop.订单", "web-shop|订单"), ("`a.b`.`c``d`", "a.b|c`d"), ("a.`b.c`", "a|b.c")]
        {
            assert_eq!(both(text).as_deref(), Some(expected));
        }
        for text in ["", "a", "a.", ".b", "a.b.c", "`a.b", "`a`b.c", "`a`"] {
            assert_eq!(both(text), None, "{text}");
        }
    }
}
