//! Tests that need hosts with their own kernel.

mod installers;
pub mod lvs;
mod power;
mod rancher;
