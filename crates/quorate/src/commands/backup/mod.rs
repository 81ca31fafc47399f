//! `quorate backup`: the same four operations for the database, the shared files and etcd.

mod db;
mod etcd;
mod files;
pub mod legacy;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{ArgGroup, Args, Subcommand};
use messages::Texts;
use ops::{ClusterFile, Failure, Session};

use crate::args::FileArgs;
use crate::linux;
use crate::terminal::{self, View, block_on};

pub const EXAMPLES: &str = "Examples:
  # Back up the database now
  quorate backup create db
  # Check that the latest etcd snapshot is usable
  quorate backup verify etcd latest
  # Recover a schema to a point in time, under a new name
  quorate backup restore db latest --until '2026-11-20 14:05:00' --schema shop --as shop_old";

#[derive(Debug, Subcommand)]
pub enum Action {
    /// Create a backup now
    #[command(subcommand)]
    Create(Create),
    /// List the stored backups
    #[command(subcommand)]
    List(List),
    /// Check that a backup is usable, without changing live data
    #[command(subcommand)]
    Verify(Verify),
    /// Restore a backup into the cluster, after showing what it replaces
    #[command(subcommand)]
    Restore(Restore),
    #[command(flatten)]
    Hook(linux::BackupHook),
}

#[derive(Debug, Subcommand)]
pub enum Create {
    /// Back up the database, and verify the backup with a test restore
    Db(db::CreateArgs),
    /// Back up the shared storage, and verify the backup
    Files(files::CreateArgs),
    /// Store a snapshot of each etcd cluster with the backups
    Etcd(etcd::CreateArgs),
}

#[derive(Debug, Subcommand)]
pub enum List {
    /// List the database backups, with age, size and recovery window
    Db(Target),
    /// List the backups of the shared storage
    Files(Target),
    /// List the etcd snapshots
    Etcd(etcd::ListArgs),
}

#[derive(Debug, Subcommand)]
pub enum Verify {
    /// Restore a backup or a point in time into a scratch instance, and check its tables
    Db(db::VerifyArgs),
    /// Decrypt a backup of the shared storage, and read every file in it
    Files(Source),
    /// Download and decrypt a snapshot, and verify its checksum
    Etcd(etcd::VerifyArgs),
}

#[derive(Debug, Subcommand)]
pub enum Restore {
    /// Load schemas or tables from a backup or a point in time into the live database
    #[command(group = ArgGroup::new("selection").args(["schema", "table"]).required(true))]
    Db(db::RestoreArgs),
    /// Restore files into a new directory on the shared storage
    Files(files::RestoreArgs),
    /// Restore all etcd members from a snapshot; database contents are not affected
    Etcd(etcd::RestoreArgs),
}

/// The options of every backup command.
#[derive(Debug, Args)]
pub struct Target {
    #[command(flatten)]
    file: FileArgs,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Target {
    fn open(&self, yes: bool, texts: &Texts) -> Result<(Session, ClusterFile), Failure> {
        terminal::open(&self.file, View { yes, ..View::json(self.json) }, texts)
    }
}

/// The options of the commands that read one backup.
#[derive(Debug, Args)]
pub struct Source {
    /// A name from `quorate backup list`, or `latest`
    #[arg(value_name = "BACKUP")]
    backup: String,
    /// Backup key file, if neither the cluster nor this machine has the key
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    #[command(flatten)]
    target: Target,
}

pub fn run(action: Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::Create(Create::Db(args)) => block_on(db::create(&args, texts))?,
        Action::Create(Create::Files(args)) => block_on(files::create(&args, texts))?,
        Action::Create(Create::Etcd(args)) => block_on(etcd::create(&args, texts))?,
        Action::List(List::Db(args)) => block_on(db::list(&args, texts))?,
        Action::List(List::Files(args)) => block_on(files::list(&args, texts))?,
        Action::List(List::Etcd(args)) => block_on(etcd::list(&args, texts))?,
        Action::Verify(Verify::Db(args)) => block_on(db::verify(&args, texts))?,
        Action::Verify(Verify::Files(args)) => block_on(files::verify(&args, texts))?,
        Action::Verify(Verify::Etcd(args)) => block_on(etcd::verify(&args, texts))?,
        Action::Restore(Restore::Db(args)) => block_on(db::restore(&args, texts))?,
        Action::Restore(Restore::Files(args)) => block_on(files::restore(&args, texts))?,
        Action::Restore(Restore::Etcd(args)) => return block_on(etcd::restore(&args, texts)),
        Action::Hook(hook) => return Ok(linux::run_backup_hook(&hook)),
    }
    Ok(ExitCode::SUCCESS)
}
