//! Parses the rows of an `INSERT`, which may contain only literals and some functions, and writes them for a `utf8mb4`
//! session.
//!
//! The output is valid UTF-8 in the default SQL mode, whatever the dump's character set and mode are. A string that
//! cannot be copied as it is becomes a hexadecimal literal, so the server receives the same bytes.

use wire::Note;

use super::charset::Charset;
use super::functions;
use super::input::{ParseError, byte_at, has_prefix, skip};
use super::syntax::{CharsetOrigin, Syntax, comment_length, is_word, quoted_length};
use super::table::{Column, Role, ValueKind};

const HEX_DIGITS: &[u8; 16] = b"0123456789abcdef";

/// The columns for which an `INSERT` has values.
#[derive(Default)]
pub(super) struct Layout {
    pub columns: Vec<Column>,
    /// Whether the table's `AUTO_INCREMENT` column is not among them. Its value is then appended to each row.
    pub omits_id: bool,
    /// The next `AUTO_INCREMENT` value. Scripts rely on consecutive IDs in the order of the file. The server would not
    /// generate such IDs, because batches load in parallel and Galera uses a larger increment.
    pub next_id: u64,
}

pub(super) struct Row {
    pub value_count: usize,
    pub empty_enums: u64,
    /// [`Layout::next_id`] after this row.
    pub next_id: u64,
    /// Whether the statement ends after it.
    pub is_last: bool,
}

/// Appends one row to `out`, and consumes the comma or delimiter after it. After a failure, `out` may end with a
/// partial row.
pub(super) fn parse_row(
    bytes: &[u8],
    syntax: &Syntax,
    layout: &Layout,
    out: &mut Vec<u8>,
) -> Result<(usize, Row), ParseError> {
    let mut row = Row { value_count: 0, empty_enums: 0, next_id: layout.next_id, is_last: false };
    if byte_at(bytes, 0)? != b'(' {
        return Err(not_literal());
    }
    out.push(b'(');
    let mut index = skip_gap(bytes, 1, syntax)?;
    while bytes[index] != b')' {
        if row.value_count > 0 {
            if bytes[index] != b',' {
                return Err(not_literal());
            }
            out.push(b',');
            index = skip_gap(bytes, index + 1, syntax)?;
        }
        let (start, rest, column) = (out.len(), &bytes[index..], layout.columns.get(row.value_count));
        let content = column.map_or(ValueKind::Other, |column| column.value_kind);
        index += if functions::is_call(rest)? {
            functions::parse_call(rest, syntax, content, out)?
        } else {
            parse_literal(rest, syntax, content, out)?
        };
        // MySQL rounds a fraction of a second before it drops the time, which can give the next day.
        if content == ValueKind::Date && out[start..].windows(3).any(|part| part == b"59.") {
            out.splice(start..start, *b"CAST(");
            out.extend_from_slice(b" AS DATETIME)");
        }
        if column.is_some_and(|column| column.is_auto_increment) {
            row.next_id = assign_id(out, start, row.next_id);
        }
        match column.map(|column| column.role) {
            Some(Role::Generated) => {
                out.truncate(start);
                out.extend_from_slice(b"DEFAULT");
            }
            Some(Role::Enum) if matches!(&out[start..], b"''" | b"_binary ''") => row.empty_enums += 1,
            _ => {}
        }
        row.value_count += 1;
        index = skip_gap(bytes, index, syntax)?;
    }
    if layout.omits_id {
        out.extend((row.value_count > 0).then_some(b','));
        row.next_id = assign_id(out, out.len(), row.next_id);
    }
    out.push(b')');
    index = skip_gap(bytes, index + 1, syntax)?;
    if bytes[index] == b',' {
        return Ok((index + 1, row));
    }
    row.is_last = true;
    if has_prefix(&bytes[index..], &syntax.delimiter)? {
        Ok((index + syntax.delimiter.len(), row))
    } else {
        Err(not_literal())
    }
}

/// Replaces `out[start..]` with `next_id` if it leaves the ID to the server. Returns the ID for the next such row.
fn assign_id(out: &mut Vec<u8>, start: usize, next_id: u64) -> u64 {
    let value = &out[start..];
    if value.is_empty() || value.eq_ignore_ascii_case(b"NULL") || value.eq_ignore_ascii_case(b"DEFAULT") {
        out.truncate(start);
        out.extend(next_id.to_string().bytes());
        return next_id.saturating_add(1);
    }
    let id = str::from_utf8(value).ok().and_then(|text| text.trim_matches(['\'', '"']).parse::<u64>().ok());
    id.map_or(next_id, |id| next_id.max(id.saturating_add(1)))
}

/// Skips white space and comments, but not the contents of version comments. The returned index is within `bytes`.
#[inline]
pub(super) fn skip_gap(bytes: &[u8], mut index: usize, syntax: &Syntax) -> Result<usize, ParseError> {
    loop {
        index = skip_space(bytes, index)?;
        let rest = &bytes[index..];
        if !matches!(rest[0], b'#' | b'-' | b'/' | b'*') || has_prefix(rest, &syntax.delimiter)? {
            return Ok(index);
        }
        let Some(length) = comment_length(rest)? else { return Ok(index) };
        index += length;
    }
}

/// Skips white space. The returned index is within `bytes`.
#[inline]
fn skip_space(bytes: &[u8], start: usize) -> Result<usize, ParseError> {
    skip(bytes, start, |byte| byte.is_ascii_whitespace())
}

pub(super) fn not_literal() -> ParseError {
    Note::new("import-dump-not-literal").into()
}

pub(super) fn parse_literal(
    bytes: &[u8],
    syntax: &Syntax,
    content: ValueKind,
    out: &mut Vec<u8>,
) -> Result<usize, ParseError> {
    if is_string(bytes[0], syntax) {
        return parse_string(bytes, syntax, syntax.charset, content, out);
    }
    if bytes[0] != b'_' {
        return parse_unquoted(bytes, out);
    }
    let name_end = skip(bytes, 1, is_word)?;
    let start = skip_space(bytes, name_end)?;
    let charset = Charset::from_name(&bytes[1..name_end]);
    if charset == Charset::Other {
        return Err(not_literal());
    }
    if is_string(bytes[start], syntax) {
        return Ok(start + parse_string(&bytes[start..], syntax, charset, content, out)?);
    }
    out.extend_from_slice(charset.introducer());
    Ok(start + parse_unquoted(&bytes[start..], out)?)
}

#[inline]
fn is_string(first: u8, syntax: &Syntax) -> bool {
    first == b'\'' || (first == b'"' && !syntax.has_ansi_quotes)
}

/// A number, a keyword, or a hexadecimal or bit literal.
fn parse_unquoted(bytes: &[u8], out: &mut Vec<u8>) -> Result<usize, ParseError> {
    const KEYWORDS: [&[u8]; 4] = [b"NULL", b"DEFAULT", b"TRUE", b"FALSE"];
    let mut length = skip(bytes, 0, |byte| is_word(byte) || matches!(byte, b'.' | b'-' | b'+'))?;
    let is_valid = match &bytes[..length] {
        [b'x' | b'X' | b'b' | b'B'] if bytes[1] == b'\'' => {
            length = skip(bytes, 2, |byte| byte.is_ascii_hexdigit())? + 1;
            bytes[length - 1] == b'\''
        }
        [b'0', b'x' | b'b', digits @ ..] => !digits.is_empty() && digits.iter().all(u8::is_ascii_hexdigit),
        word => is_number(word) || KEYWORDS.iter().any(|keyword| word.eq_ignore_ascii_case(keyword)),
    };
    if !is_valid {
        // If only white space is left, the file was truncated inside the value.
        skip_space(bytes, length)?;
        return Err(not_literal());
    }
    out.extend_from_slice(&bytes[..length]);
    Ok(length)
}

fn is_number(word: &[u8]) -> bool {
    fn unsigned(word: &[u8]) -> &[u8] {
        if let [b'-' | b'+', rest @ ..] = word { rest } else { word }
    }
    let digits = |part: &[u8]| part.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let word = unsigned(word);
    let whole = digits(word);
    let (fraction, rest) = match &word[whole..] {
        [b'.', rest @ ..] => (digits(rest), &rest[digits(rest)..]),
        rest => (0, rest),
    };
    whole + fraction > 0
        && match rest {
            [] => true,
            [b'e' | b'E', exponent @ ..] => {
                let exponent = unsigned(exponent);
                !exponent.is_empty() && digits(exponent) == exponent.len()
            }
            _ => false,
        }
}

fn parse_string(
    bytes: &[u8],
    syntax: &Syntax,
    charset: Charset,
    content: ValueKind,
    out: &mut Vec<u8>,
) -> Result<usize, ParseError> {
    let length = quoted_length(bytes, syntax)?;
    let quoted = &bytes[..length];
    // The bytes were decoded as text before they were written in UTF-16, in an unknown code page.
    if syntax.charset_origin == CharsetOrigin::Utf16 && content == ValueKind::Bytes && !quoted.is_ascii() {
        return Err(Note::new("import-dump-utf16-binary").into());
    }
    let is_utf8 = matches!(charset, Charset::Utf8 | Charset::Binary) && !syntax.charset.is_double_byte();
    let reads_the_same = (quoted.is_ascii() || (is_utf8 && str::from_utf8(quoted).is_ok()))
        && (syntax.has_escapes || !quoted.contains(&b'\\'));
    if reads_the_same {
        if charset == Charset::Binary {
            out.extend_from_slice(charset.introducer());
        }
        out.extend_from_slice(if length == 2 { b"''" } else { quoted });
        return Ok(length);
    }
    if charset == Charset::Other && !quoted.is_ascii() {
        return Err(syntax.encoding_error().into());
    }
    let value = unescape(quoted, syntax)?;
    let charset = match content {
        _ if charset.is_well_formed(&value) => charset,
        ValueKind::Text => return Err(syntax.encoding_error().into()),
        // Older tools write binary values as ordinary strings.
        _ => Charset::Binary,
    };
    out.extend_from_slice(charset.introducer());
    out.extend_from_slice(b"x'");
    let start = out.len();
    out.resize(start + 2 * value.len(), 0);
    for (digits, byte) in out[start..].as_chunks_mut::<2>().0.iter_mut().zip(value) {
        *digits = [HEX_DIGITS[usize::from(byte >> 4)], HEX_DIGITS[usize::from(byte & 15)]];
    }
    out.push(b'\'');
    Ok(length)
}

fn unescape(quoted: &[u8], syntax: &Syntax) -> Result<Vec<u8>, ParseError> {
    let mut value = Vec::with_capacity(quoted.len());
    let mut index = 1;
    while index < quoted.len() - 1 {
        let (byte, next) = (quoted[index], byte_at(quoted, index + 1)?);
        index += 2;
        match byte {
            b'\\' if syntax.has_escapes => match next {
                b'0' => value.push(0),
                b'b' => value.push(8),
                b'n' => value.push(b'\n'),
                b'r' => value.push(b'\r'),
                b't' => value.push(b'\t'),
                b'Z' => value.push(0x1a),
                b'%' | b'_' => value.extend([byte, next]),
                _ => value.push(next),
            },
            _ if byte == quoted[0] => value.push(byte),
            _ if syntax.charset.is_double_byte_char(byte, next) => value.extend([byte, next]),
            _ => {
                value.push(byte);
                index -= 1;
            }
        }
    }
    Ok(value)
}
