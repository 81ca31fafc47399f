//! How nodes reach registries: mirrors, private CAs, plain HTTP and accounts. containerd reads its files at each pull, and
//! falls back to the registry itself if a mirror fails.

use std::collections::BTreeSet;

use minijinja::context;
use model::{Cluster, ImageRegistry};
use serde_json::Value;
use wire::kubernetes::{KUBELET, REGISTRY_ACCOUNTS};
use wire::service::{Escape, SecretPiece};
use wire::{Note, Resource, UnitEffect};

use crate::component::Severity;
use crate::registry::containerd::{ca_file, hosts_toml_resources, origin_lines};
use crate::registry::pair;
use crate::shared::{render, secret_resource, trigger};

/// Whether the bootstrap pair serves the registry, and writes containerd's file for it.
fn is_served_by_pair(cluster: &Cluster, registry: &str) -> bool {
    cluster.bootstrap.iter().flat_map(|pair| &pair.mirrors).any(|served| served == registry)
        || pair::service(cluster).is_some_and(|service| service.to_string() == registry)
}

pub(super) fn desired(cluster: &Cluster) -> Vec<Resource> {
    let Some(kubernetes) = &cluster.kubernetes else { return vec![] };
    let with_transport = || kubernetes.registries.iter().filter(|registry| registry.has_custom_transport());
    let certificate = |registry: &ImageRegistry| {
        Some(secret_resource(ca_file(registry)?, "root", 0o644, &registry.ca_secret(), vec![], vec![]))
    };
    let host = |url: String| {
        let ca = url.split('/').nth(2).and_then(|address| cluster.image_registry(address)).and_then(ca_file);
        // For example a Harbor project, to whose path containerd would append another /v2.
        let whole_path = url.contains("/v2/");
        context! { url, whole_path, ca }
    };
    let hosts_toml = |name: &String| {
        // containerd 1.6 rejects a file without a host, so the registry is listed as one too.
        let origin_url = with_transport().find(|registry| registry.address == *name).map(ImageRegistry::url);
        let hosts: Vec<_> = kubernetes.mirrors.get(name).cloned().into_iter().chain(origin_url).map(host).collect();
        hosts_toml_resources(
            name,
            render(include_str!("hosts.toml.j2"), context! { hosts, origin => origin_lines(cluster, name) }),
        )
    };
    let names: BTreeSet<_> = kubernetes.mirrors.keys().chain(with_transport().map(|it| &it.address)).collect();
    let files = names.into_iter().filter(|name| !is_served_by_pair(cluster, name)).flat_map(hosts_toml);
    files.chain(kubernetes.registries.iter().filter_map(certificate)).collect()
}

/// The registry credentials. The kubelet caches the file and passes them to containerd, whose own setting is
/// deprecated.
pub(super) fn accounts(cluster: &Cluster) -> Option<Resource> {
    let mut pieces = Vec::new();
    for (registry, account) in cluster.image_registries().iter().filter_map(|it| Some((it, it.account.as_ref()?))) {
        let before = if pieces.is_empty() { "{\"auths\": {" } else { "\"}," };
        let [address, user] = [&registry.address, &account.user].map(|text| Value::from(text.as_str()));
        pieces.push(SecretPiece::Text(format!("{before}\n  {address}: {{\"username\": {user}, \"password\": \"")));
        pieces.push(SecretPiece::Secret(registry.password_secret(), Escape::Json));
    }
    if pieces.is_empty() {
        return None;
    }
    pieces.push(SecretPiece::Text("\"}\n}}\n".to_owned()));
    let restart = trigger(KUBELET, UnitEffect::Restart);
    Some(secret_resource(REGISTRY_ACCOUNTS, "root", 0o600, "registry accounts", pieces, restart))
}

pub(super) fn warnings(cluster: &Cluster) -> Vec<(Severity, Note)> {
    let mirrored = cluster.kubernetes.iter().flat_map(|kubernetes| kubernetes.mirrors.keys());
    let unused = mirrored
        .filter(|name| is_served_by_pair(cluster, name))
        .map(|name| ("preflight-kubernetes-mirror-unused", name));
    let exposed = cluster.image_registries().iter().filter(|it| it.plain_http && it.account.is_some());
    let all = unused.chain(exposed.map(|registry| ("preflight-kubernetes-registry-plain", &registry.address)));
    all.map(|(code, registry)| (Severity::Warning, Note::new(code).with("registry", registry))).collect()
}
