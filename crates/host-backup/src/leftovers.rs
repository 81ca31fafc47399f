//! What loads leave in the live database: the one that has just ended, and those that were cut off, by the loss of the host
//! that loaded or of its server. Whoever loads next ends them first.

use host_database::galera::writer;
use host_database::mariadb::Session;
use host_system::Error;
use wire::Note;
use wire::backup::Restored;

use super::change::{Asked, Change};
use super::context::Context;
use super::staged::{Left, Phase, Staged, left, sweep};
use super::{grants, live, progress, ship};

/// Whether the very same was asked for before, and has come so far that only its end is missing.
pub(super) fn can_be_ended(session: &mut Session, asked: &Asked) -> Result<bool, Error> {
    let all = left(session)?;
    Ok(all.iter().any(|left| is_same(session, left, asked)))
}

fn is_same(session: &mut Session, left: &Left, asked: &Asked) -> bool {
    let unheard = left.changed && left.phase != Phase::Kept;
    unheard && left.noted::<Change>(session).is_ok_and(|change| change.asked == *asked)
}

/// Ends every load that was cut off: forwards where its tables serve, back where they do not. What came of the one that is
/// asked for again, if it was brought to its end.
pub(super) fn settle(context: &Context, asked: &Asked) -> Result<Option<Restored>, Error> {
    let mut session = live::patient_session()?;
    let mut ended = None;
    for left in left(&mut session)? {
        progress::stage("settle");
        if !left.is_abandoned(&mut session, &context.config.host)? {
            let note = Note::new("backup-load-under-way").with("what", &left.what);
            return Err(Error::Noted(note.with("host", &left.host)));
        }
        let same = is_same(&mut session, &left, asked);
        let change = match left.noted::<Change>(&mut session) {
            Ok(change) => Some(change),
            // It was still loading, and nothing live was to change yet.
            Err(_) if !left.changed && left.phase == Phase::Loading => None,
            Err(error) => return Err(error),
        };
        let serves = match &change {
            Some(change) => change.settle(&mut session, &left)?,
            None => false,
        };
        match change {
            Some(change) if serves => {
                let restored = finished(context, &left.staged, &change)?;
                ended = ended.or(same.then_some(Restored { ended: true, ..restored }));
            }
            _ => left.staged.remove(&mut session)?,
        }
    }
    sweep(&mut session)?;
    Ok(ended)
}

/// Ends the interrupted swaps without the backups. The replaced tables stay until a later restore can verify their backup.
pub(super) fn settle_swaps() -> Result<Vec<Note>, Error> {
    let mut session = live::brief_session()?;
    if !session.writable()? || writer::is_elsewhere(&mut session)? {
        return Ok(vec![]);
    }
    let (mut session, mut notes) = (live::patient_session()?, Vec::new());
    for left in left(&mut session)?.into_iter().filter(|left| left.phase == Phase::Changing) {
        // No host name, because this process does not hold the lock that excludes a restore on this host.
        if !left.is_abandoned(&mut session, "")? {
            continue;
        }
        let note = if left.noted::<Change>(&mut session)?.settle(&mut session, &left)? {
            Note::new("restore-swap-completed")
        } else {
            left.staged.remove(&mut session)?;
            Note::new("restore-swap-reverted")
        };
        notes.push(note.with("what", &left.what));
    }
    Ok(notes)
}

/// What was loaded serves: tells what is to be known of it, and lets go what it replaced.
pub(super) fn finished(context: &Context, staged: &Staged, change: &Change) -> Result<Restored, Error> {
    let mut session = live::patient_session()?;
    let mut restored = change.restored.clone();
    for key in change.keys.iter().chain(&change.own_keys) {
        restored.dangling.extend(key.dangling(&mut session)?);
    }
    restored.dangling.sort_by(|a, b| (&a.table, &a.refers_to).cmp(&(&b.table, &b.refers_to)));
    restored.dangling.dedup();
    for home in change.homes.iter().filter(|h| h.made) {
        restored.open_to.extend(grants::of(&mut session, &home.schema)?.into_keys());
        if restored.open_to.is_empty() {
            restored.open_to.push("'root'@'localhost'".to_owned());
        }
    }
    restored.open_to.sort();
    restored.open_to.dedup();
    progress::stage("remove");
    match proved(context, change) {
        Ok(()) => staged.remove(&mut session)?,
        Err(error) => {
            tracing::warn!(%error, "verification failed; keeping the replaced data in the database");
            staged.enter(&mut session, true, Phase::Kept)?;
            let places = (0..change.homes.len()).map(|place| staged.replaced(place));
            restored.kept = Some(places.collect::<Vec<_>>().join(", "));
        }
    }
    Ok(restored)
}

/// Proves that what was replaced can be had again: the backup from before is there, and so is what was written since.
fn proved(context: &Context, change: &Change) -> Result<(), Error> {
    if change.go.is_empty() {
        return Ok(());
    }
    context.backup(change.restored.saved_as.as_deref().unwrap_or_default())?;
    ship::ship(context)?;
    Ok(())
}
