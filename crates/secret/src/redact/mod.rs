//! Redacts secrets in text that the operator may share, by their known values and by patterns.

mod decode;
mod known_values;
mod patterns;

use std::ops::Range;

use self::known_values::KnownValues;
pub use self::patterns::is_sensitive_name;

/// The placeholder for each secret, whatever its length.
pub const REDACTED: &str = "[redacted]";

/// Redacts text. Without known values, it applies only the patterns.
#[derive(Default)]
pub struct Redactor {
    known: KnownValues,
}

impl Redactor {
    /// Redacts this value from now on, also if it is URL-encoded, backslash-escaped (as in JSON), in Base64 or in
    /// hexadecimal. A log splits a value at its line breaks, so each line is a value too.
    ///
    /// A value of two or three bytes matches only as a whole word. A single byte is ignored.
    pub fn add(&mut self, value: &str) {
        let value = value.trim();
        self.known.insert(value);
        if value.contains('\n') {
            // Shorter lines, such as a closing brace, are only syntax.
            let lines = value.lines().map(str::trim).filter(|line| line.len() >= 6 && !line.starts_with("-----"));
            lines.for_each(|line| self.known.insert(line));
        }
    }

    /// Adds the secrets that the patterns find in `text`, so that they are also redacted without their context.
    pub fn learn(&mut self, text: &str) {
        for line in text.lines() {
            let found = patterns::find(line).into_iter().filter_map(|range| line.get(range));
            found.filter(|value| value.len() >= 4).for_each(|value| self.add(value));
        }
    }

    /// Redacts `text` and preserves its line structure. Pass consecutive log lines together, because a private key
    /// spans several.
    pub fn redact(&self, text: &str) -> String {
        let mut redacted = String::with_capacity(text.len());
        let mut keys = patterns::KeyBlocks::default();
        for raw_line in text.split_inclusive('\n') {
            let line = raw_line.trim_end_matches(['\r', '\n']);
            // All searches see the original, so that one replacement cannot hide a part of another secret from them.
            let mut found = patterns::find(line);
            found.extend(keys.find(line));
            found.extend(self.known.find(line));
            replace(raw_line, found, &mut redacted);
        }
        redacted
    }
}

/// Appends `text`, with one replacement for each group of overlapping ranges.
fn replace(text: &str, mut ranges: Vec<Range<usize>>, output: &mut String) {
    ranges.sort_by_key(|range| range.start);
    let mut consumed = None;
    for range in ranges.into_iter().filter(|range| !range.is_empty()) {
        let (start, end) = (text.floor_char_boundary(range.start), text.ceil_char_boundary(range.end));
        if consumed.is_none_or(|consumed| start > consumed) {
            output.push_str(&text[consumed.unwrap_or(0)..start]);
            output.push_str(REDACTED);
        }
        consumed = consumed.max(Some(end));
    }
    output.push_str(&text[consumed.unwrap_or(0)..]);
}

#[cfg(test)]
mod tests;
