//! The views' state, and the background tasks that keep it current while clients request it.

use std::sync::Arc;
use std::time::Duration;

use futures_util::Stream;
use messages::Texts;
use model::{Cluster, HostName};
use ops::Failure;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};
use wire::Note;

use super::alerts::{self, Evaluation};
use super::clock::millis;
use super::observer::{self, Shared, State, TimedObservation};
use super::{backups, certificates, status, timeline};
use crate::api::{
    AlertsView, BackupsView, CertificateView, HistoryQuery, HistoryView, Live, ProbeQuery, ProbeResult, ResourcesView,
    Stage,
};
use crate::events::HEARTBEAT;
use crate::source::Source;

const IDLE_AFTER: Duration = Duration::from_secs(60);
/// Data is stale after this many intervals. An observation takes several if it has to wait for a host that has just
/// failed.
const STALE_INTERVALS: u32 = 6;
const MIN_STALE_AGE: Duration = Duration::from_secs(5);
/// How long a request waits for the first result of a background task.
const FIRST_RESULT_TIMEOUT: Duration = Duration::from_secs(8);

pub struct Monitor {
    shared: Arc<Shared>,
    served_by: String,
    alerts: watch::Receiver<Option<Arc<Evaluation>>>,
    backups_semaphore: Arc<Semaphore>,
    /// Dropping it stops the tasks.
    _tasks: JoinSet<()>,
}

impl Monitor {
    pub fn start(source: Arc<dyn Source>, served_by: String) -> Arc<Self> {
        Self::start_with_idle_time(source, served_by, IDLE_AFTER)
    }

    /// Pauses observation after `idle_after` without a request, until the next request.
    pub fn start_with_idle_time(source: Arc<dyn Source>, served_by: String, idle_after: Duration) -> Arc<Self> {
        let (shared, mut tasks) = (Arc::new(Shared::new(source)), JoinSet::new());
        let (evaluations, alerts) = watch::channel(None);
        tasks.spawn(observer::run(Arc::clone(&shared), idle_after));
        tasks.spawn(alerts::run(Arc::clone(&shared), evaluations));
        Arc::new(Self { shared, served_by, alerts, backups_semaphore: Arc::new(Semaphore::new(1)), _tasks: tasks })
    }

    /// The cluster of the latest observation.
    pub fn cluster(&self) -> Option<Arc<Cluster>> {
        self.state().cluster
    }

    /// The current state. Counts as a request, which keeps the observation loop running or resumes it.
    fn state(&self) -> State {
        self.shared.last_request.send_replace(Instant::now());
        self.shared.state.borrow().clone()
    }

    /// Like `state`, but waits for the first observation.
    async fn wait_for_state(&self) -> State {
        let mut states = self.shared.state.subscribe();
        if self.state().stage == Stage::Connecting {
            let _ = timeout(FIRST_RESULT_TIMEOUT, states.wait_for(|state| state.stage != Stage::Connecting)).await;
        }
        self.state()
    }

    fn stale_after(&self) -> Duration {
        MIN_STALE_AGE.max(self.shared.source.interval() * STALE_INTERVALS)
    }

    /// The latest observation that succeeded, however old.
    async fn last_observation(&self) -> Result<Arc<TimedObservation>, Failure> {
        let state = self.wait_for_state().await;
        state.latest.ok_or_else(|| unobserved_error(state.stage))
    }

    /// The latest observation unless it is stale, for views that cannot show an age.
    async fn fresh_observation(&self) -> Result<Arc<TimedObservation>, Failure> {
        let State { stage, latest: seen, .. } = self.wait_for_state().await;
        let is_current =
            |seen: &Arc<TimedObservation>| stage == Stage::Observed && seen.started.age() <= self.stale_after();
        seen.filter(is_current).ok_or_else(|| unobserved_error(stage))
    }

    fn live_view(&self, state: &State, with_cluster: bool, texts: &Texts) -> Live {
        Live {
            stage: state.stage,
            served_by: self.served_by.clone(),
            now_ms: state.now_ms(),
            age_ms: state.latest.as_ref().map(|seen| millis(seen.started.age())),
            stale_after_ms: millis(self.stale_after()),
            errors: state.failure.as_ref().map(|failure| crate::error::messages(failure, texts)).unwrap_or_default(),
            revision: state.revision,
            cluster: state.latest.as_ref().filter(|_| with_cluster).map(|seen| seen.status(texts)),
        }
    }

    pub async fn live(&self, texts: &Texts) -> Live {
        let state = self.wait_for_state().await;
        self.live_view(&state, true, texts)
    }

    /// Yields at once, after each observation, and at each heartbeat in between.
    pub fn events(self: Arc<Self>, texts: Texts) -> impl Stream<Item = Live> + Send + 'static {
        let states = self.shared.state.subscribe();
        futures_util::stream::unfold((states, None::<u64>), move |(mut states, sent)| {
            // Use a new `Texts` for each event, because it keeps the service names of the first cluster.
            let (monitor, texts) = (Arc::clone(&self), texts.in_language(texts.language_tag()));
            async move {
                if sent.is_some() {
                    let _ = timeout(HEARTBEAT, states.changed()).await;
                }
                let state = monitor.state();
                let live = monitor.live_view(&state, sent != Some(state.revision), &texts);
                Some((live, (states, Some(state.revision))))
            }
        })
    }

    pub async fn probes(&self, query: ProbeQuery, texts: &Texts) -> Result<Vec<ProbeResult>, Failure> {
        Ok(status::probes(&self.fresh_observation().await?.observation, query, texts))
    }

    pub fn resources(&self, host: &HostName, texts: &Texts) -> Option<ResourcesView> {
        let is_observed = self.state().stage == Stage::Observed;
        // Metrics are read less often than the status.
        self.shared.resources.borrow().as_ref().filter(|_| is_observed)?.view(host, 2 * self.stale_after(), texts)
    }

    pub async fn certificates(&self, texts: &Texts) -> Result<Vec<CertificateView>, Failure> {
        Ok(certificates::view(&self.fresh_observation().await?.observation, texts))
    }

    /// Works even if the latest observation failed, because a control host has a copy of the history.
    pub async fn history(&self, query: HistoryQuery, texts: &Texts) -> Result<HistoryView, Failure> {
        let state = self.wait_for_state().await;
        if ![Stage::Observed, Stage::Unavailable].contains(&state.stage) {
            return Err(unobserved_error(state.stage));
        }
        if let Some(cluster) = &state.cluster {
            texts.set_service_names(cluster);
        }
        let filter = timeline::filter(query, state.now_ms());
        let limit = filter.limit;
        Ok(timeline::view(&self.shared.history(filter).await?, limit, texts))
    }

    pub async fn alerts(&self, texts: &Texts) -> Result<AlertsView, Failure> {
        let seen = self.last_observation().await?;
        let mut evaluations = self.alerts.clone();
        if self.state().stage == Stage::Observed {
            let is_recent = |it: &Option<Arc<Evaluation>>| it.as_ref().is_some_and(|it| it.age() <= self.stale_after());
            let _ = timeout(FIRST_RESULT_TIMEOUT, evaluations.wait_for(is_recent)).await;
        }
        let evaluation = evaluations.borrow().clone();
        Ok(alerts::view(&seen.observation.cluster, evaluation.as_deref(), texts))
    }

    pub async fn backups(&self, texts: &Texts) -> Result<BackupsView, Failure> {
        let seen = self.fresh_observation().await?;
        Ok(backups::read(&self.shared, Arc::clone(&self.backups_semaphore), &seen.observation, texts).await)
    }
}

fn unobserved_error(stage: Stage) -> Failure {
    Failure::failed(match stage {
        Stage::Connecting => Note::new("console-not-observed"),
        Stage::NoFile => Note::new("console-no-file"),
        Stage::NotConnected => Note::new("console-not-connected"),
        Stage::NotDeployed => Note::new("not-deployed"),
        Stage::Unavailable | Stage::Observed => Note::new("console-no-current-data"),
    })
}
