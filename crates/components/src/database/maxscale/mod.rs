//! MaxScale in front of Galera (RA16-7, RA16-8). One instance alone is a single point of failure; two share a virtual IP.
//!
//! No distribution ships the package, so the operator supplies it. The configuration follows MaxScale's documentation
//! and has never been tested.

use std::net::{IpAddr, SocketAddr};

use minijinja::context;
use model::{Cluster, Endpoint, EndpointKind, Host};
use wire::resource::SECRET;
use wire::{Fault, Probe, ProbeKind, Resource, Touch, UnitEffect};

use super::accounts::MAXSCALE as ACCOUNT;
use super::{mode, server};
use crate::component::*;
use crate::shared::ids::{self, MAXSCALE as ID};
use crate::shared::{probe, render};

pub struct Maxscale;
declare_component!(Maxscale, DESCRIPTOR, [FailureModel, Monitoring]);

const UNIT: &str = "maxscale.service";
/// The system group, created by the package.
const GROUP: &str = "maxscale";

/// Where an instance listens; the same on every host that runs one behind a virtual IP.
fn address(cluster: &Cluster, endpoint: &Endpoint) -> Option<IpAddr> {
    match &endpoint.kind {
        EndpointKind::Vip(vip) => Some(vip.address),
        EndpointKind::Host { host } => cluster.host(host).map(|h| h.address),
        EndpointKind::External { .. } | EndpointKind::Dns { .. } => None,
    }
}

/// The liveness probe for the virtual IP's health check.
pub(crate) fn alive(cluster: &Cluster, host: &Host) -> Vec<Probe> {
    let here = Maxscale.hosts(cluster).iter().any(|h| h.name == host.name);
    let kind = ProbeKind::Unit { unit: UNIT.to_owned() };
    here.then(|| Probe { component: ID.to_owned(), name: "alive".to_owned(), kind }).into_iter().collect()
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order {
        // Binding a non-local address needs a kernel setting.
        after: &[ids::KERNEL],
        before: &[ids::VIP],
        before_everywhere: &[ids::SERVICE],
        ..Order::ANY
    },
    drops_connections: true,
    processes: &["maxscale"],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Maxscale {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        match mode::maxscale_endpoint(cluster).map(|e| &e.kind) {
            Some(EndpointKind::Vip(vip)) => vip.candidates.iter().filter_map(|c| cluster.host(c)).collect(),
            Some(EndpointKind::Host { host }) => cluster.host(host).into_iter().collect(),
            Some(EndpointKind::External { .. } | EndpointKind::Dns { .. }) | None => vec![],
        }
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let Some(endpoint) = mode::maxscale_endpoint(at.cluster) else { return vec![] };
        let members = at.cluster.database_members();
        let server = |h: &&Host| context! { name => h.name.as_str(), address => h.address.to_string() };
        let servers: Vec<_> = members.iter().map(server).collect();
        let address = address(at.cluster, endpoint);
        let bind = |port: &u16| address.map(|a| context! { address => a.to_string(), port });
        let binds: Vec<_> = endpoint.ports.iter().filter_map(bind).collect();
        let content = render(
            include_str!("maxscale.cnf.j2"),
            context! {
                servers, binds, port => server::PORT, account => ACCOUNT, secret => SECRET, service => model::DATABASE,
            },
        );
        vec![
            Resource::package("maxscale"),
            Resource::SecretFile {
                path: "/etc/maxscale.cnf".into(),
                owner: "root".to_owned(),
                group: GROUP.to_owned(),
                mode: 0o640,
                secret: ACCOUNT.to_owned(),
                pieces: vec![],
                around: Some(content),
                touches: vec![Touch { unit: UNIT.to_owned(), effect: UnitEffect::Restart }],
                value: None,
            },
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        let ports = mode::maxscale_endpoint(cluster).map(|e| e.ports.clone()).unwrap_or_default();
        ports.into_iter().map(|port| Port::Tcp(port, Caller::Clients)).collect()
    }

    fn logins(&self, cluster: &Cluster) -> Vec<&'static str> {
        mode::uses_maxscale(cluster).then_some(ACCOUNT).into_iter().collect()
    }
}

impl FailureModel for Maxscale {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        match mode::maxscale_endpoint(cluster).map(|e| &e.kind) {
            Some(EndpointKind::Host { host }) => vec![(Capability::Database, Rule::up(ID, host))],
            // The virtual IP's rule covers the instances behind it.
            _ => vec![],
        }
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }
}

impl Monitoring for Maxscale {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let mut probes = alive(cluster, host);
        // Only the holder answers at a virtual IP, and the endpoint's own probe covers that.
        if let Some(endpoint) = mode::maxscale_endpoint(cluster).filter(|e| matches!(e.kind, EndpointKind::Host { .. }))
        {
            probes.extend(endpoint.ports.iter().map(|port| {
                let kind = ProbeKind::SqlGreeting { address: SocketAddr::new(host.address, *port) };
                probe(ID, &format!("greets-{port}"), kind)
            }));
        }
        probes
    }

    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        alive(cluster, host)
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        alive(cluster, host).into_iter().map(|probe| (Some(ids::BALANCER), probe)).collect()
    }
}
