//! The errors of a database session.

use std::fmt;
use std::io::ErrorKind;

use wire::Note;

use super::os_account::account;

/// The server's error numbers that decisions depend on.
pub mod code {
    pub const UNKNOWN_COLUMN: u16 = 1054;
    pub const DUPLICATE_KEY: u16 = 1062;
    pub const SYNTAX: u16 = 1064;
    pub const UNKNOWN_CONNECTION: u16 = 1094;
    pub const NO_SUCH_GRANT: u16 = 1141;
    pub const LOCK_WAIT_TIMEOUT: u16 = 1205;
    /// Also a Galera certification conflict.
    pub const DEADLOCK: u16 = 1213;
    pub const UNKNOWN_ROUTINE: u16 = 1305;
    pub const STATEMENT_KILLED: u16 = 1317;
    pub const CONNECTION_KILLED: u16 = 1927;
    /// The statement exceeded `max_statement_time`.
    pub const STATEMENT_TIMEOUT: u16 = 1969;
}

/// The account is unknown (1045, 1698) or lacks a privilege (1044, 1142, 1143).
const DENIED: [u16; 5] = [1044, 1045, 1142, 1143, 1698];
/// A Galera member that is not in the primary component.
const WSREP_NOT_READY: u16 = 1047;
/// All connections are taken (1040), or all of this account's (1203, 1226).
const TOO_MANY_CONNECTIONS: [u16; 3] = [1040, 1203, 1226];
/// There is no such database or table.
const MISSING: [u16; 2] = [1049, 1146];

pub(super) const TIMED_OUT: &str = "no answer in time";

/// Why a statement failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    /// The server is unreachable, or did not answer in time. The session has ended.
    #[error("the server is not responding: {0}")]
    Unresponsive(String),
    /// The account does not exist yet, or lacks a privilege.
    #[error("access denied: {0}")]
    Denied(String),
    #[error("all server connections are in use")]
    TooManyConnections,
    #[error("the member is not in the primary component")]
    NoQuorum,
    /// The table or its schema does not exist.
    #[error("there is no such table: {0}")]
    NoSuchTable(String),
    #[error("the server returned an error: {0}")]
    Refused(ServerError),
}

/// The server's answer to a failed statement. Decisions use the number, because the message depends on the version and locale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServerError {
    /// Zero if the client could not use the server's answer.
    pub code: u16,
    pub message: String,
}

impl fmt::Display for ServerError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.code {
            0 => formatter.write_str(&self.message),
            code => write!(formatter, "{code} {}", self.message),
        }
    }
}

impl SessionError {
    pub fn refused(code: u16, message: impl Into<String>) -> Self {
        Self::Refused(ServerError { code, message: message.into() })
    }

    /// The server answered, but not with what the statement should return.
    pub fn unexpected(message: impl Into<String>) -> Self {
        Self::refused(0, message)
    }

    /// The number of an error that has no variant of its own.
    pub fn code(&self) -> Option<u16> {
        match self {
            Self::Refused(error) => Some(error.code),
            _ => None,
        }
    }

    /// Whether the statement was rolled back because of another session's locks, and can be repeated.
    pub fn is_lock_conflict(&self) -> bool {
        matches!(self.code(), Some(code::LOCK_WAIT_TIMEOUT | code::DEADLOCK))
    }

    pub fn is_timeout(&self) -> bool {
        matches!(self, Self::Unresponsive(why) if why == TIMED_OUT)
    }

    pub fn note(&self) -> Note {
        match self {
            Self::Unresponsive(error) => Note::new("database-silent").with("error", error),
            Self::Denied(_) => Note::new("database-no-account").with("account", account().unwrap_or_default()),
            Self::TooManyConnections => Note::new("database-connections-used-up"),
            Self::NoQuorum => Note::new("galera-not-primary"),
            Self::NoSuchTable(_) => Note::new("database-no-table"),
            Self::Refused(error) => Note::new("database-refuses").with("error", error),
        }
    }
}

impl From<mysql::Error> for SessionError {
    fn from(error: mysql::Error) -> Self {
        match error {
            mysql::Error::MySqlError(e) if DENIED.contains(&e.code) => Self::Denied(e.message),
            mysql::Error::MySqlError(e) if TOO_MANY_CONNECTIONS.contains(&e.code) => Self::TooManyConnections,
            mysql::Error::MySqlError(e) if e.code == WSREP_NOT_READY => Self::NoQuorum,
            mysql::Error::MySqlError(e) if MISSING.contains(&e.code) => Self::NoSuchTable(e.message),
            mysql::Error::MySqlError(e) => Self::refused(e.code, e.message),
            error if is_timeout(&error) => Self::Unresponsive(TIMED_OUT.to_owned()),
            mysql::Error::IoError(e) => Self::Unresponsive(e.to_string()),
            mysql::Error::DriverError(e) => Self::Unresponsive(e.to_string()),
            mysql::Error::CodecError(e) => Self::Unresponsive(e.to_string()),
            mysql::Error::FromRowError(_) => Self::unexpected("cannot parse the server's response"),
            other => Self::Unresponsive(other.to_string()),
        }
    }
}

pub(super) fn is_timeout(error: &mysql::Error) -> bool {
    let cause = match error {
        mysql::Error::IoError(e) => Some(e),
        // A timeout while reading a packet arrives in this form.
        mysql::Error::CodecError(e) => std::error::Error::source(e).and_then(|e| e.downcast_ref::<std::io::Error>()),
        _ => None,
    };
    cause.is_some_and(|e| matches!(e.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut))
}

impl From<SessionError> for host_system::Error {
    fn from(error: SessionError) -> Self {
        Self::Noted(error.note())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(code: u16) -> SessionError {
        mysql::Error::MySqlError(mysql::MySqlError { state: "HY000".into(), message: "no".into(), code }).into()
    }

    #[test]
    fn server_errors_are_classified_by_code() {
        assert_eq!(error(1698), SessionError::Denied("no".into()));
        assert_eq!(error(1047), SessionError::NoQuorum);
        assert_eq!(error(1040), SessionError::TooManyConnections);
        assert_eq!(error(1146), SessionError::NoSuchTable("no".into()));
        assert_eq!(error(1213), SessionError::refused(code::DEADLOCK, "no"));
        assert_eq!(error(1213).to_string(), "the server returned an error: 1213 no");
        let timeout = || std::io::Error::from(std::io::ErrorKind::WouldBlock);
        for timed_out in [mysql::Error::IoError(timeout()), mysql::Error::CodecError(timeout().into())] {
            assert_eq!(SessionError::from(timed_out), SessionError::Unresponsive("no answer in time".into()));
        }
    }
}
