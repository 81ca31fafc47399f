//! Selects the engine images of a run, and transfers them to the hosts.

pub(crate) mod copy;
pub mod engines;
pub(crate) mod selection;
pub(crate) mod upload;
