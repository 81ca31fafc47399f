//! The Kubernetes labels and taints of a host.

use std::collections::BTreeMap;

use super::{Findings, names};
use crate::kubernetes::{Taint, is_label_value};
use crate::{codes, raw};

/// Keys that follow from the host's roles, or that the kubelet sets at every start.
const RESERVED_KEYS: [&str; 5] = [
    "node-role.kubernetes.io/control-plane",
    "node-role.kubernetes.io/worker",
    "kubernetes.io/hostname",
    "kubernetes.io/os",
    "kubernetes.io/arch",
];
/// Kubernetes' controllers add and remove the taints with this prefix.
const CONDITION_TAINT_PREFIX: &str = "node.kubernetes.io/";

fn is_key(key: &str) -> bool {
    let (prefix, name) = key.split_once('/').map_or((None, key), |(prefix, name)| (Some(prefix), name));
    let is_prefix = |prefix: &str| names::is_dns_name(prefix) && prefix == prefix.to_ascii_lowercase();
    prefix.is_none_or(is_prefix) && !name.is_empty() && is_label_value(name)
}

/// Parses `KEY=VALUE:EFFECT` or `KEY:EFFECT`, as `kubectl taint` does.
fn parse_taint(text: &str) -> Option<Taint> {
    let (pair, effect) = text.rsplit_once(':')?;
    let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
    let valid =
        is_key(key) && is_label_value(value) && ["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect);
    valid.then(|| Taint { key: key.to_owned(), value: value.to_owned(), effect: effect.to_owned() })
}

pub(super) fn labels(host: &raw::Host, found: &mut Findings) -> BTreeMap<String, String> {
    for (key, value) in &host.labels {
        if !is_key(key) || !is_label_value(&value.value) {
            found.add(codes::NODE_LABEL.at(value.span).arg("label", format!("{key}={}", value.value)));
        } else if RESERVED_KEYS.contains(&key.as_str()) {
            found.add(codes::NODE_KEY_RESERVED.at(value.span).arg("key", key));
        }
    }
    host.labels.iter().map(|(key, value)| (key.clone(), value.value.clone())).collect()
}

pub(super) fn taints(host: &raw::Host, found: &mut Findings) -> Vec<Taint> {
    let mut taints: Vec<Taint> = Vec::new();
    for at in &host.taints {
        match parse_taint(&at.value) {
            None => found.add(codes::NODE_TAINT.at(at.span).arg("taint", &at.value)),
            Some(Taint { key, .. })
                if RESERVED_KEYS.contains(&key.as_str()) || key.starts_with(CONDITION_TAINT_PREFIX) =>
            {
                found.add(codes::NODE_KEY_RESERVED.at(at.span).arg("key", key));
            }
            Some(taint) if taints.iter().any(|other| (&other.key, &other.effect) == (&taint.key, &taint.effect)) => {
                found.add(codes::DUPLICATE_KEY.at(at.span).arg("key", taint.key));
            }
            Some(taint) => taints.push(taint),
        }
    }
    taints
}
