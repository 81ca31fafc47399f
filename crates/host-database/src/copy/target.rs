//! The server that receives an import or a restore: the local one, over root's socket.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use host_system::Error;
use wire::Note;

use crate::agent;
use crate::galera::writer;
use crate::mariadb::{SOCKET, Session, SessionError};

/// The upper limit of `max_allowed_packet`.
pub const MAX_PACKET_BYTES: usize = 1 << 30;
pub const NOT_WRITER: &str = "import-job-not-writer";
const QUERY_TIMEOUT: Duration = Duration::from_secs(10);
/// For statements that read or index a whole table.
const BULK_TIMEOUT: Duration = Duration::from_secs(24 * 3600);
/// Rows arrive unchanged, whatever the server's defaults are. The time zone stays the server's, in which Galera members read a
/// replicated definition, and in which generated columns are computed.
const SETTINGS: &str = "SET NAMES utf8mb4, SESSION sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', \
     autocommit = 1, completion_type = 0, sql_safe_updates = 0, max_statement_time = 0, \
     wait_timeout = 604800, idle_transaction_timeout = 0, net_read_timeout = 3600, net_write_timeout = 3600, \
     lock_wait_timeout = 60, explicit_defaults_for_timestamp = 1, binlog_annotate_row_events = 0";

/// Keeps one thread from mistaking another's raised `max_allowed_packet` for the configured value.
static PACKET_LIMIT_LOCK: Mutex<()> = Mutex::new(());

#[derive(Clone, Debug)]
pub struct Target {
    pub socket: String,
    /// This host's name in the cluster file.
    pub host: String,
}

impl Target {
    pub fn local() -> Result<Self, Error> {
        let host = agent::host_name().ok_or_else(|| Error::Noted(Note::new("import-job-not-deployed")))?;
        Ok(Self { socket: SOCKET.to_owned(), host })
    }

    /// A session for short queries, on any member.
    pub fn reader(&self) -> Result<Session, Error> {
        self.connect(QUERY_TIMEOUT)
    }

    /// A session for short changes. It fails on a replica, where root could write despite `read_only`.
    pub fn writer(&self) -> Result<Session, Error> {
        self.require_writable(self.connect(QUERY_TIMEOUT)?)
    }

    /// A [`Self::writer`] for long and large statements.
    pub fn bulk_writer(&self) -> Result<Session, Error> {
        let _guard = PACKET_LIMIT_LOCK.lock().unwrap_or_else(PoisonError::into_inner);
        let mut admin = self.writer()?;
        // A session's limit is the global one at the time of its login.
        let configured: usize = admin.first("SELECT @@GLOBAL.max_allowed_packet")?.unwrap_or(MAX_PACKET_BYTES);
        admin.execute(&format!("SET GLOBAL max_allowed_packet = {MAX_PACKET_BYTES}"))?;
        let session = self.connect(BULK_TIMEOUT);
        admin.execute(&format!("SET GLOBAL max_allowed_packet = {configured}"))?;
        self.require_writable(session?)
    }

    /// Whether clients write to this server.
    pub fn is_writer(&self, session: &mut Session) -> Result<bool, SessionError> {
        if is_galera(session)? {
            // A Galera cluster without an agreed writer has no such table.
            return match writer::read(session) {
                Err(SessionError::NoSuchTable(_)) => Ok(false),
                row => Ok(row?.is_some_and(|row| row.host == self.host)),
            };
        }
        session.is_writable()
    }

    fn connect(&self, timeout: Duration) -> Result<Session, Error> {
        let mut session = Session::open_with_packet(&self.socket, timeout, MAX_PACKET_BYTES)?;
        session.execute(SETTINGS)?;
        Ok(session)
    }

    /// A demotion sets `read_only` and then ends all sessions, so one check after the login is enough.
    fn require_writable(&self, mut session: Session) -> Result<Session, Error> {
        if session.is_writable()? {
            Ok(session)
        } else {
            Err(Error::Noted(Note::new(NOT_WRITER).with("host", &self.host)))
        }
    }
}

pub fn is_galera(session: &mut Session) -> Result<bool, SessionError> {
    Ok(session.first("SELECT @@GLOBAL.wsrep_on")? == Some(true))
}
