//! Queries the agents' measurements of the cluster network, and probes for MTU black holes.

use std::io::{self, Read, Write};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpStream};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use net::http::GetRequest;
use net::probes::ProbeResult;
use nix::sys::socket::{getsockopt, setsockopt, sockopt};
use wire::AGENT_PORT;
use wire::network::{BRICK, NetworkReport, PathState, ROUTE, UNREACHABLE_PEERS};

const REQUEST_TIMEOUT: Duration = Duration::from_millis(500);
/// Several parallel requests, because one that loses a packet rarely completes within [`REQUEST_TIMEOUT`], and storage
/// writes stall until a report arrives.
const REQUESTS_PER_PEER: usize = 3;
const MAX_BODY_BYTES: usize = 64 * 1024;
/// `TCP_USER_TIMEOUT` of the MTU probe. It counts from the first retransmission, so the kernel sends the segment about
/// three times.
const UNACKNOWLEDGED_MS: u32 = 200;
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Covers jumbo frames, and fits into the agent's request buffer.
const MAX_SEGMENT: u32 = 12_000;

/// `None` if the agent does not respond, or is too old to measure the network.
pub fn reported_by(agent: SocketAddr) -> Option<NetworkReport> {
    let response = GetRequest {
        address: agent,
        host: "localhost",
        path: ROUTE,
        timeout: REQUEST_TIMEOUT,
        max_body: MAX_BODY_BYTES,
    }
    .send();
    serde_json::from_str(&response.ok().filter(|response| response.status == 200)?.body).ok()
}

pub fn local_report() -> Option<NetworkReport> {
    reported_by((Ipv4Addr::LOCALHOST, AGENT_PORT).into())
}

/// The report on this host's link. While its agent is stopped, its `peers` still measure that link.
pub fn own_link_report(host: &str, peers: impl FnOnce() -> Vec<IpAddr>) -> Option<NetworkReport> {
    local_report().or_else(|| from_peers(host, &peers()))
}

/// `None` if no peer responds, which is common over a faulty link.
pub fn from_peers(host: &str, peers: &[IpAddr]) -> Option<NetworkReport> {
    let (sender, reports) = mpsc::channel();
    for agent in peers.iter().flat_map(|peer| [SocketAddr::from((*peer, AGENT_PORT)); REQUESTS_PER_PEER]) {
        let sender = sender.clone();
        // The first usable report is returned. The other requests time out by themselves.
        thread::spawn(move || reported_by(agent).map(|report| sender.send(report).is_ok()));
    }
    drop(sender);
    report_on_behalf_of(host, reports)
}

/// Turns a peer's report into the one that the agent of `host` would give. Skips peers that do not measure that host.
fn report_on_behalf_of(host: &str, reports: impl IntoIterator<Item = NetworkReport>) -> Option<NetworkReport> {
    let peer = reports.into_iter().find(|peer| peer.paths.contains_key(host))?;
    let serves = peer.fit.contains(BRICK) && peer.own_impairment().is_none();
    let bricks = peer.bricks.into_iter().chain(serves.then_some(peer.host)).filter(|brick| brick != host).collect();
    Some(NetworkReport { host: host.to_owned(), impaired: peer.impaired, bricks, ..NetworkReport::default() })
}

/// Always passes, because an impaired host still counts towards quorums. Another probe reports an unresponsive agent.
pub fn probe() -> ProbeResult {
    let Some(report) = local_report() else { return ProbeResult::passed() };
    let unreachable = report.paths.iter().filter(|(_, path)| **path == PathState::Unreachable);
    let unreachable: Vec<_> = unreachable.map(|(peer, _)| peer.as_str()).collect();
    let result = ProbeResult { note: report.warning(), ..ProbeResult::passed() };
    if unreachable.is_empty() { result } else { result.with_reading(UNREACHABLE_PEERS, unreachable.join(" ")) }
}

/// Sends a request of exactly one full-size segment to an agent, and returns whether it was dropped.
///
/// Only a missing acknowledgement from the peer's kernel counts, so a slow agent is not mistaken for a black hole.
pub fn drops_full_segment(agent: SocketAddr) -> io::Result<bool> {
    let mut stream = TcpStream::connect_timeout(&agent, REQUEST_TIMEOUT)?;
    stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
    setsockopt(&stream, sockopt::TcpUserTimeout, &UNACKNOWLEDGED_MS)?;
    let size = getsockopt(&stream, sockopt::TcpMaxSeg)?.min(MAX_SEGMENT) as usize;
    let (head, end) = ("GET /healthz HTTP/1.0\r\nPadding: ", "\r\n\r\n");
    let padding = "x".repeat(size.saturating_sub(head.len() + end.len()));
    stream.write_all([head, &padding, end].concat().as_bytes())?;
    match stream.read_exact(&mut [0]) {
        Err(error) if error.kind() == io::ErrorKind::TimedOut => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(false),
        other => other.map(|()| false),
    }
}

#[cfg(test)]
mod tests {
    use wire::network::{Impairment, PathState};

    use super::*;

    #[test]
    fn a_peer_report_substitutes_for_a_stopped_agent() {
        // The host that `b` measures, the impaired host, whether the brick of `b` serves, and the result for `a`.
        for (measured, impaired, serves, expected) in [
            ("a", "a", true, Some((true, "bc"))),
            ("a", "a", false, Some((true, "c"))),
            ("a", "b", true, Some((false, "c"))),
            ("d", "d", true, None),
        ] {
            let peer = NetworkReport {
                host: "b".into(),
                paths: [(measured.into(), PathState::Uncertain)].into(),
                impaired: [(impaired.into(), Impairment::Mtu)].into(),
                fit: serves.then(|| BRICK.to_owned()).into_iter().collect(),
                bricks: ["a".into(), "c".into()].into(),
                ..NetworkReport::default()
            };
            let own = report_on_behalf_of("a", vec![peer])
                .map(|own| (own.own_impairment().is_some(), String::from_iter(own.bricks)));
            assert_eq!(own, expected.map(|(is_impaired, bricks)| (is_impaired, bricks.to_owned())));
        }
    }

    #[test]
    fn a_stalled_agent_is_not_an_mtu_black_hole() {
        let stalled = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        assert!(!drops_full_segment(stalled.local_addr().unwrap()).unwrap());
    }
}
