//! MaxScale in front of Galera (RA16-7, RA16-8). One instance alone is a single point of failure; two share a virtual IP.
//!
//! No distribution ships the package, so the operator supplies it. The agent on the same host makes it follow the
//! writer election (`host_database::maxscale`).

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use minijinja::context;
use model::{Cluster, Endpoint, EndpointKind, Host};
use wire::database::maxscale::{MaxscaleMember, MaxscaleSettings};
use wire::resource::SECRET_PLACEHOLDER;
use wire::{AGENT_PORT, Fault, Probe, ProbeKind, Resource, UnitEffect};

use super::accounts::MAXSCALE as ACCOUNT;
use super::{mode, server};
use crate::component::*;
use crate::shared::credentials::AGENT_ACCOUNT;
use crate::shared::ids::{self, MAXSCALE as ID};
use crate::shared::{directory, plain_file, probe, render, secret_resource, trigger};

pub struct Maxscale;
declare_component!(Maxscale, DESCRIPTOR, [FailureModel, Monitoring]);

const UNIT: &str = "maxscale.service";
/// The system group, created by the package.
const GROUP: &str = "maxscale";
const DROP_IN_DIR: &str = "/etc/systemd/system/maxscale.service.d";
const ADMIN_ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8989);
/// The password of MaxScale's administrator, which is also that of its database account.
const PASSWORD_FILE: &str = "/etc/quorate/maxscale.password";
const SESSION_FILE: &str = "/etc/maxscale-session.sql";
/// The SQL that starts each session. Members apply writes asynchronously, so a client that reads from another member
/// could miss its own write. MaxScale runs every line as a statement, so the file cannot contain a comment.
const SESSION_SQL: &str = "SET SESSION wsrep_sync_wait = 1\n";

/// An instance's listen addresses. Behind a virtual IP it also listens on its host's address, which the other agents
/// probe: the virtual IP moves only to a candidate that they can reach.
fn binds(cluster: &Cluster, host: &Host, endpoint: &Endpoint) -> Vec<SocketAddr> {
    let sockets = |address: IpAddr| endpoint.ports.iter().map(move |port| SocketAddr::new(address, *port));
    let EndpointKind::Vip(vip) = &endpoint.kind else { return sockets(host.address).collect() };
    sockets(vip.address).chain(server::proxy_host_addresses(cluster, host, &endpoint.ports)).collect()
}

fn members(cluster: &Cluster) -> Vec<MaxscaleMember> {
    let member = |(host, priority): (&Host, u64)| MaxscaleMember {
        // A host's name alone could collide with another section of the configuration.
        server: format!("member-{}", host.name),
        agent: SocketAddr::new(host.address, AGENT_PORT),
        priority,
    };
    // The priority 1 is reserved for the writer.
    cluster.database_members().into_iter().zip(2..).map(member).collect()
}

/// The agent's MaxScale settings, if the host runs MaxScale.
pub(crate) fn settings(cluster: &Cluster, host: &Host) -> Option<MaxscaleSettings> {
    let settings =
        || MaxscaleSettings { admin: ADMIN_ADDRESS, password_file: PASSWORD_FILE.into(), members: members(cluster) };
    Maxscale.hosts(cluster).iter().any(|h| h.name == host.name).then(settings)
}

/// The password file, readable by the agent and root.
pub(crate) fn password_file(cluster: &Cluster, host: &Host) -> Option<Resource> {
    settings(cluster, host).map(|_| secret_resource(PASSWORD_FILE, AGENT_ACCOUNT, 0o640, ACCOUNT, vec![], vec![]))
}

fn liveness_probe() -> Probe {
    probe(ID, "alive", ProbeKind::Unit { unit: UNIT.to_owned() })
}

/// The probes that decide whether this host may hold the virtual IP.
fn health_probes(cluster: &Cluster, host: &Host) -> Vec<Probe> {
    let routes = |settings| [liveness_probe(), probe(ID, "routes", ProbeKind::Maxscale { settings })];
    settings(cluster, host).into_iter().flat_map(routes).collect()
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

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(endpoint) = mode::maxscale_endpoint(at.cluster) else { return vec![] };
        let server = |member: MaxscaleMember| {
            context! { name => member.server, address => member.agent.ip().to_string(), priority => member.priority }
        };
        let servers: Vec<_> = members(at.cluster).into_iter().map(server).collect();
        let bind = |at: SocketAddr| context! { address => at.ip().to_string(), port => at.port() };
        let binds: Vec<_> = binds(at.cluster, at.host, endpoint).into_iter().map(bind).collect();
        let content = render(
            include_str!("maxscale.cnf.j2"),
            context! {
                servers, binds, port => server::PORT, account => ACCOUNT, secret => SECRET_PLACEHOLDER, service => model::DATABASE,
                admin_host => ADMIN_ADDRESS.ip().to_string(), admin_port => ADMIN_ADDRESS.port(), session_file => SESSION_FILE,
            },
        );
        let restart = || trigger(UNIT, UnitEffect::Restart);
        vec![
            Resource::package("maxscale"),
            directory(DROP_IN_DIR, "root", "root", 0o755),
            plain_file(&format!("{DROP_IN_DIR}/quorate.conf"), include_str!("maxscale.conf").to_owned(), restart()),
            plain_file(SESSION_FILE, SESSION_SQL.to_owned(), restart()),
            Resource::SecretFile {
                path: "/etc/maxscale.cnf".into(),
                owner: "root".to_owned(),
                group: GROUP.to_owned(),
                mode: 0o640,
                secret: ACCOUNT.to_owned(),
                pieces: vec![],
                around: Some(content),
                touches: restart(),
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
        let mut probes = health_probes(cluster, host);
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

    /// Checks only the unit, because MaxScale's database account may not exist yet.
    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![liveness_probe()]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        health_probes(cluster, host).into_iter().map(|probe| (Some(ids::BALANCER), probe)).collect()
    }
}
