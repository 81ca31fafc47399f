//! The image with all engines: built by `builder` from Debian's packages, carried in one file, unpacked on hosts that
//! install nothing.
//!
//! The file is a tar archive, compressed with zstd, behind a frame that decompressors skip: what the image says of itself.
//! So it can be looked into with `tar` alone.

mod content;
mod error;
mod file;
mod signature;

pub use content::{content_digest, content_digest_of_copy};
pub use error::Error;
pub use file::{Carried, begin, end, open, open_all};
pub use signature::Key;
