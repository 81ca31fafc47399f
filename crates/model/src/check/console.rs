//! The console's port and certificate, and the virtual IP that it shares.

use std::cmp::Reverse;

use super::hosts::CheckedHost;
use super::{Findings, endpoint_proxy, owners};
use crate::types::{CONTROL, DATABASE, DATABASE_READ, Endpoint, EndpointKind, HostName, Owner, Role};
use crate::yaml::At;
use crate::{Console, codes, raw};

/// The console runs unprivileged, so it cannot bind lower ports.
const LOWEST_PORT: i64 = 1024;

pub(super) fn check(
    raw: &raw::Console,
    spec: &raw::Spec,
    hosts: &[CheckedHost<'_>],
    endpoints: &[Endpoint],
    found: &mut Findings,
) -> Console {
    let port = raw.port.as_ref().and_then(|at| found.number("port", at, LOWEST_PORT, u16::MAX.into()));
    let port = port.unwrap_or(Console::DEFAULT_PORT);
    let endpoint = match &raw.endpoint {
        Some(name) => find_endpoint(name, spec, hosts, endpoints, found),
        None => default_endpoint(spec, hosts, endpoints),
    };
    if let Some(endpoint) = endpoint.filter(|endpoint| endpoint.ports.contains(&port)) {
        let declared = spec.endpoints.iter().find(|other| other.name.value == endpoint.name);
        let span = raw.port.as_ref().map(|at| at.span).or(declared.map(|other| other.name.span));
        if let Some(span) = span {
            found.add(codes::CONSOLE_PORT.at(span).arg("port", port).arg("endpoint", &endpoint.name));
        }
    }
    let tls = raw
        .tls
        .as_ref()
        .and_then(|tls| endpoint_proxy::tls_files(tls.certificate_file.as_ref(), tls.key_file.as_ref(), found));
    Console { port, endpoint: endpoint.map(|endpoint| endpoint.name.clone()), tls }
}

fn candidates(endpoint: &Endpoint) -> Option<&[HostName]> {
    let EndpointKind::Vip(vip) = &endpoint.kind else { return None };
    Some(&vip.candidates)
}

/// The candidate hosts that could hold the virtual IP but do not serve the console.
fn hosts_without_console<'e>(candidates: &'e [HostName], hosts: &[CheckedHost<'_>]) -> Vec<&'e str> {
    let lacks_console = |name: &&str| {
        hosts.iter().any(|host| host.name() == *name && !host.has_any_role(&[Role::Control]) && !host.has_invalid_roles)
    };
    candidates.iter().map(HostName::as_str).filter(lacks_console).collect()
}

/// Chooses the console's endpoint, preferring the virtual IP that tolerates the most failures.
fn default_endpoint<'e>(
    spec: &raw::Spec,
    hosts: &[CheckedHost<'_>],
    endpoints: &'e [Endpoint],
) -> Option<&'e Endpoint> {
    let suitable = endpoints.iter().filter_map(|endpoint| Some((endpoint, candidates(endpoint)?)));
    let suitable = suitable.filter(|(_, candidates)| hosts_without_console(candidates, hosts).is_empty());
    let best = suitable.min_by_key(|(endpoint, candidates)| {
        let name = endpoint.name.as_str();
        (
            candidates.len() < 2,
            [DATABASE, DATABASE_READ].contains(&name),
            name == CONTROL && owners::has_kubernetes(spec),
            endpoint.address_by == Owner::Platform,
            Reverse(candidates.len()),
        )
    });
    best.map(|(endpoint, _)| endpoint)
}

fn find_endpoint<'e>(
    name: &At<String>,
    spec: &raw::Spec,
    hosts: &[CheckedHost<'_>],
    endpoints: &'e [Endpoint],
    found: &mut Findings,
) -> Option<&'e Endpoint> {
    let declared = || spec.endpoints.iter().map(|endpoint| endpoint.name.value.as_str());
    if !declared().any(|other| other == name.value) {
        let nearest = found.nearest(&name.value, declared());
        found.add(codes::CONSOLE_ENDPOINT_UNKNOWN.at(name.span).arg("name", &name.value).arg("nearest", nearest));
    }
    // A declared endpoint that is missing here is invalid, which is reported separately.
    let endpoint = endpoints.iter().find(|endpoint| endpoint.name == name.value)?;
    let finding = match candidates(endpoint).map(|candidates| hosts_without_console(candidates, hosts)) {
        Some(others) if others.is_empty() => return Some(endpoint),
        Some(others) => codes::CONSOLE_CANDIDATES.at(name.span).arg("hosts", others.join(", ")),
        None => codes::CONSOLE_NEEDS_VIP.at(name.span),
    };
    found.add(finding.arg("endpoint", &name.value));
    None
}
