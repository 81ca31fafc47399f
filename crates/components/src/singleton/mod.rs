//! Singleton services, which run on one host at a time: the lease holder, and the fence at each brick.

pub(crate) mod config;
pub(crate) mod fence;
pub(crate) mod lease_controller;
