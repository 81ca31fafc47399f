//! Closes the sessions of a load balancer that has failed, so that their locks are released.
//!
//! TCP keepalive alone is not enough. It pauses while a reply is unacknowledged, and the kernel retransmits that reply for
//! 15 minutes.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use components::server::PORT;
use host_system::history::record_repair;
use host_system::sockets::{ESTABLISHED, sockets_on_port};
use wire::Note;

use super::{Session, SessionError};

/// A peer counts as dead after this many retransmissions or keepalive probes, which take about six seconds.
const MAX_UNANSWERED: u32 = 5;
const SESSIONS_QUERY: &str =
    "SELECT ID, HOST FROM information_schema.PROCESSLIST WHERE COMMAND NOT IN ('Killed', 'Binlog Dump')";

/// Kills the sessions whose peer no longer acknowledges packets, and records that. An idle session is detected only if
/// the server has a short `tcp_keepalive_time`.
pub fn close(session: &mut Session, component: &'static str) -> Result<(), SessionError> {
    let sockets = sockets_on_port(ESTABLISHED, PORT).into_iter();
    let dead = sockets.filter(|socket| socket.unanswered >= MAX_UNANSWERED);
    let dead: Vec<_> = dead.map(|socket| socket.peer).collect();
    if dead.is_empty() {
        return Ok(());
    }
    let mut closed = BTreeMap::<IpAddr, usize>::new();
    for (id, host) in session.rows::<(u64, String)>(SESSIONS_QUERY)? {
        // The session may have ended since it was listed. A hard kill would complete a commit that waits for the replica.
        if let Some(peer) = parse_peer(&host).filter(|peer| dead.contains(peer))
            && session.execute(&format!("KILL SOFT CONNECTION {id}")).is_ok()
        {
            *closed.entry(peer.ip()).or_default() += 1;
        }
    }
    for (address, count) in closed {
        record_repair(
            Some(component),
            Note::new("history-orphans-closed").with("address", address).with("count", count),
        );
    }
    Ok(())
}

/// Parses a client address. The process list prints IPv6 addresses without brackets.
pub(crate) fn parse_peer(host: &str) -> Option<SocketAddr> {
    let (address, port) = host.rsplit_once(':')?;
    Some(SocketAddr::new(address.parse().ok()?, port.parse().ok()?))
}
