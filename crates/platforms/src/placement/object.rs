//! Accessors for Kubernetes objects, in which any field may be missing.

use serde_json::Value;

pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn count(value: &Value) -> usize {
    value.as_u64().and_then(|number| usize::try_from(number).ok()).unwrap_or(0)
}

/// Whether `labels` has every entry of the map `wanted`.
pub(super) fn has_labels(labels: &Value, wanted: &Value) -> bool {
    wanted.as_object().into_iter().flatten().all(|(key, value)| labels[key] == *value)
}

/// Whether `labels` meets every requirement of a list such as `matchExpressions`.
pub(super) fn meets_requirements(labels: &Value, requirements: &Value) -> bool {
    items(requirements).all(|requirement| {
        let value = &labels[text(&requirement["key"])];
        let is_listed = items(&requirement["values"]).any(|listed| listed == value);
        let number = |value: &Value| text(value).parse::<i64>().ok();
        let numbers = || number(value).zip(number(&requirement["values"][0]));
        match text(&requirement["operator"]) {
            "In" => is_listed,
            "NotIn" => !is_listed,
            "Exists" => !value.is_null(),
            "DoesNotExist" => value.is_null(),
            "Gt" => numbers().is_some_and(|(own, bound)| own > bound),
            "Lt" => numbers().is_some_and(|(own, bound)| own < bound),
            _ => false,
        }
    })
}
