//! Changes to a running cluster: validation, the lock, rolling restarts and interruptions.

mod absent;
mod access;
pub mod kill_walk;
mod lock;
mod refusals;
pub mod rolling;
mod ssh_config;
pub mod upgrade;
mod validate;
mod workflows;
