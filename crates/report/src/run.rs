//! The result of a run: the steps that did not complete, with each reason once.

use std::collections::{BTreeMap, BTreeSet};

use messages::Texts;
use model::HostName;
use runner::{Report, StepOutcome};
use wire::{Note, code};

use crate::{Line, Tone};

/// Whether a note reports that the whole run was aborted, rather than a problem of its step.
pub fn is_run_abort(note: &Note) -> bool {
    [code::RUN_STOPPED, code::RUN_LOCK_LOST].contains(&note.code.as_str())
}

/// The root cause of a skipped step: the first step in its chain of dependencies that was not skipped.
fn root_cause<'r>(outcomes: &'r BTreeMap<String, StepOutcome>, step: &'r str) -> &'r str {
    let mut current = step;
    // No chain is longer than the plan.
    for _ in 0..outcomes.len() {
        match outcomes.get(current) {
            Some(StepOutcome::Skipped { needs }) => current = needs,
            _ => break,
        }
    }
    current
}

/// Whether the only cause of the incomplete steps is that the operator stopped the run, so that nothing needs fixing.
pub fn only_stopped(outcomes: &BTreeMap<String, StepOutcome>) -> bool {
    outcomes.iter().filter(|(_, outcome)| !matches!(outcome, StepOutcome::Done { .. })).all(|(step, _)| {
        matches!(outcomes.get(root_cause(outcomes, step)), Some(StepOutcome::Blocked(note)) if note.code == code::RUN_STOPPED)
    })
}

/// One error per failed step, one warning per blocked step, and one line per reason for the steps that never started.
pub fn incomplete_steps(outcomes: &BTreeMap<String, StepOutcome>, texts: &Texts) -> Vec<Line> {
    let mut lines = Vec::new();
    let mut counts_by_reason: BTreeMap<String, usize> = BTreeMap::new();
    for (step, outcome) in outcomes {
        let root = root_cause(outcomes, step);
        let abort_reason = match outcomes.get(root) {
            Some(StepOutcome::Blocked(note)) if is_run_abort(note) => Some(texts.note(note)),
            _ => None,
        };
        match (outcome, abort_reason) {
            (StepOutcome::Done { .. }, _) => {}
            (_, Some(why)) => *counts_by_reason.entry(why).or_default() += 1,
            (StepOutcome::Skipped { .. }, None) => {
                *counts_by_reason.entry(texts.get("step-skipped", &[("needs", root.to_owned())])).or_default() += 1;
            }
            (StepOutcome::Failed(note), None) => lines.push(Line::from_note(Tone::Bad, note, texts).with_subject(step)),
            (StepOutcome::Blocked(note), None) => {
                lines.push(Line::from_note(Tone::Warning, note, texts).with_subject(step))
            }
        }
    }
    lines.extend(counts_by_reason.into_iter().map(|(why, steps)| {
        Line::new(Tone::Plain, "steps-for-one-reason", &[("steps", steps.to_string()), ("why", why)], texts)
    }));
    lines
}

/// Explains why a run skipped a host. `apply` completes any run, and is safe to repeat, unlike a restore.
pub fn skipped_host(host: &HostName, note: &Note, texts: &Texts) -> Line {
    skipped_host_needing("apply", host, note, texts)
}

/// The advice to run `command` is added here, because `status` shows the same note without it.
pub fn skipped_host_needing(command: &str, host: &HostName, note: &Note, texts: &Texts) -> Line {
    let mut line = Line::from_note(Tone::Bad, note, texts).with_subject(host);
    if note.code == code::HOST_UNREACHABLE {
        line.text = texts.get("host-skipped", &[("reason", line.text), ("command", command.to_owned())]);
    }
    line
}

/// The components whose poor health is already explained: by an incomplete step, or by being `deferred` to a later run.
pub fn explained_components<'a>(report: &'a Report, deferred: &[&'a str]) -> BTreeSet<&'a str> {
    let incomplete = report.outcomes.iter().filter(|(_, outcome)| !matches!(outcome, StepOutcome::Done { .. }));
    incomplete.filter_map(|(step, _)| step.split('/').next()).chain(deferred.iter().copied()).collect()
}

/// The last line of a run's output, before translation.
pub struct Conclusion {
    tone: Tone,
    id: &'static str,
    arguments: [(&'static str, String); 4],
}

impl Conclusion {
    /// Omits the advice on resuming if the workflow gives its own.
    pub fn of(report: &Report, explains_resumption: bool) -> Self {
        let done = report.outcomes.values().filter(|o| matches!(o, StepOutcome::Done { .. })).count();
        let arguments = [
            ("done", done.to_string()),
            ("total", report.outcomes.len().to_string()),
            ("seconds", format!("{:.1}", report.elapsed_ms as f64 / 1000.0)),
            ("directory", report.directory.display().to_string()),
        ];
        let id = match (report.outcomes.is_empty(), report.is_complete()) {
            (true, _) => "apply-unchanged",
            (false, true) => "apply-done",
            (false, false) if explains_resumption => "apply-part-stopped",
            (false, false) if only_stopped(&report.outcomes) => "apply-stopped",
            (false, false) => "apply-incomplete",
        };
        Self { tone: if report.is_complete() { Tone::Good } else { Tone::Bad }, id, arguments }
    }

    pub fn line(&self, texts: &Texts) -> Line {
        Line::new(self.tone, self.id, &self.arguments, texts)
    }
}
