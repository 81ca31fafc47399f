//! The one observation loop that all clients share.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use history::read::{Filter, Timeline};
use messages::Texts;
use model::{Cluster, HostName};
use ops::history::Report;
use ops::{Failure, Reason};
use planner::health::{Health, State as Verdict};
use tokio::sync::{Semaphore, watch};
use tokio::time::Instant;
use wire::Note;

use super::clock::{DualClockInstant, local_ms, millis};
use super::down_since::{DownSince, Tracker};
use super::resources::Samples;
use super::{run_exclusively, status};
use crate::api::{ClusterStatus, Stage};
use crate::source::{Observation, ObserveError, Source};

/// The first observation waits half an interval, within these bounds, for start times from the history. On a
/// control host that has just taken over the virtual IP, this wait delays the display of the failure.
const MIN_HISTORY_WAIT: Duration = Duration::from_millis(250);
const MAX_HISTORY_WAIT: Duration = Duration::from_secs(1);

/// State shared by the background tasks and the requests.
pub(super) struct Shared {
    pub source: Arc<dyn Source>,
    pub state: watch::Sender<State>,
    pub last_request: watch::Sender<Instant>,
    pub resources: watch::Sender<Option<Samples>>,
    /// One read of the history at a time bounds the memory that clients can demand.
    history_semaphore: Arc<Semaphore>,
}

#[derive(Clone)]
pub(super) struct State {
    pub stage: Stage,
    pub failure: Option<Arc<Failure>>,
    pub revision: u64,
    /// The latest observation that succeeded.
    pub latest: Option<Arc<TimedObservation>>,
    /// Unlike `latest`, it is kept while the loop is idle.
    pub cluster: Option<Arc<Cluster>>,
}

pub(super) struct TimedObservation {
    pub observation: Observation,
    pub down_since: DownSince,
    /// Whether a later observation may add entries to `down_since`.
    pub is_loading_start_times: bool,
    /// When the observation started, which bounds the age of its data.
    pub started: DualClockInstant,
    received: DualClockInstant,
}

impl TimedObservation {
    /// The current time on the cluster's clock.
    pub fn now_ms(&self) -> i64 {
        self.observation.at_ms.saturating_add_unsigned(millis(self.received.age()))
    }

    pub fn status(&self, texts: &Texts) -> ClusterStatus {
        status::view(&self.observation, &self.down_since, texts)
    }
}

impl State {
    pub fn now_ms(&self) -> i64 {
        self.latest.as_ref().map_or_else(local_ms, |seen| seen.now_ms())
    }
}

impl Shared {
    pub fn new(source: Arc<dyn Source>) -> Self {
        let state = State { stage: Stage::Connecting, failure: None, revision: 0, latest: None, cluster: None };
        let (state, demand) = (watch::Sender::new(state), watch::Sender::new(Instant::now()));
        let resources = watch::Sender::new(None);
        Self { source, state, last_request: demand, resources, history_semaphore: Arc::new(Semaphore::new(1)) }
    }

    /// Reads the agents' metrics, and keeps the hosts' resources, which then cost no request of their own.
    pub async fn metrics(&self) -> Result<BTreeMap<HostName, String>, Failure> {
        let scraped = self.source.metrics().await;
        self.resources.send_replace(scraped.as_ref().ok().map(Samples::new));
        scraped
    }

    pub fn history(&self, filter: Filter) -> impl Future<Output = Result<Report<Timeline>, Failure>> + Send + use<> {
        let source = Arc::clone(&self.source);
        run_exclusively(Arc::clone(&self.history_semaphore), async move { source.history(filter).await })
    }
}

/// Observes until no client has sent a request for `idle_after`, and resumes on the next request.
pub(super) async fn run(shared: Arc<Shared>, idle_after: Duration) {
    let mut demand = shared.last_request.subscribe();
    let mut observer = Observer { shared: &shared, tracker: Tracker::default(), rendered: None };
    loop {
        let is_idle = demand.borrow_and_update().elapsed() >= idle_after;
        if is_idle {
            // The next client gets no data at all rather than old data.
            observer.publish_unobserved(Stage::Connecting, None);
            if demand.changed().await.is_err() {
                return;
            }
        }
        let (next, started) = (Instant::now() + shared.source.interval(), DualClockInstant::now());
        if shared.source.is_paused() {
            observer.publish_unobserved(Stage::Connecting, None);
        } else {
            let outcome = observer.observe(next).await;
            observer.publish(outcome, started).await;
        }
        tokio::time::sleep_until(next).await;
    }
}

struct Observer<'s> {
    shared: &'s Shared,
    tracker: Tracker,
    /// The status of the current revision in one language, to detect changes.
    rendered: Option<ClusterStatus>,
}

impl Observer<'_> {
    /// Observes once. A missing cluster file or host key fails immediately, so a source that is still busy at `due` is
    /// reported as connecting.
    async fn observe(&mut self, due: Instant) -> Result<Observation, ObserveError> {
        let shared = self.shared;
        let mut observing = shared.source.observe();
        if let Ok(outcome) = tokio::time::timeout_at(due, &mut observing).await {
            return outcome;
        }
        let was_blocked = [Stage::NoFile, Stage::NotConnected].contains(&shared.state.borrow().stage);
        if was_blocked {
            self.publish_unobserved(Stage::Connecting, None);
        }
        observing.await
    }

    async fn publish(&mut self, outcome: Result<Observation, ObserveError>, started: DualClockInstant) {
        let (stage, failure) = match outcome {
            Ok(Observation { health, .. }) if health.state == Verdict::Lost && report::status::is_unknown(&health) => {
                (Stage::Unavailable, Some(no_host_reached(&health)))
            }
            Ok(observation) => return self.publish_observation(observation, started).await,
            Err(ObserveError::NoFile(failure)) => (Stage::NoFile, failure),
            Err(ObserveError::NotConnected(failure)) => (Stage::NotConnected, Some(failure)),
            Err(ObserveError::NotDeployed) => (Stage::NotDeployed, None),
            Err(ObserveError::Failed(failure)) => (Stage::Unavailable, Some(failure)),
        };
        self.publish_unobserved(stage, failure);
    }

    async fn publish_observation(&mut self, mut observation: Observation, started: DualClockInstant) {
        let received = DualClockInstant::now();
        self.tracker.update(&observation, |filter| self.shared.history(filter));
        let is_first = self.rendered.is_none();
        if is_first && self.tracker.is_loading_start_times() {
            let limit = (self.shared.source.interval() / 2).clamp(MIN_HISTORY_WAIT, MAX_HISTORY_WAIT);
            self.tracker.wait_for_start_times(&observation.health, limit).await;
            // The clients that wait for this observation are not idle.
            self.shared.last_request.send_replace(Instant::now());
        }
        observation.health.remarks.extend(self.tracker.partition_remark());
        let (down_since, is_dating) = (self.tracker.down_since(), self.tracker.is_loading_start_times());
        let seen = Arc::new(TimedObservation {
            observation,
            down_since,
            is_loading_start_times: is_dating,
            started,
            received,
        });
        let rendered = Some(seen.status(&Texts::choose(Some("en"))));
        let has_changed = std::mem::replace(&mut self.rendered, rendered) != self.rendered;
        self.shared.state.send_modify(|state| {
            let (revision, cluster) = (state.revision + u64::from(has_changed), Arc::clone(&seen.observation.cluster));
            *state =
                State { stage: Stage::Observed, failure: None, revision, latest: Some(seen), cluster: Some(cluster) };
        });
    }

    fn publish_unobserved(&mut self, stage: Stage, failure: Option<Failure>) {
        // While nothing is observed, a member may recover and fail again, so the start times are discarded.
        self.tracker = Tracker::default();
        self.shared.state.send_modify(|state| {
            (state.stage, state.failure) = (stage, failure.map(Arc::new));
            if stage != Stage::Unavailable {
                state.revision += u64::from(self.rendered.take().is_some());
                state.latest = None;
                state.cluster.take_if(|_| stage != Stage::Connecting);
            }
        });
    }
}

fn no_host_reached(health: &Health) -> Failure {
    let causes = health.hosts.iter().filter_map(|host| Some((host.host.to_string(), host.notes.first()?.clone())));
    let cause = Failure::failed(Reason::Hosts(causes.collect()));
    Failure { cause: Some(Box::new(cause)), ..Failure::failed(Note::new("console-no-host-reached")) }
}
