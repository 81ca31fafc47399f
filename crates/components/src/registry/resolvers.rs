//! Which name servers answer a host's queries.

use std::net::{IpAddr, Ipv4Addr};

pub const RESOLV_CONF: &str = "/etc/resolv.conf";
/// Lists the servers to which systemd-resolved forwards.
pub const RESOLVED_UPSTREAM: &str = "/run/systemd/resolve/resolv.conf";
const RESOLVED_STUB: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 53);

fn parse_name_servers(text: &str) -> impl Iterator<Item = IpAddr> {
    let lines = text.lines().filter_map(|line| line.strip_prefix("nameserver")?.split_whitespace().next());
    lines.filter_map(|address| address.parse().ok())
}

/// The resolvers that the C library queries: the first three (DCE-16).
pub fn direct(resolv_conf: &str) -> Vec<IpAddr> {
    parse_name_servers(resolv_conf).take(3).collect()
}

/// Like [`direct`], with the stub of systemd-resolved replaced by the servers to which it forwards.
pub fn effective(resolv_conf: &str, resolved_upstream: &str) -> Vec<IpAddr> {
    let expand =
        |server| if server == RESOLVED_STUB { parse_name_servers(resolved_upstream).collect() } else { vec![server] };
    direct(resolv_conf).into_iter().flat_map(expand).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(servers: &[u8]) -> String {
        servers.iter().map(|last| format!("nameserver 10.0.0.{last}\n")).collect()
    }

    #[test]
    fn effective_resolvers_are_the_first_three_with_the_stub_expanded() {
        let stub = "nameserver 127.0.0.53\noptions edns0 trust-ad\n".to_owned();
        let cases: [(String, String, &[u8]); 6] = [
            ("nameserver 10.0.0.11\nnameserver\t10.0.0.12 # standby\n".into(), file(&[]), &[11, 12]),
            ("# nameserver 10.0.0.11\n".into(), file(&[]), &[]),
            (file(&[11, 1, 2, 12]), file(&[]), &[11, 1, 2]),
            (file(&[1]), file(&[11, 12]), &[1]),
            (stub.clone(), file(&[11, 1, 2, 12]), &[11, 1, 2, 12]),
            (stub, file(&[]), &[]),
        ];
        for (resolv_conf, upstream, expected) in cases {
            let expected: Vec<_> = expected.iter().map(|last| IpAddr::from([10, 0, 0, *last])).collect();
            assert_eq!(effective(&resolv_conf, &upstream), expected, "{resolv_conf}{upstream}");
        }
    }
}
