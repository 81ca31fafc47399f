//! One run of a plan, from the admission checks to the final probes.

pub(crate) mod admission;
pub mod apply;
pub(crate) mod commit;
pub mod context;
pub mod forecast;
pub(crate) mod options;
pub(crate) mod passes;
mod recorders;
pub(crate) mod settle;
pub mod steps;
pub(crate) mod uploads;
pub mod validate;
pub(crate) mod vip_transition;
