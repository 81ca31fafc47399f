//! Validation of networks: valid ranges, unique names, and no overlap, so that an address belongs to at most one.

use std::net::IpAddr;

use ipnet::IpNet;

use super::{Findings, names};
use crate::codes;
use crate::problem::Span;
use crate::raw;
use crate::types::Network;
use crate::yaml::At;

/// A network during validation, with its range if that could be parsed.
pub(super) struct CheckedNetwork<'a> {
    pub raw: &'a raw::Network,
    pub cidr: Option<IpNet>,
}

impl CheckedNetwork<'_> {
    pub(super) fn finish(self) -> Option<Network> {
        Some(Network { name: self.raw.name.value.clone(), cidr: self.cidr? })
    }
}

pub(super) fn check<'a>(raw: &'a At<Vec<raw::Network>>, found: &mut Findings) -> Vec<CheckedNetwork<'a>> {
    if raw.value.is_empty() {
        found.add(codes::NO_NETWORKS.at(raw.span));
    }
    names::check_unique("network", raw.value.iter().map(|n| &n.name), found);
    let mut checked: Vec<CheckedNetwork<'a>> = Vec::new();
    for network in &raw.value {
        names::check_label("network", &network.name, found);
        let cidr = cidr(&network.cidr, found);
        if let Some(cidr) = cidr {
            let overlapping = checked.iter().find(|c| c.cidr.is_some_and(|o| o.contains(&cidr) || cidr.contains(&o)));
            if let Some(other) = overlapping {
                let finding = codes::NETWORK_OVERLAP.at(network.cidr.span);
                found.add(
                    finding
                        .arg("first", &other.raw.cidr.value)
                        .arg("second", cidr)
                        .related(other.raw.cidr.span, &other.raw.name.value),
                );
            }
        }
        checked.push(CheckedNetwork { raw: network, cidr });
    }
    checked
}

fn cidr(text: &At<String>, found: &mut Findings) -> Option<IpNet> {
    let Ok(cidr) = text.value.parse::<IpNet>() else {
        found.add(codes::BAD_CIDR.at(text.span).arg("cidr", &text.value));
        return None;
    };
    if cidr.trunc() != cidr {
        let finding = codes::CIDR_HOST_BITS.at(text.span);
        found.add(finding.arg("cidr", cidr).arg("network", cidr.trunc()));
    }
    Some(cidr.trunc())
}

pub(super) fn containing<'n, 'a>(
    networks: &'n [CheckedNetwork<'a>],
    address: IpAddr,
) -> Option<&'n CheckedNetwork<'a>> {
    networks.iter().find(|n| n.cidr.is_some_and(|c| c.contains(&address)))
}

/// Whether all networks are valid. Only then can an address be reported as outside them.
pub(super) fn all_valid(networks: &[CheckedNetwork<'_>]) -> bool {
    !networks.is_empty() && networks.iter().all(|n| n.cidr.is_some())
}

/// A comma-separated list of the networks, for messages.
pub(super) fn list(networks: &[CheckedNetwork<'_>]) -> String {
    networks.iter().map(|n| n.raw.cidr.value.as_str()).collect::<Vec<_>>().join(", ")
}

/// Whether the address is the network address or the broadcast address.
pub(super) fn is_reserved(cidr: IpNet, address: IpAddr) -> bool {
    // In networks of two addresses or one (RFC 3021), every address is usable; IPv6 has no broadcast.
    match cidr {
        IpNet::V4(v4) if v4.prefix_len() < 31 => address == v4.network() || address == v4.broadcast(),
        IpNet::V6(v6) if v6.prefix_len() < 127 => address == v6.network(),
        IpNet::V4(_) | IpNet::V6(_) => false,
    }
}

pub(super) fn parse_address(at: &At<String>, found: &mut Findings) -> Option<IpAddr> {
    let address = at.value.parse::<IpAddr>().ok().filter(is_unicast);
    if address.is_none() {
        found.add(codes::BAD_ADDRESS.at(at.span).arg("address", &at.value));
    }
    address
}

/// False for loopback, unspecified, multicast and broadcast addresses.
fn is_unicast(address: &IpAddr) -> bool {
    let broadcast = matches!(address, IpAddr::V4(v4) if v4.is_broadcast());
    !(address.is_loopback() || address.is_unspecified() || address.is_multicast() || broadcast)
}

pub(super) fn require_in_network(
    raw: &raw::Host,
    (address, span): (IpAddr, Span),
    networks: &[CheckedNetwork<'_>],
    found: &mut Findings,
) {
    match containing(networks, address) {
        Some(CheckedNetwork { raw: network, cidr: Some(cidr) }) if is_reserved(*cidr, address) => {
            let finding = codes::ADDRESS_RESERVED.at(span).related(network.cidr.span, &network.name.value);
            found.add(finding.arg("address", address).arg("network", cidr));
        }
        Some(_) => {}
        None if all_valid(networks) => {
            let finding = codes::ADDRESS_OUTSIDE.at(span).arg("host", &raw.name.value);
            found.add(finding.arg("address", address).arg("networks", list(networks)));
        }
        None => {}
    }
}
