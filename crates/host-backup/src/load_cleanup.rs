//! Cleans up after a load, which copies restored tables into the live database. If a load was interrupted by the loss
//! of its host or server, the next load first completes it or rolls it back.

use host_database::galera::writer;
use host_database::mariadb::Session;
use host_system::Error;
use wire::Note;
use wire::backup::RestoreResult;

use super::context::Context;
use super::staged::{LoadRecord, Phase, StagingSchemas, drop_orphans, list_loads};
use super::table_swap::{Change, LoadRequest};
use super::{grants, live_server, progress, ship};

/// Whether an earlier run of the same request has swapped the tables, and only needs to be completed.
pub(super) fn can_be_completed(session: &mut Session, request: &LoadRequest) -> Result<bool, Error> {
    let all = list_loads(session)?;
    Ok(all.iter().any(|record| is_unreported_run_of(session, record, request)))
}

fn is_unreported_run_of(session: &mut Session, record: &LoadRecord, request: &LoadRequest) -> bool {
    let unreported = record.is_swapped && record.phase != Phase::Kept;
    unreported && record.read_change::<Change>(session).is_ok_and(|change| change.request == *request)
}

/// Completes every interrupted load whose tables are live, and rolls back the others. Returns the result of the one
/// that matches `request`, if it was completed.
pub(super) fn resolve_interrupted_loads(
    context: &Context,
    request: &LoadRequest,
) -> Result<Option<RestoreResult>, Error> {
    let mut session = live_server::long_session()?;
    let mut result = None;
    for record in list_loads(&mut session)? {
        progress::start_stage("settle");
        if !record.is_abandoned(&mut session, &context.config.host)? {
            let note = Note::new("backup-load-under-way").with("what", &record.display_name);
            return Err(Error::Noted(note.with("host", &record.host)));
        }
        let is_retry = is_unreported_run_of(&mut session, &record, request);
        let change = match record.read_change::<Change>(&mut session) {
            Ok(change) => Some(change),
            // The load was still copying, and had not recorded a change to live data.
            Err(_) if !record.is_swapped && record.phase == Phase::Loading => None,
            Err(error) => return Err(error),
        };
        let is_live = match &change {
            Some(change) => change.complete_or_roll_back(&mut session, &record)?,
            None => false,
        };
        match change {
            Some(change) if is_live => {
                let restored = finish(context, &record.staged, &change)?;
                result = result.or(is_retry.then_some(RestoreResult { ended: true, ..restored }));
            }
            _ => record.staged.remove(&mut session)?,
        }
    }
    drop_orphans(&mut session)?;
    Ok(result)
}

/// Completes or rolls back interrupted swaps without access to the backups. The replaced tables are kept until a later
/// restore can verify their backup.
pub(super) fn resolve_interrupted_swaps() -> Result<Vec<Note>, Error> {
    let mut session = live_server::brief_session()?;
    if !session.is_writable()? || writer::is_another_member_writer(&mut session)? {
        return Ok(vec![]);
    }
    let (mut session, mut notes) = (live_server::long_session()?, Vec::new());
    for record in list_loads(&mut session)?.into_iter().filter(|record| record.phase == Phase::Changing) {
        // No host name, because this process does not hold the lock that excludes a restore on this host.
        if !record.is_abandoned(&mut session, "")? {
            continue;
        }
        let note = if record.read_change::<Change>(&mut session)?.complete_or_roll_back(&mut session, &record)? {
            Note::new("restore-swap-completed")
        } else {
            record.staged.remove(&mut session)?;
            Note::new("restore-swap-reverted")
        };
        notes.push(note.with("what", &record.display_name));
    }
    Ok(notes)
}

/// Once the loaded tables are live, builds the result and drops the replaced data if it is recoverable.
pub(super) fn finish(context: &Context, staged: &StagingSchemas, change: &Change) -> Result<RestoreResult, Error> {
    let mut session = live_server::long_session()?;
    let mut restored = change.restored.clone();
    for key in change.keys.iter().chain(&change.own_keys) {
        restored.dangling.extend(key.dangling(&mut session)?);
    }
    restored.dangling.sort_by(|a, b| (&a.table, &a.refers_to).cmp(&(&b.table, &b.refers_to)));
    restored.dangling.dedup();
    for destination in change.schema_changes.iter().filter(|it| it.is_new) {
        restored.open_to.extend(grants::schema_privileges(&mut session, &destination.schema)?.into_keys());
        if restored.open_to.is_empty() {
            restored.open_to.push("'root'@'localhost'".to_owned());
        }
    }
    restored.open_to.sort();
    restored.open_to.dedup();
    progress::start_stage("remove");
    match ensure_recoverable(context, change) {
        Ok(()) => staged.remove(&mut session)?,
        Err(error) => {
            tracing::warn!(%error, "verification failed; keeping the replaced data in the database");
            staged.set_phase(&mut session, true, Phase::Kept)?;
            let schemas = (0..change.schema_changes.len()).map(|index| staged.replaced_schema(index));
            restored.kept = Some(schemas.collect::<Vec<_>>().join(", "));
        }
    }
    Ok(restored)
}

/// Ensures that the replaced data is recoverable: the backup from just before the load exists, and the logs since then
/// are archived.
fn ensure_recoverable(context: &Context, change: &Change) -> Result<(), Error> {
    if change.outgoing.is_empty() {
        return Ok(());
    }
    context.find_backup(change.restored.saved_as.as_deref().unwrap_or_default())?;
    ship::ship(context)?;
    Ok(())
}
