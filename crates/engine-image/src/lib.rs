//! Reads and verifies engine images. An image is one file with all third-party servers (engines), such as etcd and
//! MariaDB. The `builder` crate builds it from Debian packages, and hosts unpack it instead of installing them.
//!
//! The file is a zstd-compressed tar archive, preceded by a skippable frame with the image's description. Plain `tar`
//! can therefore read it.

mod content;
mod error;
mod file;
mod signature;

pub use content::{content_digest, content_digest_of_copy};
pub use error::Error;
pub use file::{ImageFile, append_signature_and_trailer, open, open_all, write_header};
pub use signature::Key;
