//! Derives the database's verdict, metrics and status from the failover protocol's state.

use std::collections::BTreeMap;
use std::time::Duration;

use failover::{EtcdFacts, Node, NodeState, Position, Server, Source, Task, TaskOutcome};
use wire::database::replication as wire_db;
use wire::{Note, ProbeReport};

use crate::board::{LagSample, ProbeRound};

/// etcd is considered unreachable after this long without a successful read.
const MAX_ETCD_READ_AGE: Duration = Duration::from_secs(3);
/// How long a server must replicate before its lag is trusted. Just after connecting, it reports no lag because it does
/// not know the primary's position. A failing applier also runs briefly, because it is restarted every second.
const MIN_STEADY_DURATION: Duration = Duration::from_secs(2);

/// How long a server that is still applying may be disconnected and still count as replicating continuously. It
/// reconnects whenever it becomes, or stops being, synchronous.
const MAX_RECONNECT_GAP: Duration = Duration::from_secs(1);

/// A server that has tried to connect to the primary for this long is considered disconnected. MariaDB keeps retrying
/// for a day, and reports no lag meanwhile.
const DISCONNECTED_THRESHOLD: Duration = Duration::from_secs(5);

/// How long a connection must last to count as accepted. A primary that lacks the required logs rejects the replica
/// only after it has connected.
const ACCEPTANCE_DELAY: Duration = Duration::from_millis(500);
/// A failed synchronous replica is replaced sooner than this, unless etcd rejects the change.
const STALLED_THRESHOLD: Duration = Duration::from_secs(5);
/// The history counts the database as down once no commit has been acknowledged for this long.
const BLOCKED_THRESHOLD: Duration = Duration::from_secs(1);

/// The driver's observations that the protocol does not track.
#[derive(Clone, Debug, Default)]
pub struct Observations {
    pub last_etcd_read: Option<Duration>,
    /// Why the primary's heartbeats do not commit.
    pub blocked: Option<Note>,
    /// The lag that the server itself reports.
    lag: Option<Duration>,
    probed_at: Duration,
    period: Option<ReplicationPeriod>,
    /// Since when the server has had no connection to the primary that it should follow.
    disconnected_since: Option<Duration>,
    /// A position of the primary that this server has not received yet, and when it was first reported.
    pending_position: Option<(Position, Duration)>,
    /// The last failed attempt to start or clone the server, and its error.
    last_failure: Option<(Attempt, Note)>,
    /// Where the server stopped applying, and why.
    applier_error: Option<(Position, Note)>,
    join_state: JoinState,
}

/// The progress of a server's first connection to a primary. After a long absence, it may need a clone instead.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum JoinState {
    #[default]
    Untried,
    Requested,
    Accepted,
}

/// An attempt to bring the server into service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Attempt {
    Start,
    /// A start as a replica, whose crash recovery failed.
    Recovery,
    Copy,
}

/// A period of continuous replication from one source.
#[derive(Clone, Debug)]
struct ReplicationPeriod {
    source: String,
    since: Duration,
    /// Since when the server has received nothing.
    paused_since: Option<Duration>,
}

/// The replication state, in one probe, of a server that should follow the current primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicationState<'a> {
    From(&'a str),
    /// The applier runs, but the server is not receiving.
    NotReceiving(&'a str),
    NotReplicating,
}

impl Observations {
    pub fn is_etcd_reachable(&self, now: Duration) -> bool {
        self.last_etcd_read.is_some_and(|at| now.saturating_sub(at) <= MAX_ETCD_READ_AGE)
    }

    /// Records a probe's replication state and lag.
    pub fn record_probe(&mut self, at: Duration, replication_state: ReplicationState<'_>, lag: Option<Duration>) {
        self.probed_at = at;
        self.lag = lag;
        self.disconnected_since = matches!(replication_state, ReplicationState::NotReceiving(_))
            .then(|| self.disconnected_since.unwrap_or(at));
        let (ReplicationState::From(source) | ReplicationState::NotReceiving(source)) = replication_state else {
            self.period = None;
            return;
        };
        let period = self.period.take().filter(|period| period.source == source);
        let period = period
            .filter(|period| period.paused_since.is_none_or(|since| at.saturating_sub(since) <= MAX_RECONNECT_GAP));
        self.period = match replication_state {
            ReplicationState::From(_) => {
                let since = period.map_or(at, |period| period.since);
                if at.saturating_sub(since) >= ACCEPTANCE_DELAY {
                    self.join_state = JoinState::Accepted;
                }
                Some(ReplicationPeriod { source: source.to_owned(), since, paused_since: None })
            }
            _ => period.map(|period| ReplicationPeriod { paused_since: period.paused_since.or(Some(at)), ..period }),
        };
    }

    /// Records the primary's reported position and this server's received position; `None` if it does not follow.
    pub fn record_positions(&mut self, now: Duration, positions: Option<(&Position, Position)>) {
        self.pending_position = positions.and_then(|(reported, received)| {
            let awaited = self.pending_position.take().filter(|(position, _)| !received.covers(position));
            awaited.or_else(|| (!received.covers(reported)).then(|| (reported.clone(), now)))
        });
    }

    /// Records the applied position, and the applier's error if it has stopped. The error is kept until the position
    /// advances, because the applier is restarted every second and looks healthy until it fails again.
    pub fn record_applied(&mut self, written: &Position, halted: Option<Note>) {
        let before = self.applier_error.take().filter(|(at, _)| at == written);
        self.applier_error = halted.map(|why| (written.clone(), why)).or(before);
    }

    /// Records the outcome of a task on the server.
    pub fn record_task(&mut self, task: &Task, ended: TaskOutcome, error: Option<Note>) {
        if matches!(task, Task::Follow(_)) && self.join_state == JoinState::Untried {
            self.join_state = JoinState::Requested;
        }
        let attempt = match (task, ended) {
            (Task::Start(_), TaskOutcome::RecoveryFailed) => Attempt::Recovery,
            (Task::Start(_), _) => Attempt::Start,
            (Task::Rebuild(_), _) => Attempt::Copy,
            _ => return,
        };
        self.last_failure = error.map(|error| (attempt, error));
    }

    /// The lag behind the primary, if known. The server's own value is zero once it has applied all that it received,
    /// even if it can receive nothing more, as with a full disk.
    fn effective_lag(&self) -> Option<Duration> {
        let awaited =
            self.pending_position.as_ref().map_or(Duration::ZERO, |(_, since)| self.probed_at.saturating_sub(*since));
        self.lag.map(|lag| lag.max(awaited))
    }

    fn is_disconnected(&self) -> bool {
        self.disconnected_since.is_some_and(|since| self.probed_at.saturating_sub(since) > DISCONNECTED_THRESHOLD)
    }

    fn may_be_refused(&self) -> bool {
        self.join_state == JoinState::Requested && self.pending_position.is_some()
    }

    /// Why the server does not replicate although its replication threads are running.
    fn replication_error(&self, node: &Node) -> Option<Note> {
        let halted = self.applier_error.as_ref().map(|(_, why)| why.clone());
        let unreached = source(node).filter(|_| self.is_disconnected());
        halted.or_else(|| unreached.map(|source| Note::new("replication-not-receiving").with("leader", &source.host)))
    }

    fn is_steady(&self) -> bool {
        self.period.as_ref().is_some_and(|streak| self.probed_at.saturating_sub(streak.since) >= MIN_STEADY_DURATION)
    }
}

/// The result for the `database` verdict: whether this host is the writable primary.
pub fn probe_round(node: &Node, me: &str, observations: &Observations, now: Duration) -> ProbeRound {
    let state = node.state();
    let leader = node.view().and_then(|v| v.leader.as_ref()).map(|l| l.host.as_str());
    let (ok, until, note) = match &state {
        NodeState::Primary { until, asynchronous } => {
            (now < *until, Some(*until), asynchronous.then(|| Note::new(wire::code::REPLICATION_ASYNCHRONOUS)))
        }
        _ => (false, None, Some(not_primary_reason(node, leader, me))),
    };
    let follows = is_following(node) && observations.replication_error(node).is_none();
    let blocked = awaits_replica(node, now).then(|| (history::COMMITS_BLOCKED.to_owned(), "yes".to_owned()));
    let report = ProbeReport {
        component: "replication".to_owned(),
        name: "server".to_owned(),
        ok: ok || follows,
        note: if ok || !follows { note.clone() } else { None },
        readings: BTreeMap::from_iter(blocked),
        took_ms: 0,
    };
    ProbeRound { ok, note, expires_at: until, reports: vec![report], gauges: gauges(node, me, observations) }
}

/// Whether commits have waited for an acknowledgement for so long that the history counts the database as down.
pub fn awaits_replica(node: &Node, now: Duration) -> bool {
    node.commit_wait(now) >= BLOCKED_THRESHOLD
}

fn not_primary_reason(node: &Node, leader: Option<&str>, me: &str) -> Note {
    match (node.local().map(|s| &s.server), leader) {
        (_, Some(host)) if host != me => Note::new("agent-other-writes").with("host", host),
        (Some(Server::Unresponsive), _) => Note::new("database-silent").with("error", "no answer in time"),
        _ => Note::new(wire::code::AGENT_NO_WRITER),
    }
}

/// Whether the server replicates from the current primary, with both the I/O and the SQL thread.
pub fn is_following(node: &Node) -> bool {
    source(node).is_some_and(|s| s.io_running)
}

/// The replication state in the last probe, given the server's reported lag; `None` if the server was unresponsive.
pub fn replication_state(node: &Node, lag: Option<Duration>) -> Option<ReplicationState<'_>> {
    if node.local().is_some_and(|local| local.server == Server::Unresponsive) {
        return None;
    }
    Some(match source(node) {
        Some(source) if source.io_running && lag.is_some() => ReplicationState::From(&source.host),
        Some(source) => ReplicationState::NotReceiving(&source.host),
        None => ReplicationState::NotReplicating,
    })
}

/// The server's source, if that is the current primary and its transactions are being applied.
fn source(node: &Node) -> Option<&Source> {
    let (view, Server::Up(up)) = (node.view()?, &node.local()?.server) else { return None };
    let primary = lease_holder(view);
    up.source.as_ref().filter(|s| primary == Some(s.host.as_str()) && s.sql_running && !s.diverged && !s.rows_differ)
}

/// The lease holder, if the replication record in etcd has its epoch and its binary log is not broken.
fn lease_holder(view: &EtcdFacts) -> Option<&str> {
    let (leader, record) = (view.leader.as_ref()?, view.current_record()?);
    (leader.epoch == record.epoch && record.log_broken_at.is_none()).then_some(leader.host.as_str())
}

/// The primary's reported position and this host's received position, if this host follows the primary.
pub fn positions(node: &Node) -> Option<(&Position, Position)> {
    let (view, Server::Up(up)) = (node.view()?, &node.local()?.server) else { return None };
    let source = up.source.as_ref().filter(|_| is_following(node))?;
    Some((&view.report(&source.host)?.applied, source.received.clone().max_per_domain(&up.written)))
}

/// This host's lag behind the current primary; `None` if it does not follow it, or not yet for long enough. A briefly
/// unresponsive server keeps its last lag.
pub fn lag_sample(node: &Node, observations: &Observations) -> Option<LagSample> {
    let (period, primary) = (observations.period.as_ref()?, lease_holder(node.view()?)?);
    let lag = observations.effective_lag().filter(|_| observations.is_steady() && period.source == primary)?;
    Some(LagSample { lag, at: observations.probed_at })
}

fn gauges(node: &Node, me: &str, observations: &Observations) -> BTreeMap<&'static str, u64> {
    let mut gauges = BTreeMap::new();
    let primary = matches!(node.state(), NodeState::Primary { .. });
    gauges.insert("quorate_replication_primary", u64::from(primary));
    gauges.insert(
        "quorate_replication_following",
        u64::from(is_following(node) && observations.replication_error(node).is_none()),
    );
    gauges.insert("quorate_replication_writes_blocked", u64::from(observations.blocked.is_some()));
    let diverged = observations
        .applier_error
        .as_ref()
        .is_some_and(|(_, why)| [wire_db::ROWS_DIFFER, wire_db::ERRANT, wire_db::SKIPPED].contains(&why.code.as_str()));
    gauges.insert("quorate_replication_diverged", u64::from(diverged));
    if let Some(record) = node.view().and_then(EtcdFacts::current_record) {
        gauges.insert("quorate_replication_epoch", record.epoch);
        if record.primary.host == me {
            gauges.insert("quorate_replication_synchronous", record.sync.len() as u64);
        }
    }
    if let Some(lag) = observations.effective_lag() {
        gauges.insert("quorate_replication_lag_milliseconds", u64::try_from(lag.as_millis()).unwrap_or(u64::MAX));
    }
    gauges
}

/// The status for the helper and `quorate db`.
pub fn status(node: &Node, me: &str, observations: &Observations, now: Duration) -> wire_db::Status {
    let (state, why, asynchronous) = match node.state() {
        NodeState::Starting => (wire_db::MemberState::Starting, None, false),
        NodeState::Following { waits } => (wire_db::MemberState::Following, waits.map(str::to_owned), false),
        NodeState::Promoting { waits } => (wire_db::MemberState::Promoting, Some(waits.to_owned()), false),
        NodeState::Primary { asynchronous, .. } => (wire_db::MemberState::Primary, None, asynchronous),
        NodeState::HandingOver { to } => (wire_db::MemberState::HandingOver, Some(to), false),
        NodeState::Fencing { why } => (wire_db::MemberState::Fencing, Some(why.to_owned()), false),
    };
    let view = node.view();
    wire_db::Status {
        host: me.to_owned(),
        state,
        why,
        asynchronous,
        coordinated: observations.is_etcd_reachable(now),
        failsafe: node.is_confirmed_by_peers(now),
        blocked: observations.blocked.clone(),
        pausable: true,
        pinned: node.is_pinned(),
        lease_overdue: node.lease_overdue(now),
        relievable: node.stop_blocker(now) == Some(failover::StopBlocker::AwaitsReplacement),
        leader: view.and_then(|v| v.leader.as_ref()).map(|l| l.host.clone()),
        record: view.and_then(EtcdFacts::current_record).map(|r| wire_db::RecordSummary {
            paused: r.paused,
            epoch: r.epoch,
            primary: r.primary.host.clone(),
            sync: r.sync.iter().map(|m| m.host.clone()).collect(),
        }),
        server: server_status(node, observations),
        trouble: service_error(node, me, observations),
        writes_stalled: node.commit_wait(now) >= STALLED_THRESHOLD,
        ..wire_db::Status::default()
    }
}

/// Why the server is not in service, such as a failed start or clone.
fn service_error(node: &Node, me: &str, observations: &Observations) -> Option<Note> {
    if let Some(ahead) = node.replica_with_lost_writes().filter(|_| matches!(node.state(), NodeState::Following { .. }))
        && node.view().is_some_and(|view| view.leader.is_none())
    {
        return Some(Note::new(wire_db::ROLLED_BACK).with("ahead", ahead));
    }
    match node.sync_blocker() {
        Some("log-filtered") => return Some(Note::new("replication-log-filtered")),
        Some("foreign-replica") => return Some(Note::new("replication-foreign-replica")),
        Some("settings") => return Some(Note::new("replication-settings-changed")),
        _ => {}
    }
    if let Some(record) =
        node.view().and_then(EtcdFacts::current_record).filter(|record| record.log_broken_at.is_some())
        && (record.primary.host != me || observations.last_failure.is_none())
    {
        return Some(Note::new("replication-log-broken").with("host", &record.primary.host));
    }
    if matches!(node.state(), NodeState::Primary { .. }) {
        return None;
    }
    // An operator's request for a clone expires, and the original error must then be reported again.
    let retries_copy = matches!(node.state(), NodeState::Following { waits: Some("rebuild") });
    // A clone repairs a failed start, so report the clone instead. The notes of the other failures already mention it.
    let explains_copy =
        retries_copy && matches!(observations.last_failure, Some((Attempt::Copy | Attempt::Recovery, _)));
    if let Some(source) = node.clone_source().filter(|_| !explains_copy) {
        return Some(Note::new(wire::COPYING).with("leader", source));
    }
    let Some((attempt, error)) = &observations.last_failure else { return observations.replication_error(node) };
    let up = matches!(node.local().map(|s| &s.server), Some(Server::Up(_)));
    if is_following(node) || (up && !(*attempt == Attempt::Copy && retries_copy)) {
        return observations.replication_error(node);
    }
    let leader = node.view().and_then(|v| v.leader.as_ref()).map(|l| l.host.as_str()).filter(|host| *host != me);
    let code = match (attempt, leader) {
        (Attempt::Recovery, Some(_)) => "replication-copies-anew",
        (Attempt::Copy, _) => "replication-copy-fails",
        (_, Some(_)) => "replication-start-fails",
        (_, None) => "replication-start-fails-alone",
    };
    // The server's own error, without the wrapper that says that it did not start.
    let server_error = error.args.get("error").cloned().unwrap_or_else(|| error.to_string());
    Some(Note::new(code).with("host", me).with("leader", leader.unwrap_or("-")).with("error", server_error))
}

fn server_status(node: &Node, observations: &Observations) -> wire_db::Server {
    let Some(Server::Up(up)) = node.local().map(|s| &s.server) else { return wire_db::Server::default() };
    let source = up.source.as_ref();
    wire_db::Server {
        up: true,
        instance: up.instance.clone(),
        writable: up.writable,
        source: source.map(|s| s.host.clone()),
        io: source.is_some_and(|s| s.io_running) && !observations.is_disconnected() && !observations.may_be_refused(),
        sql: source.is_some_and(|s| s.sql_running) && observations.applier_error.is_none(),
        position: up.written.to_string(),
        received: source.map(|s| s.received.to_string()).unwrap_or_default(),
        lag_ms: observations.effective_lag().and_then(|lag| u64::try_from(lag.as_millis()).ok()),
        out_of_space: up.out_of_space,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn steady_at(observations: &mut Observations, ms: u64, replication_state: ReplicationState<'_>) -> bool {
        observations.record_probe(Duration::from_millis(ms), replication_state, None);
        observations.is_steady()
    }

    #[test]
    fn replication_is_steady_only_after_two_uninterrupted_seconds() {
        let mut observations = Observations::default();
        let mut probe = |ms, replication_state| steady_at(&mut observations, ms, replication_state);
        let a = ReplicationState::From("a");
        assert!(!probe(0, a) && !probe(1800, a));
        assert!(probe(2000, a));
        // The applier is restarted every second, and fails again.
        let again: Vec<bool> =
            (11..30).map(|i| probe(i * 200, if i % 5 == 0 { ReplicationState::NotReplicating } else { a })).collect();
        assert!(again[..4].iter().all(|steady| *steady));
        assert!(!again[4..].iter().any(|steady| *steady), "{again:?}");
    }

    #[test]
    fn a_quick_reconnect_keeps_replication_steady() {
        let mut observations = Observations::default();
        let mut probe = |ms, replication_state| steady_at(&mut observations, ms, replication_state);
        assert!(!probe(0, ReplicationState::NotReceiving("a")) && !probe(100, ReplicationState::From("a")));
        assert!(probe(2100, ReplicationState::From("a")));
        assert!(
            probe(2300, ReplicationState::NotReceiving("a"))
                && probe(3200, ReplicationState::NotReceiving("a"))
                && probe(3300, ReplicationState::From("a"))
        );
        // A long disconnection or a different source ends the period.
        assert!(probe(3500, ReplicationState::NotReceiving("a")) && !probe(4600, ReplicationState::From("a")));
        assert!(probe(6600, ReplicationState::From("a")) && !probe(6700, ReplicationState::From("b")));
    }

    #[test]
    fn a_lagging_replica_is_unconfirmed_until_the_acceptance_delay_has_passed() {
        let mut observations =
            Observations { pending_position: Some((Position::default(), Duration::ZERO)), ..Observations::default() };
        let mut follow = |ms| {
            observations.record_task(&Task::Follow("a".to_owned()), TaskOutcome::Done, None);
            observations.record_probe(Duration::from_millis(ms), ReplicationState::From("a"), None);
            observations.may_be_refused()
        };
        assert_eq!([0, 200, 500, 9000].map(&mut follow), [true, true, false, false]);
    }

    #[test]
    fn a_replica_is_disconnected_after_five_seconds_of_connection_attempts() {
        let mut observations = Observations::default();
        let mut probe = |seconds, replication_state| {
            observations.record_probe(Duration::from_secs(seconds), replication_state, None);
            observations.is_disconnected()
        };
        let (connected, trying) = (ReplicationState::From("a"), ReplicationState::NotReceiving("a"));
        assert_eq!(
            [probe(0, connected), probe(1, trying), probe(6, trying), probe(7, trying)],
            [false, false, false, true]
        );
        assert_eq!(
            [probe(8, connected), probe(9, trying), probe(20, ReplicationState::NotReplicating), probe(21, trying)],
            [false; 4]
        );
    }

    #[test]
    fn an_applier_error_persists_until_the_position_advances() {
        let mut observations = Observations::default();
        let mut probe = |written, fails: bool| {
            observations.record_applied(&Position::at(1, written), fails.then(|| Note::new("replication-apply-fails")));
            observations.applier_error.is_some()
        };
        assert_eq!([probe(7, false), probe(7, true), probe(7, false), probe(8, false)], [false, true, true, false]);
    }

    #[test]
    fn lag_grows_while_nothing_is_received() {
        let position = |text: &str| text.parse::<Position>().unwrap();
        let mut observations = Observations::default();
        let mut probe = |ms, reported, received| {
            let now = Duration::from_millis(ms);
            observations.record_positions(now, Some((&position(reported), position(received))));
            observations.record_probe(now, ReplicationState::From("a"), Some(Duration::ZERO));
            observations.effective_lag().unwrap().as_millis()
        };
        assert_eq!(probe(0, "0-1-10", "0-1-10"), 0);
        assert_eq!(probe(200, "0-1-12", "0-1-11"), 0);
        // The server keeps receiving, although slightly late.
        assert_eq!(probe(400, "0-1-14", "0-1-13"), 0);
        assert_eq!(probe(600, "0-1-16", "0-1-13"), 200);
        assert_eq!(probe(9400, "0-1-90", "0-1-13"), 9000);
        assert_eq!(probe(9600, "0-1-92", "0-1-92"), 0);
    }
}
