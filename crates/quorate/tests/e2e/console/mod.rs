//! The web console on lab hosts.

mod browser;
mod cluster;
mod runs;
