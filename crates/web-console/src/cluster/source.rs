//! The data source of the console on a control host, which queries the agents.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use history::protocol::Request;
use history::read::{Filter, Records, Timeline, parse, timeline};
use model::{Cluster, HostName};
use net::framed::call;
use ops::Failure;
use ops::backup::Listing;
use ops::history::Report;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};
use wire::Note;
use wire::history::day_of;

use super::agents::{Agents, PollResult};
use super::health;
use super::records::HistoryCache;
use super::tls::AgentTlsConnector;
use super::vip_claims::VipClaims;
use crate::source::{Observation, ObserveError, Source};

const PARALLEL_REQUESTS: usize = 16;
const METRICS_TIMEOUT: Duration = Duration::from_secs(3);
const HISTORY_TIMEOUT: Duration = Duration::from_secs(15);

pub struct AgentSource {
    cluster: Arc<Cluster>,
    /// The host that serves this console.
    host: HostName,
    agents: Arc<Agents>,
    /// The lock also serializes history queries, which bounds their memory use.
    history: Arc<Mutex<HistoryCache>>,
    vip_claims: Mutex<VipClaims>,
}

impl AgentSource {
    pub fn start(cluster: Cluster, host: HostName, connector: AgentTlsConnector) -> Self {
        let agents = Agents::start(&cluster, connector);
        Self { cluster: Arc::new(cluster), host, agents, history: Arc::default(), vip_claims: Mutex::default() }
    }

    fn no_agent_error(&self) -> Failure {
        Failure::failed(Note::new("console-no-agent").with("host", &self.host))
    }

    async fn read_metrics(&self) -> Result<BTreeMap<HostName, String>, Failure> {
        let contacts = self.agents.poll_results().await;
        let answering = self.cluster.hosts.iter().filter(|host| contacts.get(&host.name).is_some_and(has_answered));
        let requests: Vec<_> =
            answering.map(|host| metrics_of(Arc::clone(&self.agents), host.name.clone(), host.address)).collect();
        let deadline = sleep(METRICS_TIMEOUT + self.agents.interval);
        let replies: Vec<_> =
            stream::iter(requests).buffer_unordered(PARALLEL_REQUESTS).take_until(deadline).collect().await;
        let metrics: BTreeMap<_, _> = replies.into_iter().flatten().collect();
        if metrics.is_empty() { Err(self.no_agent_error()) } else { Ok(metrics) }
    }

    async fn read_history(&self, filter: Filter) -> Result<Report<Timeline>, Failure> {
        let contacts = self.agents.poll_results().await;
        // Every host that records the history copies all records, so the largest copy is the most complete.
        let copies = self.cluster.hosts.iter().filter_map(|host| Some((host, contacts.get(&host.name)?.overview()?)));
        let largest = copies.max_by_key(|(host, overview)| (overview.log.count, host.name == self.host));
        let (host, _) = largest.ok_or_else(|| self.no_agent_error())?;
        // Include the day before for outages already in progress, and the day after for the end of an incident.
        let days =
            filter.since_ms.map_or(0, |ms| day_of(ms) - 1)..=filter.until_ms.map_or(i64::MAX, |ms| day_of(ms) + 1);
        let positions: BTreeMap<_, _> = contacts
            .iter()
            .filter_map(|(host, contact)| Some((host.to_string(), contact.overview()?.observed_until_ms?)))
            .collect();
        let filter = filter.expanded(&self.cluster);
        let read = async {
            let mut cache = Arc::clone(&self.history).lock_owned().await;
            let incomplete = cache.load(&mut self.agents.connect(host.address).await?, days).await?;
            let derive = move || {
                let records: Vec<_> = cache.texts().flat_map(parse).collect();
                let timeline = timeline(&Records::new(&records, positions), &filter);
                Timeline { truncated: timeline.truncated || incomplete, ..timeline }
            };
            spawn_blocking(derive).await.map_err(io::Error::other)
        };
        let content = timeout(HISTORY_TIMEOUT, read).await.unwrap_or_else(|elapsed| Err(elapsed.into()));
        let content = content.map_err(|error| {
            Failure::failed(Note::new("console-history-failed").with("host", &host.name).with("error", error))
        })?;
        let unreachable = contacts.iter().filter_map(|(host, contact)| match contact {
            PollResult::Answered(..) => None,
            PollResult::Refused | PollResult::Unresponsive => {
                Some((host.clone(), Note::new("console-agent-unresponsive")))
            }
            PollResult::Unreachable => Some((host.clone(), Note::new("console-host-unreachable"))),
        });
        Ok(Report { cluster: self.cluster.name.clone(), content, unreachable: unreachable.collect() })
    }
}

fn has_answered(contact: &PollResult) -> bool {
    contact.overview().is_some()
}

async fn metrics_of(agents: Arc<Agents>, host: HostName, address: IpAddr) -> Option<(HostName, String)> {
    Some((host, call(&mut agents.connect(address).await.ok()?, &Request::Metrics).await.ok()?))
}

impl Source for AgentSource {
    fn interval(&self) -> Duration {
        self.agents.interval
    }

    fn observe(&self) -> BoxFuture<'_, Result<Observation, ObserveError>> {
        Box::pin(async {
            let (cluster, host, mut contacts) =
                (Arc::clone(&self.cluster), self.host.clone(), self.agents.poll_results().await);
            self.vip_claims.lock().await.discard_superseded(&mut contacts);
            let observation = spawn_blocking(move || health::observation(cluster, &host, &contacts)).await;
            let observation = observation.map_err(|error| ObserveError::Failed(Failure::failed(error.to_string())))?;
            observation.ok_or_else(|| ObserveError::Failed(self.no_agent_error()))
        })
    }

    fn metrics(&self) -> BoxFuture<'_, Result<BTreeMap<HostName, String>, Failure>> {
        self.read_metrics().boxed()
    }

    fn history(&self, filter: Filter) -> BoxFuture<'_, Result<Report<Timeline>, Failure>> {
        self.read_history(filter).boxed()
    }

    fn backups(&self) -> BoxFuture<'_, Result<Option<Listing>, Failure>> {
        Box::pin(async { Ok(None) })
    }
}
