//! Where clients come, who tries whether they get there, and what of it is tried on hosts that are not chosen yet.

use std::net::SocketAddr;

use model::{Cluster, Endpoint, EndpointKind, Host, HostName, Owner, Role};
use wire::reach::{Candidate, Choice};
use wire::{AGENT_PORT, Probe, ProbeKind};

use crate::agent::config::{Place, Reach, Witness};
use crate::rule::Capability;
use crate::{all, behind, gateway, lvs};

/// So many agents tell each other what they reach, where there are no more candidates: a word each second to every host
/// of a large cluster would cost more than it tells.
const WITNESSES: usize = 5;
/// Under which the probes of published ports are reported.
pub(crate) const ENDPOINT: &str = "endpoint";

/// A port that clients use, and how one sees that what they come for is there.
#[derive(Clone, Debug, PartialEq)]
pub struct Published<'c> {
    pub endpoint: &'c Endpoint,
    pub address: SocketAddr,
    /// To be run anywhere but on the host that has the address.
    pub probe: Probe,
}

/// Every port that the file publishes at an address of the cluster's own. What others keep is theirs to watch, unless
/// it leads to the hosts.
pub fn published(cluster: &Cluster) -> Vec<Published<'_>> {
    let api = |endpoint: &Endpoint| cluster.kubernetes.is_some() && endpoint.name == model::CONTROL;
    let address = |endpoint: &Endpoint| match &endpoint.kind {
        EndpointKind::Vip(vip) => Some(vip.address),
        // Where it leads to Quorate's gateways or to the platform's ports, it is known what must answer.
        EndpointKind::External { address }
            if endpoint.proxied || endpoint.ports_by == Owner::Platform || api(endpoint) =>
        {
            address.parse().ok()
        }
        // Of a control plane that another installer brings it is not known what it answers.
        EndpointKind::Host { host } if endpoint.proxied || api(endpoint) || behind(endpoint) != Capability::Control => {
            cluster.host(host).map(|h| h.address)
        }
        _ => None,
    };
    let places = cluster.endpoints.iter().filter_map(|e| Some((e, address(e)?)));
    places
        .flat_map(|(endpoint, address)| {
            endpoint.ports.iter().map(move |port| (endpoint, SocketAddr::new(address, *port)))
        })
        .map(|(endpoint, address)| Published {
            endpoint,
            address,
            probe: Probe {
                component: ENDPOINT.to_owned(),
                name: format!("reach-{}-{}", endpoint.tag(), address.port()),
                kind: function(endpoint, cluster, address),
            },
        })
        .collect()
}

/// What is performed there: the database greets, the gateway answers. Of what operators run themselves nobody knows more
/// than that it listens.
pub(crate) fn function(endpoint: &Endpoint, cluster: &Cluster, address: SocketAddr) -> ProbeKind {
    match behind(endpoint) {
        Capability::Database | Capability::Reads => ProbeKind::SqlGreeting { address },
        _ if gateway::proxy::serves(cluster, endpoint) => gateway::proxy::function(cluster, endpoint, address, None),
        _ if endpoint.name != model::PLATFORM || endpoint.ports_by == Owner::Platform => ProbeKind::Listens { address },
        _ => ProbeKind::Http { address, path: "/healthz".to_owned(), contains: cluster.name.clone() },
    }
}

/// Whether an endpoint serves its purpose when the cluster's hosts alone reach it: what the file puts on them are its clients.
pub fn used_by_hosts(cluster: &Cluster, endpoint: &Endpoint) -> bool {
    let workloads = cluster.platform.is_some() || !cluster.with_role(Role::Compute).is_empty();
    // What others start is told of the database by them.
    let may_ask =
        |service: &model::Service| service.uses_database() || (service.run.is_none() && !service.hosts().is_empty());
    match behind(endpoint) {
        Capability::Database | Capability::Reads => workloads || cluster.services.iter().any(may_ask),
        Capability::Control => workloads,
        Capability::Artifacts => endpoint.pair,
        _ => false,
    }
}

/// The hosts whose gateway answers at an endpoint.
pub fn gateways_of<'c>(cluster: &'c Cluster, endpoint: &'c Endpoint) -> impl Iterator<Item = &'c HostName> {
    let answers = |host: &&Host| gateway::proxy::endpoints(cluster, host).any(|e| e.name == endpoint.name);
    cluster.hosts.iter().filter(answers).map(|host| &host.name)
}

/// Candidates with the ports at which others try each of them.
pub(crate) fn candidates<'c>(hosts: impl IntoIterator<Item = &'c Host>, ports: &[u16]) -> Vec<Candidate> {
    let doors = |h: &Host| ports.iter().map(|port| SocketAddr::new(h.address, *port)).collect();
    hosts.into_iter().map(|h| Candidate { host: h.name.to_string(), doors: doors(h) }).collect()
}

fn choices(cluster: &Cluster) -> Vec<Choice> {
    all().iter().flat_map(|c| c.choices(cluster)).collect()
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
pub(crate) fn of_agent(cluster: &Cluster, host: &Host) -> Option<Reach> {
    let (choices, published) = (choices(cluster), published(cluster));
    let witnesses = witnesses(cluster, &choices);
    if !witnesses.contains(&host.name) || (choices.is_empty() && published.is_empty()) {
        return None;
    }
    let witness = |h: &HostName| {
        Some(Witness { host: h.to_string(), agent: SocketAddr::new(cluster.host(h)?.address, AGENT_PORT) })
    };
    let witnesses = witnesses.iter().filter_map(witness).collect();
    let published = published
        .into_iter()
        .filter(|p| !lvs::blind(cluster, p.endpoint, host))
        .map(|p| Place { name: p.probe.name, address: p.address })
        .collect();
    Some(Reach { witnesses, choices, published })
}
