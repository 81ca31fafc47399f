//! The final report of a run: the unfinished steps, with each cause once, and the cluster's health.

use std::collections::{BTreeMap, BTreeSet};

use messages::Texts;
use model::HostName;
use ops::run::{Report, StepOutcome};
use report::{Tone, run};

use super::{BAD, DIM, GOOD, WARN, status, with_symbol};

/// Output that the operator has already seen, and that the report omits.
pub struct AlreadyShown {
    /// Hosts that the plan reported as unreachable.
    pub unreachable: BTreeSet<HostName>,
    /// Components that are deferred to a later plan.
    pub deferred: Vec<&'static str>,
    /// Whether failures were shown as they happened, which is the case if stdout and stderr have the same destination.
    pub failures: bool,
    /// Whether the run is part of a command other than `apply`, which prints its own advice on resuming.
    pub explains_resumption: bool,
}

/// Whether standard output and standard error have the same destination.
pub fn outputs_are_merged() -> bool {
    let identity = |stat: rustix::fs::Stat| (stat.st_dev, stat.st_ino, stat.st_rdev);
    let output = rustix::fs::fstat(std::io::stdout()).map(identity);
    crate::output::is_json() || (output.is_ok() && output == rustix::fs::fstat(std::io::stderr()).map(identity))
}

/// The lines about unfinished steps.
pub fn incomplete_steps(outcomes: &BTreeMap<String, StepOutcome>, failures_shown: bool, texts: &Texts) -> Vec<String> {
    let mut lines = Vec::new();
    for line in run::incomplete_steps(outcomes, texts) {
        match line.tone {
            Tone::Plain | Tone::Good => lines.push(format!("{DIM}-{DIM:#} {line}")),
            _ if failures_shown => {}
            Tone::Warning => lines.push(format!("{WARN}■{WARN:#} {line}")),
            Tone::Bad => {
                lines.push(with_symbol(&line));
                lines.extend(line.commands.iter().map(|command| format!("    {command}")));
            }
        }
    }
    lines
}

pub fn show(report: &Report, already_shown: &AlreadyShown, texts: &Texts) {
    for (host, note) in report.absent.iter().filter(|(host, _)| !already_shown.unreachable.contains(host)) {
        println!("{}", with_symbol(&run::skipped_host(host, note, texts)));
    }
    for line in incomplete_steps(&report.outcomes, already_shown.failures, texts) {
        println!("{line}");
    }
    status::brief(&report.health, &run::explained_components(report, &already_shown.deferred), texts);
    let style = if report.is_complete() { GOOD } else { BAD };
    println!("{style}{}{style:#}", run::Conclusion::of(report, already_shown.explains_resumption).line(texts));
}

#[cfg(test)]
mod tests {
    use report::run::{only_stopped, skipped_host};
    use wire::Note;

    use super::*;

    fn skipped(needs: &str) -> StepOutcome {
        StepOutcome::Skipped { needs: needs.to_owned() }
    }

    fn lines(outcomes: &[(&str, StepOutcome)], already_shown: bool) -> Vec<String> {
        let outcomes = outcomes.iter().map(|(s, o)| ((*s).to_owned(), o.clone())).collect();
        let lines = incomplete_steps(&outcomes, already_shown, &Texts::choose(Some("en")));
        lines.iter().map(|l| anstream::adapter::strip_str(l).to_string()).collect()
    }

    #[test]
    fn only_a_skipped_host_gets_the_advice_to_rerun() {
        let note = Note::new("host-unreachable").with("error", "ETIMEDOUT");
        for texts in ["en", "zh"].map(|language| Texts::choose(Some(language))) {
            let (status, advice) = (
                texts.note(&note),
                texts.get("host-skipped", &[("reason", String::new()), ("command", "apply".to_owned())]),
            );
            assert!(status.ends_with("ETIMEDOUT"), "{status}");
            assert_eq!(skipped_host(&"a".into(), &note, &texts).text, format!("{status}{advice}"));
        }
    }

    #[test]
    fn the_root_cause_of_skipped_steps_is_reported_once() {
        let failed = StepOutcome::Failed(Note::new("host-absent").with("host", "a"));
        let outcomes = [
            ("etcd/a/configure", failed),
            ("etcd/a/run", skipped("etcd/a/configure")),
            ("galera/a/run", skipped("etcd/a/run")),
            ("vip/a/run", StepOutcome::Done { changed: vec![], took_ms: 1 }),
        ];
        let because = "- 2 steps not started, because etcd/a/configure did not complete";
        assert_eq!(lines(&outcomes, false), ["✘ etcd/a/configure: a is unreachable", because]);
        assert_eq!(lines(&outcomes, true), [because], "the failure was already shown");
    }

    #[test]
    fn stopped_steps_are_summarised_in_one_line() {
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
