//! The local database server, accessed as root over its socket.

use std::time::{Duration, Instant};

use backup::BackupCandidate;
use host_database::agent;
use host_database::binlogs::is_current;
use host_database::galera::{self, Membership, Status, writer};
use host_database::mariadb::{Session, SessionError, literal};
use host_system::Error;
use retry::Retry;
use wire::Note;
use wire::database::replication::{self, SYNC_HANDOVER_TIMEOUT};

use super::progress;

const STATEMENT_TIMEOUT: Duration = Duration::from_secs(60);
const LONG_STATEMENT_TIMEOUT: Duration = Duration::from_secs(3600);
/// The lock wait timeout while restored data is loaded into this server. The final table swap has its own.
pub(super) const LOCK_WAIT_S: u32 = 60;
/// A host may have to become a synchronous replica before it can be promoted.
const PROMOTION_TIMEOUT: Duration = Duration::from_secs(100);
const RETRY_INTERVAL: Duration = Duration::from_millis(250);

pub(super) fn session() -> Result<Session, Error> {
    Ok(Session::open(STATEMENT_TIMEOUT)?)
}

/// A session for a check that must not wait for a hung server.
pub(super) fn brief_session() -> Result<Session, Error> {
    Ok(Session::open(Duration::from_secs(10))?)
}

/// A session for statements that scan whole tables.
pub(super) fn long_session() -> Result<Session, Error> {
    Ok(Session::open(LONG_STATEMENT_TIMEOUT)?)
}

/// Reads in a new session, with retries: a server that changes its role ends all sessions, including root's.
pub(super) fn read_across_role_change<T>(read: impl Fn(&mut Session) -> Result<T, SessionError>) -> Result<T, Error> {
    let attempt = || Ok(read(&mut session()?)?);
    let retry = |_: Error| {
        std::thread::sleep(RETRY_INTERVAL);
        attempt()
    };
    attempt().or_else(retry).or_else(retry)
}

/// If `will_promote`, waits until this host is the primary: the CLI sees the `lead` stage and switches over.
pub(super) fn await_promotion(will_promote: bool) -> Result<(), Error> {
    let started = Instant::now();
    while !read_across_role_change(Session::is_writable)? {
        if !will_promote || started.elapsed() > PROMOTION_TIMEOUT {
            return Err(Error::Noted(Note::new("backup-load-not-writable")));
        }
        progress::start_stage("lead");
        std::thread::sleep(RETRY_INTERVAL);
    }
    // Wait for a synchronous replica. None could catch up during the load, so failover would be impossible until it
    // ends.
    if will_promote {
        Retry::new(SYNC_HANDOVER_TIMEOUT, RETRY_INTERVAL)
            .until_true(|| agent::status().is_ok_and(|s| has_sync_replica(&s)));
    }
    Ok(())
}

fn has_sync_replica(status: &replication::Status) -> bool {
    status.record.as_ref().is_some_and(|record| record.primary == status.host && !record.sync.is_empty())
}

/// Whether the local server is serving, is the writer, and is behind. All are false if it is unresponsive.
pub(super) fn server_state(host: &str) -> BackupCandidate {
    read_server_state(host).unwrap_or_default()
}

fn read_server_state(host: &str) -> Result<BackupCandidate, SessionError> {
    let mut session = Session::open(Duration::from_secs(2))?;
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? != Some(1) {
        let behind = !is_current(&mut session)? || super::is_diverged();
        return Ok(BackupCandidate { is_serving: true, is_writer: session.is_writable()?, is_behind: behind });
    }
    let status = Status::read(&mut session)?;
    let serves = status.primary && status.ready && status.membership == Membership::Synced;
    let row = writer::read(&mut session).ok().flatten();
    Ok(BackupCandidate {
        is_serving: serves,
        is_writer: row.is_some_and(|r| r.host == host),
        is_behind: galera::may_differ(),
    })
}

/// The server's version, such as `10.11.19-MariaDB`.
pub(super) fn version(session: &mut Session) -> Result<String, Error> {
    Ok(session.first::<String>("SELECT VERSION()")?.unwrap_or_default())
}

/// Writes the canary row that a restore must find. Returns `false` if the server is read-only.
pub(super) fn write_canary(session: &mut Session, name: &str) -> Result<bool, Error> {
    if !session.is_writable()? {
        return Ok(false);
    }
    session.execute("CREATE DATABASE IF NOT EXISTS quorate")?;
    session.execute(
        "CREATE TABLE IF NOT EXISTS quorate.backup_canary (name VARCHAR(96) PRIMARY KEY, at TIMESTAMP NOT NULL \
         DEFAULT CURRENT_TIMESTAMP) ENGINE=InnoDB",
    )?;
    session.execute("DELETE FROM quorate.backup_canary WHERE at < NOW() - INTERVAL 90 DAY")?;
    session.execute(&format!("INSERT INTO quorate.backup_canary (name) VALUES ({})", literal(name)))?;
    Ok(true)
}
