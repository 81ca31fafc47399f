//! `quorate snapshot`: saves and restores etcd snapshots.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::snapshot::RestoreOptions;

use crate::args::SnapshotAction;
use crate::terminal::{self, View};
use crate::{exit, render};

pub async fn run(action: SnapshotAction, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        SnapshotAction::List { file, kubernetes, json } => {
            let (session, file) = terminal::open(&file, View::json(json), texts)?;
            let snapshots = ops::snapshot::list(&session, &file, kubernetes).await?;
            if json {
                render::json(&snapshots)
            } else {
                render::backup::snapshot_table(&snapshots, render::now_s(), texts)
            }
        }
        SnapshotAction::Take { file, kubernetes } => {
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            ops::snapshot::take(&session, &file, kubernetes).await?;
        }
        SnapshotAction::Save { to, file, backup, key, kubernetes } => {
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            let saved = match backup {
                Some(name) => ops::snapshot::fetch(&session, &file, kubernetes, &name, key.as_deref(), &to).await?,
                None => ops::snapshot::save(&session, &file, kubernetes, &to).await?,
            };
            let arguments = [("path", to.display().to_string()), ("size", (saved.bytes >> 10).to_string())];
            println!("{}", texts.get("snapshot-saved", &arguments));
            if let Some(path) = saved.authorities {
                println!("{}", texts.get("snapshot-authorities-saved", &[("path", path.display().to_string())]));
            }
            saved.warning.iter().for_each(|note| render::warning(note, texts));
        }
        SnapshotAction::Restore { from, file, kubernetes, replace, yes } => {
            let (session, file) = terminal::open(&file, View::yes(yes), texts)?;
            let report =
                ops::snapshot::restore(&session, &file, &RestoreOptions { snapshot: from, kubernetes, replace })
                    .await?;
            return Ok(exit::of_run(&report));
        }
    }
    Ok(ExitCode::SUCCESS)
}
