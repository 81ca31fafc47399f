//! The traffic that each host's firewall must allow, derived from its components. Quorate opens a managed firewall, and
//! otherwise shows the operator the commands.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use model::{Cluster, Host};
use wire::firewall::INSPECTED;
use wire::{FirewallRule, Note, Probe, ProbeKind, ProbeReport, Resource, Traffic};

use crate::component::*;
use crate::link;
use crate::shared::Catalog;
use crate::shared::ids::FIREWALL as ID;

pub struct Firewall(pub Catalog);
declare_component!(Firewall, DESCRIPTOR, [Monitoring]);

/// The traffic that a host must accept or forward.
pub fn firewall_rules(catalog: Catalog, cluster: &Cluster, host: &Host) -> Vec<FirewallRule> {
    let components = catalog.on_host(cluster, host);
    port_rules(catalog, cluster, host).into_iter().chain(components.flat_map(|it| it.routed_traffic(cluster))).collect()
}

fn port_rules(catalog: Catalog, cluster: &Cluster, host: &Host) -> Vec<FirewallRule> {
    let mut ports: BTreeMap<Caller, BTreeSet<u16>> = BTreeMap::new();
    let (mut udp, mut vrrp) = (BTreeSet::new(), false);
    for component in catalog.on_host(cluster, host) {
        if component.deployable(cluster, host) == Deployable::NotYetSupported {
            continue;
        }
        for port in component.ports(cluster, host) {
            match port {
                Port::Tcp(port, caller) | Port::ExternalTcp(port, caller) => {
                    ports.entry(caller).or_default().insert(port);
                }
                Port::Udp(port) => udp.extend([port]),
                Port::Vrrp => vrrp = true,
            }
        }
    }
    // Client ports are open to any address, including the cluster's hosts.
    let clients = ports.get(&Caller::Clients).cloned().unwrap_or_default();
    let mut rules = Vec::new();
    for (caller, mut ports) in ports {
        let from: BTreeSet<IpAddr> = match caller {
            Caller::Host => [host.address].into(),
            Caller::Peers => cluster.hosts.iter().map(|h| h.address).collect(),
            Caller::Clients => BTreeSet::new(),
        };
        if caller != Caller::Clients {
            ports.retain(|p| !clients.contains(p));
        }
        if !ports.is_empty() {
            rules.push(FirewallRule::required(Traffic::Tcp(ports), from));
        }
    }
    if !udp.is_empty() {
        rules.push(FirewallRule::required(Traffic::Udp(udp), cluster.hosts.iter().map(|h| h.address).collect()));
    }
    if vrrp {
        let others = cluster.hosts.iter().filter(|h| h.name != host.name).map(|h| h.address).collect();
        rules.push(FirewallRule::required(Traffic::Vrrp, others));
        for link in cluster.service_links(host) {
            let others = cluster.hosts.iter().filter(|h| h.name != host.name);
            let from: BTreeSet<_> = others.filter_map(|h| h.address_on(link.network)).collect();
            // A rule without sources would allow any address.
            rules.extend((!from.is_empty()).then(|| FirewallRule::required(Traffic::Vrrp, from)));
        }
    }
    rules.extend(link::firewall_rules(cluster, host));
    rules
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order { prepares_host: true, ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Firewall {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let managed = at.cluster.firewall == model::Firewall::Managed;
        managed
            .then(|| Resource::Openings { openings: firewall_rules(self.0, at.cluster, at.host) })
            .into_iter()
            .collect()
    }
}

impl Monitoring for Firewall {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let vips =
            cluster.vips().map(|(_, vip)| vip.address).chain(cluster.service_vips().map(|(_, vip)| vip)).collect();
        // Routed traffic may bypass the rules, so `status` evaluates them only after a network check has failed.
        let kind = ProbeKind::Firewall { openings: port_rules(self.0, cluster, host), vips };
        vec![Probe { component: ID.to_owned(), name: "lets-in".to_owned(), kind }]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // No step changes a firewall that the operator manages.
        vec![]
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let is_skipped = |r: &ProbeReport| r.component == ID && r.flag(INSPECTED) == Some(false);
        let skipped = reports.iter().filter(|(_, reports)| reports.iter().any(is_skipped));
        let hosts: Vec<_> = skipped.map(|(host, _)| host.as_str()).collect();
        Vec::from_iter((!hosts.is_empty()).then(|| Note::new("firewall-unchecked").with("hosts", hosts.join(", "))))
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::builtin::CATALOG;

    #[test]
    fn firewall_rules_are_derived_from_the_components_on_a_host() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let actual: Vec<String> = firewall_rules(CATALOG, &cluster, &cluster.hosts[0])
            .into_iter()
            .map(|o| {
                let from: Vec<_> = o.from.iter().map(|a| a.to_string().replace("10.88.0.", "")).collect();
                match o.what {
                    Traffic::Tcp(ports) => format!("{ports:?} from {}", from.join(" ")),
                    Traffic::Udp(ports) => format!("udp {ports:?} from {}", from.join(" ")),
                    Traffic::Vrrp => format!("vrrp from {}", from.join(" ")),
                    other => format!("{other:?}"),
                }
            })
            .collect();
        let expected = [
            "{3307} from 11",
            "{2379, 2380, 4444, 4567, 4568, 9346} from 11 12 13",
            "{80, 3306} from ",
            "vrrp from 12 13",
        ];
        assert_eq!(actual, expected);
    }
}
