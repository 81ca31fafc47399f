//! The web console: an HTTP API and the embedded front end, whose source is in `web/`.
//!
//! It runs in two places. [`operator`] serves everything on the operator's machine, over the workflows in `ops`.
//! [`cluster`] serves the read-only views on the control hosts. Both get the views' data from a [`source::Source`].
//! This crate only presents: health, safety checks and plans are decided by the crates that the CLI uses.

pub mod api;
mod assets;
pub mod cluster;
mod connection;
mod design;
pub mod error;
pub mod events;
pub mod guard;
pub mod language;
pub mod listen;
mod logs;
pub mod operator;
mod runs;
pub mod server;
pub mod session;
pub mod source;
mod ssh_source;
mod templates;
pub mod views;
mod what_if;
pub mod workspace;
