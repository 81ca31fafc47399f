//! One run of a plan, from the admission checks to the final probes.

pub(crate) mod admission;
pub mod apply;
pub mod forecast;
pub(crate) mod options;
pub(crate) mod passes;
pub(crate) mod settle;
pub mod steps;
pub(crate) mod uploads;
pub mod validate;
pub(crate) mod vip_transition;
