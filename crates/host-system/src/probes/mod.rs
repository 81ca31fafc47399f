//! Probes of the operating system.

pub mod clock;
pub mod expiry;
pub mod holds;
pub mod names;
pub mod prints;
pub mod unit;

pub use holds::has_address;
