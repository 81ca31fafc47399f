//! Validation of URLs and image repositories.

use std::net::Ipv4Addr;

use super::{Findings, names};

/// An HTTPS URL without credentials, or an absolute path on the hosts.
pub(super) fn is_https_url_or_path(text: &str) -> bool {
    let rest = text.strip_prefix("https://").filter(|rest| !rest.contains(['@', '?', ' '])).or(text.strip_prefix('/'));
    rest.is_some_and(|rest| !rest.is_empty() && !rest.contains(char::is_control))
}

pub(super) fn redact_credentials(value: &str) -> String {
    value.rsplit_once('@').map_or_else(|| value.to_owned(), |(_, rest)| format!("***@{rest}"))
}

/// Whether the text is `http://HOST:PORT`. A password is refused, because every user on a node can read the URL.
pub(super) fn is_proxy(text: &str) -> bool {
    let host_and_port = text.strip_prefix("http://").and_then(|rest| rest.split_once(':'));
    host_and_port.is_some_and(|(host, port)| is_host(host) && port.parse::<std::num::NonZeroU16>().is_ok())
}

pub(super) fn is_repository(text: &str) -> bool {
    let (registry, path) = text.split_once('/').unwrap_or((text, ""));
    let (name, port) = registry.split_once(':').unwrap_or((registry, "443"));
    let plain = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b"._-/".contains(&b);
    // containerd reads a first component without a dot or a port as a path on Docker Hub.
    is_host(name) && registry.contains(['.', ':']) && port.parse::<u16>().is_ok() && path.bytes().all(plain)
}

pub(super) fn is_host(text: &str) -> bool {
    names::is_dns_name(text) || text.parse::<Ipv4Addr>().is_ok()
}

/// Warns about a URL that the hosts connect to, but that probably refers to the operator's machine.
pub(super) fn warn_if_loopback(key: &str, url: &str, found: &mut Findings) {
    let host = url.split_once("://").and_then(|(_, rest)| rest.split([':', '/']).next()).unwrap_or_default();
    let is_local = host.parse::<Ipv4Addr>().is_ok_and(|address| address.is_loopback() || address.is_unspecified());
    if is_local || host.eq_ignore_ascii_case("localhost") {
        found.warn("loopback", &[("key", key), ("host", host)]);
    }
}
