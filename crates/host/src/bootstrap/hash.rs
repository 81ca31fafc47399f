//! Digests of what passes by.

use std::io::{self, Read};

use sha2::{Digest as _, Sha256};
use wire::bootstrap::Digest;

/// What is read at once; it stays in the processor's cache until it is passed on.
const PIECE: usize = 256 << 10;

pub fn of(bytes: &[u8]) -> Digest {
    Digest::new(Sha256::digest(bytes).into())
}

/// The digest and the size of all that there is to read; `each` gets every piece.
///
/// # Errors
/// Those of the reader and of `each`.
pub fn through(from: &mut dyn Read, each: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<(Digest, u64)> {
    let (mut hash, mut size, mut buffer) = (Sha256::new(), 0, vec![0; PIECE]);
    loop {
        match from.read(&mut buffer) {
            Ok(0) => return Ok((Digest::new(hash.finalize().into()), size)),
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
