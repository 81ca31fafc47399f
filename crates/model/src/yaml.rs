//! The wrapper of the YAML library: parses text into raw types with positions, and converts errors into problems.
//!
//! Library errors are mapped individually instead of printed, because their messages may quote a value from the file,
//! which may be a password.

use std::borrow::Cow;

use serde::de::DeserializeSeed;
use serde::{Deserialize, Deserializer};
use serde_saphyr::options::{DuplicateKeyPolicy, MergeKeyPolicy};
use serde_saphyr::{Error, ExternalMessageSource, Location, Spanned};

use crate::problem::{Problem, Span};
use crate::{codes, suggest, yaml_errors};

/// Largest file that is read, in bytes: a hundred hosts need about 20 KiB.
pub(crate) const MAX_BYTES: usize = 8 * 1024 * 1024;

/// A key that is parsed only so that it can be refused with a specific message. It is never suggested.
const UNSUGGESTED_KEY: &str = "password";

/// The `expected` text that identifies an empty list of engine images among the library's errors.
pub(crate) const AT_LEAST_ONE_IMAGE: &str = "at least one engine image";

/// A value with its position.
#[derive(Clone, Debug, Default)]
pub(crate) struct At<T> {
    pub value: T,
    pub span: Span,
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for At<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Spanned { value, referenced, .. } = Spanned::<T>::deserialize(deserializer)?;
        Ok(Self { value, span: span(&referenced) })
    }
}

/// A value, and the position of its definition. For an alias, that is the position of the anchor.
pub(crate) fn with_definition<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<(At<T>, Span), D::Error> {
    let Spanned { value, referenced, defined, .. } = Spanned::<T>::deserialize(deserializer)?;
    Ok((At { value, span: span(&referenced) }, span(&defined)))
}

impl<T: schemars::JsonSchema> schemars::JsonSchema for At<T> {
    fn inline_schema() -> bool {
        T::inline_schema()
    }

    fn schema_name() -> Cow<'static, str> {
        T::schema_name()
    }

    fn schema_id() -> Cow<'static, str> {
        T::schema_id()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        T::json_schema(generator)
    }
}

/// An optional key that also records whether it was present without a value, which causes a warning.
#[derive(Debug)]
pub(crate) struct OptionalKey<T> {
    pub value: Option<T>,
    pub empty: bool,
}

impl<T> Default for OptionalKey<T> {
    fn default() -> Self {
        Self { value: None, empty: false }
    }
}

pub(crate) fn optional_key<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<OptionalKey<T>, D::Error> {
    Option::deserialize(deserializer).map(|value| OptionalKey { empty: value.is_none(), value })
}

/// The problem for a file of `size` bytes that exceeds the limit.
pub(crate) fn too_large(size: usize) -> Problem {
    codes::FILE_TOO_LARGE.at(Span::START).arg("size", size).arg("limit", MAX_BYTES)
}

/// Whether the text contains only blank lines, comments, document markers and nulls.
pub(crate) fn is_blank(text: &str) -> bool {
    text.lines().map(str::trim).all(|line| line.starts_with('#') || matches!(line, "" | "---" | "..." | "null" | "~"))
}

/// Reads one document.
pub(crate) fn read<'de, T: Deserialize<'de>>(text: &'de str) -> Result<T, Problem> {
    serde_saphyr::from_str_with_options(text, options()).map_err(|e| problem(&e, text))
}

/// Reads a Helm or Kubernetes document, which may be deeply nested and repeat keys. The error is the line of the
/// problem.
pub(crate) fn read_foreign<'de, T: Deserialize<'de>>(text: &'de str) -> Result<T, usize> {
    serde_saphyr::from_str_with_options(text, foreign_options(DuplicateKeyPolicy::FirstWins))
        .map_err(|e| problem(&e, text).span.line as usize)
}

/// Reads the non-empty documents of a Helm values file. A duplicate key is an error.
pub(crate) fn read_foreign_documents<'de, T: Deserialize<'de>>(text: &'de str) -> Result<Vec<T>, Problem> {
    serde_saphyr::from_multiple_with_options(text, foreign_options(DuplicateKeyPolicy::Error))
        .map_err(|e| problem(&e, text))
}

fn foreign_options(duplicates: DuplicateKeyPolicy) -> serde_saphyr::Options {
    serde_saphyr::options! {
        budget: serde_saphyr::budget! { max_depth: 128, max_events: 4_000_000, max_nodes: 2_000_000 },
        duplicate_keys: duplicates,
        legacy_octal_numbers: true,
        non_finite_float_policy: serde_saphyr::options::NonFiniteFloatPolicy::AsString,
        with_snippet: false,
    }
}

/// Parses one document with the caller's visitor.
pub(crate) fn read_with<'de, S: DeserializeSeed<'de>>(text: &'de str, seed: S) -> Result<S::Value, Problem> {
    serde_saphyr::with_deserializer_from_str_with_options(text, options(), |deserializer| {
        seed.deserialize(deserializer)
    })
    .map_err(|e| problem(&e, text))
}

fn options() -> serde_saphyr::Options {
    // Aliases are for a handful of repeated settings; anything near these limits is an attack or an accident.
    serde_saphyr::options! {
        budget: serde_saphyr::budget! {
            max_depth: 32,
            max_documents: 2,
            // Enough for ten thousand hosts.
            max_events: 600_000,
            max_nodes: 300_000,
            max_aliases: 1_000,
            max_anchors: 1_000,
            max_recorded_anchor_events: 50_000,
            max_recorded_anchor_bytes: 4 * MAX_BYTES,
            max_merge_keys: 1_000,
        },
        alias_limits: serde_saphyr::alias_limits! {
            max_total_replayed_events: 50_000,
            max_replay_stack_depth: 16,
        },
        merge_keys: MergeKeyPolicy::Merge,
        // A commit hash such as 12e4567 looks like an overflowing number.
        non_finite_float_policy: serde_saphyr::options::NonFiniteFloatPolicy::AsString,
        with_snippet: false,
    }
}

fn span(location: &Location) -> Span {
    if *location == Location::UNKNOWN {
        return Span::START;
    }
    let bytes = location.span();
    Span {
        offset: bytes.byte_offset().and_then(|n| usize::try_from(n).ok()).unwrap_or(0),
        len: bytes.byte_len().and_then(|n| usize::try_from(n).ok()).unwrap_or(0),
        line: u32::try_from(location.line()).unwrap_or(u32::MAX).max(1),
        column: u32::try_from(location.column()).unwrap_or(u32::MAX).max(1),
    }
}

/// Converts a line or column number for a `Span`, saturating on overflow.
pub(crate) fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// The position of an error. Scanner errors have only a line and a column, so their offset is computed.
fn error_span(location: &Location, text: &str) -> Span {
    let position = span(location);
    if *location == Location::UNKNOWN || location.span().byte_offset().is_some() {
        return position;
    }
    let mut lines = text.split_inclusive('\n');
    let before: usize = lines.by_ref().take(position.line as usize - 1).map(str::len).sum();
    let line = lines.next().unwrap_or_default().trim_end_matches(['\n', '\r']);
    let inside = line.char_indices().nth(position.column as usize - 1).map_or(line.len(), |(at, _)| at);
    Span { offset: before + inside, len: 0, ..position }
}

fn problem(error: &Error, text: &str) -> Problem {
    // Report an error in an aliased value at the alias, because the anchored value may be valid elsewhere.
    let place = error.location().map_or(Span::START, |l| self::error_span(&l, text));
    let error = match error.without_snippet() {
        Error::AliasError { error, .. } => error,
        other => other,
    };
    match error {
        Error::Eof { .. } => codes::YAML_EMPTY.at(place),
        Error::MultipleDocuments { .. } => codes::YAML_DOCUMENTS.at(place),
        Error::SerdeUnknownField { field, expected, .. } => unknown_key(field, expected.iter().copied(), place),
        Error::DuplicateMappingKey { key, .. } => {
            codes::DUPLICATE_KEY.at(place).arg("key", key.as_deref().unwrap_or("?"))
        }
        Error::SerdeMissingField { field, .. } => codes::MISSING_KEY.at(place).arg("key", field),
        Error::SerdeInvalidLength { expected, .. } if expected == AT_LEAST_ONE_IMAGE => codes::ENGINES_EMPTY.at(place),
        Error::SerdeInvalidType { expected, .. }
        | Error::SerdeInvalidValue { expected, .. }
        | Error::SerdeInvalidLength { expected, .. } => wrong_type(expected, place, text),
        Error::Unexpected { expected, .. } => wrong_type(expected, place, text),
        Error::InvalidScalar { ty, .. } => wrong_type(ty, place, text),
        Error::NullIntoString { .. } | Error::TaggedScalarCannotDeserializeIntoString { .. } => {
            wrong_type("string", place, text)
        }
        Error::Budget { .. }
        | Error::AliasReplayLimitExceeded { .. }
        | Error::AliasExpansionLimitExceeded { .. }
        | Error::AliasReplayStackDepthExceeded { .. }
        | Error::AliasReplayCounterOverflow { .. } => codes::YAML_LIMIT.at(place),
        Error::UnknownAnchor { .. } => codes::YAML_ALIAS.at(place),
        Error::ExternalMessage { source, .. } => {
            let detail = match source.as_ref() {
                ExternalMessageSource::Parser(error) => yaml_errors::error_keyword(error.kind()),
                _ => "other",
            };
            codes::YAML_SYNTAX.at(place).arg("detail", detail)
        }
        _ if place == Span::START => codes::YAML_SYNTAX.at(place).arg("detail", "other"),
        _ => wrong_type("value", place, text),
    }
}

/// The problem for an unknown key, given the keys that are valid at this position.
pub(crate) fn unknown_key<'e>(key: &str, expected: impl Iterator<Item = &'e str>, span: Span) -> Problem {
    if ["password", "passwd", "pass", "pwd", "passphrase"].contains(&key.to_ascii_lowercase().as_str()) {
        return codes::PLAIN_PASSWORD.at(span).arg("key", key);
    }
    let valid_keys: Vec<&str> = expected.filter(|e| *e != UNSUGGESTED_KEY).collect();
    let in_service = valid_keys.contains(&"healthcheck") || valid_keys.contains(&"start_period");
    if let Some(advice) = suggest::compose_advice(key).filter(|_| in_service) {
        return codes::COMPOSE_KEY.at(span).arg("key", key).arg("advice", advice);
    }
    let nearest = suggest::nearest(key, valid_keys.iter().copied());
    let mut problem = codes::UNKNOWN_KEY
        .at(span)
        .arg("key", key)
        .arg("nearest", nearest.unwrap_or(if valid_keys.is_empty() { "empty" } else { "none" }));
    // Bypass `arg`, which truncates: this list does not come from the file.
    problem.args.insert("expected", valid_keys.join(", "));
    problem
}

/// Reduces the type that the library expected to a keyword that the messages can translate.
fn wrong_type(expected: &str, span: Span, text: &str) -> Problem {
    let expected = expected.to_ascii_lowercase();
    let has = |words: &[&str]| words.iter().any(|w| expected.contains(w));
    let kind = if has(&["mapping", "map", "struct", "secretsource"]) {
        "mapping"
    } else if has(&["sequence", "list", "array"]) {
        "list"
    } else if has(&["string", "str", "scalar"]) {
        "text"
    } else if has(&["bool"]) {
        "boolean"
    } else if has(&["int", "i64", "u64", "u32", "u16", "u8", "number", "float"]) {
        "number"
    } else {
        "other"
    };
    let written = text.get(span.offset..span.offset + span.len).unwrap_or_default().trim();
    let before = text.get(..span.offset).unwrap_or_default();
    let hint = suggested_value(kind, written).unwrap_or_else(|| hint_for_key(kind, before).to_owned());
    codes::WRONG_TYPE.at(span).arg("expected", kind).arg("meant", hint)
}

/// Selects the hint for keys that other tools write in a different shape. `before` is the text up to the value.
fn hint_for_key(kind: &str, before: &str) -> &'static str {
    let key = before.rsplit([' ', '\r', '\n', '{', ',']).find_map(|word| word.strip_suffix(':'));
    match (kind, key) {
        ("mapping", Some("registryMirrors")) => "mirrors",
        ("mapping", Some("args")) => "flags",
        ("mapping", Some("labels")) => "labels",
        ("mapping", Some("audit")) => "audit",
        ("mapping", Some("install")) => "install",
        ("text", Some("taints")) => "taints",
        ("text", Some("env" | "environment")) if before.trim_end().ends_with(['-', '[', ',']) => "assignment",
        _ => "none",
    }
}

/// The corrected value, if it is unambiguous. Only list items and digits are shown, because no secret belongs in a list
/// or a number.
fn suggested_value(kind: &str, written: &str) -> Option<String> {
    let is_word = |w: &str| !w.is_empty() && w.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    match kind {
        "list" if written.split([',', ' ']).filter(|w| !w.is_empty()).all(is_word) && !written.is_empty() => {
            let words: Vec<&str> = written.split([',', ' ']).filter(|w| !w.is_empty()).collect();
            Some(format!("[{}]", words.join(", ")))
        }
        "number" => normalize_decimal(written),
        _ => None,
    }
}

/// Normalises a number that has leading zeros or underscores.
pub(crate) fn normalize_decimal(written: &str) -> Option<String> {
    let digits = written.replace('_', "");
    let number = digits.trim_start_matches('0');
    let number = if number.is_empty() { "0" } else { number };
    (!digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit())).then(|| number.to_owned())
}
