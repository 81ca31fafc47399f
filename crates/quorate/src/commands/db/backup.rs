//! `quorate db backup`: makes a backup now and restores it for a trial, or lists those that there are.

use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use messages::Texts;
use runner::backup::{For, ask, host_for, makers};
use runner::{Fleet, keyring};
use secret::Secret;
use ssh::Limits;
use tokio::runtime::Runtime;
use wire::Note;
use wire::backup::{BackupReply, BackupRequest, BinlogSpan, ListedBackup, ListedSnapshot};

use crate::args::FileArgs;
use crate::context::Context;
use crate::failure::Failure;
use crate::render::{self, BackupProgress, WARN, backup as shown};
use crate::{exit, files};

/// The keys in a file that the operator names.
fn named_key(path: &Path) -> Result<Secret, Failure> {
    let keys = Secret::new(files::key(path)?);
    match ::backup::seal::recipient(&keys) {
        Ok(_) => Ok(keys),
        Err(_) => Err(Failure::note(exit::USAGE, Note::new("backup-identity"))),
    }
}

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
    /// With a snapshot of etcd, as before an upgrade.
    #[arg(skip)]
    pub etcd: bool,
}

/// A cluster whose file asks for backups, connected to.
pub struct Connected {
    pub context: Context,
    pub runtime: Runtime,
    pub fleet: Fleet,
}

impl Connected {
    pub fn to(file: &FileArgs, texts: &Texts) -> Result<Self, Failure> {
        let context = Context::load(&file.file, texts)?;
        makers(&context.cluster).map_err(usage)?;
        Self::for_reading(context, file, texts)
    }

    /// Also where there are snapshots of etcd alone.
    pub fn for_reading(context: Context, file: &FileArgs, texts: &Texts) -> Result<Self, Failure> {
        runner::backup::readers(&context.cluster).map_err(usage)?;
        Self::of(context, file, texts)
    }

    /// For a caller that has seen to what the file must ask for.
    pub fn of(context: Context, file: &FileArgs, texts: &Texts) -> Result<Self, Failure> {
        let (runtime, fleet) = context.connect(file, Limits::default(), texts)?;
        Ok(Self { context, runtime, fleet })
    }

    /// The key of the cluster's backups, from the control hosts.
    pub fn key(&mut self) -> Result<Secret, Failure> {
        let kept = runner::status::kept_secrets(&mut self.fleet);
        let secrets = self.runtime.block_on(kept)?;
        let key = secrets.backup.map(|b| b.identity);
        key.ok_or_else(|| Failure::note(exit::FAILED, Note::new("backup-no-key")))
    }

    /// Every key that may open a backup, one a line: those that the operator gives, the cluster's, and those that this
    /// machine kept of earlier clusters of the name. The host takes for each backup the one that fits.
    pub fn keys(&mut self, given: Option<&Path>) -> Result<Secret, Failure> {
        let given = given.map(named_key).transpose()?;
        let mut keys: Vec<Secret> = given.into_iter().collect();
        let kept = keyring::backup_keys(&self.context.directory);
        match self.key() {
            Ok(key) => keys.push(key),
            Err(failure) if keys.is_empty() && kept.is_empty() => return Err(failure),
            Err(_) => {}
        }
        keys.extend(kept);
        Ok(Secret::new(keys.iter().map(Secret::expose).collect::<Vec<_>>().join("\n")))
    }

    /// Has a host do something, with what it is doing meanwhile shown.
    pub fn ask(
        &mut self,
        work: For,
        request: BackupRequest,
        texts: &Texts,
    ) -> Result<(model::HostName, BackupReply), Failure> {
        let (cluster, fleet) = (&self.context.cluster, &mut self.fleet);
        let progress = BackupProgress::new(texts);
        let outcome = self.runtime.block_on(async {
            let link = host_for(cluster, fleet, work).await?;
            let lasts = !matches!(request, BackupRequest::List | BackupRequest::ListFiles);
            let work = ask(&link, request, |stage, bytes, total| progress.show(&link.host, stage, bytes, total));
            let reply = tokio::select! {
                reply = work => reply?,
                never = progress.leave_on_ctrl_c(&link.host, "backup-goes-on"), if lasts => match never {},
            };
            Ok::<_, runner::Error>((link.host.clone(), reply))
        });
        progress.end();
        Ok(outcome?)
    }

    /// Everything at the target, oldest first.
    pub fn list(&mut self, texts: &Texts) -> Result<Target, Failure> {
        match self.ask(For::Reading, BackupRequest::List, texts)? {
            (host, BackupReply::Listed { backups, binlogs, snapshots, of_kubernetes, own_disk }) => {
                warn_of_own_disk(own_disk, &host, texts);
                Ok(Target { backups, binlogs, snapshots, of_kubernetes })
            }
            (host, _) => Err(odd(&host)),
        }
    }
}

/// What lies where backups go.
pub struct Target {
    pub backups: Vec<ListedBackup>,
    /// Until when binary logs go on from them.
    pub binlogs: Vec<BinlogSpan>,
    pub snapshots: Vec<ListedSnapshot>,
    pub of_kubernetes: Vec<ListedSnapshot>,
}

/// Backups that are lost together with what they are of.
pub fn warn_of_own_disk(own_disk: bool, host: &model::HostName, texts: &Texts) {
    if own_disk {
        eprintln!("{WARN}{}{WARN:#}", texts.get("backup-own-disk", &[("host", host.to_string())]));
    }
}

pub fn odd(host: &model::HostName) -> Failure {
    Failure::note(exit::FAILED, Note::new("host-odd-answer").with("host", host))
}

pub fn usage(error: runner::Error) -> Failure {
    let mut failure = Failure::from(error);
    failure.code = exit::USAGE;
    failure
}

pub fn run(args: &BackupArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let mut connected = Connected::to(&args.file, texts)?;
    if args.list {
        let Target { backups, binlogs, snapshots, .. } = connected.list(texts)?;
        if args.json {
            let holes: Vec<_> = ::backup::holes(&backups)
                .into_iter()
                .map(|(from_s, to_s)| serde_json::json!({ "fromS": from_s, "toS": to_s }))
                .collect();
            let value =
                serde_json::json!({ "backups": backups, "binlogs": binlogs, "holes": holes, "snapshots": snapshots });
            println!("{}", serde_json::to_string_pretty(&value).unwrap_or_default());
        } else {
            shown::list(&backups, &binlogs, render::now_s(), texts);
            shown::snapshots(&snapshots, render::now_s(), texts);
        }
        return Ok(ExitCode::from(exit::DONE));
    }
    let identity = if args.no_verify { None } else { Some(connected.key()?) };
    let taken = connected.ask(For::Copying, BackupRequest::Take { identity, etcd: args.etcd }, texts);
    let (host, reply) = taken.map_err(|failure| failure.cut_off("backup-cut-off", ""))?;
    let BackupReply::Taken { backup, removed, own_disk } = reply else { return Err(odd(&host)) };
    warn_of_own_disk(own_disk, &host, texts);
    if args.json {
        let value = serde_json::json!({ "backup": backup, "removed": removed });
        println!("{}", serde_json::to_string_pretty(&value).unwrap_or_default());
    } else {
        shown::taken(&backup, &removed, texts);
    }
    if backup.record.without_primary {
        eprintln!("{WARN}{}{WARN:#}", texts.get("backup-without-primary", &[("host", host.to_string())]));
    }
    if backup.verified.is_none() {
        eprintln!("{}", texts.get("backup-unverified", &[("backup", backup.record.name.clone())]));
    }
    Ok(ExitCode::from(exit::DONE))
}
