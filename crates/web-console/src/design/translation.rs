//! Translates the descriptions in the cluster file's JSON Schema, with the texts of the Chinese field reference.

use std::collections::BTreeMap;

use messages::Texts;
use serde_json::Value;

const CHINESE: &str = include_str!("../../../../docs/zh-CN/fields.toml");

/// The texts by `TYPE.KEY.text` and `TYPE.KEY.default`. The file has only tables and one-line strings, whose escapes
/// are those of JSON.
fn chinese_texts() -> BTreeMap<String, String> {
    let (mut table, mut all) = ("", BTreeMap::new());
    for line in CHINESE.lines() {
        if let Some(name) = line.strip_prefix('[') {
            table = name.trim_end_matches(']');
        } else if let Some((key, value)) = line.split_once(" = ")
            && let Ok(text) = serde_json::from_str(value)
        {
            all.insert(format!("{table}.{key}"), text);
        }
    }
    all
}

pub fn schema(texts: &Texts) -> Value {
    let mut schema = model::schema();
    if !texts.is_english() {
        let chinese = chinese_texts();
        translate("Cluster", &mut schema, &chinese, texts);
        for (name, definition) in schema["$defs"].as_object_mut().into_iter().flatten() {
            translate(name, definition, &chinese, texts);
        }
    }
    schema
}

fn translate(name: &str, definition: &mut Value, chinese: &BTreeMap<String, String>, texts: &Texts) {
    // The values of an enumeration have no translation. The editor shows their key's description instead.
    for value in definition.get_mut("oneOf").and_then(Value::as_array_mut).into_iter().flatten() {
        value.as_object_mut().and_then(|value| value.remove("description"));
    }
    for (key, property) in definition.get_mut("properties").and_then(Value::as_object_mut).into_iter().flatten() {
        let part = |part: &str| chinese.get(&format!("{name}.{key}.{part}")).map(String::as_str);
        let (Some(text), Some(english)) = (part("text"), property["description"].as_str()) else { continue };
        let literal = |label: &str| {
            english.lines().find_map(|line| line.strip_prefix(label)).filter(|value| value.starts_with('`'))
        };
        let line = |id: &str, value: Option<&str>| Some(texts.get(id, &[("value", value?.to_owned())]));
        let details = [
            line("console-schema-default", part("default").or_else(|| literal("Default: "))),
            line("console-schema-example", literal("Example: ")),
        ];
        let details: Vec<_> = details.into_iter().flatten().collect();
        property["description"] = format!("{text}\n\n{}", details.join("\n")).trim_end().into();
    }
}
