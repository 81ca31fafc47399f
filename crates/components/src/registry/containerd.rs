//! containerd's configuration files for a registry.

use model::{Cluster, ImageRegistry};
use wire::Resource;

use crate::shared::{directory, plain_file};

const CERTS_DIR: &str = "/etc/containerd/certs.d";

pub(super) fn hosts_toml_path(registry: &str) -> String {
    format!("{CERTS_DIR}/{registry}/hosts.toml")
}

/// containerd's `hosts.toml` for a registry, and its directory.
pub(crate) fn hosts_toml_resources(registry: &str, text: String) -> [Resource; 2] {
    let dir = format!("{CERTS_DIR}/{registry}");
    [directory(&dir, "root", "root", 0o755), plain_file(&hosts_toml_path(registry), text, vec![])]
}

/// The path of a registry's private CA on nodes. It is outside the registry's directory, which another component may
/// own.
pub(crate) fn ca_file(registry: &ImageRegistry) -> Option<String> {
    registry.ca_file.as_ref().map(|_| format!("/etc/quorate/kubernetes/registry-{}.crt", registry.address))
}

/// The first lines of a node's `hosts.toml`: how to reach the registry itself, after its mirrors.
pub(crate) fn origin_lines(cluster: &Cluster, registry: &str) -> Vec<String> {
    let Some(registry) = cluster.image_registry(registry).filter(|it| it.has_custom_transport()) else { return vec![] };
    let ca = ca_file(registry).map(|path| format!("ca = \"{path}\""));
    std::iter::once(format!("server = \"{}\"", registry.url())).chain(ca).collect()
}

/// The resource keys of the files that redirect containerd from a registry to the bootstrap pair.
pub(crate) fn mirror_keys(registry: &str) -> Vec<String> {
    hosts_toml_resources(registry, String::new()).iter().map(Resource::key).collect()
}
