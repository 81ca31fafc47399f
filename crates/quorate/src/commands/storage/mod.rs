//! `quorate storage`: backups of the shared files.

mod backup;

use std::process::ExitCode;

use clap::Subcommand;
use messages::Texts;
use ops::Failure;

use crate::linux;
use crate::terminal::block_on;

#[derive(Debug, Subcommand)]
pub enum Action {
    /// Create and verify a shared storage backup, or list backups
    Backup(backup::BackupArgs),
    /// Restore a backup into a new directory on the shared storage
    Restore(backup::RestoreArgs),
    #[command(flatten)]
    Hook(linux::StorageHook),
}

pub fn run(action: &Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::Backup(args) => block_on(backup::take(args, texts))?,
        Action::Restore(args) => block_on(backup::restore(args, texts))?,
        Action::Hook(hook) => linux::run_storage_hook(hook)?,
    }
    Ok(ExitCode::SUCCESS)
}
