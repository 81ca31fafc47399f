//! `quorate db`: manual database operations.

mod import;
mod roles;
mod search;
mod status;
mod verify;

use std::process::ExitCode;

use clap::{Args, Subcommand};
use messages::Texts;
use ops::Failure;

use super::backup::{self, legacy};
use crate::terminal::block_on;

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
    Pause(roles::PauseArgs),
    /// Resume automatic failover
    Resume(roles::ResumeArgs),
    /// Reinitialize a replica with a copy of the primary's data
    Reinit(roles::ReinitArgs),
    /// Compare the tables of all replicas or Galera members, and check for damage
    Verify(status::DbStatusArgs),
    /// Find DROP and TRUNCATE statements in the binary logs, and the recovery target just before each
    Search(search::SearchArgs),
    /// Import a running MySQL or MariaDB server, or a dump
    #[command(after_help = import::EXAMPLES)]
    Import(Box<import::ImportArgs>),
    /// Complete an import: stop writes on the source, catch up, verify and publish the data
    Cutover(import::CutoverArgs),
    #[command(flatten)]
    Legacy(legacy::Db),
}

pub fn run(args: DbArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        DbAction::Status(args) => block_on(status::run(&args, texts)),
        DbAction::Switchover(args) => block_on(roles::switchover(&args, texts)),
        DbAction::Failover(args) => block_on(roles::failover(&args, texts)),
        DbAction::Pause(args) => block_on(roles::pause(&args, texts)),
        DbAction::Resume(args) => block_on(roles::resume(&args, texts)),
        DbAction::Reinit(args) => block_on(roles::reinit(&args, texts)),
        DbAction::Verify(args) => block_on(verify::run(&args, texts)),
        DbAction::Search(args) => block_on(search::run(&args, texts)),
        DbAction::Import(args) => block_on(import::import(&args, texts)),
        DbAction::Cutover(args) => block_on(import::cutover(&args, texts)),
        DbAction::Legacy(command) => backup::run(command.into(), texts),
    }
}
