//! Reachability checks: the ports that clients use, the agents that probe them, and the probes of standby candidates.

pub(crate) mod export;
pub mod external_balancer;

use std::net::SocketAddr;

use model::{Cluster, Endpoint, EndpointKind, Host, HostName, Owner, Role};
use wire::balancer::Address;
use wire::reachability::ElectionGroup;
use wire::{AGENT_PORT, Probe, ProbeKind};

use crate::component::Capability;
use crate::gateway::{page, placement, proxy};
use crate::shared::agent_config::{PublishedAddress, ReachabilityConfig, Witness};
use crate::shared::ids::ENDPOINT;
use crate::shared::{Catalog, memo};

/// The number of agents that exchange results, unless there are more candidates. A message per second to every host of
/// a large cluster would cost too much.
const MIN_WITNESSES: usize = 5;

/// A port that clients use, with a functional probe of it.
#[derive(Clone, Debug, PartialEq)]
pub struct PublishedPort<'c> {
    pub endpoint: &'c Endpoint,
    pub address: Address,
    /// Must run on a host that does not hold the address.
    pub probe: Probe,
}

/// Every port published at one of the cluster's addresses. External addresses count only if they lead to its hosts.
pub fn published(catalog: Catalog, cluster: &Cluster) -> Vec<PublishedPort<'_>> {
    let ports = cluster.endpoints.iter().flat_map(|endpoint| endpoint.ports.iter().map(move |port| (endpoint, *port)));
    ports.filter_map(|(endpoint, port)| published_port(catalog, cluster, endpoint, port)).collect()
}

fn published_port<'c>(
    catalog: Catalog,
    cluster: &Cluster,
    endpoint: &'c Endpoint,
    port: u16,
) -> Option<PublishedPort<'c>> {
    let own = |address: SocketAddr| (probe_kind(catalog, endpoint, cluster, address), address.into());
    // The response of a control plane from another installer is unknown.
    let known = endpoint.proxied
        || cluster.kubernetes.is_some()
        || catalog.endpoint_capability(endpoint) != Capability::Control;
    let (kind, address) = match &endpoint.kind {
        EndpointKind::Vip(vip) => own((vip.address, port).into()),
        EndpointKind::Host { host } if known => own((cluster.host(host)?.address, port).into()),
        EndpointKind::External { address } => {
            let address = Address { host: address.clone(), port };
            (external_balancer::functional_probe(catalog, cluster, endpoint, &address)?, address)
        }
        EndpointKind::Host { .. } | EndpointKind::Dns { .. } => return None,
    };
    let probe = Probe { component: ENDPOINT.to_owned(), name: format!("reach-{}-{port}", endpoint.tag()), kind };
    Some(PublishedPort { endpoint, address, probe })
}

/// The functional check of a published port: a database greeting or a gateway response. For the operator's own servers,
/// it only checks that they listen.
pub(crate) fn probe_kind(catalog: Catalog, endpoint: &Endpoint, cluster: &Cluster, address: SocketAddr) -> ProbeKind {
    match catalog.endpoint_capability(endpoint) {
        Capability::Database | Capability::Reads => ProbeKind::SqlGreeting { address },
        _ if placement::serves(cluster, endpoint) => proxy::frontend_probe(cluster, endpoint, address, None),
        _ if endpoint.name != model::PLATFORM || endpoint.ports_by == Owner::Platform => ProbeKind::Listens { address },
        _ => ProbeKind::Http { address, path: page::HEALTH_PATH.to_owned(), contains: cluster.name.clone() },
    }
}

/// Whether the cluster's own hosts run an endpoint's clients, so that it is useful even if only they reach it.
pub fn used_by_hosts(catalog: Catalog, cluster: &Cluster, endpoint: &Endpoint) -> bool {
    let workloads = cluster.platform.is_some() || !cluster.with_role(Role::Compute).is_empty();
    // A service that Quorate does not start may use the database without declaring it.
    let may_use_database =
        |service: &model::Service| service.uses_database() || (service.run.is_none() && !service.hosts().is_empty());
    match catalog.endpoint_capability(endpoint) {
        Capability::Database | Capability::Reads => workloads || cluster.services.iter().any(may_use_database),
        Capability::Control => workloads,
        Capability::Artifacts => endpoint.pair,
        _ => false,
    }
}

/// The hosts whose gateway answers at an endpoint.
pub fn gateways_of<'c>(cluster: &'c Cluster, endpoint: &'c Endpoint) -> impl Iterator<Item = &'c HostName> {
    let answers = |host: &&Host| placement::endpoints(cluster, host).any(|e| e.name == endpoint.name);
    cluster.hosts.iter().filter(answers).map(|host| &host.name)
}

fn elections(catalog: Catalog, cluster: &Cluster) -> Vec<ElectionGroup> {
    catalog.all().iter().flat_map(|c| c.monitoring().elections(cluster)).collect()
}

/// The hosts whose agents exchange results: all candidates, and others up to [`MIN_WITNESSES`].
fn witnesses(cluster: &Cluster, groups: &[ElectionGroup]) -> Vec<HostName> {
    let is_candidate = |h: &&Host| groups.iter().flat_map(|c| &c.candidates).any(|c| c.host == h.name.as_str());
    let (mut candidates, others): (Vec<&Host>, Vec<&Host>) = cluster.hosts.iter().partition(is_candidate);
    let missing = MIN_WITNESSES.saturating_sub(candidates.len());
    candidates.extend(others.into_iter().take(missing));
    candidates.into_iter().map(|h| h.name.clone()).collect()
}

/// The reachability configuration of a host's agent; `None` if it does not take part.
pub(crate) fn agent_settings(catalog: Catalog, cluster: &Cluster, host: &Host) -> Option<ReachabilityConfig> {
    let witnesses = memo::get(cluster, "reach.witnesses", || witnesses(cluster, &elections(catalog, cluster)));
    if !witnesses.contains(&host.name) {
        return None;
    }
    let (choices, published) = (elections(catalog, cluster), published(catalog, cluster));
    if choices.is_empty() && published.is_empty() {
        return None;
    }
    let witness = |h: &HostName| {
        Some(Witness { host: h.to_string(), agent: SocketAddr::new(cluster.host(h)?.address, AGENT_PORT) })
    };
    let witnesses = witnesses.iter().filter_map(witness).collect();
    let published = published
        .into_iter()
        .filter(|p| {
            !crate::shared::placement::cannot_probe(cluster, p.endpoint, host)
                && !matches!(p.probe.kind, ProbeKind::Balancer { .. })
        })
        .filter_map(|p| Some(PublishedAddress { name: p.probe.name, address: p.address.socket_addr()? }))
        .collect();
    Some(ReachabilityConfig { witnesses, choices, published })
}

/// The agents' probes of external balancers. A TCP check is not enough: a balancer accepts connections without a
/// backend.
pub(crate) fn balancer_probes(catalog: Catalog, cluster: &Cluster) -> impl Iterator<Item = Probe> {
    published(catalog, cluster).into_iter().filter_map(|PublishedPort { probe, .. }| {
        let ProbeKind::Balancer { address, sign, .. } = probe.kind else { return None };
        Some(Probe { kind: ProbeKind::Balancer { address, sign, seldom: true }, ..probe })
    })
}
