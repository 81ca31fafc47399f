//! Failure and repair rates, with defaults for those that the cluster file omits.
//!
//! The defaults are for comparing designs, not for predicting downtime. A site's own records are more accurate, and can
//! be set with `availability`, per host or for the cluster.

use model::{Cluster, Host};
use serde::Serialize;

use crate::loss::Loss;

/// Mean time between failures and mean time to repair, in hours.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Rate {
    pub mtbf_hours: f64,
    pub mttr_hours: f64,
}

impl Rate {
    /// MTTR / (MTBF + MTTR), the steady state of a repairable item (IEC 61078, with MTBF counted from repair to
    /// failure).
    pub fn unavailability(self) -> f64 {
        self.mttr_hours / (self.mtbf_hours + self.mttr_hours)
    }
}

/// The default for a host, with its disk, power supply and network card. Assumes 4.3 months between failures, of the
/// order that Ford et al. report for nodes of a large fleet ("Availability in Globally Distributed Storage Systems",
/// OSDI 2010), and a repair within four working hours.
pub const HOST: Rate = Rate { mtbf_hours: 3139.0, mttr_hours: 4.0 };

/// A process that stays down despite systemd's restarts, and needs an operator. Our assumption: twice a year for half
/// an hour.
pub const COMPONENT: Rate = Rate { mtbf_hours: 4380.0, mttr_hours: 0.5 };

/// A rack with its power and switch. Assumes 10.2 years between failures, similar to the racks in the paper cited at
/// [`HOST`], and a repair within four hours.
pub const DOMAIN: Rate = Rate { mtbf_hours: 89_352.0, mttr_hours: 4.0 };

/// The network path to a failure domain. Our assumption: once in five years for an hour.
pub const PARTITION: Rate = Rate { mtbf_hours: 43_800.0, mttr_hours: 1.0 };

/// An external dependency. Our assumption: 99.9 % available, with outages of an hour.
pub const EXTERNAL: Rate = Rate { mtbf_hours: 999.0, mttr_hours: 1.0 };

/// The rate of a loss in this cluster: the host's own, the cluster's, or the defaults above.
pub fn rate_of(cluster: &Cluster, loss: &Loss) -> Rate {
    let host = match loss {
        Loss::Host(name) => cluster.host(name),
        _ => None,
    };
    rate_with_host(cluster, loss, host)
}

/// Like [`rate_of`], for callers that have already looked up the host.
pub(crate) fn rate_with_host(cluster: &Cluster, loss: &Loss, host: Option<&Host>) -> Rate {
    let configured = &cluster.availability;
    let (per_host, cluster_wide, default) = match loss {
        Loss::Host(_) => (host.and_then(|h| h.availability), configured.host, HOST),
        Loss::Component { .. } => (None, configured.component, COMPONENT),
        Loss::Domain { .. } => (None, configured.domain, DOMAIN),
        Loss::Cut { .. } => (None, configured.cut, PARTITION),
        Loss::Outside(_) => (None, configured.outside, EXTERNAL),
    };
    let configured = per_host.or(cluster_wide);
    configured.map_or(default, |a| Rate { mtbf_hours: a.mtbf_hours, mttr_hours: a.mttr_hours })
}

/// Minutes per year, averaged over leap years.
const YEAR_MINUTES: f64 = 365.2425 * 24.0 * 60.0;

/// An availability in common units.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Availability {
    /// The fraction of time in which the capability works.
    pub availability: f64,
    /// −log₁₀ of the unavailability; `None` if the capability cannot fail.
    pub nines: Option<f64>,
    pub minutes_per_year: f64,
}

impl Availability {
    pub fn new(unavailability: f64) -> Self {
        Self {
            availability: 1.0 - unavailability,
            nines: (unavailability > 0.0).then(|| -unavailability.log10()),
            minutes_per_year: unavailability * YEAR_MINUTES,
        }
    }
}
