//! Operations on the hosts that are not steps of a plan, one module per subject.
//!
//! They neither prompt the operator nor decide the order of a workflow. The module of the same name in `ops` does that.

pub mod backup;
pub mod database;
pub mod destroy;
pub mod maintenance;
pub mod pause;
pub mod platform;
pub mod readdress_rename;
pub mod registry;
pub mod removal;
pub mod service;
pub mod snapshot;
