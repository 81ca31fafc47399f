//! `quorate service`: what a service's unit runs around its server.

use std::process::ExitCode;
use std::time::Duration;

use clap::Subcommand;
use host::service::hooks;

use crate::exit;
use crate::failure::Failure;

#[derive(Debug, Subcommand)]
pub enum Hook {
    #[command(hide = true)]
    Starting { name: String },
    #[command(hide = true)]
    Started { name: String },
    #[command(hide = true)]
    Stopping { name: String, seconds: u64, ports: Vec<u16> },
}

pub fn run(hook: &Hook) -> Result<ExitCode, Failure> {
    let done = match hook {
        Hook::Starting { name } => hooks::starting(name),
        Hook::Started { name } => hooks::started(name),
        Hook::Stopping { name, seconds, ports } => hooks::stopping(name, ports, Duration::from_secs(*seconds)),
    };
    done.map(|()| ExitCode::SUCCESS).map_err(|error| Failure::note(exit::FAILED, error.note()))
}
