//! Computes the local database's verdict several times a second, over persistent connections.
//!
//! One thread probes and decides. With Galera, another thread executes the writes of the [`election`](crate::election).
//! Writes block during a view change, and must not keep the first thread from detecting a loss of quorum. A hung server
//! blocks the first thread only for its short timeout, and fails the verdict.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use components::agent_config::{Config, Writer as Candidate};
use host_database::galera::writer::{self, WriterRow};
use host_database::galera::{Membership, Status, delay_cause, drain, safeguards};
use host_database::mariadb::{Session, SessionError, UNIT};
use net::probes::ProbeResult;
use wire::{Note, Probe, ProbeKind};

use crate::board::{Board, DATABASE, DrainState, GaleraState, ProbeRound, UNCONFIRMED_CODE};
use crate::election::{
    Action, Decision, Election, ElectionRow, Fitness, GaleraView, HEARTBEAT_INTERVAL, LATE_HEARTBEAT_AGE, LEASE,
    MemberState, Outcome, Reason,
};
use crate::grants::GrantClient;
use crate::lazy_session::LazySession;
use crate::{Error, checks, clock, reach, replication, split_brain, worker};

const PROBE_INTERVAL: Duration = Duration::from_millis(150);
const PROBE_TIMEOUT: Duration = Duration::from_millis(500);
/// Timeouts are ignored for this long after the last reply, because one failed check closes all client sessions.
const STALL_TOLERANCE: Duration = Duration::from_millis(1500);
/// How long to wait for a write's acknowledgement. Shorter than the lease.
const WRITE_TIMEOUT: Duration = Duration::from_secs(2);
/// Longer than Galera's own timeout of 30 s. A session that is abandoned earlier would stay open on the server.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(35);
/// How long Galera may need to remove a failed member from its view. No heartbeat commits meanwhile.
const VIEW_CHANGE_MS: u64 = 10_000;
/// The start of the client library's error message if nothing listens on the socket.
const NO_SOCKET_ERROR: &str = "Could not connect";
/// How long a lost inconsistency vote is exported. The member may be repaired between two scrapes.
const EVICTION_METRIC_DURATION: Duration = Duration::from_secs(300);

/// Starts monitoring the host's database, if it has one.
pub fn start(config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    if config.replication.is_some() {
        return replication::start(config, board);
    }
    let Some(probe) = config.database.first().cloned() else {
        return checks::start(DATABASE, &[], checks::VERDICT_INTERVALS, board);
    };
    match probe.kind {
        ProbeKind::Galera { members } if !config.writers.is_empty() => start_galera(probe, members, config, board),
        ProbeKind::Galera { members } => start_standalone(probe, board, move |session| {
            Status::read(session).map(|status| status.probe_result(members))
        }),
        ProbeKind::Mariadb => start_standalone(probe, board, host_database::mariadb::probe_writable_with),
        _ => checks::start(DATABASE, &config.database, checks::VERDICT_INTERVALS, board),
    }
}

/// Monitors a database that needs no writer election.
fn start_standalone(
    probe: Probe,
    board: &Arc<Board>,
    check: impl Fn(&mut Session) -> Result<ProbeResult, SessionError> + Send + 'static,
) -> Result<(), Error> {
    let board = Arc::clone(board);
    worker::start(DATABASE, move || {
        let mut connection = LazySession::new(PROBE_TIMEOUT);
        loop {
            let started = Instant::now();
            let result = connection.with(&check).unwrap_or_else(|error| ProbeResult::failed(error.note()));
            board.publish(DATABASE, checks::evaluate(DATABASE, vec![result.into_report(&probe, started.elapsed())]));
            std::thread::sleep(PROBE_INTERVAL.saturating_sub(started.elapsed()));
        }
    })
}

/// Monitors a Galera member, and takes part in the writer election.
fn start_galera(probe: Probe, members: usize, config: &Arc<Config>, board: &Arc<Board>) -> Result<(), Error> {
    let (request_tx, request_rx) = mpsc::channel();
    let (result_tx, result_rx) = mpsc::channel();
    let me = config.host.clone();
    let writer_board = Arc::clone(board);
    worker::start("writer", move || execute_writes(&me, &request_rx, &result_tx, &writer_board))?;
    let (check_catch_up, catch_up_results) = start_catch_up_checker()?;
    let mut grants = GrantClient::start(config)?;
    let (config, board) = (Arc::clone(config), Arc::clone(board));
    worker::start(DATABASE, move || {
        let order = config.writers.iter().map(|w| w.name.clone()).collect();
        let mut election = Election::new(config.host.clone(), order);
        let mut connection = LazySession::new(PROBE_TIMEOUT);
        let mut changes = WriterChanges::default();
        let mut canary = HeartbeatObserver { last_heartbeat: None, last_seen_at: clock::now() };
        // The last systemd invocation of the server in which its socket existed.
        let mut last_listening = None;
        let mut read_only = false;
        let mut evicted_until = Duration::ZERO;
        let mut activity = Activity::default();
        loop {
            let started = Instant::now();
            // Read the clock before the probe, so the result is at least this recent.
            let now = clock::now();
            let reading = connection.with(read_member);
            let drain_state = || DrainState { at: clock::now(), has_clients: drain::has_clients() };
            board.set_drain(drain::is_requested().then(drain_state));
            if activity.tolerates_timeout(&reading, clock::now()) {
                continue;
            }
            let mut member = member_state(now, &reading, &config.writers);
            let client_committed = reading.as_ref().is_ok_and(|(status, _)| activity.has_committed(status));
            member.sending = reading.as_ref().is_ok_and(|(status, _)| activity.is_sending(status, now));
            let has_suspect_data = host_database::galera::has_suspect_data();
            if member.fitness != Fitness::Unfit && has_suspect_data {
                member.fitness = Fitness::SuspectData;
            }
            member.received_grant = grants.latest();
            if let Ok(done) = catch_up_results.try_recv() {
                election.record_catch_up(done);
            }
            // The host yields if load balancers on other hosts cannot reach it, or if it is in maintenance.
            let is_paused = host_system::pause::current().is_some();
            let yield_note = board.yield_note(reach::WRITER_ELECTION).filter(|_| !is_paused);
            member.must_yield = yield_note.is_some();
            let decision = election.step(&member);
            match decision.action {
                Some(Action::Claim { .. }) if is_paused => election.record_outcome(Outcome::Refused),
                Some(action) => drop(request_tx.send(action)),
                None => {}
            }
            if decision.check_catch_up {
                let _ = check_catch_up.send(());
            }
            if let Some(epoch) = decision.request_grants {
                // A failed member that Galera is about to remove sends no grant, but clients must stay connected.
                let may_be_changing_view = !member.backlog && canary.age_ms(now) < VIEW_CHANGE_MS;
                let minority = reading.as_ref().map_or(0, |(status, _)| status.size.saturating_sub(1) / 2);
                grants.request_grants(epoch, &member.view, if may_be_changing_view { minority } else { 0 }, now);
            }
            board.set_grant(decision.grant.clone());
            changes.observe(member.row.as_ref());
            // A slow heartbeat can commit after its session has timed out.
            let heartbeat_committed = canary.observe(now, member.row.as_ref());
            // A lock on the heartbeat's own table does not stop clients.
            if (heartbeat_committed || (client_committed && now >= canary.last_seen_at + LATE_HEARTBEAT_AGE))
                && decision.is_writer()
            {
                board.writes.heartbeat_committed();
            }
            if let Some(row) = member.row.as_ref().filter(|_| now >= canary.last_seen_at + LATE_HEARTBEAT_AGE) {
                grants.query_writer(row, now);
            }
            let invocation = host_system::systemd::invocation(UNIT);
            if !matches!(&reading, Err(SessionError::Unresponsive(error)) if error.starts_with(NO_SOCKET_ERROR)) {
                last_listening.clone_from(&invocation);
            }
            let is_starting = invocation.is_some() && invocation != last_listening;
            let probe_result = match &reading {
                Ok((status, _)) => status.probe_result(members),
                Err(error) => host_database::galera::unresponsive_result(error, is_starting),
            };
            if let Some(cause) = reading.as_ref().ok().and_then(|(status, _)| delay_cause(status, canary.age_ms(now))) {
                board.writes.report_blocked(cause);
            }
            let mut answer = decision_to_round(&decision, &probe_result, &reading);
            answer.gauges = gauges(&config.host, &reading, changes.count);
            answer.gauges.insert("quorate_canary_age_milliseconds", canary.age_ms(now));
            if reading.as_ref().is_ok_and(|(status, _)| status.is_inconsistent()) {
                evicted_until = now + EVICTION_METRIC_DURATION;
            }
            answer.gauges.insert("quorate_galera_inconsistent", u64::from(now < evicted_until));
            answer.gauges.insert("quorate_galera_diverged", u64::from(host_database::galera::may_differ()));
            answer.gauges.insert("quorate_galera_avoided", u64::from(has_suspect_data));
            answer.gauges.insert("quorate_galera_unsafe", u64::from(read_only || safeguards::hazard().is_some()));
            answer.note = yield_note.or(answer.note);
            answer.reports = vec![probe_result.into_report(&probe, started.elapsed())];
            board.publish_at(DATABASE, answer, now);
            read_only = reading.is_ok() && connection.with(Session::is_writable) == Ok(false);
            board.set_galera(GaleraState { has_suspect_data, read_only });
            // A completed write starts the next round at once, because the verdict may depend on it.
            if let Ok(outcome) = result_rx.recv_timeout(PROBE_INTERVAL.saturating_sub(started.elapsed())) {
                election.record_outcome(outcome);
            }
        }
    })
}

/// The result of one probe: the member's status, and the election row or the error from reading it.
type MemberReading = Result<(Status, Result<Option<WriterRow>, SessionError>), SessionError>;

fn read_member(session: &mut Session) -> MemberReading {
    let status = Status::read(session)?;
    match writer::read(session) {
        // Propagated so that the broken connection is dropped before the next probe.
        Err(SessionError::Unresponsive(why)) => Err(SessionError::Unresponsive(why)),
        row => Ok((status, row)),
    }
}

fn member_state(now: Duration, reading: &MemberReading, writers: &[Candidate]) -> MemberState {
    let Ok((status, row)) = reading else {
        return MemberState {
            now,
            fitness: Fitness::Unfit,
            view: GaleraView::default(),
            row: None,
            paused: false,
            backlog: false,
            sending: false,
            received_grant: None,
            must_yield: false,
        };
    };
    let fitness = match status.membership {
        // The heartbeat needs no new page, so it still commits on a full disk when client writes fail.
        _ if status.is_disk_full => Fitness::Unfit,
        Membership::Synced if status.ready && status.primary => Fitness::Synced,
        Membership::Donor if status.ready && status.primary => Fitness::Donor,
        _ => Fitness::Unfit,
    };
    let row = row.as_ref().ok().cloned().flatten();
    let row = row.map(|w| ElectionRow { host: w.host, epoch: w.epoch, beat: w.beat });
    let view = parse_view(&status.incoming_addresses, writers);
    let backlog = status.number("wsrep_local_recv_queue") != Some(0);
    MemberState {
        now,
        fitness,
        view,
        row,
        paused: status.paused,
        backlog,
        sending: false,
        received_grant: None,
        must_yield: false,
    }
}

/// Maps the addresses in `wsrep_incoming_addresses` to host names. An arbitrator has an empty entry.
fn parse_view(incoming: &str, writers: &[Candidate]) -> GaleraView {
    let mut view = GaleraView::default();
    for entry in incoming.split(',').map(str::trim).filter(|e| !e.is_empty()) {
        let address: Option<IpAddr> = entry
            .parse::<SocketAddr>()
            .map(|a| a.ip())
            .or_else(|_| entry.trim_start_matches('[').trim_end_matches(']').parse())
            .ok();
        match writers.iter().find(|w| Some(w.address) == address) {
            Some(host) => view.hosts.push(host.name.clone()),
            None => view.unknown_members += 1,
        }
    }
    view
}

fn decision_to_round(decision: &Decision, probe_result: &ProbeResult, reading: &MemberReading) -> ProbeRound {
    let note = match &decision.reason {
        // A writer in a degraded cluster passes with a warning. For an unfit member, the probe's note has the cause.
        Reason::Writer | Reason::Unfit | Reason::Yielding => probe_result.note.clone(),
        Reason::NoRow => Some(match reading {
            Ok((_, Err(error))) => error.note(),
            _ => Note::new("database-no-table"),
        }),
        Reason::Unconfirmed => Some(Note::new(UNCONFIRMED_CODE)),
        Reason::OtherWriter(host) => Some(Note::new("agent-other-writes").with("host", host)),
        Reason::Vacant => Some(Note::new(wire::code::AGENT_NO_WRITER)),
    };
    ProbeRound { ok: decision.is_writer(), note, expires_at: decision.expires_at, ..ProbeRound::default() }
}

fn gauges(me: &str, reading: &MemberReading, changes: u64) -> BTreeMap<&'static str, u64> {
    let mut gauges = BTreeMap::from([("quorate_writer_changes_total", changes)]);
    if let Ok((status, row)) = reading {
        gauges.insert("quorate_galera_cluster_size", status.size as u64);
        gauges.insert("quorate_galera_arbitrators", status.arbitrators() as u64);
        gauges.insert("quorate_galera_primary", u64::from(status.primary));
        gauges.insert("quorate_galera_ready", u64::from(status.ready));
        for (gauge, variable) in [
            ("quorate_galera_local_state", "wsrep_local_state"),
            ("quorate_galera_conf_id", "wsrep_cluster_conf_id"),
            ("quorate_galera_receive_queue", "wsrep_local_recv_queue"),
            ("quorate_galera_flow_control_paused_nanoseconds_total", "wsrep_flow_control_paused_ns"),
        ] {
            gauges.extend(status.number(variable).map(|value| (gauge, value)));
        }
        if let Ok(Some(row)) = row {
            gauges.insert("quorate_writer_epoch", row.epoch);
            gauges.insert("quorate_writer_here", u64::from(row.host == me));
        }
    }
    gauges
}

/// Distinguishes a busy server from a failed one.
#[derive(Default)]
struct Activity {
    /// The last status, and when it was requested.
    last: Option<(Status, Duration)>,
    sending_until: Duration,
}

impl Activity {
    /// Whether this is a timeout so soon after a reply that the last verdict remains valid, at most until its lease
    /// expires.
    fn tolerates_timeout(&self, reading: &MemberReading, now: Duration) -> bool {
        reading.as_ref().is_err_and(SessionError::is_timeout)
            && self.last.as_ref().is_some_and(|(_, at)| now < *at + STALL_TOLERANCE)
    }

    /// Whether a local transaction has committed since the last status.
    fn has_committed(&self, status: &Status) -> bool {
        let commits = |status: &Status| status.number("wsrep_local_commits");
        self.last.as_ref().is_some_and(|(before, _)| commits(status) > commits(before))
    }

    /// Records the status, and returns whether the server has recently sent part of a large write set.
    fn is_sending(&mut self, status: &Status, now: Duration) -> bool {
        if self.last.replace((status.clone(), now)).is_some_and(|(before, _)| status.has_sent_fragments_since(&before))
        {
            self.sending_until = now + HEARTBEAT_INTERVAL;
        }
        now < self.sending_until
    }
}

#[derive(Default)]
struct WriterChanges {
    last: Option<String>,
    count: u64,
}

impl WriterChanges {
    fn observe(&mut self, row: Option<&ElectionRow>) {
        let Some(row) = row.filter(|r| !r.host.is_empty()) else { return };
        if self.last.as_ref().is_some_and(|last| *last != row.host) {
            self.count += 1;
        }
        self.last = Some(row.host.clone());
    }
}

/// Tracks when this member last observed a new heartbeat from the writer, which sends one every second.
struct HeartbeatObserver {
    last_heartbeat: Option<(u64, u64)>,
    last_seen_at: Duration,
}

impl HeartbeatObserver {
    /// Returns whether a heartbeat has committed since the previous row.
    fn observe(&mut self, now: Duration, row: Option<&ElectionRow>) -> bool {
        let Some(beat) = row.map(|row| (row.epoch, row.beat)).filter(|beat| self.last_heartbeat != Some(*beat)) else {
            return false;
        };
        self.last_seen_at = now;
        self.last_heartbeat.replace(beat).is_some()
    }

    /// Milliseconds since the last new heartbeat, or since the agent's start if no row has been read.
    fn age_ms(&self, now: Duration) -> u64 {
        u64::try_from(now.saturating_sub(self.last_seen_at).as_millis()).unwrap_or(u64::MAX)
    }
}

/// Executes the election's writes sequentially.
fn execute_writes(me: &str, request_rx: &mpsc::Receiver<Action>, result_tx: &mpsc::Sender<Outcome>, board: &Board) {
    let (mut connection, mut last_commit) = (LazySession::new(WRITE_TIMEOUT), None::<Instant>);
    for action in request_rx {
        let written = connection.with(|session| {
            // A former writer that is bootstrapped manually still finds its own name in the row.
            let is_new_lease = last_commit.is_none_or(|at| at.elapsed() > LEASE);
            if is_new_lease && split_brain::find_split(session).is_some() {
                return Ok(false);
            }
            writer::prepare(session)?;
            match action {
                Action::Claim { seen, beat } => writer::claim(session, me, seen, beat),
                Action::Heartbeat { epoch } => writer::write_heartbeat(session, me, epoch),
                Action::Resign { epoch } => writer::resign(session, me, epoch),
            }
        });
        let outcome = match written {
            Ok(true) => Outcome::Done,
            Err(SessionError::Unresponsive(_)) => Outcome::Unknown,
            Ok(false) | Err(_) => Outcome::Refused,
        };
        if let (Action::Claim { seen, .. }, Outcome::Done) = (action, outcome) {
            tracing::info!(epoch = seen + 1, "this host is now the writer");
        }
        if let (Action::Claim { .. } | Action::Heartbeat { .. }, Outcome::Done) = (action, outcome) {
            board.writes.heartbeat_committed();
            last_commit = Some(Instant::now());
        }
        if result_tx.send(outcome).is_err() {
            return;
        }
    }
}

/// Starts the thread for catch-up checks, so that they do not block the probe loop.
fn start_catch_up_checker() -> Result<(mpsc::Sender<()>, mpsc::Receiver<bool>), Error> {
    let (request_tx, request_rx) = mpsc::channel();
    let (result_tx, result_rx) = mpsc::channel();
    worker::start("keeper", move || {
        let mut connection = LazySession::new(CATCH_UP_TIMEOUT);
        for () in request_rx {
            if result_tx.send(connection.with(writer::wait_until_applied).is_ok()).is_err() {
                return;
            }
        }
    })?;
    Ok((request_tx, result_rx))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn writers() -> Vec<Candidate> {
        ["10.0.0.1", "10.0.0.2", "fd00::3"]
            .iter()
            .zip(["a", "b", "c"])
            .map(|(address, name)| Candidate { name: name.into(), address: address.parse().unwrap() })
            .collect()
    }

    #[test]
    fn galera_incoming_addresses_are_mapped_to_hosts() {
        let view = |incoming: &str| {
            let view = parse_view(incoming, &writers());
            (view.hosts.join(""), view.unknown_members)
        };
        assert_eq!(view("10.0.0.2:3306,10.0.0.1:3306"), ("ba".into(), 0));
        assert_eq!(view("10.0.0.1:3306,[fd00::3]:3306"), ("ac".into(), 0));
        assert_eq!(view("10.0.0.1"), ("a".into(), 0));
        // An arbitrator, an unknown member, and a member that has not announced its address.
        assert_eq!(view(",10.0.0.1:3306"), ("a".into(), 0));
        assert_eq!(view("10.0.0.1:3306,10.0.0.9:3306"), ("a".into(), 1));
        assert_eq!(view("10.0.0.1:3306,AUTO"), ("a".into(), 1));
        assert_eq!(view(""), (String::new(), 0));
    }

    #[test]
    fn an_unresponsive_server_is_unfit_with_a_note() {
        let reading: MemberReading = Err(SessionError::Unresponsive("refused".into()));
        let member = member_state(Duration::ZERO, &reading, &writers());
        assert_eq!(member.fitness, Fitness::Unfit);
        let decision = Election::new("a", vec!["a".into()]).step(&member);
        let seen = ProbeResult::failed(SessionError::Unresponsive("refused".into()).note());
        let answer = decision_to_round(&decision, &seen, &reading);
        assert!(!answer.ok);
        assert_eq!(answer.note.unwrap().code, "database-silent");
    }

    #[test]
    fn the_heartbeat_age_grows_until_a_new_heartbeat_is_seen() {
        let mut canary = HeartbeatObserver { last_heartbeat: None, last_seen_at: Duration::from_secs(10) };
        let row = |beat| ElectionRow { host: "a".into(), epoch: 1, beat };
        let mut age = |ms, row: Option<&ElectionRow>| {
            canary.observe(Duration::from_millis(ms), row);
            canary.age_ms(Duration::from_millis(ms))
        };
        assert_eq!(age(12_000, None), 2_000);
        assert_eq!(age(12_100, Some(&row(7))), 0);
        assert_eq!(age(13_000, Some(&row(7))), 900);
        assert_eq!(age(13_200, None), 1_100);
        assert_eq!(age(13_300, Some(&row(8))), 0);
    }

    #[test]
    fn a_changed_election_row_counts_as_a_committed_heartbeat() {
        let mut canary = HeartbeatObserver { last_heartbeat: None, last_seen_at: Duration::ZERO };
        let observe = |beat| canary.observe(Duration::ZERO, Some(&ElectionRow { host: "a".into(), epoch: 1, beat }));
        assert_eq!([7, 7, 8].map(observe), [false, false, true]);
    }

    #[test]
    fn changes_of_the_writer_are_counted() {
        let mut changes = WriterChanges::default();
        for host in ["", "a", "a", "b", "", "b", "a"] {
            changes.observe(Some(&ElectionRow { host: host.into(), epoch: 0, beat: 0 }));
        }
        changes.observe(None);
        assert_eq!(changes.count, 2);
    }
}
