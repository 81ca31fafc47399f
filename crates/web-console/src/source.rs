//! The views' data source: SSH on the operator's machine, or the agents on a control host.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use history::read::{Filter, Timeline};
use model::{Cluster, HostName};
use ops::Failure;
use ops::backup::Listing;
use ops::history::Report;
use planner::health::Health;
use wire::{Note, ProbeReport};

/// A snapshot of the cluster's state.
pub struct Observation {
    /// The last applied configuration.
    pub cluster: Arc<Cluster>,
    pub health: Health,
    /// The probe results of the reachable hosts.
    pub reports: BTreeMap<HostName, Vec<ProbeReport>>,
    /// The time of the observation on the cluster's clock, which the history also uses.
    pub at_ms: i64,
}

pub enum ObserveError {
    /// The cluster file is missing (`None`) or invalid.
    NoFile(Option<Failure>),
    NotConnected(Failure),
    NotDeployed,
    Failed(Failure),
}

impl From<ObserveError> for Failure {
    fn from(why: ObserveError) -> Self {
        match why {
            ObserveError::NoFile(None) => Self::failed(Note::new("console-no-file")),
            ObserveError::NotDeployed => Self::failed(Note::new("not-deployed")),
            ObserveError::NoFile(Some(failure))
            | ObserveError::NotConnected(failure)
            | ObserveError::Failed(failure) => failure,
        }
    }
}

/// Each method returns within a bounded time, whichever hosts are down. They may be called concurrently.
pub trait Source: Send + Sync {
    /// The shortest time between two observations.
    fn interval(&self) -> std::time::Duration;

    /// Whether `observe` must not be called now. The views then show that the console is connecting.
    fn is_paused(&self) -> bool {
        false
    }

    fn observe(&self) -> BoxFuture<'_, Result<Observation, ObserveError>>;

    /// The Prometheus metrics of each reachable agent.
    fn metrics(&self) -> BoxFuture<'_, Result<BTreeMap<HostName, String>, Failure>>;

    fn history(&self, filter: Filter) -> BoxFuture<'_, Result<Report<Timeline>, Failure>>;

    /// `None` if this source has no access to the backup target.
    fn backups(&self) -> BoxFuture<'_, Result<Option<Listing>, Failure>>;
}
