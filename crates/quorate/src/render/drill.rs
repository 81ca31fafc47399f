//! A drill's plan, and its predictions compared with the observations.

use drill::conduct::ProgressEvent;
use drill::{NotTested, Outcome, Prediction, Report};
use messages::Texts;
use report::drill::summary::{self, predicted_outages};
use report::drill::trial::{describe_observation, describe_prediction, predicted_and_observed};
use report::{numbers, phrases};

use super::{BAD, BOLD, DIM, GOOD, WARN, table, with_symbol};

/// The planned trials with their predictions.
pub fn planned(predictions: &[Prediction], not_tested: &[NotTested], texts: &Texts) {
    println!("{BOLD}{}{BOLD:#}", texts.get("drill-planned", &[("count", predictions.len().to_string())]));
    for prediction in predictions {
        println!("  {}  {DIM}{}{DIM:#}", prediction.trial.name, predicted_outages(prediction, texts));
    }
    untested(not_tested, texts);
}

fn untested(not_tested: &[NotTested], texts: &Texts) {
    if not_tested.is_empty() {
        return;
    }
    println!("{WARN}{}{WARN:#}", texts.get("page-drill-not-tested", &[("count", not_tested.len().to_string())]));
    for skipped in not_tested {
        println!("  {}  {DIM}{}{DIM:#}", skipped.what, texts.note(&skipped.why));
    }
}

pub fn report(report: &Report, texts: &Texts) {
    let mut capabilities: Vec<_> =
        report.trials.iter().flat_map(|t| &t.prediction.capabilities).map(|p| p.capability).collect();
    capabilities.sort_unstable();
    capabilities.dedup();
    let mut rows = vec![vec![texts.plain("column-fault")]];
    rows[0].extend(capabilities.iter().map(|c| phrases::capability(texts, *c)));
    rows[0].push(texts.plain("column-whole-after"));
    for trial in &report.trials {
        let mut row = vec![trial.prediction.trial.name.clone()];
        for capability in &capabilities {
            let (predicted, seen) = predicted_and_observed(trial, *capability);
            let gap = seen.and_then(|s| s.gap_ms).map(|ms| format!(" ({})", numbers::milliseconds(ms)));
            let seen = seen.map_or_else(|| "-".to_owned(), |s| describe_observation(s.observed, texts));
            row.push(format!("{} / {seen}{}", describe_prediction(predicted, texts), gap.unwrap_or_default()));
        }
        let recovery_ms = trial.observation.as_ref().and_then(|o| o.whole_after_ms);
        row.push(recovery_ms.map_or_else(|| "-".to_owned(), |ms| numbers::milliseconds(ms as f64)));
        rows.push(row);
    }
    println!("\n{DIM}{}{DIM:#}", texts.plain("drill-columns"));
    for (index, line) in table(&rows).into_iter().enumerate() {
        match index.checked_sub(1).and_then(|p| report.trials.get(p)).map(|t| &t.outcome) {
            None => println!("{BOLD}{line}{BOLD:#}"),
            Some(Outcome::Passed) => println!("{line}"),
            Some(Outcome::Failed) => println!("{BAD}{line}{BAD:#}"),
            Some(Outcome::NotRun(_)) => println!("{WARN}{line}{WARN:#}"),
        }
    }
    summary::findings(report, texts).iter().for_each(|line| println!("{}", with_symbol(line)));
    untested(&report.not_tested, texts);
    let style = if report.passed() { GOOD } else { BAD };
    println!("{style}{}{style:#}", summary::verdict(report, texts));
}

pub fn trial_progress(event: &ProgressEvent, texts: &Texts) {
    let indent = if matches!(event, ProgressEvent::Begins { .. }) { "" } else { "  " };
    eprintln!("{indent}{}", with_symbol(&summary::progress_line(event, texts)));
}
