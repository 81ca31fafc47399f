//! Validation of NTP servers, which must be well-formed and outside the cluster.

use std::net::IpAddr;

use super::{Findings, names};
use crate::time::Time;
use crate::{codes, raw};

/// Keywords that surround a server in chrony and ntpd configuration files.
const NTP_KEYWORDS: [&str; 5] = ["server", "pool", "peer", "iburst", "prefer"];

pub(super) fn check(raw: &raw::Time, file: &raw::File, found: &mut Findings) -> Time {
    let (spec, cluster) = (&file.spec, &file.metadata.name.value);
    let mut servers = Vec::new();
    for at in &raw.servers {
        let server = at.value.trim().trim_end_matches('.').to_ascii_lowercase();
        let address = server.parse::<IpAddr>().ok();
        let hosts = spec.hosts.value.iter().flat_map(|host| [&host.name, &host.address]);
        let mut cluster_names = hosts.chain(spec.endpoints.iter().flat_map(|endpoint| &endpoint.vip));
        // A mistyped address would otherwise be accepted as a DNS name.
        let is_name = names::is_dns_name(&server) && server.contains(|c: char| c.is_ascii_alphabetic());
        if address.is_some_and(|a| a.is_loopback() || a.is_unspecified())
            || names::is_local(&server)
            || cluster_names.any(|it| it.value == server || server == format!("{}.{cluster}", it.value))
        {
            found.add(codes::TIME_SERVER_INSIDE.at(at.span).arg("server", &at.value));
        } else if address.is_none() && (!is_name || NTP_KEYWORDS.contains(&server.as_str())) {
            found.add(codes::TIME_SERVER.at(at.span).arg("server", &at.value));
        } else if !servers.contains(&server) {
            servers.push(server);
        }
    }
    Time { servers }
}
