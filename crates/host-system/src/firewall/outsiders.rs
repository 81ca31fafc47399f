//! Ports for clients at which the rules let nobody in but the cluster itself. Its hosts get an answer there, so no probe of
//! theirs can tell.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use ipnet::IpNet;
use wire::{Opening, Traffic};

use super::frontends::{Frontend, Place};
use super::rules::{Packet, TCP, Table};
use super::{Shut, comes_by_v6};

/// Each source is tried against all rules. Who keeps longer lists is accused of nothing.
const SOURCES: usize = 2000;

pub(super) fn shut_out(tables: &[Table], inside: &BTreeSet<IpAddr>, openings: &[Opening]) -> Vec<(u16, Shut)> {
    let v6 = comes_by_v6(openings);
    let sources = outsiders(tables, inside, v6);
    let shut = |port: u16| {
        let (mut frontend, mut place) = (None, Place::default());
        for source in &sources {
            let packet = Packet { source: Some(*source), local: false, v6, protocol: TCP, port: Some(port), pod: None };
            let (table, chain) = tables.iter().find_map(|table| Some((table, table.refuses(&packet)?)))?;
            if *frontend.get_or_insert(Frontend::of(table)) == Frontend::of(table) {
                place.chains.insert((table.name.clone(), chain.to_owned()));
            }
        }
        let refused = vec![Opening::required(Traffic::Tcp([port].into()), BTreeSet::new())];
        Some((port, Shut { frontend: frontend?, refused, place }))
    };
    let for_clients = openings.iter().filter(|o| o.from.is_empty()).filter_map(|o| match &o.what {
        Traffic::Tcp(ports) => Some(ports),
        _ => None,
    });
    if sources.len() > SOURCES { vec![] } else { for_clients.flatten().copied().filter_map(shut).collect() }
}

/// An address that is not the cluster's from each range that the rules treat alike: such a range begins where one of their
/// networks begins or has ended.
fn outsiders(tables: &[Table], inside: &BTreeSet<IpAddr>, v6: bool) -> BTreeSet<IpAddr> {
    let (first, after_loopback): (IpAddr, IpAddr) = match v6 {
        true => (Ipv6Addr::UNSPECIFIED.into(), Ipv6Addr::from_bits(2).into()),
        false => (Ipv4Addr::UNSPECIFIED.into(), Ipv4Addr::new(128, 0, 0, 0).into()),
    };
    let networks = tables.iter().flat_map(Table::networks).filter(|net| net.addr().is_ipv6() == v6);
    let borders = networks.flat_map(|net: IpNet| [Some(net.network()), next(net.broadcast())]).flatten();
    let outsider = |from: IpAddr| std::iter::successors(Some(from), |a| next(*a)).find(|a| !inside.contains(a));
    borders.chain([first, after_loopback]).filter_map(outsider).filter(|a| !a.is_loopback()).collect()
}

fn next(address: IpAddr) -> Option<IpAddr> {
    match address {
        IpAddr::V4(a) => a.to_bits().checked_add(1).map(|bits| Ipv4Addr::from_bits(bits).into()),
        IpAddr::V6(a) => a.to_bits().checked_add(1).map(|bits| Ipv6Addr::from_bits(bits).into()),
    }
}
