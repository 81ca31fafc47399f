//! An external database, over TCP: login, inspection, and creation of missing schemas.
//!
//! The operator chooses whether the session uses TLS, and whether the server's certificate is verified. A failed handshake
//! never leads to a plain-text session.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use host_system::{Error, command};
use mysql::prelude::Queryable;
use mysql::{Conn, DriverError, OptsBuilder, SslOpts};
use net::web::TlsFailure;
use secret::Secret;
use wire::database::external::{Rows, Statement};
use wire::{Difference, ExternalError, ExternalFacts, ExternalServer, Grant, SchemaFacts, TlsVerification};

use super::{allows_writes, first, flatten_row, rows, sql, verified_tls};

/// The timeout for connecting, and for each read and write.
pub(crate) const IO_TIMEOUT: Duration = Duration::from_secs(3);
/// Detects a lost server during a long query.
const KEEPALIVE_MS: u32 = 15_000;
/// The minimum number of round trips to measure. The fastest one is used, because a slow one may be due to load.
const MIN_LATENCY_SAMPLES: usize = 5;
/// The errors for a wrong user or password (1044, 1045, 1698), and for a locked account (3118).
const DENIED: [u16; 4] = [1044, 1045, 1698, 3118];
/// The client host is blocked after too many errors (1129), or is not allowed to connect (1130).
const HOST_REJECTED: [u16; 2] = [1129, 1130];
/// No such schema, no such table.
const NO_TABLE: [u16; 2] = [1049, 1146];

/// Servers that this process has found not to offer TLS. Each TLS attempt is an aborted login, which the server would
/// log at every probe of the agent.
static SERVERS_WITHOUT_TLS: Mutex<BTreeMap<SocketAddr, Instant>> = Mutex::new(BTreeMap::new());
/// After this time TLS is tried again, in case it was enabled.
const TLS_RETRY_INTERVAL: Duration = Duration::from_secs(600);

/// Servers whose last TLS handshake failed. MySQL blocks a client host after 100 aborted handshakes in a row
/// (`max_connect_errors`), including the applications on that host, so the agent must not try at every probe.
static FAILED_HANDSHAKES: Mutex<BTreeMap<HandshakeKey, FailedHandshake>> = Mutex::new(BTreeMap::new());
const MAX_HANDSHAKE_PAUSE: Duration = Duration::from_secs(4 * 3600);

/// The backoff key: address, host name and verification settings. A corrected name or CA is thus tried at once.
type HandshakeKey = (SocketAddr, String, Option<TlsVerification>);

struct FailedHandshake {
    first: Instant,
    retry_at: Instant,
    error: ExternalError,
}

/// The backoff grows with the duration of the failure, so a quick repair is still noticed quickly.
fn handshake_pause(failing_for: Duration) -> Duration {
    (failing_for / 2).min(MAX_HANDSHAKE_PAUSE)
}

#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub connect: Duration,
    /// For each read and write.
    pub io: Duration,
    /// The largest statement or row, in bytes.
    pub packet: usize,
}

/// Logs in, with `timeout` as the timeout of every operation. Also returns whether the session is encrypted.
pub(crate) fn connect(server: &ExternalServer, timeout: Duration) -> Result<(Conn, bool), ExternalError> {
    connect_with_limits(server, Limits { connect: timeout, io: timeout, packet: 1 << 20 })
}

pub fn connect_with_limits(server: &ExternalServer, limits: Limits) -> Result<(Conn, bool), ExternalError> {
    let mut failure = ExternalError::Unreachable(format!("{} has no address", server.host));
    // A name may resolve to several addresses. The first reachable one is used.
    for address in net::web::look_up(&server.host, command::DEFAULT_TIMEOUT).unwrap_or_default() {
        let address = SocketAddr::new(address, server.port);
        let handshake = (address, server.host.clone(), server.verify.clone());
        match with_handshake_backoff(&handshake, Instant::now(), || log_in(server, address, limits)) {
            Err(ExternalError::Unreachable(why)) => failure = ExternalError::Unreachable(why),
            result => return result,
        }
    }
    Err(failure)
}

fn with_handshake_backoff<T>(
    handshake: &HandshakeKey,
    now: Instant,
    attempt: impl FnOnce() -> Result<T, ExternalError>,
) -> Result<T, ExternalError> {
    let failures = || FAILED_HANDSHAKES.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(failure) = failures().get(handshake).filter(|failure| now < failure.retry_at) {
        return Err(failure.error.clone());
    }
    let result = attempt();
    let first = failures().remove(handshake).map_or(now, |failure| failure.first);
    if let Err(
        error @ (ExternalError::TlsNotOffered | ExternalError::TlsHandshake(_) | ExternalError::Certificate { .. }),
    ) = &result
    {
        let retry_at = now + handshake_pause(now.saturating_duration_since(first));
        failures().insert(handshake.clone(), FailedHandshake { first, retry_at, error: error.clone() });
    }
    result
}

fn log_in(server: &ExternalServer, address: SocketAddr, limits: Limits) -> Result<(Conn, bool), ExternalError> {
    let options = || {
        OptsBuilder::new()
            .ip_or_hostname(Some(address.ip().to_string()))
            .tcp_port(address.port())
            .user(Some(&server.user))
            .pass(server.password.as_ref().map(Secret::expose))
            .prefer_socket(false)
            .tcp_connect_timeout(Some(limits.connect))
            .tcp_keepalive_time_ms(Some(KEEPALIVE_MS))
            .read_timeout(Some(limits.io))
            .write_timeout(Some(limits.io))
            .max_allowed_packet(Some(limits.packet))
    };
    if let Some(verification) = &server.verify {
        let connection =
            verified_tls::connect(options(), &server.host, address, verification).map_err(classify_error)?;
        return Ok((connection, true));
    }
    let servers_without_tls = || SERVERS_WITHOUT_TLS.lock().unwrap_or_else(PoisonError::into_inner);
    let is_known_without_tls =
        servers_without_tls().get(&address).is_some_and(|since| since.elapsed() < TLS_RETRY_INTERVAL);
    if server.tls.unwrap_or(!is_known_without_tls) {
        let tls = SslOpts::default().with_danger_accept_invalid_certs(true).with_danger_skip_domain_validation(true);
        match Conn::new(options().ssl_opts(Some(tls))) {
            Ok(connection) => return Ok((connection, true)),
            Err(mysql::Error::DriverError(DriverError::TlsNotSupported)) if server.tls.is_none() => {
                servers_without_tls().insert(address, Instant::now());
            }
            Err(error) => return Err(classify_error(error)),
        }
    }
    Conn::new(options()).map(|connection| (connection, false)).map_err(|error| {
        // The server may require TLS by now.
        servers_without_tls().remove(&address);
        classify_error(error)
    })
}

/// A readable message. rustls prints the less common certificate errors in their debug form.
fn describe(error: &rustls::CertificateError) -> String {
    match error.to_string() {
        text if text.contains("CaUsedAsEndEntity") => "it is a CA certificate".to_owned(),
        text => text,
    }
}

fn classify_io_error(error: &std::io::Error) -> ExternalError {
    match error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()) {
        Some(tls @ rustls::Error::InvalidCertificate(why)) => ExternalError::Certificate {
            cause: TlsFailure(tls.clone()).cause().to_owned(),
            // Sanitized, because the message quotes the names in the certificate, which the server chooses.
            error: net::sanitize_line(&describe(why)),
        },
        Some(tls) => ExternalError::TlsHandshake(tls.to_string()),
        None if error.kind() == std::io::ErrorKind::WouldBlock => ExternalError::Unreachable("timed out".to_owned()),
        None => ExternalError::Unreachable(error.to_string()),
    }
}

fn classify_error(error: mysql::Error) -> ExternalError {
    match error {
        mysql::Error::MySqlError(e) if DENIED.contains(&e.code) => ExternalError::Denied(e.message),
        mysql::Error::MySqlError(e) if HOST_REJECTED.contains(&e.code) => ExternalError::NotFromHere(e.message),
        mysql::Error::MySqlError(e) => ExternalError::Refused(format!("{} {}", e.code, e.message)),
        mysql::Error::IoError(e) => classify_io_error(&e),
        mysql::Error::CodecError(e) => match std::error::Error::source(&e).and_then(|source| source.downcast_ref()) {
            Some(source) => classify_io_error(source),
            None => ExternalError::Refused(e.to_string()),
        },
        mysql::Error::DriverError(DriverError::TlsNotSupported) => ExternalError::TlsNotOffered,
        mysql::Error::DriverError(DriverError::UnknownAuthPlugin(name)) => {
            ExternalError::AuthPlugin(net::sanitize_line(&name))
        }
        mysql::Error::DriverError(DriverError::CleartextPluginDisabled) => {
            ExternalError::AuthPlugin("mysql_clear_password".to_owned())
        }
        mysql::Error::DriverError(DriverError::OldMysqlPasswordDisabled) => {
            ExternalError::AuthPlugin("mysql_old_password".to_owned())
        }
        mysql::Error::DriverError(DriverError::ConnectTimeout | DriverError::Timeout) => {
            ExternalError::Unreachable("no answer in time".to_owned())
        }
        mysql::Error::DriverError(DriverError::CouldNotConnect(Some((_, why, _)))) => ExternalError::Unreachable(why),
        mysql::Error::DriverError(e) => ExternalError::Refused(e.to_string()),
        other => ExternalError::Refused(other.to_string()),
    }
}

/// Collects the facts for preflight. Changes nothing.
pub fn collect_facts(server: &ExternalServer, schemas: &[String]) -> Result<Box<ExternalFacts>, ExternalError> {
    let (mut connection, encrypted) = connect(server, IO_TIMEOUT)?;
    read_facts(&mut connection, schemas)
        .map(|facts| Box::new(ExternalFacts { encrypted, ..facts }))
        .map_err(classify_error)
}

fn read_facts(connection: &mut Conn, schemas: &[String]) -> mysql::Result<ExternalFacts> {
    let row = first(connection, "SELECT @@version, @@version_comment, @@GLOBAL.read_only")?;
    let (version, comment, read_only): (String, String, String) = row.unwrap_or_default();
    let read_only = !allows_writes(&read_only);
    let mut facts = ExternalFacts { version, comment, read_only, round_trip_us: u64::MAX, ..Default::default() };
    let started = Instant::now();
    for sample in 0.. {
        // Slow samples are repeated for longer: a busy host is slow only at times, but a distant server always is.
        if sample >= MIN_LATENCY_SAMPLES && (facts.round_trip_us < 2000 || started.elapsed().as_millis() > 500) {
            break;
        }
        let sample_start = Instant::now();
        connection.query_drop("DO 1")?;
        let elapsed_us = u64::try_from(sample_start.elapsed().as_micros()).unwrap_or(u64::MAX);
        facts.round_trip_us = facts.round_trip_us.min(elapsed_us);
    }
    for name in schemas {
        if let Some(schema) = read_schema(connection, name)? {
            facts.schemas.insert(name.clone(), schema);
        }
    }
    let lines: Vec<String> = rows(connection, "SHOW GRANTS")?;
    facts.roles = lines.iter().any(|l| l.starts_with("GRANT ") && !l.contains(" ON "));
    // Older servers include the password hash in these lines, so only the privileges are returned.
    let grant = |line: &str| {
        let (privileges, on) = sql::parse_grant(line)?;
        Some(Grant { privileges: privileges.into_iter().collect::<Vec<_>>().join(", "), on })
    };
    facts.grants = lines.iter().filter_map(|line| grant(line)).collect();
    let revokes = lines.iter().filter_map(|line| line.strip_prefix("REVOKE "));
    facts.revokes =
        revokes.filter_map(|rest| grant(&format!("GRANT {}", rest.replacen(" FROM ", " TO ", 1)))).collect();
    Ok(facts)
}

fn read_schema(connection: &mut Conn, name: &str) -> mysql::Result<Option<SchemaFacts>> {
    let query = "SELECT default_character_set_name, default_collation_name FROM information_schema.schemata \
                 WHERE schema_name = ?";
    let row: Option<(String, String)> = flatten_row(connection.exec_first_opt(query, (name,)))?;
    Ok(row.map(|(charset, collation)| SchemaFacts { charset, collation }))
}

/// Checks only that the schema exists. Preflight checks its character set and collation.
pub fn observe_schema(server: &ExternalServer, name: &str) -> Result<Difference, Error> {
    let (mut connection, _) = connect(server, IO_TIMEOUT).map_err(|e| external_error(server, &e))?;
    let found = read_schema(&mut connection, name).map_err(|e| external_error(server, &classify_error(e)))?;
    Ok(if found.is_some() { Difference::None } else { Difference::Missing })
}

/// Creates the schema. It is not recorded as owned by Quorate, because it is not on this host and is never removed.
pub fn apply_schema(server: &ExternalServer, name: &str, charset: &str, collation: Option<&str>) -> Result<(), Error> {
    let (mut connection, _) = connect(server, IO_TIMEOUT).map_err(|e| external_error(server, &e))?;
    connection
        .query_drop(sql::create_schema_statement(name, charset, collation))
        .map_err(|e| external_error(server, &classify_error(e)))
}

/// Executes one statement. Returns `None` if its table does not exist.
pub fn execute(Statement { server, text, values }: &Statement) -> Result<Option<Rows>, Error> {
    let (mut connection, _) = connect(server, IO_TIMEOUT).map_err(|e| external_error(server, &e))?;
    let text_of = |value| mysql::from_value_opt::<String>(value).unwrap_or_default();
    match connection.exec_opt::<mysql::Row, _, _>(text, values.clone()) {
        Ok(rows) => {
            let rows =
                rows.into_iter().flatten().map(|row| row.unwrap_raw().into_iter().flatten().map(text_of).collect());
            Ok(Some(Rows { rows: rows.collect(), changed: connection.affected_rows() }))
        }
        Err(mysql::Error::MySqlError(e)) if NO_TABLE.contains(&e.code) => Ok(None),
        Err(error) => Err(external_error(server, &classify_error(error))),
    }
}

fn external_error(server: &ExternalServer, error: &ExternalError) -> Error {
    Error::Noted(error.note(&server.host_port(), &server.user))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_errors_are_classified_by_code() {
        let error = |code| {
            classify_error(mysql::Error::MySqlError(mysql::MySqlError {
                state: "HY000".into(),
                message: "no".into(),
                code,
            }))
        };
        assert_eq!(error(1045), ExternalError::Denied("no".into()));
        assert_eq!(error(1130), ExternalError::NotFromHere("no".into()));
        assert_eq!(error(1040), ExternalError::Refused("1040 no".into()));
        let timed_out = mysql::Error::IoError(std::io::ErrorKind::WouldBlock.into());
        assert!(matches!(classify_error(timed_out), ExternalError::Unreachable(_)));
    }

    #[test]
    fn a_closed_port_is_unreachable() {
        let closed = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let server = ExternalServer {
            host: "127.0.0.1".into(),
            port: closed.port(),
            user: "app".into(),
            tls: None,
            verify: None,
            password: None,
        };
        assert!(matches!(collect_facts(&server, &[]), Err(ExternalError::Unreachable(_))));
    }

    #[test]
    fn tls_handshake_backoff_stays_below_max_connect_errors_for_a_week() {
        let (handshake, start) = ((SocketAddr::from(([192, 0, 2, 1], 3306)), "db".to_owned(), None), Instant::now());
        let at = |second| start + Duration::from_secs(second);
        let mut attempts = 0;
        let week = 7 * 86_400;
        for second in (0..week).step_by(2) {
            let result: Result<(), _> = with_handshake_backoff(&handshake, at(second), || {
                attempts += 1;
                Err(ExternalError::TlsNotOffered)
            });
            assert_eq!(result, Err(ExternalError::TlsNotOffered));
        }
        assert!((2..100).contains(&attempts), "{attempts}");
        let repaired = at(week) + MAX_HANDSHAKE_PAUSE;
        assert_eq!(with_handshake_backoff(&handshake, repaired, || Ok(())), Ok(()));
    }
}
