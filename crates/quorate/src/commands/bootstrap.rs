//! `quorate bootstrap`: manages the bootstrap pair.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Subcommand};
use messages::Texts;
use ops::Failure;
use ops::registry::{self, PairStatus, PushOptions};

use crate::args::{FileArgs, NoPrompt};
use crate::terminal::{self, View, block_on};
use crate::{exit, render};

#[derive(Debug, Subcommand)]
pub enum Action {
    /// Show the content of both bootstrap hosts, which is active, and whether all hosts can fetch from it
    Status {
        #[command(flatten)]
        file: FileArgs,
        /// Verify the checksums of all content first
        #[arg(long)]
        verify: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Upload a bundle to both bootstrap hosts, and activate it when both copies are complete
    Push {
        #[arg(value_name = "BUNDLE")]
        bundle: PathBuf,
        #[command(flatten)]
        how: UpdateArgs,
        /// Allow a bundle older than the current one
        #[arg(long)]
        allow_older: bool,
    },
    /// Roll back the last push
    Rollback(UpdateArgs),
    /// List images uploaded by clients, including untagged ones
    Uploads {
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Switch the bootstrap endpoint to the standby
    Switch(SwitchArgs),
    /// Switch the bootstrap endpoint back to the primary
    Failback(SwitchArgs),
    #[command(flatten)]
    Hook(crate::linux::BootstrapHook),
}

#[derive(Debug, Args)]
pub struct UpdateArgs {
    #[command(flatten)]
    file: FileArgs,
    /// Update only this host; the other one stops serving until it has synced
    #[arg(long, value_name = "HOST")]
    only: Option<String>,
    /// Skip the confirmation prompt for removed images and files
    #[arg(long, short)]
    yes: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub struct SwitchArgs {
    #[command(flatten)]
    file: FileArgs,
    #[command(flatten)]
    no_prompt: NoPrompt,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub fn run(action: &Action, texts: &Texts) -> Result<ExitCode, Failure> {
    let survey = match action {
        Action::Status { file, verify, json } => return block_on(status(file, *verify, *json, texts)),
        Action::Uploads { file, json } => return block_on(super::uploads::list(file, *json, texts)),
        Action::Push { bundle, how, allow_older } => {
            let (session, file) = terminal::open(&how.file, View::yes(how.yes), texts)?;
            let options = PushOptions { bundle: bundle.clone(), only: how.only.clone(), allow_older: *allow_older };
            block_on(registry::push(&session, &file, &options))?
        }
        Action::Rollback(how) => {
            let (session, file) = terminal::open(&how.file, View::yes(how.yes), texts)?;
            block_on(registry::roll_back(&session, &file, how.only.as_deref()))?
        }
        Action::Switch(args) | Action::Failback(args) => {
            let (session, file) = terminal::open(&args.file, View::default(), texts)?;
            let survey = block_on(registry::switch(&session, &file, matches!(action, Action::Switch(_))))?;
            render::registry::show_status(&survey, texts);
            survey
        }
        Action::Hook(hook) => return crate::linux::run_bootstrap_hook(hook),
    };
    render::result(&to_json(&survey, texts));
    Ok(exit::of_registry(&survey))
}

async fn status(args: &FileArgs, verify: bool, json: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(args, View::json(json), texts)?;
    let survey = registry::status(&session, &file, verify).await?;
    if json {
        render::json(&to_json(&survey, texts));
    } else {
        render::registry::show_status(&survey, texts);
    }
    Ok(exit::of_registry(&survey))
}

fn to_json(survey: &PairStatus, texts: &Texts) -> serde_json::Value {
    let note_json = |note| render::note_json(note, texts);
    let mut document = serde_json::to_value(survey).unwrap_or_default();
    document["faults"] = survey
        .faults
        .iter()
        .map(|(hosts, note)| serde_json::json!({ "hosts": hosts, "note": note_json(note) }))
        .collect();
    document["remarks"] = survey.remarks.iter().map(note_json).collect();
    document
}
