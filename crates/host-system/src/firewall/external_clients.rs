//! Finds client ports that the rules open only to the cluster's own hosts. Those hosts can connect, so their probes
//! cannot detect this.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use ipnet::IpNet;
use wire::{FirewallRule, Traffic};

use super::frontends::{Frontend, RuleLocation};
use super::packet::{Packet, TCP};
use super::rules::Table;
use super::{Blocked, uses_ipv6};

/// The check is skipped with more source addresses than this, because each is evaluated against all rules.
const MAX_SOURCES: usize = 2000;

pub(super) fn cluster_only_ports(
    tables: &[Table],
    cluster_addresses: &BTreeSet<IpAddr>,
    openings: &[FirewallRule],
) -> Vec<(u16, Blocked)> {
    let v6 = uses_ipv6(openings);
    let sources = external_addresses(tables, cluster_addresses, v6);
    let blocked = |port: u16| {
        let (mut frontend, mut place) = (None, RuleLocation::default());
        for source in &sources {
            let packet = Packet { source: Some(*source), local: false, v6, protocol: TCP, port: Some(port), pod: None };
            let (table, chain) = tables.iter().find_map(|table| Some((table, table.blocking_chain(&packet)?)))?;
            if *frontend.get_or_insert(Frontend::detect(table)) == Frontend::detect(table) {
                place.chains.insert((table.name.clone(), chain.to_owned()));
            }
        }
        let refused = vec![FirewallRule::required(Traffic::Tcp([port].into()), BTreeSet::new())];
        Some((port, Blocked { frontend: frontend?, refused, location: place }))
    };
    let for_clients = openings.iter().filter(|o| o.from.is_empty()).filter_map(|o| match &o.what {
        Traffic::Tcp(ports) => Some(ports),
        _ => None,
    });
    if sources.len() > MAX_SOURCES { vec![] } else { for_clients.flatten().copied().filter_map(blocked).collect() }
}

/// One address outside the cluster from each range that the rules treat alike. A range begins at the start of a network
/// in the rules, or just after its end.
fn external_addresses(tables: &[Table], cluster_addresses: &BTreeSet<IpAddr>, v6: bool) -> BTreeSet<IpAddr> {
    let (first, after_loopback): (IpAddr, IpAddr) = match v6 {
        true => (Ipv6Addr::UNSPECIFIED.into(), Ipv6Addr::from_bits(2).into()),
        false => (Ipv4Addr::UNSPECIFIED.into(), Ipv4Addr::new(128, 0, 0, 0).into()),
    };
    let networks = tables.iter().flat_map(Table::networks).filter(|net| net.addr().is_ipv6() == v6);
    let boundaries = networks.flat_map(|net: IpNet| [Some(net.network()), next_address(net.broadcast())]).flatten();
    let first_external =
        |from: IpAddr| std::iter::successors(Some(from), |a| next_address(*a)).find(|a| !cluster_addresses.contains(a));
    boundaries.chain([first, after_loopback]).filter_map(first_external).filter(|a| !a.is_loopback()).collect()
}

fn next_address(address: IpAddr) -> Option<IpAddr> {
    match address {
        IpAddr::V4(a) => a.to_bits().checked_add(1).map(|bits| Ipv4Addr::from_bits(bits).into()),
        IpAddr::V6(a) => a.to_bits().checked_add(1).map(|bits| Ipv6Addr::from_bits(bits).into()),
    }
}
