//! Digests of what passes by. By ring, which has vector code for processors without SHA instructions.

use std::io::{self, Read};

use ring::digest::{Context, SHA256};
use wire::registry::Digest;

/// What is read at once; it stays in the processor's cache until it is passed on.
const PIECE: usize = 256 << 10;

pub fn of(bytes: &[u8]) -> Digest {
    let mut hash = Context::new(&SHA256);
    hash.update(bytes);
    finish(hash)
}

fn finish(hash: Context) -> Digest {
    let mut bytes = [0; 32];
    bytes.copy_from_slice(hash.finish().as_ref());
    Digest::new(bytes)
}

/// The digest and the size of all that there is to read; `each` gets every piece.
///
/// # Errors
/// Those of the reader and of `each`.
pub fn through(from: &mut dyn Read, each: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<(Digest, u64)> {
    let (mut hash, mut size, mut buffer) = (Context::new(&SHA256), 0, vec![0; PIECE]);
    loop {
        match from.read(&mut buffer) {
            Ok(0) => return Ok((finish(hash), size)),
            Ok(count) => {
                hash.update(&buffer[..count]);
                each(&buffer[..count])?;
                size += count as u64;
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}

/// The same where the pieces are not needed.
///
/// # Errors
/// Those of the reader.
pub fn all(from: &mut dyn Read) -> io::Result<(Digest, u64)> {
    through(from, &mut |_| Ok(()))
}
