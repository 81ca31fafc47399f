//! Whether a port can be reached, without whoever listens there noticing.
//!
//! Agents ask this of each other's published ports every second. A connection that ends before a login is a line in the
//! log of a database, and a place taken from its clients. So the handshake is left unfinished: the other side's kernel
//! answers only where somebody listens and no packet filter is in the way, our answer to that is held back, and the
//! connection is reset, which its listener never hears of.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use mio::net::TcpStream;
use mio::{Events, Interest, Poll, Token};

/// Tries all of them at the same time; `true` where the way is free and somebody listens.
pub fn knock(doors: &BTreeSet<SocketAddr>, limit: Duration) -> BTreeMap<SocketAddr, bool> {
    let mut open: BTreeMap<SocketAddr, bool> = doors.iter().map(|door| (*door, false)).collect();
    // After an error, as after the time limit, the remaining ports count as closed.
    let _ = await_handshakes(&mut open, Instant::now() + limit);
    open
}

fn await_handshakes(open: &mut BTreeMap<SocketAddr, bool>, deadline: Instant) -> io::Result<()> {
    let (mut poll, mut events, mut waiting) = (Poll::new()?, Events::with_capacity(64), BTreeMap::new());
    for (index, door) in open.keys().enumerate() {
        let Ok(mut socket) = begin(*door) else { continue };
        if poll.registry().register(&mut socket, Token(index), Interest::WRITABLE).is_ok() {
            waiting.insert(Token(index), (*door, socket));
        }
    }
    while let Some(left) = deadline.checked_duration_since(Instant::now()).filter(|_| !waiting.is_empty()) {
        match poll.poll(&mut events, Some(left)) {
            // A process that was paused and resumed must not conclude that its peers are down.
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            other => other?,
        }
        for (door, socket) in events.iter().filter_map(|event| waiting.remove(&event.token())) {
            open.insert(door, matches!(socket.take_error(), Ok(None)));
        }
    }
    Ok(())
}

/// Only Linux can hold back the end of the handshake. The operator's machine probes too rarely for that to matter.
#[cfg(not(target_os = "linux"))]
fn begin(door: SocketAddr) -> io::Result<TcpStream> {
    TcpStream::connect(door)
}

#[cfg(target_os = "linux")]
fn begin(door: SocketAddr) -> io::Result<TcpStream> {
    use rustix::io::Errno;
    use rustix::net::{AddressFamily, SocketFlags, SocketType, connect, socket_with, sockopt};

    let family = if door.is_ipv4() { AddressFamily::INET } else { AddressFamily::INET6 };
    let socket = socket_with(family, SocketType::STREAM, SocketFlags::NONBLOCK | SocketFlags::CLOEXEC, None)?;
    // The last part of the handshake waits for data to go with; there will be none.
    sockopt::set_tcp_quickack(&socket, false)?;
    // Closing means a reset, at once.
    sockopt::set_socket_linger(&socket, Some(Duration::ZERO))?;
    match connect(&socket, &door) {
        Ok(()) | Err(Errno::INPROGRESS) => Ok(TcpStream::from_std(socket.into())),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn an_open_port_is_told_from_a_closed_one_and_its_listener_hears_nothing() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let open = listener.local_addr().unwrap();
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        for _ in 0..20 {
            let seen = knock(&[open, closed].into(), Duration::from_millis(500));
            assert_eq!(seen, [(open, true), (closed, false)].into());
        }
        listener.set_nonblocking(true).unwrap();
        assert_eq!(listener.accept().unwrap_err().kind(), io::ErrorKind::WouldBlock);
    }

    #[test]
    fn nothing_to_try_takes_no_time() {
        let since = Instant::now();
        assert!(knock(&BTreeSet::new(), Duration::from_secs(5)).is_empty());
        assert!(since.elapsed() < Duration::from_secs(1));
    }
}
