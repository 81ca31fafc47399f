//! Probes of the operating system.

pub mod address;
pub mod clock;
pub mod command_output;
pub mod expiry;
pub mod hosts_file;
pub mod unit;

pub use address::has_address;
