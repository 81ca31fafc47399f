//! The operator's mirrors of registries. containerd reads them at each pull, and asks the registry itself where one fails.

use minijinja::context;
use model::Cluster;
use wire::{Note, Resource};

use crate::component::Severity;
use crate::registry::containerd::for_containerd;
use crate::shared::render;

/// Each registry with its mirror, of those that the bootstrap pair serves or of the others.
fn listed(cluster: &Cluster, by_pair: bool) -> impl Iterator<Item = (&String, &String)> {
    let served = move |registry: &String| cluster.bootstrap.iter().any(|pair| pair.mirrors.contains(registry));
    let all = cluster.kubernetes.iter().flat_map(|kubernetes| &kubernetes.mirrors);
    all.filter(move |(registry, _)| served(registry) == by_pair)
}

pub(super) fn desired(cluster: &Cluster) -> impl Iterator<Item = Resource> {
    listed(cluster, false).flat_map(|(registry, address)| {
        // As of a project in Harbor: containerd would add another /v2 at its end.
        let whole_path = address.contains("/v2/");
        for_containerd(registry, render(include_str!("mirror.toml.j2"), context! { address, whole_path }))
    })
}

pub(super) fn unused(cluster: &Cluster) -> Vec<(Severity, Note)> {
    let note = |(registry, _)| Note::new("preflight-kubernetes-mirror-unused").with("registry", registry);
    listed(cluster, true).map(|it| (Severity::Warning, note(it))).collect()
}
