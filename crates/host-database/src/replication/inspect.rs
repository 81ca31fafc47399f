//! Inspects the local server over a persistent session.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use failover::{BinaryLog, LocalState, Position, Server, ServerStatus, Source};
use host_system::{Error, clock, disk, processes, systemd};
use wire::Note;
use wire::database::replication::{FILTERED, WAS_FILTERED};

use super::applier::{self, Applier};
use super::settings::{Role, Settings};
use super::{
    RelayFlusher, ReplicationHost, accounts, binary_log, data_identity, divergence, filter, instance, relay_flush,
    route,
};
use crate::mariadb::{Session, SessionError, allows_writes, blocker, log_files};

/// The timeout of each query.
const QUERY_TIMEOUT: Duration = Duration::from_millis(500);
/// The error when the source's binary log lacks the position that this replica requests.
const POSITION_NOT_IN_SOURCE: &str = "1236";
/// How long the binary log's index may be missing. `RESET MASTER` deletes it, and recreates it at once.
const INDEX_GRACE: Duration = Duration::from_secs(2);
/// The status fields and error codes for a relay log that cannot be read or written.
const RELAY_ERRORS: [(&str, &str); 2] = [("last_sql_errno", "1594"), ("last_io_errno", "1595")];

/// The result of one inspection.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inspection {
    pub local: LocalState,
    /// The replication lag, in whole seconds as MariaDB reports it. `None` if it is unknown, for example because the
    /// source is unresponsive.
    pub lag: Option<Duration>,
    /// Why a replica does not apply the transactions that it receives.
    pub halted: Option<Note>,
    /// The inspection failed with an error other than a timeout, so the server is not merely slow. It may be shutting
    /// down.
    pub refuses_sessions: bool,
}

/// Inspects one server repeatedly.
pub struct Inspector {
    site: ReplicationHost,
    settings: Settings,
    session: Option<Session>,
    /// An instance ID, and whether that instance's binary log is filtered.
    filtered: Option<(String, bool)>,
    /// The server process whose relay log ran out of space.
    relay_failed: Option<PathBuf>,
    index_missing_since: Option<Duration>,
    flusher: RelayFlusher,
}

impl Inspector {
    pub fn new(site: ReplicationHost, settings: Settings) -> Self {
        let flusher = RelayFlusher::new(&site.data_dir);
        Self { site, settings, session: None, filtered: None, relay_failed: None, index_missing_since: None, flusher }
    }

    /// Queries the server's state. With `reconnect`, the server must also accept a new connection.
    pub fn inspect(&mut self, reconnect: bool) -> Inspection {
        let mut found = Inspection::default();
        found.local.data_id = data_identity::identity(&self.site.data_dir);
        let is_running = processes::has_processes(&self.site.unit);
        self.session.take_if(|open| !is_running || (reconnect && open.reconnect(QUERY_TIMEOUT).is_err()));
        if !is_running {
            return found;
        }
        // A session that was killed together with the clients' does not mean that the server has failed.
        let can_retry = self.session.is_some();
        match self.query().or_else(|error| if can_retry { self.query() } else { Err(error) }) {
            Ok((raw, status)) => {
                (found.lag, found.halted) = (raw.lag(&status), raw.halt_reason(&self.site, &status));
                found.local.server = Server::Up(Box::new(status));
            }
            Err(error) => (found.local.server, found.refuses_sessions) = (Server::Unresponsive, !error.is_timeout()),
        }
        found
    }

    /// The client session that delays commits.
    pub fn blocker(&mut self) -> Option<Note> {
        blocker::find(self.session.as_mut()?).inspect_err(|_| self.session = None).ok()?
    }

    fn query(&mut self) -> Result<(RawStatus, ServerStatus), SessionError> {
        let restarted = || SessionError::Unresponsive("the server restarted during the health check".to_owned());
        // The session is kept only on success, because a response may still be in flight after an error.
        let mut kept = self.session.take();
        let session = Session::reuse_or_open(&mut kept, QUERY_TIMEOUT)?;
        let instance = instance::current_id(&self.site.unit).ok_or_else(restarted)?;
        let raw = read(session)?;
        self.flush_received(&raw)?;
        if let Err(error) = raw.record_possible_divergence(&self.site.data_dir) {
            tracing::warn!(%error, "cannot record that the replica may have diverged");
        }
        let parse_error = || SessionError::Unresponsive("cannot parse the server's responses".to_owned());
        let mut status = raw.evaluate(&self.site, instance).ok_or_else(parse_error)?;
        // Following the primary again starts a new relay log, and fetches the deleted transactions again.
        if let Some(source) = status.source.as_mut().filter(|source| source.sql_running && source.io_running) {
            source.sql_running = !log_files::lacks_relay_log(&self.site.data_dir);
        }
        status.out_of_space = disk::is_full(&self.site.data_dir);
        status.settings_changed =
            self.settings.have_changed(session, raw.role())? || log_files::needs_repair(&self.site.data_dir);
        // Checked after the position was read, so that an intact log contains every commit up to that position.
        status.log =
            if self.has_relay_failed(&raw, &status) { BinaryLog::Failed } else { self.binlog_state(session, &status)? };
        self.track_applier(&raw, &status);
        instance::current_id(&self.site.unit).filter(|now| *now == status.instance).ok_or_else(restarted)?;
        self.session = kept;
        Ok((raw, status))
    }

    /// The primary also relies on the received position that a synchronous replica reports, for commits that were logged
    /// before it began to acknowledge. The forwarder does not see that report.
    fn flush_received(&mut self, raw: &RawStatus) -> Result<(), SessionError> {
        self.flusher.close_deleted_files();
        let result = match raw.is_forwarded() {
            true if relay_flush::has_failed() => Err(io::Error::other("an earlier flush has failed")),
            true if self.settings.sync_relay_log && raw.acknowledges() => self.flusher.flush(),
            _ => Ok(()),
        };
        match result {
            // No position is reported, and the server is restarted. A deleted relay log counts as a stopped applier.
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                tracing::warn!(%error, "cannot flush the relay log");
                Err(SessionError::Unresponsive(format!("cannot flush the relay log: {error}")))
            }
            _ => Ok(()),
        }
    }

    fn track_applier(&self, raw: &RawStatus, status: &ServerStatus) {
        // A log that is off has gaps although nothing was skipped, and the audit of an errant transaction may reset it.
        let is_tracked =
            status.source.is_some() && status.log == BinaryLog::Complete && raw.errant_transaction().is_none();
        let current = systemd::invocation(&self.site.unit).zip(raw.applied()).filter(|_| is_tracked);
        let current = current.map(|(process, applied)| Applier {
            process,
            instance: status.instance.clone(),
            thread: raw.applier_thread_id,
            has_failed: raw.apply_error().is_some(),
            applied: applied.sequence(),
        });
        if let Err(error) = applier::track(&self.site.data_dir, current.as_ref()) {
            tracing::warn!(%error, "cannot track manual restarts of replication");
        }
    }

    /// Whether the relay log ran out of space. It then stays off until the server restarts. The result is remembered,
    /// because attempts to restart replication erase the error, or hang.
    fn has_relay_failed(&mut self, raw: &RawStatus, status: &ServerStatus) -> bool {
        let has_error =
            |(name, value): (&str, &str)| raw.source.as_ref().and_then(|it| it.get(name)).is_some_and(|it| it == value);
        let process = || systemd::invocation(&self.site.unit);
        if status.out_of_space && RELAY_ERRORS.into_iter().any(has_error) {
            self.relay_failed = process();
        }
        let has_recovered = status.source.is_none() || raw.lag(status).is_some();
        self.relay_failed.take_if(|failed| has_recovered || process().as_ref() != Some(failed));
        self.relay_failed.is_some()
    }

    fn binlog_state(&mut self, session: &mut Session, status: &ServerStatus) -> Result<BinaryLog, SessionError> {
        self.filtered.take_if(|(instance, _)| *instance != status.instance);
        if self.filtered.is_none() && status.waiting_commits == 0 {
            self.filtered = Some((status.instance.clone(), binary_log::is_filtered(session)?));
        }
        let now = clock::now();
        self.index_missing_since =
            log_files::lacks_index(&self.site.data_dir).then(|| self.index_missing_since.unwrap_or(now));
        Ok(match self.filtered {
            Some((_, true)) => BinaryLog::Filtered,
            _ if self.index_missing_since.is_some_and(|since| now >= since + INDEX_GRACE) => BinaryLog::Failed,
            _ if binary_log::has_failed(session)? => BinaryLog::Failed,
            _ => BinaryLog::Complete,
        })
    }
}

/// The raw results of the inspection's queries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct RawStatus {
    variables: BTreeMap<String, String>,
    status: BTreeMap<String, String>,
    /// The row of `SHOW ALL SLAVES STATUS`, if a source is set.
    source: Option<BTreeMap<String, String>>,
    applier_thread_id: Option<u64>,
    foreign_replica: bool,
}

const VARIABLES: &str = "SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.gtid_binlog_pos AS gtid_binlog_pos, \
    @@GLOBAL.gtid_slave_pos AS gtid_slave_pos, @@GLOBAL.rpl_semi_sync_master_enabled AS semi_primary, \
    @@GLOBAL.rpl_semi_sync_slave_enabled AS semi_replica, @@GLOBAL.server_id AS server_id, \
    @@GLOBAL.slave_skip_errors AS slave_skip_errors, \
    @@GLOBAL.replicate_events_marked_for_skip AS replicate_events_marked_for_skip, \
    @@GLOBAL.rpl_semi_sync_master_wait_no_slave AS waits_alone";
const THREADS_QUERY: &str = "SELECT ID, COMMAND = 'Slave_SQL', USER FROM information_schema.PROCESSLIST WHERE COMMAND IN ('Slave_SQL', 'Binlog Dump')";

fn read(session: &mut Session) -> Result<RawStatus, SessionError> {
    // The replica status is read first, so that the log position is at least as recent as the received position.
    let mut source = session.named_rows("SHOW ALL SLAVES STATUS")?.into_iter().next();
    let variables = session.named_rows(VARIABLES)?.into_iter().next().unwrap_or_default();
    let status = session.status("Rpl_semi_sync_%")?;
    if let Some(source) = &mut source {
        source.extend(
            filter::VARIABLES.iter().filter_map(|(name, _)| Some(((*name).to_owned(), variables.get(*name)?.clone()))),
        );
    }
    let threads: Vec<(u64, bool, String)> = match session.rows(THREADS_QUERY) {
        // The query needs a temporary table.
        Err(SessionError::Refused(_)) => vec![],
        threads => threads?,
    };
    let applier = threads.iter().find(|(_, applies, _)| *applies).map(|(id, ..)| *id);
    let foreign_replica = threads.iter().any(|(_, applies, user)| !applies && user != accounts::REPLICA_USER);
    Ok(RawStatus { variables, status, source, applier_thread_id: applier, foreign_replica })
}

pub(super) fn role(session: &mut Session) -> Result<Role, SessionError> {
    Ok(read(session)?.role())
}

impl RawStatus {
    fn acknowledges(&self) -> bool {
        self.variables.get("semi_replica").is_some_and(|on| on == "1")
    }

    fn is_forwarded(&self) -> bool {
        self.source.as_ref().is_some_and(route::is_forwarded)
    }

    fn role(&self) -> Role {
        let acknowledges_directly = self.acknowledges() && !self.is_forwarded();
        match &self.source {
            Some(_) => Role::Replica { applies: self.applier_thread_id.is_some(), acknowledges_directly },
            None if self.variables.get("read_only").is_some_and(|it| allows_writes(it)) => Role::Primary,
            None => Role::Unassigned,
        }
    }

    /// Persists filters, errant transactions and apply errors. The server forgets them as soon as the filter is removed
    /// or replication is restarted.
    fn record_possible_divergence(&self, data: &Path) -> Result<(), Error> {
        if let Some(filter) = self.source.as_ref().and_then(filter::find) {
            filter::mark(data, &filter)?;
        }
        if let Some(gtid) = self.errant_transaction() {
            divergence::record_errant(data, &gtid)?;
        } else if let Some(applied) = self.apply_error().and(self.applied()) {
            let failed = applied.sequence() + 1;
            divergence::record_suspect(data, failed..=failed)?;
        }
        Ok(())
    }

    fn applied(&self) -> Option<Position> {
        self.variables.get("gtid_slave_pos")?.parse().ok()
    }

    fn apply_error(&self) -> Option<&String> {
        let status = self.source.as_ref()?;
        let stopped = status.get("slave_sql_running").is_some_and(|runs| runs == "No");
        status.get("last_sql_error").filter(|error| stopped && !error.is_empty())
    }

    /// The GTID of a transaction that this replica has logged under its own server ID instead of receiving it.
    fn errant_transaction(&self) -> Option<String> {
        self.source.as_ref()?;
        let position = |name: &str| self.variables.get(name)?.parse::<Position>().ok();
        let (logged, applied) = (position("gtid_binlog_pos")?, position("gtid_slave_pos")?);
        let server_id: u32 = self.variables.get("server_id")?.parse().ok()?;
        let replicated = |domain, sequence| applied.domains().any(|(d, gtid)| d == domain && gtid.sequence >= sequence);
        let (domain, gtid) =
            logged.domains().find(|(domain, gtid)| gtid.server == server_id && !replicated(*domain, gtid.sequence))?;
        Some(format!("{domain}-{server_id}-{}", gtid.sequence))
    }

    fn halt_reason(&self, site: &ReplicationHost, server: &ServerStatus) -> Option<Note> {
        let status = self.source.as_ref()?;
        if let Some(filter) = filter::find(status) {
            return Some(Note::new(FILTERED).with("filter", filter));
        }
        if filter::is_marked(&site.data_dir) {
            return Some(Note::new(WAS_FILTERED));
        }
        if let Some(note) = divergence::note(&site.data_dir, &site.me) {
            return Some(note);
        }
        match server.log {
            BinaryLog::Complete => {}
            BinaryLog::Failed => return Some(Note::new("replication-replica-log-failed")),
            BinaryLog::Filtered => return Some(Note::new("replication-log-filtered")),
        }
        let is_connecting = status.get("slave_io_running").is_some_and(|state| state == "Connecting");
        if is_connecting && self.is_forwarded() && !route::is_forwarder_listening() {
            return Some(Note::new("replication-forwarder-stopped").with("unit", components::RELAY_FORWARDER_UNIT));
        }
        let error = self.apply_error()?;
        // A statement may hold a password.
        let error = error.split(" Query: ").next().unwrap_or(error);
        Some(Note::new("replication-apply-fails").with("host", &site.me).with("error", net::sanitize_line(error)))
    }

    fn lag(&self, server: &ServerStatus) -> Option<Duration> {
        let status = self.source.as_ref()?;
        let source = server.source.as_ref()?;
        // A connected I/O thread has heard from the source within `slave_net_timeout`.
        if status.get("slave_io_running").map(String::as_str) != Some("Yes") || !source.sql_running {
            return None;
        }
        if server.written.covers(&source.received) {
            return Some(Duration::ZERO);
        }
        status.get("seconds_behind_master")?.parse().ok().map(Duration::from_secs)
    }

    fn evaluate(&self, site: &ReplicationHost, instance: String) -> Option<ServerStatus> {
        let variable = |name: &str| self.variables.get(name).map(String::as_str);
        let position = |text: Option<&str>| text.unwrap_or_default().parse::<Position>().ok();
        let status = |name: &str| self.status.get(&format!("rpl_semi_sync_{name}")).map(String::as_str);
        let count = |name: &str| status(name).and_then(|v| v.parse::<u64>().ok()).unwrap_or(0);
        let is_on = |value: Option<&str>| value == Some("1") || value == Some("ON");
        // A clone's binary log is empty until it applies a transaction. Until then, `gtid_slave_pos` has its position.
        let written = position(variable("gtid_binlog_pos"))?.max_per_domain(&position(variable("gtid_slave_pos"))?);
        // With `wait_no_slave` off and no replica, commits skip the semi-sync wait, although the status can stay on.
        let bypasses = variable("waits_alone") == Some("0") && count("master_clients") == 0;
        Some(ServerStatus {
            instance,
            writable: variable("read_only").is_some_and(allows_writes),
            source: self.source.as_ref().and_then(|s| source(site, s, &self.applied()?)),
            written,
            semi_sync_primary: is_on(variable("semi_primary")) && is_on(status("master_status")) && !bypasses,
            // After the variable is turned off, the replica keeps acknowledging until it reconnects.
            semi_sync_replica: is_on(variable("semi_replica")) || is_on(status("slave_status")),
            acking_replicas: u32::try_from(count("master_clients")).unwrap_or(u32::MAX),
            waiting_commits: u32::try_from(count("master_wait_sessions")).unwrap_or(u32::MAX),
            acked_commits: count("master_yes_tx"),
            fallbacks: count("master_no_times"),
            foreign_replica: self.foreign_replica,
            ..ServerStatus::default()
        })
    }
}

fn source(site: &ReplicationHost, status: &BTreeMap<String, String>, applied: &Position) -> Option<Source> {
    let field = |name: &str| status.get(name).map_or("", String::as_str);
    let address = field("master_host");
    if address.is_empty() {
        return None;
    }
    let source = route::source(status, &site.data_dir).map(|it| it.ip());
    let host = source.or(address.parse::<IpAddr>().ok()).and_then(|a| site.host_at(a));
    let filters = filter::find(status).is_some();
    let may_have_skipped =
        divergence::suspect_range(&site.data_dir).is_some_and(|range| applied.sequence() >= *range.start());
    Some(Source {
        // An unknown source is reported by its address, which matches no host name.
        host: host.unwrap_or(address).to_owned(),
        io_running: field("slave_io_running") != "No",
        // A delayed replica could not take over in time. Following the primary again removes the delay.
        sql_running: field("slave_sql_running") == "Yes" && !filters && matches!(field("sql_delay"), "" | "0"),
        received: field("gtid_io_pos").parse().ok()?,
        // The clone waits until the filter is removed, because a filter in an option file would corrupt the clone too.
        diverged: field("last_io_errno") == POSITION_NOT_IN_SOURCE
            || (!filters && filter::is_marked(&site.data_dir))
            || may_have_skipped
            || divergence::needs_clone(&site.data_dir),
        unaudited: may_have_skipped || divergence::unaudited_errant(&site.data_dir).is_some(),
        rows_differ: divergence::rows_differ(&site.data_dir),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn map(pairs: &[(&str, &str)]) -> BTreeMap<String, String> {
        pairs.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect()
    }

    fn site() -> ReplicationHost {
        ReplicationHost {
            me: "a".into(),
            addresses: [("a".into(), "10.0.0.1".parse().unwrap()), ("b".into(), "10.0.0.2".parse().unwrap())].into(),
            port: 3306,
            replication_port: 3307,
            unit: "mariadb.service".into(),
            data_dir: "/var/lib/mysql".into(),
        }
    }

    fn variables(binlog: &str, slave: &str) -> BTreeMap<String, String> {
        map(&[
            ("read_only", "1"),
            ("gtid_binlog_pos", binlog),
            ("gtid_slave_pos", slave),
            ("semi_primary", "0"),
            ("semi_replica", "0"),
        ])
    }

    #[test]
    fn the_replica_status_of_mariadb_10_11_is_parsed() {
        let source = map(&[
            ("master_host", "10.0.0.2"),
            ("slave_io_running", "Connecting"),
            ("slave_sql_running", "Yes"),
            ("gtid_io_pos", "0-2-12"),
            ("last_io_errno", "2003"),
        ]);
        let status = map(&[("rpl_semi_sync_slave_status", "ON"), ("rpl_semi_sync_master_clients", "0")]);
        let raw = RawStatus {
            variables: variables("0-2-11", "0-2-11"),
            status,
            source: Some(source),
            ..RawStatus::default()
        };
        let server = raw.evaluate(&site(), "i".into()).unwrap();
        let source = server.source.unwrap();
        assert_eq!(
            (source.host.as_str(), source.io_running, source.sql_running, source.diverged),
            ("b", true, true, false)
        );
        assert_eq!(source.received, Position::at(2, 12));
        assert_eq!(server.written, Position::at(2, 11));
        // The lag is unknown while the replica is disconnected.
        assert_eq!(raw.lag(&raw.evaluate(&site(), "i".into()).unwrap()), None);
        // The variable is already off, but the connection still acknowledges.
        assert!(server.semi_sync_replica && !server.writable && !server.semi_sync_primary);
    }

    #[test]
    fn semi_sync_is_off_without_a_replica_if_wait_no_slave_is_off() {
        for (waits_alone, clients, expected) in [("1", "0", true), ("0", "1", true), ("0", "0", false)] {
            let status = map(&[("rpl_semi_sync_master_status", "ON"), ("rpl_semi_sync_master_clients", clients)]);
            let variables = map(&[("semi_primary", "1"), ("waits_alone", waits_alone)]);
            let server = RawStatus { variables, status, ..RawStatus::default() }.evaluate(&site(), "i".into()).unwrap();
            assert_eq!(server.semi_sync_primary, expected, "{waits_alone} {clients}");
        }
    }

    #[test]
    fn a_replica_has_diverged_if_the_source_lacks_its_position() {
        let source = map(&[("master_host", "10.0.0.9"), ("slave_io_running", "No"), ("last_io_errno", "1236")]);
        let raw = RawStatus {
            variables: variables("", "0-1-10"),
            status: map(&[]),
            source: Some(source),
            ..RawStatus::default()
        };
        let server = raw.evaluate(&site(), "i".into()).unwrap();
        let source = server.source.unwrap();
        assert!(source.diverged && !source.io_running);
        assert_eq!(source.host, "10.0.0.9");
        // A clone that has not applied anything yet.
        assert_eq!(server.written, Position::at(1, 10));
    }

    #[test]
    fn errant_transactions_are_found_in_any_domain() {
        let errant = |logged, applied| {
            let mut raw = RawStatus {
                variables: variables(logged, applied),
                status: map(&[]),
                source: Some(map(&[])),
                ..RawStatus::default()
            };
            raw.variables.insert("server_id".into(), "7".into());
            raw.errant_transaction()
        };
        assert_eq!(errant("0-7-11", "0-2-10").as_deref(), Some("0-7-11"));
        assert_eq!(errant("0-2-10,5-7-1", "0-2-10").as_deref(), Some("5-7-1"));
        assert_eq!(errant("0-2-11", "0-2-10"), None, "a replicated transaction is being committed");
        assert_eq!(errant("0-7-10", "0-7-10"), None, "a former primary");
    }

    #[test]
    fn a_halted_replica_reports_its_filter_or_apply_error() {
        let inspect = |running, field| {
            let source = map(&[("master_host", "10.0.0.2"), ("slave_sql_running", running), field]);
            let raw = RawStatus {
                variables: variables("", ""),
                status: map(&[]),
                source: Some(source),
                ..RawStatus::default()
            };
            let applies = raw.evaluate(&site(), "i".into()).unwrap().source.unwrap().sql_running;
            (
                applies,
                raw.halt_reason(&site(), &ServerStatus::default()).map(|note| note.to_string()).unwrap_or_default(),
            )
        };
        assert_eq!(inspect("Yes", ("replicate_do_db", "")), (true, String::new()));
        assert_eq!(
            inspect("Yes", ("replicate_do_db", "x")),
            (false, "replication-filtered filter=replicate_do_db=x".into())
        );
        let error = ("last_sql_error", "It exists. Query: 'CREATE USER u IDENTIFIED BY 'secret''");
        assert_eq!(inspect("No", error), (false, "replication-apply-fails error=It exists. host=a".into()));
    }

    #[test]
    fn a_primary_is_semi_sync_only_if_the_semi_sync_status_is_on() {
        let mut raw = RawStatus { variables: variables("0-1-5", ""), ..RawStatus::default() };
        raw.variables.insert("semi_primary".into(), "1".into());
        raw.variables.insert("read_only".into(), "0".into());
        raw.status = map(&[("rpl_semi_sync_master_status", "OFF"), ("rpl_semi_sync_master_wait_sessions", "2")]);
        let server = raw.evaluate(&site(), "i".into()).unwrap();
        assert!(!server.semi_sync_primary && server.writable);
        assert_eq!((server.waiting_commits, server.source), (2, None));
        // The values of MariaDB 12.
        for (value, writable) in [("OFF", true), ("ON", false), ("NO_LOCK", false)] {
            raw.variables.insert("read_only".into(), value.into());
            assert_eq!(raw.evaluate(&site(), "i".into()).unwrap().writable, writable, "{value}");
        }
        raw.status.insert("rpl_semi_sync_master_status".into(), "ON".into());
        assert!(raw.evaluate(&site(), "i".into()).unwrap().semi_sync_primary);
        raw.variables.insert("gtid_binlog_pos".into(), "garbage".into());
        assert_eq!(raw.evaluate(&site(), "i".into()), None);
    }
}
