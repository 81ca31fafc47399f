//! IPVS directors in front of the gateways (RA16-16). They hold the virtual IP and spread connections over the healthy
//! gateways, which reply to clients directly. keepalived maintains the IPVS table as part of the virtual IP.

use std::net::SocketAddr;

use minijinja::{Value, context};
use model::{Cluster, Endpoint, Host, Role, Vip};
use wire::{FactQuery, Note, Probe, ProbeKind, Resource, UnitEffect};

use crate::component::*;
use crate::gateway::proxy::{self, FrontendProtocol};
use crate::shared::ids::{self, LVS as ID};
use crate::shared::links::with_links;
use crate::shared::{Catalog, placement, unit_with_file};

pub struct Lvs(pub Catalog);
declare_component!(Lvs, DESCRIPTOR, [Membership, FailureModel, Monitoring]);

const DIRECTOR_UNIT: &str = "quorate-director.service";
/// The port of the IPVS connection sync daemon.
const SYNC_PORT: u16 = 8848;

fn candidate_endpoints<'c>(
    cluster: &'c Cluster,
    host: &Host,
) -> impl Iterator<Item = (&'c Endpoint, &'c Vip, &'c model::Lvs)> {
    placement::lvs_endpoints(cluster).filter(|(_, vip, _)| vip.candidates.contains(&host.name))
}

/// The `virtual_server` blocks of a director's keepalived configuration.
pub(crate) fn virtual_servers(cluster: &Cluster, host: &Host) -> Vec<Value> {
    let endpoint_blocks = |(endpoint, vip, lvs): (&Endpoint, &Vip, &model::Lvs)| {
        let checked =
            endpoint.ports.iter().map(|port| (proxy::frontend_protocol(cluster, endpoint, *port), *port)).min();
        let check = match checked {
            Some((FrontendProtocol::Http, _)) => "HTTP_GET",
            Some((FrontendProtocol::Https, _)) => "SSL_GET",
            _ => "TCP_CHECK",
        };
        let server = |h: &Host| {
            let address = cluster.address_on_vip_interface(h, vip.address).to_string();
            context! { address, weight => lvs.weights.get(&h.name).unwrap_or(&1) }
        };
        let servers: Vec<_> = cluster.gateways().into_iter().map(server).collect();
        let port_block = |port: &u16| {
            context! {
                address => vip.address.to_string(), port, service => SocketAddr::new(vip.address, *port).to_string(),
                idle => proxy::idle_timeout_s(cluster), vrid => vip.vrid, scheduler => lvs.scheduler.as_str(), persistence => lvs.persistence_s,
                sorry => lvs.sorry.map(|(address, quorum)| context! { address => address.to_string(), quorum }),
                servers => servers.clone(), check, check_port => checked.map(|(_, port)| port), page => proxy::HEALTH_PATH,
            }
        };
        endpoint.ports.iter().map(port_block).collect::<Vec<_>>()
    };
    candidate_endpoints(cluster, host).flat_map(endpoint_blocks).collect()
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[Package { programs: &["ipvsadm"], ..Package::plain("ipvsadm") }],
    order: Order { before: &[ids::VIP], ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Lvs {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        placement::named_hosts(cluster, placement::lvs_endpoints(cluster).flat_map(|(_, vip, _)| &vip.candidates))
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let schedulers =
            candidate_endpoints(cluster, host).map(|(_, _, lvs)| format!("ip_vs_{}", lvs.scheduler.as_str()));
        vec![FactQuery::Kernel {
            oldest: (3, 10),
            modules: std::iter::once("ip_vs".to_owned()).chain(schedulers).collect(),
        }]
    }

    fn desired(&self, _at: HostFacts<'_>) -> Vec<Resource> {
        let unit = unit_with_file(DIRECTOR_UNIT, include_str!("director.service").to_owned(), UnitEffect::Reload);
        std::iter::once(Resource::package("ipvsadm")).chain(unit).collect()
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Udp(SYNC_PORT)]
    }
}

impl Membership for Lvs {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let both = self.hosts(view.cluster).into_iter().filter(|host| host.roles.contains(&Role::Gateway));
        let starts = both.map(|host| (host.name.clone(), Start::Refused(Note::new("lvs-on-gateway")))).collect();
        MembershipPlan { starts, ..MembershipPlan::default() }
    }
}

impl FailureModel for Lvs {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // The virtual IP's rule covers the directors. A gateway that fails its check is removed, so any one suffices,
        // unless a sorry server takes over below a quorum.
        let rule = |vip: &Vip, lvs: &model::Lvs| {
            let gateway = |h: &Host| with_links(Rule::up(ids::GATEWAY, &h.name), cluster, &h.name, &[vip.address]);
            let of = cluster.gateways().into_iter().map(gateway).collect();
            match lvs.sorry {
                Some((_, k)) if k > 1 => Rule::AtLeast { k, of },
                _ => Rule::Any(of),
            }
        };
        placement::lvs_endpoints(cluster)
            .map(|(endpoint, vip, lvs)| (self.0.endpoint_capability(endpoint), rule(vip, lvs)))
            .collect()
    }
}

impl Monitoring for Lvs {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let sockets = |(e, vip, _): (&Endpoint, &Vip, _)| {
            e.ports.iter().map(|p| SocketAddr::new(vip.address, *p)).collect::<Vec<_>>()
        };
        let kind = ProbeKind::Director { services: candidate_endpoints(cluster, host).flat_map(sockets).collect() };
        vec![Probe { component: ID.to_owned(), name: "forwards".to_owned(), kind }]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // keepalived fills the table later.
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(ID), probe)).collect()
    }
}
