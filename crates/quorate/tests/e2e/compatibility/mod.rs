//! Interfaces and data of released versions.

pub mod earlier;
pub mod released;
