//! The source server of an import: sessions, binlog positions and consistent snapshots.

mod channels;
mod lock;
mod snapshot;

use std::time::Duration;

use host_database::mariadb::external::{Limits, connect_with_limits};
use host_database::mariadb::{Session, SessionError, code};
use host_system::Error;
use wire::database::external::ExternalServer;
use wire::database::import::Position;
use wire::{ExternalError, Note};

pub(crate) use self::channels::Channel;
pub(crate) use self::snapshot::Snapshot;
use crate::record::Cursor;
use crate::target::MAX_PACKET_BYTES;

pub(crate) const UNREACHABLE: &str = "import-job-source-unreachable";
pub(crate) const BUSY: &str = "import-job-source-busy";
/// Long, because a table without a primary key is compared in one query. TCP keepalive detects a lost host earlier.
const LONG_IO_TIMEOUT: Duration = Duration::from_secs(24 * 3600);
const SHORT_IO_TIMEOUT: Duration = Duration::from_secs(20);
const SETTINGS: &str = "SET NAMES utf8mb4, SESSION sql_mode = '', time_zone = '+00:00', autocommit = 1, \
     sql_quote_show_create = 1, sql_select_limit = 18446744073709551615, sql_big_selects = 1, wait_timeout = 604800, \
     net_write_timeout = 3600";
/// Settings that not every server version supports.
const OPTIONAL_SETTINGS: [&str; 5] = [
    "SET SESSION max_execution_time = 0",
    "SET SESSION max_statement_time = 0",
    "SET SESSION idle_transaction_timeout = 0",
    "SET SESSION information_schema_stats_expiry = 0",
    "SET SESSION show_gipk_in_create_table_and_information_schema = 1",
];

/// A session for long queries.
pub(crate) fn open(server: &ExternalServer) -> Result<Session, Error> {
    open_within(server, LONG_IO_TIMEOUT)
}

/// A session with a short I/O timeout.
pub(crate) fn open_short(server: &ExternalServer) -> Result<Session, Error> {
    open_within(server, SHORT_IO_TIMEOUT)
}

fn open_within(server: &ExternalServer, io: Duration) -> Result<Session, Error> {
    let limits = Limits { connect: Duration::from_secs(5), io, packet: MAX_PACKET_BYTES };
    let (connection, _) = connect_with_limits(server, limits).map_err(|cause| login_error(server, &cause))?;
    let mut session = Session::from(connection);
    session.execute(SETTINGS).map_err(error)?;
    for setting in OPTIONAL_SETTINGS {
        match session.execute(setting) {
            Ok(_) | Err(SessionError::Refused(_)) => {}
            Err(cause) => return Err(error(cause)),
        }
    }
    Ok(session)
}

fn login_error(server: &ExternalServer, error: &ExternalError) -> Error {
    let note = match error {
        ExternalError::Unreachable(why) => Note::new(UNREACHABLE).with("error", why),
        ExternalError::Denied(why) | ExternalError::NotFromHere(why) | ExternalError::Refused(why) => {
            Note::new("import-job-source-login").with("user", &server.user).with("error", why)
        }
        ExternalError::TlsHandshake(why) => Note::new("import-job-source-tls").with("error", why),
        ExternalError::Certificate { .. } => {
            let note = error.note(&server.host_port(), &server.user);
            note.with("ca-file", "--ca-file").with("verify-ca", "--tls verify-ca")
        }
        ExternalError::TlsNotOffered if server.verify.is_some() => Note::new("import-source-unverifiable"),
        ExternalError::TlsNotOffered => Note::new("import-job-source-no-tls"),
        ExternalError::AuthPlugin(_) => error.note(&server.host_port(), &server.user),
    };
    Error::Noted(note)
}

/// Attributes a failed statement to the source. `?` alone would blame the local server.
pub(crate) fn error(cause: impl Into<SessionError>) -> Error {
    Error::Noted(match cause.into() {
        SessionError::Unresponsive(why) => Note::new(UNREACHABLE).with("error", why),
        cause => Note::new("import-job-source-error").with("error", cause),
    })
}

/// Identifies the server, in case the address is a virtual IP that moves.
pub(crate) fn identity(session: &mut Session) -> Result<String, Error> {
    Ok(session.first("SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id)").map_err(error)?.unwrap_or_default())
}

/// The end of the binary log; `None` if there is no log.
pub(crate) fn cursor(session: &mut Session) -> Result<Option<Cursor>, Error> {
    let server = identity(session)?;
    Ok(position(session)?.map(|position| Cursor { server, position }))
}

fn position(session: &mut Session) -> Result<Option<Position>, Error> {
    // MySQL 8.4 supports only the second statement.
    let rows = session.named_rows("SHOW MASTER STATUS").or_else(|first| match first {
        SessionError::Refused(why) if why.code == code::SYNTAX => session.named_rows("SHOW BINARY LOG STATUS"),
        first => Err(first),
    });
    Ok(rows
        .map_err(error)?
        .first()
        .and_then(|row| Some(Position { file: row.get("file")?.clone(), offset: row.get("position")?.parse().ok()? })))
}

pub(crate) fn open_all(server: &ExternalServer, jobs: usize) -> Result<Vec<Session>, Error> {
    (0..jobs).map(|_| open(server)).collect()
}
