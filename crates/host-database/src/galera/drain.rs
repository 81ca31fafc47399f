//! Drains the writer's client sessions before a planned stop of its server.
//!
//! A server that shuts down aborts its transactions, and HAProxy keeps sending it connections until two checks have
//! failed. So the helper first publishes a marker. The agent then asks HAProxy to hold new connections, and the helper
//! closes each session between two transactions. The member keeps the writer role until its server stops, so the
//! election is not involved.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::{Duration, Instant};

use components::server::{AGENT_ACCOUNT, DRAIN_CHECK_PATH, PORT};
use host_system::network;
use host_system::sockets::Socket;
use host_system::{Error, clock, json_file, pause, processes, store};
use retry::Retry;
use serde::{Deserialize, Serialize};
use wire::AGENT_PORT;

use crate::agent;
use crate::mariadb::orphaned_sessions::parse_peer;
use crate::mariadb::{Session, SessionError, UNIT};

const MARKER_FILE: &str = "/run/quorate/galera-drain.json";
/// Covers the drain and the election of a successor. If the helper is killed, the writer serves again afterwards.
const MARKER_LIFETIME: Duration = Duration::from_secs(8);
/// How long to wait for long transactions to end before the drain starts. Clients are served as usual meanwhile.
const LONG_TRANSACTION_TIMEOUT: Duration = Duration::from_secs(20);
/// An agent of an earlier release never confirms the drain.
const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(1);
/// HAProxy's check interval of 500 ms, plus time for the last client that it admitted to send its statement.
const ADMISSION_DELAY: Duration = Duration::from_millis(800);
/// How long transactions may then continue. New connections wait meanwhile, and HAProxy holds them for 6 s at most.
const TRANSACTION_TIMEOUT: Duration = Duration::from_secs(2);
/// InnoDB refreshes `INNODB_TRX` only if the table has not been read for 100 ms.
const POLL_INTERVAL: Duration = Duration::from_millis(120);
const QUERY_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Serialize, Deserialize)]
struct Marker {
    /// The expiry, on the clock of [`clock::now`].
    until: Duration,
}

/// A drain in progress. Keep it until the server has stopped.
#[must_use]
pub struct DrainGuard(());

impl Drop for DrainGuard {
    fn drop(&mut self) {
        // A marker that cannot be removed expires.
        let _ = store::remove_if_present(Path::new(MARKER_FILE));
    }
}

/// Whether this member is being drained. Needs no privileges.
pub fn is_requested() -> bool {
    json_file::read::<Marker>(MARKER_FILE).is_some_and(|marker| clock::now() < marker.until)
}

/// Whether any connection to the server's client port is open. Needs no privileges.
pub fn has_clients() -> bool {
    network::has_connections(&[PORT])
}

/// Drains the server if `unit` is a Galera member's, and that member is the writer. A drain that fails does not prevent
/// the stop. Root only.
pub fn before_stop(unit: &str) -> Option<DrainGuard> {
    // MaxScale, and HAProxy during a pause, do not use the check that announces a drain.
    let is_checked =
        || !agent::galera_members().is_empty() && !agent::is_behind_maxscale() && pause::current().is_none();
    if unit != UNIT || !is_checked() || check_status() != Some(200) {
        return None;
    }
    drain().inspect_err(|error| tracing::warn!(%error, "cannot drain the writer")).ok().flatten()
}

fn drain() -> Result<Option<DrainGuard>, Error> {
    let mut session = Session::open(QUERY_TIMEOUT)?;
    // `trx_started` is in the system's time zone.
    session.execute("SET SESSION time_zone = 'SYSTEM'")?;
    Retry::new(LONG_TRANSACTION_TIMEOUT, POLL_INTERVAL)
        .until(|| clients(&mut session), |it| !it.as_ref().is_ok_and(|all| all.iter().any(|client| client.is_long)))?;

    json_file::publish(MARKER_FILE, &Marker { until: clock::now() + MARKER_LIFETIME })?;
    let guard = DrainGuard(());
    if !Retry::new(CONFIRMATION_TIMEOUT, Duration::from_millis(20)).until_true(|| check_status() == Some(404)) {
        return Ok(None);
    }
    std::thread::sleep(ADMISSION_DELAY);
    if let Err(error) = close_sessions(&mut session) {
        tracing::warn!(%error, "cannot close the writer's sessions");
    }
    Ok(Some(guard))
}

/// The local agent's response to HAProxy's check.
fn check_status() -> Option<u16> {
    let url = format!("http://{}:{AGENT_PORT}{DRAIN_CHECK_PATH}", Ipv4Addr::LOCALHOST);
    net::probes::http::get(&url).ok().map(|(status, _)| status)
}

/// Closes each current session once it is idle, and the remaining ones at the deadline. Later sessions have bypassed
/// the drain. They are left to the shutdown, or their clients would be disconnected repeatedly.
fn close_sessions(session: &mut Session) -> Result<(), SessionError> {
    let deadline = Instant::now() + TRANSACTION_TIMEOUT;
    let mut open = clients(session)?;
    let admitted: BTreeSet<u64> = open.iter().map(|client| client.id).collect();
    while !open.is_empty() {
        if Instant::now() >= deadline {
            return kill(session, &open);
        }
        let idle: Vec<_> = open.into_iter().filter(|client| !client.is_busy).collect();
        // A statement may have arrived since the sessions were listed. After `KILL`, it could commit without a reply.
        // Without its input, the server replies first and then ends the session.
        let is_idle = |it: &Socket| it.local.port() == PORT && idle.iter().any(|client| client.peer == Some(it.peer));
        if network::shut_down_reads(processes::pids(UNIT), is_idle).is_err() {
            kill(session, &idle)?;
        }
        std::thread::sleep(POLL_INTERVAL);
        open = clients(session)?;
        open.retain(|client| admitted.contains(&client.id));
    }
    Ok(())
}

fn kill(session: &mut Session, clients: &[Client]) -> Result<(), SessionError> {
    clients.iter().try_for_each(|Client { id, .. }| match session.execute(&format!("KILL SOFT CONNECTION {id}")) {
        Err(error @ SessionError::Unresponsive(_)) => Err(error),
        // Any other error means that the session has ended since it was listed.
        _ => Ok(()),
    })
}

/// A session over TCP.
struct Client {
    id: u64,
    peer: Option<SocketAddr>,
    /// It is executing a statement, or has an open transaction.
    is_busy: bool,
    /// That statement or transaction has lasted for more than about a second.
    is_long: bool,
}

fn clients(session: &mut Session) -> Result<Vec<Client>, SessionError> {
    let rows = session.rows::<(u64, String, bool, bool)>(&format!(
        "SELECT ID, HOST, COMMAND <> 'Sleep' OR trx_started IS NOT NULL, \
         (COMMAND <> 'Sleep' AND TIME_MS > 1000) OR IFNULL(trx_started < NOW() - INTERVAL 1 SECOND, 0) \
         FROM information_schema.PROCESSLIST LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID \
         WHERE HOST LIKE '%:%' AND USER <> '{AGENT_ACCOUNT}' AND COMMAND NOT IN ('Killed', 'Binlog Dump')"
    ))?;
    Ok(rows
        .into_iter()
        .map(|(id, host, is_busy, is_long)| Client { id, peer: parse_peer(&host), is_busy, is_long })
        .collect())
}
