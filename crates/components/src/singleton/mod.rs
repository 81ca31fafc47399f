//! Singleton services, which run on one host at a time: their lease controllers, and fencing at the bricks.

pub(crate) mod config;
pub(crate) mod fence;
pub(crate) mod lease_controller;
