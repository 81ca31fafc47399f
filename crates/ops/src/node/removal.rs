//! The phases of a host removal: successors (replacement hosts) join, the hosts leave, the others are reconfigured, and
//! the CAs are rotated.

use model::HostName;
use planner::host_removal::{NOT_JOINED, joining_hosts};
use runner::Report;
use serde::Serialize;
use wire::{Note, code};

use super::request::{CheckedRemoval, RemovalRequest};
use super::{fence, forecast, preview};
use crate::cluster_file::{ClusterFile, as_argument, comma_separated};
use crate::failure::{Failure, Kind};
use crate::frontend::{Event, Phase};
use crate::preview::Level;
use crate::rotation::{CaRotation, RotationCause};
use crate::run::{self, Approval, Mode, RunOptions};
use crate::{backup, engines, files, status};

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Removed {
    pub hosts: Vec<HostName>,
    /// The run that reconfigured the remaining hosts. `None` if the hosts had never been deployed.
    pub report: Option<Report>,
    pub ca_rotated: bool,
}

pub(super) async fn run(mut removal: CheckedRemoval<'_>) -> Result<Removed, Failure> {
    let (session, saved) = (removal.request.session, removal.request.original);
    session.confirm_workflow(&preview::build(&removal).await?).await?;
    if saved.path.is_file() && files::read_cluster_file(&saved.path)? != saved.text {
        return Err(saved.concurrent_edit_error("nothing"));
    }
    let checked_ahead = forecast::can_check_ahead(&removal);
    // Without the advance check, other edits of the file have not been shown and need their own confirmation.
    let approval =
        if checked_ahead || saved.cluster == removal.applied.cluster { Approval::Given } else { Approval::Ask };
    let backups_move = removal.backup_target_warning(&removal.applied.cluster);

    session.phase(Phase::CopyImage, copy_image(&removal)).await?;
    if let Some(transition) = removal.transition.take() {
        session.phase(Phase::JoinSuccessors, join(&mut removal, &transition, checked_ahead)).await?;
    }
    session.check_cancelled()?;
    session.phase(Phase::RemoveHosts, remove_hosts(&mut removal)).await?;
    let CheckedRemoval { request, hosts, fleet, .. } = removal;
    drop(fleet);
    if request.next.text != saved.text {
        saved.replace_with(session, &request.next, "left")?;
    }
    let mut report = session.phase(Phase::Reconfigure, reconfigure(&request, &hosts, approval)).await?;
    // The backups come first: the rotation takes longer, and is remembered as pending if it is interrupted.
    let mut no_backup = None;
    if let Some(moved) = backups_move.filter(|_| report.is_complete() && !report.stopped) {
        match session.phase(Phase::SafetyBackup, back_up(&request)).await {
            // The run ended degraded, because the new target had no backup.
            Ok(()) => report.health = status::health(session, &request.next).await?,
            Err(why) => {
                session.emit(Event::Failed(&why));
                no_backup =
                    Some(Failure::new(Kind::Degraded, Note { args: moved.args, ..Note::new("node-no-backup") }));
            }
        }
    }
    let ca_rotated = rotate_ca(&request, &hosts, &report).await?;
    no_backup.map_or(Ok(Removed { hosts, report: Some(report), ca_rotated }), Err)
}

/// Hosts that join only after the removal get the engine image before it. Successors get it when they join.
async fn copy_image(removal: &CheckedRemoval<'_>) -> Result<(), Failure> {
    let RemovalRequest { session, next, options, .. } = &removal.request;
    let new = joining_hosts(removal.cluster_before_removal(), &next.cluster);
    let new: Vec<_> = new.into_iter().map(|host| host.name.clone()).collect();
    if new.is_empty() {
        return Ok(());
    }
    let source = engines::source(session, &options.run.engines, &next.path, &mut next.cluster.clone())?;
    let mut fleet = session.connect(next).await?;
    Ok(runner::images::engines::provide_images(
        &mut fleet,
        &new,
        source.as_ref(),
        next.cluster.signer(),
        &next.directory,
    )
    .await?)
}

/// Deploys the successors, then repeats the checks of the removal.
async fn join(removal: &mut CheckedRemoval<'_>, transition: &ClusterFile, checked_ahead: bool) -> Result<(), Failure> {
    let options = &mut removal.request.options.run;
    let options = RunOptions { from_generation: options.from_generation.take(), ..options.clone() };
    let mode = Mode { approval: Approval::Given, explains_resumption: true, ..Mode::default() };
    let report = run::run(removal.request.session, transition, &options, mode).await?;
    let cancelled = report.as_ref().is_none_or(|report| report.stopped);
    if cancelled || report.is_none_or(|report| !report.is_complete()) {
        let successors = removal.hosts.iter().filter_map(|host| Some(&transition.cluster.successor(host)?.name));
        let note = Note::new(NOT_JOINED).with("successor", as_argument(successors));
        return Err(Failure::incomplete(cancelled, note.with("host", comma_separated(&removal.hosts))));
    }
    (removal.applied, removal.fleet) = removal.request.connect(transition).await?;
    let checked = removal.request.for_runner(&removal.applied, &removal.hosts);
    removal.facts = runner::actions::removal::check_feasible(&checked, &mut removal.fleet).await?;
    removal
        .request
        .session
        .cancellable(runner::actions::removal::check_successors(&checked, &mut removal.fleet))
        .await??;
    if checked_ahead { Ok(()) } else { forecast::check_after_join(removal).await }
}

async fn remove_hosts(removal: &mut CheckedRemoval<'_>) -> Result<(), Failure> {
    let CheckedRemoval { request, applied, fleet, hosts, facts, .. } = removal;
    let session = request.session;
    let (holder, report) = (session.settings.lock_holder(), |note| session.report(Level::Info, note));
    let removal = request.for_runner(applied, hosts);
    runner::actions::removal::remove(&removal, fleet, facts, holder, &session.cancellation, report).await?;
    fence::release_removed(session, &applied.cluster, &request.next.cluster, fleet, hosts).await;
    Ok(())
}

async fn reconfigure(request: &RemovalRequest<'_>, hosts: &[HostName], approval: Approval) -> Result<Report, Failure> {
    let RemovalRequest { session, next, options, .. } = request;
    let pending = |kind| Failure::new(kind, Note::new(code::REMOVE_THEN_APPLY).with("hosts", comma_separated(hosts)));
    if session.is_cancelled() {
        return Err(pending(Kind::Cancelled));
    }
    session.report(Level::Info, Note::new("node-removed"));
    let mode = Mode { approval, rotation_follows: !options.skip_ca_rotation, ..Mode::default() };
    match run::run(session, next, &options.run, mode).await {
        Ok(report) => report.ok_or_else(|| pending(Kind::Cancelled)),
        Err(why) if why.note().is_some_and(|note| note.code == code::APPLY_DECLINED) => Err(pending(why.kind)),
        Err(why) => Err(pending(why.kind).caused_by(why)),
    }
}

/// Takes backups now, so that the new target does not stay empty until the next scheduled backup.
async fn back_up(RemovalRequest { session, next, .. }: &RemovalRequest<'_>) -> Result<(), Failure> {
    session.report(Level::Paragraph, Note::new("node-backup"));
    backup::back_up_database_and_etcd(session, next).await?;
    if !next.cluster.files_backup_hosts().is_empty() {
        session.check_cancelled()?;
        backup::files::take(session, next).await?;
    }
    Ok(())
}

/// Makes the cluster reject the removed hosts' certificates. Returns `false` if that is skipped or postponed.
async fn rotate_ca(request: &RemovalRequest<'_>, hosts: &[HostName], report: &Report) -> Result<bool, Failure> {
    let RemovalRequest { session, next, options, .. } = request;
    let with_hosts = |note: Note| note.with("hosts", comma_separated(hosts));
    if options.skip_ca_rotation {
        let note = if options.lost { Note::new("node-keys-kept") } else { Note::new("node-keys-deleted") };
        session.report(Level::Info, with_hosts(note));
        return Ok(false);
    }
    if !report.is_complete() || report.stopped {
        return Err(Failure::incomplete(report.stopped, with_hosts(Note::new("node-lost-then-rotate"))));
    }
    // The hosts' keys were deleted, so the rotation can wait until all hosts are back. `status` reports it.
    if !options.lost && !report.absent.is_empty() {
        session.report(Level::Caution, with_hosts(Note::new(code::CA_ROTATION_PENDING)).with("outside", "other"));
        return Ok(false);
    }
    let rotation = CaRotation::inspect(session, next, RotationCause::Removal).await?;
    // An unattended rotation is also postponed if it would break external clients.
    if let Some(path) = rotation.missing_key.as_ref().filter(|_| options.unattended && !options.lost) {
        session.report(Level::Caution, with_hosts(Note::new("authority-waits-for-key")).with("path", path.display()));
        return Ok(false);
    }
    session.report(Level::Paragraph, with_hosts(Note::new("node-now-authorities")));
    session.phase(Phase::RotateCa, rotation.run(options.unattended)).await.map(|()| true)
}
