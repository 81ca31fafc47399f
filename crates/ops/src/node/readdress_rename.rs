//! Renames deployed hosts or changes their addresses. The operator configures the network interfaces.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use model::HostName;
use runner::actions::readdress_rename::{self, Relocation, Request};
use runner::{Report, StepOutcome};
use ssh::{Limits, OnUnknownKey, Trust};
use tokio::sync::mpsc::unbounded_channel;
use wire::host_move::{HostMove, names};
use wire::{Note, code};

use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::{Failure, Reason};
use crate::frontend::{Event, Phase};
use crate::preview::{Level, Preview};
use crate::run::{self, Approval, Mode, RunOptions};
use crate::secrets;
use crate::session::{Session, boxed};
use crate::settings::{Settings, UnknownHostKeys};

#[derive(Clone, Debug, Default)]
pub struct ReaddressOptions {
    /// Hosts that are skipped if they are unreachable or have no Quorate installation.
    pub without: Vec<HostName>,
    /// Stop hosts that still serve, even if that causes an outage.
    pub force: bool,
    pub run: RunOptions,
}

/// Applies the names and addresses in the file, or completes an interrupted change of them.
pub async fn readdress(session: &Session, file: &ClusterFile, options: &ReaddressOptions) -> Result<Report, Failure> {
    boxed(|| apply_names_and_addresses(session, file, file, options)).await
}

/// Renames a host in the cluster and in the file.
pub async fn rename(
    session: &Session,
    file: &ClusterFile,
    (host, name): (&HostName, &HostName),
    options: &ReaddressOptions,
) -> Result<Report, Failure> {
    let next = match (file.cluster.host(host), file.cluster.host(name)) {
        (Some(_), Some(_)) => return Err(Failure::input(Note::new("relocation-name-taken").with("name", name))),
        (Some(current), None) => {
            // The name is written to the file unescaped. Cluster file validation checks the remaining rules.
            super::NewHost::parse(&format!("{name}={}", current.address))
                .map_err(|_| Failure::input(Note::new("relocation-bad-name").with("name", name.0.escape_debug())))?;
            file.edited(model::edit::with_successor(&file.text, host.as_str(), name.as_str(), current.address))?
        }
        // An interrupted attempt has edited the file.
        (None, Some(_)) => file.clone(),
        (None, None) => file.require_hosts(std::slice::from_ref(host)).map(|()| file.clone())?,
    };
    let report = boxed(|| apply_names_and_addresses(session, file, &next, options)).await?;
    // If another machine prepared the host, the local host key pin still has the old name, and a later address change
    // would not find it.
    if let Some(target) = next.targets.get().into_iter().flatten().find(|target| target.host == name.as_str()) {
        pinned_host_keys(&next)?.relabel_pin(target, host.as_str())?;
    }
    if let Some(note) = unfinished_rename(name, &report.outcomes) {
        session.report(Level::Notice, note);
    }
    Ok(report)
}

/// A notice that the rename took effect although steps of the final run are unfinished, possibly for unrelated reasons.
fn unfinished_rename(name: &HostName, outcomes: &BTreeMap<String, StepOutcome>) -> Option<Note> {
    let unfinished = outcomes.iter().filter(|(_, outcome)| !matches!(outcome, StepOutcome::Done { .. }));
    let hosts: BTreeSet<_> = unfinished.filter_map(|(step, _)| step.split('/').nth(1)).collect();
    let hosts = Vec::from_iter(hosts).join(", ");
    (!hosts.is_empty()).then(|| Note::new("relocation-renamed-unfinished").with("name", name).with("hosts", hosts))
}

async fn apply_names_and_addresses(
    session: &Session,
    saved: &ClusterFile,
    next: &ClusterFile,
    options: &ReaddressOptions,
) -> Result<Report, Failure> {
    next.require_hosts(&options.without)?;
    boxed(|| verify_host_keys(session, next)).await?;
    let has_moved = session.phase(Phase::Run, boxed(|| prepare_hosts(session, saved, next, options))).await?;
    let approval = if has_moved { Approval::ShowOnly } else { Approval::Ask };
    let note = if has_moved { Note::new("relocation-starting") } else { Note::new("relocation-recorded") };
    session.report(Level::Paragraph, note);

    let start = RunOptions { from_generation: None, ..options.run.clone() };
    let pending = |cancelled| Failure::incomplete(cancelled, Note::new("relocation-not-started"));
    match boxed(|| run::run(session, next, &start, Mode { approval, ..Mode::default() })).await {
        Ok(report) => report.ok_or_else(|| pending(true)),
        Err(why) if has_moved => Err(pending(false).caused_by(why)),
        Err(why) => Err(why),
    }
}

/// The phase that holds the run lock. Returns `false` if there was no host to prepare.
async fn prepare_hosts(
    session: &Session,
    saved: &ClusterFile,
    next: &ClusterFile,
    options: &ReaddressOptions,
) -> Result<bool, Failure> {
    let save = || if next.text == saved.text { Ok(()) } else { saved.replace_with(session, next, "nothing") };
    let (mut inputs, fleet) = crate::inputs::load(session, next, &options.run, &Mode::default()).await?;
    let (sender, receiver) = unbounded_channel();
    inputs.events = sender;
    let forwarding = tokio::spawn(run::forward_events(session.clone(), receiver, false));
    let request =
        Request { base: (&saved.cluster, &saved.text), skippable_hosts: &options.without, force: options.force };
    let prepared =
        boxed(|| readdress_rename::prepare(inputs, fleet, request)).await.map_err(|error| saved.failure(error))?;
    let Some(relocation) = prepared else { return save().map(|()| false) };

    let approved = session.confirm_workflow(&preview(next, &relocation)).await;
    if let Err(why) = approved.and_then(|()| save()).and_then(|()| update_pins(next, relocation.moves())) {
        relocation.decline().await;
        return Err(why);
    }
    session.emit(Event::Executing(relocation.plan()));
    let phase = Phase::Execute { steps: relocation.plan().steps.len() };
    let executed = async {
        let unfinished = boxed(|| relocation.execute()).await;
        let _ = tokio::time::timeout(Duration::from_secs(1), forwarding).await;
        unfinished
    };
    let unfinished = session.phase(phase, executed).await?;
    if unfinished.is_empty() {
        return Ok(true);
    }
    let interrupted = Failure::incomplete(session.is_cancelled(), Note::new("relocation-interrupted"));
    let cause = unfinished.into_iter().find_map(|(step, outcome)| match outcome {
        StepOutcome::Failed(note) => Some(Reason::Host(step.split('/').nth(1)?.into(), note)),
        StepOutcome::Blocked(note) if note.code != code::RUN_STOPPED => Some(Reason::Note(note)),
        _ => None,
    });
    Err(match cause {
        Some(cause) => interrupted.caused_by(Failure::failed(cause)),
        None => interrupted,
    })
}

fn preview(next: &ClusterFile, relocation: &Relocation) -> Preview {
    let mut preview = Preview::default();
    for host in relocation.moves() {
        let note = if host.is_renamed() {
            Note::new("relocation-rename").with("former", &host.former_name)
        } else {
            Note::new("relocation-readdress").with("former", host.former_address).with("address", host.address)
        };
        preview.add(Level::Info, note.with("host", &host.name));
    }
    preview.add_plan(&next.cluster, relocation.plan().clone());
    preview.add(Level::Paragraph, Note::new("relocation-then-apply"));
    let postponed = relocation.postponed();
    preview.add_cautions(
        (!postponed.is_empty()).then(|| Note::new("relocation-postponed").with("hosts", names(&postponed))),
    );
    preview.add_cautions(next.cluster.platform.map(|_| Note::new("relocation-platform")));
    preview
}

fn pinned_host_keys(file: &ClusterFile) -> Result<Trust, Failure> {
    Ok(Trust::open(file.directory.join("known_hosts"), OnUnknownKey::Refuse)?)
}

/// A host that this machine knows must present the same key at its new address, whatever the policy for unknown keys.
async fn verify_host_keys(session: &Session, file: &ClusterFile) -> Result<(), Failure> {
    let targets = secrets::ssh_targets(session, &file.cluster).await?;
    let trust = pinned_host_keys(file)?;
    let targets = file.targets.get_or_init(|| targets).iter();
    let moved: Vec<_> = targets.filter(|it| trust.knows_host(&it.host) && !trust.has_key_for(it)).cloned().collect();
    if moved.is_empty() {
        return Ok(());
    }
    let mut strict = session.clone();
    strict.settings = Arc::new(Settings { unknown_host_keys: UnknownHostKeys::Refuse, ..(*session.settings).clone() });
    let cluster = &file.cluster.name;
    let connected =
        strict.connect_targets(&moved, &file.directory, cluster, RequiredHosts::AllHosts, Limits::default());
    let Err(why) = connected.await else { return Ok(()) };
    let Some(keys) = why.note().and_then(|note| note.args.get("keys")).cloned() else { return Err(why) };
    let path = file.directory.join("known_hosts");
    Err(Failure::failed(Note::new("relocation-other-key").with("keys", keys).with("path", path.display())))
}

/// Labels the pinned host keys with the new names, and frees the former addresses for other machines.
fn update_pins(file: &ClusterFile, moves: &[HostMove]) -> Result<(), Failure> {
    let trust = pinned_host_keys(file)?;
    for target in file.targets.get().into_iter().flatten() {
        if let Some(host) = moves.iter().find(|host| host.name == target.host) {
            trust.relabel_pin(target, &host.former_name)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rename_is_reported_as_applied_even_if_a_later_step_fails() {
        let (name, done) = (HostName::from("db3"), StepOutcome::Done { changed: vec![], took_ms: 0 });
        let mut outcomes = BTreeMap::from([("service/db3/run".to_owned(), done)]);
        assert_eq!(unfinished_rename(&name, &outcomes), None);
        outcomes.insert("service/node1/run".to_owned(), StepOutcome::Failed(Note::new(code::RUN_STOPPED)));
        let expected = Note::new("relocation-renamed-unfinished").with("name", "db3").with("hosts", "node1");
        assert_eq!(unfinished_rename(&name, &outcomes), Some(expected));
    }
}
