//! The web console without hosts, through its HTTP API.

#![allow(clippy::disallowed_methods, clippy::unwrap_used, clippy::panic)]

mod design;
mod openapi;
mod run_client;
mod runs;
mod security;
mod support;
mod what_if;
