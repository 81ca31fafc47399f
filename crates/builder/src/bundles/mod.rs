//! Creates a bundle from a recipe: fetches its images, charts, files and packages, and writes and signs the archive.

mod charts;
mod client;
mod cluster;
mod collector;
mod create;
mod download;
mod files;
mod helm_credentials;
mod images;
mod kubernetes;
mod mirror;
mod options;
mod packages;
mod platforms;
mod recipe;
mod reference;
mod registry;
mod release;
#[cfg(test)]
mod tests;
mod upstream;
mod writer;

use wire::{Note, code};

pub use create::create;
pub use options::CreateOptions;
pub use recipe::Recipe;
pub use release::{check_platform, removed_platform_warning};

/// A failure to write the bundle. Unlike a failed item, it aborts the run.
fn write_error(error: std::io::Error) -> Note {
    Note::new(code::BUNDLE_UNWRITABLE).with("error", error)
}

fn is_fatal(note: &Note) -> bool {
    note.code == code::BUNDLE_UNWRITABLE
}
