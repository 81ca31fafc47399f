//! The function calls that export tools and installation scripts write in rows.
//!
//! The rows are inserted as root. A call is therefore rebuilt from an allowlist of names and from checked literals, and
//! each function depends only on its arguments and the clock.

use super::input::{ParseError, skip};
use super::syntax::{Syntax, is_word};
use super::table::ValueKind;
use super::values::{not_literal, parse_literal, skip_gap};

/// Date and time functions that are also valid without parentheses.
const CLOCK_KEYWORDS: &str = "CURRENT_TIMESTAMP CURRENT_DATE CURRENT_TIME LOCALTIMESTAMP LOCALTIME";
/// The allowed functions, with the lowest and the highest number of arguments that MariaDB accepts.
const FUNCTIONS: [(&str, usize, usize); 7] = [
    (CLOCK_KEYWORDS, 0, 1),
    ("NOW SYSDATE CURTIME UTC_TIMESTAMP UNIX_TIMESTAMP", 0, 1),
    ("CURDATE UTC_DATE", 0, 0),
    ("UNHEX FROM_BASE64 MD5 SHA SHA1 LOWER UPPER DATE FROM_UNIXTIME", 1, 1),
    ("SHA2 STR_TO_DATE POINT", 2, 2),
    ("CONV", 3, 3),
    ("CONCAT", 1, usize::MAX),
];
/// The allowed geometry functions, with or without the prefix `ST_`.
const GEOMETRY_FUNCTIONS: &str = "GeomFromText GeometryFromText PointFromText LineStringFromText PolygonFromText \
     GeomFromWKB";
const INTERVAL_UNITS: &str = "SECOND MINUTE HOUR DAY WEEK MONTH YEAR";
const MAX_DEPTH: usize = 8;

/// Whether the value at the start of `bytes` is a function call, allowed or not.
#[inline]
pub(super) fn is_call(bytes: &[u8]) -> Result<bool, ParseError> {
    if !bytes[0].is_ascii_alphabetic() {
        return Ok(false);
    }
    let end = skip(bytes, 0, is_word)?;
    let next = bytes[skip(bytes, end, |byte| byte.is_ascii_whitespace())?];
    // The length check skips the keyword search for NULL.
    Ok(next == b'(' || (end > "NULL".len() && find(CLOCK_KEYWORDS, &bytes[..end]).is_some()))
}

/// Appends the call at the start of `bytes` to `out`, and returns its length.
pub(super) fn parse_call(
    bytes: &[u8],
    syntax: &Syntax,
    content: ValueKind,
    out: &mut Vec<u8>,
) -> Result<usize, ParseError> {
    let mut parser = Parser { bytes, index: 0, syntax, content, out };
    parser.value(0)?;
    Ok(parser.index)
}

fn find(words: &'static str, word: &[u8]) -> Option<&'static str> {
    words.split(' ').find(|known| word.eq_ignore_ascii_case(known.as_bytes()))
}

struct Parser<'p> {
    bytes: &'p [u8],
    index: usize,
    syntax: &'p Syntax,
    content: ValueKind,
    out: &'p mut Vec<u8>,
}

impl<'p> Parser<'p> {
    fn value(&mut self, depth: usize) -> Result<(), ParseError> {
        self.index = skip_gap(self.bytes, self.index, self.syntax)?;
        let rest = &self.bytes[self.index..];
        if !is_call(rest)? {
            self.index += parse_literal(rest, self.syntax, self.content, self.out)?;
            return Ok(());
        }
        if depth == MAX_DEPTH {
            return Err(not_literal());
        }
        let (start, name) = (self.out.len(), self.token()?);
        self.function(name, depth + 1)?;
        let Some(sign) = self.accept("+ -")? else { return Ok(()) };
        if sign == "+" && name.eq_ignore_ascii_case(b"CONV") {
            // Adminer writes a BIT value as `CONV(…) + 0`. The addition would round it to 53 bits.
            self.expect("0")?;
            self.wrap(start, "CAST(", " AS UNSIGNED)");
            return Ok(());
        }
        self.write(&[sign]);
        self.interval(depth + 1)
    }

    fn function(&mut self, name: &[u8], depth: usize) -> Result<(), ParseError> {
        if self.accept("(")?.is_none() {
            self.write(&[find(CLOCK_KEYWORDS, name).ok_or_else(not_literal)?]);
            return Ok(());
        }
        let has_prefix = name.get(..3).is_some_and(|prefix| prefix.eq_ignore_ascii_case(b"ST_"));
        if let Some(name) = find(GEOMETRY_FUNCTIONS, if has_prefix { &name[3..] } else { name }) {
            return self.geometry(name, depth);
        }
        if find("CAST CONVERT", name).is_some() {
            return self.cast(depth);
        }
        if let Some(name) = find("DATE_ADD DATE_SUB", name) {
            self.write(&[name, "("]);
            self.value(depth)?;
            self.copy(",")?;
            self.interval(depth)?;
            return self.copy(")");
        }
        let known = FUNCTIONS.iter().find_map(|(names, min, max)| Some((find(names, name)?, *min..=*max)));
        let (name, allowed) = known.ok_or_else(not_literal)?;
        self.write(&[name, "("]);
        let mut count = 0;
        while self.accept(")")?.is_none() {
            if count > 0 {
                self.copy(",")?;
            }
            self.value(depth)?;
            count += 1;
        }
        self.write(&[")"]);
        if allowed.contains(&count) { Ok(()) } else { Err(not_literal()) }
    }

    fn geometry(&mut self, name: &str, depth: usize) -> Result<(), ParseError> {
        let start = self.out.len();
        self.value(depth)?;
        let argument = self.out.split_off(start);
        self.write(&["ST_", name, "("]);
        self.out.extend(if argument.starts_with(b"'") { flatten_multipoints(&argument) } else { argument.clone() });
        if self.accept(",")?.is_some() {
            if self.accept("SRID ST_SRID")?.is_some() {
                // Adminer refers to the column's previous value, which a new row lacks.
                self.expect("(")?;
                self.token()?;
                self.expect(")")?;
            } else {
                self.write(&[","]);
                self.value(depth)?;
            }
        }
        self.copy(")")?;
        // MariaDB silently returns NULL for a geometry that it cannot parse. 'invalid' makes the insert fail instead.
        if !argument.eq_ignore_ascii_case(b"NULL") {
            self.wrap(start, "IFNULL(", ",'invalid')");
        }
        Ok(())
    }

    fn cast(&mut self, depth: usize) -> Result<(), ParseError> {
        let start = self.out.len();
        self.value(depth)?;
        if self.expect("AS , USING")? == "USING" {
            let charset = self.expect("utf8mb4 utf8mb3 utf8")?;
            self.wrap(start, "CONVERT(", &format!(" USING {charset})"));
        } else {
            match self.expect("UNSIGNED SIGNED DATE DATETIME JSON")? {
                // MariaDB stores JSON as text.
                "JSON" => {}
                data_type => self.wrap(start, "CAST(", &format!(" AS {data_type})")),
            }
        }
        self.expect(")").map(drop)
    }

    fn interval(&mut self, depth: usize) -> Result<(), ParseError> {
        self.copy("INTERVAL")?;
        self.write(&[" "]);
        self.value(depth)?;
        self.write(&[" "]);
        self.copy(INTERVAL_UNITS)
    }

    /// The next word or symbol.
    fn token(&mut self) -> Result<&'p [u8], ParseError> {
        let start = skip_gap(self.bytes, self.index, self.syntax)?;
        self.index = skip(self.bytes, start, is_word)?.max(start + 1);
        Ok(&self.bytes[start..self.index])
    }

    /// Consumes the next token if it is one of these.
    fn accept(&mut self, tokens: &'static str) -> Result<Option<&'static str>, ParseError> {
        let before = self.index;
        let found = find(tokens, self.token()?);
        if found.is_none() {
            self.index = before;
        }
        Ok(found)
    }

    fn expect(&mut self, tokens: &'static str) -> Result<&'static str, ParseError> {
        self.accept(tokens)?.ok_or_else(not_literal)
    }

    fn copy(&mut self, tokens: &'static str) -> Result<(), ParseError> {
        self.expect(tokens).map(|token| self.write(&[token]))
    }

    fn write(&mut self, texts: &[&str]) {
        self.out.extend(texts.iter().flat_map(|text| text.bytes()));
    }

    /// Wraps `out[start..]` in `before` and `after`.
    fn wrap(&mut self, start: usize, before: &str, after: &str) {
        self.out.splice(start..start, before.bytes());
        self.write(&[after]);
    }
}

/// MySQL writes `MULTIPOINT((1 2),(3 4))`, but MariaDB reads only `MULTIPOINT(1 2,3 4)`. Blanking the parentheses
/// cannot change where the string ends.
fn flatten_multipoints(quoted: &[u8]) -> Vec<u8> {
    const KEYWORD: &[u8] = b"MULTIPOINT";
    let mut text = quoted.to_vec();
    // The depth within the current MULTIPOINT.
    let mut depth = None;
    for (index, byte) in text.iter_mut().enumerate() {
        match (*byte, depth) {
            (b'(', Some(0)) => depth = Some(1),
            (b')', Some(1)) | (b',', Some(0)) => depth = None,
            (b'(', Some(1)) => (*byte, depth) = (b' ', Some(2)),
            (b')', Some(2)) => (*byte, depth) = (b' ', Some(1)),
            _ if quoted[index..].get(..KEYWORD.len()).is_some_and(|word| word.eq_ignore_ascii_case(KEYWORD)) => {
                depth = Some(0);
            }
            _ => {}
        }
    }
    text
}
