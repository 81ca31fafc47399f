//! Replaces the `linux` module on other systems. Visible commands fail, and the hidden host commands do not exist.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{Args, Subcommand};
use messages::Texts;
use ops::Failure;
use wire::Note;

use crate::args::EnginesBuildArgs;

pub type Release = String;
pub type HostCommand = NoCommand;
pub type BackupHook = NoCommand;
pub type BootstrapHook = NoCommand;
pub type ServiceHook = NoCommand;
pub type StorageHook = NoCommand;

#[derive(Clone, Copy, Debug, Subcommand)]
pub enum NoCommand {}

// Accepts any arguments, so that the refusal is shown instead of a usage error.
#[derive(Debug, Args)]
pub struct LabArgs {
    #[arg(hide = true, trailing_var_arg = true, allow_hyphen_values = true)]
    _arguments: Vec<OsString>,
}

fn refusal(command: &str) -> Failure {
    Failure::input(Note::new("needs-linux").with("command", command))
}

pub fn run_lab(_: LabArgs, _: &Texts) -> Result<ExitCode, Failure> {
    Err(refusal("lab"))
}

pub fn open_lab(_: &str) -> Result<Box<dyn drill::Lab>, Failure> {
    Err(refusal("drill --lab"))
}

pub fn build_engines(_: &EnginesBuildArgs, _: &Texts) -> Result<(), Failure> {
    Err(refusal("engines build"))
}

pub fn try_run_verdict(_: &[OsString]) -> Option<ExitCode> {
    None
}

pub fn serve_helper(_: &[OsString]) -> Option<ExitCode> {
    None
}

pub fn run_on_host(command: HostCommand) -> Result<ExitCode, Failure> {
    match command {}
}

pub fn run_backup_hook(hook: &BackupHook) -> ExitCode {
    match *hook {}
}

pub fn run_bootstrap_hook(hook: &BootstrapHook) -> Result<ExitCode, Failure> {
    match *hook {}
}

pub fn run_service_hook(hook: &ServiceHook) -> Result<ExitCode, Failure> {
    match *hook {}
}

pub fn run_storage_hook(hook: &StorageHook) -> Result<(), Failure> {
    match *hook {}
}
