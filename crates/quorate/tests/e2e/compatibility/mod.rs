//! Interfaces and data of released versions.

pub mod json_and_metrics;
pub mod released;
mod version_skew;
