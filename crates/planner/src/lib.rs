//! Builds a plan from the desired and the observed state, and checks it. No I/O.
//!
//! [`desired`] defines each host's desired state, [`steps`] compares it with the observed state, [`check`] verifies a
//! plan's invariants, [`select`] filters its steps, [`guard`] decides whether a disruptive step may run now, and
//! [`health`] evaluates the probe results for `status`. [`serving`] refines that result for the history.

pub mod check;
pub mod confirmation;
mod degraded_coordination;
pub mod desired;
mod finding;
pub mod guard;
pub mod health;
pub mod host_removal;
mod image_requirements;
pub mod instances;
pub mod leftovers;
mod order;
pub mod outage;
pub mod pause;
pub mod pending;
mod placement;
pub mod plan;
pub mod platform_wait;
pub mod preflight;
mod reachability;
pub mod readdress;
pub mod regression;
mod remarks;
mod reports;
pub mod restart;
pub mod select;
pub mod serving;
pub mod slow_hosts;
pub mod start_stop;
pub mod steps;
pub mod tolerance;
pub mod vip_change;

pub use plan::{ChangeKind, Plan, PlannedChange, Stage, Step};
pub use remarks::backups_move;
