//! Probes whether IPVS has servers to forward connections to, by reading the kernel's table.

use std::net::{IpAddr, SocketAddr};

use net::probes::ProbeResult;
use wire::Note;

pub(super) fn probe_real_servers(services: &[SocketAddr]) -> ProbeResult {
    let table = std::fs::read_to_string("/proc/net/ip_vs").unwrap_or_default();
    let empty = services.iter().find(|service| count_real_servers(&table, **service) == 0);
    empty.map_or_else(ProbeResult::passed, |address| {
        ProbeResult::failed(Note::new("lvs-empty").with("address", address))
    })
}

fn count_real_servers(table: &str, service: SocketAddr) -> usize {
    let address = match service.ip() {
        IpAddr::V4(v4) => format!("{:08X}", u32::from(v4)),
        IpAddr::V6(v6) => format!("[{}]", v6.segments().map(|segment| format!("{segment:04x}")).join(":")),
    };
    let head = format!("TCP  {address}:{:04X} ", service.port());
    let below = table.lines().skip_while(|line| !line.starts_with(&head)).skip(1);
    below.take_while(|line| line.trim_start().starts_with("->")).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ipvs_real_servers_are_counted_per_service() {
        let table = "  -> RemoteAddress:Port Forward\nTCP  0A580064:01BB rr \nTCP  0A580064:0050 rr persistent 3600\n  \
                     -> 0A580015:0050      Route   1\n  -> 0A580016:0050      Route   1\n";
        let count = |port| count_real_servers(table, SocketAddr::from(([10, 88, 0, 100], port)));
        assert_eq!([count(80), count(443), count(81)], [2, 0, 0]);
    }
}
