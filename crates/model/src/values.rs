//! Helm values, in a values file or in the cluster file.

use std::collections::BTreeMap;

use granit_parser::{Event, Parser, ScalarStyle};
use serde_json::Value;

use crate::codes;
use crate::problem::Problem;
use crate::typos::character::is_non_ascii_space;
use crate::yaml::{self, At};

/// The key paths of the cluster file's inline maps for Helm and Kubernetes.
pub(crate) const INLINE_VALUE_PATHS: [&[&str]; 2] =
    [&["spec", "platform", "install", "values"], &["spec", "platform", "install", "patches", "merge"]];

/// Parses the documents of a values file as Helm does, except that a repeated key is refused.
pub fn parse_values(text: &str) -> Result<Vec<BTreeMap<String, Value>>, Problem> {
    let map = |document: At<Value>| match document.value {
        Value::Object(map) => Ok(map.into_iter().collect()),
        _ => Err(codes::WRONG_TYPE.at(document.span).arg("expected", "mapping").arg("meant", "none")),
    };
    yaml::read_foreign_documents::<At<Value>>(text)?.into_iter().map(map).collect()
}

/// Finds likely errors in the map at the key path `root`, up to the first syntax error. Returns the kind and line of
/// each. The kind selects the message `misread-<kind>`.
pub fn lint_values(text: &str, root: &[&str]) -> Vec<(&'static str, usize)> {
    // One entry for each open collection. A map has its latest key, and whether that key's value comes next.
    let mut open: Vec<Option<(String, bool)>> = Vec::new();
    let mut mistakes = Vec::new();
    for (event, span) in Parser::new_from_str(text).map_while(Result::ok) {
        let (scalar, is_plain, tag) = match &event {
            Event::Scalar(value, style, _, tag) => (&**value, matches!(style, ScalarStyle::Plain), tag.as_deref()),
            Event::MappingStart(_, _, tag) | Event::SequenceStart(_, _, tag) => ("", false, tag.as_deref()),
            Event::Alias(_) => ("", false, None),
            Event::MappingEnd | Event::SequenceEnd => {
                open.pop();
                continue;
            }
            _ => continue,
        };
        let mut is_key = false;
        if let Some(Some((key, awaits_value))) = open.last_mut() {
            is_key = !*awaits_value;
            *awaits_value = is_key;
            if is_key {
                scalar.clone_into(key);
            }
        }
        let path: Vec<&str> = open.iter().flatten().map(|(key, _)| key.as_str()).collect();
        if path.starts_with(root) {
            if is_plain && scalar.starts_with(is_non_ascii_space) {
                mistakes.push(("values-space", span.start.line()));
            } else if is_plain && is_key && path.len() == root.len() + 1 && scalar.contains('.') {
                mistakes.push(("values-dots", span.start.line()));
            }
            if tag.is_some_and(|tag| tag.original_handle() != "!!") {
                mistakes.push(("values-tag", span.tag_start().unwrap_or(span.start).line()));
            }
        }
        match event {
            Event::MappingStart(..) => open.push(Some((String::new(), false))),
            Event::SequenceStart(..) => open.push(None),
            _ => {}
        }
    }
    mistakes
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn documents_and_octal_numbers_are_read_as_helm_reads_them() {
        let documents = parse_values("---\na: 0644\n---\n# empty\n---\nb: null\n---\n").unwrap();
        assert_eq!(json!(documents), json!([{ "a": 420 }, { "b": null }]));
        assert!(parse_values("# empty\n").unwrap().is_empty());
    }

    #[test]
    fn a_helm_values_parse_error_has_a_code_and_line_but_leaks_no_value() {
        for (text, code, line) in [
            ("a: hunter2\nb: 2\na: hunter2\n", "duplicate-key", 3),
            ("a: 1\nb: hunter2: c\n", "yaml-syntax", 2),
            ("a: 1\n---\nhunter2\n", "wrong-type", 3),
        ] {
            let problem = parse_values(text).unwrap_err();
            assert_eq!((problem.code, problem.span.line), (code, line), "{text}");
            assert!(!problem.to_string().contains("hunter2"), "{problem}");
        }
    }

    #[test]
    fn likely_errors_in_values_are_reported_with_their_line() {
        let text = "a.b: 1\nc:\n\u{3000}d: 2\ne: [!secret f]\ng: { h.i: !!str 3 }\n'j.k': l.m\nn.o: 4\n";
        let expected = [("values-dots", 1), ("values-space", 3), ("values-tag", 4), ("values-dots", 7)];
        assert_eq!(lint_values(text, &[]), expected);
        assert_eq!(lint_values(text, &["g"]), [("values-dots", 5)]);
    }
}
