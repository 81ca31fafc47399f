//! The definition of a table, from its `CREATE TABLE` and the statements that complete it.

use wire::Note;

use super::cursor::{Cursor, push_gap, push_token};
use crate::lexer::{self, Kind, Token};

/// The keywords that start a key or constraint, as opposed to a column.
const CONSTRAINT_KEYWORDS: [&str; 11] = [
    "PRIMARY",
    "UNIQUE",
    "KEY",
    "INDEX",
    "FULLTEXT",
    "SPATIAL",
    "VECTOR KEY",
    "CONSTRAINT",
    "FOREIGN",
    "CHECK",
    "PERIOD FOR",
];

const ALTERABLE_OPTIONS: [&str; 3] = ["AUTO_INCREMENT", "COMMENT", "ENGINE"];
const SPATIAL_TYPES: [&str; 5] = ["geometry", "point", "linestring", "polygon", "collection"];

/// How the values of a column are treated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Plain,
    /// The server calculates the value, and would warn about an explicit value.
    Generated,
    /// An `ENUM` without an empty member. The server stores its empty error value with a warning.
    Enum,
}

/// The kind of values in a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ValueKind {
    Text,
    Bytes,
    Date,
    Other,
}

#[derive(Clone, Debug)]
pub(super) struct Column {
    pub name: String,
    /// In lower case, without arguments.
    pub data_type: String,
    pub role: Role,
    pub value_kind: ValueKind,
    pub is_auto_increment: bool,
    pub is_invisible: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Definition {
    /// The text of each column, key and constraint.
    items: Vec<(String, Option<Column>)>,
    options: String,
}

/// The statement without comments, and with the contents of version comments as plain code. Fails if it could do more
/// than define a table.
pub(super) fn sanitize(sql: &str, has_ansi_quotes: bool) -> Result<String, Note> {
    let mut text = String::new();
    for token in lexer::tokens(sql) {
        match token.kind {
            Kind::VersionStart | Kind::VersionEnd | Kind::Comment => push_gap(&mut text),
            _ => push_token(&mut text, &token, has_ansi_quotes),
        }
    }
    let code = lexer::code(&text);
    let is_query = |index: usize| {
        let rest = Cursor(&code[index..]);
        rest.is_at_any(&[";", "SELECT", "LOAD_FILE"])
            || (rest.is_at("VALUES") && !rest.is_at_any(&["VALUES LESS", "VALUES IN"]))
    };
    if (0..code.len()).any(is_query) || code.iter().filter(|token| token.is("TABLE")).count() > 1 {
        return Err(Note::new("import-dump-table-query"));
    }
    Ok(text)
}

impl Definition {
    /// Parses a sanitized `CREATE TABLE`. `rest` is the tokens of `sql` after the table's name.
    pub fn parse(sql: &str, mut rest: Cursor<'_, '_>) -> Option<Self> {
        let open = rest.0.first()?;
        let tokens = rest.0;
        let body = rest.group().filter(|body| !body.is_at("LIKE"))?;
        let close = &tokens[body.0.len() + 1];
        let items =
            item_texts(sql, body, open.end(), close.start).into_iter().map(parse_item).collect::<Option<Vec<_>>>()?;
        let mut definition = Self { items, options: sql[close.end()..].trim().to_owned() };
        if has_binary_charset(rest) {
            let columns = definition.items.iter_mut().filter_map(|(_, column)| column.as_mut());
            columns
                .filter(|column| column.value_kind == ValueKind::Text)
                .for_each(|column| column.value_kind = ValueKind::Bytes);
        }
        (!definition.items.is_empty()).then_some(definition)
    }

    /// Applies a `CREATE INDEX`. `kind` is empty, or a word such as `UNIQUE`, and `rest` follows the table's name.
    pub fn add_index(&mut self, sql: &str, kind: &str, name: &str, mut rest: Cursor<'_, '_>) -> Option<()> {
        let tokens = rest.0;
        rest.group()?;
        // `ALGORITHM` and `LOCK` only affect how the index is built.
        let options = rest.0.iter().take_while(|token| !token.is("ALGORITHM") && !token.is("LOCK")).count();
        let last = &tokens[tokens.len() - rest.0.len() + options - 1];
        let text = format!("{kind} KEY {} {}", lexer::quote(name), &sql[tokens[0].start..last.end()]);
        (rest.list().len() <= 1).then(|| self.items.push((text.trim_start().to_owned(), None)))
    }

    /// Applies the `ALTER TABLE` clauses that phpMyAdmin, mysqlpump and modelling tools write. `None` for any other.
    pub fn alter(&mut self, sql: &str, rest: Cursor<'_, '_>) -> Option<()> {
        for text in item_texts(sql, rest, rest.0.first()?.start, sql.len()) {
            let code = lexer::code(text);
            let mut clause = Cursor(&code);
            if clause.eat("ADD") {
                let added = parse_item(&text[clause.0.first()?.start..]).filter(|(_, column)| column.is_none())?;
                self.items.push(added);
            } else if clause.eat_any(&["MODIFY COLUMN", "MODIFY"]) {
                let changed = parse_item(&text[clause.0.first()?.start..])?;
                let new = changed.1.clone()?;
                let is_same = |old: &Column| old.name == new.name && old.role == new.role;
                *self.items.iter_mut().find(|(_, old)| old.as_ref().is_some_and(is_same))? = changed;
            } else {
                let name = ALTERABLE_OPTIONS.into_iter().find(|name| clause.eat(name))?;
                clause.eat("=");
                let value = clause.token().filter(|value| value.kind != Kind::Symbol && clause.0.is_empty())?;
                self.options = format!("{name}={} {}", value.text, without_option(&self.options, name));
            }
        }
        Some(())
    }

    pub fn columns(&self) -> impl Iterator<Item = &Column> {
        self.items.iter().filter_map(|(_, column)| column.as_ref())
    }

    /// The columns of each unique key that has no expression and no generated column.
    pub fn unique_keys(&self) -> Vec<Vec<String>> {
        let stored = |name: String| {
            let column = self.columns().find(|column| column.name.to_lowercase() == name.to_lowercase())?;
            (column.role != Role::Generated).then(|| column.name.clone())
        };
        let key = |(text, column): &(String, Option<Column>)| {
            let code = lexer::code(text);
            let is_unique = Cursor(&code).has_top_level("PRIMARY") || Cursor(&code).has_top_level("UNIQUE");
            if let Some(column) = column {
                let is_key = is_unique || Cursor(&code).has_top_level("KEY") || column.data_type == "serial";
                return stored(column.name.clone()).filter(|_| is_key).map(|name| vec![name]);
            }
            let open = code.iter().position(|token| token.is("(")).filter(|_| is_unique)?;
            Cursor(&code[open..]).group()?.list().into_iter().map(|mut part| stored(part.name()?)).collect()
        };
        self.items.iter().filter_map(key).collect()
    }

    /// The `AUTO_INCREMENT` option.
    pub fn first_id(&self) -> u64 {
        find_option(&self.options, "AUTO_INCREMENT").and_then(|(_, value)| value.text.parse().ok()).unwrap_or(1)
    }

    pub fn is_system_versioned(&self) -> bool {
        lexer::code(&self.options).iter().any(|token| token.is("VERSIONING"))
    }

    /// Whether a character set or collation of the table or of a column starts with `prefix`.
    pub fn mentions_charset(&self, prefix: &str) -> bool {
        let texts = self.items.iter().map(|(text, _)| text).chain([&self.options]);
        texts.flat_map(|text| lexer::code(text)).any(|token| token.kind == Kind::Word && token.text.starts_with(prefix))
    }

    /// The statement in the format of `SHOW CREATE TABLE`.
    pub fn create_statement(&self, name: &str) -> String {
        let items: Vec<&str> = self.items.iter().map(|(text, _)| text.as_str()).collect();
        let create = format!("CREATE TABLE {} (\n  {}\n) {}", lexer::quote(name), items.join(",\n  "), self.options);
        create.trim_end().to_owned()
    }
}

/// The comma-separated parts of `sql[start..end]`.
fn item_texts<'s>(sql: &'s str, tokens: Cursor<'_, '_>, mut start: usize, end: usize) -> Vec<&'s str> {
    let mut next = 0;
    let text = |part: Cursor<'_, '_>| {
        next += part.0.len() + 1;
        let comma = tokens.0.get(next - 1);
        let text = &sql[start..comma.map_or(end, |comma| comma.start)];
        start = comma.map_or(end, Token::end);
        text.trim()
    };
    tokens.list().into_iter().map(text).collect()
}

fn parse_item(text: &str) -> Option<(String, Option<Column>)> {
    let code = lexer::code(text);
    let mut rest = Cursor(&code);
    if rest.is_at_any(&CONSTRAINT_KEYWORDS) {
        return Some((text.to_owned(), None));
    }
    let (name, data_type) = (rest.name()?, rest.name()?.to_ascii_lowercase());
    let has_empty_member = rest.group().is_some_and(|members| members.0.iter().any(|member| member.text == "''"));
    let role = if rest.has_top_level("AS") {
        Role::Generated
    } else if data_type == "enum" && !has_empty_member {
        Role::Enum
    } else {
        Role::Plain
    };
    let is_type = |suffixes: &[&str]| suffixes.iter().any(|suffix| data_type.ends_with(suffix));
    let content = if is_type(&["blob", "binary", "bit"]) || is_type(&SPATIAL_TYPES) || has_binary_charset(rest) {
        ValueKind::Bytes
    } else if is_type(&["char", "character", "text", "json", "enum", "set"]) {
        ValueKind::Text
    } else if data_type == "date" {
        ValueKind::Date
    } else {
        ValueKind::Other
    };
    let is_auto_increment = rest.has_top_level("AUTO_INCREMENT") || data_type == "serial";
    let column = Column {
        name,
        data_type,
        role,
        value_kind: content,
        is_auto_increment,
        is_invisible: rest.has_top_level("INVISIBLE"),
    };
    Some((text.to_owned(), Some(column)))
}

fn has_binary_charset(options: Cursor<'_, '_>) -> bool {
    let clauses = ["CHARSET binary", "CHARSET = binary", "CHARACTER SET binary", "CHARACTER SET = binary"];
    (0..options.0.len()).any(|index| Cursor(&options.0[index..]).is_at_any(&clauses))
}

/// The name and the value of a table option.
fn find_option<'s>(options: &'s str, name: &str) -> Option<(Token<'s>, Token<'s>)> {
    // A partition has options of the same names.
    let own = lexer::code(options).into_iter().take_while(|token| !token.is("PARTITION"));
    let mut rest = own.skip_while(|token| !token.is(name)).filter(|token| !token.is("="));
    rest.next().zip(rest.next())
}

fn without_option(options: &str, name: &str) -> String {
    match find_option(options, name) {
        Some((name, value)) => [&options[..name.start], options[value.end()..].trim_start()].concat(),
        None => options.to_owned(),
    }
}
