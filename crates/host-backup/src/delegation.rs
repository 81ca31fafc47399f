//! Has the Galera writer swap tables with triggers that another member has loaded. Only the writer can do that
//! safely: see [`host_database::swap::stale_triggers`].
//!
//! The loader records the change and offers it. The CLI sees that stage and asks the other members to publish. The writer
//! claims the change, carries it out and returns it. Each of these steps is a compare-and-swap on the load's owner.

use std::time::{Duration, Instant};

use host_database::galera::writer;
use host_database::mariadb::Session;
use host_system::Error;
use wire::backup::AWAITS_WRITER;

use super::change::{Change, recover};
use super::staged::{self, Alive, Left, SILENCE, Staged};
use super::{live, progress};

/// Owners that are no host names, so that no host takes the load for its own abandoned one.
const OFFERED: &str = "(offered)";
const WRITER: &str = "(writer)";
const RETURNED: &str = "(returned)";
/// Shorter than [`SILENCE`], because an offered load has no heartbeat.
const OFFER_LIMIT: Duration = Duration::from_secs(8);
const PAUSE: Duration = Duration::from_millis(100);

/// Returns the change as the writer has left it, or `None` if the writer did not claim it. Either way, `host` owns the load
/// again. Its heartbeat must not run meanwhile.
pub(super) fn delegate(session: &mut Session, staged: &Staged, host: &str) -> Result<Option<Change>, Error> {
    if !staged.transfer(session, host, OFFERED)? {
        return Ok(None);
    }
    progress::stage(AWAITS_WRITER);
    let (mut last_seen, mut since) = (None::<Left>, Instant::now());
    loop {
        std::thread::sleep(PAUSE);
        // The swap can abort this read, and so can the loss of the writer.
        if let Ok(Some(left)) = live::session().and_then(|mut session| Ok(staged.find(&mut session)?)) {
            if last_seen.as_ref().is_none_or(|last| (&last.host, last.beat) != (&left.host, left.beat)) {
                since = Instant::now();
            }
            let patience = match left.host.as_str() {
                OFFERED => OFFER_LIMIT,
                WRITER => SILENCE,
                _ => Duration::ZERO,
            };
            if since.elapsed() >= patience && staged.transfer(session, &left.host, host)? {
                if left.host == OFFERED {
                    return Ok(None);
                }
                return staged.find(session)?.ok_or_else(unreadable)?.noted(session).map(Some);
            }
            last_seen = Some(left);
        }
        if since.elapsed() > SILENCE * 2 {
            return Err(unreadable());
        }
    }
}

fn unreadable() -> Error {
    Error::Damaged("the record of the restore is unreadable".to_owned())
}

/// Carries out the offered change, if this member is the writer.
pub(super) fn publish() -> Result<(), Error> {
    let mut session = live::patient_session()?;
    if writer::is_elsewhere(&mut session)? {
        return Ok(());
    }
    // The offer may not have reached this member yet.
    writer::keep_up(&mut session)?;
    let Some(left) = staged::left(&mut session)?.into_iter().find(|left| left.host == OFFERED) else { return Ok(()) };
    let change: Change = left.noted(&mut session)?;
    let staged = &left.staged;
    if !staged.transfer(&mut session, OFFERED, WRITER)? {
        return Ok(());
    }
    let alive = Alive::new(staged);
    if let Err(error) = change.carry_out(&mut session, staged) {
        session = live::patient_session()?;
        // The loader has taken over if this member was cut off.
        if staged.find(&mut session)?.is_none_or(|left| left.host != WRITER) {
            return Ok(());
        }
        // The loader repeats this, and reports its failure.
        drop(recover(staged, &change));
        if let Some(left) = staged.find(&mut session)? {
            let failed = Change { failure: Some(error.note()), ..left.noted(&mut session)? };
            staged.note(&mut session, left.changed, &failed)?;
        }
    }
    drop(alive);
    staged.transfer(&mut session, WRITER, RETURNED).map(drop)
}
