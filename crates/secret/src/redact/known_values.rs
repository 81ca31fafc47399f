//! Finds known secret values in a line, in one pass for each level of escaping.

use std::ops::Range;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD};
use zeroize::Zeroizing;

use super::decode::{backslash_escape, decode, percent_escape};

/// Shorter values occur inside too many other words.
const MIN_SUBSTRING_LENGTH: usize = 4;
/// Shorter encoded forms occur in identifiers and digests by chance.
const MIN_ENCODED_LENGTH: usize = 6;
/// The maximum nesting of escapes, as for a URL in a JSON document in a JSON log line.
const ESCAPE_LEVELS: usize = 3;
/// `base64` and PEM wrap their output, so a long encoded value is also searched for in pieces of this length.
const FRAGMENT_LENGTH: usize = 24;
/// Ends text that was cut to a maximum length, possibly inside a secret.
const ELLIPSIS: &[u8] = "…".as_bytes();

pub(super) struct KnownValues {
    /// The forms of all values, indexed by their first two bytes.
    buckets: Vec<Vec<Zeroizing<Vec<u8>>>>,
}

impl Default for KnownValues {
    fn default() -> Self {
        Self { buckets: vec![Vec::new(); 1 << 16] }
    }
}

fn bucket(text: &[u8]) -> Option<usize> {
    if let [first, second, ..] = text { Some(usize::from(*first) << 8 | usize::from(*second)) } else { None }
}

impl KnownValues {
    pub fn insert(&mut self, value: &str) {
        // The plain value, and its escaped forms for HTML forms, SQL and HTML.
        let html = value.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;");
        for form in [value.to_owned(), value.replace(' ', "+"), value.replace('\'', "''"), html] {
            self.insert_form(Zeroizing::new(form).as_bytes());
        }
        let hex: String = value.bytes().map(|byte| format!("{byte:02x}")).collect();
        let encoded = base64_forms(value.as_bytes()).into_iter().chain([hex.to_ascii_uppercase(), hex]);
        for form in encoded.filter(|form| form.len() >= MIN_ENCODED_LENGTH).map(Zeroizing::new) {
            self.insert_form(form.as_bytes());
        }
        let encoded = Zeroizing::new(STANDARD_NO_PAD.encode(value));
        // Lines of 64 and of 76 characters.
        for line in [64, 76].into_iter().filter(|width| encoded.len() > *width) {
            encoded
                .as_bytes()
                .chunks(line)
                .filter(|piece| piece.len() >= FRAGMENT_LENGTH)
                .for_each(|it| self.insert_form(it));
        }
    }

    fn insert_form(&mut self, form: &[u8]) {
        if let Some(forms) = bucket(form).map(|index| &mut self.buckets[index])
            && !forms.iter().any(|known| known.as_slice() == form)
        {
            forms.push(Zeroizing::new(form.to_vec()));
        }
    }

    pub fn find(&self, line: &str) -> Vec<Range<usize>> {
        self.find_escaped(line.as_bytes(), ESCAPE_LEVELS)
    }

    fn find_escaped(&self, text: &[u8], levels: usize) -> Vec<Range<usize>> {
        let mut found = self.find_literal(text);
        if levels > 0 {
            for decoded in [decode(text, percent_escape), decode(text, backslash_escape)].into_iter().flatten() {
                let ranges = self.find_escaped(&decoded.bytes, levels - 1);
                found.extend(ranges.into_iter().map(|range| decoded.offsets[range.start]..decoded.offsets[range.end]));
            }
        }
        found
    }

    fn find_literal(&self, text: &[u8]) -> Vec<Range<usize>> {
        let mut found = Vec::new();
        let is_word = |at: Option<usize>| at.and_then(|at| text.get(at)).is_some_and(u8::is_ascii_alphanumeric);
        for start in 0..text.len() {
            let rest = &text[start..];
            let Some(index) = bucket(rest) else { break };
            for form in &self.buckets[index] {
                let common = form.iter().zip(rest).take_while(|(one, other)| one == other).count();
                let matches = if common < form.len() {
                    common >= MIN_SUBSTRING_LENGTH && is_truncated(&rest[common..])
                } else {
                    common >= MIN_SUBSTRING_LENGTH || !(is_word(start.checked_sub(1)) || is_word(Some(start + common)))
                };
                if matches {
                    found.push(start..start + common);
                }
            }
        }
        found
    }
}

/// Whether the text was cut here, or inside the escape that begins here.
fn is_truncated(rest: &[u8]) -> bool {
    let max_offset = if matches!(rest.first(), Some(b'%' | b'\\')) { 6 } else { 1 };
    rest.windows(ELLIPSIS.len()).take(max_offset).any(|window| window == ELLIPSIS)
}

/// The Base64 forms of the value, alone and inside longer data such as `user:password`. There its encoding depends on
/// its offset modulo three, and the characters at both ends also depend on the neighbouring bytes.
fn base64_forms(value: &[u8]) -> Vec<String> {
    let mut forms = Vec::new();
    for engine in [STANDARD_NO_PAD, URL_SAFE_NO_PAD] {
        for offset in 0..3 {
            let shifted = Zeroizing::new([&[0; 2][..offset], value].concat());
            let encoded = Zeroizing::new(engine.encode(shifted.as_slice()));
            let (start, end) = ((offset * 8).div_ceil(6), shifted.len() * 8 / 6);
            forms.extend([encoded.get(start..), encoded.get(start..end)].into_iter().flatten().map(str::to_owned));
        }
    }
    forms
}
