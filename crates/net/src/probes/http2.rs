//! A minimal HTTP/2 client (RFC 9113) for health checks: a ping, and one call of the gRPC health service.
//!
//! Response headers are skipped, so no HPACK decoder is needed: a successful call has a message, and a failed one has
//! none.

use std::io;

use super::session::Stream;

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
/// The default of `SETTINGS_MAX_FRAME_SIZE`. The start of an HTTP/1 response reads as a larger length.
const MAX_FRAME: usize = 16_384;

const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const GOAWAY: u8 = 7;

const ACK: u8 = 1;
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;
const PADDED: u8 = 8;

struct Frame {
    kind: u8,
    flags: u8,
    payload: Vec<u8>,
}

fn encode(kind: u8, flags: u8, stream: u8, payload: &[u8]) -> Vec<u8> {
    [&(payload.len() as u32).to_be_bytes()[1..], &[kind, flags, 0, 0, 0, stream], payload].concat()
}

fn read(stream: &mut dyn Stream) -> io::Result<Frame> {
    let mut head = [0; 9];
    stream.read_exact(&mut head)?;
    let length = u32::from_be_bytes([0, head[0], head[1], head[2]]) as usize;
    if length > MAX_FRAME {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let mut payload = vec![0; length];
    stream.read_exact(&mut payload)?;
    Ok(Frame { kind: head[3], flags: head[4], payload })
}

/// Opens the connection, sends `request`, and passes frames to `handle` until that has a result.
fn exchange<T>(stream: &mut dyn Stream, request: &[u8], mut handle: impl FnMut(Frame) -> Option<T>) -> io::Result<T> {
    stream.write_all(&[PREFACE, &encode(SETTINGS, 0, 0, &[])].concat())?;
    if read(stream)?.kind != SETTINGS {
        return Err(io::ErrorKind::InvalidData.into());
    }
    stream.write_all(&[&encode(SETTINGS, ACK, 0, &[]), request].concat())?;
    loop {
        let frame = read(stream)?;
        if frame.kind == GOAWAY {
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        if let Some(result) = handle(frame) {
            let _ = stream.write_all(&encode(GOAWAY, 0, 0, &[0; 8]));
            return Ok(result);
        }
    }
}

pub(super) fn ping(stream: &mut dyn Stream) -> io::Result<()> {
    exchange(stream, &encode(PING, 0, 0, &[0; 8]), |frame| (frame.kind == PING && frame.flags & ACK != 0).then_some(()))
}

/// The serving status of `service`, or `None` if the call has failed.
pub(super) fn health(stream: &mut dyn Stream, tls: bool, authority: &str, service: &str) -> io::Result<Option<u8>> {
    let mut headers = Vec::new();
    for (name, value) in [
        (":method", "POST"),
        (":scheme", if tls { "https" } else { "http" }),
        (":path", "/grpc.health.v1.Health/Check"),
        (":authority", authority),
        ("content-type", "application/grpc"),
        ("te", "trailers"),
        ("user-agent", "quorate"),
    ] {
        // A literal field that is not indexed (RFC 7541, section 6.2.2).
        headers.push(0);
        for text in [name, value] {
            headers.push(text.len().min(127) as u8);
            headers.extend(text.len().checked_sub(127).map(varint).unwrap_or_default());
            headers.extend(text.bytes());
        }
    }
    // An uncompressed `HealthCheckRequest`, whose first field is the name.
    let message = [&[0x0a][..], &varint(service.len()), service.as_bytes()].concat();
    let body = [&[0][..], &(message.len() as u32).to_be_bytes(), &message].concat();
    let request = [encode(HEADERS, END_HEADERS, 1, &headers), encode(DATA, END_STREAM, 1, &body)].concat();
    let mut response = Vec::new();
    exchange(stream, &request, |Frame { kind, flags, payload }| {
        if kind == DATA && response.len() < MAX_FRAME {
            // The first byte of a padded frame is the length of the padding at its end.
            response.extend(payload.iter().skip(usize::from(flags & PADDED != 0)));
            let padding = payload.first().filter(|_| flags & PADDED != 0).map_or(0, |bytes| usize::from(*bytes));
            response.truncate(response.len().saturating_sub(padding));
        }
        let ended = kind == RST_STREAM || (matches!(kind, DATA | HEADERS) && flags & END_STREAM != 0);
        ended.then_some(match response[..] {
            [0, _, _, _, _, 0x08, status, ..] => Some(status),
            // Protocol Buffers omit the default, `UNKNOWN`.
            [0, 0, 0, 0, 0] => Some(0),
            _ => None,
        })
    })
}

/// Seven bits per byte, lowest first, as in HPACK and Protocol Buffers.
fn varint(mut number: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    while number >= 0x80 {
        bytes.push(number as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
    bytes
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, Read, Write};

    use super::*;

    /// A server that has sent these bytes.
    struct Recorded(Cursor<Vec<u8>>);

    impl Read for Recorded {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            self.0.read(buffer)
        }
    }

    impl Write for Recorded {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    #[test]
    fn the_status_is_read_from_the_message_however_it_is_framed() {
        let data = |flags, payload: &[u8]| encode(DATA, flags, 1, payload);
        let trailers = encode(HEADERS, END_HEADERS | END_STREAM, 1, &[]);
        for (frames, expected) in [
            (vec![data(0, &[0, 0, 0, 0, 2, 8, 1])], Ok(Some(1))),
            (vec![data(0, &[0, 0, 0, 0, 2, 8, 2])], Ok(Some(2))),
            (vec![data(PADDED, &[2, 0, 0, 0, 0, 0]), data(0, &[0, 2, 8, 1])], Ok(Some(1))),
            (vec![data(0, &[0; 5])], Ok(Some(0))),
            (vec![], Ok(None)),
            (vec![data(0, b"404 page not found")], Ok(None)),
            (vec![encode(GOAWAY, 0, 0, &[0; 8])], Err(io::ErrorKind::ConnectionAborted)),
        ] {
            let bytes = [encode(SETTINGS, 0, 0, &[]), frames.concat(), trailers.clone()].concat();
            let status = health(&mut Recorded(Cursor::new(bytes)), false, "web.test", "");
            assert_eq!(status.map_err(|error| error.kind()), expected, "{frames:?}");
        }
        assert_eq!([varint(0), varint(127), varint(255)], [vec![0], vec![127], vec![0xff, 1]]);
    }
}
