//! Configuration for an existing load balancer (R517-2): every port of every external endpoint, with its backends.

use std::net::{IpAddr, SocketAddr};

use minijinja::{Value, context};
use model::{Cluster, Endpoint, EndpointKind, Host};
use wire::{AGENT_PORT, Note, ProbeKind};

use super::external_balancer::hosts;
use crate::gateway::proxy;
use crate::reach;
use crate::shared::{Catalog, render};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Balancer {
    Haproxy,
    Nginx,
    /// Commands of BIG-IP's tmsh.
    F5,
}

/// The load balancer's configuration, with TCP passthrough.
///
/// # Errors Fails if the cluster file has no external endpoint, or this balancer would send writes to the wrong server.
pub fn export(catalog: Catalog, cluster: &Cluster, balancer: Balancer) -> Result<String, Note> {
    let mut pools = Vec::new();
    for endpoint in &cluster.endpoints {
        let EndpointKind::External { address } = &endpoint.kind else { continue };
        let hosts = hosts(catalog, cluster, endpoint);
        if balancer == Balancer::Nginx && agent_check_path(endpoint).is_some() && !hosts.is_empty() {
            return Err(Note::new("export-needs-checks").with("endpoint", &endpoint.name));
        }
        let ports = endpoint.ports.iter().filter(|_| !hosts.is_empty());
        pools.extend(ports.map(|port| pool(catalog, cluster, endpoint, (address.parse().ok(), *port), &hosts)));
    }
    if pools.is_empty() {
        return Err(Note::new("export-nothing"));
    }
    let template = match balancer {
        Balancer::Haproxy => include_str!("haproxy.cfg.j2"),
        Balancer::Nginx => include_str!("nginx.conf.j2"),
        Balancer::F5 => include_str!("f5.tmsh.j2"),
    };
    Ok(render(template, context! { cluster => cluster.name.as_str(), pools, idle => proxy::idle_timeout_s(cluster) }))
}

/// The agents' health check path that selects the database servers for an endpoint.
fn agent_check_path(endpoint: &Endpoint) -> Option<&'static str> {
    match endpoint.name.as_str() {
        model::DATABASE => Some("/primary"),
        model::DATABASE_READ => Some("/replica"),
        _ => None,
    }
}

fn pool(
    catalog: Catalog,
    cluster: &Cluster,
    endpoint: &Endpoint,
    (address, port): (Option<IpAddr>, u16),
    hosts: &[&Host],
) -> Value {
    let agent = agent_check_path(endpoint);
    let backend_port = if agent.is_some() { model::DATABASE_PORT } else { port };
    let page = match reach::probe_kind(catalog, endpoint, cluster, SocketAddr::from(([0, 0, 0, 0], port))) {
        ProbeKind::Http { path, .. } => Some(path),
        _ => agent.map(str::to_owned),
    };
    // BIG-IP writes a dot between an IPv6 address and its port.
    let f5 = |address: IpAddr, port| format!("{address}{}{port}", if address.is_ipv4() { ':' } else { '.' });
    let server = |h: &&Host| {
        context! { name => h.name.as_str(), address => SocketAddr::new(h.address, backend_port).to_string(), f5 => f5(h.address, backend_port) }
    };
    context! {
        name => format!("{}_{}_{port}", cluster.name, endpoint.name), page, agent_port => agent.map(|_| AGENT_PORT),
        listen => address.map_or_else(|| format!("*:{port}"), |address| SocketAddr::new(address, port).to_string()),
        f5 => address.map_or_else(|| format!("ADDRESS:{port}"), |address| f5(address, port)),
        servers => hosts.iter().map(server).collect::<Vec<_>>(),
    }
}
