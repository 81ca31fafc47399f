//! containerd's configuration files for a registry.

use model::{Cluster, ImageRegistry};
use wire::Resource;

use crate::shared::{directory, plain_file};

const CONTAINERD: &str = "/etc/containerd/certs.d";

pub(super) fn hosts_toml(registry: &str) -> String {
    format!("{CONTAINERD}/{registry}/hosts.toml")
}

/// containerd's `hosts.toml` for a registry, and its directory.
pub(crate) fn for_containerd(registry: &str, text: String) -> [Resource; 2] {
    let dir = format!("{CONTAINERD}/{registry}");
    [directory(&dir, "root", "root", 0o755), plain_file(&hosts_toml(registry), text, vec![])]
}

/// The path of a registry's private CA on nodes. It is outside the registry's directory, which another component may
/// own.
pub(crate) fn ca_file(registry: &ImageRegistry) -> Option<String> {
    registry.ca_file.as_ref().map(|_| format!("/etc/quorate/kubernetes/registry-{}.crt", registry.address))
}

/// The first lines of a node's `hosts.toml`: how to reach the registry itself, after its mirrors.
pub(crate) fn origin(cluster: &Cluster, registry: &str) -> Vec<String> {
    let Some(registry) = cluster.image_registry(registry).filter(|it| it.has_own_transport()) else { return vec![] };
    let ca = ca_file(registry).map(|path| format!("ca = \"{path}\""));
    std::iter::once(format!("server = \"{}\"", registry.url())).chain(ca).collect()
}

/// The resource keys of the files that redirect containerd from a registry to the pair.
pub(crate) fn mirror_keys(registry: &str) -> Vec<String> {
    for_containerd(registry, String::new()).iter().map(Resource::key).collect()
}
