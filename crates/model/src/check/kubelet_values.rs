//! The formats of kubelet values. A malformed one would otherwise fail only when the first kubelet restarts.

use serde_json::Value;

use crate::typos::character;

/// Every duration field has one of these words in its name.
const DURATION_WORDS: [&str; 5] = ["Age", "Frequency", "Interval", "Period", "Timeout"];
/// Fields in which a negative number has a meaning.
const SIGNED_FIELDS: [&str; 4] = ["evictionMaxPodGracePeriod", "nodeStatusMaxImages", "oomScoreAdj", "podPidsLimit"];

/// Whether Go's `time.ParseDuration` accepts the text.
fn is_duration(text: &str) -> bool {
    let is_numeric = |c: char| c.is_ascii_digit() || c == '.';
    let is_unit = |unit: &str| ["", "ns", "us", "µs", "ms", "s", "m", "h"].contains(&unit);
    text == "0" || (text.starts_with(is_numeric) && !text.ends_with(is_numeric) && text.split(is_numeric).all(is_unit))
}

fn is_number(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit() || c == '.') && text.parse::<f64>().is_ok()
}

fn is_quantity(text: &str) -> bool {
    let suffixes = ["", "n", "u", "m", "k", "M", "G", "T", "P", "E", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];
    suffixes.into_iter().any(|suffix| text.strip_suffix(suffix).is_some_and(is_number))
}

/// The format that a string in this field violates.
fn violated_format(name: &str, text: &str) -> Option<&'static str> {
    let (format, is_valid) = match name {
        "containerLogMaxSize" | "kubeReserved" | "systemReserved" => ("quantity", is_quantity(text)),
        "evictionHard" | "evictionMinimumReclaim" | "evictionSoft" => {
            ("threshold", is_quantity(text) || text.strip_suffix('%').is_some_and(is_number))
        }
        _ if DURATION_WORDS.into_iter().any(|word| name.contains(word)) => ("duration", is_duration(text)),
        _ => ("ascii", text.chars().all(|c| character::message_keyword(c).is_none())),
    };
    (!is_valid).then_some(format)
}

/// The first malformed part of a field's value, with the format that it should have.
pub(super) fn first_malformed(name: &str, value: &Value) -> Option<(String, &'static str)> {
    match value {
        Value::String(text) => violated_format(name, text).map(|format| (text.clone(), format)),
        Value::Number(number) if number.as_f64().is_some_and(|it| it < 0.0) && !SIGNED_FIELDS.contains(&name) => {
            Some((number.to_string(), "unsigned"))
        }
        Value::Array(list) => list.iter().find_map(|entry| first_malformed(name, entry)),
        Value::Object(map) => map.values().find_map(|entry| first_malformed(name, entry)),
        _ => None,
    }
}
