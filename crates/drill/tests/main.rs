//! The integration tests, as one executable, because each executable compiles and links the shared code again.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "helpers of tests")]

mod checker;
mod common;
mod platform;
mod prediction;
mod property;
mod report;
mod trial;
mod verdict;
