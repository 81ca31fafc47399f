//! The predicted and the observed result of a capability in a trial, and their wording.

use components::Capability;
use drill::{CapabilityObservation, Observed, TrialReport};
use messages::Texts;

/// The text for a result of [`TrialReport::expected_to_serve`].
pub fn describe_prediction(predicted: Option<Option<bool>>, texts: &Texts) -> String {
    texts.plain(match predicted {
        Some(Some(true)) => "page-serves",
        Some(Some(false)) => "page-is-lost",
        Some(None) => "page-may-be-lost",
        None => "page-no-promise",
    })
}

pub fn describe_observation(observed: Observed, texts: &Texts) -> String {
    texts.plain(match observed {
        Observed::Served => "page-observed-served",
        Observed::Lost => "page-observed-lost",
        Observed::Unsteady => "page-observed-unsteady",
        Observed::NotAsked => "page-observed-not-asked",
    })
}

/// The prediction and the observation for one capability.
pub fn predicted_and_observed(
    trial: &TrialReport,
    capability: Capability,
) -> (Option<Option<bool>>, Option<&CapabilityObservation>) {
    let predicted = trial.expected_to_serve(capability);
    let seen = trial.observation.as_ref().and_then(|o| o.capabilities.iter().find(|c| c.capability == capability));
    (predicted, seen)
}
