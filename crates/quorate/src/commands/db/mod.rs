//! `quorate db`: manual database operations.

mod backup;
mod import;
mod restore;
mod roles;
mod search;
mod status;
mod verify;

use std::process::ExitCode;

use clap::{Args, Subcommand};
use messages::Texts;
use ops::Failure;

#[derive(Debug, Args)]
pub struct DbArgs {
    #[command(subcommand)]
    pub action: DbAction,
}

#[derive(Debug, Subcommand)]
pub enum DbAction {
    /// Show each server's role and position, and which host to recover Galera from
    Status(status::DbStatusArgs),
    /// Change the primary without data loss; clients must reconnect
    Switchover(roles::SwitchoverArgs),
    /// Promote a host that may be missing acknowledged writes; requires --force
    Failover(roles::FailoverArgs),
    /// Pause automatic failover, to work on a server or stop the agents
    Pause(crate::args::FileArgs),
    /// Resume automatic failover
    Resume(roles::ResumeArgs),
    /// Reinitialize a replica with a copy of the primary's data
    Reinit(roles::ReinitArgs),
    /// Compare the tables of all replicas or Galera members, and check for damage
    Verify(status::DbStatusArgs),
    /// Create a backup and verify it with a test restore, or list backups
    Backup(backup::BackupArgs),
    /// Find DROP and TRUNCATE statements in the binary logs, and the recovery target just before each
    Search(search::SearchArgs),
    /// Restore a backup or a point in time into a scratch instance, and optionally load schemas or tables from it
    Restore(restore::RestoreArgs),
    /// Import a running MySQL or MariaDB server, or a dump
    #[command(after_help = import::EXAMPLES)]
    Import(Box<import::ImportArgs>),
    /// Complete an import: stop writes on the source, catch up, verify and publish the data
    Cutover(import::CutoverArgs),
}

pub async fn run(args: DbArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        DbAction::Status(args) => status::run(&args, texts).await,
        DbAction::Switchover(args) => roles::switchover(&args, texts).await,
        DbAction::Failover(args) => roles::failover(&args, texts).await,
        DbAction::Pause(args) => roles::pause(&args, texts).await,
        DbAction::Resume(args) => roles::resume(&args, texts).await,
        DbAction::Reinit(args) => roles::reinit(&args, texts).await,
        DbAction::Verify(args) => verify::run(&args, texts).await,
        DbAction::Backup(args) => backup::run(&args, texts).await,
        DbAction::Search(args) => search::run(&args, texts).await,
        DbAction::Restore(args) => restore::run(&args, texts).await,
        DbAction::Import(args) => import::import(&args, texts).await,
        DbAction::Cutover(args) => import::cutover(&args, texts).await,
    }
}
