//! Copies a session's bytes between the MySQL client library's socket and the TLS connection.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;

use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use rustls::ClientConnection;

const BUFFER_BYTES: usize = 64 << 10;

/// Runs until either side closes. It needs no timeout: the library has its own, and then closes its socket.
///
/// A side is read only when its previous bytes have been delivered, so a slow reader slows the sender down.
pub(super) fn run(mut client: &UnixStream, tls: &mut ClientConnection, mut server: &TcpStream) -> io::Result<()> {
    client.set_nonblocking(true)?;
    server.set_nonblocking(true)?;
    tls.set_buffer_limit(None);
    // rustls alone would read 4 KiB at a time.
    let mut from_server = BufReader::with_capacity(BUFFER_BYTES, server);
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        let sent = if tls.wants_write() {
            if_ready(tls.write_tls(&mut server))?.is_some()
        } else if let Some(length) = if_ready(client.read(&mut buffer))? {
            if length == 0 {
                tls.send_close_notify();
                return tls.write_tls(&mut server).map(drop);
            }
            tls.writer().write_all(&buffer[..length])?;
            true
        } else {
            false
        };

        let mut reader = tls.reader();
        let (has_plaintext, received) = match if_ready(reader.fill_buf())? {
            Some([]) => return Ok(()),
            Some(plaintext) => {
                let written = if_ready(client.write(plaintext))?;
                reader.consume(written.unwrap_or(0));
                (true, written.is_some())
            }
            None => {
                let read = if_ready(tls.read_tls(&mut from_server))?;
                let state = tls.process_new_packets().map_err(io::Error::other)?;
                (false, read.is_some() || state.plaintext_bytes_to_read() > 0)
            }
        };

        if !sent && !received {
            wait(client, server, tls.wants_write(), has_plaintext)?;
        }
    }
}

/// `None` if the operation would block. A nonblocking socket is never interrupted by a signal.
fn if_ready<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(None),
        result => result.map(Some),
    }
}

/// Waits until one of the two directions can continue.
fn wait(client: &UnixStream, server: &TcpStream, has_for_server: bool, has_for_client: bool) -> io::Result<()> {
    let events = |reads: bool, writes: bool| {
        let mut events = PollFlags::empty();
        events.set(PollFlags::POLLIN, reads);
        events.set(PollFlags::POLLOUT, writes);
        events
    };
    let server_events = events(!has_for_client, has_for_server);
    let mut sockets = vec![PollFd::new(client.as_fd(), events(!has_for_server, has_for_client))];
    // A closed socket is reported even without events, which would be a busy loop until the library reads.
    if !server_events.is_empty() {
        sockets.push(PollFd::new(server.as_fd(), server_events));
    }
    match poll(&mut sockets, PollTimeout::NONE) {
        Ok(_) | Err(nix::Error::EINTR) => {}
        Err(error) => return Err(error.into()),
    }
    // The library has given up on a server that does not read.
    if has_for_server && sockets[0].revents().is_some_and(|events| events.contains(PollFlags::POLLHUP)) {
        return Err(io::ErrorKind::ConnectionAborted.into());
    }
    Ok(())
}
