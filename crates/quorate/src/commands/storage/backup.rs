//! `quorate storage backup` and `restore`: backups of the shared storage on the cluster's backup target.

use std::path::PathBuf;

use clap::Args;
use messages::Texts;
use ops::Failure;
use ops::backup::files::{self, RestoreOptions, Restored};
use wire::backup::MISSED_PATHS_FILE;

use crate::args::FileArgs;
use crate::render::{self, GOOD, WARN};
use crate::terminal::{self, View};

#[derive(Debug, Args)]
pub struct BackupArgs {
    #[command(flatten)]
    file: FileArgs,
    /// List the existing backups
    #[arg(long)]
    list: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// Backup name from `storage backup --list`, or `latest`
    #[arg(value_name = "BACKUP")]
    backup: String,
    #[command(flatten)]
    file: FileArgs,
    /// Restore only this file or directory; may be repeated
    #[arg(long, value_name = "PATH")]
    path: Vec<String>,
    /// Name of the new directory in the root of the shared storage; defaults to restored-BACKUP
    #[arg(long = "as", value_name = "NAME")]
    under: Option<String>,
    /// Backup key file, if neither the cluster nor this machine has the key
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
}

pub async fn take(args: &BackupArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    if !args.list {
        return files::take(&session, &file).await.map(drop);
    }
    let backups = files::list(&session, &file).await?;
    if args.json {
        render::json(&serde_json::json!({ "backups": backups }));
    } else {
        render::backup::files(&backups, render::now_s(), texts);
    }
    Ok(())
}

pub async fn restore(args: &RestoreArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = terminal::open(&args.file, View::default(), texts)?;
    let (backup, paths) = (args.backup.clone(), args.path.clone());
    let options = RestoreOptions { backup, paths, directory: args.under.clone(), key_file: args.key.clone() };
    let Restored { backup, host, path, missed } = files::restore(&session, &file, &options).await?;
    let arguments = [("backup", backup), ("path", path.display().to_string()), ("host", host.to_string())];
    println!("{GOOD}✔{GOOD:#} {}", texts.get("files-restored", &arguments));
    if missed > 0 {
        let arguments = [("count", missed.to_string()), ("list", path.join(MISSED_PATHS_FILE).display().to_string())];
        eprintln!("{WARN}{}{WARN:#}", texts.get("files-restored-missed", &arguments));
    }
    Ok(())
}
