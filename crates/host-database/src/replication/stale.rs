//! Closes the connections of replicas that have disappeared silently, for example in a network partition.
//!
//! When a replica reconnects, MariaDB (10.11.19, and its main branch of 2026) waits for the acknowledgement receiver to
//! release the old connection (`kill_zombie_dump_threads`, `Ack_receiver::remove_slave`). That thread wakes only when
//! the connection ends, and no client can connect meanwhile. The kernel would retransmit for 15 minutes before it gives
//! up on such a connection.

use std::net::SocketAddr;
use std::time::Duration;

use host_system::{Error, command, network};

/// A source sends a heartbeat twice a second, and the replica's kernel acknowledges it at once.
const STALE_TIMEOUT: Duration = Duration::from_millis(1500);
/// Longer than any running replica waits for its source.
const DEAD_TIMEOUT: Duration = Duration::from_secs(5);
const COMMAND_TIMEOUT: Duration = Duration::from_secs(2);

/// Closes the connections to this port that have had no recent TCP acknowledgement. Returns their number.
pub fn close_stale_connections(port: u16) -> Result<usize, Error> {
    close_selected(port, stale_peers)
}

/// Like [`close_stale_connections`], for when no commit waits: closes only connections that are certainly dead. A dump thread that is
/// blocked on a full send buffer cannot be killed for up to `net_write_timeout`. Until then, its replica receives
/// nothing on a new connection.
pub fn close_dead_connections(port: u16) -> Result<usize, Error> {
    close_selected(port, dead_peers)
}

fn close_selected(port: u16, select_peers: fn(&str) -> Vec<&str>) -> Result<usize, Error> {
    let local = format!(":{port}");
    let established = ["state", "established", "sport", "=", &local];
    let output = command::run_checked("ss", &[&["-tinH"], &established[..]].concat(), COMMAND_TIMEOUT)?;
    let peers = select_peers(&output.stdout);
    for peer in &peers {
        let address = peer.parse::<SocketAddr>().ok().map(|it| SocketAddr::new(it.ip().to_canonical(), it.port()));
        network::close_connections(&["sport", "=", &local, "dst", peer], |it| {
            it.local.port() == port && Some(it.peer) == address
        })?
        .map_err(Error::file("closing the connection of", *peer))?;
    }
    Ok(peers.len())
}

fn stale_peers(ss_output: &str) -> Vec<&str> {
    peers(ss_output, |statistics| since_last_ack(statistics).is_some_and(|ago| ago > STALE_TIMEOUT))
}

/// Requires unacknowledged data, because a replica that has merely stopped reading has acknowledged everything.
fn dead_peers(ss_output: &str) -> Vec<&str> {
    peers(ss_output, |statistics| {
        statistics.contains(" unacked:") && since_last_ack(statistics).is_some_and(|ago| ago > DEAD_TIMEOUT)
    })
}

/// The peers of the matching connections. `ss -tin` prints a line with the addresses, and then one with TCP statistics.
fn peers(ss_output: &str, is_selected: fn(&str) -> bool) -> Vec<&str> {
    let mut peer = None;
    let mut stale = Vec::new();
    for line in ss_output.lines() {
        if !line.starts_with(char::is_whitespace) {
            peer = line.split_whitespace().nth(3);
        } else if let Some(peer) = peer.take().filter(|_| is_selected(line)) {
            stale.push(peer);
        }
    }
    stale
}

/// The time since the peer's last TCP acknowledgement.
fn since_last_ack(line: &str) -> Option<Duration> {
    let ago = line.split_whitespace().find_map(|field| field.strip_prefix("lastack:"))?;
    ago.parse().ok().map(Duration::from_millis)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_without_recent_acknowledgements_are_found() {
        let ss_output = "\
0      912            10.88.0.11:3307         10.88.0.12:45088 timer:(on,3.2sec,4)\n\
\t cubic wscale:10,10 rto:6528 backoff:5 rtt:0.1/0.05 cwnd:1 unacked:9 lastsnd:3310 lastrcv:9870 lastack:9870\n\
0      0              10.88.0.11:3307         10.88.0.13:51234\n\
\t cubic wscale:10,10 rto:204 rtt:0.059/0.029 cwnd:10 lastsnd:320 lastrcv:7777 lastack:320\n\
0      0              [fd00::b]:3307          [fd00::c]:40000\n\
\t cubic lastack:1501 minrtt:0.06\n";
        assert_eq!(stale_peers(ss_output), ["10.88.0.12:45088", "[fd00::c]:40000"]);
        assert_eq!(dead_peers(ss_output), ["10.88.0.12:45088"]);
        assert_eq!(dead_peers(&ss_output.replace(" unacked:9", "")), [""; 0], "its window is full");
        assert_eq!(stale_peers(""), Vec::<&str>::new());
    }
}
