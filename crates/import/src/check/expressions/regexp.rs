//! The regular expression functions that both servers have, but with different arguments.

use std::ops::Range;

use wire::Note;

use crate::check::context::Context;
use crate::check::statement::Statement;
use crate::lexer::Kind;

/// Each function with its number of arguments in MariaDB, which lacks MySQL's position, occurrence and match type.
const FUNCTIONS: [(&str, usize); 3] = [("REGEXP_INSTR", 2), ("REGEXP_REPLACE", 3), ("REGEXP_SUBSTR", 2)];

/// Converts or reports the call of one of [`FUNCTIONS`] that starts at `index`, if any.
pub(super) fn rewrite(context: &mut Context<'_>, statement: &mut Statement<'_>, index: usize, subject: &str) {
    let function = FUNCTIONS.iter().find(|(name, _)| statement.is(index, name) && statement.is(index + 1, "("));
    let Some((name, count)) = function else { return };
    let arguments = statement.split(statement.inside(index + 1));
    if arguments.len() > *count {
        context.refuse(Note::new("import-check-function").with("function", name), subject);
    } else if let Some(replacement) = arguments.get(2) {
        match rewrite_replacement(statement, replacement.clone()) {
            Some(true) => context.report_conversion(Note::new("import-check-expression"), subject),
            Some(false) => {}
            None => context.warn(Note::new("import-check-regexp-replacement"), subject),
        }
    }
}

/// Converts the replacement of `REGEXP_REPLACE`. Returns whether it changed; `None` if it cannot be converted.
fn rewrite_replacement(statement: &mut Statement<'_>, argument: Range<usize>) -> Option<bool> {
    let last = argument.end - 1;
    let has_introducer = argument.len() == 2 && statement.text(argument.start).starts_with('_');
    if !statement.is_kind(last, Kind::Text) || (argument.len() > 1 && !has_introducer) {
        return None;
    }
    let literal = statement.text(last);
    let converted = convert_references(literal, statement.has_escapes)?;
    if converted == literal {
        return Some(false);
    }
    if has_introducer {
        // MariaDB loses the backslashes of a string with an introducer. The introducer can be dropped only for ASCII.
        literal.is_ascii().then(|| statement.replace(argument.start, ""))?;
    }
    statement.replace(last, &converted);
    Some(true)
}

/// Turns MySQL's `$1` into MariaDB's `\1` within a quoted string. In both, a backslash makes the next character literal.
fn convert_references(literal: &str, has_escapes: bool) -> Option<String> {
    let backslash = if has_escapes { r"\\" } else { r"\" };
    // Each character of the value as it is written. The parser reads `\$` as `$`, and keeps the backslash of `\%`.
    let mut rest = literal;
    let pieces = std::iter::from_fn(|| {
        let length = if has_escapes && rest.starts_with('\\') { 2 } else { 1 };
        let (piece, tail) = rest.split_at(rest.chars().take(length).map(char::len_utf8).sum());
        rest = tail;
        Some(if piece == r"\$" { "$" } else { piece }).filter(|piece| !piece.is_empty())
    });
    let is_digit = |piece: &&str| piece.bytes().all(|byte| byte.is_ascii_digit());
    let (mut pieces, mut converted) = (pieces.peekable(), String::new());
    while let Some(piece) = pieces.next() {
        if piece == "$" {
            // MariaDB has no named groups in a replacement, and only the groups 0 to 9.
            let group = pieces.next_if(is_digit).filter(|_| !pieces.peek().is_some_and(is_digit))?;
            converted.extend([backslash, group]);
        } else if piece == backslash {
            // MySQL reads `\1` as `1` and `\u0041` as `A`.
            converted.extend([piece, pieces.next_if(|next| !is_digit(next) && !["u", "U"].contains(next))?]);
        } else {
            converted.push_str(piece);
        }
    }
    Some(converted)
}
