//! Checks of a single key or value that several sections of the file share.

use super::Findings;
use crate::problem::{Code, Span};
use crate::yaml::At;
use crate::{codes, suggest};

/// Refuses each of these keys that is present, because it requires the key `needed`.
pub(super) fn refuse_keys_requiring(
    needed: &str,
    keys: impl IntoIterator<Item = (&'static str, Option<Span>)>,
    found: &mut Findings,
) {
    for (key, span) in keys.into_iter().filter_map(|(key, span)| Some((key, span?))) {
        found.add(codes::KEY_NEEDS.at(Span { len: 0, ..span }).arg("key", key).arg("needed", needed));
    }
}

/// Refuses a value that is not `is_valid`. `what` is a keyword that selects the message with the expected format.
pub(super) fn check_format(what: &str, text: &str, span: Span, is_valid: bool, found: &mut Findings) -> String {
    if !is_valid {
        found.add(codes::BAD_VALUE.at(Span { len: 0, ..span }).arg("what", what).arg("value", text));
    }
    text.to_owned()
}

/// Whether a text is not empty and contains only ASCII letters, digits and the characters in `extra`.
pub(super) fn is_alphanumeric_or(text: &str, extra: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || extra.contains(c))
}

pub(super) fn len_i64<T>(all: &[T]) -> i64 {
    i64::try_from(all.len()).unwrap_or(i64::MAX)
}

/// Parses one of a fixed set of keywords; the default if the key is absent.
pub(super) fn parse_keyword<T: Copy + Default>(
    key: &str,
    at: Option<&At<String>>,
    all: &[T],
    to_keyword: fn(T) -> &'static str,
    found: &mut Findings,
) -> T {
    let Some(at) = at else { return T::default() };
    all.iter().copied().find(|c| to_keyword(*c) == at.value).unwrap_or_else(|| {
        let keywords: Vec<_> = all.iter().map(|c| to_keyword(*c)).collect();
        let finding = codes::UNKNOWN_CHOICE.at(at.span).arg("key", key).arg("value", &at.value);
        let nearest = suggest::nearest(&at.value, keywords.iter().copied()).unwrap_or("none");
        found.add(finding.arg("nearest", nearest).arg("expected", keywords.join(", ")));
        T::default()
    })
}

/// Reports a value that is not one of `expected`, with a suggestion.
pub(super) fn report_unknown(code: Code, key: &'static str, at: &At<String>, expected: &[&str], found: &mut Findings) {
    let nearest = found.nearest(&at.value, expected.iter().copied());
    let finding = code.at(at.span).arg(key, &at.value).arg("nearest", nearest);
    found.add(finding.arg("expected", expected.join(", ")));
}
