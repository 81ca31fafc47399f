//! The validated cluster, which all other crates use.
//!
//! Values of these types come from [`crate::parse`] only, so every invariant that validation promises
//! (unique names, addresses inside their networks, odd quorums, candidates that have the role) holds here.
//! Defaults that are derived from roles are already filled in.

mod cluster;
mod database;
mod host;
mod ssh;

pub use cluster::*;
pub use database::*;
pub use host::*;
pub use ssh::*;

pub use crate::endpoint::{BalancerKind, Endpoint, EndpointKind, Owner, Vip};
