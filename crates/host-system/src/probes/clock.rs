//! Checks this host's clock with SNTP queries (RFC 4330).
//!
//! Querying only the local server is not enough: a source whose own clock is wrong still agrees with itself.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::Note;
use wire::probe::{CLOCK_AHEAD, STRATUM};

/// Short, because an unreachable source would delay every report.
const SOURCE_TIMEOUT: Duration = Duration::from_millis(300);
/// In seconds. etcd warns from an offset of one second.
const MAX_OFFSET: f64 = 0.5;
/// Seconds from 1900 to 1970.
const NTP_TO_UNIX_SECONDS: u64 = 2_208_988_800;
/// The first byte of a request: version 4, client mode.
const CLIENT_REQUEST: u8 = 0x23;
const NTP_TICKS_PER_SECOND: f64 = 4_294_967_296.0;

/// The reply of a synchronised server.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Sample {
    stratum: u8,
    /// The minimum number of seconds by which this host's clock is ahead of the server's.
    ahead: f64,
}

pub fn probe_offset(own: SocketAddr, sources: &[SocketAddr]) -> ProbeResult {
    let (own, others) = std::thread::scope(|scope| {
        let threads: Vec<_> = sources.iter().map(|source| scope.spawn(|| query(*source, SOURCE_TIMEOUT))).collect();
        (query(own, PROBE_TIMEOUT), threads.into_iter().filter_map(|thread| thread.join().ok()?.ok()?).collect())
    });
    assess_samples(own, others)
}

fn assess_samples(own: io::Result<Option<Sample>>, mut all: Vec<Sample>) -> ProbeResult {
    let own = match own {
        Ok(own) => own,
        Err(error) => return ProbeResult::failed(Note::new("time-silent").with("error", error)),
    };
    all.extend(own);
    all.sort_by(|a, b| a.ahead.abs().total_cmp(&b.ahead.abs()));
    let ahead = all.get(all.len() / 2).map_or(0.0, |sample| sample.ahead);
    let offset_note = Note::new(if ahead > 0.0 { "time-ahead" } else { "time-behind" });
    let seen = match (ahead.abs(), own) {
        // Also if the local server is unsynchronised, as chrony is after the clock has been set.
        (seconds, _) if seconds > MAX_OFFSET => {
            ProbeResult::failed(offset_note.with("seconds", format!("{seconds:.1}")))
        }
        (_, Some(_)) => ProbeResult::passed(),
        (_, None) => return ProbeResult::failed(Note::new("time-no-source")),
    };
    let seen = seen.with_reading(CLOCK_AHEAD, format!("{ahead:.6}"));
    own.into_iter().fold(seen, |seen, own| seen.with_reading(STRATUM, own.stratum))
}

/// `None` if the server replies but is not synchronised.
fn query(server: SocketAddr, limit: Duration) -> io::Result<Option<Sample>> {
    let any: IpAddr = if server.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0))?;
    socket.connect(server)?;
    socket.set_read_timeout(Some(limit))?;
    let sent = now();
    let mut packet = [0; 48];
    packet[0] = CLIENT_REQUEST;
    packet[40..].copy_from_slice(&sent.to_be_bytes());
    socket.send(&packet)?;
    socket
        .recv(&mut packet)
        .map_err(|e| if e.kind() == io::ErrorKind::WouldBlock { io::ErrorKind::TimedOut.into() } else { e })?;
    Ok(parse_reply(&packet, sent, now()))
}

fn parse_reply(packet: &[u8; 48], sent: u64, received: u64) -> Option<Sample> {
    let stamp = |at: usize| Some(u64::from_be_bytes(packet.get(at..at + 8)?.try_into().ok()?));
    let (leap, stratum) = (packet[0] >> 6, packet[1]);
    // Differences stay correct after 2036, when NTP seconds wrap around.
    let difference = |local: u64, remote: u64| local.wrapping_sub(remote).cast_signed() as f64 / NTP_TICKS_PER_SECOND;
    // The true offset is between these two. The one nearest zero is used, because a busy host may read the reply late.
    let ahead = difference(sent, stamp(32)?).max(0.0).min(difference(received, stamp(40)?));
    (leap != 3 && stratum != 0 && stamp(24)? == sent).then_some(Sample { stratum, ahead })
}

fn now() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    ((since.as_secs() + NTP_TO_UNIX_SECONDS) << 32) | ((u64::from(since.subsec_nanos()) << 32) / 1_000_000_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_offset_is_reported_while_chrony_is_unsynchronised() {
        let code = |ahead| assess_samples(Ok(None), vec![Sample { stratum: 10, ahead }]).note.unwrap().code;
        assert_eq!([code(3e7), code(0.1)], ["time-ahead", "time-no-source"]);
    }

    /// A server that is `offset` seconds ahead, and replies to one request.
    fn server(offset: i64, leap: u8) -> SocketAddr {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        let address = socket.local_addr().unwrap();
        std::thread::spawn(move || {
            let mut packet = [0; 48];
            let (_, client) = socket.recv_from(&mut packet).unwrap();
            let time = now().wrapping_add_signed(offset << 32).to_be_bytes();
            packet.copy_within(40..48, 24);
            packet[..2].copy_from_slice(&[leap << 6 | 0x24, 10]);
            packet[32..].copy_from_slice(&[time, time].concat());
            socket.send_to(&packet, client).unwrap();
        });
        address
    }

    fn note_code(own: SocketAddr, sources: &[SocketAddr]) -> String {
        probe_offset(own, sources).note.map(|note| note.code).unwrap_or_default()
    }

    #[test]
    fn a_delayed_ntp_reply_is_not_reported_as_an_offset() {
        let (sent, mut packet) = (now(), [0x24; 48]);
        packet[24..].copy_from_slice(&[sent.to_be_bytes(); 3].concat());
        assert_eq!(parse_reply(&packet, sent, sent + (5 << 32)).map(|sample| sample.ahead), Some(0.0));
    }

    #[test]
    fn the_majority_of_responding_ntp_servers_determines_the_offset() {
        const YEAR: i64 = 365 * 86_400;
        let closed = UdpSocket::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        assert_eq!(note_code(server(0, 0), &[server(0, 0), server(YEAR, 0)]), "", "that one is wrong");
        assert_eq!(note_code(server(0, 0), &[server(YEAR, 0), server(YEAR, 0)]), "time-behind");
        assert_eq!(note_code(server(-20 * YEAR, 0), &[closed]), "time-ahead");
        assert_eq!(note_code(server(20 * YEAR, 0), &[]), "time-behind", "beyond 2036");
        assert_eq!(note_code(server(0, 0), &[closed, server(YEAR, 3)]), "", "the others have no time");
        assert_eq!(note_code(server(0, 3), &[]), "time-no-source");
        assert_eq!(note_code(closed, &[]), "time-silent");
    }
}
