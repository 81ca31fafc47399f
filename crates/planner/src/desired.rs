//! The desired state of every reachable host, by component.

use std::collections::{BTreeMap, BTreeSet};

use components::{ClusterFacts, Component, HostFacts, installed};
use model::{Cluster, Engines, Host, HostName};
use wire::engines::ImageSet;
use wire::{FactQuery, Facts, Resource};

use crate::image_requirements;

/// One component's desired resources on one host.
#[derive(Clone)]
pub struct DesiredPart {
    pub component: &'static dyn Component,
    pub host: HostName,
    pub resources: Vec<Resource>,
    /// Whether this is cluster-wide state inside the engine, applied through this host.
    pub is_cluster_wide: bool,
}

pub const PACKAGE_MANAGER: &str = "/usr/bin/apt-get";

/// The fact queries that a host must answer before its steps can be planned.
pub fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = vec![FactQuery::Exists(PACKAGE_MANAGER.into())];
    if matches!(cluster.engines, Some(Engines::Image { .. })) {
        queries.extend(data_version_queries(cluster, host));
        queries.extend(image_requirements::queries());
    }
    for query in components::components_on_host(cluster, host).flat_map(|component| component.queries(cluster, host)) {
        if !queries.contains(&query) {
            queries.push(query);
        }
    }
    queries
}

/// Queries the files in which engines record the version of a host's existing data.
pub(crate) fn data_version_queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let host_components = components::components_on_host(cluster, host);
    let files: BTreeSet<_> =
        host_components.filter_map(|c| c.descriptor().engine).flat_map(|engine| engine.version_files).collect();
    files.into_iter().map(|file| FactQuery::File(file.into())).collect()
}

/// The source from which hosts install their engines.
#[derive(Clone, Copy, Debug, Default)]
pub enum EngineSource<'a> {
    /// The distribution's packages, in any version.
    #[default]
    Packages,
    /// The distribution's packages, in the newest available version.
    Newest,
    Image(&'a ImageSet),
}

impl<'a> EngineSource<'a> {
    /// The engine images stored in the cluster state, or packages if there are none.
    pub fn of(images: Option<&'a ImageSet>) -> Self {
        images.map_or(Self::Packages, Self::Image)
    }
}

/// The desired resources of all reachable hosts, in component order and then in the cluster file's host order.
pub fn parts(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    recover_with: Option<&HostName>,
    supply: EngineSource<'_>,
) -> Vec<DesiredPart> {
    components::memoized(cluster, || parts_of(ClusterFacts { cluster, facts, recover_with }, supply))
}

fn parts_of(view: ClusterFacts<'_>, supply: EngineSource<'_>) -> Vec<DesiredPart> {
    let ClusterFacts { cluster, facts, .. } = view;
    let mut parts = Vec::new();
    for component in components::all().iter().copied() {
        for host in component.hosts(cluster) {
            let Some(facts) = facts.get(&host.name) else { continue };
            let host_facts = HostFacts { cluster, host, facts };
            let packages = component.descriptor().packages;
            let resources = match supply {
                EngineSource::Image(images) => {
                    installed::desired(component, host_facts, images.get_or_first(facts.architecture))
                }
                EngineSource::Newest if packages.iter().any(|package| package.only_for.is_none()) => {
                    installed::with_newest_versions(component.desired(host_facts))
                }
                _ if !packages.is_empty() && installed::uses_image(&facts.owned) => {
                    installed::with_packages(component.desired(host_facts))
                }
                _ => component.desired(host_facts),
            };
            parts.push(DesiredPart { component, host: host.name.clone(), resources, is_cluster_wide: false });
        }
        if let Some(once) = component.cluster_resources(view) {
            parts.push(DesiredPart {
                component,
                host: once.via_host,
                resources: once.resources,
                is_cluster_wide: true,
            });
        }
    }
    let agreed = components::all().iter().flat_map(|component| component.agreement(view).resources);
    for (id, host, resource) in agreed.rev() {
        if let Some(part) =
            parts.iter_mut().find(|part| part.host == host && part.component.id() == id && !part.is_cluster_wide)
        {
            part.resources.retain(|other| other.key() != resource.key());
            part.resources.insert(0, resource);
        }
    }
    parts
}

/// The resources to compare on each host: all parts, each resource once.
pub fn per_host(parts: &[DesiredPart]) -> BTreeMap<HostName, Vec<Resource>> {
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
