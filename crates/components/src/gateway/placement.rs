//! Which hosts are gateways, and which endpoints they serve.

use model::{Cluster, Endpoint, EndpointKind, Host, Owner, Role};

pub(super) fn uses_proxy(cluster: &Cluster) -> bool {
    cluster.endpoints.iter().any(|endpoint| endpoint.proxied)
}

/// Whether the proxy serves an endpoint.
pub(crate) fn serves(cluster: &Cluster, endpoint: &Endpoint) -> bool {
    endpoint.proxied || (endpoint.name == model::PLATFORM && endpoint.ports_by == Owner::Quorate && uses_proxy(cluster))
}

/// The endpoints that this host serves.
pub(crate) fn endpoints<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = &'c Endpoint> {
    let is_local = |endpoint: &&Endpoint| match &endpoint.kind {
        _ if endpoint.name == model::PLATFORM || endpoint.lvs.is_some() => host.roles.contains(&Role::Gateway),
        EndpointKind::Vip(vip) => vip.candidates.contains(&host.name),
        EndpointKind::Host { host: only } => *only == host.name,
        EndpointKind::External { .. } | EndpointKind::Dns { .. } => host.roles.contains(&Role::Gateway),
    };
    cluster.endpoints.iter().filter(|endpoint| serves(cluster, endpoint)).filter(is_local)
}

pub(crate) fn hosts(cluster: &Cluster) -> Vec<&Host> {
    if uses_proxy(cluster) {
        return cluster.hosts.iter().filter(|host| endpoints(cluster, host).next().is_some()).collect();
    }
    if is_served_by_platform(cluster) { vec![] } else { cluster.gateways() }
}

/// Whether the distribution's nginx unit serves the page on a host.
pub(crate) fn has_page(cluster: &Cluster, host: &Host) -> bool {
    !uses_proxy(cluster) && hosts(cluster).iter().any(|gateway| gateway.name == host.name)
}

pub(super) fn is_served_by_platform(cluster: &Cluster) -> bool {
    cluster.platform_served_endpoints().any(|endpoint| endpoint.name == model::PLATFORM)
}
