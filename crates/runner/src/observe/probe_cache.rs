//! Caches the results of database endpoint probes for callers that poll.
//!
//! These probes connect without logging in, and the server and its proxy log each such connection. Repeated every few
//! seconds, they would bury all other log lines. They are skipped for a while if they passed and nothing else changes.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use model::{Cluster, HostName};
use planner::health::held_roles;
use wire::{ProbeKind, ProbeReport};

use crate::connection::fleet::Replies;

const CACHE_TTL: Duration = Duration::from_secs(30);

type ProbeReplies = Replies<Vec<ProbeReport>>;

/// The latest complete round of probes.
pub struct CachedRound {
    probed_at: Instant,
    /// The names of the SQL greeting probes.
    skippable_probes: BTreeSet<String>,
    answers: ProbeReplies,
    local_reports: Vec<ProbeReport>,
}

impl CachedRound {
    pub(crate) fn new(cluster: &Cluster, answers: ProbeReplies, here: Vec<ProbeReport>) -> Self {
        let probes = components::published(cluster).into_iter().map(|port| port.probe);
        let greetings = probes.filter(|probe| matches!(probe.kind, ProbeKind::SqlGreeting { .. }));
        Self {
            probed_at: Instant::now(),
            skippable_probes: greetings.map(|probe| probe.name).collect(),
            answers,
            local_reports: here,
        }
    }

    pub(crate) fn skips(&self, probe: &str) -> bool {
        self.skippable_probes.contains(probe)
    }

    pub(crate) fn is_reusable(&self) -> bool {
        let mut reports = self.answers.values().flatten().flatten();
        let passed = reports.all(|report| report.ok || !self.skips(&report.name));
        passed && !self.skippable_probes.is_empty() && self.probed_at.elapsed() < CACHE_TTL
    }

    /// Adds the cached reports to `answers`, and returns those from this machine too. `None` if any other result
    /// changed.
    pub(crate) fn merge_cached(&self, mut answers: ProbeReplies) -> Option<(ProbeReplies, Vec<ProbeReport>)> {
        if self.outcomes(&answers) != self.outcomes(&self.answers) {
            return None;
        }
        for (now, before) in answers.values_mut().flatten().zip(self.answers.values().flatten()) {
            now.extend(before.iter().filter(|report| self.skips(&report.name)).cloned());
        }
        Some((answers, self.local_reports.clone()))
    }

    /// The results of the uncached probes, and the active roles, of each host that has answered.
    fn outcomes<'a>(&self, answers: &'a ProbeReplies) -> Vec<(&'a HostName, Vec<bool>, BTreeSet<String>)> {
        let outcome = |(host, answer): (&'a HostName, &'a Result<Vec<ProbeReport>, _>)| {
            let reports = answer.as_ref().ok()?;
            let others = reports.iter().filter(|report| !self.skips(&report.name));
            Some((host, others.map(|report| report.ok).collect(), held_roles(reports)))
        };
        answers.iter().filter_map(outcome).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GREETING: &str = "reach-database-3306";

    fn answers(hosts: &[&str], results: &[(&str, bool)]) -> ProbeReplies {
        let report = |&(name, ok): &(&str, bool)| {
            let (component, name) = (String::new(), name.to_owned());
            ProbeReport { component, name, ok, note: None, readings: Default::default(), took_ms: 0 }
        };
        hosts.iter().map(|host| ((*host).into(), Ok(results.iter().map(report).collect()))).collect()
    }

    #[test]
    fn sql_greeting_results_are_cached_only_if_they_passed_and_nothing_changed() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let round = |ok| CachedRound::new(&cluster, answers(&["a", "b"], &[("member", true), (GREETING, ok)]), vec![]);
        assert!(round(true).is_reusable() && !round(false).is_reusable());
        assert!(!CachedRound { probed_at: Instant::now() - CACHE_TTL, ..round(true) }.is_reusable());

        let (unchanged, _) = round(true).merge_cached(answers(&["a", "b"], &[("member", true)])).unwrap();
        assert_eq!(unchanged, round(true).answers);
        assert!(round(true).merge_cached(answers(&["a", "b"], &[("member", false)])).is_none());
        assert!(round(true).merge_cached(answers(&["a"], &[("member", true)])).is_none());
    }
}
