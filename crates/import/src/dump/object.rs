//! Views, routines, triggers and events.

use wire::database::import::{Object, ObjectKind};

use super::cursor::{Cursor, Name, push_gap, push_token};
use super::settings::Settings;
use crate::lexer::{self, Kind, Token};

pub(super) fn parse_kind(rest: &mut Cursor<'_, '_>) -> Option<ObjectKind> {
    const KINDS: [(&str, ObjectKind); 6] = [
        ("VIEW", ObjectKind::View),
        ("TRIGGER", ObjectKind::Trigger),
        ("PROCEDURE", ObjectKind::Procedure),
        ("FUNCTION", ObjectKind::Function),
        ("AGGREGATE FUNCTION", ObjectKind::Function),
        ("EVENT", ObjectKind::Event),
    ];
    KINDS.into_iter().find(|(words, _)| rest.eat(words)).map(|(_, kind)| kind)
}

/// The object that the statement creates, as `SHOW CREATE` would print it, and its schema qualifier.
pub(super) fn parse(sql: &str, settings: &Settings) -> Option<(Option<String>, Object)> {
    let sql_mode = settings.sql_mode.as_deref().unwrap_or_default();
    let sql = without_version_comments(sql, sql_mode, false);
    let code: Vec<_> = lexer::tokens(&sql).in_mode(sql_mode).filter(Token::is_code).collect();
    let mut rest = Cursor(&code);
    if !rest.eat_any(&["CREATE OR REPLACE", "CREATE"]) {
        return None;
    }
    let attributes = rest.0.first()?.start;
    skip_attributes(&mut rest)?;
    let kind = parse_kind(&mut rest)?;
    let head = sql[attributes..rest.0.first()?.start].trim_end();
    rest.eat("IF NOT EXISTS");
    let Name { schema, name } = rest.qualified_name()?;
    // A function without a parameter list is a UDF, which would load a shared library.
    if kind == ObjectKind::Function && !rest.is_at("(") {
        return None;
    }
    let body = single_statement(kind, rest.0)?;
    let name_end = code[code.len() - rest.0.len() - 1].end();
    let create = format!("CREATE {head} {}{}", lexer::quote(&name), &sql[name_end..body.last()?.end()]);
    let is_view = kind == ObjectKind::View;
    let object = Object {
        kind,
        name,
        create: if is_view { without_version_comments(&create, "", settings.syntax.has_ansi_quotes) } else { create },
        sql_mode: settings.sql_mode.clone().filter(|_| !is_view),
        time_zone: settings.time_zone.clone().filter(|_| kind == ObjectKind::Event),
        collation_connection: settings.collation.clone(),
    };
    Some((schema, object))
}

/// The table of a trigger that fires on `INSERT`.
pub(super) fn insert_trigger_table(object: &Object) -> Option<String> {
    if object.kind != ObjectKind::Trigger {
        return None;
    }
    let code = lexer::code(&object.create);
    let on = code.iter().position(|token| token.is("ON"))?;
    let table = Cursor(&code[on + 1..]).qualified_name()?;
    code[..on].iter().any(|token| token.is("INSERT")).then_some(table.name)
}

/// Whether the definition ends inside a compound statement. `BEGIN` can also name a column, so this is only a
/// heuristic.
pub(super) fn has_open_block(object: &Object) -> bool {
    let code = lexer::code(&object.create);
    let count = |word: &str| code.windows(2).filter(|pair| pair[1].is(word) && !pair[0].is(".")).count();
    object.kind != ObjectKind::View && count("END") < (count("BEGIN") + count("CASE")).max(count("THEN").min(1))
}

fn skip_attributes(rest: &mut Cursor<'_, '_>) -> Option<()> {
    if rest.eat("ALGORITHM =") {
        rest.name()?;
    }
    if rest.eat("DEFINER =") {
        rest.name()?;
        if rest.eat("@") {
            rest.name()?;
        }
        rest.eat("( )");
    }
    if rest.eat("SQL SECURITY") {
        rest.name()?;
    }
    Some(())
}

/// The body without a final semicolon. Only a compound statement, which closes with `END`, may contain semicolons.
fn single_statement<'t, 's>(kind: ObjectKind, mut body: &'t [Token<'s>]) -> Option<&'t [Token<'s>]> {
    while let [rest @ .., last] = body
        && last.is(";")
    {
        body = rest;
    }
    let is_compound = kind != ObjectKind::View && body.iter().rev().take(3).any(|token| token.is("END"));
    (is_compound || !body.iter().any(|token| token.is(";"))).then_some(body)
}

fn without_version_comments(sql: &str, sql_mode: &str, has_ansi_quotes: bool) -> String {
    let mut text = String::new();
    let mut follows_marker = false;
    for token in lexer::tokens(sql).in_mode(sql_mode) {
        let is_marker = matches!(token.kind, Kind::VersionStart | Kind::VersionEnd);
        if is_marker || (follows_marker && token.kind == Kind::Space) {
            push_gap(&mut text);
        } else {
            push_token(&mut text, &token, has_ansi_quotes);
        }
        follows_marker = is_marker;
    }
    text
}
