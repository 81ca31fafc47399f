//! The web console on lab hosts.

mod browser;
pub mod cluster;
mod incidents;
mod runs;
