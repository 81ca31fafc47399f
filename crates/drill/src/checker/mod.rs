//! Checks a history for lost and unexpected writes, inconsistent reads, concurrent writers and outages.
//!
//! The checker has no I/O and no knowledge of the engines. It assumes only that an operation took effect between its
//! start and its end, measured by one clock. Operations that overlap in time may take effect in either order.

mod availability;
mod overlap;
mod percentiles;
mod reads;
mod register;
mod writes;

use components::Capability;
use serde::{Deserialize, Serialize};

use crate::history::{FinalState, History, Value};

pub use availability::{Availability, Lag, Outage, Tally, tally};
pub use overlap::{MIN_FAILBACK_US, Overlap};
pub use percentiles::{RoundStats, percentile};
pub use reads::ReadAnomaly;
pub use writes::{DuplicateValue, LostWrite, UnexpectedValue, UnknownWrites};

/// The capability whose workload is a single register that stores only the latest value. [`register`] checks it.
const REGISTER_CAPABILITY: Capability = Capability::Platform;

/// The result of a check. [`Findings::anomaly_kinds`] summarizes the anomalies.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Findings {
    /// Acknowledged writes that are missing from at least one copy at the end.
    pub lost: Vec<LostWrite>,
    /// Stored values that were never sent, or whose write was refused.
    #[serde(rename = "strangers")]
    pub unexpected: Vec<UnexpectedValue>,
    /// Values that were sent once and stored more than once.
    pub repeated: Vec<DuplicateValue>,
    /// The final state of writes with an unknown outcome.
    #[serde(rename = "guesses")]
    pub unknown_writes: Vec<UnknownWrites>,
    /// Non-monotonic reads: they returned less than the same reader had seen before.
    pub went_back: Vec<ReadAnomaly>,
    /// Reads that missed a write that was acknowledged before they were sent and was not lost.
    pub stale: Vec<ReadAnomaly>,
    /// Reads that returned a value that no client had sent yet.
    pub phantoms: Vec<ReadAnomaly>,
    /// Hosts that acknowledged database writes concurrently.
    pub overlaps: Vec<Overlap>,
    /// Availability for each kind of client.
    pub services: Vec<Availability>,
    /// Clients that fell behind their schedule, which makes their outage times less precise.
    pub lags: Vec<Lag>,
    /// Data that was not read back, and so is unverified.
    pub unread: Vec<Unread>,
}

/// A copy that was not read back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unread {
    pub capability: Capability,
    /// `None` for the application's view.
    pub host: Option<String>,
    pub reason: String,
}

/// A kind of consistency anomaly.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AnomalyKind {
    Lost,
    #[serde(rename = "stranger")]
    Unexpected,
    Repeated,
    WentBack,
    Stale,
    Phantom,
    TwoWriters,
}

/// Checks a history, and compares it with `final_state`. Without that, as while the workload is running, lost,
/// duplicate and unexpected writes are not checked.
pub fn check(history: &History, final_state: Option<&FinalState>) -> Findings {
    let mut findings = Findings { overlaps: overlap::find(history, MIN_FAILBACK_US), ..Findings::default() };
    let write_index = writes::WriteIndex::new(history);
    if let Some(final_state) = final_state {
        write_index.compare(final_state, &mut findings);
    }
    reads::check(history, &write_index, &mut findings);
    register::check(history, &write_index, final_state.is_some(), &mut findings);
    findings.services = availability::measure_all(history);
    findings.lags = availability::lags(history);
    findings
}

impl Findings {
    pub fn anomaly_kinds(&self) -> Vec<AnomalyKind> {
        [
            (AnomalyKind::Lost, self.lost.is_empty()),
            (AnomalyKind::Unexpected, self.unexpected.is_empty()),
            (AnomalyKind::Repeated, self.repeated.is_empty()),
            (AnomalyKind::WentBack, self.went_back.is_empty()),
            (AnomalyKind::Stale, self.stale.is_empty()),
            (AnomalyKind::Phantom, self.phantoms.is_empty()),
            (AnomalyKind::TwoWriters, self.overlaps.is_empty()),
        ]
        .into_iter()
        .filter_map(|(kind, none)| (!none).then_some(kind))
        .collect()
    }

    /// The statistics of the clients that measure the capability's availability.
    pub fn availability_of(&self, capability: Capability) -> Option<&Availability> {
        let kind = crate::history::ClientKind::for_capability(capability);
        self.services.iter().find(|s| s.capability == capability && s.kind == kind)
    }
}

/// The highest sequence number of `writer` among `values`, or 0.
fn highest(values: &[Value], writer: u16) -> u64 {
    values.iter().filter(|v| v.writer == writer).map(|v| v.sequence).max().unwrap_or(0)
}
