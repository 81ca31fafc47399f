//! containerd's configuration files for a registry.

use wire::Resource;

use crate::shared::{directory, plain_file};

const CONTAINERD: &str = "/etc/containerd/certs.d";

pub(super) fn hosts_toml(registry: &str) -> String {
    format!("{CONTAINERD}/{registry}/hosts.toml")
}

/// What containerd is told of a registry.
pub(crate) fn for_containerd(registry: &str, text: String) -> [Resource; 2] {
    let place = format!("{CONTAINERD}/{registry}");
    [directory(&place, "root", "root", 0o755), plain_file(&hosts_toml(registry), text, vec![])]
}

/// The keys of what leads containerd from a registry to the pair.
pub(crate) fn mirror_keys(registry: &str) -> Vec<String> {
    for_containerd(registry, String::new()).iter().map(Resource::key).collect()
}
