//! One file per subcommand.

pub mod alerts;
pub mod apply;
pub mod bootstrap;
pub mod bundle;
pub mod check;
pub mod config;
pub mod console;
pub mod db;
pub mod destroy;
pub mod drill;
pub mod engines;
pub mod exec;
pub mod export;
pub mod handover;
pub mod history;
mod hosts;
pub mod init;
pub mod kubeconfig;
pub mod lab;
mod lab_faults;
pub mod logs;
pub mod maintenance;
pub mod node;
pub mod notify;
pub mod plan;
pub mod schema;
pub mod secret;
pub mod service;
pub mod snapshot;
pub mod status;
pub mod storage;
pub mod support_bundle;
pub mod survive;
pub mod upgrade;
mod uploads;

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;

use crate::terminal;

/// `quorate lab`, with the cluster file read that it may take its hosts from.
pub fn lab_with_file(args: lab::LabArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let cluster = match args.file() {
        Some(path) => Some(terminal::load(path, texts)?.cluster),
        None => None,
    };
    lab::run(args, cluster.as_ref()).map_err(|e| Failure::failed(e.to_string()))
}
