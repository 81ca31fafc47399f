//! `quorate db backup`: takes a backup and verifies it with a test restore, or lists the backups.

use std::process::ExitCode;

use clap::Args;
use messages::Texts;
use ops::Failure;
use ops::backup::{BackupOptions, Listing};

use crate::args::FileArgs;
use crate::render;
use crate::terminal::{self, View};

#[derive(Debug, Args)]
pub struct BackupArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// List the existing backups, with age, size and when each was verified
    #[arg(long)]
    pub list: bool,
    /// Skip the test restore; an unverified backup does not count as a recent one
    #[arg(long, conflicts_with = "list")]
    pub no_verify: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

pub async fn run(args: &BackupArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::json(args.json), texts)?;
    if !args.list {
        ops::backup::take(&session, &file, BackupOptions { no_verify: args.no_verify, etcd: false }).await?;
        return Ok(ExitCode::SUCCESS);
    }
    let Listing { backups, binlogs, snapshots, .. } = ops::backup::list(&session, &file).await?;
    if args.json {
        let hole = |(from_s, to_s)| serde_json::json!({ "fromS": from_s, "toS": to_s });
        let holes: Vec<_> = backup::unrecoverable_periods(&backups).into_iter().map(hole).collect();
        render::json(
            &serde_json::json!({ "backups": backups, "binlogs": binlogs, "holes": holes, "snapshots": snapshots }),
        );
    } else {
        render::backup::list(&backups, &binlogs, render::now_s(), texts);
        render::backup::snapshot_summary(&snapshots, render::now_s(), texts);
    }
    Ok(ExitCode::SUCCESS)
}
