//! Caches the results of database endpoint probes for callers that poll.
//!
//! These probes connect without logging in, and the server and its proxy log each such connection. Repeated every few
//! seconds, they would bury all other log lines. They are skipped for a while if they passed and nothing else changes.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use model::{Cluster, HostName};
use planner::health::leads;
use wire::{ProbeKind, ProbeReport};

use crate::connection::fleet::Replies;

const INTERVAL: Duration = Duration::from_secs(30);

type Probed = Replies<Vec<ProbeReport>>;

/// The latest complete round of probes.
pub struct Round {
    taken: Instant,
    /// The names of the SQL greeting probes.
    greetings: BTreeSet<String>,
    answers: Probed,
    here: Vec<ProbeReport>,
}

impl Round {
    pub(crate) fn new(cluster: &Cluster, answers: Probed, here: Vec<ProbeReport>) -> Self {
        let probes = components::published(cluster).into_iter().map(|port| port.probe);
        let greetings = probes.filter(|probe| matches!(probe.kind, ProbeKind::SqlGreeting { .. }));
        Self { taken: Instant::now(), greetings: greetings.map(|probe| probe.name).collect(), answers, here }
    }

    pub(crate) fn skips(&self, probe: &str) -> bool {
        self.greetings.contains(probe)
    }

    pub(crate) fn is_reusable(&self) -> bool {
        let mut reports = self.answers.values().flatten().flatten();
        let passed = reports.all(|report| report.ok || !self.skips(&report.name));
        passed && !self.greetings.is_empty() && self.taken.elapsed() < INTERVAL
    }

    /// Adds the cached reports to `answers`, and returns those from this machine too. `None` if any other result
    /// changed.
    pub(crate) fn complete(&self, mut answers: Probed) -> Option<(Probed, Vec<ProbeReport>)> {
        if self.outcomes(&answers) != self.outcomes(&self.answers) {
            return None;
        }
        for (now, before) in answers.values_mut().flatten().zip(self.answers.values().flatten()) {
            now.extend(before.iter().filter(|report| self.skips(&report.name)).cloned());
        }
        Some((answers, self.here.clone()))
    }

    /// The results of the other probes, and the roles, of each host that has answered.
    fn outcomes<'a>(&self, answers: &'a Probed) -> Vec<(&'a HostName, Vec<bool>, BTreeSet<String>)> {
        let outcome = |(host, answer): (&'a HostName, &'a Result<Vec<ProbeReport>, _>)| {
            let reports = answer.as_ref().ok()?;
            let others = reports.iter().filter(|report| !self.skips(&report.name));
            Some((host, others.map(|report| report.ok).collect(), leads(reports)))
        };
        answers.iter().filter_map(outcome).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GREETING: &str = "reach-database-3306";

    fn answers(hosts: &[&str], results: &[(&str, bool)]) -> Probed {
        let report = |&(name, ok): &(&str, bool)| {
            let (component, name) = (String::new(), name.to_owned());
            ProbeReport { component, name, ok, note: None, readings: Default::default(), took_ms: 0 }
        };
        hosts.iter().map(|host| ((*host).into(), Ok(results.iter().map(report).collect()))).collect()
    }

    #[test]
    fn sql_greeting_results_are_cached_only_if_they_passed_and_nothing_changed() {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let round = |ok| Round::new(&cluster, answers(&["a", "b"], &[("member", true), (GREETING, ok)]), vec![]);
        assert!(round(true).is_reusable() && !round(false).is_reusable());
        assert!(!Round { taken: Instant::now() - INTERVAL, ..round(true) }.is_reusable());

        let (unchanged, _) = round(true).complete(answers(&["a", "b"], &[("member", true)])).unwrap();
        assert_eq!(unchanged, round(true).answers);
        assert!(round(true).complete(answers(&["a", "b"], &[("member", false)])).is_none());
        assert!(round(true).complete(answers(&["a"], &[("member", true)])).is_none());
    }
}
