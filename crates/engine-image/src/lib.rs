//! The image with all engines: made here from Debian's packages, carried in one file, unpacked on hosts that install
//! nothing.
//!
//! The file is a tar archive, compressed with zstd, behind a frame that decompressors skip: what the image says of itself.
//! So it can be looked into with `tar` alone.
#![allow(clippy::disallowed_methods)] // Packages are fetched and unpacked by system programs.

mod build;
mod error;
mod file;
mod signature;

pub use build::{Recipe, build};
pub use error::Error;
pub use file::{Carried, architecture, open};
pub use signature::Key;
