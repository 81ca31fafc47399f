//! Bundles: all that a site without internet needs, in one archive on the operator's machine.
//!
//! A bundle is an OCI image layout in a tar archive, perhaps cut into parts. Its index is signed, and names everything else by
//! digest. Files, packages and Quorate's engines are the layers of one more manifest. Errors are [`wire::Note`]s.

pub mod archive;
mod open;
pub mod parts;

pub use open::{Bundle, Difference, LEFT_OUT, MOST_ITEMS, Signature};

use std::path::Path;

use wire::Note;

/// Something that a recipe names, or a bundle, cannot be read.
pub fn unreadable(path: &Path) -> impl FnOnce(std::io::Error) -> Note + use<> {
    let note = Note::new("bundle-unreadable").with("path", path.display());
    move |error| note.with("error", error)
}
