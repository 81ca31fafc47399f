//! The board: what the background threads last saw, for the server to answer from.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{PoisonError, RwLock};
use std::time::Duration;

use components::agent_config::Metric;
use serde::Serialize;
use wire::maintenance::Maintenance;
use wire::reach::ReachReport;
use wire::{Note, ProbeReport};

use crate::choice::{Judged, Opinion, isolation_note};
use crate::clock;
use crate::election::Grant;
use crate::grants::Told;
use crate::history::WriteReports;
use crate::links::Links;
use crate::network::Network;

/// The name of the database's verdict.
pub const DATABASE: &str = "database";
/// The "no" of a writer whose beat is not acknowledged yet.
pub const UNCONFIRMED: &str = "agent-unconfirmed";

/// An answer older than this is a "no": whoever should have renewed it hangs.
const STALE: Duration = Duration::from_secs(2);

/// What this host reached longer ago than this is not told any more.
const TOLD: Duration = Duration::from_secs(3);

/// For the first verdict after the agent's start: HAProxy gives up after two checks of a second each.
const FIRST: Duration = Duration::from_secs(2);

/// What a background thread found out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Answer {
    pub ok: bool,
    /// Why not, or what is noteworthy.
    pub note: Option<Note>,
    /// When a "yes" ends, whatever is seen later, as [`clock::now`] tells it; `None` when only its age ends it.
    pub until: Option<Duration>,
    pub reports: Vec<ProbeReport>,
    /// Numbers for the metrics, by the metric's name.
    pub gauges: BTreeMap<&'static str, u64>,
}

/// A verdict as it is answered over HTTP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Verdict {
    pub verdict: String,
    pub ok: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<Note>,
    /// How old the look is, in milliseconds.
    pub age_ms: u64,
    /// A "no" after which nobody was told "yes".
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub still: bool,
}

impl Verdict {
    pub(crate) fn no(name: &str, note: Note) -> Self {
        Self { verdict: name.to_owned(), ok: false, note: Some(note), age_ms: 0, still: false }
    }
}

/// How a replica follows the present primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Following {
    pub lag: Duration,
    /// When that was seen.
    pub at: Duration,
}

struct Entry {
    answer: Answer,
    at: Duration,
}

/// Reasons not to hand the writer role to this host's Galera member, although it is synced.
#[derive(Clone, Copy, Debug, Default)]
pub struct GaleraState {
    /// Its rows may differ from the majority's.
    pub doubtful: bool,
    pub read_only: bool,
}

/// All answers of this host.
pub struct Board {
    started: Duration,
    host: String,
    cluster: String,
    metrics: Vec<Metric>,
    /// Verdicts that are looked for beside the database's.
    asked: Vec<String>,
    entries: RwLock<BTreeMap<&'static str, Entry>>,
    following: RwLock<Option<Following>>,
    granted: RwLock<Option<Grant>>,
    told: RwLock<Option<(ReachReport, Duration)>>,
    judged: RwLock<BTreeMap<String, Judged>>,
    maintained: RwLock<Maintenance>,
    /// Verdicts that were last answered with "yes".
    affirmed: RwLock<BTreeSet<String>>,
    galera: RwLock<GaleraState>,
    pub(crate) links: Links,
    pub(crate) writes: WriteReports,
    pub(crate) network: Network,
}

impl Board {
    /// An empty board: every verdict is unknown until its thread has looked once.
    pub fn new(host: &str) -> Self {
        Self {
            started: clock::now(),
            host: host.to_owned(),
            cluster: String::new(),
            metrics: vec![],
            asked: vec![],
            entries: RwLock::default(),
            following: RwLock::default(),
            granted: RwLock::default(),
            told: RwLock::default(),
            judged: RwLock::default(),
            maintained: RwLock::default(),
            affirmed: RwLock::default(),
            galera: RwLock::default(),
            links: Links::default(),
            writes: WriteReports::default(),
            network: Network::default(),
        }
    }

    /// The same in a cluster of that name.
    #[must_use]
    pub fn of_cluster(self, cluster: &str) -> Self {
        Self { cluster: cluster.to_owned(), ..self }
    }

    /// The same with numbers that components have among their readings.
    #[must_use]
    pub fn showing(self, metrics: &[Metric]) -> Self {
        Self { metrics: metrics.to_vec(), ..self }
    }

    /// The same with verdicts of these names, which are seen soon.
    #[must_use]
    pub fn asked(self, names: impl Iterator<Item = String>) -> Self {
        Self { asked: names.collect(), ..self }
    }

    /// Whether there will be such a verdict, once somebody has looked.
    pub fn will_answer(&self, verdict: &str) -> bool {
        verdict == DATABASE || self.asked.iter().any(|name| name == verdict)
    }

    pub fn metrics(&self) -> &[Metric] {
        &self.metrics
    }

    /// The cluster's name; empty where the agent was not told.
    pub fn cluster(&self) -> &str {
        &self.cluster
    }

    /// This host's name.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Puts up what was seen now; a change is logged.
    pub fn publish(&self, name: &'static str, answer: Answer) {
        self.publish_at(name, answer, clock::now());
    }

    pub(crate) fn publish_at(&self, name: &'static str, answer: Answer, at: Duration) {
        let mut entries = self.entries.write().unwrap_or_else(PoisonError::into_inner);
        let before = entries.get(name).map(|e| (e.answer.ok, code(&e.answer)));
        if before.as_ref().is_none_or(|(ok, code_before)| (*ok, code_before) != (answer.ok, &code(&answer))) {
            let why = answer.note.as_ref().map(ToString::to_string).unwrap_or_default();
            tracing::info!(verdict = name, ok = answer.ok, why, "health status changed");
        }
        entries.insert(name, Entry { answer, at });
    }

    /// The verdict; `None` when there is none of this name.
    pub fn verdict(&self, name: &str) -> Option<Verdict> {
        self.verdict_at(name, clock::now())
    }

    pub(crate) fn verdict_at(&self, name: &str, now: Duration) -> Option<Verdict> {
        let entries = self.entries.read().unwrap_or_else(PoisonError::into_inner);
        entries.get(name).map(|entry| entry.verdict(name, now))
    }

    /// Whether the agent has just started, and has not looked yet or waits for its first beat as the writer.
    pub fn still_finds_out(&self, name: &str) -> bool {
        let unconfirmed = |verdict: Verdict| verdict.note.is_some_and(|note| note.code == UNCONFIRMED);
        clock::now() < self.started + FIRST && self.verdict(name).is_none_or(unconfirmed)
    }

    /// What somebody is told who asks for a verdict or a choice; `None` when there is none of this name.
    pub fn answer(&self, name: &str) -> Option<Verdict> {
        if let Some(choice) = name.strip_prefix(wire::reach::INCUMBENT) {
            let ok = self.is_incumbent(choice);
            return Some(Verdict { verdict: name.to_owned(), ok, note: None, age_ms: 0, still: false });
        }
        let starting = || self.will_answer(name).then(|| Verdict::no(name, Note::new("agent-starting")));
        let mut verdict = self.chosen(name).or_else(|| self.verdict(name)).or_else(starting)?;
        let mut affirmed = self.affirmed.write().unwrap_or_else(PoisonError::into_inner);
        let before = if verdict.ok { !affirmed.insert(name.to_owned()) } else { affirmed.remove(name) };
        verdict.still = !verdict.ok && !before;
        Some(verdict)
    }

    /// Puts up how this host follows the primary of a replicated database, if it does.
    pub fn follow(&self, following: Option<Following>) {
        *self.following.write().unwrap_or_else(PoisonError::into_inner) = following;
    }

    /// How far this host is behind the present primary; `None` when it does not follow it, or that is not known any more.
    pub fn lag(&self) -> Option<Duration> {
        let following = *self.following.read().unwrap_or_else(PoisonError::into_inner);
        let following = following.filter(|f| clock::now().saturating_sub(f.at) <= STALE)?;
        Some(following.lag)
    }

    /// Puts up what this host grants the one that writes.
    pub fn grant(&self, grant: Option<Grant>) {
        *self.granted.write().unwrap_or_else(PoisonError::into_inner) = grant;
    }

    /// What is left of it.
    pub fn granted(&self) -> Option<Told> {
        let granted = self.granted.read().unwrap_or_else(PoisonError::into_inner);
        granted.as_ref().map(|grant| Told::of(grant, clock::now()))
    }

    /// Puts up what this host reaches of the others.
    pub fn tell(&self, told: ReachReport) {
        *self.told.write().unwrap_or_else(PoisonError::into_inner) = Some((told, clock::now()));
    }

    /// What this host reaches, for other agents; nothing that is old.
    pub fn told(&self) -> Option<ReachReport> {
        let told = self.told.read().unwrap_or_else(PoisonError::into_inner);
        told.as_ref().filter(|(_, at)| clock::now().saturating_sub(*at) <= TOLD).map(|(told, _)| told.clone())
    }

    /// Adopts a list of the hosts in maintenance if it is newer. It is stored and passed on, so its source must be trusted.
    pub fn maintain(&self, list: Maintenance) {
        let mut known = self.maintained.write().unwrap_or_else(PoisonError::into_inner);
        if list.changed_ms > known.changed_ms {
            *known = list;
        }
    }

    pub fn maintained(&self) -> Maintenance {
        self.maintained.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn set_galera(&self, state: GaleraState) {
        *self.galera.write().unwrap_or_else(PoisonError::into_inner) = state;
    }

    pub fn galera(&self) -> GaleraState {
        *self.galera.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// The hosts with packet loss, an MTU black hole or a flapping link, possibly including this one. Always a minority.
    pub fn impaired_hosts(&self) -> BTreeSet<String> {
        self.network.report().impaired.into_keys().collect()
    }

    /// Whether this host should keep a virtual IP that another host claims too. Not if it is the one that was cut off.
    fn is_incumbent(&self, choice: &str) -> bool {
        let judged = self.judged.read().unwrap_or_else(PoisonError::into_inner);
        judged.get(choice).is_some_and(|judged| judged.incumbent) && self.network.is_with_majority()
    }

    /// Puts up for which choices this host stands.
    pub fn judge(&self, judged: BTreeMap<String, Judged>) {
        *self.judged.write().unwrap_or_else(PoisonError::into_inner) = judged;
    }

    /// Why this host leaves a choice to another one, and to which, if it does.
    pub fn yields(&self, choice: &str) -> Option<Note> {
        let judged = self.judged.read().unwrap_or_else(PoisonError::into_inner);
        let judged = judged.get(choice)?;
        match &judged.opinion {
            Opinion::Yields(host) => {
                Some(wire::reach::yields(choice, host, judged.maintenance, judged.handicap.as_ref()))
            }
            Opinion::Isolated => Some(isolation_note(choice)),
            Opinion::Unknown | Opinion::Stands => {
                judged.successor.as_ref().map(|host| Note::new("galera-writer-hands-over").with("host", host))
            }
        }
    }

    /// Whether this host may be the one that a choice falls on: what would answer works, and others reach it, as far as
    /// anybody knows. `None` when there is no such choice here.
    pub fn chosen(&self, choice: &str) -> Option<Verdict> {
        let judged = self.judged.read().unwrap_or_else(PoisonError::into_inner).get(choice)?.clone();
        let named = |verdict: Verdict| Verdict { verdict: choice.to_owned(), ..verdict };
        let no = |note| Verdict::no(choice, note);
        if let Some(generation) = judged.outdated {
            return Some(no(wire::reach::outdated(choice, generation)));
        }
        if let Some(failure) = judged.address.and_then(|address| self.links.failure_for(address)) {
            return Some(no(failure));
        }
        let Some(verdict) = self.verdict(&judged.verdict).map(named) else {
            let later = self.will_answer(&judged.verdict);
            let never = || Note::new("agent-not-here").with("verdict", &judged.verdict);
            return Some(no(if later { Note::new("agent-starting") } else { never() }));
        };
        Some(match judged.opinion {
            _ if !verdict.ok => verdict,
            Opinion::Yields(host) => {
                no(wire::reach::yields(choice, &host, judged.maintenance, judged.handicap.as_ref()))
            }
            Opinion::Isolated => no(isolation_note(choice)),
            Opinion::Unknown if !judged.address.is_some_and(host_system::probes::holds) => {
                no(Note::new("agent-starting"))
            }
            Opinion::Unknown | Opinion::Stands => verdict,
        })
    }

    /// What was last seen under a name, if that is no older than `age`.
    pub fn reports(&self, name: &str, age: Duration) -> Vec<ProbeReport> {
        let entries = self.entries.read().unwrap_or_else(PoisonError::into_inner);
        let recent = entries.get(name).filter(|e| clock::now().saturating_sub(e.at) <= age);
        recent.map(|e| e.answer.reports.clone()).unwrap_or_default()
    }

    /// Every answer with its verdict now, by name.
    pub fn all(&self) -> Vec<(&'static str, Verdict, Answer)> {
        let now = clock::now();
        let entries = self.entries.read().unwrap_or_else(PoisonError::into_inner);
        entries.iter().map(|(name, entry)| (*name, entry.verdict(name, now), entry.answer.clone())).collect()
    }
}

impl Entry {
    fn verdict(&self, name: &str, now: Duration) -> Verdict {
        let age = now.saturating_sub(self.at);
        let age_ms = u64::try_from(age.as_millis()).unwrap_or(u64::MAX);
        let over = self.answer.ok && self.answer.until.is_some_and(|until| now >= until);
        let (ok, note) = if age > STALE || over {
            (false, Some(Note::new("agent-stale").with("age", age_ms)))
        } else {
            (self.answer.ok, self.answer.note.clone())
        };
        Verdict { verdict: name.to_owned(), ok, note, age_ms, still: false }
    }
}

fn code(answer: &Answer) -> Option<String> {
    // Errors in words may differ from look to look; who writes is worth a line.
    answer.note.as_ref().map(|n| format!("{} {}", n.code, n.args.get("host").map_or("", String::as_str)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_answer_is_a_no() {
        let board = Board::new("node1");
        board.publish_at("gateway", Answer { ok: true, ..Answer::default() }, Duration::from_secs(10));
        let at = |ms| board.verdict_at("gateway", Duration::from_millis(ms)).unwrap();
        assert!(at(10_000).ok);
        assert!(at(12_000).ok);
        let old = at(12_001);
        assert!(!old.ok);
        assert_eq!(old.note.unwrap().code, "agent-stale");
        assert_eq!(board.verdict("database"), None);
    }

    #[test]
    fn only_a_no_after_a_yes_is_news() {
        let board = Board::new("node1").asked(["gateway".to_owned()].into_iter());
        let still = || board.answer("gateway").unwrap().still;
        assert!(still(), "before the first look");
        board.publish("gateway", Answer { ok: true, ..Answer::default() });
        assert!(!still());
        board.publish("gateway", Answer::default());
        assert!(!still());
        assert!(still());
        assert_eq!(board.answer("nothing"), None);
    }

    #[test]
    fn a_host_stands_for_a_choice_while_it_works_and_is_reached() {
        let board = Board::new("node1").asked(["gateway".to_owned()].into_iter());
        assert_eq!(board.chosen("vip-platform"), None);
        let chosen = |opinion, address: &str| {
            let judged = Judged {
                verdict: "gateway".into(),
                address: address.parse().ok(),
                opinion,
                outdated: None,
                maintenance: false,
                handicap: None,
                incumbent: false,
                successor: None,
            };
            board.judge([("vip-platform".to_owned(), judged)].into());
            let verdict = board.chosen("vip-platform").unwrap();
            (verdict.ok, verdict.note.map(|n| n.code).unwrap_or_default())
        };
        let starting = || (false, "agent-starting".to_owned());
        assert_eq!(chosen(Opinion::Stands, ""), starting());
        board.publish("gateway", Answer { ok: true, ..Answer::default() });
        assert_eq!(chosen(Opinion::Stands, ""), (true, String::new()));
        assert_eq!(chosen(Opinion::Yields("node2".into()), ""), (false, "reach-yields".to_owned()));
        assert_eq!(board.yields("vip-platform").unwrap().args["host"], "node2");
        assert_eq!(chosen(Opinion::Isolated, "192.0.2.1"), (false, "reach-isolated".to_owned()));
        // Not known yet: who holds the address keeps it.
        assert_eq!(chosen(Opinion::Unknown, "192.0.2.1"), starting());
        assert_eq!(chosen(Opinion::Unknown, "127.0.0.1"), (true, String::new()));
        let (verdict, address) = ("gateway".to_owned(), "127.0.0.1".parse().ok());
        let judged = Judged {
            verdict,
            address,
            opinion: Opinion::Stands,
            outdated: Some(4),
            maintenance: false,
            handicap: None,
            incumbent: false,
            successor: None,
        };
        board.judge([("vip-platform".to_owned(), judged)].into());
        let verdict = board.chosen("vip-platform").unwrap();
        assert!(!verdict.ok && verdict.note.unwrap().code == "reach-outdated", "even if it holds the address");
        board.publish("gateway", Answer { note: Some(Note::new("http-silent")), ..Answer::default() });
        assert_eq!(chosen(Opinion::Stands, ""), (false, "http-silent".to_owned()));
    }

    #[test]
    fn a_yes_ends_with_its_lease() {
        let board = Board::new("node1");
        let until = Some(Duration::from_millis(10_700));
        board.publish_at("database", Answer { ok: true, until, ..Answer::default() }, Duration::from_secs(10));
        let at = |ms| board.verdict_at("database", Duration::from_millis(ms)).unwrap().ok;
        assert!(at(10_699));
        assert!(!at(10_700));
    }
}
