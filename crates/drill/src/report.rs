//! A drill's report: the prediction and observation of each trial, and the list of untested cases.

use std::collections::BTreeMap;

use components::Capability;
use serde::{Deserialize, Serialize};
use wire::code;

use crate::prediction::Prediction;
use crate::verdict::{Difference, Observation, differences};

/// The result of a drill. `--json` prints it, and the HTML report renders it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub cluster: String,
    /// The version of the binary.
    pub program: String,
    /// UTC, RFC 3339.
    pub started: String,
    pub settings: Settings,
    /// The operating system, kernel and engine versions of each host.
    pub versions: BTreeMap<String, Vec<String>>,
    pub trials: Vec<TrialReport>,
    /// Skipped trials and capabilities, which never count as passed.
    pub not_tested: Vec<NotTested>,
}

/// The repetitions and timing of a drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    /// How many times each trial runs.
    pub rounds: usize,
    /// Milliseconds for which a fault lasts.
    pub hold_ms: u64,
    /// The length of the evaluation window at the end of the fault, in milliseconds.
    #[serde(rename = "judgedMs")]
    pub window_ms: u64,
    /// The recovery timeout, in milliseconds.
    #[serde(rename = "patienceMs")]
    pub recovery_timeout_ms: u64,
    /// Milliseconds after which a host undoes its fault by itself.
    pub undo_after_ms: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TrialReport {
    pub round: usize,
    pub prediction: Prediction,
    pub outcome: Outcome,
    /// `None` if the trial did not complete.
    pub observation: Option<Observation>,
    pub differences: Vec<Difference>,
    pub timeline: Timeline,
}

/// Whether a fault lasted until its effect on availability was decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hold {
    Complete,
    Interrupted,
}

impl TrialReport {
    /// Sets the outcome. An interrupted trial cannot pass, but its findings about data and recovery still fail it.
    pub fn judge(&mut self, observation: Observation, hold: Hold) {
        self.differences = differences(&self.prediction, &observation);
        self.differences.retain(|it| hold == Hold::Complete || !matches!(it, Difference::Capability { .. }));
        self.observation = Some(observation);
        self.outcome = match hold {
            _ if !self.differences.is_empty() => Outcome::Failed,
            Hold::Complete => Outcome::Passed,
            Hold::Interrupted => Outcome::NotRun(wire::Note::new(code::DRILL_STOPPED)),
        };
    }

    /// Whether the capability should have served, given the observed address holders. `Some(None)` if either outcome is
    /// valid, and `None` if there is no prediction for it.
    pub fn expected_to_serve(&self, capability: Capability) -> Option<Option<bool>> {
        let predicted = self.prediction.capabilities.iter().find(|p| p.capability == capability)?;
        let holding = self.observation.as_ref().map(|o| o.holders.at_fault.clone()).unwrap_or_default();
        Some(predicted.expected.serves(&holding))
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// Everything was as predicted.
    Passed,
    /// An observation differed from its prediction.
    Failed,
    /// The trial was stopped or never started, for this reason.
    NotRun(wire::Note),
}

/// A trial or capability that was not tested, with the reason.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NotTested {
    pub what: String,
    pub why: wire::Note,
}

/// When each capability served, in milliseconds since the trial began.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Timeline {
    pub ended_ms: f64,
    /// The drill's actions, in order: `inject`, `undo`, `slow` (the clients slowed down), `whole` (recovered).
    pub marks: Vec<(f64, String)>,
    pub capabilities: Vec<(Capability, Vec<Span>)>,
}

/// Consecutive operations that all succeeded or all failed.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Span {
    pub from_ms: f64,
    pub to_ms: f64,
    pub good: bool,
}

/// The downtime of one capability in milliseconds, over all trials in which it was predicted to serve.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Downtime {
    pub capability: Capability,
    pub trials: usize,
    pub p50_ms: f64,
    pub max_ms: f64,
}

/// The reasons for which a planned trial or client did not run.
const INCOMPLETE_CODES: [&str; 5] =
    [code::DRILL_STOPPED, code::DRILL_ENDED_EARLY, code::DRILL_UNREACHABLE, code::DRILL_NO_PODS, code::DRILL_NO_LOGIN];

impl Report {
    /// Whether every trial ran with all its clients, and every observation equals its prediction.
    pub fn passed(&self) -> bool {
        let cut_short = self.not_tested.iter().any(|n| INCOMPLETE_CODES.contains(&n.why.code.as_str()));
        !self.trials.is_empty() && !cut_short && self.trials.iter().all(|t| t.outcome == Outcome::Passed)
    }

    /// The downtime of each capability in the trials in which it was predicted to serve. A trial without an outage
    /// counts as 0.
    pub fn downtimes(&self) -> Vec<Downtime> {
        let mut found: BTreeMap<Capability, Vec<f64>> = BTreeMap::new();
        for trial in self.trials.iter().filter(|trial| !matches!(trial.outcome, Outcome::NotRun(_))) {
            let Some(observation) = &trial.observation else { continue };
            for seen in &observation.capabilities {
                let must_serve = trial.expected_to_serve(seen.capability) == Some(Some(true));
                if must_serve && seen.observed != crate::verdict::Observed::NotAsked {
                    found.entry(seen.capability).or_default().push(seen.gap_ms.unwrap_or(0.0));
                }
            }
        }
        found
            .into_iter()
            .map(|(capability, mut gaps)| {
                gaps.sort_by(f64::total_cmp);
                let (trials, max_ms) = (gaps.len(), gaps.last().copied().unwrap_or(0.0));
                Downtime { capability, trials, p50_ms: gaps[(trials - 1) / 2], max_ms }
            })
            .collect()
    }
}
