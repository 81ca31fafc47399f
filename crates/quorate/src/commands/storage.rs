//! `quorate storage`: what the units of a brick and of a mount run.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Subcommand;
use host::glusterfs::{brick, healing, mount, writing};

use crate::exit;
use crate::failure::Failure;

#[derive(Debug, Subcommand)]
pub enum Work {
    #[command(hide = true)]
    BrickStarting { directory: PathBuf },
    #[command(hide = true)]
    WatchBrick,
    #[command(hide = true)]
    MountStarting { path: PathBuf },
    #[command(hide = true)]
    MountStarted,
    #[command(hide = true)]
    MountReloading,
    #[command(hide = true)]
    MountStopped,
    #[command(hide = true)]
    WatchMount,
    #[command(hide = true)]
    Wait,
}

pub fn run(work: &Work) -> Result<ExitCode, Failure> {
    let failed = |error: host::Error| Failure::note(exit::FAILED, error.note());
    match work {
        Work::BrickStarting { directory } => brick::starting(directory).map_err(failed)?,
        Work::WatchBrick => healing::watch().map_err(failed)?,
        Work::MountStarting { path } => mount::starting(path).map_err(failed)?,
        Work::MountStarted => mount::started(),
        Work::MountReloading => mount::reloading().map_err(failed)?,
        Work::MountStopped => mount::stopped(),
        Work::WatchMount => writing::watch().map_err(failed)?,
        Work::Wait => writing::wait(),
    }
    Ok(ExitCode::SUCCESS)
}
