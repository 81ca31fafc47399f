//! Reads and verifies bundles: archives with everything that an air-gapped site needs.
//!
//! A bundle is an OCI image layout in a tar archive, optionally split into parts. Its index is signed, and references
//! everything else by digest. Files, packages and engine images are the layers of one additional manifest. Errors are
//! [`wire::Note`]s.

pub mod archive;
mod open;
pub mod parts;

pub use open::{Bundle, Difference, MAX_ITEMS, OMITTED_ANNOTATION, Signature};

use std::path::Path;

use wire::Note;

/// The error for a bundle or recipe input that cannot be read.
pub fn read_error(path: &Path) -> impl FnOnce(std::io::Error) -> Note + use<> {
    let note = Note::new("bundle-unreadable").with("path", path.display());
    move |error| note.with("error", error)
}
