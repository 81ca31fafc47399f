//! End-to-end tests of the real binary on real systemd hosts. Each test has its own lab.
//!
//! Tests inspect the hosts instead of trusting the binary's output.
#![allow(clippy::disallowed_methods, clippy::unwrap_used, clippy::expect_used, clippy::panic)]

#[path = "../bundle_fixtures/mod.rs"]
mod bundle_fixtures;
#[path = "../command_output/mod.rs"]
mod command_output;
#[path = "../format_1/mod.rs"]
mod format_1;
#[path = "../messages/mod.rs"]
mod messages;

mod support;

// One folder for each suite in suites.toml.
mod backup;
mod bootstrap;
mod changes;
mod compatibility;
mod console;
mod deploy;
mod drills;
mod emulated;
mod everyday;
mod external;
mod galera;
mod image;
mod import;
mod integrity;
mod kubernetes;
mod large;
mod lifecycle;
mod members;
mod monitoring;
mod networks;
mod operations;
mod platforms;
mod profiles;
mod replication;
mod services;
mod storage;
mod tutorials;
