//! Extends the timeouts of requests that are sent to many hosts at once.
//!
//! All connections share this machine's CPUs and network link, and the hosts may share a hypervisor, so even a healthy
//! host may reply late. Small clusters keep the default timeouts, so that a lost host is reported quickly.

use std::time::Duration;

use ssh::Limits;

const HOSTS_PER_EXTRA_SECOND: usize = 25;
const MAX_EXTRA: Duration = Duration::from_secs(20);
/// Covers one more retransmission of a dropped ARP request or SYN. An unreachable host always adds this delay.
const MAX_EXTRA_TO_CONNECT: Duration = Duration::from_secs(2);

/// The time to add to the timeout of a request that is sent to this many hosts at once.
pub(crate) fn extra_for_hosts(hosts: usize) -> Duration {
    Duration::from_secs((hosts / HOSTS_PER_EXTRA_SECOND) as u64).min(MAX_EXTRA)
}

/// The timeouts for connecting to this many hosts at once.
pub(crate) fn for_connections(limits: Limits, hosts: usize) -> Limits {
    let extra = extra_for_hosts(hosts);
    Limits {
        connect: limits.connect + extra.min(MAX_EXTRA_TO_CONNECT),
        key_exchange: limits.key_exchange + extra,
        login: limits.login + extra,
        start: limits.start + extra,
        ..limits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timeouts_grow_with_the_host_count_up_to_a_maximum() {
        let base = Limits::default();
        for (hosts, connect, exchange) in [(3, 0, 0), (24, 0, 0), (25, 1, 1), (200, 2, 8), (10_000, 2, 20)] {
            let limits = for_connections(base, hosts);
            assert_eq!(limits.connect, base.connect + Duration::from_secs(connect), "{hosts}");
            assert_eq!(limits.key_exchange, base.key_exchange + Duration::from_secs(exchange), "{hosts}");
        }
    }
}
