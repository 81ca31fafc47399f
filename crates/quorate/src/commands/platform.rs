//! `quorate platform`: the backup sets and the administrator password of the platform that `apply` installs.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Subcommand};
use messages::Texts;
use ops::Failure;
use ops::platform::backup_sets;
use ops::platform::login::{self, Administrator};
use ops::platform::restore::{self, RestoreOptions};
use serde_json::json;

use crate::args::{FileArgs, NoPrompt};
use crate::render;
use crate::terminal::{self, View};
use crate::usage::cluster_file;

#[derive(Debug, Subcommand)]
pub enum Action {
    /// Back up the platform's database, etcd and volumes as one set, or list the sets
    Backup {
        #[command(flatten)]
        file: FileArgs,
        /// List the existing sets
        #[arg(long)]
        list: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        no_prompt: NoPrompt,
    },
    /// Return the platform to a backup set, such as the one from before an upgrade
    Restore(RestoreArgs),
    /// Show the administrator's generated password
    Password {
        #[command(flatten)]
        file: FileArgs,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

#[derive(Debug, Args)]
pub struct RestoreArgs {
    /// Set name from `platform backup --list`, or `latest`. Defaults to the set of an unfinished restore, or else the
    /// latest
    #[arg(value_name = "SET")]
    set: Option<String>,
    #[command(flatten)]
    file: FileArgs,
    /// Backup key file, if neither the cluster nor this machine has the key
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Skip the confirmation prompt
    #[arg(long, short)]
    yes: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub async fn run(action: Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::Backup { file, list, json, .. } => {
            let (session, file) = terminal::open(&file, View::json(json), texts)?;
            if !list {
                render::result(&backup_sets::take(&session, &file).await?);
            } else if json {
                render::json(&json!({ "sets": backup_sets::list(&session, &file).await? }));
            } else {
                render::backup::platform_sets(&backup_sets::list(&session, &file).await?, render::now_s(), texts);
            }
        }
        Action::Restore(mut args) => {
            // Both positional arguments are optional.
            let is_default_file = args.file.file.as_os_str() == "cluster.yaml";
            if let Some(path) = args.set.take_if(|arg| is_default_file && cluster_file::has_path_characters(arg)) {
                args.file.file = path.into();
            }
            let (session, file) = terminal::open(&args.file, View { yes: args.yes, ..View::json(args.json) }, texts)?;
            let restored =
                restore::restore(&session, &file, &RestoreOptions { set: args.set, key_file: args.key }).await?;
            if args.json {
                render::json(&restored);
            } else if let Some(database) = &restored.database {
                render::backup::restored_remarks(database, texts);
            }
        }
        Action::Password { file, json } => {
            let (session, file) = terminal::open(&file, View::json(json), texts)?;
            let Administrator { user, url, password } = login::administrator(&session, &file).await?;
            if json {
                render::json(&json!({ "user": user, "url": url, "password": password.expose() }));
            } else {
                eprintln!("{}", texts.get("platform-password", &[("user", user.to_owned()), ("url", url)]));
                println!("{}", password.expose());
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}
