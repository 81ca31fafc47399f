//! Recognises the configuration files of other tools by their top-level keys.

use crate::problem::{Problem, Span};
use crate::{codes, yaml};

/// The `apiVersion` values of other cluster tools, each with the tool's name.
const API_VERSIONS: [(&str, &str); 8] = [
    ("rainbond.io", "Rainbond"),
    ("provision.daocloud.io", "DCE"),
    ("k0sctl.", "k0sctl"),
    ("kubekey.", "KubeKey"),
    ("kubeadm.", "kubeadm"),
    ("kind.x-k8s.io", "kind"),
    ("cluster.x-k8s.io", "Cluster API"),
    ("k3d.io", "k3d"),
];

/// Prefixes of `apiVersion` in Kubernetes manifests, excluding extension APIs.
const KUBERNETES_API_PREFIXES: [&str; 5] = ["apps/", "batch/", "autoscaling/", "policy/", "extensions/"];

/// Top-level keys that identify a tool if all of them are present.
const IDENTIFYING_KEYS: [(&[&str], &str); 7] = [
    (&["clusters", "contexts"], "kubectl"),
    (&["primary_master_node"], "Cloudpods"),
    (&["mariadb_node"], "Cloudpods"),
    (&["- hosts"], "Ansible"),
    (&["all"], "Ansible"),
    (&["nodes"], "RKE"),
    (&["services"], "Compose"),
];

/// Reports the tool that the file belongs to, at the key that identifies it.
pub(crate) fn detect(text: &str) -> Option<Problem> {
    let report = |tool, span| codes::OTHER_TOOL.at(span).arg("tool", tool);
    let mut keys: Vec<(&str, &str, Span)> = Vec::new();
    let mut offset = 0;
    for (number, line) in text.split_inclusive('\n').enumerate() {
        let span = Span { offset, len: line.trim_end().len(), line: yaml::saturating_u32(number + 1), column: 1 };
        offset += line.len();
        let line = line.trim_end();
        if line.is_empty() || line.starts_with(['#', ' ', '\t']) || line == "---" {
            continue;
        }
        if keys.is_empty() {
            if line.starts_with('<') {
                return Some(report("markup", span));
            }
            if is_setting(line) && !line.split('=').next().unwrap_or_default().contains(|c: char| c.is_lowercase()) {
                return Some(report("settings", span));
            }
            if is_setting(line) || line.starts_with("[[") {
                return Some(report("TOML", span));
            }
            if is_section(line) {
                let toml = text[offset..].lines().find(|line| !line.trim().is_empty()).is_some_and(is_setting);
                return Some(report(if toml { "TOML" } else { "Ansible" }, span));
            }
        }
        let Some((key, value)) = line.split_once(':') else { continue };
        keys.push((key, value, span));
    }
    let find_key = |wanted: &str| keys.iter().find(|(key, ..)| *key == wanted);
    let by_version = find_key("apiVersion").and_then(|(_, value, span)| {
        let (_, tool) = API_VERSIONS.iter().find(|(version, _)| value.contains(version))?;
        Some(report(tool, *span))
    });
    let value_contains =
        |key, needle: &str| find_key(key).is_some_and(|(_, value, _)| value.to_ascii_lowercase().contains(needle));
    let is_quorate =
        find_key("spec").is_some() || value_contains("apiVersion", "quorate") || value_contains("kind", "cluster");
    let by_keys = || {
        let (wanted, tool) =
            IDENTIFYING_KEYS.iter().find(|(wanted, _)| wanted.iter().all(|key| find_key(key).is_some()))?;
        find_key(wanted[0]).map(|(.., span)| report(tool, *span))
    };
    let by_kind = || {
        let (_, value, span) = find_key("apiVersion")?;
        let version = value.trim();
        let is_kubernetes = version == "v1"
            || version.contains(".k8s.io/")
            || KUBERNETES_API_PREFIXES.iter().any(|v| version.starts_with(v));
        (is_kubernetes && !value_contains("kind", "cluster")).then(|| report("Kubernetes", *span))
    };
    by_version.or_else(|| if is_quorate { None } else { by_keys() }).or_else(by_kind)
}

/// A section header such as `[masters]`, as in Ansible's INI inventory and in TOML.
fn is_section(line: &str) -> bool {
    let name = line.strip_prefix('[').and_then(|line| line.strip_suffix(']'));
    name.is_some_and(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_:.".contains(&b)))
}

/// Whether the line is an assignment such as `name = "demo"`.
fn is_setting(line: &str) -> bool {
    let is_key = |key: &str| !key.is_empty() && key.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    line.split_once('=').is_some_and(|(key, _)| is_key(key.trim()))
}
