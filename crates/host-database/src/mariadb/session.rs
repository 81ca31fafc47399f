//! Sessions with the local MariaDB server over its socket. The operating system user identifies the account, so no
//! password is needed.
//!
//! Only text queries are used: a Galera member without quorum refuses to prepare statements, but still reports its
//! status.

use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::time::Duration;

use components::agent_config::ReservedAccess;
use mysql::prelude::{FromRow, FromValue, Queryable};
use mysql::{ClientIdentity, Conn, FromRowError, OptsBuilder, SslOpts};
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::Note;

use super::error::{SessionError, TIMED_OUT, is_timeout};
use super::os_account::account;
use super::{SOCKET, root_login, start_failure_note};

/// A persistent connection is replaced after this many uses. The library advances through a 4 MiB read buffer, which
/// would become fully resident within minutes: each inspection of a replica reads about 5 KiB.
const MAX_USES: u32 = 100;

/// A blocking connection to the local server. Each read and write has the timeout with which it was opened.
pub struct Session {
    connection: Conn,
    /// The number of uses through [`Session::reuse_or_open`].
    uses: u32,
    /// The late response to a query that timed out would be read as the result of the next one.
    has_timed_out: bool,
}

impl From<Conn> for Session {
    fn from(connection: Conn) -> Self {
        Self { connection, uses: 0, has_timed_out: false }
    }
}

impl Session {
    /// Connects as this process's operating system user. If clients have taken all connections, uses the login from
    /// [`set_reserved_login`], if there is one.
    pub fn open(timeout: Duration) -> Result<Self, SessionError> {
        match (Self::open_at(SOCKET, timeout), RESERVED_LOGIN.get()) {
            (Err(SessionError::TooManyConnections), Some(reserve)) => Self::open_reserved(reserve, timeout),
            (opened, _) => opened,
        }
    }

    pub fn open_at(socket: &str, timeout: Duration) -> Result<Self, SessionError> {
        Self::open_with_packet(socket, timeout, 1 << 20)
    }

    /// A local session that accepts rows of any size that the server can send.
    pub fn open_for_large_rows(timeout: Duration) -> Result<Self, SessionError> {
        Self::open_with_packet(SOCKET, timeout, 1 << 30)
    }

    /// Connects to the server at this socket, for statements and rows of up to `packet` bytes.
    pub fn open_with_packet(socket: &str, timeout: Duration, packet: usize) -> Result<Self, SessionError> {
        let options = OptsBuilder::new()
            .socket(Some(socket))
            .user(account())
            .prefer_socket(false)
            .read_timeout(Some(timeout))
            .write_timeout(Some(timeout))
            // Otherwise the library would query this limit, and the server might refuse the query.
            .max_allowed_packet(Some(packet))
            // With another global value, heartbeats would never commit, and health checks would read an old snapshot.
            .init(vec!["SET SESSION autocommit = 1"]);
        Ok(root_login::connect(options, socket)?.into())
    }

    /// The library's connection, for streamed results and bulk loads.
    pub fn connection(&mut self) -> &mut Conn {
        &mut self.connection
    }

    pub fn into_connection(self) -> Conn {
        self.connection
    }

    /// Returns the persistent session in `slot`, which is opened if necessary and replaced periodically. Callers must
    /// not leave state in it.
    pub fn reuse_or_open(slot: &mut Option<Self>, timeout: Duration) -> Result<&mut Self, SessionError> {
        slot.take_if(|session| session.has_timed_out);
        let session = match slot {
            Some(session) => session,
            none => none.insert(Self::open(timeout)?),
        };
        session.uses += 1;
        if session.uses > MAX_USES {
            session.reconnect(timeout)?;
        }
        Ok(session)
    }

    /// Replaces the connection, or keeps it if the server refuses a new one. Fails if the server does not respond to
    /// the new connection: it is then hung, even if it still serves existing sessions.
    pub fn reconnect(&mut self, timeout: Duration) -> Result<(), SessionError> {
        match Self::open(timeout) {
            Ok(next) => *self = next,
            Err(SessionError::Unresponsive(why)) => return Err(SessionError::Unresponsive(why)),
            Err(_) => self.uses = 0,
        }
        Ok(())
    }

    /// Runs `SHOW GLOBAL STATUS LIKE …`, and returns the names in lower case.
    pub fn status(&mut self, like: &str) -> Result<BTreeMap<String, String>, SessionError> {
        let rows: Vec<(String, String)> = self.rows(&format!("SHOW GLOBAL STATUS LIKE '{like}'"))?;
        Ok(rows.into_iter().map(|(name, value)| (name.to_ascii_lowercase(), value)).collect())
    }

    pub fn rows<R: FromRow>(&mut self, query: &str) -> Result<Vec<R>, SessionError> {
        self.run(|connection| rows(connection, query))
    }

    pub fn first<R: FromRow>(&mut self, query: &str) -> Result<Option<R>, SessionError> {
        self.run(|connection| first(connection, query))
    }

    /// Runs a statement, and returns the number of affected rows.
    pub fn execute(&mut self, statement: &str) -> Result<u64, SessionError> {
        self.run(|connection| connection.query_drop(statement))?;
        Ok(self.connection.affected_rows())
    }

    /// Sets session variables to SQL values for the duration of `work`. Nested calls must set other variables.
    pub fn with_settings<T, E: From<SessionError>>(
        &mut self,
        settings: &[(&str, &str)],
        work: impl FnOnce(&mut Self) -> Result<T, E>,
    ) -> Result<T, E> {
        let set = |assignment: fn(&str, &str) -> String| {
            let assignments: Vec<_> = settings.iter().map(|(name, value)| assignment(name, value)).collect();
            format!("SET {}", assignments.join(", "))
        };
        self.execute(&set(|name, _| format!("@quorate_{name} = @@SESSION.{name}")))?;
        self.execute(&set(|name, value| format!("SESSION {name} = {value}")))?;
        let result = work(self);
        let restored = self.execute(&set(|name, _| format!("SESSION {name} = @quorate_{name}")));
        let value = result?;
        restored?;
        Ok(value)
    }

    fn run<T>(&mut self, query: impl FnOnce(&mut Conn) -> mysql::Result<T>) -> Result<T, SessionError> {
        if self.has_timed_out {
            return Err(SessionError::Unresponsive(TIMED_OUT.to_owned()));
        }
        let result = query(&mut self.connection);
        self.has_timed_out = result.as_ref().is_err_and(is_timeout);
        Ok(result?)
    }

    /// Each row as a map from lower-case column name to value. NULL values are omitted.
    pub fn named_rows(&mut self, query: &str) -> Result<Vec<BTreeMap<String, String>>, SessionError> {
        let rows: Vec<mysql::Row> = self.rows(query)?;
        let named = |row: mysql::Row| {
            let columns = row.columns();
            let values = row.unwrap_raw();
            let name = |c: &mysql::Column| c.name_str().to_ascii_lowercase();
            let text = |value| mysql::from_value_opt::<String>(value).ok();
            columns.iter().zip(values).filter_map(|(c, v)| Some((name(c), v.and_then(text)?))).collect()
        };
        Ok(rows.into_iter().map(named).collect())
    }

    /// The columns of the first row, in which NULL is empty. There are none if the query has no rows.
    pub fn first_as_bytes(&mut self, query: &str) -> Result<Vec<Vec<u8>>, SessionError> {
        let values = self.first::<mysql::Row>(query)?.map(mysql::Row::unwrap_raw).unwrap_or_default();
        let bytes = |value: Option<mysql::Value>| value.and_then(|value| mysql::from_value_opt(value).ok());
        Ok(values.into_iter().map(|value| bytes(value).unwrap_or_default()).collect())
    }

    pub fn column<T: FromValue>(&mut self, query: &str) -> Result<Vec<T>, SessionError> {
        Ok(self.rows(query)?.into_iter().map(|(value,)| value).collect())
    }

    /// The number of open connections, and `max_connections`.
    pub fn connections(&mut self) -> Result<(u64, u64), SessionError> {
        let limit = self.first("SELECT @@GLOBAL.max_connections")?.unwrap_or(0);
        let used = self.status("Threads\\_connected")?.into_values().find_map(|v| v.parse().ok());
        Ok((used.unwrap_or(0), limit))
    }

    /// Whether `read_only` is off.
    pub fn is_writable(&mut self) -> Result<bool, SessionError> {
        Ok(self.first::<String>("SELECT @@GLOBAL.read_only")?.is_some_and(|read_only| allows_writes(&read_only)))
    }
}

static RESERVED_LOGIN: OnceLock<ReservedAccess> = OnceLock::new();

/// Sets the reserved login that every session of this process falls back to if clients have taken all connections.
pub fn set_reserved_login(reserve: ReservedAccess) {
    let _ = RESERVED_LOGIN.set(reserve);
}

impl Session {
    /// Connects to a server's extra port, with a certificate.
    pub fn open_reserved(reserve: &ReservedAccess, timeout: Duration) -> Result<Self, SessionError> {
        let identity = ClientIdentity::new(reserve.certificate.clone(), reserve.key.clone());
        let tls = SslOpts::default().with_root_cert_path(Some(reserve.ca.clone())).with_client_identity(Some(identity));
        let options = OptsBuilder::new()
            .ip_or_hostname(Some(reserve.address.ip().to_string()))
            .tcp_port(reserve.address.port())
            .user(Some(&reserve.account))
            .ssl_opts(Some(tls))
            .prefer_socket(false)
            .tcp_connect_timeout(Some(timeout))
            .read_timeout(Some(timeout))
            .write_timeout(Some(timeout))
            .max_allowed_packet(Some(1 << 20));
        Ok(Conn::new(options)?.into())
    }
}

/// Whether this value of `read_only` allows writes. In MySQL and up to MariaDB 11, it is a number. Since MariaDB 12, it
/// is `OFF`, `ON`, `NO_LOCK` or `NO_LOCK_NO_ADMIN`.
pub(crate) fn allows_writes(read_only: &str) -> bool {
    matches!(read_only, "0" | "OFF")
}

/// All rows of a query. A row of an unexpected type, for example after a server upgrade, is an error.
pub(crate) fn rows<R: FromRow>(connection: &mut Conn, query: &str) -> mysql::Result<Vec<R>> {
    Ok(connection.query_opt(query)?.into_iter().collect::<Result<_, _>>()?)
}

/// Like [`rows`], for the first row only.
pub(crate) fn first<R: FromRow>(connection: &mut Conn, query: &str) -> mysql::Result<Option<R>> {
    flatten_row(connection.query_first_opt(query))
}

/// Flattens the library's result for a single row, so that a conversion failure is an ordinary error.
pub(crate) fn flatten_row<R>(result: mysql::Result<Option<Result<R, FromRowError>>>) -> mysql::Result<Option<R>> {
    Ok(result?.transpose()?)
}

pub fn probe_writable() -> ProbeResult {
    match Session::open(PROBE_TIMEOUT) {
        Ok(mut session) => evaluate_writable(session.is_writable()),
        Err(error) => start_failure_note().map_or_else(|| evaluate_writable(Err(error)), ProbeResult::failed),
    }
}

fn evaluate_writable(result: Result<bool, SessionError>) -> ProbeResult {
    match result {
        Ok(true) => ProbeResult::passed(),
        Ok(false) => ProbeResult::failed(Note::new("database-read-only")),
        Err(error) => ProbeResult::failed(error.note()),
    }
}

/// Like [`probe_writable`], on an open session.
pub fn probe_writable_with(session: &mut Session) -> Result<ProbeResult, SessionError> {
    session.is_writable().map(|w| evaluate_writable(Ok(w)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numeric_and_named_read_only_values_are_recognized() {
        let allowed = ["0", "1", "OFF", "ON", "NO_LOCK", "NO_LOCK_NO_ADMIN", ""].map(allows_writes);
        assert_eq!(allowed, [true, false, true, false, false, false, false]);
    }

    #[test]
    fn a_read_only_server_fails_the_probe() {
        assert_eq!(evaluate_writable(Ok(true)), ProbeResult::passed());
        assert_eq!(evaluate_writable(Ok(false)).note.unwrap().code, "database-read-only");
        assert_eq!(evaluate_writable(Err(SessionError::NoQuorum)).note.unwrap().code, "galera-not-primary");
    }
}
