//! Validation of addresses on service networks, which carry virtual IPs separately from cluster traffic.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;

use super::Findings;
use super::hosts::CheckedHost;
use super::networks::{self, CheckedNetwork};
use crate::problem::Span;
use crate::types::{BalancerKind, Owner, Role};
use crate::{codes, raw};

/// Checks that service addresses are unique, and outside the networks that carry cluster traffic.
pub(super) fn check(hosts: &[CheckedHost<'_>], networks: &[CheckedNetwork<'_>], found: &mut Findings) {
    let mut seen: BTreeMap<IpAddr, (&str, Span)> = BTreeMap::new();
    for host in hosts {
        for (address, span) in host.service_addresses.iter().copied() {
            if let Some(CheckedNetwork { raw: network, cidr: Some(cidr) }) = networks::containing(networks, address)
                && let Some(member) = std::iter::once(host)
                    .chain(hosts)
                    .find(|other| other.address.is_some_and(|own| cidr.contains(&own)))
            {
                let finding = codes::SERVICE_ADDRESS_IN_CLUSTER_NETWORK.at(span).arg("address", address);
                let finding = finding.related(member.raw.address.span, member.name());
                found.add(finding.arg("host", host.name()).arg("network", &network.name.value));
            } else if let Some((other, first)) = seen.insert(address, (host.name(), span)) {
                let finding = codes::DUPLICATE_ADDRESS.at(span).related(first, other).arg("address", address);
                found.add(finding.arg("host", host.name()).arg("other", other));
            } else if let Some(other) = hosts.iter().find(|other| has_ssh_conflict(other, host, address))
                && let Some(external) = &other.raw.external_address
            {
                let finding = codes::DUPLICATE_ADDRESS.at(span).related(external.span, other.name());
                found.add(finding.arg("address", address).arg("host", host.name()).arg("other", other.name()));
            }
        }
    }
}

/// Whether an SSH connection to `other` would reach `owner` at this service address. A different port may be forwarded
/// to `other`, and equal external addresses are reported separately.
fn has_ssh_conflict(other: &CheckedHost<'_>, owner: &CheckedHost<'_>, address: IpAddr) -> bool {
    other.external_address == Some(address)
        && owner.external_address != Some(address)
        && other.ssh.port == owner.ssh.port
}

/// Whether the host has a service address in the range.
pub(super) fn is_attached(host: &CheckedHost<'_>, cidr: IpNet) -> bool {
    host.service_addresses.iter().any(|(address, _)| cidr.contains(address))
}

/// Whether all service addresses were parsed. If not, one has its own error and the host's networks are unknown.
pub(super) fn are_all_parsed(host: &CheckedHost<'_>) -> bool {
    host.service_addresses.len() == host.raw.service_addresses.len()
}

/// Checks the additional requirements of an endpoint whose virtual IP, at `span`, is on a service network.
pub(super) fn check_endpoint(
    (raw, span): (&raw::Endpoint, Span),
    (network, cidr): (&CheckedNetwork<'_>, IpNet),
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) {
    if !hosts.iter().any(|host| is_attached(host, cidr)) {
        return;
    }
    let (endpoint, network) = (&raw.name.value, &network.raw.name.value);
    if raw.by.as_ref().is_some_and(|by| by.value == Owner::Platform.as_str()) {
        found.add(codes::PLATFORM_VIP_ON_SERVICE_NETWORK.at(span).arg("endpoint", endpoint).arg("network", network));
    }
    if raw.through.as_ref().is_some_and(|through| through.value == BalancerKind::Lvs.as_str()) {
        for host in hosts.iter().filter(|host| host.roles.contains(&Role::Gateway) && !is_attached(host, cidr)) {
            let finding = codes::GATEWAY_OUTSIDE_NETWORK.at(host.raw.name.span).arg("host", host.name());
            found.add(finding.arg("endpoint", endpoint).arg("network", network));
        }
    }
}
