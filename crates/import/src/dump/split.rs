//! Splits a dump into statements, as the `mysql` client does.

use memchr::memmem;
use wire::Note;

use super::input::{ParseError, byte_at, has_prefix, skip};
use super::syntax::{Syntax, block_comment_length, is_word, line_length, quoted_length};
use super::{assignments, printable, unsupported};

/// The first words of all accepted statements. Other text is refused before its delimiter is searched for.
const KEYWORDS: &str = "ALTER ANALYZE BEGIN CHANGE COMMIT CREATE DEALLOCATE DO DROP EXECUTE FLUSH GRANT INSERT LOCK \
     PREPARE REPLACE SELECT SET START STOP TRUNCATE UNLOCK USE";
/// Text that ends up in a dump through the terminal or an editor.
const STRAY_TEXT: [&[u8]; 2] = [b"\xef\xbb\xbf", b"Enter password:"];

pub(super) enum Item {
    Blank,
    Comment(String),
    Delimiter(Vec<u8>),
    /// An `INSERT` or `REPLACE` up to and including `VALUES`.
    InsertHead(Vec<u8>),
    /// The same head as that of the previous statement.
    RepeatedHead,
    /// Replacement text that must be parsed instead of the original.
    Rewritten(Vec<u8>),
    /// Any other statement, without its delimiter.
    Statement(Vec<u8>),
}

/// The item at the start of `bytes`, and its length.
pub(super) fn next_item(bytes: &[u8], syntax: &Syntax, last_head: Option<&[u8]>) -> Result<(usize, Item), ParseError> {
    let first = byte_at(bytes, 0)?;
    if first.is_ascii_whitespace() {
        return Ok((bytes.iter().take_while(|byte| byte.is_ascii_whitespace()).count(), Item::Blank));
    }
    if let Some(head) = last_head
        && has_prefix(bytes, head)?
        && !is_word(byte_at(bytes, head.len())?)
    {
        return Ok((head.len(), Item::RepeatedHead));
    }
    for blank in STRAY_TEXT.into_iter().chain([syntax.delimiter.as_slice()]) {
        if has_prefix(bytes, blank)? {
            return Ok((blank.len(), Item::Blank));
        }
    }
    let comment = if first == b'#' || has_prefix(bytes, b"--")? { Some(line_length(bytes)?) } else { None };
    if let Some(length) = comment.map_or_else(|| block_comment_length(bytes), |length| Ok(Some(length)))? {
        return Ok((length, Item::Comment(String::from_utf8_lossy(&bytes[..length]).into_owned())));
    }
    if let Some(length) = tool_message_length(bytes)? {
        return Ok((length, Item::Blank));
    }
    let word = &bytes[..skip(bytes, 0, is_word)?];
    if word.eq_ignore_ascii_case(b"DELIMITER") {
        let length = line_length(bytes)?;
        let delimiter = bytes[word.len()..length].split(u8::is_ascii_whitespace).find(|part| !part.is_empty());
        // A file that ends here is later reported as truncated.
        return Ok((length, delimiter.map_or(Item::Blank, |delimiter| Item::Delimiter(delimiter.to_vec()))));
    }
    if word.eq_ignore_ascii_case(b"USE") {
        // Like DELIMITER, USE is a client command, which needs no delimiter.
        let line = &bytes[..line_length(bytes)?];
        if line.trim_ascii_end() != word && memmem::find(line, &syntax.delimiter).is_none() {
            // If only white space is left, the file was truncated inside the name.
            skip(bytes, line.len(), |byte| byte.is_ascii_whitespace())?;
            return Ok((line.len(), Item::Statement(line.to_vec())));
        }
    }
    if has_prefix(bytes, b"<?xml")? {
        return Err(Note::new("import-dump-xml").into());
    }
    if first != b'/' && !KEYWORDS.split(' ').any(|keyword| word.eq_ignore_ascii_case(keyword.as_bytes())) {
        // If only white space is left, the file was truncated inside the word.
        skip(bytes, word.len().max(1), |byte| byte.is_ascii_whitespace())?;
        return Err(unsupported(&String::from_utf8_lossy(&bytes[..line_length(bytes)?])).into());
    }
    let is_insert = word.eq_ignore_ascii_case(b"INSERT") || word.eq_ignore_ascii_case(b"REPLACE");
    split_statement(bytes, syntax, is_insert)
}

fn split_statement(bytes: &[u8], syntax: &Syntax, is_insert: bool) -> Result<(usize, Item), ParseError> {
    let mut index = 0;
    loop {
        let (byte, rest) = (byte_at(bytes, index)?, &bytes[index..]);
        if has_prefix(rest, &syntax.delimiter)? {
            return Ok((index + syntax.delimiter.len(), Item::Statement(bytes[..index].to_vec())));
        }
        index += match byte {
            b'\'' | b'"' | b'`' => quoted_length(rest, syntax)?,
            b'#' => line_length(rest)?,
            b'-' if byte_at(rest, 1)? == b'-' && byte_at(rest, 2)? <= b' ' => line_length(rest)?,
            b'/' => block_comment_length(rest)?.unwrap_or(1),
            // Keeps the end of a version comment and a following asterisk from looking like the start of a comment.
            b'*' if byte_at(rest, 1)? == b'/' && !syntax.delimiter.starts_with(b"/") => 2,
            0x80.. => 1 + usize::from(syntax.charset.is_double_byte_char(byte, byte_at(rest, 1)?)),
            _ if is_insert && is_word(byte) => {
                let length = skip(rest, 0, is_word)?;
                let starts_word = matches!(bytes[..index].last(), Some(..=b' ' | b'`'));
                if starts_word && rest[..length].eq_ignore_ascii_case(b"SET") {
                    let (length, text) = assignments::rewrite(bytes, index, syntax)?;
                    return Ok((length, Item::Rewritten(text)));
                }
                if ends_head(&bytes[..index], &rest[..length]) {
                    return Ok((index + length, Item::InsertHead(bytes[..index + length].to_vec())));
                }
                length
            }
            _ => 1,
        };
    }
}

/// `VALUE` is a synonym of `VALUES`, but can also name the table or a column.
fn ends_head(before: &[u8], word: &[u8]) -> bool {
    let is_name = || {
        let before = before.trim_ascii_end().to_ascii_uppercase();
        [b"(".as_slice(), b",", b".", b"INTO"].iter().any(|end| before.ends_with(end))
    };
    word.eq_ignore_ascii_case(b"VALUES") || (word.eq_ignore_ascii_case(b"VALUE") && !is_name())
}

/// The dump tool's messages are in the file if its standard error was redirected too. Only harmless ones are skipped.
fn tool_message_length(bytes: &[u8]) -> Result<Option<usize>, ParseError> {
    const TOOL_PREFIXES: [&str; 4] = ["mysqldump:", "mysqldump.exe:", "mariadb-dump:", "Warning:"];
    const HARMLESS: [&str; 3] = ["Warning", "Deprecated program name", "when trying to dump tablespaces"];
    let first = &bytes[..skip(bytes, 0, |byte| byte.is_ascii_graphic() && byte != b';')?];
    if !TOOL_PREFIXES.iter().any(|prefix| first.ends_with(prefix.as_bytes())) {
        return Ok(None);
    }
    let length = line_length(bytes)?;
    let message = String::from_utf8_lossy(&bytes[..length]);
    if HARMLESS.iter().any(|harmless| message.contains(harmless)) {
        return Ok(Some(length));
    }
    Err(Note::new("import-dump-tool-failed").with("message", printable(message.trim_end().chars().take(300))).into())
}
