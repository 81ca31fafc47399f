//! Takes, archives, verifies and restores the backups of this host's database. The host's timers run this code, and so
//! does the helper on an operator's request.
//!
//! The `backup` crate makes the decisions, and this crate does the I/O. Backups are streamed without temporary files. A
//! failure leaves no partial backup: a backup counts only once its record exists, which is written last.

mod accounts;
mod adjust;
mod backup_keys;
mod backup_sets;
mod catch_up;
mod check;
mod context;
mod copy;
mod damage;
mod delegation;
mod encrypted_objects;
mod etcd_marker;
mod files;
mod grants;
mod live_server;
mod load;
mod load_cleanup;
mod peer_logs;
mod prepared;
pub mod probe;
mod progress;
mod replay;
mod restore;
mod restore_status;
mod safety_backup;
mod schema;
mod schema_objects;
mod scratch;
mod script;
mod search;
mod ship;
mod snapshots;
mod staged;
mod status;
mod table_list;
mod table_swap;
mod tables;
mod take;
mod tar;
mod target;
mod timers;
mod volumes;

pub(crate) use catch_up::is_diverged;
use context::Context;
pub use files::StalenessCheck;
use host_system::Error;
pub use snapshots::{open as open_snapshot, open_pki};
pub use staged::{load_in_progress, probe_interrupted as probe_interrupted_loads};
pub(crate) use status::inherit as inherit_status;
pub(crate) use target::unavailable_reason;
pub use timers::{run_archive_timer, run_backup_timer, run_files_timer, run_snapshot_timer};
use wire::backup::{BackupReply, BackupRequest};
use wire::etcd::snapshot::EtcdInstance;

/// Handles a request from the CLI. `is_abandoned` reports whether the CLI has disconnected.
pub fn handle_request(
    request: BackupRequest,
    is_abandoned: &dyn Fn() -> bool,
    ensure_current: StalenessCheck,
) -> Result<BackupReply, Error> {
    // The first three requests must work without a backup configuration, which only the backup hosts have.
    match request {
        BackupRequest::Progress => Ok(progress::read()),
        BackupRequest::Settle => Ok(BackupReply::Settled { notes: load_cleanup::resolve_interrupted_swaps()? }),
        BackupRequest::Publish => delegation::publish().map(|()| BackupReply::Settled { notes: vec![] }),
        request => handle_with_context(request, is_abandoned, ensure_current),
    }
}

fn handle_with_context(
    request: BackupRequest,
    is_abandoned: &dyn Fn() -> bool,
    ensure_current: StalenessCheck,
) -> Result<BackupReply, Error> {
    let context = Context::load()?;
    Ok(match request {
        BackupRequest::Maker => {
            let state = live_server::server_state(&context.config.host);
            BackupReply::Maker { serves: state.is_serving, writes: state.is_writer, behind: state.is_behind }
        }
        BackupRequest::Take { identity, etcd } => {
            let completeness = catch_up::catch_up().or_else(|error| status::run_recorded(&context, || Err(error)))?;
            let _lock = context::try_lock_database()?;
            if etcd {
                snapshots::take(&context, EtcdInstance::Cluster, true)?;
            }
            let (backup, removed) =
                status::run_recorded(&context, || take::take(&context, completeness, identity.as_ref()))?;
            BackupReply::Taken { backup, removed, own_disk: context.target.is_on_local_disk() }
        }
        BackupRequest::TakeSnapshots => {
            EtcdInstance::ALL.into_iter().try_for_each(|instance| snapshots::take(&context, instance, true))?;
            BackupReply::SnapshotsTaken
        }
        BackupRequest::List => {
            let (mut backups, logs) = (context.backups()?, context.binlogs()?);
            for backup in &mut backups {
                backup.reaches_s = backup::latest_recoverable_time(
                    &backup.record,
                    &context.ownership(false).logs_for(&backup.record, logs.clone()),
                );
            }
            let binlogs = context.ownership(false).spans(&logs);
            let [snapshots, of_kubernetes] = EtcdInstance::ALL.map(|instance| snapshots::list(&context, instance));
            let (snapshots, of_kubernetes) = (snapshots?, of_kubernetes?);
            BackupReply::Listed {
                backups,
                binlogs,
                snapshots,
                of_kubernetes,
                own_disk: context.target.is_on_local_disk(),
            }
        }
        BackupRequest::Restore { backup, until, identity, load, lead: will_promote } => {
            let _lock = context::try_lock_database()?;
            let wanted = load.as_ref().map(|l| (l, will_promote));
            let work = || restore::restore(&context, &backup, &until, &identity, wanted);
            // Only a restore into the live database records its outcome: any other restore is useless once the CLI has
            // disconnected.
            BackupReply::Restored(match &load {
                Some(load) => restore_status::run_recorded(&load::display_name(load), is_abandoned, work)?,
                None => work()?,
            })
        }
        BackupRequest::CheckRestore { backup, until, identity, load, lead: will_promote } => {
            let _lock = context::try_lock_database()?;
            let request = table_swap::LoadRequest { backup, until, load };
            BackupReply::RestoreChecked { age: restore::precheck(&context, &request, &identity, will_promote)? }
        }
        BackupRequest::Search { filter, identity } => {
            BackupReply::Searched(search::search(&context, &filter, &identity, is_abandoned)?)
        }
        BackupRequest::TakeFiles { identity } => {
            let _lock = context::try_lock_files()?;
            let backups = vec![files::take(&context, Some(&identity), ensure_current)?];
            status::update(&context, |_| ())?;
            BackupReply::Files { backups, own_disk: context.target.is_on_local_disk() }
        }
        BackupRequest::ListFiles => {
            BackupReply::Files { backups: files::list(&context)?, own_disk: context.target.is_on_local_disk() }
        }
        BackupRequest::VerifyFiles { backup, identity } => {
            let _lock = context::try_lock_files()?;
            let (entries, bytes) = files::verify(&context, &backup, &identity)?;
            BackupReply::FilesVerified { entries, bytes }
        }
        BackupRequest::RestoreFiles { backup, identity, paths, under } => {
            let _lock = context::try_lock_files()?;
            let (path, missed) = files::restore(&context, &backup, &identity, &paths, &under)?;
            BackupReply::FilesRestored { path, missed }
        }
        BackupRequest::StageVolumes { backup, identity } => {
            let _lock = context::try_lock_files()?;
            let (path, missed) = volumes::stage(&context, &backup, &identity)?;
            BackupReply::FilesRestored { path, missed }
        }
        BackupRequest::ReplaceVolumes => {
            let _lock = context::try_lock_files()?;
            BackupReply::VolumesReplaced { previous: volumes::replace()? }
        }
        BackupRequest::ListSchemas => BackupReply::Schemas(accounts::users_by_schema()?),
        BackupRequest::ListSets => BackupReply::Sets(backup_sets::list(&context)?),
        BackupRequest::StoreSet(set) => {
            backup_sets::store(&context, &set)?;
            BackupReply::Sets(vec![set])
        }
        BackupRequest::Progress | BackupRequest::Settle | BackupRequest::Publish => {
            handle_request(request, is_abandoned, ensure_current)?
        }
    })
}

/// Records a completed backup in the history. Failures are recorded through the probe.
fn record_history(note: wire::Note) {
    host_system::history::record_event(wire::history::Topic::Backup, Some("backup"), note);
}

fn now_s() -> i64 {
    time::OffsetDateTime::now_utc().unix_timestamp()
}
