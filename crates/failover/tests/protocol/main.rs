//! Tests of the production state machine under injected faults: random schedules, named scenarios, an exhaustive check
//! of a small model, and mutants that each break one rule.

#![allow(clippy::unwrap_used, clippy::panic)] // helpers of tests, not only the tests themselves

mod bad_data;
mod durability;
mod exhaustive;
mod failsafe;
mod guarantee;
mod hang;
mod mutants;
mod pause;
mod scenarios;
mod simulation;
mod stages;
mod takeover;
mod world;
