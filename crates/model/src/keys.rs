//! Finds all unknown keys, and keys without a value.
//!
//! The parser stops at the first unknown key, but the same typo often occurs on several hosts. A second pass therefore
//! compares the file with its schema. That pass also finds keys without a value, which the parser ignores.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::LazyLock;

use serde::de::{Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::Value;

use crate::problem::Problem;
use crate::schema::schema;
use crate::types::FileWarning;
use crate::typos::source::Source;
use crate::values;
use crate::yaml::{self, At};

/// Cached, because generating the schema takes longer than parsing most files.
static SCHEMA: LazyLock<Value> = LazyLock::new(schema);

/// All unknown keys in file order, up to the first syntax error. `first` is the key at which the parser stopped.
pub(crate) fn unknown_keys(text: &str, first: &Problem) -> Vec<Problem> {
    let mut found = KeyFindings::in_file(text).unknown;
    found.sort_by_key(|problem| problem.span);
    // The schema lists the expected keys alphabetically. Use the parser's order, which is that of the documentation.
    if let Some(keys) = first.args.get("expected") {
        let sorted = |keys: &str| keys.split(", ").map(str::to_owned).collect::<BTreeSet<_>>();
        let known = sorted(keys);
        for listed in found.iter_mut().filter_map(|problem| problem.args.get_mut("expected")) {
            if listed.len() == keys.len() && sorted(listed) == known {
                listed.clone_from(keys);
            }
        }
    }
    found
}

/// Warnings for keys that are present but have no value.
pub fn empty_key_warnings(text: &str) -> Vec<FileWarning> {
    let mut found = KeyFindings::default();
    // Use no schema, so that this also works for other files, such as bundle recipes.
    let source = Source::new(text);
    let _ = yaml::read_with(&source.text, KeyVisitor { root: &Value::Null, schema: None, found: &mut found });
    let to_warning = |(parents, key): (Vec<String>, At<String>)| {
        let parents: Vec<&str> = parents.iter().map(String::as_str).collect();
        let misread =
            |kind: &'static str| FileWarning::Misread { kind, args: vec![("line", key.span.line.to_string())] };
        if values::INLINE_VALUE_PATHS.iter().any(|root| parents.starts_with(root)) {
            // In Helm values and patches, a null removes a setting. An explicit `null` is intended.
            let rest = source.text.get(key.span.offset + key.span.len..).unwrap_or_default();
            let value = rest.trim_start_matches(['"', '\'', ':', ' ', '\t']);
            let is_explicit = ["null", "Null", "NULL", "~"].iter().any(|null| value.starts_with(null));
            (!is_explicit).then(|| misread("values-empty"))
        } else if parents == ["spec", "platform"] && key.value == "install" {
            Some(misread("install-empty"))
        } else {
            // Validation reports an empty `tls` itself.
            (key.value != "tls").then(|| FileWarning::NoValue(key.value.clone(), key.span.line))
        }
    };
    found.empty.into_iter().filter_map(to_warning).collect()
}

#[derive(Default)]
struct KeyFindings {
    unknown: Vec<Problem>,
    /// Keys without a value, each with its parent keys.
    empty: Vec<(Vec<String>, At<String>)>,
    /// The parent keys of the current value.
    path: Vec<String>,
}

impl KeyFindings {
    fn in_file(text: &str) -> Self {
        let (schema, mut found): (&Value, _) = (&SCHEMA, Self::default());
        // Errors are ignored, because the main parse reports them.
        let _ = yaml::read_with(text, KeyVisitor { root: schema, schema: Some(schema), found: &mut found });
        found
    }
}

/// Whether this key belongs directly under `spec`.
pub(crate) fn is_spec_key(key: &str) -> bool {
    let spec =
        KeyVisitor { root: &SCHEMA, schema: SCHEMA.pointer("/properties/spec"), found: &mut KeyFindings::default() }
            .resolved();
    spec.and_then(|spec| spec.get("properties")?.get(key)).is_some()
}

/// A visitor that compares one value of the file with its part of the schema.
struct KeyVisitor<'s, 'f> {
    root: &'s Value,
    /// `None` allows any value.
    schema: Option<&'s Value>,
    found: &'f mut KeyFindings,
}

impl<'s> KeyVisitor<'s, '_> {
    /// The part of the schema that lists the keys or items, after resolving references and nullable wrappers.
    fn resolved(&self) -> Option<&'s Value> {
        let mut schema = self.schema?;
        loop {
            schema = if let Some(name) = schema.get("$ref").and_then(Value::as_str) {
                self.root.pointer(name.strip_prefix('#')?)?
            } else if let Some(choices) = schema.get("anyOf").and_then(Value::as_array) {
                choices.iter().find(|choice| choice.get("type").and_then(Value::as_str) != Some("null"))?
            } else {
                return Some(schema);
            };
        }
    }
}

impl<'de> DeserializeSeed<'de> for KeyVisitor<'_, '_> {
    /// Whether the value is not null.
    type Value = bool;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<bool, D::Error> {
        match self.resolved() {
            Some(schema)
                if schema.get("properties").is_some()
                    || schema.get("additionalProperties").is_some_and(Value::is_object) =>
            {
                deserializer.deserialize_any(self)
            }
            Some(schema) if schema.get("items").is_some() => deserializer.deserialize_any(self),
            None => deserializer.deserialize_any(self),
            _ => Option::<IgnoredAny>::deserialize(deserializer).map(|value| value.is_some()),
        }
    }
}

impl<'de> Visitor<'de> for KeyVisitor<'_, '_> {
    type Value = bool;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("anything")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<bool, A::Error> {
        let here = self.resolved();
        let known = here.and_then(|here| here.get("properties")).and_then(Value::as_object);
        let additional = here.and_then(|here| here.get("additionalProperties"));
        while let Some(key) = map.next_key::<At<String>>()? {
            let value = known.and_then(|known| known.get(&key.value));
            if let Some(known) = known
                && value.is_none()
                && additional == Some(&Value::Bool(false))
            {
                self.found.unknown.push(yaml::unknown_key(&key.value, known.keys().map(String::as_str), key.span));
            }
            // Services may be a mapping by name instead of a list.
            let here = value
                .or(additional.filter(|additional| additional.is_object()))
                .or(here.and_then(|here| here.get("items")));
            self.found.path.push(key.value.clone());
            let has_value = map.next_value_seed(KeyVisitor { root: self.root, schema: here, found: self.found })?;
            self.found.path.pop();
            if !has_value {
                self.found.empty.push((self.found.path.clone(), key));
            }
        }
        Ok(true)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<bool, A::Error> {
        let here = self.resolved().and_then(|here| here.get("items"));
        while list.next_element_seed(KeyVisitor { root: self.root, schema: here, found: self.found })?.is_some() {}
        Ok(true)
    }

    fn visit_str<E>(self, _: &str) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_bool<E>(self, _: bool) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_i64<E>(self, _: i64) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_u64<E>(self, _: u64) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_i128<E>(self, _: i128) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_u128<E>(self, _: u128) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_f64<E>(self, _: f64) -> Result<bool, E> {
        Ok(true)
    }

    fn visit_unit<E>(self) -> Result<bool, E> {
        Ok(false)
    }
}

#[cfg(test)]
mod tests {
    use crate::{FileWarning, Preset, empty_key_warnings, parse, preset};

    #[test]
    fn keys_without_a_value_are_reported() {
        let text = preset(Preset::ThreeNode);
        assert_eq!(empty_key_warnings(text), []);
        let more = "  notify:\n  services:\n    - { name: a, role: control, run: { once: , command: [/a], files: { a: \"b:\\n\" } } }\n";
        let empty = |key: &str, line: usize| {
            FileWarning::NoValue(key.to_owned(), crate::yaml::saturating_u32(text.lines().count() + line))
        };
        assert_eq!(empty_key_warnings(&format!("{text}{more}")), [empty("notify", 1), empty("once", 3)]);
    }

    #[test]
    fn a_misspelt_key_is_reported_on_every_host() {
        let text = preset(Preset::ThreeNode).replace("failureDomain:", "failureDomian:").replace("address:", "adress:");
        let problems = parse(&text).unwrap_err().0;
        assert_eq!(problems.len(), text.matches("failureDomian:").count() + text.matches("adress:").count());
        for problem in problems {
            let (key, span) = (&problem.args["key"], problem.span);
            assert!(text[span.offset..].starts_with(key.as_str()), "{problem}");
            let line = text.lines().nth(span.line as usize - 1).unwrap();
            assert!(
                line.chars().skip(span.column as usize - 1).collect::<String>().starts_with(key.as_str()),
                "{problem}"
            );
        }
    }

    #[test]
    fn thousands_of_unknown_keys_are_all_reported() {
        let host =
            |n: usize| format!("    - {{ name: h{n}, adress: 10.0.{}.{}, roles: [compute] }}\n", n / 250, n % 250);
        let hosts: String = (0..5000).map(host).collect();
        let text = format!(
            "apiVersion: quorate.dev/v1alpha1\nkind: Cluster\nmetadata: {{ name: a }}\nspec:\n  hosts:\n{hosts}"
        );
        assert_eq!(parse(&text).unwrap_err().0.len(), 5000);
    }
}
