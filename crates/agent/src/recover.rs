//! The recovery of Galera after a full outage, without an operator: a daemon of its own beside the agent on each member,
//! since it must stop and start the server and read its files, which the agent may not.
//!
//! It reports its member to etcd, reads what the others report, and does what [`failover::galera::decide`] says; where
//! that is nothing, it says why, and `status` shows it. The member's other tasks that need root run here too.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::sync::{Arc, PoisonError};
use std::time::{Duration, Instant};

use components::agent_config::Recovery as Config;
use failover::galera::{Act, Position, Report, Shutdown, Since, SplitDetector, State, can_rejoin, decide};
use host_database::galera::{self, Blocker, Doing, QuarantineReport, preserve, safeguards};
use host_database::mariadb;
use host_database::mariadb::{Session, log_files, orphans, root_login};
use host_etcd::{Change, Client, Compare, Entry, Swap, Trouble, Txn};
use host_system::history::notice_repair;
use host_system::pause;
use wire::facts::GaleraPosition;
use wire::{AGENT_PORT, Note};

use crate::config::load;
use crate::replication::events::{self, Leads};
use crate::replication::verifier::Verifier;
use crate::{Error, clock, quarantine, split_brain, worker};

/// Between two looks.
const EACH: Duration = Duration::from_secs(2);
/// For all questions to etcd of one look.
const ASK: Duration = Duration::from_secs(3);
/// How long a report stands without being renewed, in seconds: several looks, and a recovery run between two of them
/// may end it, which only delays.
const REPORT_LASTS: u64 = 15;
/// How long the one that was told to lead keeps others from it, in seconds: longer than its start takes.
const LOCK_LASTS: u64 = 120;
/// For the server's answer.
const LIMIT: Duration = Duration::from_secs(1);
/// Between two checks that the member replicates its writes.
const BYPASS_CHECK: Duration = Duration::from_millis(200);
/// For a scan of all table definitions.
const SCAN: Duration = Duration::from_secs(300);
/// The pause after such a scan is this multiple of its duration.
const SCAN_PAUSE_FACTOR: u32 = 100;
const REPORTS: &str = "quorate/galera/member/";
const LOCK: &str = "quorate/galera/lead";

/// Why a look had no result.
#[derive(Debug, thiserror::Error)]
enum Failed {
    #[error("etcd: {0}")]
    Etcd(#[from] Trouble),
    #[error("{0}")]
    Host(#[from] host_system::Error),
}

/// Runs for ever.
pub fn run(config_path: &Path) -> Result<(), Error> {
    let config = load(config_path)?;
    let mut recovery = Recovery {
        config,
        client: None,
        lease: None,
        lock: None,
        told: None,
        since: Since::default(),
        stopped: None,
        shutdown: Shutdown::default(),
        word: None,
    };
    let writes = Leads::default();
    events::start(Arc::clone(&writes), host_database::replication::hand_over)?;
    // Here and not in the agent, which has no access to application data.
    Verifier::start(|| Some(galera::verify(&|| false)))?;
    quarantine::start(recovery.config.host.clone())?;
    let host = recovery.config.host.clone();
    worker::start("upkeep", move || upkeep(&host))?;
    worker::start("bypass", watch_for_bypass)?;
    worker::start("hazards", scan_for_hazards)?;
    let (me, mut session) = (recovery.config.host.clone(), None);
    loop {
        let next = Instant::now() + EACH;
        recovery.look();
        // A member runs only the events that it made itself, so the writer makes them its own.
        *writes.lock().unwrap_or_else(PoisonError::into_inner) = writer_here(&mut session, &me);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

/// The tasks that must not wait for etcd.
fn upkeep(host: &str) {
    let (mut kept, mut last_row, mut was_blocked) = (None, None, false);
    let (mut last_epoch, mut was_missing, mut split) = (None, false, SplitDetector::default());
    loop {
        std::thread::sleep(EACH / 2);
        let Ok(session) = Session::kept(&mut kept, ASK) else { continue };
        let (row, is_paused) = (galera::writer::read(session), pause::current().is_some());
        // A dump that is being loaded drops the table only for a moment.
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
            preserve::note_eviction(session),
            preserve::after_start(session),
            orphans::close(session, "galera").map_err(Into::into),
            if is_paused { Ok(()) } else { safeguards::restore_settings(session).map_err(Into::into) },
            if is_paused { Ok(()) } else { repair_log_files(session) },
            last_epoch.filter(|_| is_lost).map_or(Ok(()), |epoch| Ok(galera::writer::recreate(session, epoch)?)),
            if is_writer && !is_paused { root_login::restore(session, "galera").map_err(Into::into) } else { Ok(()) },
            split_brain::check(&mut split, session),
        ];
        // Reconnecting after other errors could fail at the connection limit.
        if session.connection().ping().is_err() {
            kept = None;
        } else if let Some(error) = results.into_iter().find_map(Result::err) {
            tracing::warn!(%error, "cannot check or repair this member");
        }
    }
}

fn repair_log_files(session: &mut Session) -> Result<(), host_system::Error> {
    let data = Path::new(mariadb::DATA);
    if log_files::need_repair(data) { Ok(log_files::repair(session, data, "galera")?) } else { Ok(()) }
}

/// Notices a failed binary log or a disabled provider. On its own thread, because no commit is replicated meanwhile.
fn watch_for_bypass() {
    let (mut kept, mut guard) = (None, galera::failed_log::LogGuard::default());
    loop {
        std::thread::sleep(BYPASS_CHECK);
        if let Err(error) = guard.write_marker() {
            tracing::warn!(%error, "cannot record that this member may have unreplicated writes");
        }
        let Ok(session) = Session::kept(&mut kept, ASK) else { continue };
        let checked = guard.check(session).map_err(Into::into).and(galera::note_switched_off(session));
        let Err(error) = checked else { continue };
        if session.connection().ping().is_err() {
            kept = None;
        } else {
            tracing::warn!(%error, "cannot check that this member replicates its writes, or fence it");
            std::thread::sleep(EACH);
        }
    }
}

fn scan_for_hazards() {
    let mut has_log_failed = false;
    loop {
        let started = Instant::now();
        match Session::open(SCAN).map(|mut session| safeguards::publish_hazard(&mut session)) {
            Ok(Ok(has_failed)) => has_log_failed = has_failed,
            Ok(Err(error)) => tracing::warn!(%error, "cannot check the binary log and the tables' engines"),
            Err(_) => {}
        }
        // The advice to restart the server must not outlast that restart.
        let pause = (started.elapsed() * SCAN_PAUSE_FACTOR).clamp(5 * EACH, SCAN);
        std::thread::sleep(if has_log_failed { EACH / 4 } else { pause });
    }
}

/// The epoch in which this host is the writer.
fn writer_here(session: &mut Option<Session>, me: &str) -> Option<u64> {
    let row = Session::kept(session, LIMIT).and_then(galera::writer::read);
    if row.is_err() {
        *session = None;
    }
    row.ok().flatten().filter(|row| row.host == me).map(|row| row.epoch)
}

struct Recovery {
    config: Config,
    client: Option<Client>,
    /// That of our report.
    lease: Option<u64>,
    /// That of the lock, when we have taken it.
    lock: Option<u64>,
    /// The report as etcd has it.
    told: Option<Report>,
    since: Since,
    /// Where the member stood when it was stopped, and when that was: found out once.
    stopped: Option<(String, GaleraPosition)>,
    shutdown: Shutdown,
    /// For the log: what was said last.
    word: Option<Note>,
}

impl Recovery {
    fn look(&mut self) {
        let doing = galera::doing();
        let forced = self.force_stuck_stop(&doing);
        let own = self.report(doing);
        let word = match forced.and_then(|()| self.step(&own)) {
            Ok(word) => word,
            Err(Failed::Etcd(trouble)) => {
                // A connection that broke, or certificates that were renewed meanwhile.
                self.client = None;
                self.told = None;
                let trouble = Note::new("galera-recovery-no-etcd").with("error", trouble);
                (own.state != State::Primary && own.lasting).then_some(trouble)
            }
            Err(Failed::Host(error)) => Some(Note::new("galera-recovery-failed").with("error", error)),
        };
        if word != self.word {
            tracing::info!(word = word.as_ref().map(ToString::to_string), state = ?own.state, "recovery state changed");
        }
        if let Err(error) = galera::say(word.as_ref()) {
            tracing::warn!(%error, "cannot publish this member's recovery state");
        }
        self.word = word;
    }

    fn force_stuck_stop(&mut self, doing: &Doing) -> Result<(), Failed> {
        let leaving = if let Doing::Leaves(written) = doing { Some(*written) } else { None };
        if self.shutdown.is_stuck(leaving, pause::current().is_some(), clock::now()) {
            notice_repair(Some("galera"), Note::new("history-galera-stop-forced"));
            galera::force_stop()?;
        }
        Ok(())
    }

    /// What the member says of itself now.
    fn report(&mut self, doing: Doing) -> Report {
        // A quarantined member is not stuck.
        if QuarantineReport::current().is_some_and(|report| report.note.is_some()) {
            self.since = Since::default();
        }
        let catching_up = if let Doing::Runs { catching_up, .. } = doing { catching_up } else { None };
        let (state, position) = match doing {
            Doing::Runs { primary, uuid, .. } => {
                let position = GaleraPosition { uuid, formed: true, ..GaleraPosition::default() };
                (if primary { State::Primary } else { State::Outside }, position)
            }
            Doing::Waits => (State::Waiting, galera::group()),
            Doing::Busy | Doing::Leaves(_) => (State::Busy, galera::group()),
            Doing::Failed => (State::Failed, galera::group()),
            Doing::Held(position) => (State::Held, position),
            Doing::Stopped(at) => {
                if self.stopped.as_ref().is_none_or(|(then, _)| *then != at) {
                    self.stopped = Some((at, galera::position()));
                }
                (State::Stopped, self.stopped.as_ref().map(|(_, p)| p.clone()).unwrap_or_default())
            }
        };
        Report { state, lasting: self.since.lasts(state, catching_up, clock::now()), position: positioned(&position) }
    }

    /// Reports, reads, decides and acts; what the operator should know.
    fn step(&mut self, own: &Report) -> Result<Option<Note>, Failed> {
        let deadline = Instant::now() + ASK;
        self.tell(own, deadline)?;
        if own.state == State::Primary {
            // The group is there; the next outage need not wait for the lock of this one to end.
            if let Some(lock) = self.lock.take() {
                self.client()?.revoke(lock, deadline)?;
            }
            return Ok(None);
        }
        let client = self.client()?;
        let entries = client.range("quorate/galera/", deadline)?.entries;
        let locked = entries.iter().any(|e| e.key == LOCK);
        let reports = reports(&entries);
        let act = decide(&self.config.host, &self.config.members, &reports, locked);
        if act == Act::Rejoin && !can_rejoin(&reports, is_reachable) {
            return Ok(None);
        }
        if !matches!(act, Act::Nothing | Act::Say(_)) {
            if pause::current().is_some() {
                return Ok(Some(Note::new("galera-recovery-paused")));
            }
            if let Some(refusal) = matches!(act, Act::Join | Act::Rejoin).then(preserve::restart_refusal).flatten() {
                return Ok(Some(refusal));
            }
            // etcd may have taken seconds, in which the member found its group or was stopped by hand.
            if self.report(galera::doing()).state != own.state {
                return Ok(self.word.clone());
            }
            tracing::info!(?act, ?reports, "recovering");
        }
        match act {
            Act::Nothing => return Ok(None),
            Act::Say(note) => return Ok(Some(note)),
            Act::Hold => {
                notice_repair(Some("galera"), Note::new("history-galera-held"));
                galera::hold()?;
            }
            Act::Join => galera::join()?,
            Act::Rejoin => {
                notice_repair(Some("galera"), Note::new("history-galera-restarted"));
                galera::rejoin()?;
            }
            Act::Lead => {
                if self.lock(&entries, Instant::now() + ASK)? {
                    galera::lead(&self.config.flag, &self.config.lead)?;
                    notice_repair(Some("galera"), Note::new("history-galera-recovered"));
                }
            }
        }
        // Whatever comes of it, it starts over.
        self.since = Since::default();
        if matches!(act, Act::Join | Act::Rejoin) {
            return Ok(Some(Note::new("galera-rejoins")));
        }
        Ok(Some(
            Note::new("galera-recovery-under-way")
                .with("leader", if act == Act::Lead { &self.config.host } else { "-" }),
        ))
    }

    fn client(&mut self) -> Result<&Client, Trouble> {
        Ok(match &mut self.client {
            Some(client) => client,
            none => none.insert(Client::new(&self.config.etcd)?),
        })
    }

    /// Keeps our report in etcd. It is written only when it changes: who is about to lead compares revisions.
    fn tell(&mut self, own: &Report, deadline: Instant) -> Result<(), Trouble> {
        let (lease, told) = (self.lease, self.told.as_ref() == Some(own));
        let client = self.client()?;
        let lease = match lease {
            Some(lease) if client.keep(lease, deadline)? => lease,
            _ => client.grant(REPORT_LASTS, deadline)?,
        };
        if !told || self.lease != Some(lease) {
            let key = format!("{REPORTS}{}", self.config.host);
            let value = serde_json::to_vec(own).unwrap_or_default();
            let change = Change::Put { key, value, lease: Some(lease) };
            self.client()?.txn(&Txn { compares: vec![], changes: vec![change] }, deadline)?;
        }
        (self.lease, self.told) = (Some(lease), Some(own.clone()));
        Ok(())
    }

    /// Takes the lock, if nobody has it and every report is still the one that was read.
    fn lock(&mut self, entries: &[Entry], deadline: Instant) -> Result<bool, Trouble> {
        let host = self.config.host.clone();
        let client = self.client()?;
        let lease = client.grant(LOCK_LASTS, deadline)?;
        let mut compares = vec![Compare::Created { key: LOCK.to_owned(), revision: 0 }];
        compares.extend(entries.iter().map(|e| Compare::Modified { key: e.key.clone(), revision: e.mod_revision }));
        let change = Change::Put { key: LOCK.to_owned(), value: host.into_bytes(), lease: Some(lease) };
        let taken = matches!(client.txn(&Txn { compares, changes: vec![change] }, deadline)?, Swap::Done(_));
        self.lock = taken.then_some(lease);
        Ok(taken)
    }
}

/// Whether a member's host is up, with or without its agent.
fn is_reachable(host: &str) -> bool {
    host_database::agent::galera_members().iter().filter(|member| member.name == host).any(|member| {
        let connection = TcpStream::connect_timeout(&SocketAddr::new(member.address, AGENT_PORT), LIMIT);
        connection.err().is_none_or(|error| error.kind() == ErrorKind::ConnectionRefused)
    })
}

fn positioned(position: &GaleraPosition) -> Position {
    Position {
        uuid: position.uuid.clone(),
        seqno: position.seqno,
        formed: position.formed,
        given_up: position.given_up,
        // A new member that dies during its first copy takes the quorum along, and has nothing that anybody must wait for.
        known: position.formed || mariadb::has_come_up(),
    }
}

fn reports(entries: &[Entry]) -> BTreeMap<String, Report> {
    let report = |e: &Entry| Some((e.key.strip_prefix(REPORTS)?.to_owned(), serde_json::from_slice(&e.value).ok()?));
    entries.iter().filter_map(report).collect()
}
