//! Converts strings with a character set introducer (`_utf8mb4'a'`), which MySQL 8 prints in every expression of a
//! table.
//!
//! MariaDB stores such a string without its escapes, and non-ASCII bytes in the form `\xE8`. It then fails to parse the
//! expression, or silently reads `xE8`.

use wire::Note;

use super::context::Context;
use super::statement::Statement;
use crate::lexer::Kind;

pub(super) fn rewrite(context: &mut Context<'_>, statement: &mut Statement<'_>, subject: &str) {
    // A plain string is converted to the table's character set.
    let is_unicode_table = statement
        .top_level(statement.all())
        .any(|index| statement.is(index, "CHARSET =") && statement.text(index + 2).starts_with("utf8"));
    for index in statement.all() {
        let charset = statement.text(index).strip_prefix('_').filter(|charset| *charset != "binary");
        let Some(charset) = charset.filter(|_| statement.is_kind(index + 1, Kind::Text)) else { continue };
        let literal = statement.text(index + 1);
        // MySQL prints an emoji as one question mark per byte.
        if literal.contains("????") || literal.contains(char::REPLACEMENT_CHARACTER) {
            context.warn(Note::new("import-check-lost-characters"), subject);
        }
        if literal.bytes().all(|byte| matches!(byte, b' '..=b'~') && byte != b'\\') {
            continue;
        }
        // A plain string is preferred, because it adopts the collation of the column that it is compared with.
        if literal.is_ascii() || (is_unicode_table && charset.starts_with("utf8")) {
            statement.replace(index, "");
        } else {
            statement.replace(index, "convert(");
            statement.replace(index + 1, &format!("x'{}' using {charset})", hex(&statement.name(index + 1))));
        }
    }
}

/// Unescapes a string, and returns its bytes in hexadecimal.
fn hex(escaped: &str) -> String {
    let (mut bytes, mut digits) = (escaped.bytes(), Vec::new());
    while let Some(byte) = bytes.next() {
        let byte = match (byte == b'\\').then(|| bytes.next()).flatten() {
            Some(b'0') => 0,
            Some(b'n') => b'\n',
            Some(b'r') => b'\r',
            Some(b'Z') => 0x1a,
            other => other.unwrap_or(byte),
        };
        digits.push(format!("{byte:02x}"));
    }
    digits.concat()
}
