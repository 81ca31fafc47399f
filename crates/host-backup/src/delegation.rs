//! Delegates the swap of tables with triggers to the Galera writer if another member has loaded them. Only the writer
//! can swap them safely: see [`host_database::swap::stale_triggers`].
//!
//! The loading host records the change and offers it, while the CLI repeatedly calls [`publish`] on the members. The
//! writer claims the change, applies it and hands it back. If the writer is lost, the loading host offers the change to
//! the next writer. Each step is a compare-and-swap on the owner in the [`LoadRecord`].

use std::time::{Duration, Instant};

use host_database::galera::writer;
use host_database::mariadb::Session;
use host_system::Error;
use wire::Note;
use wire::backup::AWAITS_WRITER;

use super::staged::{self, HEARTBEAT_TIMEOUT, HeartbeatGuard, LoadRecord, StagingSchemas};
use super::table_swap::{Change, Outcome};
use super::{live_server, progress};

// Special values of a load's owner. They must not be host names, because that host would treat the load as its own
// abandoned one.
const OFFERED: &str = "(offered)";
/// Offered again, after the loss of a writer that had started the swap.
const ORPHANED: &str = "(orphaned)";
const RETURNED: &str = "(returned)";
/// Shorter than [`HEARTBEAT_TIMEOUT`], because an offered load has no heartbeat.
const OFFER_TIMEOUT: Duration = Duration::from_secs(12);
/// How long queries on the local member may fail. The swap aborts some, and so does the loss of the writer.
const ERROR_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Offers the change to the writer, and waits for the outcome. `host` owns the load, and must stop its heartbeat first.
pub(super) fn delegate(staged: &StagingSchemas, host: &str) -> Outcome {
    progress::start_stage(AWAITS_WRITER);
    let mut handover = Handover { staged, host, seen: None, seen_since: Instant::now(), was_offered: false };
    let mut last_success = Instant::now();
    loop {
        match live_server::session().and_then(|mut session| handover.advance(&mut session)) {
            Ok(Some(outcome)) => return outcome,
            Ok(None) => last_success = Instant::now(),
            // The writer may still be working, so nothing is rolled back.
            Err(error) if last_success.elapsed() > ERROR_TIMEOUT => return Outcome::Interrupted(error.note()),
            Err(_) => {}
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

struct Handover<'a> {
    staged: &'a StagingSchemas,
    host: &'a str,
    /// The owner and its last heartbeat.
    seen: Option<(String, i64)>,
    seen_since: Instant,
    was_offered: bool,
}

impl Handover<'_> {
    fn advance(&mut self, session: &mut Session) -> Result<Option<Outcome>, Error> {
        let record = find(session, self.staged)?;
        let current = Some((record.host.clone(), record.heartbeat_s));
        if self.seen != current {
            (self.seen, self.seen_since) = (current, Instant::now());
        }
        let (waited, unavailable) = (self.seen_since.elapsed(), Note::new("restore-writer-unavailable"));
        self.was_offered |= record.host != self.host;
        let outcome = match record.host.as_str() {
            _ if !self.was_offered => return record.transfer(session, OFFERED).map(|_| None),
            RETURNED => record.read_change::<Change>(session)?.outcome.unwrap_or(Outcome::Interrupted(unavailable)),
            OFFERED if waited > OFFER_TIMEOUT => Outcome::RolledBack(unavailable),
            ORPHANED if waited > OFFER_TIMEOUT => Outcome::Interrupted(unavailable),
            OFFERED | ORPHANED => return Ok(None),
            _ if waited > HEARTBEAT_TIMEOUT => return record.transfer(session, ORPHANED).map(|_| None),
            _ => return Ok(None),
        };
        Ok(record.transfer(session, self.host)?.then_some(outcome))
    }
}

fn find(session: &mut Session, staged: &StagingSchemas) -> Result<LoadRecord, Error> {
    staged.find(session)?.ok_or_else(|| Error::Other("the record of the restore is missing".to_owned()))
}

/// Applies the offered change, if this member is the writer.
pub(super) fn publish() -> Result<(), Error> {
    let Some(host) = writer::local_name_if_writer(&mut live_server::brief_session()?)? else { return Ok(()) };
    let mut session = live_server::long_session()?;
    // The offer may not have reached this member yet.
    writer::wait_until_applied(&mut session)?;
    let offer = staged::list_loads(&mut session)?
        .into_iter()
        .find(|record| [OFFERED, ORPHANED].contains(&record.host.as_str()));
    let Some(offer) = offer else { return Ok(()) };
    let (staged, owner) = (&offer.staged, format!("{host} (writer)"));
    let change: Change = offer.read_change(&mut session)?;
    if !offer.transfer(&mut session, &owner)? {
        return Ok(());
    }
    let heartbeat = HeartbeatGuard::new(staged);
    let result = match offer.host.as_str() {
        OFFERED => change.apply(&mut session, staged).map_err(|error| error.note()),
        _ => Err(Note::new("restore-writer-lost")),
    };
    // The next writer has taken over if this member was cut off.
    let mut session = live_server::long_session()?;
    if find(&mut session, staged)?.host != owner {
        return Ok(());
    }
    let outcome = result.map_or_else(|cause| change.recover(staged, cause), |()| Outcome::Completed);
    drop(heartbeat);
    let record = find(&mut session, staged)?;
    if record.host == owner {
        let finished = Change { outcome: Some(outcome), ..record.read_change(&mut session)? };
        staged.write_change(&mut session, record.is_swapped, &finished)?;
        record.transfer(&mut session, RETURNED)?;
    }
    Ok(())
}
