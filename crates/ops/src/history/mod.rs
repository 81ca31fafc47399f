//! The cluster's history, read from whichever hosts are reachable. It needs neither etcd, the database nor an agent.

mod reader;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

pub use history::read::{Availability, Entry, Filter, Incident, Kind, Timeline, duration_text};
use history::read::{Follower, timeline};
use model::{Cluster, HostName};
use runner::Fleet;
use serde::Serialize;
use wire::Note;
use wire::history::{DAY_MS, Event, Record, day_of};

use self::reader::Reader;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::Session;

const DEFAULT_PERIOD_MS: i64 = 30 * DAY_MS;
/// About this many records yield one entry, because each recording host writes its own observations.
const RECORDS_PER_ENTRY: u64 = 10;
const FOLLOW_INTERVAL: Duration = Duration::from_secs(1);
const RECONNECT_INTERVAL: Duration = Duration::from_secs(10);

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report<T> {
    pub cluster: String,
    #[serde(flatten)]
    pub content: T,
    /// The hosts whose copy was not read, with the reason.
    pub unreachable: BTreeMap<HostName, Note>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Period {
    pub since_ms: i64,
    pub until_ms: i64,
    pub capabilities: Vec<Availability>,
}

pub async fn read(session: &Session, file: &ClusterFile, filter: &Filter) -> Result<Report<Timeline>, Failure> {
    let (applied, fleet) = crate::status::connect_quietly(session, file).await?;
    read_connected(session, applied, fleet, filter).await
}

/// Like [`read`], but uses existing connections.
pub(crate) async fn read_connected(
    session: &Session,
    applied: ClusterFile,
    fleet: Fleet,
    filter: &Filter,
) -> Result<Report<Timeline>, Failure> {
    let mut reader = Reader::new(applied.cluster, fleet);
    let timeline = select(session, &mut reader, filter).await?;
    Ok(reader.report(timeline))
}

/// The starts and ends of the operators' commands since the day before `since_ms`, in no order and with duplicates.
pub(crate) async fn action_records(
    session: &Session,
    cluster: Cluster,
    fleet: Fleet,
    since_ms: i64,
) -> Result<Vec<Record>, Failure> {
    let (mut reader, first_day) = (Reader::new(cluster, fleet), day_of(since_ms) - 1);
    reader.fetch_indexes(session, first_day).await?;
    reader.load(first_day).await;
    let is_action = |record: &Record| matches!(record.event, Event::ActionStarted(_) | Event::ActionEnded { .. });
    Ok(reader.into_records().filter(is_action).collect())
}

async fn select(session: &Session, reader: &mut Reader, filter: &Filter) -> Result<Timeline, Failure> {
    // The previous day provides the initial state: ongoing outages and the holder of each role.
    let first_day = filter.since_ms.map_or(0, |since_ms| day_of(since_ms) - 1);
    reader.fetch_indexes(session, first_day).await?;
    let expanded = filter.clone().expanded(reader.cluster());
    if let Some(limit) = filter.limit {
        let recent_day = reader.first_day_covering(RECORDS_PER_ENTRY.saturating_mul(limit as u64));
        reader.load(first_day.max(recent_day - 1)).await;
        let since_ms = filter.since_ms.max(Some(recent_day * DAY_MS));
        let recent = timeline(&reader.records(), &Filter { since_ms, ..expanded.clone() });
        if recent.truncated {
            return Ok(recent);
        }
    }
    reader.load(first_day).await;
    let timeline = timeline(&reader.records(), &expanded);
    if timeline.events.is_empty() {
        require_known_names(reader, filter)?;
    }
    Ok(timeline)
}

/// Rejects unknown hosts and components in the filter. Called only for an empty result, because the history may contain
/// names that the cluster file lacks, such as removed hosts.
fn require_known_names(reader: &Reader, filter: &Filter) -> Result<(), Failure> {
    let cluster = reader.cluster();
    if let Some(host) = filter.hosts.iter().find(|host| cluster.host(&host.as_str().into()).is_none()) {
        let hosts = crate::comma_separated(cluster.hosts.iter().map(|host| &host.name));
        return Err(Failure::input(Note::new("history-unknown-host").with("host", host).with("hosts", hosts)));
    }
    let deployed = components::all().iter().filter(|component| !component.hosts(cluster).is_empty());
    let names: std::collections::BTreeSet<String> = deployed
        .map(|component| component.id().to_owned())
        .chain(components::capabilities(cluster).into_iter().map(|(capability, _)| capability.id().to_owned()))
        .chain(components::named_services(cluster).map(|service| components::service_leaf(&service.name)))
        .collect();
    let is_unknown = |name: &&String| !names.contains(*name) && !names.contains(&components::service_leaf(name));
    let Some(name) = filter.components.iter().find(is_unknown) else { return Ok(()) };
    let names = Vec::from_iter(names).join(", ");
    Err(Failure::input(Note::new("history-unknown-component").with("name", name).with("names", names)))
}

/// The availability of each capability during the filter's period, by default the last 30 days.
pub async fn availability(session: &Session, file: &ClusterFile, filter: &Filter) -> Result<Report<Period>, Failure> {
    let mut reader = Reader::connect(session, file).await?;
    reader.fetch_indexes(session, 0).await?;
    let until_ms = filter.until_ms.map_or(reader.now_ms, |until_ms| until_ms.min(reader.now_ms));
    let since_ms = filter.since_ms.unwrap_or(until_ms - DEFAULT_PERIOD_MS);
    if since_ms >= until_ms {
        return Err(Failure::input(Note::new("history-empty-period")));
    }
    reader.load(day_of(since_ms) - 1).await;
    let capabilities = history::read::availability(&reader.records(), reader.cluster(), since_ms..until_ms);
    Ok(reader.report(Period { since_ms, until_ms, capabilities }))
}

/// Delivers the selected entries and then each new one, until `deliver` returns `false` or the session is cancelled.
/// Hosts that become unreachable are reported, and read again when they return.
pub async fn follow(
    session: &Session,
    file: &ClusterFile,
    filter: &Filter,
    mut deliver: impl FnMut(&[Entry]) -> bool + Send,
) -> Result<(), Failure> {
    let mut reader = Reader::connect(session, file).await?;
    let Timeline { mut events, truncated, .. } = select(session, &mut reader, filter).await?;
    let first_ms = events.first().map_or(reader.now_ms, |entry| entry.at_ms);
    let mut follower = Follower::new(if truncated { first_ms } else { 0 });
    let filter = Filter { limit: None, ..filter.clone() }.expanded(reader.cluster());
    let (mut connected_at, mut absent) = (Instant::now(), BTreeMap::new());
    loop {
        let before = std::mem::replace(&mut absent, reader.unreachable());
        for (host, error) in absent.iter().filter(|(host, _)| !before.contains_key(*host)) {
            session.report(Level::Warning, unreachable_warning(host, error));
        }
        if !deliver(&follower.advance(events, reader.now_ms)) || session.is_cancelled() {
            return Ok(());
        }
        tokio::time::sleep(FOLLOW_INTERVAL).await;
        if !absent.is_empty() && connected_at.elapsed() >= RECONNECT_INTERVAL {
            reader.reconnect(session, file).await;
            connected_at = Instant::now();
        }
        follower.forget_before(reader.now_ms - DAY_MS);
        let first_day = day_of(reader.now_ms) - 2;
        if reader.fetch_indexes(session, first_day).await.is_ok() {
            reader.load(first_day).await;
        }
        events = timeline(&reader.records(), &filter).events;
    }
}

/// The warning about an entry of [`Report::unreachable`].
pub fn unreachable_warning(host: &HostName, error: &Note) -> Note {
    Note::new("history-host-not-read").with("host", host).with_note("error", error)
}
