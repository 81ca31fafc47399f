//! Which host runs a service that exists once: a lease in etcd, and a fence at the bricks. No I/O.
//!
//! A holder ends its server before its lease can end. That needs its clock and its processor, so nobody relies on it: with
//! the lease a host leaves a key that outlasts it, and only the host itself removes that, when it has seen the server end.
//! Bricks refuse every host that has such a key and no lease. The next holder starts when so many of them have said so that
//! the others can take no write.

mod records;

use std::time::Duration;

use serde::{Deserialize, Serialize};
use wire::singleton::ReplicaSet;

pub use records::{Holder, Key, Records, Runs};

/// In etcd.
pub const LEASE: Duration = Duration::from_secs(8);
/// So long a holder goes by it, from when it asked.
const HOLD: Duration = Duration::from_secs(6);
/// So long a server may fail its check, or its host lack the storage: longer than writers wait after the loss of a brick.
const UNWELL: Duration = Duration::from_secs(20);
/// After a failure the others come first. It doubles with each further one.
const REST: Duration = Duration::from_secs(3);
const LONGEST_REST: Duration = Duration::from_secs(60);
/// So long a host in maintenance leaves a free lease to others.
const LAST_RESORT: Duration = Duration::from_secs(5);
/// So long a host counts as a standby while nobody serves: longer than a failover.
const NOWHERE: Duration = Duration::from_secs(30);
/// So long etcd may be silent before that is said: longer than its election.
const SILENT: Duration = Duration::from_secs(4);

/// A lease that this host has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Term {
    pub lease: u64,
    /// Of its key.
    pub revision: u64,
    /// By the host's clock.
    pub until: Duration,
}

/// The service's unit on this host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Server {
    /// No process, and no start under way.
    Gone,
    /// Its start is under way.
    Starts,
    /// It stops, or fails its check.
    Unwell,
    Works,
}

/// What the keeper's own unit was told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The next keeper goes on with the lease: a new version is tried where the old one can be put back.
    Restart,
    Stop,
}

/// One look.
#[derive(Clone, Copy, Debug)]
pub struct KeeperFacts<'a> {
    pub now: Duration,
    /// `None`: etcd did not answer.
    pub records: Option<&'a Records>,
    pub sets: &'a [ReplicaSet],
    pub server: Server,
    /// A shared file can be written here.
    pub storage: bool,
    pub maintenance: bool,
    /// Clients cannot reach the virtual IP on this host, but could on another one.
    pub isolated: bool,
    pub ending: Option<Ending>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// Put [`Key::Lease`] and [`Key::Runs`], if nobody has the first; then [`Keeper::claimed`].
    Claim,
    Start,
    /// Put [`Key::Serves`].
    Tell,
    Stop,
    Kill,
    /// Remove this host's keys, if they are as they were seen.
    Release,
    End,
}

/// What a keeper says of its host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Activity {
    /// With the host that has the lease, and whether that serves.
    Standby {
        holder: Option<String>,
        serves: bool,
    },
    /// It would be one, but nobody has served for long.
    Nowhere,
    NoEtcd,
    /// Its server has failed.
    Rests,
    /// It has the lease, and waits for these bricks.
    Fencing(Vec<String>),
    /// Its server starts or stops.
    Changes,
    Serves,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Fencing,
    /// systemd ends a start that takes too long.
    Starting,
    Serving,
    Stopping {
        since: Duration,
        failed: bool,
    },
}

/// One host's part.
#[derive(Clone, Debug)]
pub struct Keeper {
    host: String,
    /// How long its server may take to stop.
    stop: Duration,
    term: Option<(Term, Phase)>,
    /// When all was last well here, or the lease was taken.
    well: Duration,
    /// When it last saw: etcd, a holder, anybody serve.
    heard: Duration,
    held: Duration,
    served: Duration,
    rests_until: Duration,
    rest: Duration,
    /// It took the lease in maintenance, as nobody else did.
    last_resort: bool,
    activity: Activity,
}

impl Keeper {
    /// `term`: of the keeper before it, in this boot.
    pub fn new(host: &str, stop: Duration, term: Option<Term>, now: Duration) -> Self {
        Self {
            host: host.to_owned(),
            stop,
            term: term.map(|term| (term, Phase::Fencing)),
            well: now,
            heard: now,
            held: now,
            served: now,
            rests_until: Duration::ZERO,
            rest: REST,
            last_resort: false,
            activity: Activity::Standby { holder: None, serves: false },
        }
    }

    pub fn term(&self) -> Option<Term> {
        self.term.map(|(term, _)| term)
    }

    /// Until when this host may have a server, and its address.
    pub fn may_run(&self) -> Option<Duration> {
        self.term.filter(|(_, phase)| *phase != Phase::Fencing).map(|(term, _)| term.until)
    }

    pub fn activity(&self) -> &Activity {
        &self.activity
    }

    /// `asked`: before the lease was.
    pub fn claimed(&mut self, lease: u64, revision: u64, asked: Duration) {
        self.term = Some((Term { lease, revision, until: asked + HOLD }, Phase::Fencing));
        self.well = asked;
    }

    /// etcd has prolonged the lease, and answered a read after that: a leader that was cut off does the first for a while.
    pub fn renewed(&mut self, asked: Duration) {
        if let Some((term, _)) = &mut self.term {
            term.until = asked + HOLD;
        }
    }

    pub fn step(&mut self, facts: KeeperFacts<'_>) -> Option<Order> {
        let KeeperFacts { now, records, .. } = facts;
        if let Some(records) = records {
            self.heard = now;
            self.held = if records.holder.is_some() { now } else { self.held };
            self.served = if records.serves { now } else { self.served };
        }
        self.last_resort &= facts.maintenance;
        let kept = |term: &Term| {
            let same = |records: &Records| records.holder.as_ref().is_some_and(|h| h.revision == term.revision);
            now < term.until && records.is_none_or(same)
        };
        self.term = self.term.filter(|(term, _)| kept(term));
        let order = match self.term {
            Some((term, phase)) => {
                let (phase, order) = self.holding(phase, facts);
                self.term = phase.map(|phase| (term, phase));
                order
            }
            None => self.standing_by(facts),
        };
        self.activity = self.judge(facts);
        order
    }

    /// The next phase; `None` where the lease is given up.
    fn holding(&mut self, phase: Phase, facts: KeeperFacts<'_>) -> (Option<Phase>, Option<Order>) {
        let KeeperFacts { now, server, .. } = facts;
        if facts.storage && (phase != Phase::Serving || server == Server::Works) {
            self.well = now;
        }
        let failed = now.saturating_sub(self.well) >= UNWELL;
        let leaves = facts.ending.is_some() || facts.isolated || (facts.maintenance && !self.last_resort);
        let fenced = facts.records.is_some_and(|records| records.awaited(facts.sets).is_empty());
        match (phase, server) {
            (Phase::Stopping { .. }, Server::Gone) if facts.ending == Some(Ending::Restart) => {
                (Some(phase), Some(Order::End))
            }
            (Phase::Stopping { failed, .. }, Server::Gone) => self.give_up(now, failed),
            (Phase::Stopping { since, .. }, _) => (Some(phase), (now >= since + self.stop).then_some(Order::Kill)),
            (Phase::Fencing, Server::Starts | Server::Unwell | Server::Works) => (Some(phase), Some(Order::Kill)),
            _ if failed || leaves => (Some(Phase::Stopping { since: now, failed }), Some(Order::Stop)),
            (Phase::Fencing, _) if fenced && facts.storage => (Some(Phase::Starting), Some(Order::Start)),
            (Phase::Fencing, _) | (Phase::Starting, Server::Starts) => (Some(phase), None),
            (_, Server::Gone) => self.give_up(now, true),
            (Phase::Starting | Phase::Serving, _) => {
                let untold = facts.records.is_some_and(|records| !records.serves);
                (Some(Phase::Serving), untold.then_some(Order::Tell))
            }
        }
    }

    fn give_up(&mut self, now: Duration, failed: bool) -> (Option<Phase>, Option<Order>) {
        if failed {
            // One failure after a good while is a first one again.
            let rest = if now >= self.rests_until + LONGEST_REST * 5 { REST } else { self.rest };
            (self.rests_until, self.rest) = (now + rest, (rest * 2).min(LONGEST_REST));
        }
        (None, Some(Order::Release))
    }

    fn standing_by(&mut self, facts: KeeperFacts<'_>) -> Option<Order> {
        if facts.server != Server::Gone {
            return Some(Order::Kill);
        }
        let named = |records: &Records| records.runs.contains_key(&self.host) || records.is_held_by(&self.host);
        if facts.records.is_some_and(named) {
            return Some(Order::Release);
        }
        if facts.ending.is_some() {
            return (facts.records.is_some() || facts.now >= self.heard + SILENT).then_some(Order::End);
        }
        let free = facts.records.is_some_and(|records| records.holder.is_none());
        let turn = facts.now >= self.rests_until && (!facts.maintenance || facts.now >= self.held + LAST_RESORT);
        (free && turn && facts.storage && !facts.isolated).then(|| {
            self.last_resort = facts.maintenance;
            Order::Claim
        })
    }

    fn judge(&self, KeeperFacts { now, records, sets, .. }: KeeperFacts<'_>) -> Activity {
        match (self.term.map(|(_, phase)| phase), records) {
            (Some(Phase::Serving), _) => Activity::Serves,
            (Some(Phase::Fencing), Some(records)) if !records.awaited(sets).is_empty() => {
                Activity::Fencing(records.awaited(sets))
            }
            (Some(_), _) => Activity::Changes,
            (None, _) if now < self.rests_until => Activity::Rests,
            (None, None) if now >= self.heard + SILENT => Activity::NoEtcd,
            (None, _) if now >= self.served + NOWHERE => Activity::Nowhere,
            (None, records) => {
                let holder = records.and_then(|records| records.holder.as_ref()).map(|holder| holder.host.clone());
                let holder = holder.filter(|holder| *holder != self.host);
                Activity::Standby { serves: holder.is_some() && records.is_some_and(|records| records.serves), holder }
            }
        }
    }
}
