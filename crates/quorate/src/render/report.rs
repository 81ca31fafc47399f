//! How a run ended: what did not get done and why, each reason once, and how the cluster is.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;

use messages::Texts;
use model::HostName;
use runner::{Report, StepOutcome};
use wire::{Note, code};

use super::{BAD, DIM, GOOD, WARN, status};

/// What the operator has read before the end.
pub struct Told {
    /// Hosts that the plan named as absent.
    pub absent: BTreeSet<HostName>,
    /// Components that a later plan was to bring.
    pub follow: Vec<&'static str>,
    /// Failures, as they happened: on a terminal, or wherever both outputs go to the same place.
    pub failures: bool,
    /// Whether another command than `apply` goes on after this run, and says so itself.
    pub part_of_more: bool,
}

/// Whether standard output and standard error are read as one.
pub fn read_as_one() -> bool {
    let place = |fd| std::fs::metadata(format!("/proc/self/fd/{fd}")).ok().map(|m| (m.dev(), m.ino(), m.rdev()));
    place(1).is_some() && place(1) == place(2)
}

/// Whether a note says that the whole run ended, rather than something about its step.
pub fn follows(note: &Note) -> bool {
    [code::RUN_STOPPED, code::RUN_LOCK_LOST].contains(&note.code.as_str())
}

/// What kept a step from being begun: the first one in the chain of those that it needed.
fn root<'r>(outcomes: &'r BTreeMap<String, StepOutcome>, step: &'r str) -> &'r str {
    let mut at = step;
    // No chain is longer than the plan.
    for _ in 0..outcomes.len() {
        match outcomes.get(at) {
            Some(StepOutcome::Skipped { needs }) => at = needs,
            _ => break,
        }
    }
    at
}

/// Whether all that is left was merely not begun any more, so that there is nothing to correct.
fn only_stopped(outcomes: &BTreeMap<String, StepOutcome>) -> bool {
    outcomes.iter().filter(|(_, outcome)| !matches!(outcome, StepOutcome::Done { .. })).all(|(step, _)| {
        matches!(outcomes.get(root(outcomes, step)), Some(StepOutcome::Blocked(note)) if note.code == code::RUN_STOPPED)
    })
}

/// The lines about what did not get done.
pub fn undone(outcomes: &BTreeMap<String, StepOutcome>, failures_told: bool, texts: &Texts) -> Vec<String> {
    let mut lines = Vec::new();
    let mut together: BTreeMap<String, usize> = BTreeMap::new();
    for (step, outcome) in outcomes {
        let root = root(outcomes, step);
        let ended = match outcomes.get(root) {
            Some(StepOutcome::Blocked(note)) if follows(note) => Some(texts.note(note)),
            _ => None,
        };
        match (outcome, ended) {
            (StepOutcome::Done { .. }, _) => {}
            (_, Some(why)) => *together.entry(why).or_default() += 1,
            (StepOutcome::Skipped { .. }, None) => {
                *together.entry(texts.get("step-skipped", &[("needs", root.to_owned())])).or_default() += 1;
            }
            (StepOutcome::Failed(_) | StepOutcome::Blocked(_), None) if failures_told => {}
            (StepOutcome::Failed(note), None) => {
                lines.push(format!("{BAD}✘{BAD:#} {step}: {}", texts.note(note)));
                lines.extend(super::commands(note));
            }
            (StepOutcome::Blocked(note), None) => lines.push(format!("{WARN}■{WARN:#} {step}: {}", texts.note(note))),
        }
    }
    lines.extend(together.into_iter().map(|(why, steps)| {
        format!("{DIM}-{DIM:#} {}", texts.get("steps-for-one-reason", &[("steps", steps.to_string()), ("why", why)]))
    }));
    lines
}

/// Why a command leaves a host unchanged. The advice is not in the note, because `status` shows that note too.
pub fn skipped_host(note: &Note, texts: &Texts) -> String {
    let reason = texts.note(note);
    if note.code == code::HOST_UNREACHABLE { texts.get("host-skipped", &[("reason", reason)]) } else { reason }
}

pub fn show(report: &Report, told: &Told, texts: &Texts) {
    for (host, note) in report.absent.iter().filter(|(host, _)| !told.absent.contains(host)) {
        println!("{BAD}✘{BAD:#} {host}: {}", skipped_host(note, texts));
    }
    for line in undone(&report.outcomes, told.failures, texts) {
        println!("{line}");
    }
    // Of a component that was not finished it is said above why it does not work.
    let open = report.outcomes.iter().filter(|(_, o)| !matches!(o, StepOutcome::Done { .. }));
    let open: BTreeSet<&str> =
        open.filter_map(|(step, _)| step.split('/').next()).chain(told.follow.iter().copied()).collect();
    status::brief(&report.health, &open, texts);
    let done = report.outcomes.values().filter(|o| matches!(o, StepOutcome::Done { .. })).count();
    let arguments = [
        ("done", done.to_string()),
        ("total", report.outcomes.len().to_string()),
        ("seconds", format!("{:.1}", report.elapsed_ms as f64 / 1000.0)),
        ("directory", report.directory.display().to_string()),
    ];
    let style = if report.complete() { GOOD } else { BAD };
    let id = match (report.outcomes.is_empty(), report.complete()) {
        (true, _) => "apply-unchanged",
        (false, true) => "apply-done",
        (false, false) if told.part_of_more => "apply-part-stopped",
        (false, false) if only_stopped(&report.outcomes) => "apply-stopped",
        (false, false) => "apply-incomplete",
    };
    println!("{style}{}{style:#}", texts.get(id, &arguments));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn skipped(needs: &str) -> StepOutcome {
        StepOutcome::Skipped { needs: needs.to_owned() }
    }

    fn lines(outcomes: &[(&str, StepOutcome)], told: bool) -> Vec<String> {
        let outcomes = outcomes.iter().map(|(s, o)| ((*s).to_owned(), o.clone())).collect();
        let lines = undone(&outcomes, told, &Texts::choose(Some("en")));
        lines.iter().map(|l| anstream::adapter::strip_str(l).to_string()).collect()
    }

    #[test]
    fn only_a_skipped_host_gets_the_advice_to_rerun() {
        let note = Note::new("host-unreachable").with("error", "ETIMEDOUT");
        for texts in ["en", "zh"].map(|language| Texts::choose(Some(language))) {
            let (status, advice) = (texts.note(&note), texts.get("host-skipped", &[("reason", String::new())]));
            assert!(status.ends_with("ETIMEDOUT"), "{status}");
            assert_eq!(skipped_host(&note, &texts), format!("{status}{advice}"));
        }
    }

    #[test]
    fn each_reason_is_said_once() {
        let failed = StepOutcome::Failed(Note::new("host-absent").with("host", "a"));
        let outcomes = [
            ("etcd/a/configure", failed),
            ("etcd/a/run", skipped("etcd/a/configure")),
            ("galera/a/run", skipped("etcd/a/run")),
            ("vip/a/run", StepOutcome::Done { changed: vec![], took_ms: 1 }),
        ];
        let because = "- 2 steps not started, because etcd/a/configure did not complete";
        assert_eq!(lines(&outcomes, false), ["✘ etcd/a/configure: a is unreachable", because]);
        assert_eq!(lines(&outcomes, true), [because], "the failure was read as it happened");
    }

    #[test]
    fn what_was_stopped_is_one_line() {
        let stopped = StepOutcome::Blocked(Note::new("run-stopped"));
        let outcomes =
            [("etcd/a/run", stopped.clone()), ("etcd/b/run", stopped), ("galera/a/run", skipped("etcd/a/run"))];
        let lines = lines(&outcomes, true);
        assert!(matches!(lines.as_slice(), [line] if line.starts_with("- 3 steps not started: stopped")), "{lines:?}");
        let mut outcomes = outcomes.map(|(step, outcome)| (step.to_owned(), outcome)).into();
        assert!(only_stopped(&outcomes));
        outcomes.insert("etcd/a/run".to_owned(), StepOutcome::Failed(Note::new("host-absent")));
        assert!(!only_stopped(&outcomes));
    }
}
