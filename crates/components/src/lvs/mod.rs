//! IPVS directors in front of the gateways (RA16-16): they hold the virtual IP and spread connections over all gateways
//! that answer, which reply to the clients directly. keepalived keeps their table, as a part of the virtual IP.

use std::collections::BTreeSet;
use std::net::SocketAddr;

use minijinja::{Value, context};
use model::{Cluster, Endpoint, EndpointKind, Host, HostName, Role, Vip};
use wire::{FactQuery, Note, Probe, ProbeKind, Resource, Touch, UnitEffect};

use crate::component::{At, Capability, ClusterFacts, Component, Membership, Port, Rule, Start, VerdictName, Words};
use crate::gateway::proxy::{self, Speaks};
use crate::gateway::{self};
use crate::installed::Package;
use crate::shared::files::{kernel_settings, plain_file};
use crate::shared::render::render;
use crate::{behind, vip};

pub struct Lvs;

pub(crate) const ID: &str = "lvs";
const DIRECTOR: &str = "quorate-director.service";
const REAL_SERVER: &str = "quorate-real-server.service";
/// At which the kernel of a director hears of the other's connections.
const SYNC_PORT: u16 = 8848;

fn directed(cluster: &Cluster) -> impl Iterator<Item = (&Endpoint, &Vip, &model::Lvs)> {
    cluster.vips().filter_map(|(endpoint, vip)| Some((endpoint, vip, endpoint.lvs.as_ref()?)))
}

fn of_host<'c>(cluster: &'c Cluster, host: &Host) -> impl Iterator<Item = (&'c Endpoint, &'c Vip, &'c model::Lvs)> {
    directed(cluster).filter(|(_, vip, _)| vip.candidates.contains(&host.name))
}

/// Whether a host learns nothing by trying an endpoint, and others can: a gateway behind directors answers itself, and a
/// director passes its own connections on, whoever has the address.
pub(crate) fn blind(cluster: &Cluster, endpoint: &Endpoint, host: &Host) -> bool {
    let (EndpointKind::Vip(vip), Some(_)) = (&endpoint.kind, &endpoint.lvs) else { return false };
    let hops = |host: &Host| {
        if host.roles.contains(&Role::Gateway) { 0 } else { 2 - u8::from(vip.candidates.contains(&host.name)) }
    };
    hops(host) < 2 && cluster.hosts.iter().any(|other| hops(other) > hops(host))
}

/// What a director's keepalived is told.
pub(crate) fn virtual_servers(cluster: &Cluster, host: &Host) -> Vec<Value> {
    let of_endpoint = |(endpoint, vip, lvs): (&Endpoint, &Vip, &model::Lvs)| {
        let checked = endpoint.ports.iter().map(|port| (proxy::speaks(cluster, endpoint, *port), *port)).min();
        let check = match checked {
            Some((Speaks::Http, _)) => "HTTP_GET",
            Some((Speaks::Https, _)) => "SSL_GET",
            _ => "TCP_CHECK",
        };
        let server =
            |h: &Host| context! { address => h.address.to_string(), weight => lvs.weights.get(&h.name).unwrap_or(&1) };
        let servers: Vec<_> = cluster.gateways().into_iter().map(server).collect();
        let of_port = |port: &u16| {
            context! {
                address => vip.address.to_string(), port, service => SocketAddr::new(vip.address, *port).to_string(),
                idle => proxy::idle_s(cluster), vrid => vip.vrid, scheduler => lvs.scheduler.word(), persistence => lvs.persistence_s,
                sorry => lvs.sorry.map(|(address, quorum)| context! { address => address.to_string(), quorum }),
                servers => servers.clone(), check, check_port => checked.map(|(_, port)| port), page => proxy::HEALTH,
            }
        };
        endpoint.ports.iter().map(of_port).collect::<Vec<_>>()
    };
    of_host(cluster, host).flat_map(of_endpoint).collect()
}

fn unit(name: &str, text: String, effect: UnitEffect) -> [Resource; 2] {
    let touch = Touch { unit: name.to_owned(), effect };
    let file = plain_file(&format!("/etc/systemd/system/{name}"), text, vec![touch]);
    [file, Resource::Unit { name: name.to_owned(), enabled: true, active: true }]
}

/// What a gateway needs behind directors (RA16-18): their addresses, of which it tells nobody. Forwarding stays as it is.
pub(crate) fn real_server(at: At<'_>) -> Vec<Resource> {
    let addresses: Vec<_> = directed(at.cluster).map(|(_, vip, _)| vip.address.to_string()).collect();
    if addresses.is_empty() || !at.host.roles.contains(&Role::Gateway) {
        return vec![];
    }
    let mut resources =
        kernel_settings("/etc/sysctl.d/91-quorate-real-server.conf", include_str!("91-quorate-real-server.conf"));
    resources.extend(unit(
        REAL_SERVER,
        render(include_str!("real-server.service.j2"), context! { addresses }),
        UnitEffect::Reload,
    ));
    resources
}

impl Component for Lvs {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        let directors: BTreeSet<&HostName> = directed(cluster).flat_map(|(_, vip, _)| &vip.candidates).collect();
        cluster.hosts.iter().filter(|h| directors.contains(&h.name)).collect()
    }

    fn before(&self) -> &'static [&'static str] {
        &[vip::ID]
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let schedulers = of_host(cluster, host).map(|(_, _, lvs)| format!("ip_vs_{}", lvs.scheduler.word()));
        vec![FactQuery::Kernel {
            oldest: (3, 10),
            modules: std::iter::once("ip_vs".to_owned()).chain(schedulers).collect(),
        }]
    }

    fn membership(&self, view: ClusterFacts<'_>) -> Membership {
        let both = self.hosts(view.cluster).into_iter().filter(|host| host.roles.contains(&Role::Gateway));
        let starts = both.map(|host| (host.name.clone(), Start::Refused(Note::new("lvs-on-gateway")))).collect();
        Membership { starts, ..Membership::default() }
    }

    fn desired(&self, _at: At<'_>) -> Vec<Resource> {
        let unit = unit(DIRECTOR, include_str!("director.service").to_owned(), UnitEffect::Reload);
        std::iter::once(Resource::package("ipvsadm")).chain(unit).collect()
    }

    fn packages(&self) -> Vec<Package> {
        vec![Package { programs: &["ipvsadm"], ..Package::plain("ipvsadm") }]
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // Which director is needed where is said by the virtual IP; behind it, a gateway that fails its check is left
        // out, so any one will do, unless a sorry server takes the place of too few.
        let rule = |lvs: &model::Lvs| {
            let of = cluster.gateways().iter().map(|h| Rule::up(gateway::ID, &h.name)).collect();
            match lvs.sorry {
                Some((_, k)) if k > 1 => Rule::AtLeast { k, of },
                _ => Rule::Any(of),
            }
        };
        directed(cluster).map(|(endpoint, _, lvs)| (behind(endpoint), rule(lvs))).collect()
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let of = |(e, vip, _): (&Endpoint, &Vip, _)| {
            e.ports.iter().map(|p| SocketAddr::new(vip.address, *p)).collect::<Vec<_>>()
        };
        let kind = ProbeKind::Director { services: of_host(cluster, host).flat_map(of).collect() };
        vec![Probe { component: ID.to_owned(), name: "forwards".to_owned(), kind }]
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(ID), probe)).collect()
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Udp(SYNC_PORT)]
    }

    fn awaits(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // The table comes with keepalived.
        vec![]
    }
}
