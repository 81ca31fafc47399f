//! Bundles: all that a site without internet needs, in one archive on the operator's machine.
//!
//! A bundle is an OCI image layout in a tar archive, perhaps cut into parts. Its index is signed, and names everything else by
//! digest. Files, packages and Quorate's engines are the layers of one more manifest. Errors are [`wire::Note`]s.

mod archive;
mod charts;
mod client;
mod collector;
mod create;
mod download;
mod files;
mod helm;
mod images;
mod kubernetes;
mod mirror;
mod open;
mod packages;
mod parts;
mod recipe;
mod reference;
mod registry;
#[cfg(test)]
mod tests;
mod writer;

use host::bootstrap::oci;

pub use create::{Order, create};
pub use open::{Bundle, Difference};
pub use recipe::Recipe;

use std::path::Path;

use wire::{Note, code};

/// Something that a recipe names, or a bundle, cannot be read.
fn unreadable(path: &Path) -> impl FnOnce(std::io::Error) -> Note + use<> {
    let note = Note::new("bundle-unreadable").with("path", path.display());
    move |error| note.with("error", error)
}

/// The bundle cannot be written: unlike the failure of one thing, that ends the work.
fn unwritable(error: std::io::Error) -> Note {
    Note::new(code::BUNDLE_UNWRITABLE).with("error", error)
}

fn ends_all(note: &Note) -> bool {
    note.code == code::BUNDLE_UNWRITABLE
}
