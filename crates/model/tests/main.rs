//! The integration tests, as one executable, because each executable compiles and links the shared code again.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "helpers of tests")]

mod fuzz;
mod messages;
mod presets;
mod refused;
mod schema;
