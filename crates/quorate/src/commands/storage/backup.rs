//! `quorate storage backup` and `restore`: the shared files, at the cluster's place for backups.

use std::path::{Component, Path, PathBuf};

use clap::Args;
use messages::Texts;
use model::Storage;
use runner::backup::{For, makers_of_files};
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, ListedFiles, MISSED};

use crate::args::FileArgs;
use crate::commands::db::backup::{Connected, odd, usage, warn_of_own_disk};
use crate::context::Context;
use crate::exit;
use crate::failure::Failure;
use crate::render::{self, GOOD, WARN};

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

fn asked_for(file: &FileArgs, texts: &Texts) -> Result<Context, Failure> {
    let context = Context::load(&file.file, texts)?;
    makers_of_files(&context.cluster).map_err(usage)?;
    Ok(context)
}

fn listed(connected: &mut Connected, request: BackupRequest, texts: &Texts) -> Result<Vec<ListedFiles>, Failure> {
    match connected.ask(For::Files, request, texts).map_err(|failure| failure.cut_off("backup-cut-off", ""))? {
        (host, BackupReply::Files { backups, own_disk }) => {
            warn_of_own_disk(own_disk, &host, texts);
            Ok(backups)
        }
        (host, _) => Err(odd(&host)),
    }
}

pub fn take(args: &BackupArgs, texts: &Texts) -> Result<(), Failure> {
    let mut connected = Connected::of(asked_for(&args.file, texts)?, &args.file, texts)?;
    let request =
        if args.list { BackupRequest::ListFiles } else { BackupRequest::TakeFiles { identity: connected.key()? } };
    let backups = listed(&mut connected, request, texts)?;
    if args.json {
        println!("{:#}", serde_json::json!({ "backups": backups }));
    } else {
        render::backup::files(&backups, render::now_s(), texts);
    }
    Ok(())
}

/// As `quorate storage backup` does it.
pub fn back_up(file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    take(&BackupArgs { file: file.clone(), list: false, json: false }, texts)
}

pub fn restore(args: &RestoreArgs, texts: &Texts) -> Result<(), Failure> {
    let context = asked_for(&args.file, texts)?;
    let refused = |code: &str, key: &str, text: &str| Failure::note(exit::USAGE, Note::new(code).with(key, text));
    let mounts: Vec<_> =
        context.cluster.storage.iter().flat_map(Storage::mounts).map(|mount| mount.path.as_str()).collect();
    let path = |typed: &String| inside(typed, &mounts).ok_or_else(|| refused("files-bad-path", "path", typed));
    let paths = args.path.iter().map(path).collect::<Result<_, _>>()?;
    if let Some(name) = args.under.as_ref().filter(|name| name.contains('/') || inside(name, &[]).is_none()) {
        return Err(refused("files-bad-name", "name", name));
    }
    let mut connected = Connected::of(context, &args.file, texts)?;
    let identity = connected.keys(args.key.as_deref())?;
    let mut backup = args.backup.clone();
    if backup == "latest" {
        let all = listed(&mut connected, BackupRequest::ListFiles, texts)?;
        let latest = all.iter().max_by_key(|it| (!it.of_another, it.begun_s));
        // After a total loss the latest is that of the new, empty cluster.
        if let Some(other) = all.iter().rfind(|it| it.of_another).filter(|_| latest.is_some_and(|it| !it.of_another)) {
            eprintln!("{WARN}{}{WARN:#}", texts.get("files-of-another", &[("name", other.name.clone())]));
        }
        backup = latest.map_or(backup, |latest| latest.name.clone());
    }
    let under = args.under.clone().unwrap_or_else(|| format!("restored-{backup}"));
    let request = BackupRequest::RestoreFiles { backup: backup.clone(), identity, paths, under };
    match connected.ask(For::Files, request, texts)? {
        (host, BackupReply::FilesRestored { path, missed }) => {
            let arguments = [("backup", backup), ("path", path.display().to_string()), ("host", host.to_string())];
            println!("{GOOD}✔{GOOD:#} {}", texts.get("files-restored", &arguments));
            if missed > 0 {
                let arguments = [("count", missed.to_string()), ("list", path.join(MISSED).display().to_string())];
                eprintln!("{WARN}{}{WARN:#}", texts.get("files-restored-missed", &arguments));
            }
            Ok(())
        }
        (host, _) => Err(odd(&host)),
    }
}

/// A path from the top of the storage, as it was typed from there or with a mount's own path before it.
fn inside(typed: &str, mounts: &[&str]) -> Option<String> {
    let path = mounts.iter().find_map(|mount| Path::new(typed).strip_prefix(mount).ok()).unwrap_or(Path::new(typed));
    let names = path.components().filter(|part| *part != Component::CurDir).map(|part| match part {
        Component::Normal(name) => name.to_str(),
        _ => None,
    });
    Some(names.collect::<Option<Vec<_>>>()?.join("/")).filter(|path| !path.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_stays_inside_the_storage() {
        for typed in ["app/上传", "./app//上传/", "/grdata/app/上传"] {
            assert_eq!(inside(typed, &["/grdata"]).as_deref(), Some("app/上传"));
        }
        for typed in ["", ".", "/grdata", "/etc/passwd", "a/../../b", "/grdata2/a"] {
            assert_eq!(inside(typed, &["/grdata"]), None, "{typed}");
        }
    }
}
