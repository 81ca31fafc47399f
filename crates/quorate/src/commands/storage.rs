//! `quorate storage`, which is hidden: the hooks of the shared storage, and the earlier spellings of its backups.

use std::process::ExitCode;

use clap::Subcommand;
use messages::Texts;
use ops::Failure;

use super::backup::{self, legacy};
use crate::linux;

#[derive(Debug, Subcommand)]
pub enum Action {
    #[command(flatten)]
    Legacy(legacy::Storage),
    #[command(flatten)]
    Hook(linux::StorageHook),
}

pub fn run(action: Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::Legacy(command) => backup::run(command.into(), texts),
        Action::Hook(hook) => linux::run_storage_hook(&hook).map(|()| ExitCode::SUCCESS),
    }
}
