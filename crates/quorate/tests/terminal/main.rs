//! The binary without hosts: its output, streams and exit codes.

#![allow(clippy::disallowed_methods, clippy::unwrap_used, clippy::panic)]

#[path = "../ended/mod.rs"]
mod ended;
#[path = "../format_1/mod.rs"]
mod format_1;
#[path = "../messages/mod.rs"]
mod messages;
#[path = "../wares/mod.rs"]
mod wares;

mod bundle;
mod bundle_cluster;
mod bundle_sources;
mod compatibility;
mod completion;
mod language;
mod matching;
mod monitoring;
mod output;
mod refused;
mod run;
mod survive;
mod wrong_input;
