//! Where clients come, who tries whether they get there, and what of it is tried on hosts that are not chosen yet.

pub(crate) mod export;
pub mod external_balancer;

use std::net::SocketAddr;

use model::{Cluster, Endpoint, EndpointKind, Host, HostName, Owner, Role};
use wire::balancer::Address;
use wire::reach::Choice;
use wire::{AGENT_PORT, Probe, ProbeKind};

use crate::component::Capability;
use crate::gateway::{page, placement, proxy};
use crate::shared::agent_config::{Place, Reach, Witness};
use crate::shared::ids::ENDPOINT;
use crate::shared::{Catalog, memo};

/// So many agents tell each other what they reach, where there are no more candidates: a word each second to every host
/// of a large cluster would cost more than it tells.
const WITNESSES: usize = 5;

/// A port that clients use, and how one sees that what they come for is there.
#[derive(Clone, Debug, PartialEq)]
pub struct Published<'c> {
    pub endpoint: &'c Endpoint,
    pub address: Address,
    /// To be run anywhere but on the host that has the address.
    pub probe: Probe,
}

/// Every port that the file publishes at an address of the cluster's own. What others keep is theirs to watch, unless
/// it leads to the hosts.
pub fn published(catalog: Catalog, cluster: &Cluster) -> Vec<Published<'_>> {
    let ports = cluster.endpoints.iter().flat_map(|endpoint| endpoint.ports.iter().map(move |port| (endpoint, *port)));
    ports.filter_map(|(endpoint, port)| place(catalog, cluster, endpoint, port)).collect()
}

fn place<'c>(catalog: Catalog, cluster: &Cluster, endpoint: &'c Endpoint, port: u16) -> Option<Published<'c>> {
    let own = |address: SocketAddr| (function(catalog, endpoint, cluster, address), address.into());
    // Of a control plane that another installer brings it is not known what it answers.
    let known = endpoint.proxied || cluster.kubernetes.is_some() || catalog.behind(endpoint) != Capability::Control;
    let (kind, address) = match &endpoint.kind {
        EndpointKind::Vip(vip) => own((vip.address, port).into()),
        EndpointKind::Host { host } if known => own((cluster.host(host)?.address, port).into()),
        EndpointKind::External { address } => {
            let address = Address { host: address.clone(), port };
            (external_balancer::function(catalog, cluster, endpoint, &address)?, address)
        }
        EndpointKind::Host { .. } | EndpointKind::Dns { .. } => return None,
    };
    let probe = Probe { component: ENDPOINT.to_owned(), name: format!("reach-{}-{port}", endpoint.tag()), kind };
    Some(Published { endpoint, address, probe })
}

/// What is performed there: the database greets, the gateway answers. Of what operators run themselves nobody knows more
/// than that it listens.
pub(crate) fn function(catalog: Catalog, endpoint: &Endpoint, cluster: &Cluster, address: SocketAddr) -> ProbeKind {
    match catalog.behind(endpoint) {
        Capability::Database | Capability::Reads => ProbeKind::SqlGreeting { address },
        _ if placement::serves(cluster, endpoint) => proxy::function(cluster, endpoint, address, None),
        _ if endpoint.name != model::PLATFORM || endpoint.ports_by == Owner::Platform => ProbeKind::Listens { address },
        _ => ProbeKind::Http { address, path: page::HEALTH.to_owned(), contains: cluster.name.clone() },
    }
}

/// Whether an endpoint serves its purpose when the cluster's hosts alone reach it: what the file puts on them are its clients.
pub fn used_by_hosts(catalog: Catalog, cluster: &Cluster, endpoint: &Endpoint) -> bool {
    let workloads = cluster.platform.is_some() || !cluster.with_role(Role::Compute).is_empty();
    // What others start is told of the database by them.
    let may_ask =
        |service: &model::Service| service.uses_database() || (service.run.is_none() && !service.hosts().is_empty());
    match catalog.behind(endpoint) {
        Capability::Database | Capability::Reads => workloads || cluster.services.iter().any(may_ask),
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

fn choices(catalog: Catalog, cluster: &Cluster) -> Vec<Choice> {
    catalog.all().iter().flat_map(|c| c.monitoring().elections(cluster)).collect()
}

/// Whose agents tell each other what they reach: every candidate, and others up to a number.
fn witnesses(cluster: &Cluster, choices: &[Choice]) -> Vec<HostName> {
    let chosen = |h: &&Host| choices.iter().flat_map(|c| &c.candidates).any(|c| c.host == h.name.as_str());
    let (mut candidates, others): (Vec<&Host>, Vec<&Host>) = cluster.hosts.iter().partition(chosen);
    let missing = WITNESSES.saturating_sub(candidates.len());
    candidates.extend(others.into_iter().take(missing));
    candidates.into_iter().map(|h| h.name.clone()).collect()
}

/// What the agent of a host is told of it; `None` where it takes no part.
pub(crate) fn of_agent(catalog: Catalog, cluster: &Cluster, host: &Host) -> Option<Reach> {
    let witnesses = memo::get(cluster, "reach.witnesses", || witnesses(cluster, &choices(catalog, cluster)));
    if !witnesses.contains(&host.name) {
        return None;
    }
    let (choices, published) = (choices(catalog, cluster), published(catalog, cluster));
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
        .filter_map(|p| Some(Place { name: p.probe.name, address: p.address.literal()? }))
        .collect();
    Some(Reach { witnesses, choices, published })
}

/// What agents repeat. Their knock would not do: a balancer accepts connections also without a server.
pub(crate) fn balancer_probes(catalog: Catalog, cluster: &Cluster) -> impl Iterator<Item = Probe> {
    published(catalog, cluster).into_iter().filter_map(|Published { probe, .. }| {
        let ProbeKind::Balancer { address, sign, .. } = probe.kind else { return None };
        Some(Probe { kind: ProbeKind::Balancer { address, sign, seldom: true }, ..probe })
    })
}
