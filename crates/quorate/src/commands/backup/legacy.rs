//! The earlier spellings of the backup commands. They are hidden from the help, and keep their meaning.

use clap::{Args, Subcommand};

use super::{Action, Create, List, Restore, Verify, db, etcd, files};

/// Subcommands of `quorate db`.
#[derive(Debug, Subcommand)]
pub enum Db {
    /// Same as `backup create db`, or with --list as `backup list db`
    #[command(hide = true)]
    Backup(DbBackupArgs),
    /// Same as `backup restore db`, or without --schema and --table as `backup verify db`
    #[command(hide = true)]
    Restore(db::RestoreArgs),
}

#[derive(Debug, Args)]
pub struct DbBackupArgs {
    #[command(flatten)]
    create: db::CreateArgs,
    /// List the existing backups
    #[arg(long, conflicts_with = "no_verify")]
    list: bool,
}

impl From<Db> for Action {
    fn from(command: Db) -> Self {
        match command {
            Db::Backup(args) if args.list => Self::List(List::Db(args.create.target)),
            Db::Backup(args) => Self::Create(Create::Db(args.create)),
            Db::Restore(args) if args.schema.is_empty() && args.table.is_empty() => {
                Self::Verify(Verify::Db(args.scratch))
            }
            Db::Restore(args) => Self::Restore(Restore::Db(args)),
        }
    }
}

/// Subcommands of `quorate storage`.
#[derive(Debug, Subcommand)]
pub enum Storage {
    /// Same as `backup create files`, or with --list as `backup list files`
    Backup(StorageBackupArgs),
    /// Same as `backup restore files --yes`
    Restore(files::RestoreArgs),
}

#[derive(Debug, Args)]
pub struct StorageBackupArgs {
    #[command(flatten)]
    create: files::CreateArgs,
    /// List the existing backups
    #[arg(long)]
    list: bool,
}

impl From<Storage> for Action {
    fn from(command: Storage) -> Self {
        match command {
            Storage::Backup(args) if args.list => Self::List(List::Files(args.create.target)),
            Storage::Backup(args) => Self::Create(Create::Files(args.create)),
            Storage::Restore(mut args) => {
                args.yes = true;
                Self::Restore(Restore::Files(args))
            }
        }
    }
}

/// Subcommands of `quorate snapshot`.
#[derive(Debug, Subcommand)]
pub enum Snapshot {
    /// Same as `backup list etcd`
    #[command(hide = true)]
    List(etcd::ListArgs),
    /// Same as `backup create etcd`
    #[command(hide = true)]
    Take(etcd::CreateArgs),
}

impl From<Snapshot> for Action {
    fn from(command: Snapshot) -> Self {
        match command {
            Snapshot::List(args) => Self::List(List::Etcd(args)),
            Snapshot::Take(args) => Self::Create(Create::Etcd(args)),
        }
    }
}
