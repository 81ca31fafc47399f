//! Half-open TCP probes, which the listening process does not notice.
//!
//! Agents probe each other's published ports every second. A database logs each connection that closes before the
//! login, and the connection takes a client's slot. So the handshake is never completed: a SYN-ACK proves that a
//! process listens and that no packet filter blocks the port, and the final ACK is replaced by a reset.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use mio::net::TcpStream;
use mio::{Events, Interest, Poll, Token};

/// The result of one connection attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Handshake {
    Accepted,
    Refused,
    Unanswered,
}

/// Probes all addresses in parallel; `true` means that the port is open.
pub fn probe_ports(addresses: &BTreeSet<SocketAddr>, timeout: Duration) -> BTreeMap<SocketAddr, bool> {
    // After a local error, all ports count as closed.
    let mut results = handshakes(&Vec::from_iter(addresses.iter().copied()), timeout).unwrap_or_default().into_iter();
    addresses.iter().map(|address| (*address, results.next() == Some(Handshake::Accepted))).collect()
}

/// Makes one attempt for each entry, in parallel. With a timeout under a second, the kernel does not retransmit.
pub fn handshakes(targets: &[SocketAddr], timeout: Duration) -> io::Result<Vec<Handshake>> {
    let mut results = vec![Handshake::Unanswered; targets.len()];
    let (mut poll, mut events, mut waiting) = (Poll::new()?, Events::with_capacity(targets.len()), BTreeMap::new());
    for (index, (target, result)) in targets.iter().zip(&mut results).enumerate() {
        let Ok(mut socket) = start_connect(*target) else { continue };
        poll.registry().register(&mut socket, Token(index), Interest::WRITABLE)?;
        waiting.insert(Token(index), (result, socket));
    }
    let (deadline, mut expired) = (Instant::now() + timeout, false);
    // Poll once more after the deadline, so that a paused or starved process does not consider its peers down.
    while !waiting.is_empty() && !expired {
        let remaining = deadline.saturating_duration_since(Instant::now());
        match poll.poll(&mut events, Some(remaining)) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            other => other?,
        }
        expired = remaining.is_zero();
        for (result, socket) in events.iter().filter_map(|event| waiting.remove(&event.token())) {
            *result = match socket.take_error()?.map(|error| error.kind()) {
                None => Handshake::Accepted,
                Some(io::ErrorKind::ConnectionRefused) => Handshake::Refused,
                Some(_) => Handshake::Unanswered,
            };
        }
    }
    Ok(results)
}

/// Completes the handshake, because only Linux can withhold the final ACK. That is harmless: other systems are
/// operators' machines, which rarely probe.
#[cfg(not(target_os = "linux"))]
fn start_connect(address: SocketAddr) -> io::Result<TcpStream> {
    TcpStream::connect(address)
}

#[cfg(target_os = "linux")]
fn start_connect(address: SocketAddr) -> io::Result<TcpStream> {
    use rustix::io::Errno;
    use rustix::net::{AddressFamily, SocketFlags, SocketType, connect, socket_with, sockopt};

    let family = if address.is_ipv4() { AddressFamily::INET } else { AddressFamily::INET6 };
    let socket = socket_with(family, SocketType::STREAM, SocketFlags::NONBLOCK | SocketFlags::CLOEXEC, None)?;
    // Delays the final ACK until there is data, which is never sent.
    sockopt::set_tcp_quickack(&socket, false)?;
    // Closing the socket sends an immediate reset.
    sockopt::set_socket_linger(&socket, Some(Duration::ZERO))?;
    match connect(&socket, &address) {
        Ok(()) | Err(Errno::INPROGRESS) => Ok(TcpStream::from_std(socket.into())),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn an_open_port_is_detected_without_reaching_its_listener() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let open = listener.local_addr().unwrap();
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        for _ in 0..20 {
            let seen = probe_ports(&[open, closed].into(), Duration::from_millis(500));
            assert_eq!(seen, [(open, true), (closed, false)].into());
        }
        listener.set_nonblocking(true).unwrap();
        assert_eq!(listener.accept().unwrap_err().kind(), io::ErrorKind::WouldBlock);
    }

    #[test]
    fn probing_no_ports_returns_immediately() {
        let start = Instant::now();
        assert!(probe_ports(&BTreeSet::new(), Duration::from_secs(5)).is_empty());
        assert!(start.elapsed() < Duration::from_secs(1));
    }
}
