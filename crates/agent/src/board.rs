//! The board: the shared cache of the background threads' latest results, from which the HTTP server replies.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{PoisonError, RwLock};
use std::time::Duration;

use components::agent_config::Metric;
use serde::Serialize;
use wire::maintenance::Maintenance;
use wire::reachability::ReachReport;
use wire::{Note, ProbeReport};

use crate::candidacy::{Candidacy, ElectionGroupState, isolation_note};
use crate::clock;
use crate::election::Grant;
use crate::grants::GrantReply;
use crate::history::write_reports::WriteReports;
use crate::links::state::Links;
use crate::network::state::Network;

pub const DATABASE: &str = "database";
/// The note code of a writer whose heartbeat is not acknowledged yet.
pub const UNCONFIRMED_CODE: &str = "agent-unconfirmed";

/// A result older than this fails the health check, because the thread that should refresh it is hung.
const MAX_RESULT_AGE: Duration = Duration::from_secs(2);

const MAX_REACH_REPORT_AGE: Duration = Duration::from_secs(3);

/// An older list of connections does not prove that a former writer has none. Less than `election::BALANCER_DELAY`.
const MAX_DRAIN_STATE_AGE: Duration = Duration::from_secs(1);

/// How long a check may wait for the first verdict after a start. HAProxy gives up after two checks of a second each.
const FIRST_VERDICT_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Clone, Debug, Default, PartialEq)]
pub struct ProbeRound {
    pub ok: bool,
    /// The cause of a failure, or a warning.
    pub note: Option<Note>,
    /// When a passing result expires, on the clock of [`clock::now`]; `None` if it only expires by becoming stale.
    pub expires_at: Option<Duration>,
    pub reports: Vec<ProbeReport>,
    /// Gauge values by metric name.
    pub gauges: BTreeMap<&'static str, u64>,
}

/// The HTTP response to a health check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Verdict {
    pub verdict: String,
    pub ok: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<Note>,
    /// The age of the probe result, in milliseconds.
    pub age_ms: u64,
    /// The check is still failing: the previous response, if any, failed too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub still: bool,
}

impl Verdict {
    pub(crate) fn failed(name: &str, note: Note) -> Self {
        Self { verdict: name.to_owned(), ok: false, note: Some(note), age_ms: 0, still: false }
    }
}

/// A measurement of a replica's lag behind the current primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LagSample {
    pub lag: Duration,
    /// When the lag was measured.
    pub at: Duration,
}

struct Entry {
    round: ProbeRound,
    published_at: Duration,
}

/// Reasons not to hand the writer role to this host's Galera member, although it is synced.
#[derive(Clone, Copy, Debug, Default)]
pub struct GaleraState {
    /// Its rows may differ from the majority's.
    pub has_suspect_data: bool,
    pub read_only: bool,
}

/// The state of a Galera member that is drained for a planned stop.
#[derive(Clone, Copy, Debug)]
pub struct DrainState {
    pub has_clients: bool,
    /// When the connections were listed.
    pub at: Duration,
}

/// The latest results of all probes on this host.
pub struct Board {
    started: Duration,
    host: String,
    cluster: String,
    pub(crate) build_id: &'static str,
    metrics: Vec<Metric>,
    /// The names of the configured verdicts, other than the database's.
    verdict_names: Vec<String>,
    entries: RwLock<BTreeMap<&'static str, Entry>>,
    lag_sample: RwLock<Option<LagSample>>,
    grant: RwLock<Option<Grant>>,
    reach_report: RwLock<Option<(ReachReport, Duration)>>,
    elections: RwLock<BTreeMap<String, ElectionGroupState>>,
    maintenance: RwLock<Maintenance>,
    /// The verdicts whose last response passed.
    last_passed: RwLock<BTreeSet<String>>,
    galera: RwLock<GaleraState>,
    drain: RwLock<Option<DrainState>>,
    pub(crate) links: Links,
    pub(crate) writes: WriteReports,
    pub(crate) network: Network,
}

impl Board {
    /// An empty board. Each verdict is unknown until its thread has completed a probe round.
    pub fn new(host: &str) -> Self {
        Self {
            started: clock::now(),
            host: host.to_owned(),
            cluster: String::new(),
            build_id: "",
            metrics: vec![],
            verdict_names: vec![],
            entries: RwLock::default(),
            lag_sample: RwLock::default(),
            grant: RwLock::default(),
            reach_report: RwLock::default(),
            elections: RwLock::default(),
            maintenance: RwLock::default(),
            last_passed: RwLock::default(),
            galera: RwLock::default(),
            drain: RwLock::default(),
            links: Links::default(),
            writes: WriteReports::default(),
            network: Network::default(),
        }
    }

    #[must_use]
    pub fn with_cluster(self, cluster: &str) -> Self {
        Self { cluster: cluster.to_owned(), ..self }
    }

    #[must_use]
    pub fn with_build_id(self, build_id: &'static str) -> Self {
        Self { build_id, ..self }
    }

    /// Sets the metrics that components derive from their probes' readings.
    #[must_use]
    pub fn with_metrics(self, metrics: &[Metric]) -> Self {
        Self { metrics: metrics.to_vec(), ..self }
    }

    /// Sets the names of the verdicts that probe threads will publish.
    #[must_use]
    pub fn with_verdicts(self, names: impl Iterator<Item = String>) -> Self {
        Self { verdict_names: names.collect(), ..self }
    }

    /// Whether this verdict is configured, even if it has no result yet.
    pub fn is_configured(&self, verdict: &str) -> bool {
        verdict == DATABASE || self.verdict_names.iter().any(|name| name == verdict)
    }

    pub fn metrics(&self) -> &[Metric] {
        &self.metrics
    }

    /// The cluster's name; empty if it is not configured.
    pub fn cluster(&self) -> &str {
        &self.cluster
    }

    pub fn host(&self) -> &str {
        &self.host
    }

    /// Publishes a result with the current time, and logs a change of status.
    pub fn publish(&self, name: &'static str, answer: ProbeRound) {
        self.publish_at(name, answer, clock::now());
    }

    pub(crate) fn publish_at(&self, name: &'static str, answer: ProbeRound, at: Duration) {
        let mut entries = self.entries.write().unwrap_or_else(PoisonError::into_inner);
        let before = entries.get(name).map(|e| (e.round.ok, change_key(&e.round)));
        if before.as_ref().is_none_or(|(ok, code_before)| (*ok, code_before) != (answer.ok, &change_key(&answer))) {
            let why = answer.note.as_ref().map(ToString::to_string).unwrap_or_default();
            tracing::info!(verdict = name, ok = answer.ok, why, "health status changed");
        }
        entries.insert(name, Entry { round: answer, published_at: at });
    }

    /// `None` if no result has been published under this name.
    pub fn verdict(&self, name: &str) -> Option<Verdict> {
        self.verdict_at(name, clock::now())
    }

    pub(crate) fn verdict_at(&self, name: &str, now: Duration) -> Option<Verdict> {
        let entries = self.entries.read().unwrap_or_else(PoisonError::into_inner);
        entries.get(name).map(|entry| entry.verdict(name, now))
    }

    /// Whether the agent has just started, and has no result yet or awaits its first heartbeat as the writer.
    pub fn awaits_first_verdict(&self, name: &str) -> bool {
        let unconfirmed = |verdict: Verdict| verdict.note.is_some_and(|note| note.code == UNCONFIRMED_CODE);
        clock::now() < self.started + FIRST_VERDICT_TIMEOUT && self.verdict(name).is_none_or(unconfirmed)
    }

    /// The response to a health check of a verdict or an election; `None` if the name is unknown.
    pub fn health_check(&self, name: &str) -> Option<Verdict> {
        if let Some(election) = name.strip_prefix(wire::reachability::INCUMBENT_PREFIX) {
            let ok = self.is_incumbent(election);
            return Some(Verdict { verdict: name.to_owned(), ok, note: None, age_ms: 0, still: false });
        }
        let starting = || self.is_configured(name).then(|| Verdict::failed(name, Note::new("agent-starting")));
        let mut verdict = self.election_verdict(name).or_else(|| self.verdict(name)).or_else(starting)?;
        let mut last_passed = self.last_passed.write().unwrap_or_else(PoisonError::into_inner);
        let passed_before = if verdict.ok { !last_passed.insert(name.to_owned()) } else { last_passed.remove(name) };
        verdict.still = !verdict.ok && !passed_before;
        Some(verdict)
    }

    /// Publishes this host's replication lag; `None` if it does not follow the primary.
    pub fn set_lag(&self, following: Option<LagSample>) {
        *self.lag_sample.write().unwrap_or_else(PoisonError::into_inner) = following;
    }

    /// This host's lag behind the current primary; `None` if it does not follow the primary, or the measurement is
    /// stale.
    pub fn lag(&self) -> Option<Duration> {
        let following = *self.lag_sample.read().unwrap_or_else(PoisonError::into_inner);
        let following = following.filter(|f| clock::now().saturating_sub(f.at) <= MAX_RESULT_AGE)?;
        Some(following.lag)
    }

    /// Publishes this host's grant: its promise not to replace the writer for some time.
    pub fn set_grant(&self, grant: Option<Grant>) {
        *self.grant.write().unwrap_or_else(PoisonError::into_inner) = grant;
    }

    /// The remaining time of this host's grant.
    pub fn grant_reply(&self) -> Option<GrantReply> {
        let grant = self.grant.read().unwrap_or_else(PoisonError::into_inner);
        grant.as_ref().map(|grant| GrantReply::new(grant, clock::now()))
    }

    pub fn set_reach_report(&self, report: ReachReport) {
        *self.reach_report.write().unwrap_or_else(PoisonError::into_inner) = Some((report, clock::now()));
    }

    /// This host's reachability report for the other agents; `None` if it is stale.
    pub fn reach_report(&self) -> Option<ReachReport> {
        let report = self.reach_report.read().unwrap_or_else(PoisonError::into_inner);
        report
            .as_ref()
            .filter(|(_, at)| clock::now().saturating_sub(*at) <= MAX_REACH_REPORT_AGE)
            .map(|(report, _)| report.clone())
    }

    /// Adopts a newer list of the hosts in maintenance. It is stored and forwarded, so its source must be trusted.
    pub fn adopt_maintenance(&self, list: Maintenance) {
        let mut current = self.maintenance.write().unwrap_or_else(PoisonError::into_inner);
        if list.changed_ms > current.changed_ms {
            *current = list;
        }
    }

    pub fn maintenance(&self) -> Maintenance {
        self.maintenance.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn set_galera(&self, state: GaleraState) {
        *self.galera.write().unwrap_or_else(PoisonError::into_inner) = state;
    }

    pub fn galera(&self) -> GaleraState {
        *self.galera.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn set_drain(&self, state: Option<DrainState>) {
        *self.drain.write().unwrap_or_else(PoisonError::into_inner) = state;
    }

    /// Whether HAProxy should hold new connections, and leave this member's sessions open. A member that is no longer
    /// the writer must have none: otherwise it fails the check, so that HAProxy closes them.
    pub fn is_draining(&self, is_writer: bool) -> bool {
        let is_unused = |it: DrainState| !it.has_clients && clock::now().saturating_sub(it.at) <= MAX_DRAIN_STATE_AGE;
        self.drain.read().unwrap_or_else(PoisonError::into_inner).is_some_and(|it| is_writer || is_unused(it))
    }

    /// The hosts with packet loss, an MTU black hole or a flapping link, which may include this host. Always a
    /// minority.
    pub fn impaired_hosts(&self) -> BTreeSet<String> {
        self.network.report().impaired.into_keys().collect()
    }

    /// Whether this host should keep a virtual IP that another host also claims. False on a partition's minority side.
    fn is_incumbent(&self, election: &str) -> bool {
        let elections = self.elections.read().unwrap_or_else(PoisonError::into_inner);
        elections.get(election).is_some_and(|state| state.incumbent) && self.network.reaches_majority()
    }

    /// Publishes the state of each election for which this host is a candidate.
    pub fn set_elections(&self, elections: BTreeMap<String, ElectionGroupState>) {
        *self.elections.write().unwrap_or_else(PoisonError::into_inner) = elections;
    }

    /// If this host yields an election, a note that says why and to which host.
    pub fn yield_note(&self, election: &str) -> Option<Note> {
        let elections = self.elections.read().unwrap_or_else(PoisonError::into_inner);
        let state = elections.get(election)?;
        match &state.candidacy {
            Candidacy::Yields(host) => {
                Some(wire::reachability::yield_note(election, host, state.maintenance, state.degradation.as_ref()))
            }
            Candidacy::Isolated => Some(isolation_note(election)),
            Candidacy::Unknown | Candidacy::Eligible => {
                state.successor.as_ref().map(|host| Note::new("galera-writer-hands-over").with("host", host))
            }
        }
    }

    /// Whether this host may be chosen: its service is healthy and, as far as is known, reachable from other hosts.
    /// `None` if this host has no such election.
    pub fn election_verdict(&self, election: &str) -> Option<Verdict> {
        let state = self.elections.read().unwrap_or_else(PoisonError::into_inner).get(election)?.clone();
        let with_election_name = |verdict: Verdict| Verdict { verdict: election.to_owned(), ..verdict };
        let failed = |note| Verdict::failed(election, note);
        if let Some(generation) = state.newer_generation {
            return Some(failed(wire::reachability::outdated_note(election, generation)));
        }
        if let Some(failure) = state.address.and_then(|address| self.links.failure_for(address)) {
            return Some(failed(failure));
        }
        let Some(verdict) = self.verdict(&state.verdict).map(with_election_name) else {
            let is_starting = self.is_configured(&state.verdict);
            let not_configured = || Note::new("agent-not-here").with("verdict", &state.verdict);
            return Some(failed(if is_starting { Note::new("agent-starting") } else { not_configured() }));
        };
        Some(match state.candidacy {
            _ if !verdict.ok => verdict,
            Candidacy::Yields(host) => {
                failed(wire::reachability::yield_note(election, &host, state.maintenance, state.degradation.as_ref()))
            }
            Candidacy::Isolated => failed(isolation_note(election)),
            Candidacy::Unknown if !state.address.is_some_and(host_system::probes::has_address) => {
                failed(Note::new("agent-starting"))
            }
            Candidacy::Unknown | Candidacy::Eligible => verdict,
        })
    }

    /// The latest probe reports under a name, if they are no older than `max_age`.
    pub fn reports(&self, name: &str, max_age: Duration) -> Vec<ProbeReport> {
        let entries = self.entries.read().unwrap_or_else(PoisonError::into_inner);
        let recent = entries.get(name).filter(|e| clock::now().saturating_sub(e.published_at) <= max_age);
        recent.map(|e| e.round.reports.clone()).unwrap_or_default()
    }

    /// Every result with its current verdict, by name.
    pub fn all_results(&self) -> Vec<(&'static str, Verdict, ProbeRound)> {
        let now = clock::now();
        let entries = self.entries.read().unwrap_or_else(PoisonError::into_inner);
        entries.iter().map(|(name, entry)| (*name, entry.verdict(name, now), entry.round.clone())).collect()
    }
}

impl Entry {
    fn verdict(&self, name: &str, now: Duration) -> Verdict {
        let age = now.saturating_sub(self.published_at);
        let age_ms = u64::try_from(age.as_millis()).unwrap_or(u64::MAX);
        let expired = self.round.ok && self.round.expires_at.is_some_and(|until| now >= until);
        let (ok, note) = if age > MAX_RESULT_AGE || expired {
            (false, Some(Note::new("agent-stale").with("age", age_ms)))
        } else {
            (self.round.ok, self.round.note.clone())
        };
        Verdict { verdict: name.to_owned(), ok, note, age_ms, still: false }
    }
}

fn change_key(answer: &ProbeRound) -> Option<String> {
    // Error texts can vary between rounds and are not compared, but a change of writer must be logged.
    answer.note.as_ref().map(|n| format!("{} {}", n.code, n.args.get("host").map_or("", String::as_str)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stale_result_fails_the_check() {
        let board = Board::new("node1");
        board.publish_at("gateway", ProbeRound { ok: true, ..ProbeRound::default() }, Duration::from_secs(10));
        let at = |ms| board.verdict_at("gateway", Duration::from_millis(ms)).unwrap();
        assert!(at(10_000).ok);
        assert!(at(12_000).ok);
        let old = at(12_001);
        assert!(!old.ok);
        assert_eq!(old.note.unwrap().code, "agent-stale");
        assert_eq!(board.verdict("database"), None);
    }

    #[test]
    fn the_still_flag_is_set_on_every_failure_except_the_first_after_a_pass() {
        let board = Board::new("node1").with_verdicts(["gateway".to_owned()].into_iter());
        let still = || board.health_check("gateway").unwrap().still;
        assert!(still(), "before the first probe round");
        board.publish("gateway", ProbeRound { ok: true, ..ProbeRound::default() });
        assert!(!still());
        board.publish("gateway", ProbeRound::default());
        assert!(!still());
        assert!(still());
        assert_eq!(board.health_check("nothing"), None);
    }

    #[test]
    fn a_host_is_eligible_while_it_is_healthy_and_reachable() {
        let board = Board::new("node1").with_verdicts(["gateway".to_owned()].into_iter());
        assert_eq!(board.election_verdict("vip-platform"), None);
        let verdict_for = |candidacy, address: &str| {
            let state = ElectionGroupState {
                verdict: "gateway".into(),
                address: address.parse().ok(),
                candidacy,
                newer_generation: None,
                maintenance: false,
                degradation: None,
                incumbent: false,
                successor: None,
            };
            board.set_elections([("vip-platform".to_owned(), state)].into());
            let verdict = board.election_verdict("vip-platform").unwrap();
            (verdict.ok, verdict.note.map(|n| n.code).unwrap_or_default())
        };
        let starting = || (false, "agent-starting".to_owned());
        assert_eq!(verdict_for(Candidacy::Eligible, ""), starting());
        board.publish("gateway", ProbeRound { ok: true, ..ProbeRound::default() });
        assert_eq!(verdict_for(Candidacy::Eligible, ""), (true, String::new()));
        assert_eq!(verdict_for(Candidacy::Yields("node2".into()), ""), (false, "reach-yields".to_owned()));
        assert_eq!(board.yield_note("vip-platform").unwrap().args["host"], "node2");
        assert_eq!(verdict_for(Candidacy::Isolated, "192.0.2.1"), (false, "reach-isolated".to_owned()));
        // While the candidacy is unknown, the holder keeps the address.
        assert_eq!(verdict_for(Candidacy::Unknown, "192.0.2.1"), starting());
        assert_eq!(verdict_for(Candidacy::Unknown, "127.0.0.1"), (true, String::new()));
        let (verdict, address) = ("gateway".to_owned(), "127.0.0.1".parse().ok());
        let state = ElectionGroupState {
            verdict,
            address,
            candidacy: Candidacy::Eligible,
            newer_generation: Some(4),
            maintenance: false,
            degradation: None,
            incumbent: false,
            successor: None,
        };
        board.set_elections([("vip-platform".to_owned(), state)].into());
        let verdict = board.election_verdict("vip-platform").unwrap();
        assert!(!verdict.ok && verdict.note.unwrap().code == "reach-outdated", "even if it holds the address");
        board.publish("gateway", ProbeRound { note: Some(Note::new("http-silent")), ..ProbeRound::default() });
        assert_eq!(verdict_for(Candidacy::Eligible, ""), (false, "http-silent".to_owned()));
    }

    #[test]
    fn a_passing_verdict_expires_with_its_lease() {
        let board = Board::new("node1");
        let until = Some(Duration::from_millis(10_700));
        board.publish_at(
            "database",
            ProbeRound { ok: true, expires_at: until, ..ProbeRound::default() },
            Duration::from_secs(10),
        );
        let at = |ms| board.verdict_at("database", Duration::from_millis(ms)).unwrap().ok;
        assert!(at(10_699));
        assert!(!at(10_700));
    }
}
