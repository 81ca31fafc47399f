//! Backups of the shared storage.

use clap::Args;
use messages::Texts;
use ops::Failure;
use ops::backup::files::{self, RestoreOptions, Restored};
use wire::backup::MISSED_PATHS_FILE;

use super::{Source, Target};
use crate::args::NoPrompt;
use crate::render::backup::format_size;
use crate::render::{self, GOOD, WARN};

#[derive(Debug, Args)]
pub struct CreateArgs {
    #[command(flatten)]
    pub(super) target: Target,
    #[command(flatten)]
    no_prompt: NoPrompt,
}

#[derive(Debug, Args)]
pub struct RestoreArgs {
    #[command(flatten)]
    source: Source,
    /// Restore only this file or directory; may be repeated
    #[arg(long, value_name = "PATH")]
    path: Vec<String>,
    /// Name of the new directory in the root of the shared storage; defaults to restored-BACKUP
    #[arg(long = "as", value_name = "NAME")]
    under: Option<String>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    pub(super) yes: bool,
}

pub async fn create(args: &CreateArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.target.open(false, texts)?;
    render::result(&serde_json::json!({ "backups": files::take(&session, &file).await? }));
    Ok(())
}

pub async fn list(args: &Target, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.open(false, texts)?;
    let backups = files::list(&session, &file).await?;
    if args.json {
        render::json(&serde_json::json!({ "backups": backups }));
    } else {
        render::backup::files(&backups, render::now_s(), texts);
    }
    Ok(())
}

pub async fn verify(args: &Source, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.target.open(false, texts)?;
    let verified = files::verify(&session, &file, &args.backup, args.key.as_deref()).await?;
    render::result(&verified);
    let arguments =
        [("backup", verified.backup), ("entries", verified.entries.to_string()), ("size", format_size(verified.bytes))];
    println!("{GOOD}✔{GOOD:#} {}", texts.get("files-intact", &arguments));
    Ok(())
}

pub async fn restore(args: &RestoreArgs, texts: &Texts) -> Result<(), Failure> {
    let (session, file) = args.source.target.open(args.yes, texts)?;
    let (backup, paths) = (args.source.backup.clone(), args.path.clone());
    let options = RestoreOptions { backup, paths, directory: args.under.clone(), key_file: args.source.key.clone() };
    let restored = files::restore(&session, &file, &options).await?;
    render::result(&restored);
    let Restored { backup, host, path, missed } = restored;
    let arguments = [("backup", backup), ("path", path.display().to_string()), ("host", host.to_string())];
    println!("{GOOD}✔{GOOD:#} {}", texts.get("files-restored", &arguments));
    if missed > 0 {
        let arguments = [("count", missed.to_string()), ("list", path.join(MISSED_PATHS_FILE).display().to_string())];
        eprintln!("{WARN}{}{WARN:#}", texts.get("files-restored-missed", &arguments));
    }
    Ok(())
}
