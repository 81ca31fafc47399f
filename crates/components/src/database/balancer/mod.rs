//! HAProxy in front of the database: one address for the writer that the agents select and, optionally with
//! replication, one for the replicas within the lag limit.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::PathBuf;

use minijinja::context;
use model::{Cluster, Endpoint, Host, Vip};
use wire::{AGENT_PORT, Fault, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::{mode, server};
use crate::component::*;
use crate::shared::ids::{self, BALANCER as ID};
use crate::shared::units::BALANCER as UNIT;
use crate::shared::{credentials, packages, plain_file, probe, render};

pub struct Balancer;
declare_component!(Balancer, DESCRIPTOR, [Disruption, FailureModel, Monitoring]);

pub const SOCKET: &str = "/run/haproxy/quorate.sock";

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    engine: Some(Engine {
        package: "haproxy",
        oldest: (2, 0),
        tested: &[(2, 6), (3, 0)],
        upgrade_path: UpgradePath::Any,
        version_files: &[],
    }),
    packages: &[packages::HAPROXY],
    order: Order {
        // Binding a non-local address needs a kernel setting. The health checks query the agents.
        after: &[ids::KERNEL, ids::AGENT],
        before_everywhere: &[ids::SERVICE],
        ..Order::ANY
    },
    drops_connections: true,
    endpoints: &[(model::DATABASE, Capability::Database), (model::DATABASE_READ, Capability::Reads)],
    processes: &["haproxy"],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Balancer {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if cluster.database_members().is_empty() { vec![] } else { cluster.balancers() }
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let reads = mode::replication(at.cluster)
            .filter(|_| !binds(at.cluster, at.host, model::DATABASE_READ).is_empty())
            .map(|settings| {
                let binds = binds(at.cluster, at.host, model::DATABASE_READ);
                context! { backend => model::DATABASE_READ, binds, max_lag => settings.max_lag_s }
            });
        let servers: Vec<_> = at
            .cluster
            .database_members()
            .iter()
            .map(|h| context! { name => h.name.as_str(), address => SocketAddr::new(h.address, server::PORT).to_string() })
            .collect();
        let binds = binds(at.cluster, at.host, model::DATABASE);
        let host_binds: BTreeSet<_> = candidate_endpoints(at.cluster, at.host)
            .flat_map(|(endpoint, _)| server::proxy_host_addresses(at.cluster, at.host, &endpoint.ports))
            .map(|address| address.to_string())
            .collect();
        let max_connections = 4096;
        let server_max_connections = server::max_connections(at.cluster).map(connection_limit);
        vec![
            Resource::package("haproxy"),
            // The agent reads HAProxy's backend states from its socket.
            Resource::User { name: credentials::AGENT_ACCOUNT.to_owned() },
            plain_file(
                "/etc/haproxy/haproxy.cfg",
                render(
                    include_str!("haproxy.cfg.j2"),
                    context! {
                        servers, binds, own => host_binds, reads, max_connections, of_server => server_max_connections, agent_port => AGENT_PORT, socket => SOCKET,
                        backend => model::DATABASE, group => credentials::AGENT_ACCOUNT,
                        drain_check => mode::galera(at.cluster).map(|_| server::DRAIN_CHECK_PATH),
                    },
                ),
                vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Reload }],
            ),
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let ports = candidate_endpoints(cluster, host).flat_map(|(e, _)| e.ports.iter());
        ports.map(|port| Port::Tcp(*port, Caller::Clients)).collect()
    }
}

impl Disruption for Balancer {
    fn vip_roles(&self, _cluster: &Cluster) -> VipRoles {
        VipRoles { serves: true, redirects: true, assigns: false }
    }
}

impl FailureModel for Balancer {
    fn rules(&self, _cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // The virtual IP's rule covers this: a balancer is needed on the host that holds the address.
        vec![]
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }
}

impl Monitoring for Balancer {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        if !self.hosts(cluster).iter().any(|h| h.name == host.name) {
            return vec![];
        }
        let (socket, backend) = (PathBuf::from(SOCKET), model::DATABASE.to_owned());
        let mut probes = vec![probe(ID, "writer", ProbeKind::HaproxyWriter { socket, backend })];
        if !binds(cluster, host, model::DATABASE_READ).is_empty() {
            let (socket, backend) = (PathBuf::from(SOCKET), model::DATABASE_READ.to_owned());
            probes.push(probe(ID, "reader", ProbeKind::HaproxyReader { socket, backend }));
        }
        probes
    }

    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        liveness_probes(cluster, host)
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        liveness_probes(cluster, host).into_iter().map(|probe| (Some(ID), probe)).collect()
    }
}

/// HAProxy's connection limit per server. Beyond it, clients queue instead of being refused by the server. The
/// remaining connections are for the operator and for direct clients.
fn connection_limit(server_limit: u32) -> u32 {
    server_limit - (server_limit / 20).max(10).min(server_limit / 2)
}

/// The endpoints that a host's HAProxy serves while it holds their addresses.
fn candidate_endpoints<'c>(cluster: &'c Cluster, host: &Host) -> impl Iterator<Item = (&'c Endpoint, &'c Vip)> {
    cluster.balanced_endpoints().filter(|(_, vip)| vip.candidates.contains(&host.name))
}

/// HAProxy's listen addresses for an endpoint. Empty if the host is not a candidate for it.
fn binds(cluster: &Cluster, host: &Host, endpoint: &str) -> Vec<String> {
    candidate_endpoints(cluster, host)
        .filter(|(e, _)| e.name == endpoint)
        .flat_map(|(e, vip)| e.ports.iter().map(|p| SocketAddr::new(vip.address, *p).to_string()))
        .collect()
}

/// Probes HAProxy itself and ignores its backends: a database failover is no reason to move the virtual IP.
pub(crate) fn liveness_probes(cluster: &Cluster, host: &Host) -> Vec<Probe> {
    if !Balancer.hosts(cluster).iter().any(|h| h.name == host.name) {
        return vec![];
    }
    vec![probe(ID, "alive", ProbeKind::HaproxyAlive { socket: PathBuf::from(SOCKET) })]
}
