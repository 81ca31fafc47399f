//! Sessions with a server whose certificate is verified against one CA.
//!
//! The client library cannot do this: it always trusts the public CAs as well, and checks only the name that it dials,
//! which must be an IP address here. It also accepts no stream from its caller. So it connects to a private Unix socket,
//! and a thread relays the session over our own TLS connection.

mod relay;
#[cfg(test)]
mod tests;

use std::fs::Permissions;
use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::os::fd::AsFd;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use mysql::consts::CapabilityFlags;
use mysql::{Conn, DriverError, Opts, OptsBuilder};
use net::web::TrustStore;
use nix::poll::{PollFd, PollFlags, poll};
use rustix::net::sockopt;
use rustls::ClientConnection;
use tempfile::TempDir;
use wire::TlsVerification;

/// Ends the relay thread if the client library never connects. It normally connects at once.
const ACCEPT_TIMEOUT_MS: u16 = 30_000;
/// The request for TLS is the beginning of the login packet: capabilities, packet size and character set, but no user.
const TLS_REQUEST_LENGTH: usize = 32;
const OK: u8 = 0x00;
const ERROR: u8 = 0xff;
/// `caching_sha2_password` has accepted the password. An OK packet follows without an answer from the client.
const FAST_AUTH_SUCCESS: [u8; 2] = [0x01, 0x03];

/// Logs in at `address`, which `host` resolved to. `options` supplies the account, the timeouts and the keepalive.
///
/// A rejected certificate is an I/O error that contains the `rustls::Error`, as in the library's own TLS.
pub(super) fn connect(
    options: OptsBuilder,
    host: &str,
    address: SocketAddr,
    verification: &TlsVerification,
) -> mysql::Result<Conn> {
    let trust = TrustStore::only(verification.ca.as_bytes(), verification.checks_name);
    let mut tls = trust.client(host).map_err(io::Error::other)?;
    let directory = private_directory()?;
    let socket = directory.path().join("socket");
    let listener = UnixListener::bind(&socket)?;
    let options = Opts::from(options.socket(Some(socket.to_string_lossy())));
    let mut server = dial(address, &options)?;
    let (report, failure) = mpsc::channel();
    thread::Builder::new().name("mysql-tls".to_owned()).spawn(move || {
        let Ok(mut client) = accept(listener) else { return };
        // The library sees any failure as a closed connection, so the cause is reported before `client` is dropped.
        match log_in(&mut client, &mut tls, &mut server) {
            Ok(()) => {
                if let Err(error) = relay::run(&client, &mut tls, &server) {
                    tracing::debug!(%address, %error, "the TLS session ended");
                }
            }
            Err(error) => drop(report.send(error)),
        }
    })?;
    Conn::new(options).map_err(|error| match error {
        mysql::Error::IoError(_) | mysql::Error::CodecError(_) => failure.try_recv().unwrap_or(error),
        error => error,
    })
}

/// A directory for the socket that other users cannot access. It is in memory if possible, so that a full disk does not
/// fail the login.
fn private_directory() -> io::Result<TempDir> {
    let mut builder = tempfile::Builder::new();
    builder.prefix("quorate-").permissions(Permissions::from_mode(0o700));
    builder.tempdir_in("/dev/shm").or_else(|_| builder.tempdir())
}

fn dial(address: SocketAddr, options: &Opts) -> io::Result<TcpStream> {
    let server = match options.get_tcp_connect_timeout() {
        Some(limit) => TcpStream::connect_timeout(&address, limit)?,
        None => TcpStream::connect(address)?,
    };
    server.set_nodelay(true)?;
    server.set_read_timeout(options.get_read_timeout().copied())?;
    server.set_write_timeout(options.get_write_timeout().copied())?;
    if let Some(idle_ms) = options.get_tcp_keepalive_time_ms() {
        sockopt::set_socket_keepalive(&server, true)?;
        sockopt::set_tcp_keepidle(&server, Duration::from_millis(idle_ms.into()))?;
    }
    Ok(server)
}

fn accept(listener: UnixListener) -> io::Result<UnixStream> {
    loop {
        match poll(&mut [PollFd::new(listener.as_fd(), PollFlags::POLLIN)], ACCEPT_TIMEOUT_MS) {
            Ok(0) => return Err(io::ErrorKind::TimedOut.into()),
            Ok(_) => return Ok(listener.accept()?.0),
            Err(nix::Error::EINTR) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

/// Relays the login, and inserts the request for TLS. The library is unaware of that packet, so its sequence numbers
/// are one behind the server's. They start again with each command, so nothing needs to be changed after the login.
fn log_in(client: &mut UnixStream, tls: &mut ClientConnection, server: &mut TcpStream) -> mysql::Result<()> {
    let (_, greeting) = read_packet(server)?;
    if greeting.first() == Some(&ERROR) {
        // Such as "too many connections". The library reports it.
        write_packet(client, 0, &greeting)?;
        return Err(io::Error::from(io::ErrorKind::ConnectionRefused).into());
    }
    if !capabilities(&greeting).ok_or(DriverError::UnexpectedPacket)?.contains(CapabilityFlags::CLIENT_SSL) {
        return Err(DriverError::TlsNotSupported.into());
    }
    write_packet(client, 0, &greeting)?;

    let (_, mut login) = read_packet(client)?;
    let request = login.first_chunk_mut::<TLS_REQUEST_LENGTH>().ok_or(DriverError::UnexpectedPacket)?;
    for (byte, flag) in request.iter_mut().zip(CapabilityFlags::CLIENT_SSL.bits().to_le_bytes()) {
        *byte |= flag;
    }
    write_packet(server, 1, request)?;
    while tls.is_handshaking() {
        tls.complete_io(server)?;
    }

    // The certificate is verified. Only now do the user name and the password leave this process.
    let mut server = rustls::Stream::new(tls, server);
    write_packet(&mut server, 2, &login)?;
    loop {
        let (sequence, packet) = read_packet(&mut server)?;
        write_packet(client, sequence.wrapping_sub(1), &packet)?;
        if matches!(packet.first(), Some(&(OK | ERROR))) {
            return Ok(());
        }
        if packet != FAST_AUTH_SUCCESS {
            let (sequence, answer) = read_packet(client)?;
            write_packet(&mut server, sequence.wrapping_add(1), &answer)?;
        }
    }
}

/// The lower 16 capability flags in the server's greeting. They follow the server's version, its NUL, the connection
/// ID, 8 bytes of the nonce and a filler.
fn capabilities(greeting: &[u8]) -> Option<CapabilityFlags> {
    let version_end = greeting.iter().position(|byte| *byte == 0)?;
    let flags = greeting.get(version_end + 1 + 4 + 8 + 1..)?.first_chunk()?;
    Some(CapabilityFlags::from_bits_truncate(u16::from_le_bytes(*flags).into()))
}

/// Returns the sequence number and the payload. Nothing is read ahead, so plain text cannot enter the TLS session.
fn read_packet(stream: &mut impl Read) -> io::Result<(u8, Vec<u8>)> {
    let mut header = [0; 4];
    stream.read_exact(&mut header)?;
    let [low, middle, high, sequence] = header;
    let mut payload = vec![0; u32::from_le_bytes([low, middle, high, 0]) as usize];
    stream.read_exact(&mut payload)?;
    Ok((sequence, payload))
}

/// Writes a packet. The payload must come from [`read_packet`], so that its length fits in three bytes.
fn write_packet(stream: &mut impl Write, sequence: u8, payload: &[u8]) -> io::Result<()> {
    let [low, middle, high, ..] = payload.len().to_le_bytes();
    stream.write_all(&[[low, middle, high, sequence].as_slice(), payload].concat())?;
    stream.flush()
}
