//! Whether this host leaves what it could answer for to another one, because others reach that one and not this. Pure.
//!
//! Only a comparison counts. Where nobody reaches any candidate, such as where packet filters admit clients alone, or where
//! this host hears nobody, an address would be lost for nothing: everything stays as it is. "Reached wherever this one is,
//! and elsewhere too" orders the candidates strictly, so no two can leave an address to each other. Of those that are reached
//! alike, hosts in maintenance come last. A host that starts without any report waits while the address is in service.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::time::Duration;

use wire::reach::{Candidate, Choice, ReachReport};

use crate::choice::Opinion;

/// How long the others must be of one mind before a candidate that is known changes its own.
const PATIENCE: Duration = Duration::from_secs(3);

/// What the latest round showed of this host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// Nobody else tells, or nothing listens here that could be tried.
    Nothing,
    /// No other agent reports, but another host accepts connections at the choice's address.
    ServedElsewhere,
    /// No other candidate is reached better.
    Reached,
    /// This one is, and could answer.
    Outdone(String),
}

/// Puts together what every agent tried, this one's own among them. `avoided` are the hosts to use last, such as
/// those in maintenance.
pub fn judge(choice: &Choice, me: &str, told: &[ReachReport], avoided: &BTreeSet<String>) -> Evidence {
    let Some(mine) = choice.candidates.iter().find(|c| c.host == me) else { return Evidence::Nothing };
    let reaches =
        |by: &ReachReport, of: &Candidate, door: usize| of.doors.get(door).and_then(|d| by.tried.get(d)) == Some(&true);
    let own = told.iter().find(|t| t.host == me);
    if told.len() == 1 && own.is_some_and(|own| is_served_elsewhere(choice, own)) {
        return Evidence::ServedElsewhere;
    }
    // Where nothing listens at the own address, others cannot tell a filter from that.
    let listens = |door: &usize| choice.by_ports || own.is_some_and(|own| reaches(own, mine, *door));
    // While a change is rolled out, the others may not know of a port yet.
    let tried = |door: &usize| {
        mine.doors.get(*door).is_some_and(|d| told.iter().any(|t| t.host != me && t.tried.contains_key(d)))
    };
    let open: Vec<usize> = (0..mine.doors.len()).filter(listens).filter(tried).collect();
    if open.is_empty() {
        return Evidence::Nothing;
    }
    let reached = |candidate: &Candidate| -> BTreeSet<usize> {
        let by_others = |door: &usize| told.iter().any(|t| t.host != candidate.host && reaches(t, candidate, *door));
        open.iter().copied().filter(by_others).collect()
    };
    let here = reached(mine);
    let better = |candidate: &&Candidate| {
        let fit = told.iter().any(|t| t.host == candidate.host && t.fit.contains(&choice.name));
        let there = reached(candidate);
        let preferred = avoided.contains(me) && !avoided.contains(&candidate.host);
        candidate.host != me && fit && there.is_superset(&here) && (there.len() > here.len() || preferred)
    };
    choice.candidates.iter().find(better).map_or(Evidence::Reached, |c| Evidence::Outdone(c.host.clone()))
}

fn is_served_elsewhere(choice: &Choice, own: &ReachReport) -> bool {
    !own.leads.contains(&choice.name) && own.tried.iter().any(|(door, open)| *open && Some(door.ip()) == choice.address)
}

/// The generation of a newer cluster file by which this host may not hold the choice's address, if another agent tells of
/// one. A host that was away while the address moved comes back with it, and clients would find two clusters. An address
/// that is still its own it may hold: a host that misses some other change serves better than none.
pub fn outdated(choice: &Choice, me: &str, generation: u64, told: &[ReachReport]) -> Option<u64> {
    let address = choice.address?;
    let newest = told.iter().filter(|t| t.generation > generation).max_by_key(|t| t.generation)?;
    let mine = newest.addresses.get(&address).is_some_and(|hosts| hosts.contains(me));
    (!mine).then_some(newest.generation)
}

/// Whether any other host gets through to a port of this one; `None` where nobody tells, or nothing listens.
pub fn let_in(door: SocketAddr, me: &str, told: &[ReachReport]) -> Option<bool> {
    let tried = |others: bool| told.iter().filter(move |t| (t.host != me) == others).filter_map(|t| t.tried.get(&door));
    let listens = tried(false).any(|open| *open);
    let others: Vec<_> = tried(true).collect();
    (listens && !others.is_empty()).then(|| others.into_iter().any(|open| *open))
}

/// For how long a host leaves an address to others at which nobody reached it. Only its holder can be tried there, so the
/// end of that cannot be seen; where it is so on all hosts, the address moves ever more rarely.
#[derive(Clone, Debug, Default)]
pub struct Bar {
    shut_since: Option<Duration>,
    until: Duration,
    times: u32,
}

impl Bar {
    /// Longer than a neighbour keeps sending to the former holder.
    const AFTER: Duration = Duration::from_secs(10);
    const FIRST: Duration = Duration::from_secs(120);

    /// Whether it is barred now.
    pub fn take(&mut self, shut: bool, now: Duration) -> bool {
        self.shut_since = shut.then(|| self.shut_since.unwrap_or(now));
        if now >= self.until && self.shut_since.is_some_and(|since| now.saturating_sub(since) >= Self::AFTER) {
            self.until = now + Self::FIRST * 4_u32.pow(self.times.min(5));
            self.times += 1;
        }
        now < self.until
    }
}

/// An opinion, and since when the evidence has been against it.
#[derive(Clone, Debug)]
pub struct Resolve {
    pub opinion: Opinion,
    /// And whether it speaks for standing.
    against: Option<(Duration, bool)>,
    pub bar: Bar,
    /// It holds the address, and was its only holder at some time since it took it.
    pub incumbent: bool,
    yielded_for_stalls: bool,
}

impl Resolve {
    /// At the agent's start; a candidate without others has nothing to wait for.
    pub fn new(choice: &Choice) -> Self {
        let alone = choice.candidates.len() < 2;
        Self {
            opinion: if alone { Opinion::Stands } else { Opinion::Unknown },
            against: None,
            bar: Bar::default(),
            incumbent: false,
            yielded_for_stalls: false,
        }
    }

    /// Leaves nothing to others any more, by an operator's word. What spoke against this host until now does not count either.
    pub fn stand(&mut self) {
        self.against = None;
        if matches!(self.opinion, Opinion::Yields(_)) {
            self.opinion = Opinion::Stands;
        }
    }

    /// Yields without delay, for evidence that is already confirmed.
    pub fn yield_to(&mut self, host: String) {
        (self.opinion, self.against) = (Opinion::Yields(host), None);
    }

    /// Yields while one of its units stalls and there is a `successor`, and returns whether it does. It stands again at
    /// once, because the successor may have begun to stall at the same time.
    pub fn avoid_stalls(&mut self, successor: Option<String>) -> bool {
        let yielded = std::mem::replace(&mut self.yielded_for_stalls, successor.is_some());
        match successor {
            Some(host) => self.yield_to(host),
            None if yielded => self.stand(),
            None => {}
        }
        self.yielded_for_stalls
    }

    /// A host that joins another holder does not become the incumbent, and neither does one that receives no reports.
    pub fn track_incumbency(&mut self, choice: &str, me: &str, reports: &[ReachReport]) {
        let holders: Vec<_> =
            reports.iter().filter(|it| it.leads.contains(choice)).map(|it| it.host.as_str()).collect();
        self.incumbent = holders.contains(&me) && (self.incumbent || (holders.len() == 1 && reports.len() > 1));
    }

    /// Takes in the evidence of one round.
    pub fn take(&mut self, evidence: Evidence, now: Duration) {
        let next = match (&self.opinion, evidence) {
            (Opinion::Unknown | Opinion::Isolated, Evidence::Reached) => {
                self.opinion = Opinion::Stands;
                None
            }
            (Opinion::Unknown, Evidence::ServedElsewhere) => {
                self.opinion = Opinion::Isolated;
                None
            }
            // A standby keeps standing: the last probe of a dying holder must not delay the failover.
            (_, Evidence::ServedElsewhere) => None,
            (Opinion::Yields(_), Evidence::Outdone(host)) => {
                self.opinion = Opinion::Yields(host);
                None
            }
            (Opinion::Stands, Evidence::Nothing | Evidence::Reached) => None,
            (_, Evidence::Outdone(host)) => Some(Opinion::Yields(host)),
            (_, Evidence::Nothing | Evidence::Reached) => Some(Opinion::Stands),
        };
        let Some(next) = next else {
            self.against = None;
            return;
        };
        // The time in which nobody told anything does not count for yielding: the first round after a server's start often
        // has the others' word from before it.
        let stands = next == Opinion::Stands;
        let since = self.against.filter(|(_, was)| *was == stands).map_or(now, |(since, _)| since);
        self.against = Some((since, stands));
        if now.saturating_sub(since) >= PATIENCE {
            (self.opinion, self.against) = (next, None);
        }
    }
}

#[cfg(test)]
#[path = "judge_tests.rs"]
mod tests;
