//! Isolates the local Galera member while it stalls the cluster, as [`failover::galera::quarantine`] decides. This runs
//! in the recovery daemon, because the agent's database account cannot change settings.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use failover::galera::quarantine::{Condition, MemberStatus, Observation, Quarantine};
use host_database::galera::{self, MemberReport, QuarantineReport, Status};
use host_database::mariadb::{DATA_DIR, UNIT};
use host_system::history::record_repair;
use host_system::{disk, network_quality, pause, systemd};
use wire::network::Impairment;
use wire::{AGENT_PORT, Note};

use crate::election::HEARTBEAT_INTERVAL;
use crate::lazy_session::LazySession;
use crate::{Error, client, clock, worker};

/// Serves this member's [`MemberReport`].
pub const ROUTE: &str = "/galera";

const INTERVAL: Duration = Duration::from_millis(250);
/// Long enough for a stalling server to receive the statement that isolates it.
const SQL_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a client's lock on this member may block replication.
const MAX_LOCK_WAIT: Duration = Duration::from_secs(5);
/// A longer flush counts as several stalls, and the observations continue meanwhile.
const MAX_FLUSH_WAIT: Duration = Duration::from_secs(1);
/// Requests are retried, because they may cross a faulty link.
const ATTEMPTS_PER_PEER: usize = 2;

pub fn start(host: String) -> Result<(), Error> {
    let mut monitor = Monitor {
        host,
        last_commit: (None, Duration::ZERO),
        connection: LazySession::new(SQL_TIMEOUT),
        invocation: systemd::invocation(UNIT),
        quarantine: Quarantine::default(),
        applied_isolation: QuarantineReport::last().is_none_or(|report| !report.isolated).then_some(false),
        recorded: false,
        pending_flush: None,
        waits_for_space: false,
        view: vec![],
        reported_impairment: None,
    };
    worker::start("quarantine", move || {
        loop {
            if let Err(error) = monitor.step() {
                tracing::warn!(%error, "cannot update this member's quarantine");
                thread::sleep(SQL_TIMEOUT);
            }
        }
    })
}

struct Monitor {
    host: String,
    /// The last committed sequence number, and when it last changed.
    last_commit: (Option<u64>, Duration),
    connection: LazySession,
    /// Identifies the server process.
    invocation: Option<PathBuf>,
    quarantine: Quarantine,
    /// Whether the server is isolated; `None` if that is unknown.
    applied_isolation: Option<bool>,
    /// Whether the start of the current quarantine is recorded in the history.
    recorded: bool,
    /// The disk flush test in progress.
    pending_flush: Option<mpsc::Receiver<()>>,
    /// The applier is blocked by a full disk.
    waits_for_space: bool,
    view: Vec<String>,
    /// The last reported impairment of this host's link, and its time. Cached, because requests over that link often
    /// fail.
    reported_impairment: Option<(Impairment, Duration)>,
}

impl Monitor {
    fn step(&mut self) -> Result<(), host_system::Error> {
        let observation = self.observe();
        let invocation = systemd::invocation(UNIT);
        if invocation != self.invocation {
            (self.invocation, self.quarantine, self.applied_isolation) =
                (invocation, Quarantine::default(), Some(false));
            return Ok(());
        }
        let condition = self.quarantine.observe(&observation);
        self.publish(condition)?;
        self.quarantine.decide(&observation, || fetch_peer_reports().into_iter().map(|peer| peer.condition).collect());
        let isolated = self.quarantine.is_isolated();
        if self.applied_isolation != Some(isolated) && observation.status != MemberStatus::Unknown {
            tracing::info!(isolated, seen = ?observation, "changing this member's isolation");
            // Published first, so that a restarted daemon does not leave the server isolated.
            self.applied_isolation = None;
            self.publish(condition)?;
            self.connection.with(|session| galera::set_isolated(session, isolated))?;
            self.applied_isolation = Some(isolated);
        }
        self.record_in_history();
        Ok(())
    }

    fn observe(&mut self) -> Observation {
        // The sleep is part of the measurement, because the whole host may stall. A ping waits for no lock, so a server
        // that is merely busy answers it.
        let due = clock::now() + INTERVAL;
        thread::sleep(INTERVAL);
        let ping = self.connection.with(|session| Ok(session.connection().ping()?));
        let delay = if ping.is_ok() { clock::now().saturating_sub(due) } else { Duration::ZERO };
        let link = self.impairment().map(Impairment::note);
        let (status, now) = (self.connection.with(Status::read).ok(), clock::now());
        self.view = status.as_ref().map(Status::view).unwrap_or_default();
        let committed = status.as_ref().and_then(|status| status.number("wsrep_last_committed"));
        if committed.is_none() || committed != self.last_commit.0 {
            self.last_commit = (committed, now);
        }
        let idle = now.saturating_sub(self.last_commit.1);
        let may_block = self.quarantine.is_isolated() || status.as_ref().is_some_and(Status::pauses_others);
        let is_locked =
            idle >= MAX_LOCK_WAIT && may_block && self.connection.with(galera::is_applier_locked) == Ok(true);
        // The binary log retries a write only once a minute, so the applier stays blocked after space is freed.
        let has_backlog = status.as_ref().and_then(|status| status.number("wsrep_local_recv_queue")) > Some(0);
        self.waits_for_space = may_block
            && idle >= HEARTBEAT_INTERVAL
            && ((self.waits_for_space && has_backlog) || disk::is_full(Path::new(DATA_DIR)));
        let blocked = if self.waits_for_space {
            Some(Note::new("galera-waits-for-space").with("path", DATA_DIR))
        } else {
            is_locked.then(|| Note::new("galera-applier-locked"))
        };
        // The writer's disk may be busy with the transaction that the other members wait for.
        let tests_disk = may_block && (self.quarantine.is_isolated() || self.is_standby());
        let delay = if tests_disk { delay.max(self.flush_delay()) } else { delay };
        Observation {
            now,
            status: status.map_or(MemberStatus::Unknown, |status| status.member_status()),
            delay,
            fault: link.or(blocked),
            // One short outage of the writer's link costs less than a failover.
            disconnected: idle >= HEARTBEAT_INTERVAL && self.is_standby() && galera::is_disconnected(),
            paused: pause::current().is_some_and(|pause| pause.writer == self.host),
        }
    }

    fn impairment(&mut self) -> Option<Impairment> {
        let (report, now) = (network_quality::own_link_report(&self.host, peer_addresses), clock::now());
        match report {
            Some(report) => self.reported_impairment = report.own_impairment().map(|it| (it, now)),
            None => drop(self.reported_impairment.take_if(|(_, at)| now > *at + SQL_TIMEOUT)),
        }
        self.reported_impairment.map(|(impairment, _)| impairment)
    }

    /// Measures the disk's latency. A server with a slow or hung disk still responds, but applies nothing.
    fn flush_delay(&mut self) -> Duration {
        let started = clock::now();
        let flush = self.pending_flush.take().unwrap_or_else(|| {
            let (finished, flush) = mpsc::channel();
            thread::spawn(move || disk::flush_test_block(Path::new(DATA_DIR)).map(|()| finished.send(())));
            flush
        });
        self.pending_flush = (flush.recv_timeout(MAX_FLUSH_WAIT) == Err(RecvTimeoutError::Timeout)).then_some(flush);
        clock::now().saturating_sub(started)
    }

    fn is_standby(&mut self) -> bool {
        matches!(self.connection.with(galera::writer::read), Ok(Some(writer)) if writer.host != self.host)
    }

    fn publish(&self, condition: Condition) -> Result<(), host_system::Error> {
        let note = self.quarantine.reason().map(|(reason, hold)| {
            Note::new("galera-quarantined").with_note("reason", reason).with("seconds", hold.as_secs())
        });
        let member = MemberReport { condition, view: self.view.clone() };
        QuarantineReport { at: clock::now(), member, isolated: self.applied_isolation != Some(false), note }.publish()
    }

    fn record_in_history(&mut self) {
        let note = match (self.recorded, self.quarantine.reason()) {
            (false, Some((reason, _))) => Note::new("history-galera-quarantined").with_note("reason", reason),
            (true, None) => Note::new("history-galera-released"),
            _ => return,
        };
        self.recorded = !self.recorded;
        record_repair(Some("galera"), note);
    }
}

/// Queries the other members' agents in parallel. The reports are unsigned, because a certificate would not pass an MTU
/// black hole.
pub fn fetch_peer_reports() -> Vec<MemberReport> {
    let fetch = |peer: IpAddr| {
        let (_, body) =
            (0..ATTEMPTS_PER_PEER).find_map(|_| client::get(SocketAddr::new(peer, AGENT_PORT), ROUTE).ok())?;
        serde_json::from_str(&body).ok()
    };
    thread::scope(|scope| {
        let requests: Vec<_> = peer_addresses().into_iter().map(|peer| scope.spawn(move || fetch(peer))).collect();
        requests.into_iter().filter_map(|request| request.join().ok().flatten()).collect()
    })
}

fn peer_addresses() -> Vec<IpAddr> {
    host_database::agent::galera_members().into_iter().skip(1).map(|peer| peer.address).collect()
}
