//! Failure rates and repair times from the cluster file.

use serde::{Deserialize, Serialize};

/// Mean time between failures and mean time to repair, in hours. Both are positive and finite, and MTTR < MTBF.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Availability {
    pub mtbf_hours: f64,
    pub mttr_hours: f64,
}

/// MTBF and MTTR for each kind of failure. `None` selects the default of the availability calculation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Availabilities {
    /// Failure of a host that has no figures of its own.
    pub host: Option<Availability>,
    /// Failure of a component on a host.
    pub component: Option<Availability>,
    /// Failure of all hosts of a failure domain at once.
    pub domain: Option<Availability>,
    /// Loss of the network connection to a failure domain.
    pub cut: Option<Availability>,
    /// Failure of an external service.
    pub outside: Option<Availability>,
}
