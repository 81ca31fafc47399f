//! `quorate snapshot`: etcd's data in a file, and back.

#[path = "../../../../ops/src/snapshot/kubernetes.rs"]
mod kubernetes;

use std::fs::{File, OpenOptions};
use std::io::Read;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use backup::snapshot::Proof;
use messages::Texts;
use model::{Cluster, HostName};
use planner::Plan;
use runner::backup::{For, host_for};
use runner::snapshot::{self, Download, Which};
use secret::Secret;
use ssh::Limits;
use wire::Note;
use wire::backup::{BackupRequest, ListedSnapshot};
use wire::etcd::snapshot::{Of, SnapshotRequest};

use super::apply::{self, Aim};
use super::db::backup::Connected;
use super::plan;
use crate::args::{FileArgs, SnapshotAction};
use crate::context::{self, Context};
use crate::failure::Failure;
use crate::interrupt::until_ctrl_c;
use crate::render::WARN;
use crate::{exit, render, running};

pub fn run(action: SnapshotAction, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        SnapshotAction::List { file, kubernetes, json } => list(&file, kubernetes, json, texts),
        SnapshotAction::Take { file } => take(&file, texts).map(|()| ExitCode::SUCCESS),
        SnapshotAction::Save { to, file, backup: None, kubernetes, .. } => save(&to, &file, kubernetes, texts),
        SnapshotAction::Save { to, file, backup: Some(name), key, kubernetes } => {
            fetch(&to, &file, (kubernetes, name), key.as_deref(), texts)
        }
        SnapshotAction::Restore { from, file, kubernetes, replace, yes } => {
            restore(&from, file, kubernetes, replace, yes, texts)
        }
    }
}

/// The etcd that a command is about.
#[derive(Clone, Copy)]
struct Meant {
    of: Of,
    /// Kubernetes has its data there: with or without the flag, where it shares the cluster's.
    kubernetes: bool,
}

impl Meant {
    fn which(self) -> Which {
        (self.of == Of::Kubernetes).then_some(components::kubernetes::ETCD)
    }
}

fn load(file: &FileArgs, flag: bool, texts: &Texts) -> Result<(Context, Meant), Failure> {
    let context = Context::load(&file.file, texts)?;
    if flag && context.cluster.kubernetes.is_none() {
        return Err(Failure::note(exit::USAGE, Note::new("kubernetes-none")));
    }
    if context.cluster.etcd_members().is_empty() {
        return Err(Failure::note(exit::USAGE, Note::new("etcd-theirs")));
    }
    let shared = context.cluster.shares_etcd();
    let of = if flag && !shared { Of::Kubernetes } else { Of::Cluster };
    Ok((context, Meant { of, kubernetes: flag || shared }))
}

fn listed(connected: &mut Connected, of: Of, texts: &Texts) -> Result<Vec<ListedSnapshot>, Failure> {
    let target = connected.list(texts)?;
    match (of, components::kubernetes_unsaved(&connected.context.cluster)) {
        (Of::Cluster, _) => Ok(target.snapshots),
        (Of::Kubernetes, Some(note)) if target.of_kubernetes.is_empty() => Err(Failure::note(exit::USAGE, note)),
        (Of::Kubernetes, _) => Ok(target.of_kubernetes),
    }
}

fn list(file: &FileArgs, flag: bool, json: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let (context, meant) = load(file, flag, texts)?;
    let snapshots = listed(&mut Connected::for_reading(context, file, texts)?, meant.of, texts)?;
    if json {
        println!("{}", serde_json::to_string_pretty(&snapshots).unwrap_or_default());
    } else {
        render::backup::every_snapshot(&snapshots, render::now_s(), texts);
    }
    Ok(ExitCode::SUCCESS)
}

/// Beside the backups, whether or not one is due.
pub fn take(file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    ask_for_them(file, texts)?;
    println!("{}", texts.plain("snapshot-taken"));
    Ok(())
}

/// The only way back from a minor version of Kubernetes, where the plan leaves one and there are backups.
pub fn before_upgrade(cluster: &Cluster, plan: &Plan, file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    if !kubernetes::leaves_minor(plan) || components::backup_masters(cluster).is_empty() {
        return Ok(());
    }
    // The run that waits for this keeps its lock with a runtime of its own, and a thread can wait in one only.
    let asked = std::thread::scope(|scope| scope.spawn(|| ask_for_them(file, texts)).join());
    asked.unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
    eprintln!("{}", texts.plain("snapshot-before-upgrade"));
    Ok(())
}

fn ask_for_them(file: &FileArgs, texts: &Texts) -> Result<(), Failure> {
    let mut connected = Connected::for_reading(Context::load(&file.file, texts)?, file, texts)?;
    connected.ask(For::Snapshots, BackupRequest::TakeSnapshots, texts).map(drop)
}

/// A file that appears under its name when it is whole.
struct Saved<'p> {
    to: &'p Path,
    part: PathBuf,
    file: File,
}

impl<'p> Saved<'p> {
    fn new(to: &'p Path, meant: Meant) -> Result<Self, Failure> {
        let beside = meant.kubernetes.then(|| kubernetes::beside(to));
        if let Some(path) = [Some(to), beside.as_deref()].into_iter().flatten().find(|path| path.exists()) {
            return Err(Failure::note(exit::USAGE, Note::new("snapshot-exists").with("path", path.display())));
        }
        let mut part = to.as_os_str().to_owned();
        part.push(".part");
        let part = PathBuf::from(part);
        // One that was left behind may be open to others, and this may hold the secrets of whole platforms.
        let _ = std::fs::remove_file(&part);
        let file = OpenOptions::new().create_new(true).write(true).mode(0o600).open(&part);
        let file = file.map_err(|error| unwritable(&part, &error))?;
        Ok(Self { to, part, file })
    }

    /// Keeps what came whole, and nothing else.
    fn end(
        self,
        saved: Result<Download, runner::Error>,
        authorities: Option<Secret>,
        texts: &Texts,
    ) -> Result<ExitCode, Failure> {
        let Download { bytes, warning } = saved?;
        self.file.sync_all().map_err(|error| unwritable(self.to, &error))?;
        if !is_whole(&self.part)? {
            return Err(Failure::note(exit::FAILED, Note::new("snapshot-not-whole")));
        }
        let beside = authorities.map(|text| kubernetes::keep(self.to, &text)).transpose()?;
        std::fs::rename(&self.part, self.to).map_err(|error| unwritable(self.to, &error))?;
        let arguments = [("path", self.to.display().to_string()), ("size", (bytes >> 10).to_string())];
        println!("{}", texts.get("snapshot-saved", &arguments));
        if let Some(path) = beside {
            println!("{}", texts.get("snapshot-authorities-saved", &[("path", path.display().to_string())]));
        }
        if let Some(warning) = warning {
            eprintln!("{WARN}{}{WARN:#}", texts.note(&warning));
        }
        Ok(ExitCode::SUCCESS)
    }
}

impl Drop for Saved<'_> {
    fn drop(&mut self) {
        // It is gone where it got its name.
        let _ = std::fs::remove_file(&self.part);
    }
}

fn unwritable(path: &Path, error: &std::io::Error) -> Failure {
    let note = Note::new("snapshot-unwritable").with("path", path.display()).with("error", error);
    Failure::note(exit::FAILED, note)
}

fn save(to: &Path, file: &FileArgs, flag: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let (context, meant) = load(file, flag, texts)?;
    let mut saved = Saved::new(to, meant)?;
    let (context, runtime, mut fleet) = running::connect(context, file, Limits::default(), texts)?;
    let authorities = meant.kubernetes.then(|| runtime.block_on(kubernetes::present(&mut fleet))).transpose()?;
    let link = snapshot::member(meant.which(), &context.cluster, &fleet);
    let take = SnapshotRequest::Take(meant.of);
    let download = runtime.block_on(async { snapshot::save(&link?, take, &mut saved.file, to).await });
    saved.end(download, authorities.map(|(own, _)| own.text()), texts)
}

/// One that lies beside the backups.
fn fetch(
    to: &Path,
    file: &FileArgs,
    (flag, name): (bool, String),
    key: Option<&Path>,
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    let (context, meant) = load(file, flag, texts)?;
    let mut saved = Saved::new(to, meant)?;
    let mut connected = Connected::for_reading(context, file, texts)?;
    let identity = connected.keys(key)?;
    let snapshots = listed(&mut connected, meant.of, texts)?;
    let latest = || snapshots.iter().rfind(|s| !s.of_another).or(snapshots.last()).map(|s| s.name.clone());
    let chosen = name == "latest";
    let name = if chosen { latest().unwrap_or(name) } else { name };
    if let Some(snapshot) = snapshots.iter().find(|s| s.name == name) {
        render::backup::every_snapshot(std::slice::from_ref(snapshot), render::now_s(), texts);
        // After a total loss the latest is that of the new, empty cluster.
        if let Some(other) = snapshots.iter().rfind(|s| s.of_another).filter(|_| chosen && !snapshot.of_another) {
            eprintln!("{WARN}{}{WARN:#}", texts.get("snapshot-of-another", &[("name", other.name.clone())]));
        }
    }
    let (cluster, fleet) = (&connected.context.cluster, &mut connected.fleet);
    let (link, runtime) = (connected.runtime.block_on(host_for(cluster, fleet, For::Reading))?, &connected.runtime);
    let authorities =
        meant.kubernetes.then(|| runtime.block_on(snapshot::authorities(&link, name.clone(), identity.clone())));
    let authorities = authorities.transpose()?.flatten();
    if meant.kubernetes && authorities.is_none() {
        eprintln!("{WARN}{}{WARN:#}", texts.plain("snapshot-without-authorities"));
    }
    let open = SnapshotRequest::Open { of: meant.of, name, identity };
    let download = runtime.block_on(snapshot::save(&link, open, &mut saved.file, to));
    saved.end(download, authorities, texts)
}

fn is_whole(path: &Path) -> Result<bool, Failure> {
    let unreadable = |error: std::io::Error| {
        Failure::note(exit::USAGE, Note::new("snapshot-unreadable").with("path", path.display()).with("error", error))
    };
    let mut file = File::open(path).map_err(unreadable)?;
    let (mut proof, mut buffer) = (Proof::default(), vec![0; 1 << 20]);
    loop {
        match file.read(&mut buffer).map_err(unreadable)? {
            0 => break,
            read => proof.update(buffer.get(..read).unwrap_or_default()),
        }
    }
    Ok(proof.is_whole())
}

fn restore(
    from: &Path,
    file: FileArgs,
    flag: bool,
    replace: bool,
    yes: bool,
    texts: &Texts,
) -> Result<ExitCode, Failure> {
    if !is_whole(from)? {
        return Err(Failure::note(exit::USAGE, Note::new("snapshot-damaged").with("path", from.display())));
    }
    let (context, meant) = load(&file, flag, texts)?;
    let which = meant.which();
    if context.cluster.kubernetes.is_some() && kubernetes::is_of_one(from).is_ok_and(|has| has != meant.kubernetes) {
        let note = Note::new("kubernetes-other-snapshot").with("path", from.display());
        return Err(Failure::note(exit::USAGE, note.with("of", if meant.kubernetes { "other" } else { "kubernetes" })));
    }
    running::is_applied(&context, &file, Limits::default(), texts)?;
    let (runtime, mut fleet) = context.connect(&file, Limits::default(), texts)?;
    let cluster = &context.cluster;
    let members = runtime.block_on(snapshot::members(which, cluster, &mut fleet))?;
    runner::lock::obtainable(cluster, &fleet)?;
    if members.facts.values().all(|facts| facts.state.is_none()) {
        return Err(Failure::note(exit::USAGE, Note::new("snapshot-nothing-there")));
    }
    let own = meant.kubernetes.then(|| runtime.block_on(kubernetes::present(&mut fleet))).transpose()?;
    let (authorities, remark) = own.map(|own| kubernetes::to_take(from, &own)).transpose()?.unwrap_or_default();
    let named = |hosts: &[HostName]| hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ");
    let present = [members.with_data, members.absent.clone()].concat();
    if !present.is_empty() && !replace {
        let code = if members.works { "snapshot-etcd-works" } else { "snapshot-etcd-has-data" };
        return Err(Failure::note(exit::USAGE, fleet.explain(Note::new(code).with("hosts", named(&present)))));
    }
    let aim = Aim { authorities: authorities.clone(), ..Aim::default() };
    plan::dry_run(&context, &plan::of_file(file.clone(), vec![]), aim.clone(), texts, runner::forecast::after_restore)?;
    let tell = |text| println!("{}", texts.get(text, &[("path", from.display().to_string())]));
    if meant.of == Of::Cluster {
        tell("snapshot-restore");
    }
    if meant.kubernetes {
        tell("snapshot-restore-kubernetes");
    }
    let runs = cluster.kubernetes.as_ref().filter(|_| meant.kubernetes);
    for note in runs.and_then(|runs| kubernetes::of_another_minor(from, runs.minor)).into_iter().chain(remark) {
        println!("{WARN}{}{WARN:#}", texts.note(&note));
    }
    if !members.absent.is_empty() {
        println!("{}", texts.get("snapshot-absent", &[("hosts", named(&members.absent))]));
    }
    let stays_down = Note::new("snapshot-database-waits").with("hosts", named(&members.unheard));
    let stays_down = (!members.unheard.is_empty()).then_some(stays_down);
    if let Some(note) = &stays_down {
        println!("{WARN}!{WARN:#} {}", texts.note(note));
    }
    apply::confirm(yes, texts)?;
    let then = authorities.as_ref().map(|_| components::kubernetes::authorities::unenrol(cluster)).unwrap_or_default();
    let restored = snapshot::restore(which, cluster, &mut fleet, &members.facts, (from, then), context::holder());
    let (stopper, stop) = tokio::sync::watch::channel(false);
    let listening = runtime.spawn(until_ctrl_c(stopper, texts.plain("snapshot-finishing")));
    let host = runtime.block_on(restored);
    listening.abort();
    let host = host?;
    drop((fleet, runtime));
    if *stop.borrow() && authorities.is_some() {
        return Err(Failure::note(exit::INTERRUPTED, Note::new("kubernetes-restore-again")));
    }
    if *stop.borrow() {
        let word = host.map(|host| format!(" --recover-with {host}")).unwrap_or_default();
        return Err(Failure::note(exit::INTERRUPTED, Note::new("snapshot-then-apply").with("word", word)));
    }
    println!("{}", texts.plain("snapshot-restored"));
    let args = crate::args::ApplyArgs { recover_with: host.map(|h| h.to_string()), ..apply::of_file(file, true) };
    let report = apply::carry_out(args, aim, texts)?;
    if let Some(note) = stays_down {
        eprintln!("{WARN}!{WARN:#} {}", texts.note(&note));
    }
    Ok(report.map_or_else(|| ExitCode::from(exit::INTERRUPTED), |report| apply::ended(&report)))
}
