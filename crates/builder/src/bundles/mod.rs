//! Creates a bundle from a recipe: fetches its images, charts, files and packages, and writes and signs the archive.

mod charts;
mod client;
mod cluster;
mod collector;
mod create;
mod download;
mod files;
mod helm;
mod images;
mod kubernetes;
mod mirror;
mod order;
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
pub use order::Order;
pub use recipe::Recipe;
pub use release::{check_platform, dropped_platform};

/// The bundle cannot be written: unlike the failure of one thing, that ends the work.
fn unwritable(error: std::io::Error) -> Note {
    Note::new(code::BUNDLE_UNWRITABLE).with("error", error)
}

fn ends_all(note: &Note) -> bool {
    note.code == code::BUNDLE_UNWRITABLE
}
