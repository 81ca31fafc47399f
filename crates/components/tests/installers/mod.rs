//! The schemas of the installers' input, taken from their sources. Installers silently ignore unknown keys.
//!
//! Each file here mirrors an input. A key with `!` is required, one list item describes all items, and a leaf lists the
//! allowed types: `text`, `number`, `flag`, `any`, or literal values.

use serde_json::Value;

/// The schema violations in the named file. Files that are not YAML have none.
pub fn schema_violations(file: &str, text: &str) -> Vec<String> {
    let types = match file {
        "config.yml" => include_str!("ocboot.yaml"),
        "cloudpods-values.yaml" => include_str!("cloudpods-chart.yaml"),
        "cluster.yml" => include_str!("rke.yaml"),
        "values.yaml" => include_str!("rainbond-chart.yaml"),
        "rainbond-values.yaml" => include_str!("rainbond-6-chart.yaml"),
        "rancher-values.yaml" => include_str!("rancher-chart.yaml"),
        // Kubernetes objects, which the API server validates in the lab tests.
        "rancher-service.yaml" | "rainbond-console-volume.yaml" | "rainbond-registry-volume.yaml" => {
            "{apiVersion!: v1, kind!: text, metadata!: any, spec!: any}"
        }
        "clusterConfig.yaml" | "clusterConfig-standby.yaml" => include_str!("dce.yaml"),
        "database-password" | "rancher.env" => return vec![],
        _ => panic!("no installer is known to read {file}"),
    };
    compare(&serde_saphyr::from_str(types).unwrap(), &serde_saphyr::from_str(text).unwrap(), "")
}

fn compare(schema: &Value, found: &Value, path: &str) -> Vec<String> {
    let fits = |kind: &str| match kind {
        "any" => true,
        "text" => found.is_string(),
        "number" => found.is_number(),
        "flag" => found.is_boolean(),
        value => found == value,
    };
    match (schema, found) {
        (Value::String(kinds), _) if kinds.split(" | ").any(fits) => vec![],
        (Value::Array(item), Value::Array(items)) => items.iter().flat_map(|it| compare(&item[0], it, path)).collect(),
        (Value::Object(keys), Value::Object(fields)) => {
            let missing = keys.keys().filter_map(|key| key.strip_suffix('!')).filter(|key| !fields.contains_key(*key));
            let nested = fields.iter().flat_map(|(key, value)| match keys.get(key).or(keys.get(&format!("{key}!"))) {
                Some(schema) => compare(schema, value, &format!("{path}.{key}")),
                None => vec![format!("{path}.{key} is not read")],
            });
            missing.map(|key| format!("{path}.{key} is missing")).chain(nested).collect()
        }
        _ => vec![format!("{path} is {found}")],
    }
}

#[test]
fn missing_unknown_and_mistyped_keys_are_schema_violations() {
    assert_eq!(
        schema_violations("cluster.yml", "nodes: [{ address: a, port: 22, role: [etcd, master], ip: b }]"),
        [".nodes.user is missing", ".nodes.ip is not read", ".nodes.port is 22", ".nodes.role is \"master\""]
    );
}
