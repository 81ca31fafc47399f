//! Coordinates the views' data source with the operations that the console runs on the same hosts.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use futures_util::future::BoxFuture;
use history::read::{Filter, Timeline};
use model::HostName;
use ops::Failure;
use ops::backup::Listing;
use ops::history::Report;

use crate::source::{Observation, ObserveError, Source};

/// Shorter than any run that logs in to a host.
const RUN_CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// Wraps a source. Until a cluster has been seen, observation pauses during a run, because both would upload the
/// binary. After a run, unreachable hosts are retried immediately.
pub struct RunAwareSource {
    new_source: Box<dyn Fn() -> Arc<dyn Source> + Send + Sync>,
    is_running: Box<dyn Fn() -> bool + Send + Sync>,
    source: Mutex<Arc<dyn Source>>,
    has_seen_cluster: AtomicBool,
    /// Whether there was no cluster, or not even a file, at some time since a cluster was last seen.
    expects_no_cluster: AtomicBool,
    /// Whether `NotDeployed` was reported without observing, during a run that may deploy the cluster.
    has_assumed_undeployed: AtomicBool,
    /// Whether the latest observation reached all hosts.
    has_reached_all: AtomicBool,
    /// Whether a run was active since the latest observation outside a run.
    has_run: AtomicBool,
}

impl RunAwareSource {
    /// Each source that `new_source` returns must try all hosts immediately.
    pub fn start(
        new_source: impl Fn() -> Arc<dyn Source> + Send + Sync + 'static,
        is_running: impl Fn() -> bool + Send + Sync + 'static,
    ) -> Arc<Self> {
        let this = Arc::new(Self {
            source: Mutex::new(new_source()),
            new_source: Box::new(new_source),
            is_running: Box::new(is_running),
            has_seen_cluster: AtomicBool::new(false),
            expects_no_cluster: AtomicBool::new(false),
            has_assumed_undeployed: AtomicBool::new(false),
            has_reached_all: AtomicBool::new(false),
            has_run: AtomicBool::new(false),
        });
        tokio::spawn(poll_for_runs(Arc::downgrade(&this)));
        this
    }

    fn source(&self) -> Arc<dyn Source> {
        Arc::clone(&self.source.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn check_for_run(&self) -> bool {
        let is_running = (self.is_running)();
        self.has_run.fetch_or(is_running, Relaxed);
        is_running
    }
}

/// Detects runs that begin and end between two observations.
async fn poll_for_runs(source: Weak<RunAwareSource>) {
    while source.upgrade().map(|source| source.check_for_run()).is_some() {
        tokio::time::sleep(RUN_CHECK_INTERVAL).await;
    }
}

impl Source for RunAwareSource {
    fn interval(&self) -> Duration {
        self.source().interval()
    }

    fn is_paused(&self) -> bool {
        if self.check_for_run() {
            !self.has_seen_cluster.load(Relaxed) && !self.expects_no_cluster.load(Relaxed)
        } else {
            // Pause once to clear the assumed `NotDeployed`: the first observation after the run can take a while.
            self.has_assumed_undeployed.swap(false, Relaxed)
        }
    }

    fn observe(&self) -> BoxFuture<'_, Result<Observation, ObserveError>> {
        Box::pin(async {
            let is_running = self.check_for_run();
            if is_running && !self.has_seen_cluster.load(Relaxed) && self.expects_no_cluster.load(Relaxed) {
                self.has_assumed_undeployed.store(true, Relaxed);
                return Err(ObserveError::NotDeployed);
            }
            let run_has_ended = !is_running && self.has_run.swap(false, Relaxed);
            let starts_over = run_has_ended && !self.has_reached_all.load(Relaxed);
            let mut source = if starts_over { (self.new_source)() } else { self.source() };
            let mut outcome = source.observe().await;
            if starts_over && matches!(outcome, Err(ObserveError::NoFile(Some(_)))) {
                // Only the previous source has the last valid file.
                source = self.source();
                outcome = source.observe().await;
            }
            // Replace the source only now, so that the previous one serves other reads during the observation.
            *self.source.lock().unwrap_or_else(PoisonError::into_inner) = source;
            let hosts = outcome.as_ref().map(|it| it.health.hosts.as_slice()).unwrap_or_default();
            self.has_reached_all.store(outcome.is_ok() && hosts.iter().all(|host| host.reached), Relaxed);
            if hosts.iter().any(|host| host.reached) || matches!(outcome, Err(ObserveError::NotDeployed)) {
                self.has_seen_cluster.store(outcome.is_ok(), Relaxed);
            }
            if outcome.is_ok() || matches!(outcome, Err(ObserveError::NotDeployed | ObserveError::NoFile(None))) {
                self.expects_no_cluster.store(outcome.is_err(), Relaxed);
            }
            outcome
        })
    }

    fn metrics(&self) -> BoxFuture<'_, Result<BTreeMap<HostName, String>, Failure>> {
        let source = self.source();
        Box::pin(async move { source.metrics().await })
    }

    fn history(&self, filter: Filter) -> BoxFuture<'_, Result<Report<Timeline>, Failure>> {
        let source = self.source();
        Box::pin(async move { source.history(filter).await })
    }

    fn backups(&self) -> BoxFuture<'_, Result<Option<Listing>, Failure>> {
        let source = self.source();
        Box::pin(async move { source.backups().await })
    }
}
