//! Validation of an endpoint's TLS and LVS settings, and of whether gateways can serve it.

use std::net::IpAddr;
use std::path::PathBuf;

use super::fields::{len_i64, refuse_keys_requiring, report_unknown};
use super::hosts::CheckedHost;
use super::{Findings, fields, paths};
use crate::load_balancing::{Lvs, Scheduler, Tls};
use crate::problem::Span;
use crate::types::{BalancerKind, DATABASE, DATABASE_READ, Endpoint, EndpointKind, Owner, PLATFORM, Role};
use crate::yaml::At;
use crate::{codes, raw};

pub(super) const HTTPS_PORT: u16 = 443;

/// Whether Quorate's gateways can serve an endpoint. Adds a finding if they cannot.
pub(super) fn require_gateways(
    endpoint: &Endpoint,
    hosts: &[CheckedHost<'_>],
    span: Span,
    found: &mut Findings,
) -> bool {
    let own_hosts = matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Host { .. })
        && endpoint.name != PLATFORM
        && endpoint.lvs.is_none();
    let why = if [DATABASE, DATABASE_READ].contains(&endpoint.name.as_str()) {
        "database"
    } else if endpoint.ports_by == Owner::Platform {
        "platform"
    } else if !own_hosts && !hosts.iter().any(|h| h.roles.contains(&Role::Gateway) || h.has_invalid_roles) {
        "gateway"
    } else {
        return true;
    };
    found.add(codes::NO_GATEWAY.at(Span { len: 0, ..span }).arg("endpoint", &endpoint.name).arg("why", why));
    false
}

pub(super) fn tls(at: &At<raw::Tls>, endpoint_ports: &[u16], found: &mut Findings) -> Tls {
    let raw = &at.value;
    let ports: Vec<u16> = raw.ports.iter().flat_map(|at| &at.value).filter_map(|at| found.port(at)).collect();
    let ports = if ports.is_empty() { vec![HTTPS_PORT] } else { ports };
    if let Some(port) = ports.iter().find(|port| !endpoint_ports.contains(port)) {
        found.add(codes::TLS_PORT.at(Span { len: 0, ..at.span }).arg("port", port));
    }
    let files = tls_files(raw.certificate_file.as_ref(), raw.key_file.as_ref(), found);
    Tls { ports, files, redirect: raw.redirect.unwrap_or(true) }
}

/// `certificateFile` and `keyFile`, each of which needs the other.
pub(super) fn tls_files(
    certificate: Option<&At<String>>,
    key: Option<&At<String>>,
    found: &mut Findings,
) -> Option<(PathBuf, PathBuf)> {
    if let (Some(certificate), Some(key)) = (certificate, key) {
        return Some((paths::local_path(certificate, found), paths::local_path(key, found)));
    }
    refuse_keys_requiring("keyFile", [("certificateFile", certificate.map(|at| at.span))], found);
    refuse_keys_requiring("certificateFile", [("keyFile", key.map(|at| at.span))], found);
    None
}

pub(super) fn lvs(
    raw: &raw::Endpoint,
    through: Option<BalancerKind>,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Option<Lvs> {
    if through != Some(BalancerKind::Lvs) {
        refuse_keys_requiring("through: lvs", [("lvs", raw.lvs.as_ref().map(|at| at.span))], found);
        return None;
    }
    let Some(raw) = raw.lvs.as_ref().map(|at| &at.value) else { return Some(Lvs::default()) };
    let gateways: Vec<&str> =
        hosts.iter().filter(|h| h.roles.contains(&Role::Gateway)).map(CheckedHost::name).collect();
    let weight = |(name, at): (&String, &At<i64>)| {
        if !gateways.contains(&name.as_str()) {
            report_unknown(codes::UNKNOWN_HOST, "name", &At { value: name.clone(), span: at.span }, &gateways, found);
        }
        Some((name.as_str().into(), found.number("weight", at, 1, u16::MAX.into())?))
    };
    let weights = raw.weights.iter().filter_map(weight).collect();
    let quorum = [("quorum", raw.quorum.as_ref().map(|at| at.span))];
    if raw.sorry_server.is_none() {
        refuse_keys_requiring("sorryServer", quorum, found);
    } else if let Some(at) = raw.quorum.as_ref().filter(|_| !raw.weights.is_empty()) {
        // keepalived would count weights, not gateways.
        found.add(codes::ONE_OF.at(at.span).arg("key", "lvs").arg("keys", "quorum, weights"));
    }
    let quorum = raw.quorum.as_ref().and_then(|at| found.number("quorum", at, 1, len_i64(&gateways).max(1)));
    let sorry_server = raw.sorry_server.as_ref().and_then(|at| {
        let report_invalid = |_: &_| found.add(codes::BAD_ADDRESS.at(at.span).arg("address", &at.value));
        at.value.parse::<IpAddr>().inspect_err(report_invalid).ok()
    });
    let persistence = raw.persistence_seconds.as_ref();
    Some(Lvs {
        scheduler: fields::parse_keyword(
            "scheduler",
            raw.scheduler.as_ref(),
            &Scheduler::ALL,
            Scheduler::as_str,
            found,
        ),
        persistence_s: persistence.and_then(|at| found.number("persistenceSeconds", at, 0, 2_678_400)).unwrap_or(0),
        weights,
        sorry: sorry_server.map(|address| (address, quorum.unwrap_or(1))),
    })
}
