//! Kubelet settings. The kubelet ignores unknown fields with a warning, so misspellings must be caught here.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{Findings, kubelet_values};
use crate::codes;
use crate::yaml::At;

/// Fields on which Quorate's certificates, probes, static pods and node registration depend.
const RESERVED_FIELDS: [&str; 27] = [
    "address",
    "apiVersion",
    "authentication",
    "authorization",
    "cgroupDriver",
    "clusterDomain",
    "containerRuntimeEndpoint",
    "enableServer",
    "healthzBindAddress",
    "healthzPort",
    "imageServiceEndpoint",
    "kind",
    "podCIDR",
    "podLogsDir",
    "port",
    "providerID",
    "readOnlyPort",
    "registerNode",
    "registerWithTaints",
    "rotateCertificates",
    "runOnce",
    "serverTLSBootstrap",
    "staticPodPath",
    "staticPodURL",
    "staticPodURLHeader",
    "tlsCertFile",
    "tlsPrivateKeyFile",
];

/// Header fields that are accepted and ignored, so that a whole configuration file can be pasted.
const HEADER: [(&str, &str); 2] = [("apiVersion", "kubelet.config.k8s.io/v1beta1"), ("kind", "KubeletConfiguration")];

struct Field {
    name: &'static str,
    since_minor: u32,
    kind: &'static str,
    /// The permitted keys of a mapping; empty if any key is permitted.
    keys: Vec<&'static str>,
}

fn fields() -> Vec<Field> {
    let parse = |line: &'static str| {
        let mut words = line.split(' ');
        let (name, since_minor, kind) = (words.next()?, words.next()?.parse().ok()?, words.next()?);
        Some(Field { name, since_minor, kind, keys: words.collect() })
    };
    include_str!("kubelet_fields.txt").lines().filter(|line| !line.starts_with('#')).filter_map(parse).collect()
}

/// Converts a scalar to a string, because the kubelet rejects `cpu: 1` where it expects a string.
fn as_text(value: &Value) -> Option<Value> {
    match value {
        Value::String(_) => Some(value.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string().into()),
        _ => None,
    }
}

/// Converts a value to the field's type. `None` if the types are incompatible.
fn convert(kind: &str, value: &Value) -> Option<Value> {
    match (kind, value) {
        ("text", _) => as_text(value),
        ("texts", Value::Object(map)) => map
            .iter()
            .map(|(key, value)| Some((key.clone(), as_text(value)?)))
            .collect::<Option<_>>()
            .map(Value::Object),
        ("boolean", Value::Bool(_))
        | ("number", Value::Number(_))
        | ("list", Value::Array(_))
        | ("mapping", Value::Object(_)) => Some(value.clone()),
        _ => None,
    }
}

/// The keys of a mapping, or of the mappings in a list.
fn keys(value: &Value) -> impl Iterator<Item = &String> {
    let entries = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    entries.iter().filter_map(Value::as_object).flat_map(|map| map.keys())
}

pub(super) fn check(raw: &BTreeMap<String, At<Value>>, minor: u32, found: &mut Findings) -> BTreeMap<String, Value> {
    let (fields, mut settings) = (fields(), BTreeMap::new());
    for (name, At { value, span }) in raw {
        if HEADER.contains(&(name.as_str(), value.as_str().unwrap_or_default())) {
            continue;
        }
        let unknown =
            |name: &str, nearest: &str| codes::KUBELET_UNKNOWN.at(*span).arg("name", name).arg("nearest", nearest);
        let Some(field) = fields.iter().find(|field| field.name == name) else {
            found.add(match RESERVED_FIELDS.contains(&name.as_str()) {
                true => codes::KUBELET_RESERVED.at(*span).arg("name", name),
                false => unknown(name, found.nearest(name, fields.iter().map(|field| field.name))),
            });
            continue;
        };
        // A missing version is reported separately.
        if minor != 0 && minor < field.since_minor {
            found.add(
                codes::KUBELET_TOO_NEW.at(*span).arg("name", name).arg("since", format!("1.{}", field.since_minor)),
            );
        }
        let Some(value) = convert(field.kind, value) else {
            let expected = if field.kind == "texts" { "mapping" } else { field.kind };
            found.add(codes::WRONG_TYPE.at(*span).arg("expected", expected).arg("meant", "none"));
            continue;
        };
        for key in keys(&value).filter(|key| !field.keys.is_empty() && !field.keys.contains(&key.as_str())) {
            found.add(unknown(&format!("{name}.{key}"), found.nearest(key, field.keys.iter().copied())));
        }
        if let Some((part, format)) = kubelet_values::first_malformed(name, &value) {
            found.add(codes::KUBELET_VALUE.at(*span).arg("name", name).arg("value", part).arg("format", format));
        }
        settings.insert(name.clone(), value);
    }
    settings
}
