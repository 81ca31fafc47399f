//! Compares the observation of a trial with its saved prediction. No I/O.

use components::Capability;
use serde::{Deserialize, Serialize};
use wire::Note;

use crate::prediction::{AddressHolders, Holders, Prediction, Reads};

/// The state of a capability during the fault, after the time allowed for a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Observed {
    /// Operations succeeded all the time.
    Served,
    /// No operation succeeded.
    Lost,
    /// Operations failed intermittently until the end.
    Unsteady,
    /// No client used it.
    NotAsked,
}

/// The observation of one capability in one trial.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CapabilityObservation {
    pub capability: Capability,
    pub observed: Observed,
    /// The longest outage, from the first failed operation to the next successful one. `None` if there was none.
    pub gap_ms: Option<f64>,
    /// The upper bound of that outage: from the last successful operation to the next one.
    pub gap_at_most_ms: Option<f64>,
}

/// The result of the data consistency checks.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DataObservation {
    pub acknowledged: u64,
    /// Acknowledged writes that are missing.
    pub lost: Vec<String>,
    /// Stored values that were never sent.
    pub invented: Vec<String>,
    /// Duplicated values.
    pub twice: Vec<String>,
    /// Non-monotonic and stale reads.
    pub back_in_time: Vec<String>,
    /// Two hosts that acknowledged writes at the same time.
    pub two_writers: Vec<String>,
    /// Writes with an unknown outcome: how many took effect, and how many did not.
    pub unknown_written: u64,
    pub unknown_not_written: u64,
    /// Copies that were not read back, and so are unverified.
    #[serde(default)]
    pub unread: Vec<String>,
}

/// The sampled holders of the virtual IPs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HolderObservation {
    pub samples: u64,
    /// The longest time for which two hosts held the same address outside the fault, in milliseconds.
    pub two_ms: u64,
    /// The same during the fault, when the hosts may be unable to reach each other.
    pub two_apart_ms: u64,
    /// The holders when the fault was injected.
    pub at_fault: AddressHolders,
}

/// All observations of one trial.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Observation {
    pub capabilities: Vec<CapabilityObservation>,
    pub data: DataObservation,
    pub holders: HolderObservation,
    /// Milliseconds from the end of the fault until the cluster was healthy, or `None` after a timeout.
    pub whole_after_ms: Option<u64>,
    /// The problems that remained at the timeout, each with its location.
    #[serde(default)]
    pub not_well: Vec<(String, Note)>,
    /// Descriptions of the drill's leftovers.
    pub residue: Vec<String>,
}

/// A deviation from the prediction.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Difference {
    Capability {
        capability: Capability,
        predicted_to_serve: bool,
        observed: Observed,
    },
    /// Clients used a capability that has no prediction.
    NotPredicted {
        capability: Capability,
    },
    LostWrites {
        count: usize,
    },
    InventedWrites {
        count: usize,
    },
    DoubledWrites {
        count: usize,
    },
    /// Non-monotonic or stale reads.
    BackInTime {
        count: usize,
    },
    TwoWriters {
        count: usize,
    },
    /// Two hosts held the same virtual IP for too long.
    TwoHolders {
        ms: u64,
        allowed_ms: u64,
    },
    /// Copies that were not read back.
    Unread {
        what: Vec<String>,
    },
    /// The cluster did not recover in time.
    NotWhole {
        what: Vec<(String, Note)>,
    },
    Residue {
        what: Vec<String>,
    },
}

/// Whether the observed state matches the prediction. `None` allows either stable state.
pub fn matches_prediction(serves: Option<bool>, observed: Observed) -> bool {
    match observed {
        Observed::NotAsked => true,
        Observed::Served => serves != Some(false),
        Observed::Lost => serves != Some(true),
        Observed::Unsteady => false,
    }
}

/// Lists the deviations. Empty if everything was as predicted and no acknowledged write is missing.
pub fn differences(prediction: &Prediction, observation: &Observation) -> Vec<Difference> {
    let mut found = Vec::new();
    for seen in &observation.capabilities {
        let Some(predicted) = prediction.capabilities.iter().find(|p| p.capability == seen.capability) else {
            found.push(Difference::NotPredicted { capability: seen.capability });
            continue;
        };
        let (capability, observed) = (seen.capability, seen.observed);
        let serves = predicted.expected.serves(&observation.holders.at_fault);
        // The platform's pods may be rescheduled at any moment of the fault.
        let may_be_unstable = serves.is_none() && (prediction.trial.is_partial() || capability == Capability::Platform);
        if !may_be_unstable && !matches_prediction(serves, observed) {
            found.push(Difference::Capability { capability, predicted_to_serve: serves.unwrap_or(true), observed });
        }
    }
    let data = &observation.data;
    let stale_reads = match prediction.reads {
        Reads::Current => data.back_in_time.len(),
        Reads::MayBeLate => 0,
    };
    let counted = [
        (data.lost.len(), Difference::LostWrites { count: data.lost.len() }),
        (data.invented.len(), Difference::InventedWrites { count: data.invented.len() }),
        (data.twice.len(), Difference::DoubledWrites { count: data.twice.len() }),
        (stale_reads, Difference::BackInTime { count: stale_reads }),
        (data.two_writers.len(), Difference::TwoWriters { count: data.two_writers.len() }),
    ];
    found.extend(counted.into_iter().filter(|(count, _)| *count > 0).map(|(_, difference)| difference));
    if !data.unread.is_empty() {
        found.push(Difference::Unread { what: data.unread.clone() });
    }
    let seen = &observation.holders;
    let (ms, allowed_ms) = match prediction.holders {
        Holders::One => (seen.two_ms.max(seen.two_apart_ms), 0),
        Holders::TwoUntilHeard { within_ms } => (seen.two_ms, within_ms),
    };
    if ms > allowed_ms {
        found.push(Difference::TwoHolders { ms, allowed_ms });
    }
    if observation.whole_after_ms.is_none() {
        found.push(Difference::NotWhole { what: observation.not_well.clone() });
    }
    if !observation.residue.is_empty() {
        found.push(Difference::Residue { what: observation.residue.clone() });
    }
    found
}
