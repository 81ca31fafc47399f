//! The JSON Schema describes every key, and lists no key that validation refuses.

use serde_json::Value;

fn walk(path: &str, value: &Value, visit: &mut impl FnMut(&str, &Value)) {
    visit(path, value);
    match value {
        Value::Object(map) => map.iter().for_each(|(k, v)| walk(&format!("{path}/{k}"), v, visit)),
        Value::Array(list) => list.iter().for_each(|v| walk(&format!("{path}/-"), v, visit)),
        _ => {}
    }
}

#[test]
fn every_key_has_a_description_and_additional_properties_are_forbidden() {
    let schema = model::schema();
    let mut keys = 0;
    walk("", &schema, &mut |path, value| {
        let Some(properties) = value.get("properties").and_then(Value::as_object) else { return };
        assert_eq!(value["additionalProperties"], Value::Bool(false), "{path} is open");
        for (key, property) in properties {
            keys += 1;
            assert!(property.get("description").is_some(), "{path}: {key} has no description");
            assert!(key != "password", "{path} offers {key}");
        }
    });
    assert!(keys > 50, "{keys} keys");
}

#[test]
fn the_schema_lists_all_alternatives_and_enum_values() {
    let schema = model::schema();
    assert_eq!(schema["properties"]["apiVersion"]["const"], "quorate.dev/v1alpha1");
    for (definition, alternatives) in [("Endpoint", 4), ("Database", 4), ("Storage", 3), ("Service", 3), ("Run", 3)] {
        assert_eq!(schema["$defs"][definition]["oneOf"].as_array().map(Vec::len), Some(alternatives), "{definition}");
    }
    assert_eq!(schema["$defs"]["SecretSource"]["maxProperties"], 1);
    assert_eq!(schema["$defs"]["Notify"]["properties"]["language"]["enum"], serde_json::json!(["en", "zh-CN", null]));
    let roles = schema["$defs"]["Role"].to_string();
    for role in model::Role::ALL {
        assert!(roles.contains(role.as_str()), "{roles} lacks {}", role.as_str());
    }
    let assert_lists = |values: &[&str], type_name: &str| {
        let schema = schema["$defs"][type_name].to_string();
        values.iter().for_each(|w| assert!(schema.contains(&format!("\"{w}\"")), "{schema} lacks {w}"));
    };
    assert_lists(&model::PlatformKind::ALL.map(model::PlatformKind::as_str), "PlatformKind");
    assert_lists(&model::Capability::FOR_SERVICES.map(model::Capability::id), "Capability");
    assert_lists(&model::Charset::ALL.map(model::Charset::as_str), "Charset");
    assert_lists(&model::BalancerKind::ALL.map(model::BalancerKind::as_str), "Through");
}
