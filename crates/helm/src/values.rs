//! Helm values.

use std::collections::BTreeMap;

use serde_json::Value;

/// Merges like several `--values` flags. A `null` is kept, because Helm uses it to remove the chart's default.
pub fn overlay(base: &mut Value, top: &Value) {
    match (base, top) {
        (Value::Object(base), Value::Object(top)) => {
            top.iter().for_each(|(key, value)| overlay(base.entry(key).or_insert(Value::Null), value));
        }
        (base, top) => *base = top.clone(),
    }
}

/// The scalars and empty collections in `value`, by paths such as `prefix.a[0].b`.
pub fn flatten<'v>(prefix: &str, value: &'v Value, leaves: &mut BTreeMap<String, &'v Value>) {
    match value {
        Value::Object(map) if !map.is_empty() => {
            map.iter().for_each(|(key, value)| flatten(&format!("{prefix}.{key}"), value, leaves));
        }
        Value::Array(list) if !list.is_empty() => {
            list.iter().enumerate().for_each(|(index, value)| flatten(&format!("{prefix}[{index}]"), value, leaves));
        }
        leaf => drop(leaves.insert(prefix.to_owned(), leaf)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn maps_are_merged_and_everything_else_is_replaced() {
        let mut values = json!({ "a": { "b": 1, "c": [1, 2], "d": 2 }, "e": "x" });
        overlay(&mut values, &json!({ "a": { "c": [3], "d": null }, "e": { "f": true } }));
        assert_eq!(values, json!({ "a": { "b": 1, "c": [3], "d": null }, "e": { "f": true } }));
    }
}
