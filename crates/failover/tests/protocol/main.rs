//! The shipped state machine in worlds where anything may fail: random schedules, named ones, and every one of a small
//! world; and agents that break a rule, each of which is caught.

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
