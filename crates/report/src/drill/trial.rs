//! Renders a trial as a row of the results table, and as a section with its timeline.

use components::Capability;
use drill::{Difference, Holders, Observation, Observed, Outcome, Reads, Report, TrialReport};
use maud::{Markup, html};
use messages::Texts;
use wire::Note;

pub use super::prediction::{describe_observation, describe_prediction, predicted_and_observed};
use super::timeline;
use crate::{Column, Tone, badge, columns, numbers, phrases, table};

/// The maximum number of values that are listed for one anomaly or deviation.
const MAX_VALUES: usize = 12;

/// The table of predictions and observations, with one row per trial.
pub fn results(report: &Report, texts: &Texts) -> Markup {
    if report.trials.is_empty() {
        return html! { p { (texts.plain("page-results-none")) } };
    }
    let mut capabilities: Vec<Capability> =
        report.trials.iter().flat_map(|t| &t.prediction.capabilities).map(|p| p.capability).collect();
    let seen = report.trials.iter().filter_map(|t| t.observation.as_ref());
    capabilities.extend(seen.flat_map(|o| &o.capabilities).map(|c| c.capability));
    capabilities.sort_unstable();
    capabilities.dedup();
    let mut headers = columns(&["page-trial", "page-outcome"], texts);
    headers.extend(capabilities.iter().map(|c| Column { name: phrases::capability(texts, *c), numeric: false }));
    headers.extend(columns(&["page-data", "page-holders", "page-whole#"], texts));
    let rows: Vec<Markup> =
        report.trials.iter().enumerate().map(|(index, t)| row(index, t, &capabilities, texts)).collect();
    html! {
        (table(&texts.plain("page-results-caption"), &headers, &rows))
        p class="quiet" { (texts.plain("page-results-note")) }
    }
}

fn row(index: usize, trial: &TrialReport, capabilities: &[Capability], texts: &Texts) -> Markup {
    html! {
        th scope="row" {
            a href=(format!("#trial-{}", index + 1)) { (trial.prediction.trial.name) }
            small class="quiet" { " " (texts.get("page-round", &[("round", trial.round.to_string())])) }
        }
        td { (outcome(trial, texts)) }
        @for capability in capabilities { td class="short" { (capability_cell(trial, *capability, texts)) } }
        @if let Some(seen) = &trial.observation {
            td class="short" { (data_cell(trial, seen, texts)) }
            td { (vip_holders_cell(trial, seen, texts)) }
            td class="number" { (recovery_time(seen, texts)) }
        } @else {
            td { "–" } td { "–" } td class="number" { "–" }
        }
    }
}

fn outcome(trial: &TrialReport, texts: &Texts) -> Markup {
    match &trial.outcome {
        Outcome::Passed => badge(Tone::Good, &texts.plain("page-passed")),
        Outcome::Failed => badge(Tone::Bad, &texts.plain("page-failed")),
        Outcome::NotRun(_) => badge(Tone::Warning, &texts.plain("page-not-run")),
    }
}

fn predicted(description: String, texts: &Texts) -> String {
    texts.get("page-predicted", &[("what", description)])
}

/// Rates an observation against the prediction.
fn tone(trial: &TrialReport, predicted_to_serve: Option<Option<bool>>, observed: Observed) -> Tone {
    match predicted_to_serve {
        _ if observed == Observed::NotAsked => Tone::Plain,
        Some(serves) if drill::matches_prediction(serves, observed) => Tone::Good,
        Some(None) if trial.prediction.trial.is_partial() => Tone::Warning,
        _ => Tone::Bad,
    }
}

fn capability_cell(trial: &TrialReport, capability: Capability, texts: &Texts) -> Markup {
    let (predicted_to_serve, seen) = predicted_and_observed(trial, capability);
    html! {
        small { (predicted(describe_prediction(predicted_to_serve, texts), texts)) }
        @if let Some(seen) = seen {
            (badge(tone(trial, predicted_to_serve, seen.observed), &describe_observation(seen.observed, texts)))
            @if let Some(gap) = seen.gap_ms {
                small { (texts.get("page-gap", &[("gap", numbers::milliseconds(gap))])) }
            } @else if seen.observed == Observed::Served { small { (texts.plain("page-no-gap")) } }
            @if let Some(max_gap) = seen.gap_at_most_ms.filter(|_| seen.gap_ms.is_some()) {
                small { (texts.get("page-gap-most", &[("gap", numbers::milliseconds(max_gap))])) }
            }
        } @else { "–" }
    }
}

const NON_MONOTONIC_READS: &str = "page-data-back";

/// The kinds of data anomaly, each with its message ID and the offending values.
fn data_anomalies(seen: &Observation) -> [(&'static str, &Vec<String>); 5] {
    let data = &seen.data;
    [
        ("page-data-lost", &data.lost),
        ("page-data-invented", &data.invented),
        ("page-data-twice", &data.twice),
        (NON_MONOTONIC_READS, &data.back_in_time),
        ("page-data-two-writers", &data.two_writers),
    ]
}

fn data_cell(trial: &TrialReport, seen: &Observation, texts: &Texts) -> Markup {
    let acknowledged = numbers::group_digits(&seen.data.acknowledged.to_string());
    let anomalies: Vec<_> = data_anomalies(seen).into_iter().filter(|(_, values)| !values.is_empty()).collect();
    html! {
        @for (text, values) in &anomalies {
            @let expected = *text == NON_MONOTONIC_READS && trial.prediction.reads == Reads::MayBeLate;
            @let tone = if expected { Tone::Plain } else { Tone::Bad };
            div { (badge(tone, &texts.get(text, &[("count", values.len().to_string())]))) }
        }
        @if anomalies.is_empty() { (badge(Tone::Good, &texts.plain("page-data-whole"))) }
        small { (texts.get("page-data-acknowledged", &[("count", acknowledged)])) }
        @if trial.prediction.reads == Reads::MayBeLate {
            small { (predicted(texts.plain("page-data-promise-late"), texts)) }
        }
    }
}

fn vip_holders_cell(trial: &TrialReport, seen: &Observation, texts: &Texts) -> Markup {
    let holders = &seen.holders;
    let is_unexpected = trial.differences.iter().any(|d| matches!(d, Difference::TwoHolders { .. }));
    let ms = |ms: u64| numbers::milliseconds(ms as f64);
    html! {
        @if holders.samples == 0 {
            (badge(Tone::Plain, &texts.plain("page-holders-not-seen")))
        } @else if holders.two_ms == 0 && holders.two_apart_ms == 0 {
            (badge(Tone::Good, &texts.plain("page-holders-one")))
        } @else {
            @let tone = if is_unexpected { Tone::Bad } else { Tone::Good };
            @for (time, text) in [(holders.two_ms, "page-holders-two"), (holders.two_apart_ms, "page-holders-apart")] {
                @if time > 0 { div { (badge(tone, &texts.get(text, &[("time", ms(time))]))) } }
            }
        }
        @match trial.prediction.holders {
            Holders::One => { small { (predicted(texts.plain("page-holders-promise-one"), texts)) } }
            Holders::TwoUntilHeard { within_ms } => {
                small { (predicted(texts.get("page-holders-promise-two", &[("time", ms(within_ms))]), texts)) }
            }
        }
    }
}

fn recovery_time(seen: &Observation, texts: &Texts) -> Markup {
    match seen.whole_after_ms {
        Some(ms) => html! { (numbers::milliseconds(ms as f64)) },
        None => badge(Tone::Bad, &texts.plain("page-not-whole")),
    }
}

/// A trial with its timeline and everything that was not as predicted.
pub fn trial(index: usize, trial: &TrialReport, texts: &Texts) -> Markup {
    let prediction = &trial.prediction;
    let losses = phrases::losses(texts, &prediction.trial.losses);
    html! {
        article id=(format!("trial-{}", index + 1)) {
            h3 {
                (prediction.trial.name) " · " (texts.get("page-round", &[("round", trial.round.to_string())])) " "
                (outcome(trial, texts))
            }
            @if losses.is_empty() { p class="quiet" { (texts.plain("page-trial-momentary")) } }
            @else { p class="quiet" { (texts.get("page-trial-losses", &[("losses", losses)])) } }
            @if let Outcome::NotRun(why) = &trial.outcome {
                p { (texts.plain("page-not-run")) (texts.plain("page-colon")) (texts.note(why)) }
            }
            @if !trial.differences.is_empty() {
                ul {
                    @for difference in &trial.differences {
                        li { (badge(Tone::Bad, "")) " " (describe_difference(difference, texts)) }
                    }
                }
            }
            @if trial.timeline.ended_ms > 0.0 { (timeline::timeline(index, trial, texts)) }
            @if let Some(seen) = &trial.observation { (evidence(seen, texts)) }
        }
    }
}

/// The offending values, and the numbers of writes with an unknown outcome.
fn evidence(seen: &Observation, texts: &Texts) -> Markup {
    let unknown = [
        ("written", numbers::group_digits(&seen.data.unknown_written.to_string())),
        ("missing", numbers::group_digits(&seen.data.unknown_not_written.to_string())),
    ];
    html! {
        @for (text, values) in data_anomalies(seen).into_iter().filter(|(_, values)| !values.is_empty()) {
            @let description = texts.get(text, &[("count", values.len().to_string())]);
            p { (description) " (" (phrases::list(texts, values, MAX_VALUES)) ")" }
        }
        @if seen.data.unknown_written + seen.data.unknown_not_written > 0 {
            p class="quiet" { (texts.get("page-data-unknown", &unknown)) }
        }
    }
}

/// Describes a deviation from the prediction.
pub fn describe_difference(difference: &Difference, texts: &Texts) -> String {
    let name = |c: &Capability| phrases::capability(texts, *c);
    let counted = |id: &str, count: &usize| texts.get(id, &[("count", count.to_string())]);
    match difference {
        Difference::Capability { capability, predicted_to_serve, observed: how } => {
            let arguments = [
                ("capability", name(capability)),
                ("predicted", describe_prediction(Some(Some(*predicted_to_serve)), texts)),
                ("observed", describe_observation(*how, texts)),
            ];
            texts.get("page-differs-capability", &arguments)
        }
        Difference::NotPredicted { capability } => {
            texts.get("page-differs-not-predicted", &[("capability", name(capability))])
        }
        Difference::LostWrites { count } => counted("page-differs-lost", count),
        Difference::InventedWrites { count } => counted("page-differs-invented", count),
        Difference::DoubledWrites { count } => counted("page-differs-twice", count),
        Difference::BackInTime { count } => counted("page-differs-back", count),
        Difference::TwoWriters { count } => counted("page-differs-two-writers", count),
        Difference::TwoHolders { ms, allowed_ms } => {
            let arguments =
                [("time", numbers::milliseconds(*ms as f64)), ("allowed", numbers::milliseconds(*allowed_ms as f64))];
            texts.get("page-differs-holders", &arguments)
        }
        Difference::Unread { what } => {
            texts.get("page-differs-unread", &[("what", phrases::list(texts, what, MAX_VALUES))])
        }
        Difference::NotWhole { what } => {
            let describe = |(subject, note): &(String, Note)| match subject.as_str() {
                "" => texts.note(note),
                subject => format!("{subject}: {}", texts.note(note)),
            };
            let what: Vec<_> = what.iter().map(describe).collect();
            texts.get("page-differs-not-whole", &[("what", phrases::list(texts, &what, MAX_VALUES))])
        }
        Difference::Residue { what } => {
            texts.get("page-differs-residue", &[("what", phrases::list(texts, what, MAX_VALUES))])
        }
    }
}
