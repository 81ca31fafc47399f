//! Probes a MariaDB server by reading its greeting, which also works through a load balancer.

use std::io::{self, Read};
use std::net::{SocketAddr, TcpStream};
use std::time::Instant;

use wire::Note;

use crate::probes::{PROBE_TIMEOUT, ProbeResult};

/// The first byte of a greeting (the protocol version) and of an error packet.
const VERSION_10: u8 = 10;
const ERROR: u8 = 0xff;
/// "Host is not allowed to connect": the server is up, but has no account for this host.
const ER_HOST_NOT_PRIVILEGED: u16 = 1130;

pub fn probe_greeting(address: SocketAddr) -> ProbeResult {
    let deadline = Instant::now() + PROBE_TIMEOUT;
    let stream = TcpStream::connect_timeout(&address, PROBE_TIMEOUT);
    let connected = stream.is_ok();
    let result = parse_greeting(address, stream.and_then(|stream| first_packet(stream, deadline)));
    if connected && !result.ok { result.with_reading(wire::reachability::CONNECTED, "yes") } else { result }
}

fn parse_greeting(address: SocketAddr, packet: io::Result<Vec<u8>>) -> ProbeResult {
    match packet {
        Err(error) => ProbeResult::failed(Note::new("sql-silent").with("address", address).with("error", error)),
        Ok(packet) => match packet.split_first() {
            Some((&VERSION_10, rest)) => {
                let version: Vec<_> = rest.iter().copied().take_while(|b| *b != 0).collect();
                ProbeResult::passed().with_reading("version", String::from_utf8_lossy(&version))
            }
            // An error packet: a two-byte error number, then the message.
            Some((&ERROR, [low, high, ..])) if u16::from_le_bytes([*low, *high]) == ER_HOST_NOT_PRIVILEGED => {
                ProbeResult::passed()
            }
            Some((&ERROR, rest)) => {
                let message = String::from_utf8_lossy(rest.get(2..).unwrap_or_default()).into_owned();
                ProbeResult::failed(Note::new("sql-refuses").with("address", address).with("error", message))
            }
            _ => ProbeResult::failed(Note::new("sql-stranger").with("address", address)),
        },
    }
}

fn first_packet(mut stream: TcpStream, deadline: Instant) -> io::Result<Vec<u8>> {
    // At least 1 ms, because a socket timeout cannot be zero.
    let remaining = deadline.saturating_duration_since(Instant::now()).max(std::time::Duration::from_millis(1));
    stream.set_read_timeout(Some(remaining))?;
    let mut header = [0; 4];
    stream.read_exact(&mut header)?;
    let length = usize::from(header[0]) | usize::from(header[1]) << 8 | usize::from(header[2]) << 16;
    let mut packet = vec![0; length.min(1024)];
    stream.read_exact(&mut packet)?;
    Ok(packet)
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::net::TcpListener;

    use super::*;

    fn greeting(bytes: &'static [u8]) -> ProbeResult {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || listener.accept().unwrap().0.write_all(bytes).unwrap());
        probe_greeting(address)
    }

    #[test]
    fn only_a_greeting_or_a_host_not_privileged_error_passes() {
        assert_eq!(greeting(b"\x0a\0\0\0\x0a10.11.1\0x").readings["version"], "10.11.1");
        let refused = greeting(b"\x06\0\0\0\xff\x10\x04bye").note.unwrap();
        assert_eq!((refused.code.as_str(), refused.args["error"].as_str()), ("sql-refuses", "bye"));
        assert!(greeting(b"\x06\0\0\0\xff\x6a\x04bye").ok);
        assert_eq!(greeting(b"SSH-2.0-whoever_it_is").note.unwrap().code, "sql-silent");
        assert_eq!(greeting(b"\x02\0\0\0hi").note.unwrap().code, "sql-stranger");
        assert!(greeting(b"").readings.contains_key(wire::reachability::CONNECTED));
        assert_eq!(greeting(b"").note.unwrap().code, "sql-silent");
    }
}
