//! Validation of virtual IPs: the address, network, VRRP router ID (VRID) and candidates (hosts that may hold it).

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use ipnet::IpNet;

use super::hosts::CheckedHost;
use super::networks::{self, CheckedNetwork};
use super::{Findings, owners, service_addresses};
use crate::problem::Span;
use crate::types::{BalancerKind, CONTROL, DATABASE, DATABASE_READ, HostName, PLATFORM, Role, Vip};
use crate::yaml::At;
use crate::{codes, raw, suggest};

/// The valid virtual IPs, by the index of their endpoint in the file.
pub(super) fn check(
    spec: &raw::Spec,
    networks: &[CheckedNetwork<'_>],
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> BTreeMap<usize, Vip> {
    let mut seen: BTreeMap<IpAddr, (&raw::Endpoint, Span)> = BTreeMap::new();
    let mut vrids = explicit_vrids(spec, found);
    let mut vips = BTreeMap::new();
    for (index, raw) in spec.endpoints.iter().enumerate() {
        let Some(at) = &raw.vip else { continue };
        // Check the endpoint first, because those findings do not depend on the address. If its database is missing or
        // unsuitable, skip the default candidates, because no host would have the `database` role. Explicit candidates
        // are still checked.
        let check_candidates = raw.candidates.is_some()
            | match raw.name.value.as_str() {
                DATABASE => require_managed_database(at.span, spec, found),
                DATABASE_READ => is_replicated(spec),
                _ => true,
            };
        let roles = candidate_roles(raw, spec);
        let Ok(address) = at.value.parse::<IpAddr>() else {
            found.add(codes::BAD_ADDRESS.at(at.span).arg("address", &at.value));
            continue;
        };
        match seen.get(&address) {
            Some((other, first)) => {
                let finding = codes::DUPLICATE_VIP.at(at.span).related(*first, &other.name.value);
                let finding = finding.arg("vip", address).arg("endpoint", &raw.name.value);
                found.add(finding.arg("other", &other.name.value));
            }
            None => drop(seen.insert(address, (raw, at.span))),
        }
        refuse_host_address(address, at.span, hosts, found);
        let network = network(raw, at, address, networks, found);
        if let Some(network) = network {
            service_addresses::check_endpoint((raw, at.span), network, hosts, found);
        }
        let candidates = if check_candidates {
            candidates(raw, roles, network.map(|(n, _)| n), networks, hosts, found)
        } else {
            Vec::new()
        };
        let vrid = match raw.vrid.as_ref() {
            Some(v) => u8::try_from(v.value).ok(),
            None => owners::cloudpods_vrid(raw, spec).or_else(|| derived_vrid(raw, address, &mut vrids, found)),
        };
        if let (Some((network, cidr)), Some(vrid)) = (network, vrid) {
            let network = network.raw.name.value.clone();
            vips.insert(index, Vip { address, network, prefix: cidr.prefix_len(), vrid, candidates });
        }
    }
    vips
}

/// Whether Quorate manages the database, which a managed `database` endpoint requires. Adds a finding if not.
pub(super) fn require_managed_database(span: Span, spec: &raw::Spec, found: &mut Findings) -> bool {
    match &spec.database {
        None => found.add(codes::ENDPOINT_NO_DATABASE.at(span)),
        Some(database) => match &database.value.external {
            Some(external) => {
                let host = &external.value.host;
                let finding = codes::ENDPOINT_EXTERNAL_DATABASE.at(span).related(host.span, &host.value);
                found.add(finding.arg("host", &host.value));
            }
            None => return true,
        },
    }
    false
}

pub(super) fn refuse_host_address(address: IpAddr, span: Span, hosts: &[CheckedHost<'_>], found: &mut Findings) {
    for host in hosts {
        let host_span = if host.address == Some(address) {
            host.raw.address.span
        } else if host.external_address == Some(address) {
            host.raw.external_address.as_ref().map_or(host.raw.name.span, |a| a.span)
        } else if let Some((_, span)) = host.service_addresses.iter().find(|(own, _)| *own == address) {
            *span
        } else {
            continue;
        };
        let finding = codes::VIP_IS_HOST.at(span).related(host_span, host.name());
        found.add(finding.arg("vip", address).arg("host", host.name()));
    }
}

/// The network of the virtual IP: the named one, or the one that contains it.
fn network<'n, 'a>(
    raw: &raw::Endpoint,
    at: &At<String>,
    address: IpAddr,
    networks: &'n [CheckedNetwork<'a>],
    found: &mut Findings,
) -> Option<(&'n CheckedNetwork<'a>, IpNet)> {
    let network = match &raw.network {
        Some(name) => {
            let Some(named) = networks.iter().find(|n| n.raw.name.value == name.value) else {
                let known = || networks.iter().map(|n| n.raw.name.value.as_str());
                let finding = codes::UNKNOWN_NETWORK.at(name.span).arg("name", &name.value);
                let finding = finding.arg("nearest", suggest::nearest(&name.value, known()).unwrap_or("none"));
                found.add(finding.arg("expected", known().collect::<Vec<_>>().join(", ")));
                return None;
            };
            let cidr = named.cidr?;
            if !cidr.contains(&address) {
                let finding = codes::VIP_NOT_IN_NETWORK.at(at.span).related(named.raw.cidr.span, &name.value);
                found.add(finding.arg("vip", address).arg("network", &name.value).arg("cidr", cidr));
                return None;
            }
            named
        }
        None => match networks::containing(networks, address) {
            Some(network) => network,
            None => {
                if networks::all_valid(networks) {
                    let finding = codes::VIP_OUTSIDE.at(at.span).arg("vip", address);
                    found.add(finding.arg("networks", networks::list(networks)));
                }
                return None;
            }
        },
    };
    let cidr = network.cidr?;
    if networks::is_reserved(cidr, address) {
        let finding = codes::ADDRESS_RESERVED.at(at.span).related(network.raw.cidr.span, &network.raw.name.value);
        found.add(finding.arg("address", address).arg("network", cidr));
    }
    Some((network, cidr))
}

/// A candidate must have one of these roles. If the list is empty, any host qualifies.
fn candidate_roles(raw: &raw::Endpoint, spec: &raw::Spec) -> &'static [Role] {
    let directors = raw.through.as_ref().is_some_and(|t| t.value == BalancerKind::Lvs.as_str());
    match raw.name.value.as_str() {
        _ if is_held_by_primary(raw, spec) => &[Role::Database],
        DATABASE | DATABASE_READ => &[Role::Balancer, Role::Database],
        CONTROL => &[Role::Control],
        _ if owners::is_dce_bootstrap(raw, spec) || owners::is_bootstrap_pair(raw, spec) => &[Role::Bootstrap],
        _ if directors => &[Role::Balancer],
        PLATFORM => &[Role::Gateway, Role::Control],
        _ => &[],
    }
}

/// Whether this is the endpoint of a replicated database whose primary holds the address itself.
pub(super) fn is_held_by_primary(raw: &raw::Endpoint, spec: &raw::Spec) -> bool {
    let haproxy = raw.through.as_ref().is_some_and(|t| t.value == BalancerKind::Haproxy.as_str());
    raw.name.value == DATABASE && is_replicated(spec) && !haproxy
}

pub(super) fn is_replicated(spec: &raw::Spec) -> bool {
    spec.database.as_ref().is_some_and(|d| d.value.replication.is_some())
}

pub(super) fn role_list(roles: &[Role]) -> String {
    roles.iter().map(|r| r.as_str()).collect::<Vec<_>>().join(", ")
}

fn candidates(
    raw: &raw::Endpoint,
    roles: &[Role],
    network: Option<&CheckedNetwork<'_>>,
    networks: &[CheckedNetwork<'_>],
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Vec<HostName> {
    let chosen = match &raw.candidates {
        Some(listed) => explicit_candidates(raw, roles, listed, hosts, found),
        None => default_candidates(raw, roles, hosts, found),
    };
    for (host, span) in &chosen {
        // VRRP works within one network segment, so a host on another one could never hold the address.
        if let (Some(address), Some(network)) = (host.address, network)
            && let Some(own) = networks::containing(networks, address)
            && own.raw.name.value != network.raw.name.value
            && !network.cidr.is_some_and(|cidr| service_addresses::is_attached(host, cidr))
            && service_addresses::are_all_parsed(host)
        {
            let finding = codes::CANDIDATE_NETWORK.at(*span).related(host.raw.address.span, host.name());
            let finding = finding.arg("host", host.name()).arg("endpoint", &raw.name.value);
            found.add(finding.arg("network", &network.raw.name.value));
        }
    }
    chosen.iter().map(|(host, _)| HostName::from(host.name())).collect()
}

fn explicit_candidates<'h, 'a>(
    raw: &raw::Endpoint,
    roles: &[Role],
    listed: &At<Vec<At<String>>>,
    hosts: &'h [CheckedHost<'a>],
    found: &mut Findings,
) -> Vec<(&'h CheckedHost<'a>, Span)> {
    if listed.value.is_empty() {
        found.add(codes::CANDIDATES_MISSING.at(listed.span).arg("endpoint", &raw.name.value));
    }
    let mut chosen = Vec::new();
    let by_name: BTreeMap<&str, &CheckedHost<'_>> = hosts.iter().map(|h| (h.name(), h)).collect();
    let mut seen = BTreeSet::new();
    for at in &listed.value {
        if !seen.insert(at.value.as_str()) {
            let finding = codes::DUPLICATE_CANDIDATE.at(at.span).arg("name", &at.value);
            found.add(finding.arg("endpoint", &raw.name.value));
            continue;
        }
        let Some(host) = by_name.get(at.value.as_str()).copied() else {
            let known = || hosts.iter().map(CheckedHost::name);
            let finding = codes::UNKNOWN_CANDIDATE.at(at.span).arg("name", &at.value);
            let finding = finding.arg("nearest", found.nearest(&at.value, known()));
            found.add(finding.arg("expected", known().collect::<Vec<_>>().join(", ")));
            continue;
        };
        if !roles.is_empty() && !host.has_any_role(roles) && !host.has_invalid_roles {
            let finding = codes::CANDIDATE_ROLE.at(at.span).related(host.raw.roles.span, host.name());
            let finding = finding.arg("host", host.name()).arg("endpoint", &raw.name.value);
            found.add(finding.arg("roles", role_list(roles)));
        }
        chosen.push((host, at.span));
    }
    chosen
}

fn default_candidates<'h, 'a>(
    raw: &raw::Endpoint,
    roles: &[Role],
    hosts: &'h [CheckedHost<'a>],
    found: &mut Findings,
) -> Vec<(&'h CheckedHost<'a>, Span)> {
    if roles.is_empty() {
        found.add(codes::CANDIDATES_MISSING.at(raw.name.span).arg("endpoint", &raw.name.value));
        return Vec::new();
    }
    // Use the first role that any host has.
    for role in roles {
        let matching: Vec<_> = hosts.iter().filter(|h| h.roles.contains(role)).map(|h| (h, raw.name.span)).collect();
        if !matching.is_empty() {
            return matching;
        }
    }
    // The check of the database mode reports missing database hosts.
    if ![DATABASE, DATABASE_READ].contains(&raw.name.value.as_str()) && !hosts.iter().any(|h| h.has_invalid_roles) {
        let finding = codes::NO_CANDIDATES.at(raw.name.span).arg("endpoint", &raw.name.value);
        found.add(finding.arg("roles", role_list(roles)));
    }
    Vec::new()
}

/// The VRIDs that the cluster file sets or that a platform's installer will use. Reports duplicates.
fn explicit_vrids(spec: &raw::Spec, found: &mut Findings) -> BTreeSet<u8> {
    let mut first: BTreeMap<u8, (&raw::Endpoint, Span)> = BTreeMap::new();
    for raw in spec.endpoints.iter().filter(|raw| raw.vrid.is_none()) {
        if let Some((vrid, at)) = owners::cloudpods_vrid(raw, spec).zip(raw.vip.as_ref()) {
            first.insert(vrid, (raw, at.span));
        }
    }
    for raw in &spec.endpoints {
        let Some(at) = &raw.vrid else { continue };
        let Some(vrid) = u8::try_from(at.value).ok().filter(|v| *v > 0) else {
            found.add(codes::VRID_RANGE.at(at.span).arg("vrid", at.value));
            continue;
        };
        match first.get(&vrid) {
            Some((other, span)) => {
                let finding = codes::DUPLICATE_VRID.at(at.span).related(*span, &other.name.value);
                let finding = finding.arg("vrid", vrid).arg("endpoint", &raw.name.value);
                found.add(finding.arg("other", &other.name.value));
            }
            None => drop(first.insert(vrid, (raw, at.span))),
        }
    }
    first.into_keys().collect()
}

/// The last octet of the address, or the next free number above it (after 255 comes 1).
fn derived_vrid(raw: &raw::Endpoint, address: IpAddr, taken: &mut BTreeSet<u8>, found: &mut Findings) -> Option<u8> {
    let last = match address {
        IpAddr::V4(v4) => v4.octets()[3],
        IpAddr::V6(v6) => v6.octets()[15],
    };
    let free = (last.max(1)..=u8::MAX).chain(1..last).find(|v| !taken.contains(v));
    match free {
        Some(vrid) => drop(taken.insert(vrid)),
        None => found.add(codes::VRIDS_EXHAUSTED.at(raw.name.span).arg("endpoint", &raw.name.value)),
    }
    free
}
