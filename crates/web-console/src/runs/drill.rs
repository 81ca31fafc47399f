//! The trials of a drill, predicted and observed.

use std::sync::Arc;

use drill::conduct::ProgressEvent;
use drill::{Expected, NotTested, Observed, Outcome, Prediction, Report, TrialReport};
use messages::Texts;
use report::drill::summary;
use report::drill::trial::{describe_difference, describe_observation, describe_prediction, predicted_and_observed};

use crate::api::{Block, Message, Named, StepState, TrialCapability, TrialView};

/// One round of trials, which run in order.
#[derive(Clone)]
pub struct DrillProgress {
    predictions: Arc<[Prediction]>,
    not_tested: Arc<[NotTested]>,
    ended: Vec<Arc<TrialReport>>,
    /// The latest event of the current trial.
    last_event: Option<ProgressEvent>,
    is_over: bool,
}

impl DrillProgress {
    pub fn new(predictions: &[Prediction], not_tested: &[NotTested]) -> Self {
        Self {
            predictions: predictions.into(),
            not_tested: not_tested.into(),
            ended: vec![],
            last_event: None,
            is_over: false,
        }
    }

    pub fn record(&mut self, event: &ProgressEvent) {
        self.last_event = match event {
            ProgressEvent::Ended { trial } => {
                self.ended.push(Arc::new(TrialReport { timeline: Default::default(), ..(**trial).clone() }));
                None
            }
            other => Some(other.clone()),
        };
    }

    pub fn end(&mut self, report: &Report) {
        (self.not_tested, self.is_over) = (report.not_tested.as_slice().into(), true);
    }

    pub fn block(&self, texts: &Texts) -> Block {
        let remaining = self.predictions.iter().skip(self.ended.len()).enumerate().map(|(index, prediction)| {
            let (state, detail) = match self.last_event.as_ref().filter(|_| index == 0) {
                _ if self.is_over => (StepState::Skipped, None),
                None => (StepState::Pending, Some(summary::predicted_outages(prediction, texts))),
                Some(ProgressEvent::Begins { .. }) => (StepState::Running, None),
                Some(event) => (StepState::Running, Some(summary::progress_line(event, texts).text)),
            };
            TrialView { state, detail, ..predicted_trial_view(prediction, texts) }
        });
        Block::Drill {
            trials: self.ended.iter().map(|trial| ended_trial_view(trial, texts)).chain(remaining).collect(),
            not_tested: self
                .not_tested
                .iter()
                .map(|it| Message::from_note(&it.why, texts).with_host(&it.what))
                .collect(),
        }
    }
}

fn predicted_trial_view(prediction: &Prediction, texts: &Texts) -> TrialView {
    let capabilities = prediction.capabilities.iter().map(|forecast| {
        let serves = match forecast.expected {
            Expected::Serves => Some(true),
            Expected::Lost => Some(false),
            Expected::LostIfHeld(_) | Expected::Open => None,
        };
        let capability = Named::capability(forecast.capability.id(), texts);
        TrialCapability {
            capability,
            predicted: describe_prediction(Some(serves), texts),
            observed: None,
            gap_ms: None,
        }
    });
    TrialView {
        fault: prediction.trial.name.clone(),
        state: StepState::Pending,
        detail: None,
        capabilities: capabilities.collect(),
        differences: vec![],
        recovered_after_ms: None,
        acknowledged_writes: None,
        lost_writes: None,
    }
}

fn ended_trial_view(trial: &TrialReport, texts: &Texts) -> TrialView {
    let capabilities = trial.prediction.capabilities.iter().map(|it| {
        let (expected, seen) = predicted_and_observed(trial, it.capability);
        TrialCapability {
            capability: Named::capability(it.capability.id(), texts),
            predicted: describe_prediction(expected, texts),
            observed: trial
                .observation
                .is_some()
                .then(|| describe_observation(seen.map_or(Observed::NotAsked, |it| it.observed), texts)),
            gap_ms: seen.and_then(|seen| seen.gap_ms),
        }
    });
    let observation = trial.observation.as_ref();
    TrialView {
        fault: trial.prediction.trial.name.clone(),
        state: match trial.outcome {
            Outcome::Passed => StepState::Done,
            Outcome::Failed => StepState::Failed,
            Outcome::NotRun(_) => StepState::Skipped,
        },
        detail: Some(summary::outcome(&trial.outcome, texts).text),
        capabilities: capabilities.collect(),
        differences: trial.differences.iter().map(|difference| describe_difference(difference, texts)).collect(),
        recovered_after_ms: observation.and_then(|it| it.whole_after_ms),
        acknowledged_writes: observation.map(|it| it.data.acknowledged),
        lost_writes: observation.map(|it| it.data.lost.len() as u64),
    }
}
