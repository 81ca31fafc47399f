//! Desired and observed in, plan out; and the checker of plans. No I/O.
//!
//! [`desired`] says what every host must look like, [`steps`] compares that with what was observed, [`check`] proves
//! what must hold of every plan, [`select`] narrows it, [`guard`] says whether a disruptive step may happen now, and
//! [`health`] puts the probes together for `status`.

pub mod check;
pub mod confirmation;
pub mod desired;
pub mod guard;
pub mod health;
pub mod instances;
mod leases;
pub mod leave;
pub mod leftovers;
pub mod login;
pub mod moving;
mod order;
pub mod outage;
pub mod owed;
pub mod pause;
mod placement;
pub mod plan;
pub mod preflight;
mod reached;
pub mod regression;
pub mod relocation;
mod remarks;
pub mod restart;
pub mod select;
pub mod slow;
pub mod steps;
pub mod tolerance;

pub use plan::{ChangeKind, Plan, PlannedChange, Stage, Step};
pub use remarks::backups_move;
