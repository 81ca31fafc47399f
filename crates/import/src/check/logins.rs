//! Finds the accounts whose host pattern prevents their clients from logging in to the cluster.

use std::net::{IpAddr, Ipv4Addr};

use wire::Note;
use wire::database::import::Check;

use super::context::{Context, is_login_warning};
use super::grants::like_matches;

pub(super) const LOCAL_HOSTS: [&str; 3] = ["localhost", "127.0.0.1", "::1"];

/// The findings about logins that fail after the cutover.
pub fn login_warnings(check: &Check) -> Vec<Note> {
    check.findings.iter().map(|finding| &finding.note).filter(|note| is_login_warning(note)).cloned().collect()
}

/// Warns if clients could not log in from `host` or through `proxies`. `equivalents` are the hosts of all accounts with
/// the same user, password and privileges, including `host`.
pub(super) fn check_host(
    context: &mut Context<'_>,
    host: &str,
    equivalents: &[String],
    proxies: &[IpAddr],
    subject: &str,
) {
    if !proxies.iter().all(|&proxy| equivalents.iter().any(|host| covers(host, proxy))) {
        let addresses: Vec<_> = proxies.iter().map(IpAddr::to_string).collect();
        context.warn(Note::new("import-check-account-proxy").with("addresses", addresses.join(", ")), subject);
    } else if LOCAL_HOSTS.contains(&host) || !host.contains(':') && host.contains(char::is_alphabetic) {
        context.warn(Note::new("import-check-account-host"), subject);
    }
}

/// Whether an account's host pattern matches a client address, as on a server with `skip_name_resolve`.
fn covers(host: &str, address: IpAddr) -> bool {
    let network = host.split_once('/').map(|(base, mask)| (base.parse::<Ipv4Addr>(), mask.parse::<Ipv4Addr>()));
    match (network, address) {
        (Some((Ok(base), Ok(mask))), IpAddr::V4(address)) => address & mask == base,
        _ => like_matches(&host.to_ascii_lowercase(), &address.to_string()),
    }
}
