//! Builds engine images and bundles. This needs Debian's tools, unlike reading them with `engine-image` and `bundle`.
//! On systems other than Linux, only bundles without packages and Kubernetes releases can be built.
#![allow(clippy::disallowed_methods)] // Packages are fetched and unpacked by system programs.

pub mod bundles;
#[cfg(target_os = "linux")]
pub mod engines;
