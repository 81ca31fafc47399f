//! The server that is backed up: the local one, over the root's socket.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use backup::Maker;
use wire::Note;
use wire::database::replication::{self, RELIEF};

use super::progress;
use crate::agent;
use crate::error::Error;
use crate::galera::{self, Membership, Status, writer};
use crate::mariadb::{Session, Trouble, literal};

/// What a statement here may take.
const LIMIT: Duration = Duration::from_secs(60);
const PATIENCE: Duration = Duration::from_secs(3600);
/// A host may first have to become synchronous before it gets the lead.
const LEAD: Duration = Duration::from_secs(100);
const PAUSE: Duration = Duration::from_millis(250);
/// A replica that is further behind closes logs that lack what was written meanwhile.
const BEHIND_S: u64 = 60;

impl From<Trouble> for Error {
    fn from(trouble: Trouble) -> Self {
        Self::Noted(trouble.note())
    }
}

pub(super) fn session() -> Result<Session, Error> {
    Ok(Session::open(LIMIT)?)
}

/// The same for statements that look at whole tables.
pub(super) fn patient_session() -> Result<Session, Error> {
    Ok(Session::open(PATIENCE)?)
}

/// Reads over a new session, and again if that fails: a server that changes its role ends all sessions, root's too.
pub(super) fn across_role_change<T>(read: impl Fn(&mut Session) -> Result<T, Trouble>) -> Result<T, Error> {
    let once = || Ok(read(&mut session()?)?);
    let again = |_: Error| {
        std::thread::sleep(PAUSE);
        once()
    };
    once().or_else(again).or_else(again)
}

/// Waits for the lead of a replicated database, where it was promised: whoever asked sees the stage and hands it over.
pub(super) fn await_lead(promised: bool) -> Result<(), Error> {
    let begun = Instant::now();
    while !across_role_change(Session::writable)? {
        if !promised || begun.elapsed() > LEAD {
            return Err(Error::Noted(Note::new("backup-load-not-writable")));
        }
        progress::stage("lead");
        std::thread::sleep(PAUSE);
    }
    // Behind a load no replica comes near enough to become synchronous, and nobody could take over for as long as it lasts.
    let led = Instant::now();
    while promised && led.elapsed() < RELIEF && !agent::status().is_ok_and(|s| has_successor(&s)) {
        std::thread::sleep(PAUSE);
    }
    Ok(())
}

fn has_successor(status: &replication::Status) -> bool {
    status.record.as_ref().is_some_and(|record| record.primary == status.host && !record.sync.is_empty())
}

/// Whether the local server has the data, and whether clients write to it. A server that does not answer has neither.
pub(super) fn maker(host: &str) -> Maker {
    read_standing(host).unwrap_or_default()
}

fn read_standing(host: &str) -> Result<Maker, Trouble> {
    let mut session = Session::open(Duration::from_secs(2))?;
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? != Some(1) {
        let behind = !is_current(&mut session)? || super::is_diverged();
        return Ok(Maker { serves: true, writes: session.writable()?, behind });
    }
    let status = Status::read(&mut session)?;
    let serves = status.primary && status.ready && status.membership == Membership::Synced;
    let row = writer::read(&mut session).ok().flatten();
    Ok(Maker { serves, writes: row.is_some_and(|r| r.host == host), behind: galera::is_doubtful() })
}

/// Whether the server has what is written now, or will in a moment.
pub(crate) fn is_current(session: &mut Session) -> Result<bool, Trouble> {
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? == Some(1) {
        let status = Status::read(session)?;
        return Ok(status.primary && matches!(status.membership, Membership::Synced | Membership::Donor));
    }
    let near = |source: &BTreeMap<String, String>| {
        let is = |name: &str| source.get(name).is_some_and(|v| v == "Yes");
        let behind = source.get("seconds_behind_master").and_then(|s| s.parse::<u64>().ok());
        is("slave_io_running") && is("slave_sql_running") && behind.is_some_and(|s| s <= BEHIND_S)
    };
    let sources = session.named("SHOW ALL SLAVES STATUS")?;
    Ok(sources.is_empty() || sources.iter().any(near))
}

/// The server's version, such as `10.11.19-MariaDB`.
pub(super) fn version(session: &mut Session) -> Result<String, Error> {
    Ok(session.first::<String>("SELECT VERSION()")?.unwrap_or_default())
}

/// Writes the row that must be there after restoring; `false` where the server takes no writes.
pub(super) fn write_canary(session: &mut Session, name: &str) -> Result<bool, Error> {
    if !session.writable()? {
        return Ok(false);
    }
    session.change("CREATE DATABASE IF NOT EXISTS quorate")?;
    session.change(
        "CREATE TABLE IF NOT EXISTS quorate.backup_canary (name VARCHAR(96) PRIMARY KEY, at TIMESTAMP NOT NULL \
         DEFAULT CURRENT_TIMESTAMP) ENGINE=InnoDB",
    )?;
    session.change("DELETE FROM quorate.backup_canary WHERE at < NOW() - INTERVAL 90 DAY")?;
    session.change(&format!("INSERT INTO quorate.backup_canary (name) VALUES ({})", literal(name)))?;
    Ok(true)
}

/// The closed binary logs and the one that is being written, oldest first; `None` where the server writes none.
pub(super) fn binlogs(session: &mut Session) -> Result<Option<Vec<PathBuf>>, Error> {
    let base: Option<(u8, Option<String>)> = session.first("SELECT @@log_bin, @@log_bin_basename")?;
    let Some((1, Some(base))) = base else { return Ok(None) };
    let base = PathBuf::from(base);
    let rows: Vec<(String, u64)> = session.rows("SHOW BINARY LOGS")?;
    Ok(Some(rows.into_iter().map(|(name, _)| base.with_file_name(name)).collect()))
}

/// Begins a new binary log. Only here: other members have their own.
pub(super) fn flush_binlogs(session: &mut Session) -> Result<(), Error> {
    session.change("FLUSH LOCAL BINARY LOGS")?;
    Ok(())
}
