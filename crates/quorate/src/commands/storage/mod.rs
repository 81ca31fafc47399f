//! `quorate storage`: backups of the shared files; and, hidden, what the units of a brick and of a mount run.

mod backup;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Subcommand;
use host_storage::glusterfs::{admission, client, healing, names, program, refill, scrub};
use host_storage::{nfs, point, writing};
use messages::Texts;
use ops::Failure;

use crate::terminal::block_on;

#[derive(Debug, Subcommand)]
pub enum Work {
    /// Create and verify a shared storage backup, or list backups
    Backup(backup::BackupArgs),
    /// Restore a backup into a new directory on the shared storage
    Restore(backup::RestoreArgs),
    #[command(hide = true)]
    BrickStarting { directory: PathBuf },
    #[command(hide = true)]
    Inside {
        program: String,
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<String>,
    },
    #[command(hide = true)]
    WatchBrick,
    // Operators run these four on a storage host.
    #[command(hide = true)]
    AcceptBrick,
    #[command(hide = true)]
    RefillBrick,
    #[command(hide = true)]
    VerifyBrick,
    #[command(hide = true)]
    KeepCopy { path: PathBuf },
    #[command(hide = true)]
    MountStarting { path: PathBuf },
    #[command(hide = true)]
    MountStarted,
    #[command(hide = true)]
    MountReloading { client: i32 },
    #[command(hide = true)]
    MountStopped,
    #[command(hide = true)]
    Examine { examination: String },
    #[command(hide = true)]
    KeepExport { path: PathBuf },
    #[command(hide = true)]
    ExportTried,
    #[command(hide = true)]
    WatchMount,
    #[command(hide = true)]
    ServeExport { configuration: PathBuf, mount: PathBuf },
    #[command(hide = true)]
    ServeNfs,
    #[command(hide = true)]
    Wait,
}

pub fn run(work: &Work, texts: &Texts) -> Result<ExitCode, Failure> {
    let failed = |error: host_system::Error| Failure::failed(error.note());
    match work {
        Work::Backup(args) => block_on(backup::take(args, texts))?,
        Work::Restore(args) => block_on(backup::restore(args, texts))?,
        Work::BrickStarting { directory } => admission::check_start(directory).map_err(failed)?,
        Work::Inside { program, arguments } => match program::inside(program, arguments).map_err(failed)? {},
        Work::WatchBrick => healing::watch().map_err(failed)?,
        Work::AcceptBrick => refill::accept().map_err(failed)?,
        Work::RefillBrick => refill::request().map_err(failed)?,
        Work::VerifyBrick => scrub::verify().map_err(failed)?,
        Work::KeepCopy { path } => scrub::keep_copy(path).map_err(failed)?,
        Work::MountStarting { path } => client::starting(path).map_err(failed)?,
        Work::MountStarted => client::started(),
        Work::MountReloading { client } => names::changed(*client).map_err(failed)?,
        Work::MountStopped => point::unmount(),
        Work::Examine { examination } => println!("{}", nfs::examine::answer(examination).map_err(failed)?),
        Work::KeepExport { path } => nfs::mount::keep(path).map_err(failed)?,
        Work::ExportTried => nfs::mount::tried(),
        Work::WatchMount => writing::watch(host_service::singleton::release::abandoned).map_err(failed)?,
        Work::ServeExport { configuration, mount } => {
            host_storage::ganesha::serve(configuration, mount).map_err(failed)?
        }
        Work::ServeNfs => host_storage::ganesha::server::serve().map_err(failed)?,
        Work::Wait => writing::wait(),
    }
    Ok(ExitCode::SUCCESS)
}
