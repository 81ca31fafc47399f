//! The names and addresses at which endpoints and hosts are reached.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use model::{Cluster, Endpoint, EndpointKind, Host, Kubernetes};
use wire::kubernetes::Proxy;
use wire::reachability::Candidate;

pub const HOSTS_FILE: &str = "/etc/hosts";

/// The name of an endpoint on every host, in addition to any names in the cluster file.
pub fn endpoint_name(cluster: &Cluster, endpoint: &str) -> String {
    format!("{endpoint}.{}", cluster.name)
}

/// The preferred name of an endpoint in host configuration.
pub fn preferred_name(cluster: &Cluster, endpoint: &Endpoint) -> String {
    match &endpoint.kind {
        EndpointKind::Dns { name } => name.clone(),
        EndpointKind::External { address } if address.parse::<IpAddr>().is_err() => address.clone(),
        _ => endpoint.names.first().cloned().unwrap_or_else(|| endpoint_name(cluster, &endpoint.name)),
    }
}

/// The address or name at which clients reach an endpoint.
pub fn address(cluster: &Cluster, endpoint: &Endpoint) -> String {
    match &endpoint.kind {
        EndpointKind::Vip(vip) => vip.address.to_string(),
        EndpointKind::External { address: name } | EndpointKind::Dns { name } => name.clone(),
        EndpointKind::Host { host } => cluster.host(host).map_or_else(|| host.to_string(), |h| h.address.to_string()),
    }
}

/// The name and port of the bootstrap pair.
pub fn pair_service(cluster: &Cluster) -> Option<wire::registry::Service> {
    let endpoint = cluster.bootstrap_pair_endpoint()?;
    Some(wire::registry::Service { name: preferred_name(cluster, endpoint), port: *endpoint.ports.first()? })
}

pub fn proxy(cluster: &Cluster, kubernetes: &Kubernetes) -> Option<Proxy> {
    let url = kubernetes.proxy.clone()?;
    let networks = cluster.networks.iter().map(|network| network.cidr.to_string());
    let kubernetes_networks = [kubernetes.pods, kubernetes.services].map(|network| network.to_string());
    let names = cluster.endpoints.iter().flat_map(|endpoint| &endpoint.names).map(|name| name.to_ascii_lowercase());
    let fixed = ["localhost", "127.0.0.1", "svc", "cluster.local"].map(str::to_owned);
    let except: BTreeSet<_> =
        networks.chain(kubernetes_networks).chain(names).chain(fixed).chain(kubernetes.no_proxy.clone()).collect();
    Some(Proxy { url, except: except.into_iter().collect() })
}

/// The addresses of the endpoints, each with its names.
pub fn endpoint_host_entries(cluster: &Cluster) -> impl Iterator<Item = (IpAddr, Vec<String>)> {
    // While an address changes, names point to the former address until the new one answers.
    let has_former_address = |name: &str| cluster.endpoints.iter().any(|e| e.former && e.name == name);
    cluster.endpoints.iter().filter(move |e| e.former || !has_former_address(&e.name)).filter_map(|e| {
        let address = match &e.kind {
            EndpointKind::Vip(vip) => vip.address,
            EndpointKind::External { address } => address.parse().ok()?,
            EndpointKind::Host { host } => cluster.host(host)?.address,
            EndpointKind::Dns { .. } => return None,
        };
        let mut names = vec![endpoint_name(cluster, &e.name)];
        names.extend(e.names.iter().cloned());
        Some((address, names))
    })
}

/// Election candidates, with the addresses at which other hosts probe them.
pub fn candidates<'c>(hosts: impl IntoIterator<Item = &'c Host>, ports: &[u16]) -> Vec<Candidate> {
    let probe_addresses = |h: &Host| ports.iter().map(|port| SocketAddr::new(h.address, *port)).collect();
    hosts.into_iter().map(|h| Candidate { host: h.name.to_string(), doors: probe_addresses(h) }).collect()
}
