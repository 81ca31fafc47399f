//! An external load balancer in front of the cluster's hosts (R517-2): its backends, and how it is probed.

use std::net::SocketAddr;

use model::{Capability, Cluster, Endpoint, EndpointKind, Host, Owner, PlatformKind, Role};
use wire::balancer::{Address, ExpectedResponse};
use wire::{Probe, ProbeKind};

use crate::gateway::{page, placement, proxy};
use crate::shared::ids::ENDPOINT;
use crate::shared::{Catalog, addresses, probe};

/// The balancer's backends.
pub fn hosts<'c>(catalog: Catalog, cluster: &'c Cluster, endpoint: &Endpoint) -> Vec<&'c Host> {
    match catalog.endpoint_capability(endpoint) {
        Capability::Database | Capability::Reads => cluster.database_members(),
        Capability::Control if !endpoint.proxied => cluster.with_role(Role::Control),
        Capability::Artifacts => cluster.with_role(Role::Bootstrap),
        _ => cluster.gateways(),
    }
}

/// A host name that clients use, or else the balancer's address.
fn client_host_name(cluster: &Cluster, endpoint: &Endpoint) -> String {
    let routes = cluster.routes().filter(|(_, route)| route.endpoint == endpoint.name);
    let mut names = routes.flat_map(|(_, route)| &route.hosts).chain(&endpoint.names);
    names.find(|name| !name.starts_with('*')).cloned().unwrap_or_else(|| addresses::address(cluster, endpoint))
}

/// The expected response at a port; `None` if it is unknown.
fn expected_response(catalog: Catalog, cluster: &Cluster, endpoint: &Endpoint, port: u16) -> Option<ExpectedResponse> {
    let gateways = hosts(catalog, cluster, endpoint).len();
    let page = |path: &str, tls| ExpectedResponse::Page {
        site: client_host_name(cluster, endpoint),
        path: path.to_owned(),
        tls,
        cluster: cluster.name.clone(),
        gateways,
    };
    let dce = cluster.platform.is_some_and(|platform| platform.kind == PlatformKind::Dce);
    Some(match catalog.endpoint_capability(endpoint) {
        _ if endpoint.ports_by == Owner::Platform => ExpectedResponse::KeptConnection,
        // DCE's MetalLB claims such an address.
        _ if gateways == 0 || (dce && endpoint.name == model::PLATFORM && !endpoint.proxied) => return None,
        Capability::Database | Capability::Reads => ExpectedResponse::SqlGreeting,
        _ if placement::serves(cluster, endpoint) => match proxy::frontend_protocol(cluster, endpoint, port) {
            proxy::FrontendProtocol::Tcp => ExpectedResponse::Connection,
            protocol => page(proxy::HEALTH_PATH, protocol == proxy::FrontendProtocol::Https),
        },
        Capability::Control if cluster.kubernetes.is_some() => ExpectedResponse::Connection,
        _ if endpoint.name == model::PLATFORM => page(page::HEALTH_PATH, false),
        _ => return None,
    })
}

pub(crate) fn functional_probe(
    catalog: Catalog,
    cluster: &Cluster,
    endpoint: &Endpoint,
    address: &Address,
) -> Option<ProbeKind> {
    Some(ProbeKind::Balancer {
        address: address.clone(),
        sign: expected_response(catalog, cluster, endpoint, address.port)?,
        seldom: false,
    })
}

/// Probes every port of an endpoint on each backend. Database servers are omitted, because the agents probe them.
pub fn backend_probe(catalog: Catalog, cluster: &Cluster, endpoint: &Endpoint) -> Option<Probe> {
    let EndpointKind::External { .. } = endpoint.kind else { return None };
    expected_response(catalog, cluster, endpoint, *endpoint.ports.first()?)
        .filter(|response| *response != ExpectedResponse::SqlGreeting)?;
    let addresses = hosts(catalog, cluster, endpoint).into_iter().map(|host| host.address);
    let sockets =
        addresses.flat_map(|address| endpoint.ports.iter().map(move |port| SocketAddr::new(address, *port))).collect();
    Some(probe(ENDPOINT, &format!("behind-{}", endpoint.name), ProbeKind::Doors { doors: sockets }))
}

/// [`backend_probe`] for the endpoints of which a host is a backend, or for all of them from the operator's machine.
pub fn backend_probes_from(catalog: Catalog, cluster: &Cluster, host: Option<&Host>) -> Vec<Probe> {
    let external = cluster.endpoints.iter().filter(|e| matches!(e.kind, EndpointKind::External { .. }));
    let is_backend =
        |e: &&Endpoint| host.is_none_or(|host| hosts(catalog, cluster, e).iter().any(|it| it.name == host.name));
    external.filter(is_backend).filter_map(|endpoint| backend_probe(catalog, cluster, endpoint)).collect()
}
