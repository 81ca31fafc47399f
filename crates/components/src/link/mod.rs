//! The hosts' links to service networks. The operator configures them; Quorate monitors them, and counts each as a part
//! that can fail by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use model::{Cluster, Host, Network, ServiceLink};
use wire::link::MonitoredLink;
use wire::query::{self, Query};
use wire::{AGENT_PORT, FactQuery, Fault, FirewallRule, Note, Probe, ProbeKind, Traffic};

use crate::component::*;
use crate::database::mode;
use crate::shared::ids::{self, LINK as ID, link_leaf};
use crate::shared::links::link_leaf_for_vip;
use crate::shared::probe;

pub struct Links;
declare_component!(Links, DESCRIPTOR, [Preflight, Membership, FailureModel, Monitoring]);

/// The number of peers that a host probes on each link. Two are needed to locate a link that drops packets without
/// losing its carrier.
const PROBED_PEERS: usize = 5;

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

fn service_networks(cluster: &Cluster) -> impl Iterator<Item = &Network> {
    cluster.networks.iter().filter(|network| cluster.is_service_network(network))
}

/// The hosts on a network, each with its address there.
fn attached_hosts<'c>(cluster: &'c Cluster, network: &'c Network) -> impl Iterator<Item = (&'c Host, IpAddr)> {
    cluster.hosts.iter().filter_map(|host| Some((host, host.address_on(network)?)))
}

fn addresses_on(cluster: &Cluster, network: &Network) -> BTreeSet<IpAddr> {
    attached_hosts(cluster, network).map(|(_, address)| address).collect()
}

/// The links that a host's agent monitors: its service links, and then its cluster link. Empty without service links.
pub(crate) fn monitored_links(cluster: &Cluster, host: &Host) -> Vec<MonitoredLink> {
    let vips = || cluster.vips().map(|(_, vip)| vip.address).chain(cluster.service_vips().map(|(_, vip)| vip));
    let (mut links, mut cluster_peers) = (Vec::new(), BTreeMap::new());
    for ServiceLink { network, address } in cluster.service_links(host) {
        let peers: Vec<_> =
            attached_hosts(cluster, network).filter(|(peer, _)| peer.name != host.name).take(PROBED_PEERS).collect();
        cluster_peers.extend(peers.iter().map(|(peer, _)| (peer.name.to_string(), peer.address)));
        links.push(MonitoredLink {
            network: Some(network.name.clone()),
            address,
            virtual_ips: vips().filter(|vip| network.cidr.contains(vip)).collect(),
            peers: peers.iter().map(|(peer, address)| (peer.name.to_string(), *address)).collect(),
            allowed: addresses_on(cluster, network),
        });
    }
    if !links.is_empty() {
        let (address, virtual_ips) = (host.address, vips().collect());
        links.push(MonitoredLink { network: None, address, virtual_ips, peers: cluster_peers, allowed: [].into() });
    }
    links
}

/// The probe of the service link on which a member of a replicated database would hold the primary's virtual IP.
pub fn primary_link_probe(cluster: &Cluster, host: &Host) -> Option<Probe> {
    let (_, vip) = mode::primary_vip(cluster)?;
    cluster.service_link(host, vip.address).map(link_probe)
}

fn link_probe(ServiceLink { network, address }: ServiceLink<'_>) -> Probe {
    probe(&link_leaf(&network.name), &format!("link-{}", network.name), ProbeKind::Link { address })
}

/// The rules that let the agents probe each other on every service network.
pub(crate) fn firewall_rules(cluster: &Cluster, host: &Host) -> Vec<FirewallRule> {
    let rule = |link: ServiceLink<'_>| {
        FirewallRule::required(Traffic::Tcp([AGENT_PORT].into()), addresses_on(cluster, link.network))
    };
    cluster.service_links(host).into_iter().map(rule).collect()
}

/// The route of replies from a service address to a remote client. The destination is reserved for benchmarks (RFC 2544,
/// RFC 5180), so it has no route of its own. No packet is sent.
fn reply_route(address: IpAddr) -> Query<Result<String, String>> {
    let client = if address.is_ipv4() { "198.18.0.1" } else { "2001:2::1" };
    query::printed(["ip", "route", "get", client, "from", &address.to_string()].map(str::to_owned).into(), None)
}

fn finding(at: HostFacts<'_>, link: ServiceLink<'_>) -> Option<Finding> {
    let interface = at.interface_with(link.address)?;
    let note = |code| Note::new(code).with("network", &link.network.name).with("interface", interface);
    if at.interface() == Some(interface) {
        return Some(Finding {
            severity: Severity::Warning,
            note: note("preflight-link-shared"),
            is_cluster_wide: false,
        });
    }
    let route = at.fact(&reply_route(link.address))?.as_ref().ok()?;
    let used = route.split_whitespace().skip_while(|word| *word != "dev").nth(1).filter(|used| *used != interface)?;
    let note = note("preflight-link-route").with("used", used);
    Some(Finding { severity: Severity::Info, note, is_cluster_wide: false })
}

impl Component for Links {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().filter(|host| !host.service_addresses.is_empty()).collect()
    }

    fn parts<'c>(&self, cluster: &'c Cluster) -> Vec<(String, Vec<&'c Host>)> {
        let hosts = |network| attached_hosts(cluster, network).map(|(host, _)| host).collect();
        service_networks(cluster).map(|network| (link_leaf(&network.name), hosts(network))).collect()
    }
}

impl Preflight for Links {
    fn extra_queries(&self, _cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        host.service_addresses.iter().map(|address| reply_route(*address).into()).collect()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        at.cluster.service_links(at.host).into_iter().filter_map(|link| finding(at, link)).collect()
    }
}

impl Membership for Links {
    /// Refuses a host that lacks a service address, because the interface for the virtual IPs is unknown.
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let refusal = |host: &Host| {
            let at = HostFacts { cluster: view.cluster, host, facts: view.facts.get(&host.name)? };
            // A machine that lacks the cluster address too is reported as the wrong machine.
            at.interface()?;
            let missing = host.service_addresses.iter().find(|address| at.interface_with(**address).is_none())?;
            Some((host.name.clone(), Start::Refused(Note::new("link-address-missing").with("address", missing))))
        };
        let starts = self.hosts(view.cluster).into_iter().filter_map(refusal).collect();
        MembershipPlan { starts, ..MembershipPlan::default() }
    }
}

impl FailureModel for Links {
    /// A primary without its link hands over to a member with one. The rule is separate from the database's, because it
    /// protects no data. Other virtual IP holders include their links in their own rules.
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let Some((_, vip)) = mode::primary_vip(cluster) else { return vec![] };
        let holder = |host: &Host| {
            let link = link_leaf_for_vip(cluster, &host.name, vip.address)?;
            Some(Rule::All([ids::REPLICATION, ids::AGENT, &link].map(|leaf| Rule::up(leaf, &host.name)).into()))
        };
        let holders: Option<Vec<_>> = mode::replication_members(cluster).into_iter().map(holder).collect();
        holders.map(|holders| (Capability::Database, Rule::Any(holders))).into_iter().collect()
    }

    fn failure_modes(&self, cluster: &Cluster, host: &Host, part: &str) -> Vec<Fault> {
        let links = cluster.service_links(host).into_iter().filter(|link| link_leaf(&link.network.name) == part);
        links
            .map(|link| Fault::CutLink { address: link.address, cluster_address: host.address, except_ssh_of: None })
            .collect()
    }
}

impl Monitoring for Links {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        cluster.service_links(host).into_iter().map(link_probe).collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (None, probe)).collect()
    }

    /// The number of working links is not a useful alert: each virtual IP has its own candidates, and some hosts hold
    /// none.
    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let down = |network: &Network| format!("quorate_probe_ok{{component=\"{}\"}} == 0", link_leaf(&network.name));
        let expression = service_networks(cluster).map(down).collect::<Vec<_>>().join(" or ");
        let rule = AlertRule::warning("down", 30, expression);
        Vec::from_iter((!rule.expression.is_empty()).then_some(rule))
    }
}
