//! The start time of each host, member and capability failure, from the history or the monitor's own observations.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use components::Subject;
use history::read::{Entry, FailedItem, Filter, Timeline, unresolved};
use ops::Failure;
use ops::history::Report;
use planner::health::{CapabilityHealth, Health, State};
use tokio::task::JoinSet;
use wire::Note;
use wire::history::DAY_MS;

use crate::source::Observation;

/// After a longer gap between two observations, the time of a change is unknown.
const MAX_GAP_MS: i64 = 30_000;
/// A recorded start time may precede the last healthy observation by this much.
const TOLERANCE_MS: i64 = 10_000;
/// The agents take a few seconds to record a failure, and never record some. So the delay between reads doubles.
const FIRST_DELAY: Duration = Duration::from_secs(3);
const MAX_DELAY: Duration = Duration::from_secs(300);
/// The maximum delay during a partition, because only the history shows its end.
const PARTITION_DELAY: Duration = Duration::from_secs(15);
const LOOKBACK_MS: i64 = 30 * DAY_MS;
const MAX_ENTRIES: usize = 2000;

/// Omits failures whose start time is unknown.
pub(super) type DownSince = BTreeMap<FailedItem, i64>;

#[derive(Default)]
pub(super) struct Tracker {
    down: BTreeMap<FailedItem, OngoingFailure>,
    previous_ms: Option<i64>,
    /// The hosts that have a failure, and that the history shows as cut off.
    partitioned: BTreeSet<String>,
    history_read: JoinSet<RecordedFailures>,
    read_at: Option<Instant>,
    read_interval: Duration,
}

struct OngoingFailure {
    since_ms: Option<i64>,
    last_healthy_ms: Option<i64>,
    is_recorded: bool,
}

/// The unresolved failures of the history.
#[derive(Default)]
struct RecordedFailures {
    since: DownSince,
    partitioned: BTreeSet<String>,
}

impl RecordedFailures {
    fn from_entries(entries: &[Entry]) -> Self {
        let since = unresolved(entries);
        let is_open = |host: &String, entry: &Entry| since.get(&FailedItem::Host(host.clone())) == Some(&entry.at_ms);
        let partitions = entries.iter().filter(|entry| entry.note.code == "history-host-partitioned");
        let partitioned = partitions.filter_map(|it| it.host.clone().filter(|host| is_open(host, it))).collect();
        Self { since, partitioned }
    }
}

impl Tracker {
    /// Never waits: it reads the history in the background, and uses the result in a later call.
    pub fn update<F>(&mut self, observation: &Observation, read_history: impl FnOnce(Filter) -> F)
    where
        F: Future<Output = Result<Report<Timeline>, Failure>> + Send + 'static,
    {
        let Observation { health, at_ms, .. } = observation;
        if self.previous_ms.is_some_and(|ms| !(-MAX_GAP_MS..=MAX_GAP_MS).contains(&at_ms.saturating_sub(ms))) {
            *self = Self::default();
        }
        let (failing, worked_ms) = (failing(health), self.previous_ms.replace(*at_ms));
        self.down.retain(|failed, _| failing.contains(failed));
        for failed in failing {
            self.down.entry(failed).or_insert_with(|| {
                self.read_interval = FIRST_DELAY;
                OngoingFailure { since_ms: worked_ms.map(|_| *at_ms), last_healthy_ms: worked_ms, is_recorded: false }
            });
        }
        if let Some(Ok(recorded)) = self.history_read.try_join_next() {
            self.merge_recorded(&recorded, health);
        }
        self.forget_recovered_hosts();
        let is_partitioned = !self.partitioned.is_empty();
        let delay = if is_partitioned { self.read_interval.min(PARTITION_DELAY) } else { self.read_interval };
        let is_due = self.history_read.is_empty() && self.read_at.is_none_or(|at| at.elapsed() >= delay);
        if is_due && (is_partitioned || self.down.values().any(|down| !down.is_recorded)) {
            if self.read_at.replace(Instant::now()).is_some() {
                self.read_interval = MAX_DELAY.min(self.read_interval * 2);
            }
            let since_ms = Some(at_ms.saturating_sub(LOOKBACK_MS));
            let read = read_history(Filter { since_ms, limit: Some(MAX_ENTRIES), ..Filter::default() });
            self.history_read.spawn(async {
                read.await.map(|it| RecordedFailures::from_entries(&it.content.events)).unwrap_or_default()
            });
        }
    }

    /// Whether a history read is in progress that may supply a missing start time.
    pub fn is_loading_start_times(&self) -> bool {
        !self.history_read.is_empty() && self.down.values().any(|down| down.since_ms.is_none())
    }

    /// Waits for the history read. After `limit`, the read continues in the background.
    pub async fn wait_for_start_times(&mut self, health: &Health, limit: Duration) {
        if let Ok(Some(Ok(recorded))) = tokio::time::timeout(limit, self.history_read.join_next()).await {
            self.merge_recorded(&recorded, health);
            self.forget_recovered_hosts();
        }
    }

    pub fn down_since(&self) -> DownSince {
        self.down.iter().filter_map(|(failed, down)| Some((failed.clone(), down.since_ms?))).collect()
    }

    /// The remark about the hosts that a network partition has cut off.
    pub fn partition_remark(&self) -> Option<Note> {
        let hosts: Vec<_> = self.partitioned.iter().map(String::as_str).collect();
        (!hosts.is_empty()).then(|| Note::new(report::diagnosis::PARTITIONED_CODE).with("hosts", hosts.join(", ")))
    }

    fn forget_recovered_hosts(&mut self) {
        self.partitioned.retain(|name| {
            self.down
                .keys()
                .any(|it| matches!(it, FailedItem::Host(host) | FailedItem::Member { host, .. } if host == name))
        });
    }

    fn merge_recorded(&mut self, recorded: &RecordedFailures, health: &Health) {
        self.partitioned.clone_from(&recorded.partitioned);
        for (failed, down) in &mut self.down {
            // The end of an earlier failure may not have been recorded yet.
            let is_plausible = |ms: &i64| down.last_healthy_ms.is_none_or(|worked_ms| *ms >= worked_ms - TOLERANCE_MS);
            let times = causes(failed, health).into_iter().filter_map(|cause| recorded.since.get(&cause).copied());
            if let Some(ms) = times.filter(is_plausible).min() {
                (down.since_ms, down.is_recorded) = (Some(down.since_ms.map_or(ms, |own| own.min(ms))), true);
            }
        }
    }
}

/// The key of a whole capability, or of one of its services.
pub(super) fn subject_key(health: &CapabilityHealth) -> FailedItem {
    FailedItem::CapabilityOrService(Subject { capability: health.capability, service: health.service.clone() }.id())
}

pub(super) fn member_key(component: &str, host: &model::HostName) -> FailedItem {
    FailedItem::Member { component: component.to_owned(), host: host.to_string() }
}

fn failing(health: &Health) -> BTreeSet<FailedItem> {
    let hosts = health.hosts.iter().filter(|host| !host.reached).map(|host| FailedItem::Host(host.host.to_string()));
    let members = health
        .components
        .iter()
        .flat_map(|component| component.failed.iter().map(|host| member_key(&component.component, host)));
    let capabilities = health.capabilities.iter().flat_map(|parent| parent.parts.iter().chain([parent]));
    hosts.chain(members).chain(capabilities.filter(|it| it.state == State::Lost).map(subject_key)).collect()
}

/// The items under which the history may record this failure. The history has no entry for the members on a lost host,
/// or for a capability that is down because one of its services is.
fn causes(failed: &FailedItem, health: &Health) -> Vec<FailedItem> {
    let mut all = vec![failed.clone()];
    match failed {
        FailedItem::Host(_) => {}
        FailedItem::Member { host, .. } => all.push(FailedItem::Host(host.clone())),
        FailedItem::CapabilityOrService(id) => {
            let parent = health.capabilities.iter().filter(|parent| parent.capability.id() == id);
            all.extend(
                parent.flat_map(|parent| &parent.parts).filter(|part| part.state == State::Lost).map(subject_key),
            );
        }
    }
    all
}
