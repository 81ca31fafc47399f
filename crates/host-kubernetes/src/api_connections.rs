//! Resets the pods' connections to an API server whose host is unreachable.
//!
//! Pods reach the API through the `kubernetes` Service, and the kernel pins each connection to one server. If that host
//! fails, Kubernetes' clients wait 45 s for their HTTP/2 health check. Without the conntrack entry, their next packet
//! goes to another server, which resets the connection.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use host_system::{Error, command};
use net::{Handshake, handshakes};

pub(crate) const INTERVAL: Duration = Duration::from_millis(500);
/// Shorter than the kernel's first retransmission.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_millis(700);
/// Additional attempts that must all fail, so that a lossy link does not cause a reset.
const CONFIRMATIONS: usize = 6;
/// How long resets are repeated. New connections can reach the lost server until the Service drops it, which takes
/// about half this time.
const RESET_PERIOD: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(crate) struct ApiConnections {
    unreachable_since: BTreeMap<SocketAddr, Instant>,
}

impl ApiConnections {
    pub(crate) fn reset_stale(&mut self, servers: &[SocketAddr]) -> Result<(), Error> {
        let suspects = unanswered(servers, 1);
        // If no server answers, this node's own link may be down for a moment, and no client could reconnect anyway.
        let suspects = if suspects.len() < servers.len() { &suspects[..] } else { &[] };
        let (now, unreachable) = (Instant::now(), unanswered(suspects, CONFIRMATIONS));
        self.due(&unreachable, now).into_iter().try_for_each(reset)
    }

    /// Records the unreachable servers, and returns those whose connections must be reset.
    fn due(&mut self, unreachable: &[SocketAddr], now: Instant) -> Vec<SocketAddr> {
        self.unreachable_since.retain(|server, _| unreachable.contains(server));
        for server in unreachable {
            self.unreachable_since.entry(*server).or_insert_with(|| {
                tracing::warn!("the API server {server} is unreachable; resetting the pods' connections to it");
                now
            });
        }
        let is_recent = |since: &Instant| now.duration_since(*since) < RESET_PERIOD;
        self.unreachable_since.iter().filter(|(_, since)| is_recent(since)).map(|(server, _)| *server).collect()
    }
}

/// The servers for which all attempts time out. A host that refuses connections resets its old ones itself.
fn unanswered(servers: &[SocketAddr], attempts: usize) -> Vec<SocketAddr> {
    let targets: Vec<_> = servers.iter().flat_map(|server| vec![*server; attempts]).collect();
    let results = handshakes(&targets, HANDSHAKE_TIMEOUT).unwrap_or_default();
    let is_lost = |results: &[Handshake]| results.iter().all(|result| *result == Handshake::Unanswered);
    servers.iter().zip(results.chunks(attempts)).filter(|(_, own)| is_lost(own)).map(|(server, _)| *server).collect()
}

fn reset(server: SocketAddr) -> Result<(), Error> {
    let (address, port) = (server.ip().to_string(), server.port().to_string());
    let arguments = ["--delete", "-p", "tcp", "--dst-nat", "--reply-src", &address, "--reply-port-src", &port];
    // The exit code is also 1 if no entry matches.
    command::run("conntrack", &arguments, command::DEFAULT_TIMEOUT).map(drop)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn connections_are_reset_for_a_limited_time_after_each_api_server_outage() {
        let (server, start) = (SocketAddr::from(([192, 0, 2, 1], 6443)), Instant::now());
        let mut connections = ApiConnections::default();
        for (seconds, is_unreachable, expected) in [
            (0, false, false),
            (1, true, true),
            (60, true, true),
            (61, true, false),
            (62, false, false),
            (63, true, true),
        ] {
            let unreachable = Vec::from_iter(is_unreachable.then_some(server));
            let due = connections.due(&unreachable, start + Duration::from_secs(seconds));
            assert_eq!(due == [server], expected, "after {seconds} s");
        }
    }

    #[test]
    fn a_host_that_accepts_or_refuses_is_not_unreachable() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        assert_eq!(unanswered(&[listener.local_addr().unwrap(), closed], CONFIRMATIONS), []);
    }
}
