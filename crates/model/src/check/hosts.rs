//! Hosts: names, addresses, roles, failure domains and SSH settings.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use super::fields::report_unknown;
use super::networks::{self, CheckedNetwork};
use super::{Findings, availability, failure_domains, names, node_labels, ssh};
use crate::availability::Availability;
use crate::problem::Span;
use crate::types::{Host, HostName, LookalikeDomain, Role, Ssh};
use crate::yaml::At;
use crate::{codes, raw, suggest};

/// A host during validation, with the fields that could be parsed.
pub(super) struct CheckedHost<'a> {
    pub raw: &'a raw::Host,
    pub address: Option<IpAddr>,
    pub external_address: Option<IpAddr>,
    pub service_addresses: Vec<(IpAddr, Span)>,
    pub roles: BTreeSet<Role>,
    /// Whether the roles are missing or invalid, in which case checks that count roles are skipped.
    pub has_invalid_roles: bool,
    labels: BTreeMap<String, String>,
    taints: Vec<crate::Taint>,
    pub ssh: Ssh,
    availability: Option<Availability>,
}

impl CheckedHost<'_> {
    pub(super) fn name(&self) -> &str {
        &self.raw.name.value
    }

    pub(super) fn has_any_role(&self, roles: &[Role]) -> bool {
        roles.iter().any(|r| self.roles.contains(r))
    }

    /// How many failure domains it has in common with another host.
    pub(super) fn shared_domains(&self, other: &Self) -> usize {
        let same = |(kind, name): &(&String, &At<String>)| {
            other.raw.failure_domain.get(*kind).is_some_and(|domain| domain.value == name.value)
        };
        self.raw.failure_domain.iter().filter(same).count()
    }

    fn replaces(&self) -> Option<&str> {
        self.raw.replaces.as_ref().map(|at| at.value.as_str()).filter(|name| *name != self.name())
    }

    fn finish(self, domains: BTreeMap<String, String>, names: &BTreeSet<&str>) -> Option<Host> {
        let replaces = self.replaces().filter(|name| names.contains(name)).map(HostName::from);
        Some(Host {
            name: HostName(self.raw.name.value.clone()),
            address: self.address?,
            external_address: self.external_address,
            service_addresses: self.service_addresses.into_iter().map(|(address, _)| address).collect(),
            roles: self.roles,
            failure_domain: domains,
            labels: self.labels,
            taints: self.taints,
            ssh: self.ssh,
            availability: self.availability,
            replaces,
        })
    }
}

/// The hosts, and the failure domains whose spelling was normalised.
pub(super) fn finish(hosts: Vec<CheckedHost<'_>>) -> (Vec<Host>, Vec<LookalikeDomain>) {
    let raw: Vec<&raw::Host> = hosts.iter().map(|host| host.raw).collect();
    let (domains, respelled) = failure_domains::normalize(&raw);
    let names = raw.iter().map(|host| host.name.value.as_str()).collect();
    (hosts.into_iter().zip(domains).filter_map(|(host, domains)| host.finish(domains, &names)).collect(), respelled)
}

/// The number of members that remain after all pending replacements within the group have finished.
pub(super) fn count_after_replacements(members: &[&CheckedHost<'_>]) -> usize {
    let replaced: BTreeSet<&str> = members.iter().filter_map(|member| member.replaces()).collect();
    members.iter().filter(|member| !replaced.contains(member.name())).count()
}

pub(super) fn role(at: &At<String>, found: &mut Findings) -> Option<Role> {
    let role = Role::from_name(&at.value);
    if role.is_none() {
        let words = || Role::ALL.into_iter().map(Role::as_str);
        let finding = codes::UNKNOWN_ROLE.at(at.span).arg("role", &at.value);
        let finding = finding.arg("nearest", suggest::nearest(&at.value, words()).unwrap_or("none"));
        found.add(finding.arg("expected", words().collect::<Vec<_>>().join(", ")));
    }
    role
}

pub(super) fn check<'a>(
    raw: &'a At<Vec<raw::Host>>,
    ssh: Option<&raw::Ssh>,
    networks: &[CheckedNetwork<'_>],
    found: &mut Findings,
) -> Vec<CheckedHost<'a>> {
    if raw.value.is_empty() {
        found.add(codes::NO_HOSTS.at(raw.span));
    }
    let common = ssh.map(|s| ssh::Layer::read(s, found)).unwrap_or_default();
    names::check_unique("host", raw.value.iter().map(|h| &h.name), found);
    let hosts: Vec<_> = raw.value.iter().map(|h| host(h, &common, networks, found)).collect();
    refuse_duplicate_addresses(&hosts, found);
    hosts
}

fn host<'a>(
    raw: &'a raw::Host,
    common: &ssh::Layer,
    networks: &[CheckedNetwork<'_>],
    found: &mut Findings,
) -> CheckedHost<'a> {
    names::check_label("host", &raw.name, found);
    if names::is_local(&raw.name.value) {
        found.add(codes::NAME_IS_LOCAL.at(raw.name.span).arg("name", &raw.name.value));
    }
    let address = networks::parse_address(&raw.address, found);
    if let Some(address) = address {
        networks::require_in_network(raw, (address, raw.address.span), networks, found);
    }
    let (roles, roles_unclear) = roles(raw, found);
    failure_domains::check(raw, found);
    if let Some(former) = &raw.replaces {
        names::check_label("host", former, found);
    }
    let overrides = raw.ssh.as_ref().map(|s| ssh::Layer::read(s, found)).unwrap_or_default();
    CheckedHost {
        raw,
        address,
        external_address: raw.external_address.as_ref().and_then(|a| networks::parse_address(a, found)),
        service_addresses: service_addresses(raw, networks, found),
        roles,
        has_invalid_roles: roles_unclear,
        labels: node_labels::labels(raw, found),
        taints: node_labels::taints(raw, found),
        ssh: overrides.merge_over(common).finish(),
        availability: raw.availability.as_ref().and_then(|a| availability::check(a, found)),
    }
}

fn roles(raw: &raw::Host, found: &mut Findings) -> (BTreeSet<Role>, bool) {
    let mut roles = BTreeSet::new();
    let mut is_invalid = raw.roles.value.is_empty();
    if is_invalid {
        found.add(codes::NO_ROLES.at(raw.roles.span).arg("host", &raw.name.value));
    }
    for at in &raw.roles.value {
        let Some(role) = role(at, found) else {
            is_invalid = true;
            continue;
        };
        if !roles.insert(role) {
            found.add(codes::DUPLICATE_ROLE.at(at.span).arg("role", role.as_str()).arg("host", &raw.name.value));
        }
    }
    (roles, is_invalid)
}

fn refuse_duplicate_addresses(hosts: &[CheckedHost<'_>], found: &mut Findings) {
    let mut internal: BTreeMap<IpAddr, &CheckedHost<'_>> = BTreeMap::new();
    // Hosts behind one router may share its address if they use different forwarded SSH ports.
    let mut external: BTreeMap<(IpAddr, u16), &CheckedHost<'_>> = BTreeMap::new();
    for host in hosts {
        if let Some(address) = host.address {
            match internal.get(&address) {
                Some(other) => {
                    let finding = codes::DUPLICATE_ADDRESS.at(host.raw.address.span);
                    let finding = finding.related(other.raw.address.span, other.name()).arg("address", address);
                    found.add(finding.arg("host", host.name()).arg("other", other.name()));
                }
                None => drop(internal.insert(address, host)),
            }
        }
        if let (Some(address), Some(at)) = (host.external_address, &host.raw.external_address) {
            match external.get(&(address, host.ssh.port)) {
                Some(other) => {
                    let first = other.raw.external_address.as_ref().map_or(other.raw.name.span, |a| a.span);
                    let finding = codes::DUPLICATE_EXTERNAL_ADDRESS.at(at.span).related(first, other.name());
                    let finding = finding.arg("address", address);
                    found.add(finding.arg("host", host.name()).arg("other", other.name()));
                }
                None => drop(external.insert((address, host.ssh.port), host)),
            }
        }
    }
}

/// The service addresses of one host that could be parsed, each with its position.
fn service_addresses(raw: &raw::Host, networks: &[CheckedNetwork<'_>], found: &mut Findings) -> Vec<(IpAddr, Span)> {
    let mut addresses: Vec<(IpAddr, Span)> = Vec::new();
    for at in &raw.service_addresses {
        let Some(address) = networks::parse_address(at, found) else { continue };
        networks::require_in_network(raw, (address, at.span), networks, found);
        if let Some(CheckedNetwork { raw: network, cidr: Some(cidr) }) = networks::containing(networks, address)
            && addresses.iter().any(|(earlier, _)| cidr.contains(earlier))
        {
            let finding = codes::SERVICE_ADDRESS_TWICE.at(at.span).arg("host", &raw.name.value);
            found.add(finding.arg("network", &network.name.value));
            continue;
        }
        addresses.push((address, at.span));
    }
    addresses
}

/// Finds a host by name, and reports an unknown name.
pub(super) fn lookup<'h, 'a>(
    at: &At<String>,
    hosts: &'h [CheckedHost<'a>],
    found: &mut Findings,
) -> Option<&'h CheckedHost<'a>> {
    let known = hosts.iter().find(|h| h.name() == at.value);
    if known.is_none() {
        let names: Vec<&str> = hosts.iter().map(CheckedHost::name).collect();
        report_unknown(codes::UNKNOWN_HOST, "name", at, &names, found);
    }
    known
}
