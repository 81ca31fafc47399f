//! SHA-256 digests. Uses ring, which has SIMD code for processors without SHA instructions.

use std::io::{self, Read};

use ring::digest::{Context, SHA256};
use wire::registry::Digest;

/// Small enough for a chunk to stay in the CPU cache until it is passed on.
const CHUNK_SIZE: usize = 256 << 10;

pub fn digest_bytes(bytes: &[u8]) -> Digest {
    let mut hash = Context::new(&SHA256);
    hash.update(bytes);
    finish(hash)
}

fn finish(hash: Context) -> Digest {
    let mut bytes = [0; 32];
    bytes.copy_from_slice(hash.finish().as_ref());
    Digest::new(bytes)
}

/// Reads to EOF, passes every chunk to `on_chunk`, and returns the digest and the size.
///
/// # Errors
/// If the reader or `on_chunk` fails.
pub fn digest_with(
    reader: &mut dyn Read,
    on_chunk: &mut dyn FnMut(&[u8]) -> io::Result<()>,
) -> io::Result<(Digest, u64)> {
    let (mut hash, mut size, mut buffer) = (Context::new(&SHA256), 0, vec![0; CHUNK_SIZE]);
    loop {
        match reader.read(&mut buffer) {
            Ok(0) => return Ok((finish(hash), size)),
            Ok(count) => {
                hash.update(&buffer[..count]);
                on_chunk(&buffer[..count])?;
                size += count as u64;
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}

/// Like [`digest_with`], but discards the data.
///
/// # Errors
/// If the reader fails.
pub fn digest_reader(reader: &mut dyn Read) -> io::Result<(Digest, u64)> {
    digest_with(reader, &mut |_| Ok(()))
}
