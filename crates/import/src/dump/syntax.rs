//! The lexical rules of a dump: where its strings, quoted names and comments end.

use memchr::{memchr, memchr2, memmem};
use wire::Note;

use super::charset::Charset;
use super::input::{ParseError, byte_at, has_prefix, skip};

/// No server executes these comments; mariadb-dump uses one for a client command.
const NEVER_EXECUTED: [&[u8]; 2] = [b"/*M!999999", b"/*!999999"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CharsetOrigin {
    Assumed,
    Declared,
    /// The text was decoded to UTF-8, whatever the dump declares.
    Utf16,
}

/// The settings that determine how text is split.
#[derive(Clone, Debug)]
pub(super) struct Syntax {
    pub charset: Charset,
    pub charset_origin: CharsetOrigin,
    pub has_escapes: bool,
    pub has_ansi_quotes: bool,
    /// Never empty.
    pub delimiter: Vec<u8>,
}

impl Default for Syntax {
    fn default() -> Self {
        Self {
            charset: Charset::Utf8,
            charset_origin: CharsetOrigin::Assumed,
            has_escapes: true,
            has_ansi_quotes: false,
            delimiter: b";".to_vec(),
        }
    }
}

impl Syntax {
    /// The error for text that is invalid in the current character set.
    pub fn encoding_error(&self) -> Note {
        match (self.charset, self.charset_origin) {
            (Charset::Utf8, CharsetOrigin::Assumed) => Note::new("import-dump-undeclared-charset"),
            (Charset::Utf8, CharsetOrigin::Declared) => Note::new("import-dump-not-utf8"),
            _ => Note::new("import-dump-encoding"),
        }
    }
}

/// The length of the string or quoted name that `bytes` starts with, including its quotes.
pub(super) fn quoted_length(bytes: &[u8], syntax: &Syntax) -> Result<usize, ParseError> {
    let quote = byte_at(bytes, 0)?;
    let has_escapes = syntax.has_escapes && (quote == b'\'' || (quote == b'"' && !syntax.has_ansi_quotes));
    let mut index = 1;
    loop {
        let rest = bytes.get(index..).ok_or(ParseError::Incomplete)?;
        let special = if syntax.charset.is_double_byte() {
            rest.iter().position(|byte| *byte == quote || *byte == b'\\' || !byte.is_ascii())
        } else {
            memchr2(quote, b'\\', rest)
        };
        index += special.ok_or(ParseError::Incomplete)?;
        let (byte, next) = (bytes[index], byte_at(bytes, index + 1)?);
        if byte == quote && next != quote {
            return Ok(index + 1);
        }
        let takes_next =
            byte == quote || (byte == b'\\' && has_escapes) || syntax.charset.is_double_byte_char(byte, next);
        index += 1 + usize::from(takes_next);
    }
}

#[inline]
pub(super) fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

pub(super) fn line_length(bytes: &[u8]) -> Result<usize, ParseError> {
    memchr(b'\n', bytes).ok_or(ParseError::Incomplete)
}

/// The length of the comment, or of the start or end of a version comment, that `bytes` starts with.
pub(super) fn comment_length(bytes: &[u8]) -> Result<Option<usize>, ParseError> {
    Ok(match (byte_at(bytes, 0)?, byte_at(bytes, 1)?) {
        (b'#', _) => Some(line_length(bytes)?),
        (b'-', b'-') if byte_at(bytes, 2)? <= b' ' => Some(line_length(bytes)?),
        (b'*', b'/') => Some(2),
        (b'/', b'*') => match block_comment_length(bytes)? {
            None => Some(skip(bytes, if bytes[2] == b'M' { 4 } else { 3 }, |byte| byte.is_ascii_digit())?),
            length => length,
        },
        _ => None,
    })
}

/// The length of the `/* */` comment that `bytes` starts with. `None` for a version comment, whose contents are code.
pub(super) fn block_comment_length(bytes: &[u8]) -> Result<Option<usize>, ParseError> {
    if !has_prefix(bytes, b"/*")? {
        return Ok(None);
    }
    let is_skipped = has_prefix(bytes, NEVER_EXECUTED[0])? || has_prefix(bytes, NEVER_EXECUTED[1])?;
    if !is_skipped && (has_prefix(bytes, b"/*!")? || has_prefix(bytes, b"/*M!")?) {
        return Ok(None);
    }
    Ok(Some(memmem::find(&bytes[2..], b"*/").ok_or(ParseError::Incomplete)? + 4))
}
