//! Injects faults into a running cluster, and compares the observed effects with the predicted ones.

pub mod conduct;
mod lab;
mod prediction;
mod report;
mod soak;
mod trial;
mod verdict;

pub use lab::{CancelUndo, Lab, LabFault};
pub use prediction::{AddressHolders, CapabilityPrediction, Expected, Holders, Prediction, Reads};
pub use report::{Downtime, Hold, NotTested, Outcome, Report, Settings, Span, Timeline, TrialReport};
pub use soak::soak;
pub use trial::{
    ALWAYS_EXERCISED, AllowedMethods, HostFault, InjectionMethod, ParseFaultError, Partition, Trial, parse, trials,
};
pub use verdict::{
    CapabilityObservation, DataObservation, Difference, HolderObservation, Observation, Observed, differences,
    matches_prediction,
};

pub mod checker;
pub mod history;
pub mod workload;
