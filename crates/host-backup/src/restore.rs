//! Restores a backup into a scratch instance: decrypt, prepare, replay the binary logs, check, and remove the instance.

use std::time::Instant;

use backup::{BackupName, Binlog, UnreachableTarget, encryption};
use host_database::mariadb::{Session, time_zone};
use host_system::Error;
use secret::Secret;
use wire::Note;
use wire::backup::{BackupRecord, DataAge, ListedBackup, Load, RecoveryTarget, RestoreResult};

use super::context::Context;
use super::progress::{self, ProgressWriter};
use super::scratch::ScratchServer;
use super::table_swap::LoadRequest;
use super::{
    accounts, backup_keys, check, damage, encrypted_objects, live_server, load, load_cleanup, now_s, replay,
    safety_backup, ship, status, table_list, take,
};

/// A test restore applies at most this many logs of 128 MiB. It only checks that they continue from the backup, and
/// many may have accumulated by then.
const MAX_TEST_RESTORE_LOGS: usize = 16;

struct RestoreJob<'a> {
    backup: &'a str,
    until: &'a RecoveryTarget,
    keys: &'a Secret,
    /// The data to load, and whether this host is promoted to primary first.
    load: Option<(&'a Load, bool)>,
    is_test: bool,
}

/// Runs a test restore, including the binary logs that follow the backup. Nothing is loaded.
pub(super) fn test_restore(context: &Context, name: &str, identity: &Secret) -> Result<RestoreResult, Error> {
    run(
        context,
        &RestoreJob { backup: name, until: &RecoveryTarget::Latest, keys: identity, load: None, is_test: true },
    )
}

/// Restores a backup; whatever happens, the scratch instance is gone afterwards.
pub(super) fn restore(
    context: &Context,
    name: &str,
    until: &RecoveryTarget,
    identity: &Secret,
    load: Option<(&Load, bool)>,
) -> Result<RestoreResult, Error> {
    let restored = run(context, &RestoreJob { backup: name, until, keys: identity, load, is_test: false })?;
    if load.is_none()
        && let Err(error) = mark_verified(context, &restored)
    {
        tracing::warn!(%error, "cannot record the verification");
    }
    Ok(restored)
}

/// An earlier verification is kept: a later time would clear the warning about a failed scheduled backup.
fn mark_verified(context: &Context, restored: &RestoreResult) -> Result<(), Error> {
    let (name, listed) = context.find_backup(&restored.backup)?;
    if listed.verified.is_some() || listed.of_another {
        return Ok(());
    }
    take::store_verification(context, &name, restored)?;
    status::update(context, |_| ())
}

fn find_key(context: &Context, name: &BackupName, listed: &ListedBackup, keys: &Secret) -> Result<Secret, Error> {
    backup_keys::find_backup_key(context, name, keys)
        .or_else(|error| damage::record(context, &name.object_name("age"), !listed.of_another, Err(error)))
}

/// Runs every check that does not need the restored data. The restore repeats them, because the operator may take long
/// to confirm it. Returns the age of the data, for that confirmation.
pub(super) fn precheck(
    context: &Context,
    request: &LoadRequest,
    keys: &Secret,
    will_promote: bool,
) -> Result<Option<DataAge>, Error> {
    let (parsed, listed) = context.find_backup(&request.backup)?;
    find_key(context, &parsed, &listed, keys)?;
    load::precheck(&request.load, will_promote)?;
    if load_cleanup::can_be_completed(&mut live_server::session()?, request)? {
        return Ok(None);
    }
    table_list::require_requested_tables(context, &parsed, &request.until, &request.load, keys)?;
    let (record, until) = (&listed.record, &request.until);
    let select = || -> Result<Result<Vec<Binlog>, UnreachableTarget>, Error> {
        Ok(backup::select_binlogs(record, until, &context.ownership(false).logs_for(record, context.binlogs()?)))
    };
    // The names of the archived logs do not show whether they reach a target that is not a time.
    if matches!(until, RecoveryTarget::Gtid(_) | RecoveryTarget::Latest) || select()?.is_err() {
        ship_current_log(context);
    }
    let logs = select()?.map_err(|gap| unreachable_target_error(record, until, gap))?;
    ScratchServer::check_space(record.raw_bytes)?;
    let end_s = logs.last().map_or(record.ended_s, |log| log.to_s);
    let as_of_s = match until {
        RecoveryTarget::Backup | RecoveryTarget::Latest => end_s,
        RecoveryTarget::Time(at_s) => *at_s,
        RecoveryTarget::Gtid(_) => replay::first_omitted_time(context, (record, &logs), until, keys)?.unwrap_or(end_s),
    };
    Ok(Some(DataAge { as_of_s, age_s: u64::try_from(now_s() - as_of_s).unwrap_or(0) }))
}

/// The recovery target may be in the live server's current log. If that server is gone, the shipped logs must suffice.
fn ship_current_log(context: &Context) {
    if let Err(error) = ship::ship(context) {
        tracing::warn!(%error, "cannot ship the current binary log");
    }
}

fn run(context: &Context, job: &RestoreJob<'_>) -> Result<RestoreResult, Error> {
    let started = Instant::now();
    let RestoreJob { backup: name, until, keys, load: wanted, is_test: trial } = *job;
    let (parsed, listed) = context.find_backup(name)?;
    let identity = &find_key(context, &parsed, &listed, keys)?;
    let request = wanted.map(|(load, will_promote)| {
        (LoadRequest { backup: name.to_owned(), until: until.clone(), load: load.clone() }, will_promote)
    });
    let with_duration = |restored: RestoreResult| RestoreResult {
        took_ms: u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX),
        ..restored
    };
    if let Some((request, will_promote)) = &request
        && let Some(ended) = load::check_or_resume(context, request, *will_promote)?
    {
        // The interrupted restore has left its scratch server's data.
        ScratchServer::discard()?;
        return Ok(with_duration(ended));
    }
    if let Some((request, _)) = &request {
        table_list::require_requested_tables(context, &parsed, until, &request.load, keys)?;
    }
    // Take and verify the safety backup before any live data is replaced.
    let mut safety_backup = match &request {
        Some((request, _)) if request.load.replace => Some(safety_backup::SafetyBackup::take(context, keys)?),
        _ => None,
    };
    if *until != RecoveryTarget::Backup {
        progress::start_stage("ship");
        ship_current_log(context);
    }
    let binlogs = context.ownership(false).logs_for(&listed.record, context.binlogs()?);
    let logs = match backup::select_binlogs(&listed.record, until, &binlogs) {
        // Without usable logs, only the backup is tested.
        Err(_) if trial => vec![],
        Ok(logs) if trial => logs.into_iter().take(MAX_TEST_RESTORE_LOGS).collect(),
        logs => logs.map_err(|gap| unreachable_target_error(&listed.record, until, gap))?,
    };

    let scratch = ScratchServer::new(listed.record.raw_bytes)?;
    let object = parsed.object_name("age");
    let restore_and_check = || {
        let mut session = unpack_and_start(context, &scratch, (&object, &listed.record), identity)?;
        progress::start_stage("replay");
        let replayed = replay::replay(context, (&scratch, &mut session), (&listed.record, &logs), until, keys)?;
        progress::start_stage("check");
        Ok((check::check(&mut session)?, replayed, session))
    };
    let (checked, (reached, logs_read), mut session) =
        damage::record(context, &object, !listed.of_another, restore_and_check())?;
    let mut restored = RestoreResult {
        backup: name.to_owned(),
        host: context.config.host.clone(),
        schemas: checked.schemas,
        binlogs: logs_read,
        binlogs_of: logs.first().map(|b| b.host.clone()),
        gtid: reached.gtid(),
        reached_s: reached.reached_s,
        checked: checked.tables,
        saved_as: safety_backup.as_ref().map(|s| s.name.to_string()),
        diverged: listed.record.diverged,
        other_time_zone: listed
            .record
            .time_zone
            .clone()
            .filter(|zone| time_zone::pinned_zone().is_some_and(|own| time_zone::differ(zone, &own))),
        ..RestoreResult::default()
    };
    if let Some((request, will_promote)) = &request {
        let loaded = load::load(context, (&scratch, &mut session), (request, *will_promote), restored);
        safety_backup::retain_if_needed(safety_backup.as_mut(), &loaded);
        restored = loaded.map_err(|error| table_list::explain_missing(context, &parsed, &request.load, keys, error))?;
        accounts::restore(&mut session, &request.load.accounts)?;
    }
    progress::start_stage("remove");
    drop((session, scratch));
    Ok(with_duration(restored))
}

fn unpack_and_start(
    context: &Context,
    scratch: &ScratchServer,
    (object, record): (&str, &BackupRecord),
    identity: &Secret,
) -> Result<Session, Error> {
    progress::start_stage_with_total("unpack", record.raw_bytes);
    let mut unpacking = scratch.unpack()?;
    let mut input = unpacking.stdin().ok_or_else(|| Error::Other("cannot open the stdin of mbstream".to_owned()))?;
    let opened = encryption::decrypt(context.target.read(object)?, object, identity, &mut ProgressWriter(&mut input));
    drop(input);
    match (opened, unpacking.wait_checked()) {
        // If mbstream fails, the pipe breaks, and its own error is the cause.
        (Err(encryption::EncryptionError::Io(e)), Err(error)) if e.kind() == std::io::ErrorKind::BrokenPipe => {
            return Err(error);
        }
        (Err(error), _) => return Err(encrypted_objects::encryption_error(context, object, error)),
        (Ok(_), ended) => ended?,
    }
    progress::start_stage("prepare");
    let mut session = scratch.start()?;
    if record.canary {
        check::require_canary(&mut session, &record.name)?;
    }
    Ok(session)
}

fn unreachable_target_error(record: &BackupRecord, until: &RecoveryTarget, gap: UnreachableTarget) -> Error {
    let note = Note::new(match gap {
        UnreachableTarget::BeforeBackup => "backup-before",
        UnreachableTarget::NoLogs => "backup-no-binlogs",
        UnreachableTarget::LogsEnd(_) => "backup-gap",
    });
    let end = if let UnreachableTarget::LogsEnd(at_s) = gap { backup::format_time(at_s) } else { String::new() };
    let note = note.with("backup", &record.name).with("ended", backup::format_time(record.ended_s)).with("end", end);
    Error::Noted(mark_future_target(note, until, now_s()))
}

/// A future target is probably a local time. Suggesting the end of the logs instead would also replay the mistake that
/// the operator wants to undo.
fn mark_future_target(note: Note, until: &RecoveryTarget, now_s: i64) -> Note {
    match until {
        RecoveryTarget::Time(at_s) if *at_s > now_s => {
            let target = backup::format_time(*at_s);
            let example = format!("{}+08:00", target.replace(' ', "T"));
            note.with("when", "future").with("target", target).with("example", example)
        }
        _ => note,
    }
}

/// Verifies the logs between the previous backup and this one, without a server. An unreadable log is thus reported
/// while the original may still exist, and not when a restore needs it.
pub(super) fn verify_logs_before(context: &Context, name: &BackupName, keys: &Secret) -> Result<(), Error> {
    let backups = context.backups()?;
    let Some(index) = backups.iter().position(|b| b.record.name == name.to_string()) else { return Ok(()) };
    let Some(earlier) = index.checked_sub(1).and_then(|i| backups.get(i)) else { return Ok(()) };
    let begun_s = backups.get(index).map_or(0, |b| b.record.begun_s);
    // A gap has ordinary causes, such as a rebuilt server. `db backup --list` shows where the logs resume.
    let binlogs = context.ownership(false).logs_for(&earlier.record, context.binlogs()?);
    let mut logs: Vec<Binlog> =
        backup::select_binlogs(&earlier.record, &RecoveryTarget::Time(begun_s), &binlogs).unwrap_or_default();
    // Later logs are read with the next backup.
    logs.retain(|log| log.from_s <= begun_s);
    progress::start_stage("logs");
    replay::verify_readable(context, &logs, keys)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_future_recovery_target_gets_a_time_zone_hint() {
        let gap = || Note::new("backup-gap");
        let note = mark_future_target(gap(), &RecoveryTarget::Time(86_400), 60_000);
        assert_eq!([&note.code, &note.args["when"]], ["backup-gap", "future"]);
        assert_eq!(note.args["target"], "1970-01-02 00:00:00");
        assert_eq!(backup::parse_until(&note.args["example"]), Some(RecoveryTarget::Time(86_400 - 8 * 3600)));
        for until in [RecoveryTarget::Time(59_999), RecoveryTarget::Time(60_000), RecoveryTarget::Latest] {
            assert_eq!(mark_future_target(gap(), &until, 60_000), gap());
        }
    }
}
