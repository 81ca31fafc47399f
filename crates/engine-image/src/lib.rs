//! The image with all engines: built by `builder` from Debian's packages, carried in one file, unpacked on hosts that
//! install nothing.
//!
//! The file is a tar archive, compressed with zstd, behind a frame that decompressors skip: what the image says of itself.
//! So it can be looked into with `tar` alone.

mod error;
mod file;
mod signature;

pub use error::Error;
pub use file::{Carried, architecture, begin, end, open};
pub use signature::Key;
