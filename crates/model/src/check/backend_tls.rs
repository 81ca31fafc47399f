//! TLS from the gateways to a service: the name and the CAs by which its certificate is verified.

use super::fields::{is_alphanumeric_or, refuse_keys_requiring};
use super::{Findings, names};
use crate::service::{BackendTls, BackendTrust};
use crate::yaml::At;
use crate::{codes, raw};

/// Limited because the CAs are part of the health check's settings, which the agent reads twice a second.
const MAX_CA_BYTES: usize = 64 << 10;
const PEM_BEGIN: &str = "-----BEGIN CERTIFICATE-----";
const PEM_END: &str = "-----END CERTIFICATE-----";

/// Validates `backendTls`. The server name defaults to the first plain DNS name in the route's `hosts`.
pub(super) fn check(at: &At<raw::BackendTls>, hosts: &[String], found: &mut Findings) -> BackendTls {
    let raw = &at.value;
    let verify = raw.verify.as_ref().is_none_or(|at| at.value);
    // Neither SNI nor HAProxy's verification accepts an address.
    let configured = raw.server_name.as_ref().map(|at| {
        let name = At { value: at.value.to_ascii_lowercase(), span: at.span };
        names::check_dns_name(&name, found);
        name.value
    });
    let is_name = |host: &&String| !host.starts_with('*') && host.parse::<std::net::IpAddr>().is_err();
    let server_name = configured.or_else(|| hosts.iter().find(is_name).cloned());
    if verify && server_name.is_none() {
        found.add(codes::MISSING_KEY.at(at.span.start()).arg("key", "serverName"));
    }
    let trust = match &raw.ca {
        _ if !verify => {
            refuse_keys_requiring("verify: true", [("ca", raw.ca.as_ref().map(|at| at.span))], found);
            BackendTrust::Any
        }
        Some(ca) => BackendTrust::Ca(certificates(&ca.value).unwrap_or_else(|| {
            // The message omits the value, because it may be a private key.
            found.add(codes::BAD_VALUE.at(ca.span.start()).arg("what", "ca").arg("value", "ca"));
            String::new()
        })),
        None => BackendTrust::System,
    };
    BackendTls { server_name, trust }
}

/// The certificates of a PEM text without the comments between them. `None` if it has none, or any other PEM block.
pub(super) fn certificates(text: &str) -> Option<String> {
    let (mut pem, mut inside) = (String::new(), false);
    for line in text.lines().map(str::trim).filter(|line| !line.is_empty()) {
        match (line, inside) {
            (PEM_BEGIN, false) | (PEM_END, true) => inside = !inside,
            (_, true) if is_alphanumeric_or(line, "+/=") => {}
            (_, false) if !line.contains("-----") => continue,
            _ => return None,
        }
        pem.extend([line, "\n"]);
    }
    (!inside && !pem.is_empty() && text.len() <= MAX_CA_BYTES).then_some(pem)
}
