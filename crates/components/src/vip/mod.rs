//! keepalived and its virtual IPs. Each is held by exactly one host on which the service behind it is healthy.

mod version;

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use ipnet::IpNet;
use minijinja::context;
use model::{BalancerKind, Cluster, Endpoint, Host, HostName, Owner};
use serde::{Deserialize, Serialize};
use wire::reachability::ElectionGroup;
use wire::{AGENT_PORT, FactQuery, Fault, Note, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use crate::component::*;
use crate::database::mode;
use crate::lvs;
use crate::reach::{PublishedPort, published};
use crate::shared::addresses::candidates;
use crate::shared::ids::{self, ENDPOINT, VIP as ID};
use crate::shared::links::with_links;
use crate::shared::{Catalog, directory, placement, plain_file, probe, render};

pub struct Vip(pub Catalog);
declare_component!(Vip, DESCRIPTOR, [Preflight, Disruption, FailureModel, Monitoring]);

pub const UNIT: &str = crate::shared::units::KEEPALIVED;
pub const DROP_IN: &str = "/etc/systemd/system/keepalived.service.d/quorate.conf";
pub const CONFIGURATION: &str = "/etc/keepalived/keepalived.conf";

/// The component that answers at an endpoint's address.
fn backend_component(catalog: Catalog, cluster: &Cluster, endpoint: &Endpoint) -> &'static str {
    match (endpoint.through, catalog.endpoint_capability(endpoint)) {
        _ if endpoint.ports_by == Owner::Platform => ids::LISTENERS,
        _ if endpoint.pair => ids::BOOTSTRAP,
        (Some(BalancerKind::Lvs), _) => ids::LVS,
        _ if endpoint.proxied => ids::GATEWAY,
        (Some(BalancerKind::Maxscale), _) => ids::MAXSCALE,
        (Some(BalancerKind::Haproxy), _) => ids::BALANCER,
        (None, Capability::Control) if cluster.kubernetes.is_some() => ids::KUBERNETES,
        (None, _) => catalog.owner(endpoint).map_or(ids::GATEWAY, |(component, _)| component),
    }
}

/// The agent's health check for an endpoint. HAProxy and MaxScale share one.
fn health_check(catalog: Catalog, cluster: &Cluster, endpoint: &Endpoint) -> &'static str {
    match backend_component(catalog, cluster, endpoint) {
        ids::MAXSCALE => ids::BALANCER,
        other => other,
    }
}

/// The virtual IPs that keepalived manages. A replicated database's primary and the platform manage their own.
fn managed_vips(cluster: &Cluster) -> impl Iterator<Item = (&Endpoint, &model::Vip)> {
    let held = mode::primary_vip(cluster).map(|(e, _)| e.name.as_str());
    cluster.vips().filter(move |(e, _)| held != Some(e.name.as_str()) && e.address_by == Owner::Quorate)
}

/// The virtual IPs for which this host is a candidate.
fn candidate_vips<'c>(cluster: &'c Cluster, host: &Host) -> Vec<(&'c Endpoint, &'c model::Vip)> {
    managed_vips(cluster).filter(|(_, v)| v.candidates.contains(&host.name)).collect()
}

/// An address that is affected by a fault if one of the hosts in `by` holds it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AffectedAddress {
    pub address: IpAddr,
    pub by: Vec<HostName>,
}

/// The virtual IPs affected when a host can send but not receive, with the capability behind each.
///
/// An address that it holds stops answering, and no peer takes over because its advertisements continue. It also
/// becomes MASTER for the other addresses, since it receives no advertisements. Their holders yield if it has the
/// higher priority, and otherwise announce the address again (RFC 5798, 6.4; `vrrp_garp_lower_prio_repeat`). VRRP
/// cannot distinguish a host that receives nothing from the last survivor, which must serve.
pub fn held_with_inbound_blocked(
    catalog: Catalog,
    cluster: &Cluster,
    host: &HostName,
) -> Vec<(Capability, AffectedAddress)> {
    let affected = |(endpoint, vip): (&Endpoint, &model::Vip)| {
        let position = vip.candidates.iter().position(|c| c == host)?;
        // A holder that still reaches a majority outranks every candidate. Otherwise, list order is priority order.
        let by = if cluster.hosts.len() > 2 { vec![host.clone()] } else { vip.candidates.get(position..)?.to_vec() };
        Some((catalog.endpoint_capability(endpoint), AffectedAddress { address: vip.address, by }))
    };
    managed_vips(cluster).filter_map(affected).collect()
}

fn unit_probes() -> Vec<Probe> {
    vec![probe(ID, "keepalived", ProbeKind::Unit { unit: UNIT.to_owned() })]
}

/// Whether keepalived's configuration still names the interfaces that have the host's addresses.
fn interface_probes(cluster: &Cluster, host: &Host) -> Vec<Probe> {
    let own: BTreeSet<_> = candidate_vips(cluster, host)
        .iter()
        .map(|(_, vip)| cluster.address_on_vip_interface(host, vip.address))
        .collect();
    let interface_probe = |address: IpAddr| {
        let name = if address == host.address { "interface".to_owned() } else { format!("interface-{address}") };
        probe(ID, &name, ProbeKind::Interface { address, named_in: CONFIGURATION.into() })
    };
    own.into_iter().map(interface_probe).collect()
}

/// The ports on which peers probe a candidate. An LVS director serves no ports at its own address.
fn probed_ports(endpoint: &Endpoint) -> &[u16] {
    if endpoint.lvs.is_some() { &[AGENT_PORT] } else { &endpoint.ports }
}

/// The name of an endpoint's election, by which keepalived queries the agent.
fn election_name(endpoint: &Endpoint) -> String {
    format!("{ID}-{}", endpoint.name)
}

/// The address as a /32 or /128. With its network prefix it would add a route, and could become the primary address of
/// the subnet when the host's own address moves to a bridge or is re-added. That would cut the host off.
fn host_prefix(address: IpAddr) -> String {
    IpNet::from(address).to_string()
}

pub(crate) fn hosts(cluster: &Cluster) -> Vec<&Host> {
    placement::named_hosts(cluster, managed_vips(cluster).flat_map(|(_, v)| &v.candidates))
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    engine: Some(Engine {
        package: "keepalived",
        oldest: (2, 0),
        tested: &[(2, 2), (2, 3)],
        upgrade_path: UpgradePath::Any,
        version_files: &[],
    }),
    packages: &[Package {
        units: &[UNIT],
        directories: "d /etc/keepalived 0755 root root -\n",
        configuration: &["keepalived"],
        ..Package::plain("keepalived")
    }],
    order: Order {
        after: &[ids::AGENT],
        // A former candidate must have released the address.
        after_everywhere: &[ids::LEFTOVERS],
        ..Order::ANY
    },
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Vip {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        hosts(cluster)
    }

    fn deployable(&self, cluster: &Cluster, host: &Host) -> Deployable {
        // The agent has no health check for the platform's own servers yet, and an address must not stay on a dead one.
        let has_health_check = |e: &Endpoint| backend_component(self.0, cluster, e) != ids::PLATFORM;
        if candidate_vips(cluster, host).iter().all(|(e, _)| has_health_check(e)) {
            Deployable::Supported
        } else {
            Deployable::NotYetSupported
        }
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![version::query().into()]
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let interface = at.interface().unwrap_or("interface-not-found");
        let interface_for = |vip: &model::Vip| at.interface_for(vip.address).unwrap_or("interface-not-found");
        let vips = candidate_vips(at.cluster, at.host);
        let instances: Vec<_> = vips
            .iter()
            .map(|(endpoint, vip)| {
                let position = vip.candidates.iter().position(|c| *c == at.host.name).unwrap_or(0);
                let peers: Vec<_> = vip
                    .candidates
                    .iter()
                    .filter(|c| **c != at.host.name)
                    .filter_map(|c| at.cluster.host(c))
                    .map(|h| at.cluster.address_on_vip_interface(h, vip.address).to_string())
                    .collect();
                context! {
                    name => endpoint.tag(), vrid => vip.vrid, priority => 200 - position.min(150),
                    address => host_prefix(vip.address), peers, choice => election_name(endpoint),
                    interface => interface_for(vip), own => at.cluster.address_on_vip_interface(at.host, vip.address).to_string(),
                }
            })
            .collect();
        // An endpoint's old and new address share one script, and a host may be a candidate for only one of them.
        let mut defined = BTreeSet::new();
        let scripts: Vec<_> =
            vips.iter().map(|(e, _)| election_name(e)).filter(|name| defined.insert(name.clone())).collect();
        let (program, directed) = (wire::PROGRAM, lvs::virtual_servers(at.cluster, at.host));
        vec![
            Resource::package("keepalived"),
            plain_file(
                CONFIGURATION,
                render(
                    include_str!("keepalived.conf.j2"),
                    context! {
                        host => at.host.name.as_str(), interface, instances => instances.clone(), scripts, program,
                        incumbent => wire::reachability::INCUMBENT_PREFIX, directed => directed.clone(),
                        down_timer => version::has_down_timer(at),
                    },
                ),
                vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Reload }],
            ),
            directory("/etc/systemd/system/keepalived.service.d", "root", "root", 0o755),
            plain_file(
                DROP_IN,
                render(include_str!("keepalived.service.j2"), context! { instances, directed }),
                // Affects only stopping and starting. A restart is unnecessary, and would drop the addresses.
                vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Reload }],
            ),
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let shared = candidate_vips(cluster, host).iter().any(|(_, vip)| vip.candidates.len() > 1);
        shared.then_some(Port::Vrrp).into_iter().collect()
    }
}

impl Preflight for Vip {
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        // Hosts are updated one at a time, so two would briefly hold the address for different services.
        before.vips().find_map(|(previous, vip)| {
            let (next_owner, _) = after
                .vips()
                .find(|(next_owner, new)| new.address == vip.address && next_owner.name != previous.name)?;
            after.vips().find(|(moved, new)| moved.name == previous.name && new.address != vip.address)?;
            Some(
                Note::new("vip-changes-hands")
                    .with("vip", vip.address)
                    .with("from", &previous.name)
                    .with("to", &next_owner.name),
            )
        })
    }
}

impl Disruption for Vip {
    fn vip_roles(&self, _cluster: &Cluster) -> VipRoles {
        VipRoles { assigns: true, serves: true, redirects: false }
    }
}

impl FailureModel for Vip {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        managed_vips(cluster)
            .map(|(endpoint, vip)| {
                let service = backend_component(self.0, cluster, endpoint);
                // The agent is not required: keepalived's check script probes directly if the agent does not answer.
                let holder =
                    |c| with_links(Rule::All(vec![Rule::up(ID, c), Rule::up(service, c)]), cluster, c, &[vip.address]);
                let holders = vip.candidates.iter().map(holder).collect();
                (self.0.endpoint_capability(endpoint), Rule::Any(holders))
            })
            .collect()
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }
}

impl Monitoring for Vip {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let mut probes = unit_probes();
        for (endpoint, vip) in candidate_vips(cluster, host) {
            probes.push(probe(ID, &format!("holds-{}", endpoint.tag()), ProbeKind::Holds { address: vip.address }));
        }
        // A host that yields its addresses because peers cannot reach it does not count as a standby.
        let elections = candidate_vips(cluster, host).iter().map(|(e, _)| election_name(e)).collect();
        let agent = SocketAddr::new(host.address, AGENT_PORT);
        let ports = |e: &Endpoint| e.ports.iter().map(|port| SocketAddr::new(host.address, *port)).collect();
        let platform_vips = candidate_vips(cluster, host).into_iter().filter(|(e, _)| e.ports_by == Owner::Platform);
        let kind = ProbeKind::Reached {
            agent,
            choices: elections,
            theirs: platform_vips.map(|(e, _)| (election_name(e), ports(e))).collect(),
        };
        probes.push(Probe { component: ID.to_owned(), name: "reached".to_owned(), kind });
        probes.extend(interface_probes(cluster, host));
        // A host without its cluster link gives up its addresses, although it still receives VRRP advertisements.
        let cluster_link = || probe(ID, "cluster-link", ProbeKind::Link { address: host.address });
        probes.extend((!host.service_addresses.is_empty()).then(cluster_link));
        probes
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        unit_probes()
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        // Reported by the agents of the hosts that do not hold the address. Without such hosts, there is no outside
        // view.
        let is_unreachable = |p: &PublishedPort<'_>| {
            format!("max(quorate_probe_ok{{component=\"{ENDPOINT}\",name=\"{}\"}}) == 0", p.probe.name)
        };
        // The platform's ports are closed until it is installed. The platform's alerts allow for that; this alert
        // cannot.
        let managed = published(self.0, cluster).into_iter().filter(|p| p.endpoint.ports_by == Owner::Quorate);
        let expression = managed.map(|p| is_unreachable(&p)).collect::<Vec<_>>().join(" or ");
        let mut rules = Vec::new();
        if !expression.is_empty() {
            rules.push(AlertRule::critical("unreached", 15, expression));
        }
        if cluster.vips().next().is_some() {
            let expression =
                "quorate_vip_held == 1 and on (address) sum by (address) (quorate_vip_held) > 1".to_owned();
            // A handover overlaps for under a second, and the watchdog needs 30 s at most to resolve a hang.
            rules.push(AlertRule::warning("several-holders", 60, expression));
        }
        rules
    }

    fn elections(&self, cluster: &Cluster) -> Vec<ElectionGroup> {
        let election = |(endpoint, vip): (&Endpoint, &model::Vip)| ElectionGroup {
            name: election_name(endpoint),
            verdict: health_check(self.0, cluster, endpoint).to_owned(),
            address: Some(vip.address),
            by_ports: endpoint.ports_by == Owner::Platform,
            candidates: candidates(vip.candidates.iter().filter_map(|c| cluster.host(c)), probed_ports(endpoint)),
        };
        managed_vips(cluster).filter(|(e, _)| !e.former).map(election).collect()
    }
}
