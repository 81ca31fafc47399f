//! The helper ([`helper::serve`]), which dispatches resources, probes and queries to the responsible `host-*` crate,
//! and the operations that span those crates: reverting a step, uninstalling, fault injection and the watchdog.

pub mod delegated;
mod facts;
pub mod faults;
pub mod helper;
mod last_start;
mod logs;
mod maintenance;
mod pause;
pub mod probes;
mod queries;
mod resources;
mod revert;
mod rollback;
mod uninstall;
mod units;
mod updates_in_progress;
mod validation;
pub mod watchdog;
