//! Reads facts and probe results from the hosts. Nothing here changes a host.

pub(crate) mod checks;
pub(crate) mod clock_skew;
pub(crate) mod endpoints;
pub mod facts;
pub mod health;
pub(crate) mod network_check;
pub mod placement;
pub(crate) mod probe_cache;
pub mod transfers;
