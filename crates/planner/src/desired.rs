//! What every reached host must look like, by component.

use std::collections::BTreeMap;

use components::{At, ClusterFacts, Component, installed};
use model::{Cluster, Host, HostName};
use wire::engines::ImageSet;
use wire::{FactQuery, Facts, Resource};

/// A component's part of a host.
#[derive(Clone)]
pub struct Part {
    pub component: &'static dyn Component,
    pub host: HostName,
    pub resources: Vec<Resource>,
    /// State inside the engine, made through this host for the whole cluster.
    pub once: bool,
}

/// Installs what hosts have from their distribution.
pub const PACKAGE_MANAGER: &str = "/usr/bin/apt-get";

/// What must be known of a host before anything can be planned for it.
pub fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = vec![FactQuery::Exists(PACKAGE_MANAGER.into())];
    queries.extend(crate::preflight::of_image(cluster, host));
    for query in components::on(cluster, host).flat_map(|component| component.queries(cluster, host)) {
        if !queries.contains(&query) {
            queries.push(query);
        }
    }
    queries
}

/// Where hosts have their engines from.
#[derive(Clone, Copy, Debug, Default)]
pub enum Supply<'a> {
    /// The distribution's packages, in whatever version is there.
    #[default]
    Packages,
    /// The same in the newest version that is offered.
    Newest,
    Image(&'a ImageSet),
}

impl<'a> Supply<'a> {
    /// By the images that the cluster remembers.
    pub fn of(images: Option<&'a ImageSet>) -> Self {
        images.map_or(Self::Packages, Self::Image)
    }
}

/// Every part of every reached host, in the order of the components, hosts in file order.
pub fn parts(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    recover_with: Option<&HostName>,
    supply: Supply<'_>,
) -> Vec<Part> {
    components::memoized(cluster, || parts_of(ClusterFacts { cluster, facts, recover_with }, supply))
}

fn parts_of(view: ClusterFacts<'_>, supply: Supply<'_>) -> Vec<Part> {
    let ClusterFacts { cluster, facts, .. } = view;
    let mut parts = Vec::new();
    for component in components::all().iter().copied() {
        for host in component.hosts(cluster) {
            let Some(facts) = facts.get(&host.name) else { continue };
            let at = At { cluster, host, facts };
            let packages = component.descriptor().packages;
            let resources = match supply {
                Supply::Image(images) => installed::desired(component, at, images.nearest(facts.architecture)),
                Supply::Newest if packages.iter().any(|package| package.only_for.is_none()) => {
                    installed::newest(component.desired(at))
                }
                _ if !packages.is_empty() && installed::is_inside(&facts.owned) => {
                    installed::outside(component.desired(at))
                }
                _ => component.desired(at),
            };
            parts.push(Part { component, host: host.name.clone(), resources, once: false });
        }
        if let Some(once) = component.cluster_resources(view) {
            parts.push(Part { component, host: once.through, resources: once.resources, once: true });
        }
    }
    let agreed = components::all().iter().flat_map(|component| component.agreement(view).resources);
    for (id, host, resource) in agreed.rev() {
        if let Some(part) = parts.iter_mut().find(|part| part.host == host && part.component.id() == id && !part.once) {
            part.resources.retain(|other| other.key() != resource.key());
            part.resources.insert(0, resource);
        }
    }
    parts
}

/// The resources to compare on each host: all parts, each resource once.
pub fn per_host(parts: &[Part]) -> BTreeMap<HostName, Vec<Resource>> {
    let mut hosts: BTreeMap<HostName, Vec<Resource>> = BTreeMap::new();
    for part in parts {
        let list = hosts.entry(part.host.clone()).or_default();
        for resource in &part.resources {
            if !list.contains(resource) {
                list.push(resource.clone());
            }
        }
    }
    hosts
}
