//! The interface of the first release for scripts and Prometheus, which every later release must keep.

use std::collections::BTreeSet;

use serde_json::Value;

/// The lines of one section of `offered.txt`.
pub fn recorded_lines(section: &str) -> Vec<&'static str> {
    let heading = format!("[{section}]");
    let lines = include_str!("offered.txt").lines().skip_while(|line| *line != heading).skip(1);
    let lines: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    assert!(!lines.is_empty(), "nothing is recorded of {section}");
    lines
}

#[track_caller]
pub fn assert_still_present(section: &str, current: &BTreeSet<String>) {
    let missing: Vec<_> = recorded_lines(section).into_iter().filter(|line| !current.contains(*line)).collect();
    assert!(missing.is_empty(), "{section} no longer has {missing:#?}");
}

/// Asserts that every recorded key is still present, with a value of the same type.
#[track_caller]
pub fn assert_json(section: &str, json: &Value) {
    let has = |line: &&str| line.split_once(' ').is_some_and(|(path, kind)| has(json, path, kind));
    assert_still_present(section, &recorded_lines(section).into_iter().filter(has).map(str::to_owned).collect());
}

fn has(json: &Value, path: &str, kind: &str) -> bool {
    if let Some(rest) = path.strip_prefix("[]") {
        let empty = |list: &[Value]| list.is_empty() && rest.is_empty();
        return json.as_array().is_some_and(|list| empty(list) || list.iter().any(|element| has(element, rest, kind)));
    }
    let Some(path) = path.strip_prefix('.') else {
        return matches!(
            (json, kind),
            (Value::Bool(_), "flag") | (Value::String(_), "text") | (Value::Number(_), "number")
        );
    };
    let (key, rest) = path.split_at(path.find(['.', '[']).unwrap_or(path.len()));
    json.as_object().is_some_and(|map| map.iter().any(|(k, value)| (key == "*" || k == key) && has(value, rest, kind)))
}
