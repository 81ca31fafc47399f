//! Recovers Galera automatically after a full outage. It is a separate daemon on each member, because it must stop and
//! start the server and read its files, which the agent is not allowed to do.
//!
//! It reports its member to etcd, reads the other reports, and executes the decision of [`failover::galera::decide`].
//! If it cannot act, it publishes the reason for `status`. The member's other tasks that need root run here too.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::sync::{Arc, PoisonError};
use std::time::{Duration, Instant};

use components::agent_config::GaleraRecoveryConfig as Config;
use failover::galera::{
    Position, ProgressTracker, RecoveryAction, Report, ShutdownTracker, SplitDetector, State, can_rejoin, decide,
};
use host_database::galera::{self, Blocker, MemberActivity, QuarantineReport, preserve, safeguards};
use host_database::mariadb;
use host_database::mariadb::{Session, log_files, orphaned_sessions, root_login};
use host_etcd::{Change, Client, Compare, Entry, EtcdError, Txn, TxnOutcome};
use host_system::history::record_repair;
use host_system::pause;
use wire::facts::GaleraPosition;
use wire::{AGENT_PORT, Note};

use crate::config::load;
use crate::replication::scheduled_events::{self, WriterEpoch};
use crate::replication::verifier::Verifier;
use crate::{Error, clock, quarantine, split_brain, worker};

const ROUND_INTERVAL: Duration = Duration::from_secs(2);
/// Shared by all etcd requests of one round.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
/// The lease of a report, in seconds. It covers several rounds. It may expire during a recovery action, which only
/// causes a delay.
const REPORT_TTL_S: u64 = 15;
/// The lease of the bootstrap lock, in seconds. It is longer than the bootstrapping member needs to start.
const LOCK_TTL_S: u64 = 120;
/// The timeout for a reply from the local server, or a connection to a peer.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// How often the member is checked for writes that bypass replication.
const BYPASS_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// The timeout for a scan of all table definitions.
const SCAN_TIMEOUT: Duration = Duration::from_secs(300);
/// The pause after a scan of all table definitions is this multiple of its duration.
const SCAN_PAUSE_FACTOR: u32 = 100;
const REPORT_KEY_PREFIX: &str = "quorate/galera/member/";
const LOCK_KEY: &str = "quorate/galera/lead";

#[derive(Debug, thiserror::Error)]
enum RoundError {
    #[error("etcd: {0}")]
    Etcd(#[from] EtcdError),
    #[error("{0}")]
    Host(#[from] host_system::Error),
}

/// Runs the daemon, and returns only if it cannot start.
pub fn run(config_path: &Path) -> Result<(), Error> {
    let config = load(config_path)?;
    let mut recovery = Recovery {
        config,
        client: None,
        report_lease: None,
        lock_lease: None,
        published_report: None,
        progress: ProgressTracker::default(),
        stopped_position: None,
        shutdown: ShutdownTracker::default(),
        last_note: None,
    };
    let writer_epoch = WriterEpoch::default();
    scheduled_events::start(Arc::clone(&writer_epoch), host_database::replication::hand_over_events)?;
    // This runs here because the agent has no access to application data.
    Verifier::start(|| Some(galera::verify(&|| false)))?;
    quarantine::start(recovery.config.host.clone())?;
    let host = recovery.config.host.clone();
    worker::start("upkeep", move || run_local_repairs(&host))?;
    worker::start("bypass", watch_for_unreplicated_writes)?;
    let applier_threads = recovery.config.applier_threads;
    worker::start("hazards", move || scan_for_hazards(applier_threads))?;
    let (me, mut session) = (recovery.config.host.clone(), None);
    loop {
        let next = Instant::now() + ROUND_INTERVAL;
        recovery.run_round();
        // A member runs only the scheduled events that it created, so the writer takes ownership of them.
        *writer_epoch.lock().unwrap_or_else(PoisonError::into_inner) = local_writer_epoch(&mut session, &me);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

/// Runs the periodic checks and repairs that must not wait for etcd.
fn run_local_repairs(host: &str) {
    let (mut cached_session, mut last_row, mut was_blocked) = (None, None, false);
    let (mut last_epoch, mut was_missing, mut split) = (None, false, SplitDetector::default());
    loop {
        std::thread::sleep(ROUND_INTERVAL / 2);
        let Ok(session) = Session::reuse_or_open(&mut cached_session, REQUEST_TIMEOUT) else { continue };
        let (row, is_paused) = (galera::writer::read(session), pause::current().is_some());
        // Loading a dump drops the table briefly, so it must be missing twice in a row.
        let is_missing = galera::writer::is_missing(&row);
        let is_lost = std::mem::replace(&mut was_missing, is_missing) && is_missing && !is_paused;
        let row = row.ok().flatten();
        last_epoch = row.as_ref().map(|row| row.epoch).or(last_epoch);
        let is_writer = row.as_ref().is_some_and(|row| row.host == host);
        let blocker = (row == last_row).then(|| Blocker::find(session)).flatten();
        let blocker = blocker.filter(|it| it.blocks_cluster || is_writer).map(|it| it.note);
        last_row = row;
        if !std::mem::replace(&mut was_blocked, blocker.is_some())
            && let Some(note) = blocker
            && let Err(error) = host_system::history::append(wire::history::Event::WritesBlocked(note))
        {
            tracing::warn!(%error, "cannot add an event to the history");
        }
        let results = [
            preserve::record_eviction(session),
            preserve::after_start(session),
            orphaned_sessions::close(session, "galera").map_err(Into::into),
            if is_paused { Ok(()) } else { safeguards::restore_settings(session).map_err(Into::into) },
            if is_paused { Ok(()) } else { repair_log_files(session) },
            last_epoch.filter(|_| is_lost).map_or(Ok(()), |epoch| Ok(galera::writer::recreate(session, epoch)?)),
            if is_writer && !is_paused { root_login::restore(session, "galera").map_err(Into::into) } else { Ok(()) },
            split_brain::check(&mut split, session),
        ];
        // Reconnecting after other errors could fail at the connection limit.
        if session.connection().ping().is_err() {
            cached_session = None;
        } else if let Some(error) = results.into_iter().find_map(Result::err) {
            tracing::warn!(%error, "cannot check or repair this member");
        }
    }
}

fn repair_log_files(session: &mut Session) -> Result<(), host_system::Error> {
    let data = Path::new(mariadb::DATA_DIR);
    if log_files::needs_repair(data) { Ok(log_files::repair(session, data, "galera")?) } else { Ok(()) }
}

/// Detects a failed binary log or a disabled wsrep provider. It has its own thread, because commits are not replicated
/// until it reacts.
fn watch_for_unreplicated_writes() {
    let (mut cached_session, mut guard) = (None, galera::binlog_failure::LogGuard::default());
    loop {
        std::thread::sleep(BYPASS_CHECK_INTERVAL);
        if let Err(error) = guard.write_marker() {
            tracing::warn!(%error, "cannot record that this member may have unreplicated writes");
        }
        let Ok(session) = Session::reuse_or_open(&mut cached_session, REQUEST_TIMEOUT) else { continue };
        let checked = guard.check(session).map_err(Into::into).and(galera::record_wsrep_off(session));
        let Err(error) = checked else { continue };
        if session.connection().ping().is_err() {
            cached_session = None;
        } else {
            tracing::warn!(%error, "cannot check that this member replicates its writes, or fence it");
            std::thread::sleep(ROUND_INTERVAL);
        }
    }
}

fn scan_for_hazards(applier_threads: Option<u32>) {
    let mut has_log_failed = false;
    loop {
        let started = Instant::now();
        if let Ok(mut session) = Session::open(SCAN_TIMEOUT) {
            match safeguards::publish_hazard(&mut session) {
                Ok(has_failed) => has_log_failed = has_failed,
                Err(error) => tracing::warn!(%error, "cannot check the binary log and the tables' engines"),
            }
            if !has_log_failed
                && pause::current().is_none()
                && let Err(error) = galera::appliers::adjust(&mut session, applier_threads)
            {
                tracing::warn!(%error, "cannot set the number of applier threads");
            }
        }
        // After a log failure, scan often, so that the advice to restart the server is cleared soon after the restart.
        let pause = (started.elapsed() * SCAN_PAUSE_FACTOR).clamp(5 * ROUND_INTERVAL, SCAN_TIMEOUT);
        std::thread::sleep(if has_log_failed { ROUND_INTERVAL / 4 } else { pause });
    }
}

/// The epoch in which this host is the writer.
fn local_writer_epoch(session: &mut Option<Session>, me: &str) -> Option<u64> {
    let row = Session::reuse_or_open(session, PROBE_TIMEOUT).and_then(galera::writer::read);
    if row.is_err() {
        *session = None;
    }
    row.ok().flatten().filter(|row| row.host == me).map(|row| row.epoch)
}

struct Recovery {
    config: Config,
    client: Option<Client>,
    /// The lease of this member's report.
    report_lease: Option<u64>,
    /// The lease of the bootstrap lock, if this member holds it.
    lock_lease: Option<u64>,
    /// The report that is stored in etcd.
    published_report: Option<Report>,
    progress: ProgressTracker,
    /// When the member was stopped, and its position then. The position is determined once per stop.
    stopped_position: Option<(String, GaleraPosition)>,
    shutdown: ShutdownTracker,
    /// The last published note, so that only changes are logged.
    last_note: Option<Note>,
}

impl Recovery {
    fn run_round(&mut self) {
        let activity = galera::current_activity();
        let forced = self.force_stuck_stop(&activity);
        let own_report = self.build_report(activity);
        let note = match forced.and_then(|()| self.step(&own_report)) {
            Ok(note) => note,
            Err(RoundError::Etcd(error)) => {
                // Reconnect: the connection may be broken, or the certificates may have been renewed.
                self.client = None;
                self.published_report = None;
                let error = Note::new("galera-recovery-no-etcd").with("error", error);
                (own_report.state != State::Primary && own_report.lasting).then_some(error)
            }
            Err(RoundError::Host(error)) => Some(Note::new("galera-recovery-failed").with("error", error)),
        };
        if note != self.last_note {
            tracing::info!(word = note.as_ref().map(ToString::to_string), state = ?own_report.state, "recovery state changed");
        }
        if let Err(error) = galera::publish_blocked_note(note.as_ref()) {
            tracing::warn!(%error, "cannot publish this member's recovery state");
        }
        self.last_note = note;
    }

    fn force_stuck_stop(&mut self, activity: &MemberActivity) -> Result<(), RoundError> {
        let leaving = if let MemberActivity::Leaving(written) = activity { Some(*written) } else { None };
        if self.shutdown.is_stuck(leaving, pause::current().is_some(), clock::now()) {
            record_repair(Some("galera"), Note::new("history-galera-stop-forced"));
            galera::force_stop()?;
        }
        Ok(())
    }

    fn build_report(&mut self, activity: MemberActivity) -> Report {
        // A quarantined member is not stuck.
        if QuarantineReport::current().is_some_and(|report| report.note.is_some()) {
            self.progress = ProgressTracker::default();
        }
        let catching_up = if let MemberActivity::Running { catching_up, .. } = activity { catching_up } else { None };
        let (state, position) = match activity {
            MemberActivity::Running { primary, uuid, .. } => {
                let position = GaleraPosition { uuid, formed: true, ..GaleraPosition::default() };
                (if primary { State::Primary } else { State::Outside }, position)
            }
            MemberActivity::WaitingForPeers => (State::Waiting, galera::saved_identity()),
            MemberActivity::Busy | MemberActivity::Leaving(_) => (State::Busy, galera::saved_identity()),
            MemberActivity::Failed => (State::Failed, galera::saved_identity()),
            MemberActivity::Held(position) => (State::Held, position),
            MemberActivity::Stopped(at) => {
                if self.stopped_position.as_ref().is_none_or(|(cached_at, _)| *cached_at != at) {
                    self.stopped_position = Some((at, galera::position()));
                }
                (State::Stopped, self.stopped_position.as_ref().map(|(_, p)| p.clone()).unwrap_or_default())
            }
        };
        Report {
            state,
            lasting: self.progress.is_stuck(state, catching_up, clock::now()),
            position: to_position(&position),
        }
    }

    /// Publishes the report, reads the others, decides and acts. Returns a note for the operator.
    fn step(&mut self, own_report: &Report) -> Result<Option<Note>, RoundError> {
        let deadline = Instant::now() + REQUEST_TIMEOUT;
        self.publish_report(own_report, deadline)?;
        if own_report.state == State::Primary {
            // The cluster has recovered. Release the lock, so that the next recovery need not wait for its expiry.
            if let Some(lock) = self.lock_lease.take() {
                self.client()?.revoke(lock, deadline)?;
            }
            return Ok(None);
        }
        let client = self.client()?;
        let entries = client.range("quorate/galera/", deadline)?.entries;
        let locked = entries.iter().any(|e| e.key == LOCK_KEY);
        let reports = parse_reports(&entries);
        let action = decide(&self.config.host, &self.config.members, &reports, locked);
        if action == RecoveryAction::Rejoin && !can_rejoin(&reports, is_reachable) {
            return Ok(None);
        }
        if !matches!(action, RecoveryAction::Nothing | RecoveryAction::Report(_)) {
            if pause::current().is_some() {
                return Ok(Some(Note::new("galera-recovery-paused")));
            }
            if let Some(refusal) = matches!(action, RecoveryAction::Join | RecoveryAction::Rejoin)
                .then(preserve::restart_refusal)
                .flatten()
            {
                return Ok(Some(refusal));
            }
            // The etcd requests may have taken seconds, during which the member may have rejoined or been stopped
            // manually.
            if self.build_report(galera::current_activity()).state != own_report.state {
                return Ok(self.last_note.clone());
            }
            tracing::info!(act = ?action, ?reports, "recovering");
        }
        match action {
            RecoveryAction::Nothing => return Ok(None),
            RecoveryAction::Report(note) => return Ok(Some(note)),
            RecoveryAction::Hold => {
                record_repair(Some("galera"), Note::new("history-galera-held"));
                galera::hold()?;
            }
            RecoveryAction::Join => galera::join()?,
            RecoveryAction::Rejoin => {
                record_repair(Some("galera"), Note::new("history-galera-restarted"));
                galera::rejoin()?;
            }
            RecoveryAction::Lead => {
                if self.try_bootstrap_lock(&entries, Instant::now() + REQUEST_TIMEOUT)? {
                    galera::bootstrap_cluster(&self.config.flag, &self.config.lead)?;
                    record_repair(Some("galera"), Note::new("history-galera-recovered"));
                }
            }
        }
        // Restart the timer, regardless of the action's outcome.
        self.progress = ProgressTracker::default();
        if matches!(action, RecoveryAction::Join | RecoveryAction::Rejoin) {
            return Ok(Some(Note::new("galera-rejoins")));
        }
        Ok(Some(match action {
            RecoveryAction::Lead => Note::new("galera-recovery-under-way").with("leader", &self.config.host),
            _ => Note::new("galera-recovery-held"),
        }))
    }

    fn client(&mut self) -> Result<&Client, EtcdError> {
        Ok(match &mut self.client {
            Some(client) => client,
            none => none.insert(Client::new(&self.config.etcd)?),
        })
    }

    /// Keeps this member's report in etcd. It is written only when it changes, because the member that bootstraps
    /// compares the reports' revisions.
    fn publish_report(&mut self, own_report: &Report, deadline: Instant) -> Result<(), EtcdError> {
        let (lease, is_unchanged) = (self.report_lease, self.published_report.as_ref() == Some(own_report));
        let client = self.client()?;
        let lease = match lease {
            Some(lease) if client.renew_lease(lease, deadline)? => lease,
            _ => client.grant(REPORT_TTL_S, deadline)?,
        };
        if !is_unchanged || self.report_lease != Some(lease) {
            let key = format!("{REPORT_KEY_PREFIX}{}", self.config.host);
            let value = serde_json::to_vec(own_report).unwrap_or_default();
            let change = Change::Put { key, value, lease: Some(lease) };
            self.client()?.txn(&Txn { compares: vec![], changes: vec![change] }, deadline)?;
        }
        (self.report_lease, self.published_report) = (Some(lease), Some(own_report.clone()));
        Ok(())
    }

    /// Takes the bootstrap lock, if it is free and no report has changed since it was read.
    fn try_bootstrap_lock(&mut self, entries: &[Entry], deadline: Instant) -> Result<bool, EtcdError> {
        let host = self.config.host.clone();
        let client = self.client()?;
        let lease = client.grant(LOCK_TTL_S, deadline)?;
        let mut compares = vec![Compare::Created { key: LOCK_KEY.to_owned(), revision: 0 }];
        compares.extend(entries.iter().map(|e| Compare::Modified { key: e.key.clone(), revision: e.mod_revision }));
        let change = Change::Put { key: LOCK_KEY.to_owned(), value: host.into_bytes(), lease: Some(lease) };
        let taken = matches!(client.txn(&Txn { compares, changes: vec![change] }, deadline)?, TxnOutcome::Committed(_));
        self.lock_lease = taken.then_some(lease);
        Ok(taken)
    }
}

/// Whether a member's host is up, with or without its agent.
fn is_reachable(host: &str) -> bool {
    host_database::agent::galera_members().iter().filter(|member| member.name == host).any(|member| {
        let connection = TcpStream::connect_timeout(&SocketAddr::new(member.address, AGENT_PORT), PROBE_TIMEOUT);
        connection.err().is_none_or(|error| error.kind() == ErrorKind::ConnectionRefused)
    })
}

fn to_position(position: &GaleraPosition) -> Position {
    Position {
        uuid: position.uuid.clone(),
        seqno: position.seqno,
        formed: position.formed,
        given_up: position.given_up,
        // A new member that fails during its first state transfer can break quorum, but has no data that recovery must
        // wait for.
        known: position.formed || mariadb::was_ever_healthy(),
    }
}

fn parse_reports(entries: &[Entry]) -> BTreeMap<String, Report> {
    let report =
        |e: &Entry| Some((e.key.strip_prefix(REPORT_KEY_PREFIX)?.to_owned(), serde_json::from_slice(&e.value).ok()?));
    entries.iter().filter_map(report).collect()
}
