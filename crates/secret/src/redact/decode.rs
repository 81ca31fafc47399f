//! Undoes URL encoding and backslash escapes. Encoders disagree on which characters they escape, so decoding the text
//! finds more than searching for encoded secrets would.

pub(super) struct Decoded {
    pub bytes: Vec<u8>,
    /// The offset in the original text of each byte, and of the end.
    pub offsets: Vec<usize>,
}

/// Decodes one level. `None` if `text` contains no escape.
pub(super) fn decode(text: &[u8], escape: fn(&[u8]) -> Option<Escape>) -> Option<Decoded> {
    (0..text.len()).find(|at| matches!(text[*at], b'%' | b'\\') && escape(&text[*at..]).is_some())?;
    let (mut bytes, mut offsets, mut at) = (Vec::with_capacity(text.len()), Vec::with_capacity(text.len() + 1), 0);
    while at < text.len() {
        let (value, length) = escape(&text[at..]).unwrap_or((Value::Byte(text[at]), 1));
        match value {
            Value::Byte(byte) => bytes.push(byte),
            Value::Char(c) => bytes.extend(c.encode_utf8(&mut [0; 4]).bytes()),
        }
        offsets.resize(bytes.len(), at);
        at += length;
    }
    offsets.push(text.len());
    Some(Decoded { bytes, offsets })
}

pub(super) enum Value {
    Byte(u8),
    Char(char),
}

/// The value of the escape at the beginning of a text, and its length.
pub(super) type Escape = (Value, usize);

pub(super) fn percent_escape(text: &[u8]) -> Option<Escape> {
    Some((Value::Byte(u8::try_from(parse_hex(text.strip_prefix(b"%")?, 2)?).ok()?), 3))
}

/// The escapes of JSON, C, Python, Rust and shells.
pub(super) fn backslash_escape(text: &[u8]) -> Option<Escape> {
    let byte = |byte| Some((Value::Byte(byte), 2));
    match text.strip_prefix(b"\\")? {
        [b'n', ..] => byte(b'\n'),
        [b'r', ..] => byte(b'\r'),
        [b't', ..] => byte(b'\t'),
        [b'x', digits @ ..] => Some((Value::Byte(u8::try_from(parse_hex(digits, 2)?).ok()?), 4)),
        [b'u', b'{', digits @ ..] => {
            let count = digits.iter().take(7).position(|digit| *digit == b'}')?;
            Some((Value::Char(char::from_u32(parse_hex(digits, count)?)?), count + 4))
        }
        [b'u', digits @ ..] => {
            let first = parse_hex(digits, 4)?;
            let Some(c) = char::from_u32(first) else {
                let second = parse_hex(digits.get(4..)?.strip_prefix(b"\\u")?, 4)?;
                let pair = [u16::try_from(first).ok()?, u16::try_from(second).ok()?];
                return Some((Value::Char(char::decode_utf16(pair).next()?.ok()?), 12));
            };
            Some((Value::Char(c), 6))
        }
        [other, ..] if !other.is_ascii_alphanumeric() => byte(*other),
        _ => None,
    }
}

fn parse_hex(digits: &[u8], count: usize) -> Option<u32> {
    digits.get(..count)?.iter().try_fold(0, |value, digit| Some(value * 16 + char::from(*digit).to_digit(16)?))
}
