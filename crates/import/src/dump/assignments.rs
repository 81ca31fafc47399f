//! Rewrites `INSERT … SET a = 1` as `INSERT … (a) VALUES (1)`, so that one parser reads all rows.

use memchr::memchr_iter;

use super::functions;
use super::input::{ParseError, byte_at, has_prefix};
use super::syntax::{Syntax, is_word, quoted_length};
use super::table::ValueKind;
use super::values::{not_literal, parse_literal, skip_gap};

/// Rewrites the statement at the start of `bytes`; `set` is the offset of its `SET`. Returns the statement's length and
/// the new text, which has the same number of lines.
pub(super) fn rewrite(bytes: &[u8], set: usize, syntax: &Syntax) -> Result<(usize, Vec<u8>), ParseError> {
    let (mut names, mut values, mut index) = (Vec::new(), Vec::new(), set + "SET".len());
    loop {
        let name = skip_gap(bytes, index, syntax)?;
        let name_end = name + name_length(&bytes[name..], syntax)?;
        let equals = skip_gap(bytes, name_end, syntax)?;
        if bytes[equals] != b'=' {
            return Err(not_literal());
        }
        let value = skip_gap(bytes, equals + 1, syntax)?;
        let parse = if functions::is_call(&bytes[value..])? { functions::parse_call } else { parse_literal };
        let value_end = value + parse(&bytes[value..], syntax, ValueKind::Other, &mut Vec::new())?;
        names.push(&bytes[name..name_end]);
        values.push(&bytes[value..value_end]);
        index = skip_gap(bytes, value_end, syntax)?;
        if bytes[index] != b',' {
            break;
        }
        index += 1;
    }
    if !has_prefix(&bytes[index..], &syntax.delimiter)? {
        return Err(not_literal());
    }
    let (names, values) = (names.join(&b','), values.join(&b','));
    let mut text = [&bytes[..set], b"(", &names, b") VALUES (", &values, b")", &syntax.delimiter].concat();
    let lines = |text: &[u8]| memchr_iter(b'\n', text).count();
    text.resize(text.len() + lines(&bytes[..index]) - lines(&text), b'\n');
    Ok((index + syntax.delimiter.len(), text))
}

fn name_length(bytes: &[u8], syntax: &Syntax) -> Result<usize, ParseError> {
    if matches!(bytes[0], b'`' | b'"') {
        return quoted_length(bytes, syntax);
    }
    let mut length = 0;
    loop {
        length += match byte_at(bytes, length)? {
            byte @ 0x80.. => 1 + usize::from(syntax.charset.is_double_byte_char(byte, byte_at(bytes, length + 1)?)),
            byte if is_word(byte) || byte == b'$' => 1,
            _ => return Ok(length),
        };
    }
}
