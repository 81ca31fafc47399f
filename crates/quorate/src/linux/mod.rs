//! The commands that need Linux: the lab, `engines build`, and everything that runs on hosts.
//!
//! No other module may use the Linux-only crates. On other systems, `unavailable.rs` replaces this module.

mod daemons;
mod engines;
mod hooks;
mod lab;
mod lab_faults;
mod lab_inject;
mod lab_networks;

use std::ffi::OsString;
use std::process::ExitCode;

pub use ::lab::Release;
use messages::Texts;
use ops::Failure;

pub use self::daemons::{HostCommand, run_on_host};
pub use self::engines::build_engines;
pub use self::hooks::{
    BackupHook, BootstrapHook, ServiceHook, StorageHook, run_backup_hook, run_bootstrap_hook, run_service_hook,
    run_storage_hook,
};
pub use self::lab::LabArgs;
use crate::terminal;

/// Runs `quorate verdict NAME`, keepalived's health check, without clap. `None` for any other command line.
pub fn try_run_verdict(args: &[OsString]) -> Option<ExitCode> {
    let [_, command, name] = args else { return None };
    (command == "verdict").then(|| agent::query_verdict(&name.to_string_lossy()))
}

/// Runs `quorate helper` without clap, because every command starts it on every host. `None` for any other command
/// line.
pub fn serve_helper(args: &[OsString]) -> Option<ExitCode> {
    matches!(args, [_, command] if command == "helper").then(host::helper::serve)
}

/// Runs `quorate lab`, after loading the cluster file if it names one.
pub fn run_lab(args: LabArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let cluster = match args.file() {
        Some(path) => Some(terminal::load(path, texts)?.cluster),
        None => None,
    };
    self::lab::run(args, cluster.as_ref()).map_err(|e| Failure::failed(e.to_string()))
}

pub fn open_lab(name: &str) -> Result<Box<dyn drill::Lab>, Failure> {
    let opened = ::lab::Lab::open(&::lab::Site::from_env(), name).map_err(|error| Failure::input(error.to_string()))?;
    Ok(Box::new(lab_faults::LocalLab(opened)))
}
