//! The etcd snapshots that are stored with the backups. `quorate snapshot` handles local snapshot files.

use std::process::ExitCode;

use clap::Args;
use messages::Texts;
use ops::Failure;
use ops::snapshot::{self, Stored};

use super::{Source, Target};
use crate::args::NoPrompt;
use crate::exit;
use crate::render::backup::format_size;
use crate::render::{self, GOOD};

#[derive(Debug, Args)]
pub struct CreateArgs {
    #[command(flatten)]
    target: Target,
    /// Fail if the cluster has no Kubernetes; its etcd is included even without this flag
    #[arg(long)]
    kubernetes: bool,
    #[command(flatten)]
    no_prompt: NoPrompt,
}

#[derive(Debug, Args)]
pub struct ListArgs {
    #[command(flatten)]
    target: Target,
    /// Use the Kubernetes etcd instead of the cluster's coordination etcd
    #[arg(long)]
    kubernetes: bool,
}

#[derive(Debug, Args)]
pub struct VerifyArgs {
    #[command(flatten)]
    source: Source,
    /// Use the Kubernetes etcd instead of the cluster's coordination etcd
    #[arg(long)]
    kubernetes: bool,
}

impl VerifyArgs {
    fn stored(&self) -> Stored<'_> {
        Stored { name: &self.source.backup, kubernetes: self.kubernetes, key_file: self.source.key.as_deref() }
    }
}

#[derive(Debug, Args)]
pub struct RestoreArgs {
    #[command(flatten)]
    snapshot: VerifyArgs,
    /// Replace the current etcd data, which is moved aside on the hosts
    #[arg(long)]
    replace: bool,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    yes: bool,
}

pub async fn create(args: &CreateArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.target.open(false, texts)?;
    snapshot::take(&session, &file, args.kubernetes).await?;
    if args.target.json {
        let stored = snapshot::list(&session, &file, args.kubernetes).await?;
        render::json(&serde_json::json!({ "backup": stored.iter().rfind(|it| !it.of_another) }));
    }
    Ok(())
}

pub async fn list(args: &ListArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.target.open(false, texts)?;
    let snapshots = snapshot::list(&session, &file, args.kubernetes).await?;
    if args.target.json {
        render::json(&snapshots)
    } else {
        render::backup::snapshot_table(&snapshots, render::now_s(), texts)
    }
    Ok(())
}

pub async fn verify(args: &VerifyArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.source.target.open(false, texts)?;
    let verified = snapshot::verify(&session, &file, args.stored()).await?;
    render::result(&verified);
    let arguments = [("backup", verified.backup), ("size", format_size(verified.bytes))];
    println!("{GOOD}✔{GOOD:#} {}", texts.get("snapshot-intact", &arguments));
    Ok(())
}

pub async fn restore(args: &RestoreArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = args.snapshot.source.target.open(args.yes, texts)?;
    let report = snapshot::restore_stored(&session, &file, args.snapshot.stored(), args.replace).await?;
    render::result(&report);
    Ok(exit::of_run(&report))
}
