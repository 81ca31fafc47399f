//! `quorate snapshot`: saves etcd snapshots to local files, and restores them.

use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use ops::snapshot::{RestoreOptions, Stored};

use crate::args::SnapshotAction;
use crate::terminal::{self, View, block_on};
use crate::{exit, render};

pub fn run(action: SnapshotAction, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        SnapshotAction::Legacy(command) => super::backup::run(command.into(), texts),
        SnapshotAction::Save { to, file, backup, key, kubernetes, .. } => {
            let (session, file) = terminal::open(&file, View::default(), texts)?;
            let saved = match &backup {
                Some(name) => {
                    let stored = Stored { name, kubernetes, key_file: key.as_deref() };
                    block_on(ops::snapshot::fetch(&session, &file, stored, &to))?.1
                }
                None => block_on(ops::snapshot::save(&session, &file, kubernetes, &to))?,
            };
            render::result(&saved);
            let arguments = [("path", to.display().to_string()), ("size", (saved.bytes >> 10).to_string())];
            println!("{}", texts.get("snapshot-saved", &arguments));
            if let Some(path) = saved.authorities {
                println!("{}", texts.get("snapshot-authorities-saved", &[("path", path.display().to_string())]));
            }
            saved.warning.iter().for_each(|note| render::warning(note, texts));
            Ok(ExitCode::SUCCESS)
        }
        SnapshotAction::Restore { from, file, kubernetes, replace, yes, .. } => {
            let (session, file) = terminal::open(&file, View::yes(yes), texts)?;
            let options = RestoreOptions { snapshot: from, kubernetes, replace };
            let report = block_on(ops::snapshot::restore(&session, &file, &options))?;
            render::result(&report);
            Ok(exit::of_run(&report))
        }
    }
}
