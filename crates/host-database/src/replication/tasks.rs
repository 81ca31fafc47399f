//! Executes the failover protocol's tasks on the server, one at a time. Each is idempotent: it checks the state, and
//! makes only the missing changes.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use failover::{Position, Task};
use host_system::history::record_repair;
use host_system::tls::TlsFiles;
use host_system::{Error, clock, processes};

use super::{
    COMPONENT, Donor, Gate, ReplicationHost, Settings, accounts, audit, binary_log, copy, data_identity, divergence,
    events, filter, inspect, instance, relay, relay_flush, route, server, upgrade,
};
use crate::mariadb::{Session, SessionError, blocker, guarded_variables, literal, log_files, quote};

/// Allows for statements that wait for threads to end.
const STATEMENT_TIMEOUT: Duration = Duration::from_secs(20);
/// The timeout of `read_only=1`, which waits for in-flight commits, even those that are never acknowledged.
const QUIESCE_TIMEOUT: Duration = Duration::from_secs(2);
/// `slave_net_timeout`, after which a replica reconnects. The source sends a heartbeat twice a second.
const NET_TIMEOUT_S: u32 = 2;

/// Executes tasks on the local server.
#[derive(Clone, Debug)]
pub struct TaskRunner {
    pub site: ReplicationHost,
    pub gate: Gate,
    pub settings: Settings,
    /// The directory of the certificate with which the server authenticates to a source.
    pub certificates: PathBuf,
    /// The port on which the agents serve clones. `trust` has the certificates for it.
    pub copy_port: u16,
    pub trust: TlsFiles,
}

impl TaskRunner {
    pub fn run(&self, task: &Task) -> Result<(), Error> {
        match task {
            Task::Start(role) => self.start(*role),
            Task::Follow(host) => self.follow(host),
            Task::StopIo => self.stop_io(),
            Task::StartIo => start_io(&mut open()?, false),
            Task::SetSemiSyncReplica(on) => self.set_semi_sync_replica(*on),
            Task::SetSemiSyncPrimary(on) => set_semi_sync_primary(*on),
            Task::ReleaseWaitingCommits(received) => release_waiting_commits(received),
            Task::CloseSessions => kill_client_sessions(&mut open()?),
            Task::Detach => self.detach(),
            Task::AcceptWrites { until } => self.make_writable(*until),
            Task::Quiesce => quiesce(),
            Task::Rebuild(host) => self.rebuild(host),
            Task::RestoreSettings => {
                let mut session = open()?;
                let role = inspect::role(&mut session)?;
                self.settings.restore(&mut session, role)?;
                Ok(log_files::repair(&mut session, &self.site.data_dir, COMPONENT)?)
            }
            Task::RestoreReadOnly(on) => restore_read_only(*on),
            Task::RestartLog { after } => restart_log(*after),
            Task::AuditLog => audit::run(&self.site.data_dir),
        }
    }

    /// Applies the `sync_relay_log` setting to a replica that was already synchronous when the agent started, and
    /// finishes a relay log replay that the previous agent began.
    pub fn apply_durability(&self) -> Result<(), Error> {
        if !processes::has_processes(&self.site.unit) {
            return Ok(());
        }
        let mut session = open()?;
        self.resume_replay(&mut session)?;
        if is_semi_sync_replica(&mut session)? {
            relay::protect(&mut session, &self.site.data_dir, self.settings.sync_relay_log)?;
        }
        Ok(())
    }

    fn start(&self, role: failover::Role) -> Result<(), Error> {
        copy::resume_swap(&self.site.data_dir)?;
        if data_identity::identity(&self.site.data_dir).is_none() {
            let data = self.site.data_dir.display();
            let message = format!(
                "{data} holds no database; mount its disk or, if the disk is new, run `quorate apply` to copy \
                 the data"
            );
            return Err(Error::Other(message));
        }
        relay_flush::clear_failure()?;
        let replays = relay::is_marked(&self.site.data_dir);
        if replays {
            relay::remove_position_files(&self.site.data_dir)?;
        }
        // A synchronous replica keeps its binary log's tail: the relay log may no longer have those transactions.
        server::start(&self.site.unit, if replays { failover::Role::Primary } else { role })?;
        if replays || role == failover::Role::Replica {
            open_memory_tables()?;
        }
        if replays {
            self.replay()?;
        }
        if role == failover::Role::Primary {
            // Replicas cannot connect without their accounts. Later, creating them might have to wait for a replica.
            accounts::ensure_accounts(&self.site).map_err(sql_error)?;
        }
        Ok(())
    }

    fn replay(&self) -> Result<(), Error> {
        execute(&mut open()?, &format!("SET GLOBAL server_id = {}", self.settings.replica_id()))?;
        // The primary normally has the same transactions, so a failure must not keep this host from following it.
        if let Err(error) = relay::replay(&self.site.data_dir) {
            tracing::error!(%error, "cannot apply the relay log; a forced failover to this host may lose acknowledged writes");
            relay::preserve(&mut open()?, &self.site.data_dir);
        }
        execute(&mut open()?, &format!("SET GLOBAL server_id = {}", self.settings.server_id))
    }

    fn resume_replay(&self, session: &mut Session) -> Result<(), Error> {
        if relay::has_unfinished_replay(session, &self.site.data_dir)? {
            execute(session, "STOP ALL SLAVES")?;
            self.replay()?;
        }
        Ok(())
    }

    fn follow(&self, host: &str) -> Result<(), Error> {
        let address = self.address(host)?;
        let mut session = open()?;
        let version: Option<String> = session.first("SELECT VERSION()").map_err(sql_error)?;
        if upgrade::is_in_progress(&self.site.unit, &version.unwrap_or_default()) {
            return Err(Error::Sql("the system tables are being upgraded".to_owned()));
        }
        // Semi-sync is turned off below, or the replica would wait for acknowledgements of the transactions that it
        // applies. A commit that is waiting now would then be reported to its client as successful.
        let waiting = session.status("Rpl_semi_sync_master_wait_sessions").map_err(sql_error)?;
        if waiting.values().any(|count| count != "0") {
            return Err(Error::Sql("a commit on this server is waiting for a semi-sync acknowledgement".to_owned()));
        }
        let delay = replica_status(&mut session)?
            .and_then(|mut status| status.remove("sql_delay"))
            .filter(|delay| delay != "0");
        instance::renew()?;
        events::stop_scheduler(&mut session).map_err(sql_error)?;
        self.block_failed_source(&mut session);
        execute(&mut session, "STOP ALL SLAVES")?;
        self.gate.unblock_sources()?;
        execute(&mut session, "SET GLOBAL rpl_semi_sync_slave_enabled = 0")?;
        execute(&mut session, "SET GLOBAL rpl_semi_sync_master_enabled = 0")?;
        execute(&mut session, &format!("SET GLOBAL server_id = {}", self.settings.replica_id()))?;
        relay::unmark(&self.site.data_dir)?;
        execute(&mut session, relay::DISABLE_SYNC)?;
        // A replay turns parallel replication off.
        execute(&mut session, "SET GLOBAL slave_parallel_mode = 'conservative'")?;
        self.set_start_position(&mut session)?;
        execute(&mut session, &format!("SET GLOBAL slave_net_timeout = {NET_TIMEOUT_S}"))?;
        // Changing the source discards the relay log anyway. The position files are rarely flushed, so after a power
        // loss they may refer to missing logs. `CHANGE MASTER` would then fail permanently with error 1201.
        execute(&mut session, "RESET SLAVE")?;
        relay_flush::clear_failure()?;
        // An inspection that saw the old source's threads must not attribute them to the newly recorded source.
        instance::renew()?;
        let source = SocketAddr::new(address, self.site.replication_port);
        let forwards = self.settings.sync_relay_log && route::can_forward(&mut session)?;
        let first_hop = if forwards { route::forward_to(&self.site.data_dir, source)? } else { source };
        execute(&mut session, &self.change_master(first_hop))?;
        if !forwards {
            route::clear_forwarded_source(&self.site.data_dir)?;
        }
        if let Some(delay) = delay {
            guarded_variables::record(COMPONENT, "MASTER_DELAY", &delay, "0");
        }
        execute(&mut session, relay::LIMIT_SIZE)?;
        if let Some(filter) = replica_status(&mut session)?.as_ref().and_then(filter::find) {
            return Err(Error::Other(format!("cannot apply the relay log while {filter} is set")));
        }
        execute(&mut session, "START SLAVE")?;
        copy::remove_position(&self.site.data_dir)
    }

    /// Sets `gtid_slave_pos` to the position of the data: the applied transactions, and those that this server logged
    /// as a primary.
    ///
    /// `MASTER_DEMOTE_TO_SLAVE` is not enough: it counts only transactions with the current server ID.
    fn set_start_position(&self, session: &mut Session) -> Result<(), Error> {
        let (log, applied) = binary_log::positions(session)?;
        if log.is_empty()
            && let Some(copied) = copy::position(&self.site.data_dir)
        {
            // Without a binary log state, a clone could not serve other replicas from its position.
            let copied = literal(&copied.to_string());
            execute(session, &format!("SET GLOBAL gtid_binlog_state = {copied}"))?;
            return execute(session, &format!("SET GLOBAL gtid_slave_pos = {copied}"));
        }
        if applied.sequence() > log.sequence() && !binary_log::has_failed(session)? {
            // The log was off for a while. After a promotion, a lagging replica would read across the gap.
            binary_log::restart_at(session, &applied.clone().max_per_domain(&log))?;
        }
        if applied.covers(&log) {
            return Ok(());
        }
        let all = literal(&applied.max_per_domain(&log).to_string());
        execute(session, &format!("SET GLOBAL gtid_slave_pos = {all}"))
    }

    fn change_master(&self, source: SocketAddr) -> String {
        let file = |name: &str| literal(&self.certificates.join(name).to_string_lossy());
        format!(
            "CHANGE MASTER TO MASTER_HOST = {}, MASTER_PORT = {}, MASTER_USER = {}, MASTER_PASSWORD = '', \
             MASTER_DELAY = 0, MASTER_CONNECT_RETRY = 1, MASTER_HEARTBEAT_PERIOD = 0.5, MASTER_SSL = 1, MASTER_SSL_CA = {}, \
             MASTER_SSL_CERT = {}, MASTER_SSL_KEY = {}, MASTER_SSL_VERIFY_SERVER_CERT = 1, \
             MASTER_USE_GTID = slave_pos",
            literal(&source.ip().to_string()),
            source.port(),
            literal(accounts::REPLICA_USER),
            file("ca.crt"),
            file("server.crt"),
            file("server.key"),
        )
    }

    /// Stops the I/O thread. If the source is frozen or unreachable, `STOP SLAVE IO_THREAD` on a synchronous replica
    /// takes `rpl_semi_sync_slave_kill_conn_timeout` (5 s), because it reconnects to end its old connection. With the
    /// source blocked in the local kernel, it takes 20 ms (measured).
    fn stop_io(&self) -> Result<(), Error> {
        let mut session = open()?;
        self.block_failed_source(&mut session);
        let stopped = execute(&mut session, "STOP SLAVE IO_THREAD");
        self.gate.unblock_sources()?;
        stopped?;
        match threads(&mut session)? {
            Some(Threads { io: false, .. }) | None => Ok(()),
            Some(_) => Err(Error::Sql("the replication I/O thread has not stopped".to_owned())),
        }
    }

    fn set_semi_sync_replica(&self, on: bool) -> Result<(), Error> {
        let mut session = open()?;
        // The I/O thread can be restarted without discarding the relay log only while the SQL thread runs.
        if !threads(&mut session)?.is_some_and(|t| t.sql) {
            return Err(Error::Sql("the replication SQL thread is not running".to_owned()));
        }
        if on {
            relay::protect(&mut session, &self.site.data_dir, self.settings.sync_relay_log)?;
        }
        execute(&mut session, &format!("SET GLOBAL rpl_semi_sync_slave_enabled = {}", u8::from(on)))?;
        start_io(&mut session, true)?;
        if !on {
            execute(&mut session, relay::DISABLE_SYNC)?;
            relay::unmark(&self.site.data_dir)?;
        }
        Ok(())
    }

    fn detach(&self) -> Result<(), Error> {
        let mut session = open()?;
        // Save or apply the relay log now, because `RESET SLAVE ALL` deletes it.
        if relay::has_failed_applier(&mut session, &self.site.data_dir)? {
            relay::preserve(&mut session, &self.site.data_dir);
        }
        self.resume_replay(&mut session)?;
        self.block_failed_source(&mut session);
        let stopped = execute(&mut session, "STOP ALL SLAVES");
        self.gate.unblock_sources()?;
        stopped?;
        execute(&mut session, "SET GLOBAL rpl_semi_sync_slave_enabled = 0")?;
        relay::unmark(&self.site.data_dir)?;
        execute(&mut session, "RESET SLAVE ALL")?;
        divergence::clear(&self.site.data_dir)
    }

    /// Makes the server writable, unless `until` has passed.
    fn make_writable(&self, until: Duration) -> Result<(), Error> {
        // A server whose replay never began has no source, so it is promoted without `detach`.
        relay::unmark(&self.site.data_dir)?;
        let mut session = open()?;
        execute(&mut session, &format!("SET GLOBAL server_id = {}", self.settings.server_id))?;
        // Existing sessions would log their writes with the server ID from the time that they connected.
        kill_client_sessions(&mut session)?;
        if clock::now() >= until {
            return Err(Error::Sql("the lease expired before the server became writable".to_owned()));
        }
        execute(&mut session, "SET GLOBAL read_only = 0")
    }

    /// Replaces the data with a clone of `host`.
    fn rebuild(&self, host: &str) -> Result<(), Error> {
        let donor = Donor { host: host.to_owned(), address: (self.address(host)?, self.copy_port).into() };
        copy::resume_swap(&self.site.data_dir)?;
        // The donor refuses other clones while the connection is open, so only one replica is rebuilt at a time.
        let (new, _connection) = copy::receive(&donor, &self.trust, &self.site.data_dir)?;
        processes::stop(&self.site.unit);
        copy::replace(&new, &self.site.data_dir)
    }

    fn address(&self, host: &str) -> Result<IpAddr, Error> {
        let known = self.site.addresses.get(host).copied();
        known.ok_or_else(|| Error::Other(format!("the agent's configuration has no address for {host}")))
    }

    fn block_failed_source(&self, session: &mut Session) {
        // Best effort: without the block, stopping replication only takes longer.
        let source = replica_status(session).ok().flatten().and_then(|s| route::source(&s, &self.site.data_dir));
        if let Some(source) = source
            && let Err(error) = self.gate.block_source(source.ip())
        {
            tracing::warn!(%error, "cannot block connections to the replication source");
        }
    }
}

fn is_semi_sync_replica(session: &mut Session) -> Result<bool, SessionError> {
    Ok(session.first("SELECT @@GLOBAL.rpl_semi_sync_slave_enabled")? == Some(true))
}

fn set_semi_sync_primary(on: bool) -> Result<(), Error> {
    let mut session = open()?;
    // After a fallback to asynchronous mode the variable is still on, and only switching it off rearms it.
    if !on || session.status("Rpl_semi_sync_master_status")?.values().any(|status| status == "OFF") {
        execute(&mut session, "SET GLOBAL rpl_semi_sync_master_enabled = 0")?;
    }
    if on { execute(&mut session, "SET GLOBAL rpl_semi_sync_master_enabled = 1") } else { Ok(()) }
}

fn restore_read_only(on: bool) -> Result<(), Error> {
    let (found, value) = if on { ("OFF", "ON") } else { ("ON", "OFF") };
    let mut session = open()?;
    if on {
        // The clients' locks would block the change.
        kill_client_sessions(&mut session)?;
    }
    execute(&mut session, &format!("SET GLOBAL read_only = {value}"))?;
    guarded_variables::record(COMPONENT, "read_only", found, value);
    Ok(())
}

fn restart_log(after: u64) -> Result<(), Error> {
    let mut session = open()?;
    // The sessions are killed first, so that no waiting commit is reported as successful.
    kill_client_sessions(&mut session)?;
    set_semi_sync_primary(false)?;
    kill_sessions(&mut session, "COMMAND = 'Binlog Dump'")?;
    Ok(binary_log::restart_after(&mut session, after)?)
}

/// Releases the waiting commit and its commit group, if the replica has received the entire binary log. Query IDs are
/// unique, so the kill affects no other statement if the commit has finished meanwhile.
fn release_waiting_commits(received: &Position) -> Result<(), Error> {
    let mut session = open()?;
    let waiting = "SELECT QUERY_ID FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for semi-sync ACK%'";
    let waiting: Vec<u64> = session.rows(waiting).map_err(sql_error)?;
    // Read after the waiting commits were listed, so that the position includes all of them.
    let log: String = session.first("SELECT @@GLOBAL.gtid_binlog_pos").map_err(sql_error)?.unwrap_or_default();
    let log = log.parse::<Position>().map_err(|e| Error::Sql(e.to_string()))?;
    if !received.covers(&log) {
        return Err(Error::Sql(format!(
            "the binary log is at {log}, but the synchronous replica has only received {received}"
        )));
    }
    for query in waiting {
        if let Err(error) = session.execute(&format!("KILL QUERY ID {query}")) {
            tracing::info!(query, trouble = %error, "cannot kill a waiting commit; it may have finished");
        }
    }
    Ok(())
}

/// Which replication threads are running.
struct Threads {
    io: bool,
    sql: bool,
}

fn threads(session: &mut Session) -> Result<Option<Threads>, Error> {
    let status = replica_status(session)?;
    let field = |s: &BTreeMap<String, String>, name: &str| s.get(name).cloned().unwrap_or_default();
    Ok(status
        .map(|s| Threads { io: field(&s, "slave_io_running") != "No", sql: field(&s, "slave_sql_running") == "Yes" }))
}

fn replica_status(session: &mut Session) -> Result<Option<BTreeMap<String, String>>, Error> {
    let all = session.named_rows("SHOW ALL SLAVES STATUS").map_err(sql_error)?;
    Ok(all.into_iter().find(|s| s.get("master_host").is_some_and(|h| !h.is_empty())))
}

/// Starts the I/O thread. With `reconnect`, stops it first.
///
/// With GTIDs, starting the I/O thread while the SQL thread is stopped discards the relay log. The [`instance`] ID is
/// therefore changed, and restored only if the SQL thread runs both before and after. Only the agent starts that
/// thread.
fn start_io(session: &mut Session, reconnect: bool) -> Result<(), Error> {
    let before = instance::renew()?;
    if !threads(session)?.is_some_and(|t| t.sql) {
        return instance::restore(&before).and(Err(Error::Sql(
            "the replication SQL thread is not running: the relay log would be discarded".to_owned(),
        )));
    }
    if reconnect {
        execute(session, "STOP SLAVE IO_THREAD")?;
    }
    execute(session, "START SLAVE IO_THREAD")?;
    if threads(session)?.is_some_and(|t| t.sql) {
        return instance::restore(&before);
    }
    tracing::warn!("the replication SQL thread stopped: the relay log may have been discarded");
    Ok(())
}

/// Opens the MEMORY tables, which the start has emptied, with logging off. The first access to each logs its
/// truncation, which on a replica would be an errant transaction and break replication.
fn open_memory_tables() -> Result<(), Error> {
    let mut session = open()?;
    execute(&mut session, "SET SESSION sql_log_bin = 0")?;
    let tables = "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES \
        WHERE ENGINE = 'MEMORY' AND TABLE_TYPE = 'BASE TABLE'";
    for (schema, table) in session.rows::<(String, String)>(tables).map_err(sql_error)? {
        // If the table cannot be read, no client can open it either.
        match session.execute(&format!("DO (SELECT COUNT(*) FROM {}.{})", quote(&schema), quote(&table))) {
            Ok(_) | Err(SessionError::Refused(_)) => {}
            Err(error) => return Err(sql_error(error)),
        }
    }
    Ok(())
}

/// Closes the clients' sessions, and makes the server read-only.
fn quiesce() -> Result<(), Error> {
    let mut session = open()?;
    // An event that runs as root would bypass `read_only`.
    events::stop_scheduler(&mut session).map_err(sql_error)?;
    kill_client_sessions(&mut session)?;
    let mut session = Session::open(QUIESCE_TIMEOUT).map_err(sql_error)?;
    execute(&mut session, &format!("SET SESSION lock_wait_timeout = {}", QUIESCE_TIMEOUT.as_secs()))?;
    execute(&mut session, "SET GLOBAL read_only = 1")?;
    // Sessions that connected meanwhile may be in a transaction.
    kill_client_sessions(&mut session)?;
    // Otherwise an event that was created or altered in the last second would be disabled on the next primary.
    events::store_own_states(&mut session).map(drop).map_err(sql_error)
}

/// Kills all sessions except system threads, replicas and this one. The agent reopens its other sessions.
fn kill_client_sessions(session: &mut Session) -> Result<(), Error> {
    let others = "ID <> CONNECTION_ID() \
        AND USER NOT IN ('system user', 'event_scheduler') AND COMMAND NOT IN ('Daemon', 'Binlog Dump', 'Slave_IO', \
        'Slave_SQL', 'Slave_worker')";
    let holder = blocker::lock_holder(session, "history-lock-holder-closed").ok().flatten();
    kill_sessions(session, others)?;
    holder.into_iter().for_each(|note| record_repair(Some(COMPONENT), note));
    Ok(())
}

fn kill_sessions(session: &mut Session, condition: &str) -> Result<(), Error> {
    for id in session.column::<u64>(&format!("SELECT ID FROM information_schema.PROCESSLIST WHERE {condition}"))? {
        match session.execute(&format!("KILL HARD CONNECTION {id}")) {
            // The session may have ended already.
            Ok(_) | Err(SessionError::Refused(_)) => {}
            Err(error) => return Err(sql_error(error)),
        }
    }
    Ok(())
}

fn open() -> Result<Session, Error> {
    Session::open(STATEMENT_TIMEOUT).map_err(sql_error)
}

fn execute(session: &mut Session, statement: &str) -> Result<(), Error> {
    session.execute(statement).map(drop).map_err(sql_error)
}

#[expect(clippy::needless_pass_by_value, reason = "it is given to map_err")]
fn sql_error(error: SessionError) -> Error {
    Error::Sql(error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replication_uses_the_source_address_and_mutual_tls() {
        let tasks = TaskRunner {
            site: ReplicationHost {
                me: "a".into(),
                addresses: [].into(),
                port: 3306,
                replication_port: 3307,
                unit: "mariadb.service".into(),
                data_dir: "/var/lib/mysql".into(),
            },
            gate: Gate { port: 3306, replication_port: 3307 },
            settings: Settings { server_id: 7, sync_relay_log: true },
            certificates: "/etc/quorate/mariadb".into(),
            copy_port: 9347,
            trust: TlsFiles { ca: "ca".into(), certificate: "c".into(), key: "k".into() },
        };
        let statement = tasks.change_master("10.0.0.2:3307".parse().unwrap());
        for part in [
            "MASTER_HOST = '10.0.0.2', MASTER_PORT = 3307",
            "MASTER_SSL_VERIFY_SERVER_CERT = 1",
            "MASTER_SSL_KEY = '/etc/quorate/mariadb/server.key'",
            "MASTER_USE_GTID = slave_pos",
        ] {
            assert!(statement.contains(part), "{statement}");
        }
    }
}
