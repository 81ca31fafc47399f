//! The status file: the result of the last check of the target, which the probe reads.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use host_system::{Error, store};
use wire::backup::{BackupHistory, BackupRecord, BackupStatus, FailedBackup, STATUS_PATH};
use wire::etcd::snapshot::EtcdInstance;

use super::context::{self, Context};
use super::etcd_marker::Marker;
use super::{damage, files, now_s, snapshots};

fn read() -> Option<BackupStatus> {
    host_system::json_file::read(STATUS_PATH)
}

/// Writes the first status of a host that takes over the backups of a cluster, so that their loss is reported before
/// its first timer fires. Does nothing without root privileges.
pub(crate) fn inherit() {
    if !Path::new(STATUS_PATH).exists()
        && let Ok(context) = Context::load()
        && (Marker::database(&context).exists() || Marker::files(&context).exists())
        && let Err(error) = update(&context, |_| ())
    {
        tracing::warn!(%error, "cannot write the backup status");
    }
}

/// Runs `work`, records its outcome, and refreshes the status.
pub(super) fn run_recorded<T>(context: &Context, work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    let outcome = work();
    let error_note = outcome.as_ref().err().map(Error::note);
    // If the status cannot be written, the probe reports its age. The outcome of `work` takes precedence.
    let _ = update(context, |status| {
        status.first_trouble = status.trouble.is_none();
        status.trouble = error_note;
    });
    outcome
}

/// Like [`run_recorded`], for a scheduled backup. No operator sees it fail, so the next log archiving must not clear
/// the failure.
pub(super) fn run_recorded_backup<T>(context: &Context, work: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    let outcome = work();
    let _ = update(context, |status| {
        if let Err(error) = &outcome {
            status.failed = Some(FailedBackup { at_s: now_s(), why: error.note() });
        }
    });
    outcome
}

/// Lists the target and writes the status file.
pub(super) fn update(context: &Context, change: impl FnOnce(&mut BackupStatus)) -> Result<(), Error> {
    let _lock = context::lock_status()?;
    let mut status = read().unwrap_or_else(|| BackupStatus { since_s: now_s(), ..BackupStatus::default() });
    if std::mem::replace(&mut status.snapshots_alone, context.config.interval_s == 0) {
        status.since_s = now_s();
    }
    change(&mut status);
    let (database, shared_files) = (Marker::database(context), Marker::files(context));
    status.database_history = database.merge_from_etcd(status.database_history);
    status.files_history = if context.config.files.is_empty() {
        BackupHistory::NoneYet
    } else {
        shared_files.merge_from_etcd(status.files_history)
    };
    let (mut latest, mut damaged) = (None, None);
    match context.backups() {
        Ok(mut backups) => {
            // A backup without a cluster ID that predates this host's configuration is another cluster's.
            let is_own = |r: &BackupRecord| r.cluster.is_some() || r.ended_s >= status.since_s;
            backups.retain(|b| !b.of_another && !b.record.without_primary && is_own(&b.record));
            let reliable_s = backups.iter().filter(|b| b.verified.is_some()).map(|b| b.record.begun_s).max();
            let failed = backups.extract_if(.., |b| b.failed.is_some()).map(|b| (b.record.begun_s, b.record.name));
            damaged = damage::warning("db", failed, reliable_s).filter(|_| !status.snapshots_alone);
            status.latest_s = backups.iter().map(|b| b.record.ended_s).max();
            status.database_history = database.update_after_listing(status.database_history, status.latest_s.is_some());
            let verified_s = backups.iter().filter_map(|b| Some(b.verified.as_ref()?.at_s)).max();
            let begun_s = backups.iter().map(|b| b.record.begun_s).max();
            status.failed.take_if(|failed| begun_s.max(verified_s) > Some(failed.at_s));
            status.verified_s = backups.iter().filter(|b| b.verified.is_some()).map(|b| b.record.ended_s).max();
            latest = backups.into_iter().map(|b| b.record).max_by_key(|record| record.ended_s);
        }
        Err(error) => status.trouble = status.trouble.or_else(|| Some(error.note())),
    }
    if let Ok(logs) = context.binlogs() {
        let spans = context.ownership(false).spans(&logs);
        status.binlogs_s = spans.iter().filter(|s| !s.of_another).map(|s| s.to_s).max().or(status.binlogs_s);
        status.gap_s = latest.and_then(|it| backup::gap_after(&it, &context.ownership(false).logs_for(&it, logs)));
    }
    status.kubernetes_s.take_if(|_| context.config.masters.is_empty() || context.config.shared_etcd);
    if context.config.files.is_empty() {
        (status.files_s, status.files_failed) = (None, None);
    } else if let Ok(present) = files::list_stored(context) {
        let latest_s = present.latest_verified(context.cluster_id()).map(|backup| backup.taken_s);
        status.files_history = shared_files.update_after_listing(status.files_history, latest_s.is_some());
        status.files_awaited = latest_s.is_none() && (status.files_awaited || status.files_s.is_none());
        status.files_s = latest_s.or(status.files_s).or(Some(now_s()));
        status.files_failed.take_if(|failed| latest_s >= Some(failed.at_s));
        let failed = present.damaged.iter().filter(|it| it.cluster == context.cluster_id());
        damaged = damaged.or_else(|| damage::warning("files", failed.map(|it| (it.taken_s, it.name())), latest_s));
    }
    let snapshots = [(EtcdInstance::Cluster, status.etcd_s), (EtcdInstance::Kubernetes, status.kubernetes_s)];
    let mut configured = snapshots.into_iter().filter(|(_, at_s)| at_s.is_some());
    status.damaged = damaged.or_else(|| configured.find_map(|(it, _)| snapshots::damage_warning(context, it)));
    status.gone = context.target.unavailable_reason();
    status.place = context.target.existing_directory().or(status.place);
    let path = Path::new(STATUS_PATH);
    let directory = path.parent().unwrap_or(Path::new(wire::STATE_DIR));
    fs::create_dir_all(directory).map_err(Error::file("cannot create the directory", directory))?;
    fs::set_permissions(directory, fs::Permissions::from_mode(0o755))
        .map_err(Error::file("cannot set the permissions of", directory))?;
    let bytes = serde_json::to_vec_pretty(&status).map_err(|e| Error::Other(e.to_string()))?;
    store::replace(path, &bytes, 0o644)
}
