//! What the protocol knows, for others: the verdict, the metrics, the status.

use std::collections::BTreeMap;
use std::time::Duration;

use failover::{Ended, EtcdFacts, Node, NodeState, Position, Server, Source, Task};
use wire::database::replication as wire_db;
use wire::{Note, ProbeReport};

use crate::board::{Answer, Following};

/// A view that is older says nothing of now.
const VIEW: Duration = Duration::from_secs(3);
/// For so long a server must have followed before its lag counts. One that has just connected has not heard yet what it
/// misses and takes itself for caught up; one that cannot apply is started again each second, only to fail again.
const STEADY: Duration = Duration::from_secs(2);

/// For so long a server that goes on applying may be without its source and be taken for one that has followed all the
/// time: it reconnects when it is to acknowledge, or no more to.
const PAUSE: Duration = Duration::from_secs(1);

/// A server that has tried for so long to connect to the primary is cut off from it. MariaDB goes on trying for a day, and
/// knows of no lag meanwhile.
const CUT_OFF: Duration = Duration::from_secs(5);

/// A primary whose log does not go back far enough says so only after the connection is made.
const ACCEPTED: Duration = Duration::from_millis(500);
/// A failed synchronous replica is replaced sooner than this, unless etcd rejects the change.
const STALLED: Duration = Duration::from_secs(5);
/// The history counts the database as down once no commit has been acknowledged for this long.
const BLOCKED: Duration = Duration::from_secs(1);

/// What is known besides what the protocol keeps.
#[derive(Clone, Debug, Default)]
pub struct Aside {
    /// When etcd was read last.
    pub viewed: Option<Duration>,
    /// Why the primary's heartbeats do not commit.
    pub blocked: Option<Note>,
    /// How far the server is behind its source, by its own word.
    lag: Option<Duration>,
    /// When that was seen.
    seen: Duration,
    course: Option<Course>,
    /// Since when the server has had no connection to the primary that it should follow.
    unconnected: Option<Duration>,
    /// How far the primary's log went when it was first heard of, which this server has not received yet.
    awaited: Option<(Position, Duration)>,
    /// What was last tried to get the server to work, and why that failed.
    failed: Option<(Tried, Note)>,
    /// Where the server stopped applying, and why.
    halted: Option<(Position, Note)>,
    joining: Joining,
}

/// How far a server has come in following a primary for the first time. One that was away for long may need a copy instead.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Joining {
    #[default]
    Untried,
    Asked,
    Accepted,
}

/// What gets a server to work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tried {
    Start,
    /// A start as a replica, whose crash recovery failed.
    Recovery,
    Copy,
}

/// What every look has shown for a while.
#[derive(Clone, Debug)]
struct Course {
    source: String,
    since: Duration,
    /// Since when nothing is received.
    paused: Option<Duration>,
}

/// What one look shows of a server that should follow the present primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Copying<'a> {
    From(&'a str),
    /// It applies, and receives nothing at this moment.
    Paused(&'a str),
    No,
}

impl Aside {
    pub fn reads_etcd(&self, now: Duration) -> bool {
        self.viewed.is_some_and(|at| now.saturating_sub(at) <= VIEW)
    }

    /// What a look at this moment showed, and how far the server was behind.
    pub fn looked(&mut self, at: Duration, copying: Copying<'_>, lag: Option<Duration>) {
        self.seen = at;
        self.lag = lag;
        self.unconnected = matches!(copying, Copying::Paused(_)).then(|| self.unconnected.unwrap_or(at));
        let (Copying::From(source) | Copying::Paused(source)) = copying else {
            self.course = None;
            return;
        };
        let course = self.course.take().filter(|course| course.source == source);
        let course = course.filter(|course| course.paused.is_none_or(|since| at.saturating_sub(since) <= PAUSE));
        self.course = match copying {
            Copying::From(_) => {
                let since = course.map_or(at, |course| course.since);
                if at.saturating_sub(since) >= ACCEPTED {
                    self.joining = Joining::Accepted;
                }
                Some(Course { source: source.to_owned(), since, paused: None })
            }
            _ => course.map(|course| Course { paused: course.paused.or(Some(at)), ..course }),
        };
    }

    /// The primary's log goes so far, by its own word, and this server has received so much of it; `None`: it does not
    /// follow.
    pub fn compare(&mut self, now: Duration, positions: Option<(&Position, Position)>) {
        self.awaited = positions.and_then(|(told, received)| {
            let awaited = self.awaited.take().filter(|(position, _)| !received.covers(position));
            awaited.or_else(|| (!received.covers(told)).then(|| (told.clone(), now)))
        });
    }

    /// The server has applied so much, and may say why no more. That holds until it gets further: it is started again each
    /// second, and seems well until it fails again.
    pub fn applied(&mut self, written: &Position, halted: Option<Note>) {
        let before = self.halted.take().filter(|(at, _)| at == written);
        self.halted = halted.map(|why| (written.clone(), why)).or(before);
    }

    /// Work on the server ended so.
    pub fn served(&mut self, task: &Task, ended: Ended, error: Option<Note>) {
        if matches!(task, Task::Follow(_)) && self.joining == Joining::Untried {
            self.joining = Joining::Asked;
        }
        let tried = match (task, ended) {
            (Task::Start(_), Ended::RecoveryFailed) => Tried::Recovery,
            (Task::Start(_), _) => Tried::Start,
            (Task::Rebuild(_), _) => Tried::Copy,
            _ => return,
        };
        self.failed = error.map(|error| (tried, error));
    }

    /// How far the server is behind the primary, where that is known. By its own word it is not at all once it has applied
    /// what it received: one that can receive nothing more, as with a full disk, would never know.
    fn behind(&self) -> Option<Duration> {
        let awaited = self.awaited.as_ref().map_or(Duration::ZERO, |(_, since)| self.seen.saturating_sub(*since));
        self.lag.map(|lag| lag.max(awaited))
    }

    fn cut_off(&self) -> bool {
        self.unconnected.is_some_and(|since| self.seen.saturating_sub(since) > CUT_OFF)
    }

    fn may_be_refused(&self) -> bool {
        self.joining == Joining::Asked && self.awaited.is_some()
    }

    /// Why a server whose threads run does not follow.
    fn hindrance(&self, node: &Node) -> Option<Note> {
        let halted = self.halted.as_ref().map(|(_, why)| why.clone());
        let unreached = source(node).filter(|_| self.cut_off());
        halted.or_else(|| unreached.map(|source| Note::new("replication-not-receiving").with("leader", &source.host)))
    }

    fn steady(&self) -> bool {
        self.course.as_ref().is_some_and(|course| self.seen.saturating_sub(course.since) >= STEADY)
    }
}

/// The verdict `database`: whether this host is the open primary.
pub fn answer(node: &Node, me: &str, aside: &Aside, now: Duration) -> Answer {
    let state = node.state();
    let leader = node.view().and_then(|v| v.leader.as_ref()).map(|l| l.host.as_str());
    let (ok, until, note) = match &state {
        NodeState::Primary { until, asynchronous } => {
            (now < *until, Some(*until), asynchronous.then(|| Note::new(wire::code::REPLICATION_ASYNCHRONOUS)))
        }
        _ => (false, None, Some(why_not(node, leader, me))),
    };
    let follows = follows(node) && aside.hindrance(node).is_none();
    let blocked = awaits_replica(node, now).then(|| (history::COMMITS_BLOCKED.to_owned(), "yes".to_owned()));
    let report = ProbeReport {
        component: "replication".to_owned(),
        name: "server".to_owned(),
        ok: ok || follows,
        note: if ok || !follows { note.clone() } else { None },
        readings: BTreeMap::from_iter(blocked),
        took_ms: 0,
    };
    Answer { ok, note, until, reports: vec![report], gauges: gauges(node, me, aside) }
}

/// Whether commits have waited for an acknowledgement for so long that the history counts the database as down.
pub fn awaits_replica(node: &Node, now: Duration) -> bool {
    node.in_vain(now) >= BLOCKED
}

fn why_not(node: &Node, leader: Option<&str>, me: &str) -> Note {
    match (node.local().map(|s| &s.server), leader) {
        (_, Some(host)) if host != me => Note::new("agent-other-writes").with("host", host),
        (Some(Server::Silent), _) => Note::new("database-silent").with("error", "no answer in time"),
        _ => Note::new(wire::code::AGENT_NO_WRITER),
    }
}

/// Whether the server follows the present primary, with both threads.
pub fn follows(node: &Node) -> bool {
    source(node).is_some_and(|s| s.io)
}

/// What the last look showed, and how far the server was behind by its own word; `None`: nothing, the server was silent.
pub fn copying(node: &Node, lag: Option<Duration>) -> Option<Copying<'_>> {
    if node.local().is_some_and(|local| local.server == Server::Silent) {
        return None;
    }
    Some(match source(node) {
        Some(source) if source.io && lag.is_some() => Copying::From(&source.host),
        Some(source) => Copying::Paused(&source.host),
        None => Copying::No,
    })
}

/// The server's source, if it is the present primary and what comes from it is applied.
fn source(node: &Node) -> Option<&Source> {
    let (view, Server::Up(up)) = (node.view()?, &node.local()?.server) else { return None };
    let owner = owner(view);
    up.source.as_ref().filter(|s| owner == Some(s.host.as_str()) && s.sql && !s.diverged && !s.rows_differ)
}

/// Who leads and owns the record, if it has a log to follow.
fn owner(view: &EtcdFacts) -> Option<&str> {
    let (leader, record) = (view.leader.as_ref()?, view.known()?);
    (leader.epoch == record.epoch && record.log_broken_at.is_none()).then_some(leader.host.as_str())
}

/// How far the primary's log goes, by its own word, where this host follows it, and how much of it is here.
pub fn compared(node: &Node) -> Option<(&Position, Position)> {
    let (view, Server::Up(up)) = (node.view()?, &node.local()?.server) else { return None };
    let source = up.source.as_ref().filter(|_| follows(node))?;
    Some((&view.report(&source.host)?.applied, source.received.clone().or_further(&up.written)))
}

/// How far this host is behind the present primary; `None` when it does not follow it, or has not for long enough to know.
/// A server that is silent for a moment was so far behind when it last answered.
pub fn following(node: &Node, aside: &Aside) -> Option<Following> {
    let (course, owner) = (aside.course.as_ref()?, owner(node.view()?)?);
    let lag = aside.behind().filter(|_| aside.steady() && course.source == owner)?;
    Some(Following { lag, at: aside.seen })
}

fn gauges(node: &Node, me: &str, aside: &Aside) -> BTreeMap<&'static str, u64> {
    let mut gauges = BTreeMap::new();
    let primary = matches!(node.state(), NodeState::Primary { .. });
    gauges.insert("quorate_replication_primary", u64::from(primary));
    gauges.insert("quorate_replication_following", u64::from(follows(node) && aside.hindrance(node).is_none()));
    gauges.insert("quorate_replication_writes_blocked", u64::from(aside.blocked.is_some()));
    let diverged = aside
        .halted
        .as_ref()
        .is_some_and(|(_, why)| [wire_db::ROWS_DIFFER, wire_db::ERRANT, wire_db::SKIPPED].contains(&why.code.as_str()));
    gauges.insert("quorate_replication_diverged", u64::from(diverged));
    if let Some(record) = node.view().and_then(EtcdFacts::known) {
        gauges.insert("quorate_replication_epoch", record.epoch);
        if record.primary.host == me {
            gauges.insert("quorate_replication_synchronous", record.sync.len() as u64);
        }
    }
    if let Some(lag) = aside.behind() {
        gauges.insert("quorate_replication_lag_milliseconds", u64::try_from(lag.as_millis()).unwrap_or(u64::MAX));
    }
    gauges
}

/// The status, as the helper and `quorate db` ask for it.
pub fn status(node: &Node, me: &str, aside: &Aside, now: Duration) -> wire_db::Status {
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
        coordinated: aside.reads_etcd(now),
        failsafe: node.is_confirmed_by_peers(now),
        blocked: aside.blocked.clone(),
        pausable: true,
        pinned: node.is_pinned(),
        lease_overdue: node.lease_overdue(now),
        relievable: node.needed(now) == Some(failover::Needed::UntilRelieved),
        leader: view.and_then(|v| v.leader.as_ref()).map(|l| l.host.clone()),
        record: view.and_then(EtcdFacts::known).map(|r| wire_db::RecordSummary {
            paused: r.paused,
            epoch: r.epoch,
            primary: r.primary.host.clone(),
            sync: r.sync.iter().map(|m| m.host.clone()).collect(),
        }),
        server: server(node, aside),
        trouble: trouble(node, me, aside),
        writes_stalled: node.in_vain(now) >= STALLED,
        ..wire_db::Status::default()
    }
}

/// Why the server does not work, if it was tried to get it to.
fn trouble(node: &Node, me: &str, aside: &Aside) -> Option<Note> {
    if let Some(ahead) = node.rolled_back_behind().filter(|_| matches!(node.state(), NodeState::Following { .. }))
        && node.view().is_some_and(|view| view.leader.is_none())
    {
        return Some(Note::new(wire_db::ROLLED_BACK).with("ahead", ahead));
    }
    match node.obstacle() {
        Some("log-filtered") => return Some(Note::new("replication-log-filtered")),
        Some("foreign-replica") => return Some(Note::new("replication-foreign-replica")),
        Some("settings") => return Some(Note::new("replication-settings-changed")),
        _ => {}
    }
    if let Some(record) = node.view().and_then(EtcdFacts::known).filter(|record| record.log_broken_at.is_some())
        && (record.primary.host != me || aside.failed.is_none())
    {
        return Some(Note::new("replication-log-broken").with("host", &record.primary.host));
    }
    if matches!(node.state(), NodeState::Primary { .. }) {
        return None;
    }
    // An operator's order for a clone expires. The reason for it must then be visible again.
    let retries_copy = matches!(node.state(), NodeState::Following { waits: Some("rebuild") });
    // A start that failed is what the copy repairs. The other failures speak of the copy themselves.
    let explains_copy = retries_copy && matches!(aside.failed, Some((Tried::Copy | Tried::Recovery, _)));
    if let Some(source) = node.copies_from().filter(|_| !explains_copy) {
        return Some(Note::new(wire::COPYING).with("leader", source));
    }
    let Some((tried, error)) = &aside.failed else { return aside.hindrance(node) };
    let up = matches!(node.local().map(|s| &s.server), Some(Server::Up(_)));
    if follows(node) || (up && !(*tried == Tried::Copy && retries_copy)) {
        return aside.hindrance(node);
    }
    let leader = node.view().and_then(|v| v.leader.as_ref()).map(|l| l.host.as_str()).filter(|host| *host != me);
    let code = match (tried, leader) {
        (Tried::Recovery, Some(_)) => "replication-copies-anew",
        (Tried::Copy, _) => "replication-copy-fails",
        (_, Some(_)) => "replication-start-fails",
        (_, None) => "replication-start-fails-alone",
    };
    // What the server itself said, without what says that it did not start.
    let said = error.args.get("error").cloned().unwrap_or_else(|| error.to_string());
    Some(Note::new(code).with("host", me).with("leader", leader.unwrap_or("-")).with("error", said))
}

fn server(node: &Node, aside: &Aside) -> wire_db::Server {
    let Some(Server::Up(up)) = node.local().map(|s| &s.server) else { return wire_db::Server::default() };
    let source = up.source.as_ref();
    wire_db::Server {
        up: true,
        instance: up.instance.clone(),
        writable: up.writable,
        source: source.map(|s| s.host.clone()),
        io: source.is_some_and(|s| s.io) && !aside.cut_off() && !aside.may_be_refused(),
        sql: source.is_some_and(|s| s.sql) && aside.halted.is_none(),
        position: up.written.to_string(),
        received: source.map(|s| s.received.to_string()).unwrap_or_default(),
        lag_ms: aside.behind().and_then(|lag| u64::try_from(lag.as_millis()).ok()),
        out_of_space: up.out_of_space,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn steady_at(aside: &mut Aside, ms: u64, copying: Copying<'_>) -> bool {
        aside.looked(Duration::from_millis(ms), copying, None);
        aside.steady()
    }

    #[test]
    fn who_begins_to_follow_is_not_near_before_that_has_lasted() {
        let mut aside = Aside::default();
        let mut look = |ms, copying| steady_at(&mut aside, ms, copying);
        let a = Copying::From("a");
        assert!(!look(0, a) && !look(1800, a));
        assert!(look(2000, a));
        // Every second it is started again, and fails again.
        let again: Vec<bool> = (11..30).map(|i| look(i * 200, if i % 5 == 0 { Copying::No } else { a })).collect();
        assert!(again[..4].iter().all(|steady| *steady));
        assert!(!again[4..].iter().any(|steady| *steady), "{again:?}");
    }

    #[test]
    fn who_connects_again_at_once_has_followed_all_the_time() {
        let mut aside = Aside::default();
        let mut look = |ms, copying| steady_at(&mut aside, ms, copying);
        assert!(!look(0, Copying::Paused("a")) && !look(100, Copying::From("a")));
        assert!(look(2100, Copying::From("a")));
        assert!(look(2300, Copying::Paused("a")) && look(3200, Copying::Paused("a")) && look(3300, Copying::From("a")));
        // Not where that takes long, and not where it is another one's.
        assert!(look(3500, Copying::Paused("a")) && !look(4600, Copying::From("a")));
        assert!(look(6600, Copying::From("a")) && !look(6700, Copying::From("b")));
    }

    #[test]
    fn who_joins_from_behind_receives_only_when_the_primary_has_not_refused_it() {
        let mut aside = Aside { awaited: Some((Position::default(), Duration::ZERO)), ..Aside::default() };
        let mut follow = |ms| {
            aside.served(&Task::Follow("a".to_owned()), Ended::Done, None);
            aside.looked(Duration::from_millis(ms), Copying::From("a"), None);
            aside.may_be_refused()
        };
        assert_eq!([0, 200, 500, 9000].map(&mut follow), [true, true, false, false]);
    }

    #[test]
    fn who_tries_to_connect_for_long_is_cut_off() {
        let mut aside = Aside::default();
        let mut look = |seconds, copying| {
            aside.looked(Duration::from_secs(seconds), copying, None);
            aside.cut_off()
        };
        let (connected, trying) = (Copying::From("a"), Copying::Paused("a"));
        assert_eq!(
            [look(0, connected), look(1, trying), look(6, trying), look(7, trying)],
            [false, false, false, true]
        );
        assert_eq!([look(8, connected), look(9, trying), look(20, Copying::No), look(21, trying)], [false; 4]);
    }

    #[test]
    fn who_cannot_apply_is_not_well_before_it_gets_further() {
        let mut aside = Aside::default();
        let mut look = |written, fails: bool| {
            aside.applied(&Position::at(1, written), fails.then(|| Note::new("replication-apply-fails")));
            aside.halted.is_some()
        };
        assert_eq!([look(7, false), look(7, true), look(7, false), look(8, false)], [false, true, true, false]);
    }

    #[test]
    fn who_receives_nothing_more_falls_behind() {
        let position = |text: &str| text.parse::<Position>().unwrap();
        let mut aside = Aside::default();
        let mut look = |ms, told, received| {
            let now = Duration::from_millis(ms);
            aside.compare(now, Some((&position(told), position(received))));
            aside.looked(now, Copying::From("a"), Some(Duration::ZERO));
            aside.behind().unwrap().as_millis()
        };
        assert_eq!(look(0, "0-1-10", "0-1-10"), 0);
        assert_eq!(look(200, "0-1-12", "0-1-11"), 0);
        // It receives, if always a little late.
        assert_eq!(look(400, "0-1-14", "0-1-13"), 0);
        assert_eq!(look(600, "0-1-16", "0-1-13"), 200);
        assert_eq!(look(9400, "0-1-90", "0-1-13"), 9000);
        assert_eq!(look(9600, "0-1-92", "0-1-92"), 0);
    }
}
