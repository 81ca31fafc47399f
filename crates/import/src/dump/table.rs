//! The definition of a table, from its `CREATE TABLE` and the `ALTER TABLE` statements that complete it.

use wire::Note;

use super::cursor::{Cursor, push_gap, push_token};
use super::unsupported;
use super::values::Role;
use crate::lexer::{self, Kind, Token};

/// The first words of the items of a definition that are not columns.
const CONSTRAINTS: [&str; 11] = [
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

#[derive(Clone, Debug)]
pub(super) struct Column {
    pub name: String,
    /// In lower case, without arguments.
    pub data_type: String,
    pub role: Role,
    pub is_invisible: bool,
}

impl Column {
    pub fn is_text(&self) -> bool {
        ["char", "text", "json"].iter().any(|suffix| self.data_type.ends_with(suffix))
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Definition {
    /// The text of each column, key and constraint.
    items: Vec<(String, Option<Column>)>,
    options: String,
}

/// The statement without comments, and without the version comments that start before its first parenthesis. Fails if it
/// could do more than define a table.
pub(super) fn sanitize(sql: &str, has_ansi_quotes: bool) -> Result<String, Note> {
    let mut text = String::new();
    let (mut is_in_body, mut is_in_version) = (false, false);
    for token in lexer::tokens(sql) {
        is_in_body |= token.is("(");
        // A server that skips a version comment knows no strings in it, and would end it elsewhere.
        if is_in_version && token.kind != Kind::VersionEnd && (token.text.contains("*/") || token.text.contains("/*")) {
            return Err(unsupported(sql));
        }
        match token.kind {
            Kind::VersionStart if is_in_body => {
                is_in_version = true;
                text.push_str(token.text);
            }
            Kind::VersionEnd if is_in_version => {
                is_in_version = false;
                text.push_str(token.text);
            }
            Kind::VersionStart | Kind::VersionEnd | Kind::Comment => push_gap(&mut text),
            _ => push_token(&mut text, &token, has_ansi_quotes),
        }
    }
    let code = lexer::code(&text);
    let is_query = |index: usize| {
        let rest = Cursor(&code[index..]);
        rest.sees_any(&[";", "SELECT", "LOAD_FILE"])
            || (rest.sees("VALUES") && !rest.sees_any(&["VALUES LESS", "VALUES IN"]))
    };
    if is_in_version || (0..code.len()).any(is_query) || code.iter().filter(|token| token.is("TABLE")).count() > 1 {
        return Err(Note::new("import-dump-table-query"));
    }
    Ok(text)
}

impl Definition {
    /// `rest` follows the table's name in the sanitized statement `sql`.
    pub fn parse(sql: &str, mut rest: Cursor<'_, '_>) -> Option<Self> {
        let open = rest.0.first()?;
        let tokens = rest.0;
        let body = rest.group().filter(|body| !body.sees("LIKE"))?;
        let close = &tokens[body.0.len() + 1];
        let items = item_texts(sql, body, open.end(), close.start).into_iter().map(item).collect::<Option<Vec<_>>>()?;
        (!items.is_empty()).then(|| Self { items, options: sql[close.end()..].trim().to_owned() })
    }

    /// Applies what phpMyAdmin and mysqlpump postpone until after the rows. `None` for any other change.
    pub fn alter(&mut self, sql: &str, rest: Cursor<'_, '_>) -> Option<()> {
        for text in item_texts(sql, rest, rest.0.first()?.start, sql.len()) {
            let code = lexer::code(text);
            let mut clause = Cursor(&code);
            if clause.eat("ADD") {
                let added = item(&text[clause.0.first()?.start..]).filter(|(_, column)| column.is_none())?;
                self.items.push(added);
            } else if clause.eat_any(&["MODIFY COLUMN", "MODIFY"]) {
                let changed = item(&text[clause.0.first()?.start..])?;
                let new = changed.1.clone()?;
                let is_same = |old: &Column| old.name == new.name && old.role == new.role;
                *self.items.iter_mut().find(|(_, old)| old.as_ref().is_some_and(is_same))? = changed;
            } else if clause.eat_any(&["AUTO_INCREMENT =", "AUTO_INCREMENT"]) {
                let next: u64 = clause.name()?.parse().ok()?;
                self.options = format!("AUTO_INCREMENT={next} {}", without_auto_increment(&self.options));
            } else {
                return None;
            }
        }
        Some(())
    }

    pub fn columns(&self) -> impl Iterator<Item = &Column> {
        self.items.iter().filter_map(|(_, column)| column.as_ref())
    }

    pub fn is_system_versioned(&self) -> bool {
        lexer::code(&self.options).iter().any(|token| token.is("VERSIONING"))
    }

    /// Whether a character set or collation of the table or of a column has a name that starts like this.
    pub fn mentions_charset(&self, prefix: &str) -> bool {
        let texts = self.items.iter().map(|(text, _)| text).chain([&self.options]);
        texts.flat_map(|text| lexer::code(text)).any(|token| token.kind == Kind::Word && token.text.starts_with(prefix))
    }

    /// In the layout of `SHOW CREATE TABLE`.
    pub fn create(&self, name: &str) -> String {
        let items: Vec<&str> = self.items.iter().map(|(text, _)| text.as_str()).collect();
        let create = format!("CREATE TABLE {} (\n  {}\n) {}", lexer::quote(name), items.join(",\n  "), self.options);
        create.trim_end().to_owned()
    }
}

/// The comma-separated parts of `sql[start..end]`, including the version comments at their ends.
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

fn item(text: &str) -> Option<(String, Option<Column>)> {
    let code = lexer::code(text);
    let mut rest = Cursor(&code);
    if rest.sees_any(&CONSTRAINTS) {
        return Some((text.to_owned(), None));
    }
    let (name, data_type) = (rest.name()?, rest.name()?.to_ascii_lowercase());
    let has_empty_member = rest.group().is_some_and(|members| members.0.iter().any(|member| member.text == "''"));
    let role = if rest.has_outer("AS") {
        Role::Generated
    } else if data_type == "enum" && !has_empty_member {
        Role::Enum
    } else {
        Role::Plain
    };
    Some((text.to_owned(), Some(Column { name, data_type, role, is_invisible: rest.has_outer("INVISIBLE") })))
}

fn without_auto_increment(options: &str) -> String {
    let code = lexer::code(options);
    match code.windows(3).find(|option| option[0].is("AUTO_INCREMENT") && option[1].is("=")) {
        Some(option) => [&options[..option[0].start], options[option[2].end()..].trim_start()].concat(),
        None => options.to_owned(),
    }
}
