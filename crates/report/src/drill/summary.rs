//! The plain-text summary of a drill.

use components::AffectedAddress;
use drill::conduct::ProgressEvent;
use drill::{Expected, Outcome, Prediction, Reads, Report};
use messages::Texts;
use model::HostName;

use super::trial::describe_difference;
use crate::{Line, Tone, numbers, phrases};

/// The capabilities that are not predicted to stay available.
pub fn predicted_outages(prediction: &Prediction, texts: &Texts) -> String {
    let with_expectation = |expected: &Expected| -> Vec<_> {
        prediction.capabilities.iter().filter(|p| p.expected == *expected).map(|p| p.capability).collect()
    };
    let mut sentences = Vec::new();
    for (expected, id) in [(Expected::Lost, "drill-loses"), (Expected::Open, "drill-open")] {
        let capabilities = with_expectation(&expected);
        if !capabilities.is_empty() {
            sentences.push(texts.get(id, &[("capabilities", phrases::capabilities(texts, capabilities))]));
        }
    }
    for predicted in &prediction.capabilities {
        let Expected::LostIfHeld(held) = &predicted.expected else { continue };
        for AffectedAddress { address, by } in held {
            let arguments = [
                ("capability", phrases::capability(texts, predicted.capability)),
                ("address", address.to_string()),
                ("hosts", by.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ")),
            ];
            sentences.push(texts.get("drill-loses-held", &arguments));
        }
    }
    if sentences.is_empty() { texts.plain("drill-all-serve") } else { sentences.join(&texts.plain("page-semicolon")) }
}

pub fn outcome(outcome: &Outcome, texts: &Texts) -> Line {
    match outcome {
        Outcome::Passed => Line::new(Tone::Good, "drill-as-predicted", &[], texts),
        Outcome::Failed => Line::new(Tone::Bad, "drill-not-as-predicted", &[], texts),
        Outcome::NotRun(note) => Line::from_note(Tone::Warning, note, texts),
    }
}

pub fn progress_line(event: &ProgressEvent, texts: &Texts) -> Line {
    let plain = |id| Line::new(Tone::Plain, id, &[], texts);
    match event {
        ProgressEvent::Begins { number, of, name } => {
            let arguments = [("number", number.to_string()), ("of", of.to_string()), ("name", name.clone())];
            Line::new(Tone::Plain, "drill-begins", &arguments, texts)
        }
        ProgressEvent::AwaitingHealth { what, seconds } => {
            let arguments = [("what", what.clone()), ("seconds", seconds.to_string())];
            Line::new(Tone::Warning, "drill-awaiting-health", &arguments, texts)
        }
        ProgressEvent::Steady => plain("drill-steady"),
        ProgressEvent::Broken => plain("drill-broken"),
        ProgressEvent::Undone => plain("drill-undone"),
        ProgressEvent::SlowedDown => plain("drill-slowed-down"),
        ProgressEvent::Whole => plain("drill-whole"),
        ProgressEvent::Ended { trial } => outcome(&trial.outcome, texts),
    }
}

/// The deviations and warnings of each trial, followed by the downtimes and write counts of the whole drill.
pub fn findings(report: &Report, texts: &Texts) -> Vec<Line> {
    let mut lines = Vec::new();
    for trial in &report.trials {
        let name = &trial.prediction.trial.name;
        for difference in &trial.differences {
            lines.push(
                Line { text: describe_difference(difference, texts), ..outcome(&Outcome::Failed, texts) }
                    .with_subject(name),
            );
        }
        if let Outcome::NotRun(_) = &trial.outcome {
            lines.push(outcome(&trial.outcome, texts).with_subject(name));
        }
        let stale_reads = trial.observation.as_ref().map_or(0, |o| o.data.back_in_time.len());
        if stale_reads > 0 && trial.prediction.reads == Reads::MayBeLate {
            lines.push(
                Line::new(Tone::Warning, "drill-late-reads", &[("count", stale_reads.to_string())], texts)
                    .with_subject(name),
            );
        }
    }
    for gaps in report.downtimes() {
        let arguments = [
            ("capability", phrases::capability(texts, gaps.capability)),
            ("p50", numbers::milliseconds(gaps.p50_ms)),
            ("max", numbers::milliseconds(gaps.max_ms)),
            ("trials", gaps.trials.to_string()),
        ];
        lines.push(Line::new(Tone::Plain, "drill-gaps", &arguments, texts));
    }
    let observations = report.trials.iter().filter_map(|t| t.observation.as_ref());
    let (acknowledged, lost) = observations.fold((0, 0), |(a, l), o| (a + o.data.acknowledged, l + o.data.lost.len()));
    let arguments = [("lost", lost.to_string()), ("acknowledged", acknowledged.to_string())];
    lines.push(Line::new(Tone::Plain, "page-drill-writes", &arguments, texts));
    lines
}

pub fn verdict(report: &Report, texts: &Texts) -> Line {
    let (tone, id) = super::headline(report);
    Line::new(tone, id, &[], texts)
}
