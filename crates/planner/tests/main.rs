//! The integration tests, as one executable, because each executable compiles and links the shared code again.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "helpers of tests")]

mod balancer;
mod bootstrap;
mod check;
mod common;
mod health;
mod keepalived;
mod kubernetes;
mod preflight;
mod properties;
mod refusals;
mod release;
mod relocation;
mod replication;
mod scale_out;
mod simulation;
mod steps;
mod stopped_services;
mod tolerance;
mod traffic;
