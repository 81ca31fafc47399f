//! Connections to the hosts' helpers, and typed requests over them.

pub mod audit;
pub mod call;
pub mod changes;
pub mod fleet;
pub mod link;
pub mod ssh_config;
pub mod targets;
pub(crate) mod throttle;
pub(crate) mod timeouts;
