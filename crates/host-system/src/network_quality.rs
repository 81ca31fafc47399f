//! Queries the agents' measurements of the cluster network, and probes for MTU black holes.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::time::Duration;

use net::http::Get;
use net::probes::ProbeResult;
use nix::sys::socket::{getsockopt, setsockopt, sockopt};
use wire::AGENT_PORT;
use wire::network::{NetworkReport, ROUTE};

const LIMIT: Duration = Duration::from_millis(500);
const LONGEST: usize = 64 * 1024;
/// Counted from the first retransmission, so the kernel sends the segment about three times.
const UNACKNOWLEDGED_MS: u32 = 200;
const RESPONSE_LIMIT: Duration = Duration::from_secs(1);
/// Covers jumbo frames, and fits into the agent's request buffer.
const MAX_SEGMENT: u32 = 12_000;

/// `None` if the agent does not respond, or is of a release that does not measure.
pub fn reported_by(agent: SocketAddr) -> Option<NetworkReport> {
    let response = Get { address: agent, host: "localhost", path: ROUTE, timeout: LIMIT, max_body: LONGEST }.send();
    serde_json::from_str(&response.ok().filter(|response| response.status == 200)?.body).ok()
}

/// The report of this host's agent.
pub fn local() -> Option<NetworkReport> {
    reported_by((Ipv4Addr::LOCALHOST, AGENT_PORT).into())
}

/// Always passes, because an impaired host still counts towards quorums. Another probe reports an unresponsive agent.
pub fn probe() -> ProbeResult {
    ProbeResult { note: local().and_then(|report| report.warning()), ..ProbeResult::good() }
}

/// Sends a request of exactly one full-size segment to an agent, and returns whether it was dropped.
///
/// Only a missing acknowledgement from the peer's kernel counts, so a slow agent is not mistaken for a black hole.
pub fn drops_full_segment(agent: SocketAddr) -> io::Result<bool> {
    let mut stream = TcpStream::connect_timeout(&agent, LIMIT)?;
    stream.set_read_timeout(Some(RESPONSE_LIMIT))?;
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
    use super::*;

    #[test]
    fn a_stalled_agent_is_not_a_black_hole() {
        let stalled = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        assert!(!drops_full_segment(stalled.local_addr().unwrap()).unwrap());
    }
}
