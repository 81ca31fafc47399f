//! The views, over a source that the tests control.

#![allow(clippy::unwrap_used, clippy::panic)] // also in helpers of tests

mod agents;
mod alerts;
mod connecting;
mod freshness;
mod listen;
mod status;
mod support;
