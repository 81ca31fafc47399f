//! Stable endpoints on every host: names that clients use instead of any host's address (R51-19).

use std::net::IpAddr;

use minijinja::context;
use model::{Cluster, Endpoint, EndpointKind, Host};
use wire::{Probe, ProbeKind, Resource};

use crate::component::{Addresses, At, Component, VerdictName, Watch, Words};
use crate::shared::render::render;

pub struct Names;

pub const HOSTS_FILE: &str = "/etc/hosts";

/// The name by which every host knows an endpoint, whatever further names the file gives it.
pub fn endpoint_name(cluster: &Cluster, endpoint: &str) -> String {
    format!("{endpoint}.{}", cluster.name)
}

/// The one name that hosts are given for an endpoint.
pub(crate) fn known_as(cluster: &Cluster, endpoint: &Endpoint) -> String {
    match &endpoint.kind {
        EndpointKind::Dns { name } => name.clone(),
        EndpointKind::External { address } if address.parse::<IpAddr>().is_err() => address.clone(),
        _ => endpoint.names.first().cloned().unwrap_or_else(|| endpoint_name(cluster, &endpoint.name)),
    }
}

/// The address or name at which clients reach an endpoint.
pub(crate) fn address(cluster: &Cluster, endpoint: &Endpoint) -> String {
    match &endpoint.kind {
        EndpointKind::Vip(vip) => vip.address.to_string(),
        EndpointKind::External { address: name } | EndpointKind::Dns { name } => name.clone(),
        EndpointKind::Host { host } => cluster.host(host).map_or_else(|| host.to_string(), |h| h.address.to_string()),
    }
}

fn full_name(cluster: &Cluster, host: &Host) -> String {
    format!("{}.{}", host.name, cluster.name)
}

/// The addresses of the endpoints, each with its names.
pub(crate) fn named(cluster: &Cluster) -> impl Iterator<Item = (IpAddr, Vec<String>)> {
    // Names point to an address that moves until the new one answers.
    let stays = |name: &str| cluster.endpoints.iter().any(|e| e.former && e.name == name);
    cluster.endpoints.iter().filter(move |e| e.former || !stays(&e.name)).filter_map(|e| {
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

impl Component for Names {
    fn id(&self) -> &'static str {
        "names"
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let hosts: Vec<_> =
            at.cluster.hosts.iter().map(|h| format!("{} {} {}", h.address, full_name(at.cluster, h), h.name)).collect();
        let endpoints: Vec<_> =
            named(at.cluster).map(|(address, names)| format!("{address} {}", names.join(" "))).collect();
        vec![Resource::Block {
            path: HOSTS_FILE.into(),
            marker: at.cluster.name.clone(),
            content: render(include_str!("hosts.j2"), context! { hosts, endpoints }),
        }]
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let each = named(cluster).flat_map(|(address, names)| names.into_iter().map(move |name| (name, address)));
        // Distributions point a host's own name to loopback, and sites their short names to other networks.
        let others = cluster.hosts.iter().filter(|h| h.name != host.name).map(|h| (full_name(cluster, h), h.address));
        let kind = ProbeKind::Names { addresses: each.chain(others).collect() };
        vec![Probe { component: self.id().to_owned(), name: "resolve".to_owned(), kind }]
    }

    fn awaits(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // Lines of somebody else's stay, however long a step waits.
        vec![]
    }

    fn counted(&self) -> bool {
        false
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        // One name that never changes stands for the block: with the full list, every new host would restart all agents.
        let kind = ProbeKind::NameListed { name: full_name(cluster, host) };
        vec![(None, Probe { component: self.id().to_owned(), name: "listed".to_owned(), kind })]
    }

    fn watches(&self, _cluster: &Cluster) -> Vec<Watch> {
        let expression = format!("quorate_probe_ok{{component=\"{}\"}} == 0", self.id());
        vec![Watch { name: "missing", expression, hold_s: 60, critical: false }]
    }

    fn addresses(&self, _cluster: &Cluster) -> Addresses {
        Addresses { leads: true, ..Addresses::default() }
    }
}
