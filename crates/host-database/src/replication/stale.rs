//! Ends connections of replicas that are gone without a word, as with a network that was cut.
//!
//! MariaDB (10.11.19, and its main branch of 2026) waits, as a replica comes back, for the thread that receives
//! acknowledgements to let go of the replica's last connection (`kill_zombie_dump_threads`, `Ack_receiver::remove_slave`);
//! that thread is woken by the end of that connection alone, and nobody can connect meanwhile. The kernel would send again what was not confirmed, ever more seldom, for a quarter of
//! an hour, before it gave such a connection up.

use std::net::SocketAddr;
use std::time::Duration;

use host_system::{Error, command, network};

/// A source says something twice a second, and the replica's kernel confirms it at once.
const SILENCE: Duration = Duration::from_millis(1500);
/// Longer than any replica that runs waits for its source.
const DEAD: Duration = Duration::from_secs(5);
const LIMIT: Duration = Duration::from_secs(2);

/// Ends connections to this port that the other side has not confirmed anything on for a while; how many.
pub fn end_stale(port: u16) -> Result<usize, Error> {
    end(port, stale)
}

/// The same while no commit waits, for those alone that are dead beyond doubt. The thread that sends to one cannot be ended
/// while it waits for room, up to `net_write_timeout`, and its replica gets nothing over a new connection until it has.
pub fn end_dead(port: u16) -> Result<usize, Error> {
    end(port, dead)
}

fn end(port: u16, chosen: fn(&str) -> Vec<&str>) -> Result<usize, Error> {
    let local = format!(":{port}");
    let established = ["state", "established", "sport", "=", &local];
    let listed = command::succeed("ss", &[&["-tinH"], &established[..]].concat(), LIMIT)?;
    let peers = chosen(&listed.stdout);
    for peer in &peers {
        let address = peer.parse::<SocketAddr>().ok().map(|it| SocketAddr::new(it.ip().to_canonical(), it.port()));
        network::close(&["sport", "=", &local, "dst", peer], |it| it.local.port() == port && Some(it.peer) == address)?
            .map_err(Error::file("closing the connection of", *peer))?;
    }
    Ok(peers.len())
}

fn stale(listed: &str) -> Vec<&str> {
    peers(listed, |known| confirmed(known).is_some_and(|ago| ago > SILENCE))
}

/// A replica that merely reads nothing has confirmed all that was sent to it.
fn dead(listed: &str) -> Vec<&str> {
    peers(listed, |known| known.contains(" unacked:") && confirmed(known).is_some_and(|ago| ago > DEAD))
}

/// The other ends of such connections, as `ss -tin` prints them: a line with the addresses, one with what TCP knows.
fn peers(listed: &str, such: fn(&str) -> bool) -> Vec<&str> {
    let mut peer = None;
    let mut stale = Vec::new();
    for line in listed.lines() {
        if !line.starts_with(char::is_whitespace) {
            peer = line.split_whitespace().nth(3);
        } else if let Some(peer) = peer.take().filter(|_| such(line)) {
            stale.push(peer);
        }
    }
    stale
}

/// How long ago the other side confirmed something.
fn confirmed(line: &str) -> Option<Duration> {
    let ago = line.split_whitespace().find_map(|field| field.strip_prefix("lastack:"))?;
    ago.parse().ok().map(Duration::from_millis)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_without_a_sign_of_the_other_side_are_found() {
        let listed = "\
0      912            10.88.0.11:3307         10.88.0.12:45088 timer:(on,3.2sec,4)\n\
\t cubic wscale:10,10 rto:6528 backoff:5 rtt:0.1/0.05 cwnd:1 unacked:9 lastsnd:3310 lastrcv:9870 lastack:9870\n\
0      0              10.88.0.11:3307         10.88.0.13:51234\n\
\t cubic wscale:10,10 rto:204 rtt:0.059/0.029 cwnd:10 lastsnd:320 lastrcv:7777 lastack:320\n\
0      0              [fd00::b]:3307          [fd00::c]:40000\n\
\t cubic lastack:1501 minrtt:0.06\n";
        assert_eq!(stale(listed), ["10.88.0.12:45088", "[fd00::c]:40000"]);
        assert_eq!(dead(listed), ["10.88.0.12:45088"]);
        assert_eq!(dead(&listed.replace(" unacked:9", "")), [""; 0], "its window is full");
        assert_eq!(stale(""), Vec::<&str>::new());
    }
}
