//! The operator workflows, independent of any front end.
//!
//! A workflow is an async function that takes a [`Session`], a [`ClusterFile`] and plain options, and returns a
//! serializable result. It checks everything that it can, has the [`Frontend`] confirm a [`Preview`], and then runs a
//! sequence of named [`Phase`]s, which report their progress as [`Event`]s. Safety steps, such as the backup before an
//! upgrade, are phases of the workflow, so no front end can omit them by accident.
//!
//! This crate never prints, prompts, handles signals or builds a runtime. It needs a multi-threaded Tokio runtime.
//! To stop a workflow, cancel the token given to [`Session::new`] and keep awaiting it: it ends at the next safe point,
//! and its failure explains how to resume. Workflows without phases, such as a switchover or entering maintenance,
//! cannot be cancelled once started. Dropping a future is like killing the CLI: the hosts finish their steps and
//! release the lock.

mod action;
pub mod apply;
pub mod backup;
mod cluster_file;
pub mod config;
mod connect;
pub mod database;
pub mod destroy;
pub mod drill;
pub mod engines;
mod failure;
pub mod files;
mod frontend;
pub mod handover;
pub mod history;
pub mod import;
mod inputs;
pub mod kubeconfig;
mod lock;
pub mod logs;
pub mod maintenance;
pub mod node;
pub mod plan;
pub mod platform;
mod pod_network;
pub mod preflight;
mod preview;
pub mod reboot;
pub mod registry;
pub mod rotation;
pub mod run;
mod run_options;
pub mod secrets;
pub mod service;
mod session;
mod settings;
pub mod snapshot;
pub mod sources;
pub mod status;
pub mod support;
pub mod upgrade;
pub mod watch;

pub use action::Action;
pub use cluster_file::{ClusterFile, comma_separated};
pub use connect::RequiredHosts;
pub use failure::{Failure, InvalidFile, Kind, Reason};
pub use frontend::{Answer, Event, Frontend, Phase, SecretOrigin, SecretPrompt};
pub use preview::{Level, Message, Preview, Question, Section, Tolerance};
pub use runner::connection::changes::ChangeTracker;
pub use runner::observe::facts::now_ms;
pub use session::{IfLocked, Session};
pub use settings::{Settings, UnknownHostKeys};
