//! Validation of the bootstrap pair, which serves images and packages: its hosts, endpoint and bundle signer key.

use super::hosts::CheckedHost;
use super::{Findings, names, ssh};
use crate::bootstrap::{Bootstrap, BootstrapDns, DnsServer};
use crate::platform::PlatformKind;
use crate::types::{BOOTSTRAP, Endpoint, EndpointKind, Owner, Role};
use crate::yaml::At;
use crate::{codes, raw};

/// Length of a signer's public key in Base64.
const SIGNER_LENGTH: usize = 128;
const DEFAULT_TTL_S: u32 = 5;

pub(super) fn check(
    at: &At<raw::Bootstrap>,
    spec: &raw::Spec,
    (hosts, endpoints): (&[CheckedHost<'_>], &[Endpoint]),
    found: &mut Findings,
) -> Bootstrap {
    let raw = &at.value;
    let count = hosts.iter().filter(|host| host.has_any_role(&[Role::Bootstrap])).count();
    if !(1..=2).contains(&count) && !hosts.iter().any(|host| host.has_invalid_roles) {
        found.add(codes::BOOTSTRAP_HOSTS.at(at.span).arg("count", count));
    }
    let dce =
        spec.platform.as_ref().is_some_and(|p| PlatformKind::from_name(&p.value.kind.value) == Some(PlatformKind::Dce));
    if dce {
        found.add(codes::BOOTSTRAP_BESIDE_DCE.at(at.span));
    } else {
        check_endpoint(at, spec, endpoints, found);
    }
    // Editors may wrap a line of this length.
    let signer: String = raw.signer.value.split_whitespace().collect();
    let is_key =
        signer.len() == SIGNER_LENGTH && signer.bytes().all(|b| b.is_ascii_alphanumeric() || b"+/".contains(&b));
    if !is_key && signer != Bootstrap::PENDING_SIGNER {
        found.add(codes::BOOTSTRAP_SIGNER.at(raw.signer.span));
    }
    let mut mirrors: Vec<_> = raw.mirrors.iter().map(|at| check_mirror(at, found)).collect();
    mirrors.sort();
    mirrors.dedup();
    let dns = raw.dns.as_ref().map(|at| dns(&at.value, found));
    Bootstrap { signer, packages: raw.packages.unwrap_or(true), uploads: raw.uploads.unwrap_or(false), mirrors, dns }
}

fn check_endpoint(at: &At<raw::Bootstrap>, spec: &raw::Spec, endpoints: &[Endpoint], found: &mut Findings) {
    let Some(written) = spec.endpoints.iter().find(|endpoint| endpoint.name.value == BOOTSTRAP) else {
        return found.add(codes::BOOTSTRAP_ENDPOINT.at(at.span).arg("why", "missing"));
    };
    let Some(endpoint) = endpoints.iter().find(|endpoint| endpoint.pair) else { return };
    let mut refuse = |span, why| found.add(codes::BOOTSTRAP_ENDPOINT.at(span).arg("why", why));
    if endpoint.proxied || endpoint.ports_by == Owner::Platform {
        refuse(written.name.span, "shared");
    } else if let Some(ports) = written.ports.as_ref().filter(|ports| ports.value.len() > 1) {
        refuse(ports.span, "ports");
    }
    if let Some(dns) = at.value.dns.as_ref().filter(|_| !matches!(endpoint.kind, EndpointKind::Dns { .. })) {
        refuse(dns.span, "dns");
    }
}

/// Accepts a DNS name or an IPv4 address, with an optional port.
fn check_mirror(at: &At<String>, found: &mut Findings) -> String {
    let (name, port) = at.value.split_once(':').unwrap_or((&at.value, "443"));
    if !names::is_dns_name(name) || port.starts_with('+') || port.parse::<u16>().is_err() {
        found.add(codes::BOOTSTRAP_MIRROR.at(at.span).arg("value", &at.value));
    }
    at.value.clone()
}

fn dns(raw: &raw::BootstrapDns, found: &mut Findings) -> BootstrapDns {
    let ttl_s = raw.ttl_seconds.as_ref().and_then(|at| found.number("ttlSeconds", at, 1, 300)).unwrap_or(DEFAULT_TTL_S);
    let server = raw.server.as_ref().and_then(|raw| {
        let (address, key) = (raw.address.value.parse().ok(), raw.key.value.trim_end_matches('.'));
        if address.is_none() {
            found.add(codes::BOOTSTRAP_DNS_SERVER.at(raw.address.span).arg("key", "address"));
        }
        if !names::is_dns_name(&key.to_ascii_lowercase().replace('_', "a")) {
            found.add(codes::BOOTSTRAP_DNS_SERVER.at(raw.key.span).arg("key", "key"));
        }
        let secret = ssh::secret_source("secretFrom", &raw.secret_from, found)?;
        Some(DnsServer { address: address?, key: key.to_owned(), secret })
    });
    BootstrapDns { ttl_s, server }
}
