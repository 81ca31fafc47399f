//! `quorate db switchover`, `db failover`, `db pause`, `db resume` and `db reinit`.

use std::process::ExitCode;

use clap::Args;
use clap_complete::engine::ArgValueCandidates;
use messages::Texts;
use ops::Failure;
use ops::database::RoleChange;
use serde_json::json;
use wire::Note;

use crate::args::complete;
use crate::args::{FileArgs, LockArgs, NoPrompt};
use crate::terminal::{self, View};
use crate::{exit, render};

#[derive(Debug, Args)]
pub struct SwitchoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// The new primary; defaults to the synchronous replica
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub to: Option<String>,
    #[command(flatten)]
    pub lock: LockArgs,
    #[command(flatten)]
    pub no_prompt: NoPrompt,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct FailoverArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Accept possible data loss; required, because safe failovers happen automatically
    #[arg(long)]
    pub force: bool,
    /// The host to promote; defaults to the most up-to-date one
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub to: Option<String>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct ReinitArgs {
    /// The replica to reinitialize
    #[arg(value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub host: String,
    #[command(flatten)]
    pub file: FileArgs,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub yes: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct PauseArgs {
    #[command(flatten)]
    pub file: FileArgs,
    #[command(flatten)]
    pub no_prompt: NoPrompt,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct ResumeArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Resume even if agents are stopped, which can interrupt clients
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub no_prompt: NoPrompt,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

pub async fn pause(args: &PauseArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::default(), texts)?;
    render::result(&json!({ "writer": ops::database::pause::pause(&session, &file).await? }));
    Ok(ExitCode::SUCCESS)
}

pub async fn resume(args: &ResumeArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::default(), texts)?;
    let missed = ops::database::pause::resume(&session, &file, args.force).await?;
    render::result(&json!({ "unreachable": missed }));
    Ok(ExitCode::from(if missed.is_empty() { exit::DONE } else { exit::DEGRADED }))
}

pub async fn switchover(args: &SwitchoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let path = &args.file.file;
    if !path.exists() && path.extension().is_none() {
        return Err(Failure::input(Note::new("db-switchover-to").with("host", path.display())));
    }
    let (session, file) = terminal::open(&args.file, View::default(), texts)?;
    let session = session.if_locked(args.lock.if_locked());
    ops::database::switchover(&session, &file, args.to.as_deref()).await.map(|change| finish(&change))
}

pub async fn failover(args: &FailoverArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    if !args.force {
        return Err(Failure::input(Note::new("db-failover-needs-force")));
    }
    let (session, file) = terminal::open(&args.file, View::yes(args.yes), texts)?;
    ops::database::force_failover(&session, &file, args.to.as_deref()).await.map(|change| finish(&change))
}

pub async fn reinit(args: &ReinitArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(&args.file, View::yes(args.yes), texts)?;
    ops::database::reinitialize(&session, &file, &args.host).await.map(|change| finish(&change))
}

fn finish(change: &RoleChange) -> ExitCode {
    render::result(&json!({ "host": change.host, "tookMs": change.took.as_millis() }));
    ExitCode::SUCCESS
}
