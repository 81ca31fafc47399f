//! The binary without hosts: its output, streams and exit codes.

#![allow(clippy::disallowed_methods, clippy::unwrap_used, clippy::panic)]

#[path = "../bundle_fixtures/mod.rs"]
mod bundle_fixtures;
#[path = "../command_output/mod.rs"]
mod command_output;
#[path = "../format_1/mod.rs"]
mod format_1;
#[path = "../messages/mod.rs"]
mod messages;

mod bundle;
mod bundle_cluster;
mod bundle_sources;
mod compatibility;
mod completion;
mod file_problems;
mod grammar;
mod language;
mod matching;
mod monitoring;
mod output;
mod run;
mod survive;
mod wrong_input;
