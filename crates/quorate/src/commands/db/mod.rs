//! `quorate db`: everything that is done to the database by hand. One file per subcommand.

pub mod backup;
mod lead;
mod orders;
mod restore;
mod status;
mod verify;

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::Duration;

use clap::{Args, Subcommand};
use messages::Texts;
use model::{DatabaseMode, HostName};
use runner::Fleet;
use ssh::Limits;
use wire::Note;
use wire::database::replication::{Ask, Status};

use crate::args::FileArgs;
use crate::context::Context;
use crate::failure::Failure;
use crate::{exit, running};

/// A dead host must not keep the others waiting.
const LIMITS: Limits = Limits {
    connect: Duration::from_millis(1500),
    exchange: super::status::LIMITS.exchange,
    login: Duration::from_millis(2000),
    start: Duration::from_secs(5),
    keepalive: Duration::from_secs(5),
    keepalive_max: 2,
};

#[derive(Debug, Args)]
pub struct DbArgs {
    #[command(subcommand)]
    pub action: DbAction,
}

#[derive(Debug, Subcommand)]
pub enum DbAction {
    /// Show the primary, the synchronous replica, and the impact of each host's failure
    Status(status::DbStatusArgs),
    /// Change the primary without data loss; clients must reconnect
    Switchover(orders::SwitchoverArgs),
    /// Promote a host that may be missing acknowledged writes; requires --force
    Failover(orders::FailoverArgs),
    /// Reinitialize a replica with a copy of the primary's data
    Reinit(orders::ReinitArgs),
    /// Compare the tables of all replicas or Galera members
    Verify(status::DbStatusArgs),
    /// Create a backup and verify it with a test restore, or list backups
    Backup(backup::BackupArgs),
    /// Restore a backup or a point in time into a scratch instance, and optionally load schemas or tables from it
    Restore(restore::RestoreArgs),
}

pub fn run(args: DbArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match args.action {
        DbAction::Status(args) => status::run(&args, texts),
        DbAction::Switchover(args) => orders::switchover(&args, texts),
        DbAction::Failover(args) => orders::failover(&args, texts),
        DbAction::Reinit(args) => orders::reinit(&args, texts),
        DbAction::Verify(args) => verify::run(&args, texts),
        DbAction::Backup(args) => backup::run(&args, texts),
        DbAction::Restore(args) => restore::run(&args, texts),
    }
}

/// A cluster with a replicated database, connected to.
struct Connected {
    context: Context,
    runtime: tokio::runtime::Runtime,
    fleet: Fleet,
}

impl Connected {
    fn to(file: &FileArgs, texts: &Texts) -> Result<Self, Failure> {
        let connected = Self::in_any_mode(file, texts)?;
        if !matches!(connected.mode(), Some(DatabaseMode::Replication(_))) {
            return Err(Failure::note(exit::USAGE, Note::new("db-not-replicated")));
        }
        Ok(connected)
    }

    fn in_any_mode(file: &FileArgs, texts: &Texts) -> Result<Self, Failure> {
        let file_context = Context::load(&file.file, texts)?;
        let (context, runtime, fleet) = running::connect(file_context, file, LIMITS, texts)?;
        Ok(Self { context, runtime, fleet })
    }

    fn mode(&self) -> Option<&DatabaseMode> {
        self.context.cluster.database.as_ref().map(|d| &d.mode)
    }

    fn statuses(&self) -> (BTreeMap<HostName, Status>, BTreeMap<HostName, Note>) {
        self.runtime.block_on(runner::database::statuses(&self.context.cluster, &self.fleet))
    }

    fn order(&self, host: &HostName, ask: Ask) -> Result<(), Failure> {
        let ordered = self.runtime.block_on(runner::database::order(&self.fleet, host, ask));
        ordered.map_err(|note| Failure::note(exit::FAILED, note))
    }
}
