//! Takes a backup: the output of mariabackup is compressed, encrypted and streamed to the target.

use std::path::Path;
use std::process::Stdio;
use std::{fs, io};

use backup::BackupName;
use backup::encryption::ObjectEncryptor;
use host_database::mariadb::{DATA_DIR, data_size};
use host_system::Error;
use host_system::command::ChildProcess;
use secret::Secret;
use wire::Note;
use wire::backup::{BackupRecord, ListedBackup, RestoreResult, Verification};
use wire::transfer::Kind;

use super::catch_up::Completeness;
use super::context::Context;
use super::encrypted_objects::encryption_error;
use super::progress::{self, ProgressWriter};
use super::{backup_keys, backup_sets, live_server, now_s, restore, table_list};

/// A temporary directory for mariabackup's metadata. No data is written here.
const METADATA_DIR: &str = "/run/quorate/backup";

/// Takes a backup, verifies it if the key is given, and applies retention. Also returns the names of the deleted
/// backups.
pub(super) fn take(
    context: &Context,
    completeness: Completeness,
    identity: Option<&Secret>,
) -> Result<(ListedBackup, Vec<String>), Error> {
    let (name, record) = take_unverified(context, completeness, None)?;
    let mut listed = ListedBackup { record, verified: None, failed: None, reaches_s: None, of_another: false };
    if let Some(identity) = identity {
        listed.verified = Some(verify(context, &name.to_string(), identity)?);
        backup_keys::adopt_legacy_backups(context, identity)?;
    }
    super::record_history(Note::new("history-database-backup").with("name", &name));
    progress::start_stage("remove");
    Ok((listed, prune(context, identity.is_some())?))
}

pub(super) fn take_unverified(
    context: &Context,
    completeness: Completeness,
    held_until_s: Option<i64>,
) -> Result<(BackupName, BackupRecord), Error> {
    let name = BackupName { started_s: now_s(), host: context.config.host.clone() };
    progress::start_stage("copy");
    // Writing the `begun` marker first checks that the target is available, and stops other hosts from starting a
    // backup too.
    context.target.put(&name.object_name("begun"), context.begun_marker_content())?;
    let written = write_backup(context, &name, completeness, held_until_s);
    if written.is_err() {
        let _ = context.target.remove(&name.object_name(table_list::OBJECT_SUFFIX));
    }
    let marker_removed = context.target.remove(&name.object_name("begun"));
    let record = written?;
    marker_removed?;
    Ok((name, record))
}

/// Runs a test restore, and stores the result next to the backup.
pub(super) fn verify(context: &Context, name: &str, identity: &Secret) -> Result<Verification, Error> {
    let (parsed, _) = context.find_backup(name)?;
    let restored = restore::test_restore(context, name, identity)?;
    let verification = store_verification(context, &parsed, &restored)?;
    restore::verify_logs_before(context, &parsed, identity)?;
    Ok(verification)
}

pub(super) fn store_verification(
    context: &Context,
    name: &BackupName,
    restored: &RestoreResult,
) -> Result<Verification, Error> {
    let verification = Verification {
        host: context.config.host.clone(),
        at_s: now_s(),
        took_ms: restored.took_ms,
        tables: restored.schemas.iter().map(|s| s.tables).sum(),
        rows: restored.schemas.iter().map(|s| s.rows).sum(),
    };
    context.put_json(&name.object_name("verified"), &verification).map(|()| verification)
}

fn write_backup(
    context: &Context,
    name: &BackupName,
    completeness: Completeness,
    held_until_s: Option<i64>,
) -> Result<BackupRecord, Error> {
    let mut session = live_server::session()?;
    let server = live_server::version(&mut session)?;
    let canary = live_server::write_canary(&mut session, &name.to_string())?;
    drop(session);
    // The table list is useful, but its failure must not prevent the backup.
    if let Err(error) = table_list::write(context, name) {
        tracing::warn!(%error, "cannot record the backup's table list");
    }
    let _ = fs::remove_dir_all(METADATA_DIR);
    fs::create_dir_all(METADATA_DIR).map_err(Error::file("cannot create the directory", METADATA_DIR))?;
    let object_name = name.object_name("age");
    let object = context.target.write(&object_name)?;
    let mut sealer =
        ObjectEncryptor::new(object, &object_name, &context.credentials.recipient, &context.credentials.seal)
            .map_err(|e| encryption_error(context, &object_name, e))?;
    let metadata_option = format!("--extra-lsndir={METADATA_DIR}");
    let socket = format!("--socket={}", host_database::mariadb::SOCKET);
    let target = format!("--target-dir={METADATA_DIR}");
    let arguments = ["--backup", "--stream=mbstream", "--user=root", &socket, &metadata_option, &target];
    let mut copy = ChildProcess::start("mariabackup", &arguments, &[], Stdio::null(), Stdio::piped())?;
    let mut stream = copy.stdout().ok_or_else(|| Error::Other("cannot open the stdout of mariabackup".to_owned()))?;
    let mut meter = progress::start_upload(Kind::DatabaseBackup, data_size(Path::new(DATA_DIR)));
    let copied = io::copy(&mut stream, &mut meter.wrap(ProgressWriter(&mut sealer)));
    // If mariabackup failed, its error is the cause. If the target failed, mariabackup only reports a broken pipe.
    drop(stream);
    match (copied, copy.wait_checked()) {
        (Ok(_), ended) => ended?,
        (Err(error), _) => return Err(context.target.wrap_error(&error)),
    }
    // MariaDB 11.1 renamed `xtrabackup_info`.
    let read = |name| fs::read_to_string(Path::new(METADATA_DIR).join(name)).ok();
    let metadata = ["mariadb_backup_info", "xtrabackup_info"].into_iter().find_map(read).unwrap_or_default();
    let _ = fs::remove_dir_all(METADATA_DIR);
    let (object, raw_bytes, stored_bytes) = sealer.finish().map_err(|e| encryption_error(context, &object_name, e))?;
    object.finish().map_err(|e| context.target.wrap_error(&e))?;
    let record = BackupRecord {
        name: name.to_string(),
        cluster: context.credentials.cluster.clone(),
        host: name.host.clone(),
        begun_s: name.started_s,
        ended_s: now_s(),
        stored_bytes,
        raw_bytes,
        server,
        gtid: parse_gtid(&metadata),
        canary,
        held_until_s,
        without_primary: completeness == Completeness::ReceivedOnly,
        diverged: host_database::galera::may_differ(),
        time_zone: host_database::mariadb::time_zone::pinned_zone(),
    };
    if let Err(error) = context.put_json(&name.object_name("json"), &record) {
        let _ = context.target.remove(&object_name);
        return Err(error);
    }
    Ok(record)
}

/// Parses the GTID from mariabackup's metadata: `binlog_pos = filename 'mariadb-bin.000003', position '790', GTID of
/// the last change '0-1-6'`.
fn parse_gtid(description: &str) -> String {
    let line = description.lines().find(|l| l.starts_with("binlog_pos"));
    line.and_then(|l| l.split_once("GTID of the last change '")?.1.split_once('\''))
        .map(|(g, _)| g.to_owned())
        .unwrap_or_default()
}

/// Removes one of this cluster's backups. The `begun` marker identifies the remains of an interrupted removal.
pub(super) fn remove(context: &Context, name: &BackupName) -> Result<(), Error> {
    context.target.put(&name.object_name("begun"), context.begun_marker_content())?;
    // The record is removed first: without it, the rest no longer counts as a backup.
    ["json", "verified", "failed", table_list::OBJECT_SUFFIX, "age", "begun"]
        .iter()
        .try_for_each(|kind| context.target.remove(&name.object_name(kind)))
}

/// Applies retention, and removes the remains of this host's interrupted backups. `proven` means that a key has shown
/// which backups of older versions are this cluster's.
pub(super) fn prune(context: &Context, proven: bool) -> Result<Vec<String>, Error> {
    context.target.abort_stale_uploads(&context.config.host, now_s());
    let (backups, binlogs) = (context.backups()?, context.binlogs()?);
    let mut expired =
        backup::select_expired(context.config.keep, &backups, &binlogs, context.ownership(proven), now_s());
    // Keep the backups that belong to a backup set, but not their binary logs: a set is restored without them.
    let in_sets = backup_sets::referenced_backups(context, |set| Some(set.database?.backup))?;
    expired.backups.retain(|name| !in_sets.contains(name));
    for name in expired.backups.iter().filter_map(|n| BackupName::parse(n)) {
        remove(context, &name)?;
    }
    for binlog in &expired.binlogs {
        context.target.remove(&binlog.object_name())?;
    }
    let complete: Vec<_> = backups.iter().map(|b| b.record.name.as_str()).collect();
    for object in context.target.list("base/")? {
        // This host takes one backup at a time, so any other marker of its own is left from an interruption.
        if let Some((name, "begun")) = BackupName::from_object_name(&object)
            && name.host == context.config.host
            && context.target.get(&object, 1 << 10).unwrap_or_default() == context.begun_marker_content()
        {
            if complete.contains(&name.to_string().as_str()) {
                context.target.remove(&object)?;
            } else {
                context.target.remove_partial(&name.object_name("age"));
                remove(context, &name)?;
            }
        }
    }
    Ok(expired.backups)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_gtid_is_parsed_from_mariabackup_metadata() {
        let line = "binlog_pos = filename 'mariadb-bin.000003', position '790', GTID of the last change '0-1-6,1-2-3'";
        assert_eq!(parse_gtid(&format!("uuid = x\n{line}\ninnodb_from_lsn = 0\n")), "0-1-6,1-2-3");
        assert_eq!(parse_gtid("uuid = x\n"), "");
    }
}
