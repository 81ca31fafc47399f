//! Validation of endpoint kinds, ports and names. Virtual IPs are validated in [`super::vips`].

use std::collections::BTreeSet;
use std::net::IpAddr;

use super::hosts::{self, CheckedHost};
use super::networks::CheckedNetwork;
use super::{Findings, endpoint_proxy, fields, names, owners, routes, vips};
use crate::platform::bootstrap_ports;
use crate::problem::Code;
use crate::types::{
    BOOTSTRAP_PORTS, BalancerKind, CONTROL, DATABASE, DATABASE_PORT, DATABASE_READ, Endpoint, EndpointKind, HostName,
    PLATFORM, REPLICATION_PORT, Role,
};
use crate::yaml::At;
use crate::{codes, raw};

const HTTP_PORT: u16 = 80;

pub(super) fn check(
    spec: &raw::Spec,
    networks: &[CheckedNetwork<'_>],
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Vec<Endpoint> {
    let all = &spec.endpoints;
    names::check_unique("endpoint", all.iter().map(|e| &e.name), found);
    names::check_unique("dnsName", all.iter().flat_map(|e| &e.names), found);
    let mut vips = vips::check(spec, networks, hosts, found);
    let mut endpoints = Vec::new();
    for (index, raw) in all.iter().enumerate() {
        names::check_label("endpoint", &raw.name, found);
        require_one_kind(raw, found);
        let through = parse_balancer(raw, spec, found);
        let ports = ports(raw, spec, found);
        let tls = raw.tls.value.as_ref().map(|at| endpoint_proxy::tls(at, &ports, found));
        let lvs = endpoint_proxy::lvs(raw, through, hosts, found);
        let mut published = spec.services.iter().flat_map(|service| &service.publish);
        let proxied =
            tls.is_some() || lvs.is_some() || published.any(|at| routes::endpoint_of(&at.value) == raw.name.value);
        let (address_by, ports_by) = owners::check(raw, spec, proxied, found);
        if vips::is_held_by_primary(raw, spec) {
            check_primary_candidates(raw, hosts, found);
        }
        if raw.name.value == DATABASE_READ {
            check_read_endpoint(raw, spec, found);
        }
        let kind = if let Some(external) = &raw.external {
            names::check_server(&external.value.address, found);
            Some(EndpointKind::External { address: external.value.address.value.clone() })
        } else if let Some(dns) = &raw.dns {
            names::check_dns_name(&dns.value.name, found);
            Some(EndpointKind::Dns { name: dns.value.name.value.clone() })
        } else if let Some(at) = &raw.host {
            check_fixed_host(raw, at, spec, hosts, found);
            Some(EndpointKind::Host { host: HostName::from(at.value.as_str()) })
        } else {
            let vip = vips.remove(&index);
            if let (Some(vip), true) = (&vip, is_balanced(raw, through, spec)) {
                check_server_port_conflicts(raw, &vip.candidates, hosts, &ports, found);
            }
            vip.map(EndpointKind::Vip)
        };
        check_dns_names(raw, hosts, found);
        if let Some(kind) = kind {
            let names = raw.names.iter().map(|n| n.value.clone()).collect();
            let endpoint = Endpoint {
                name: raw.name.value.clone(),
                kind,
                through,
                ports,
                ports_by,
                address_by,
                names,
                proxied,
                pair: owners::is_bootstrap_pair(raw, spec),
                tls,
                lvs,
                former: false,
            };
            if let Some(at) = &raw.tls.value {
                endpoint_proxy::require_gateways(&endpoint, hosts, at.span, found);
            }
            endpoints.push(endpoint);
        }
    }
    endpoints
}

fn require_one_kind(raw: &raw::Endpoint, found: &mut Findings) {
    let kinds = [
        ("vip", raw.vip.is_some()),
        ("external", raw.external.is_some()),
        ("dns", raw.dns.is_some()),
        ("host", raw.host.is_some()),
    ];
    let kinds: Vec<&str> = kinds.into_iter().filter_map(|(key, is_set)| is_set.then_some(key)).collect();
    let problem = |code: Code| code.at(raw.name.span).arg("endpoint", &raw.name.value);
    match kinds.as_slice() {
        [] => found.add(problem(codes::ENDPOINT_KIND_NONE)),
        [_] => {}
        several => found.add(problem(codes::ENDPOINT_KIND_SEVERAL).arg("kinds", several.join(", "))),
    }
    if kinds.is_empty() || raw.vip.is_some() {
        return;
    }
    let keys = [
        ("vrid", raw.vrid.as_ref().map(|v| v.span)),
        ("network", raw.network.as_ref().map(|n| n.span)),
        ("candidates", raw.candidates.as_ref().map(|c| c.span)),
    ];
    for (key, span) in keys {
        if let Some(span) = span {
            found.add(codes::ONLY_WITH_VIP.at(span).arg("key", key).arg("endpoint", &raw.name.value));
        }
    }
}

/// Parses `through`, and checks that the balancer suits the endpoint's backends.
fn parse_balancer(raw: &raw::Endpoint, spec: &raw::Spec, found: &mut Findings) -> Option<BalancerKind> {
    let at = raw.through.as_ref()?;
    let Some(through) = BalancerKind::from_name(&at.value) else {
        let expected: Vec<&str> = BalancerKind::ALL.into_iter().map(BalancerKind::as_str).collect();
        fields::report_unknown(codes::UNKNOWN_THROUGH, "through", at, &expected, found);
        return None;
    };
    let name = raw.name.value.as_str();
    let is_supported = match through {
        BalancerKind::Lvs => raw.vip.is_some() && ![DATABASE, DATABASE_READ, CONTROL].contains(&name),
        BalancerKind::Maxscale => {
            let galera = spec.database.as_ref().is_some_and(|d| d.value.galera.is_some());
            name == DATABASE && galera && (raw.vip.is_some() || raw.host.is_some())
        }
        BalancerKind::Haproxy => raw.vip.is_some() && [DATABASE, DATABASE_READ].contains(&name),
    };
    if !is_supported {
        let finding = codes::THROUGH_NOT_HERE.at(at.span).arg("through", through.as_str());
        found.add(finding.arg("endpoint", name));
    }
    Some(through)
}

/// Checks an endpoint with a fixed `host`, which must be able to serve it.
fn check_fixed_host(
    raw: &raw::Endpoint,
    at: &At<String>,
    spec: &raw::Spec,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) {
    let database = raw.name.value == DATABASE;
    let through = raw.through.is_some();
    if raw.name.value == DATABASE_READ {
        let finding = codes::ENDPOINT_HOST_DATABASE.at(at.span).arg("host", &at.value);
        found.add(finding.arg("endpoint", &raw.name.value));
    }
    if database && vips::require_managed_database(at.span, spec, found) {
        let single = spec.database.as_ref().is_some_and(|d| d.value.single.is_some());
        if single && !through {
            check_direct_port(raw, found);
        } else if !through {
            let finding = codes::ENDPOINT_HOST_DATABASE.at(at.span).arg("host", &at.value);
            found.add(finding.arg("endpoint", &raw.name.value));
        }
    }
    let roles: &[Role] = match raw.name.value.as_str() {
        PLATFORM => &[Role::Gateway],
        CONTROL => &[Role::Control],
        DATABASE if through => &[Role::Balancer, Role::Database],
        DATABASE | DATABASE_READ => &[Role::Database],
        _ if owners::is_dce_bootstrap(raw, spec) || owners::is_bootstrap_pair(raw, spec) => &[Role::Bootstrap],
        _ => &[],
    };
    let Some(host) = hosts::lookup(at, hosts, found) else { return };
    if !roles.is_empty() && !host.has_any_role(roles) && !host.has_invalid_roles {
        let finding = codes::ENDPOINT_HOST_ROLE.at(at.span).related(host.raw.roles.span, host.name());
        let finding = finding.arg("host", host.name()).arg("endpoint", &raw.name.value);
        found.add(finding.arg("roles", vips::role_list(roles)));
    }
}

/// Requires every database host to be a candidate for the virtual IP, because the primary holds that address itself.
fn check_primary_candidates(raw: &raw::Endpoint, hosts: &[CheckedHost<'_>], found: &mut Findings) {
    if raw.vip.is_some() {
        check_direct_port(raw, found);
    }
    let Some(candidates) = raw.candidates.as_ref().filter(|c| !c.value.is_empty()) else { return };
    let (listed, missing): (Vec<_>, Vec<_>) = hosts
        .iter()
        .filter(|h| h.has_any_role(&[Role::Database]))
        .map(CheckedHost::name)
        .partition(|name| candidates.value.iter().any(|c| c.value == *name));
    // Candidates without the role are reported separately.
    if !missing.is_empty() && !listed.is_empty() {
        let finding = codes::REPLICATION_CANDIDATES.at(candidates.span).arg("endpoint", &raw.name.value);
        found.add(finding.arg("missing", missing.join(", ")));
    }
}

/// A `database-read` endpoint that Quorate manages requires replication. External addresses are not checked.
fn check_read_endpoint(raw: &raw::Endpoint, spec: &raw::Spec, found: &mut Findings) {
    if !vips::is_replicated(spec) && (raw.vip.is_some() || raw.host.is_some()) {
        found.add(codes::READ_NEEDS_REPLICATION.at(raw.name.span).arg("endpoint", &raw.name.value));
    }
}

/// Whether HAProxy listens on the virtual IP in front of a replicated database.
fn is_balanced(raw: &raw::Endpoint, through: Option<BalancerKind>, spec: &raw::Spec) -> bool {
    let name = raw.name.value.as_str();
    vips::is_replicated(spec) && (name == DATABASE_READ || (name == DATABASE && through == Some(BalancerKind::Haproxy)))
}

/// Refuses the database server's ports for HAProxy on a database host. A replicated server listens on all addresses of
/// its host, because its virtual IP moves between hosts.
fn check_server_port_conflicts(
    raw: &raw::Endpoint,
    candidates: &[HostName],
    hosts: &[CheckedHost<'_>],
    ports: &[u16],
    found: &mut Findings,
) {
    let is_database_candidate =
        |h: &&CheckedHost<'_>| candidates.iter().any(|c| c.as_str() == h.name()) && h.has_any_role(&[Role::Database]);
    let Some(host) = hosts.iter().find(is_database_candidate) else { return };
    let span = raw.ports.as_ref().map_or(raw.name.span, |p| p.span);
    for port in ports.iter().filter(|p| [DATABASE_PORT, REPLICATION_PORT].contains(p)) {
        let finding = codes::PORT_OF_SERVER.at(span).related(host.raw.roles.span, host.name());
        let finding = finding.arg("port", port).arg("endpoint", &raw.name.value);
        found.add(finding.arg("host", host.name()));
    }
}

/// Allows only the database port, for an endpoint that the database server serves without a proxy.
fn check_direct_port(raw: &raw::Endpoint, found: &mut Findings) {
    for port in raw.ports.iter().flat_map(|p| &p.value) {
        let _: Option<u16> = found.number("port", port, i64::from(DATABASE_PORT), i64::from(DATABASE_PORT));
    }
}

fn ports(raw: &raw::Endpoint, spec: &raw::Spec, found: &mut Findings) -> Vec<u16> {
    let missing = |span| codes::PORTS_MISSING.at(span).arg("endpoint", &raw.name.value);
    let Some(list) = &raw.ports else {
        match raw.name.value.as_str() {
            PLATFORM if raw.tls.value.is_some() => return vec![HTTP_PORT, endpoint_proxy::HTTPS_PORT],
            PLATFORM => return vec![HTTP_PORT],
            DATABASE | DATABASE_READ => return vec![DATABASE_PORT],
            CONTROL if owners::has_kubernetes(spec) => return vec![crate::Kubernetes::PORT],
            _ if owners::is_bootstrap_pair(raw, spec) => return vec![endpoint_proxy::HTTPS_PORT],
            _ if owners::is_dce_bootstrap(raw, spec) => return BOOTSTRAP_PORTS.into(),
            _ => found.add(missing(raw.name.span)),
        }
        return Vec::new();
    };
    if list.value.is_empty() {
        found.add(missing(list.span));
    }
    let mut ports = Vec::new();
    for at in &list.value {
        let Some(port) = found.port(at) else { continue };
        if ports.contains(&port) {
            found.add(codes::DUPLICATE_PORT.at(at.span).arg("port", port).arg("endpoint", &raw.name.value));
        } else {
            ports.push(port);
        }
    }
    let all_valid = !ports.is_empty() && ports.len() == list.value.len();
    if all_valid && owners::is_dce_bootstrap(raw, spec) && bootstrap_ports(&ports).is_none() {
        found.add(codes::BOOTSTRAP_PORTS.at(list.span));
    }
    ports
}

fn check_dns_names(raw: &raw::Endpoint, hosts: &[CheckedHost<'_>], found: &mut Findings) {
    let taken: BTreeSet<&str> = hosts.iter().map(CheckedHost::name).collect();
    for name in &raw.names {
        names::check_dns_name(name, found);
        if names::is_local(&name.value) {
            found.add(codes::NAME_IS_LOCAL.at(name.span).arg("name", &name.value));
        } else if taken.contains(name.value.as_str()) {
            found.add(codes::NAME_IS_HOST.at(name.span).arg("name", &name.value));
        }
    }
    let external_name = raw.external.as_ref().is_some_and(|e| e.value.address.value.parse::<IpAddr>().is_err());
    if let (Some(first), true) = (raw.names.first(), external_name || raw.dns.is_some()) {
        found.add(codes::NAMES_NEED_ADDRESS.at(first.span).arg("endpoint", &raw.name.value));
    }
}
