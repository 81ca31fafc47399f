//! Minimal ONC RPC over TCP (RFC 5531): sends and answers calls without arguments.

use std::io::{self, Read, Write};

/// Marks the last fragment of a record. All records here have a single fragment.
const LAST_FRAGMENT: u32 = 1 << 31;
/// The maximum size of a received record.
const MAX_RECORD_BYTES: u32 = 1 << 16;
/// The words after a reply's XID: `REPLY`, `MSG_ACCEPTED`, an empty verifier and `SUCCESS`.
const SUCCESS_REPLY: [u32; 5] = [1, 0, 0, 0, 0];

pub fn encode_words(words: &[u32]) -> Vec<u8> {
    words.iter().flat_map(|word| word.to_be_bytes()).collect()
}

pub fn length(bytes: &[u8]) -> u32 {
    u32::try_from(bytes.len()).unwrap_or(0)
}

/// XDR opaque data: the length, then the bytes, padded to a multiple of four.
pub fn opaque(bytes: &[u8]) -> Vec<u8> {
    let mut all = [&length(bytes).to_be_bytes(), bytes].concat();
    all.resize(all.len().next_multiple_of(4), 0);
    all
}

fn send(stream: &mut impl Write, record: &[u8]) -> io::Result<()> {
    stream.write_all(&[&(LAST_FRAGMENT | length(record)).to_be_bytes(), record].concat())
}

/// The first six words of the next record.
fn receive(stream: &mut impl Read) -> io::Result<[u32; 6]> {
    let mut mark = [0; 4];
    stream.read_exact(&mut mark)?;
    let mut record = Vec::new();
    stream.take((u32::from_be_bytes(mark) & !LAST_FRAGMENT).min(MAX_RECORD_BYTES).into()).read_to_end(&mut record)?;
    let first: Vec<u32> = record.as_chunks().0.iter().take(6).map(|word| u32::from_be_bytes(*word)).collect();
    first.try_into().map_err(|_| io::ErrorKind::InvalidData.into())
}

/// Calls a procedure of a version of a program.
pub fn call(stream: &mut (impl Read + Write), [program, version, procedure]: [u32; 3]) -> io::Result<()> {
    send(stream, &encode_words(&[1, 0, 2, program, version, procedure, 0, 0, 0, 0]))?;
    let [_, reply @ ..] = receive(stream)?;
    if reply == SUCCESS_REPLY { Ok(()) } else { Err(io::Error::other("the call was refused")) }
}

/// Answers the next call with `result(program, procedure)`.
pub fn answer(stream: &mut (impl Read + Write), result: impl Fn(u32, u32) -> Vec<u8>) -> io::Result<()> {
    let [id, _, _, program, _, procedure] = receive(stream)?;
    send(stream, &[encode_words(&[id]), encode_words(&SUCCESS_REPLY), result(program, procedure)].concat())
}

#[cfg(test)]
mod tests {
    use std::os::unix::net::UnixStream;

    use super::*;

    #[test]
    fn an_rpc_call_accepts_only_a_valid_reply() {
        let (mut client, mut server) = UnixStream::pair().unwrap();
        let serving = std::thread::spawn(move || {
            answer(&mut server, |program, procedure| encode_words(&[program, procedure])).unwrap();
            receive(&mut server).unwrap();
            server.write_all(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n").unwrap();
        });
        assert!(call(&mut client, [7, 1, 0]).is_ok() && call(&mut client, [7, 1, 0]).is_err());
        serving.join().unwrap();
        assert_eq!(opaque(b"abcde"), b"\0\0\0\x05abcde\0\0\0");
    }
}
