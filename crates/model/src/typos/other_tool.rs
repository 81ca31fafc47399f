//! Files of other tools, recognised by the keys that they begin with.

use crate::problem::{Problem, Span};
use crate::{codes, yaml};

/// What `apiVersion` holds in files that also describe clusters.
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
const KUBERNETES: [&str; 5] = ["apps/", "batch/", "autoscaling/", "policy/", "extensions/"];

/// Top-level keys that identify a tool if all of them are present.
const KEYS: [(&[&str], &str); 7] = [
    (&["clusters", "contexts"], "kubectl"),
    (&["primary_master_node"], "Cloudpods"),
    (&["mariadb_node"], "Cloudpods"),
    (&["- hosts"], "Ansible"),
    (&["all"], "Ansible"),
    (&["nodes"], "RKE"),
    (&["services"], "Compose"),
];

/// Reports the tool that the file belongs to, at the key that identifies it.
pub(crate) fn problem(text: &str) -> Option<Problem> {
    let is = |tool, place| codes::OTHER_TOOL.at(place).arg("tool", tool);
    let mut keys: Vec<(&str, &str, Span)> = Vec::new();
    let mut offset = 0;
    for (number, line) in text.split_inclusive('\n').enumerate() {
        let place = Span { offset, len: line.trim_end().len(), line: yaml::number(number + 1), column: 1 };
        offset += line.len();
        let line = line.trim_end();
        if line.is_empty() || line.starts_with(['#', ' ', '\t']) || line == "---" {
            continue;
        }
        if keys.is_empty() {
            if line.starts_with('<') {
                return Some(is("markup", place));
            }
            if is_setting(line) && !line.split('=').next().unwrap_or_default().contains(|c: char| c.is_lowercase()) {
                return Some(is("settings", place));
            }
            if is_setting(line) || line.starts_with("[[") {
                return Some(is("TOML", place));
            }
            if is_section(line) {
                let toml = text[offset..].lines().find(|line| !line.trim().is_empty()).is_some_and(is_setting);
                return Some(is(if toml { "TOML" } else { "Ansible" }, place));
            }
        }
        let Some((key, value)) = line.split_once(':') else { continue };
        keys.push((key, value, place));
    }
    let at = |wanted: &str| keys.iter().find(|(key, ..)| *key == wanted);
    let by_version = at("apiVersion").and_then(|(_, value, place)| {
        let (_, tool) = API_VERSIONS.iter().find(|(version, _)| value.contains(version))?;
        Some(is(tool, *place))
    });
    let says = |key, what: &str| at(key).is_some_and(|(_, value, _)| value.to_ascii_lowercase().contains(what));
    let ours = at("spec").is_some() || says("apiVersion", "quorate") || says("kind", "cluster");
    let by_keys = || {
        let (wanted, tool) = KEYS.iter().find(|(wanted, _)| wanted.iter().all(|key| at(key).is_some()))?;
        at(wanted[0]).map(|(.., place)| is(tool, *place))
    };
    let by_kind = || {
        let (_, value, place) = at("apiVersion")?;
        let version = value.trim();
        let theirs =
            version == "v1" || version.contains(".k8s.io/") || KUBERNETES.iter().any(|v| version.starts_with(v));
        (theirs && !says("kind", "cluster")).then(|| is("Kubernetes", *place))
    };
    by_version.or_else(|| if ours { None } else { by_keys() }).or_else(by_kind)
}

/// A section header such as `[masters]`, as in Ansible's INI inventory and in TOML.
fn is_section(line: &str) -> bool {
    let name = line.strip_prefix('[').and_then(|line| line.strip_suffix(']'));
    name.is_some_and(|n| !n.is_empty() && n.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_:.".contains(&b)))
}

/// `name = "demo"`.
fn is_setting(line: &str) -> bool {
    let word = |key: &str| !key.is_empty() && key.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    line.split_once('=').is_some_and(|(key, _)| word(key.trim()))
}
