//! Where the views get their data: over SSH on the operator's machine, or from the agents on a control host.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use history::read::{Filter, Timeline};
use model::{Cluster, HostName};
use ops::Failure;
use ops::backup::Listing;
use ops::history::Report;
use planner::health::Health;
use wire::ProbeReport;

/// The cluster at one moment.
pub struct Observation {
    /// As it was applied last.
    pub cluster: Arc<Cluster>,
    pub health: Health,
    /// Of the reachable hosts.
    pub reports: BTreeMap<HostName, Vec<ProbeReport>>,
    /// Cluster time, which the history uses.
    pub at_ms: i64,
}

/// Why there is no observation.
pub enum Unobserved {
    NoFile(Option<Failure>),
    NotConnected(Failure),
    NotDeployed,
    Failed(Failure),
}

/// Each method returns within a bounded time, whichever hosts are down. They may be called concurrently.
pub trait Source: Send + Sync {
    /// The shortest time between two observations.
    fn interval(&self) -> std::time::Duration;

    /// Whether it must not be asked to observe now. The views then show that the console is connecting.
    fn is_paused(&self) -> bool {
        false
    }

    fn observe(&self) -> BoxFuture<'_, Result<Observation, Unobserved>>;

    /// The Prometheus metrics of each reachable agent.
    fn metrics(&self) -> BoxFuture<'_, Result<BTreeMap<HostName, String>, Failure>>;

    fn history(&self, filter: Filter) -> BoxFuture<'_, Result<Report<Timeline>, Failure>>;

    /// `None` if this source has no access to the backup target.
    fn backups(&self) -> BoxFuture<'_, Result<Option<Listing>, Failure>>;
}
