//! Starts sessions that all see the source at the same binlog position, without a lock where possible.

use std::panic::resume_unwind;
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

use host_database::mariadb::{Session, SessionError};
use host_system::Error;
use wire::Note;
use wire::database::external::ExternalServer;
use wire::database::import::{Options, Position};

use super::lock::{self, Attempt};
use super::{BUSY, error, identity, open_all, open_short, position};
use crate::control::Control;
use crate::record::Cursor;

/// How long each round tries to get a snapshot without a lock.
const TIMEOUT_WITHOUT_LOCK: Duration = Duration::from_secs(1);
const RETRY_PAUSE: Duration = Duration::from_millis(2);
const ROUNDS: u32 = 10;
/// A snapshot without a position can fall back to one session, so it gives up earlier.
const ROUNDS_WITHOUT_POSITION: u32 = 2;
/// Lets the writes that the lock has blocked finish.
const ROUND_PAUSE: Duration = Duration::from_secs(2);

/// Sessions that all see the same state of the transactional tables.
pub(crate) struct Snapshot {
    pub sessions: Vec<Session>,
    /// Set only if the position was requested.
    pub cursor: Option<Cursor>,
    pub taken: Instant,
}

impl Snapshot {
    /// On a busy source, the snapshot may have fewer than `jobs` sessions.
    pub fn take(
        server: &ExternalServer,
        jobs: usize,
        with_position: bool,
        options: &Options,
        control: &Control,
    ) -> Result<Self, Error> {
        let (mut sessions, mut monitor) = (open_all(server, jobs)?, open_short(server)?);
        for session in &mut sessions {
            session.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ").map_err(error)?;
        }
        let version: Option<String> = monitor.first("SELECT VERSION()").map_err(error)?;
        let position = if !with_position {
            begin_without_position(server, &mut monitor, &mut sessions)?;
            None
        } else if version.is_some_and(|version| version.contains("MariaDB")) {
            begin_on_mariadb(&mut monitor, &mut sessions)?
        } else {
            begin_on_mysql(server, &mut monitor, &mut sessions, options, control)?
        };
        let server = identity(&mut monitor)?;
        Ok(Self { sessions, cursor: position.map(|position| Cursor { server, position }), taken: Instant::now() })
    }
}

/// Several sessions need a lock to see the same state. Falls back to a single session, which needs none.
fn begin_without_position(
    server: &ExternalServer,
    monitor: &mut Session,
    sessions: &mut Vec<Session>,
) -> Result<(), Error> {
    let rounds = if sessions.len() > 1 { ROUNDS_WITHOUT_POSITION } else { 0 };
    for _ in 0..rounds {
        match lock::with_global_read_lock(server, monitor, |_| begin(sessions))? {
            Attempt::Done(()) => return Ok(()),
            Attempt::Blocked => sleep(ROUND_PAUSE),
            Attempt::Refused(_) => break,
        }
    }
    sessions.truncate(1);
    begin(sessions)
}

/// MariaDB reports each session's snapshot position. If they keep differing, only the largest matching group is kept.
fn begin_on_mariadb(monitor: &mut Session, sessions: &mut Vec<Session>) -> Result<Option<Position>, Error> {
    // The snapshot must reach the current binlog position, because the import may already have applied a transaction
    // that is logged but not yet committed.
    let Some(logged) = position(monitor)? else { return begin(sessions).map(|()| None) };
    let started = Instant::now();
    loop {
        begin(sessions)?;
        let positions = sessions.iter_mut().map(snapshot_position).collect::<Result<Vec<_>, _>>()?;
        let count = |position: &Position| positions.iter().filter(|other| *other == position).count();
        let Some(best) = positions.iter().max_by_key(|position| count(position)) else { return Ok(None) };
        // Halve the required number of matching sessions after each `TIMEOUT_WITHOUT_LOCK`.
        let needed = sessions.len() >> (started.elapsed().as_millis() / TIMEOUT_WITHOUT_LOCK.as_millis()).min(8);
        if needed == 0 || (count(best) >= needed && best.has_reached(&logged)) {
            let mut agrees = positions.iter().map(|position| position == best);
            sessions.retain(|_| agrees.next() == Some(true));
            return Ok(Some(best.clone()));
        }
        sleep(RETRY_PAUSE);
    }
}

fn snapshot_position(session: &mut Session) -> Result<Position, Error> {
    let rows: Vec<(String, String)> =
        session.rows("SHOW SESSION STATUS LIKE 'binlog\\_snapshot\\_%'").map_err(error)?;
    let value = |name: &str| rows.iter().find(|row| row.0.eq_ignore_ascii_case(name)).map(|row| row.1.as_str());
    let file = value("binlog_snapshot_file").and_then(|path| path.rsplit('/').next()).filter(|file| !file.is_empty());
    let offset = value("binlog_snapshot_position").and_then(|offset| offset.parse().ok());
    let position = file.zip(offset).map(|(file, offset)| Position { file: file.to_owned(), offset });
    position.ok_or_else(|| error(SessionError::unexpected("the snapshot has no position in the binary log")))
}

fn begin_on_mysql(
    server: &ExternalServer,
    monitor: &mut Session,
    sessions: &mut [Session],
    options: &Options,
    control: &Control,
) -> Result<Option<Position>, Error> {
    let mut failure = Note::new(BUSY);
    for _ in 0..ROUNDS {
        control.check_cancelled()?;
        let started = Instant::now();
        while started.elapsed() < TIMEOUT_WITHOUT_LOCK {
            // MySQL logs a transaction before it commits it. The sessions therefore see everything up to `before` if no
            // commit is in progress, and nothing else if the log has not grown.
            let before = position(monitor)?;
            if !is_committing(monitor).map_err(error)? {
                begin(sessions)?;
                if position(monitor)? == before {
                    return Ok(before);
                }
            }
            sleep(RETRY_PAUSE);
        }
        let mut start = |holder: &mut Session| begin(sessions).and_then(|()| position(holder));
        let mut attempt = lock::with_global_read_lock(server, monitor, &mut start)?;
        if let Attempt::Refused(_) = attempt {
            attempt = lock::with_table_locks(server, monitor, options, &mut start)?;
        }
        failure = match attempt {
            Attempt::Done(position) => return Ok(position),
            Attempt::Blocked => Note::new(BUSY),
            Attempt::Refused(error) => Note::new("import-job-cannot-lock").with("error", error),
        };
        sleep(ROUND_PAUSE);
    }
    Err(Error::Noted(failure))
}

/// Whether a commit is in progress. A transaction owns a GTID, or counts as anonymous, from before it is logged until
/// it is committed.
fn is_committing(session: &mut Session) -> Result<bool, SessionError> {
    let owned: Option<String> = session.first("SELECT @@GLOBAL.gtid_owned")?;
    let anonymous: Option<(String, String)> =
        session.first("SHOW SESSION STATUS LIKE 'Ongoing\\_anonymous\\_transaction\\_count'")?;
    Ok(owned.is_none_or(|owned| !owned.is_empty()) || anonymous.is_none_or(|(_, count)| count != "0"))
}

/// Starts the transactions in parallel, so that it takes one round trip.
fn begin(sessions: &mut [Session]) -> Result<(), Error> {
    scope(|threads| {
        let start = |session: &mut Session| session.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
        let handles: Vec<_> = sessions.iter_mut().map(|session| threads.spawn(move || start(session))).collect();
        let mut results = handles.into_iter().map(|handle| handle.join().unwrap_or_else(|panic| resume_unwind(panic)));
        results.try_for_each(|result| result.map(drop).map_err(error))
    })
}
