//! Builds engine images and bundles. This needs Debian's tools, unlike reading them with `engine-image` and `bundle`.
#![allow(clippy::disallowed_methods)] // Packages are fetched and unpacked by system programs.

pub mod bundles;
pub mod engines;
