//! Fetches the hosts' records. The copies of a day are compared by their digests, and each distinct one is fetched
//! once.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures_util::future::join_all;
use history::read::{Records, parse};
use model::{Cluster, HostName};
use runner::Fleet;
use runner::connection::call;
use wire::Note;
use wire::history::{Digest, Index, Record};

use super::Report;
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::session::Session;

const INDEX_TIMEOUT: Duration = Duration::from_secs(5);
const READ_TIMEOUT: Duration = Duration::from_secs(20);
/// Several requests keep the hosts and this machine busy at the same time, and each reply small.
const RECORDS_PER_REQUEST: u64 = 5000;
/// Exceeds the size limit that hosts apply to one day's records.
const MAX_DAY_BYTES: u64 = 40 << 20;
const NOTABLE_SKEW_MS: u64 = 60_000;

type DayVersion = (i64, Digest);

pub(super) struct Reader {
    cluster: Cluster,
    fleet: Fleet,
    indexes: BTreeMap<HostName, Index>,
    loaded: BTreeMap<DayVersion, Vec<(u64, Record)>>,
    /// The median of the hosts' clocks when the indexes were last fetched.
    pub now_ms: i64,
}

impl Reader {
    pub async fn connect(session: &Session, file: &ClusterFile) -> Result<Self, Failure> {
        let (applied, fleet) = crate::status::connect_quietly(session, file).await?;
        Ok(Self::new(applied.cluster, fleet))
    }

    pub fn new(cluster: Cluster, fleet: Fleet) -> Self {
        Self { cluster, fleet, indexes: BTreeMap::new(), loaded: BTreeMap::new(), now_ms: 0 }
    }

    /// If reconnecting fails, the current connections are kept.
    pub async fn reconnect(&mut self, session: &Session, file: &ClusterFile) {
        if let Ok((applied, fleet)) = crate::status::connect_quietly(session, file).await {
            (self.cluster, self.fleet) = (applied.cluster, fleet);
        }
    }

    pub fn cluster(&self) -> &Cluster {
        &self.cluster
    }

    pub fn unreachable(&self) -> BTreeMap<HostName, Note> {
        self.fleet.absent.clone()
    }

    pub fn report<T>(&self, content: T) -> Report<T> {
        Report { cluster: self.cluster().name.clone(), content, unreachable: self.unreachable() }
    }

    /// Fetches each host's index of days.
    pub async fn fetch_indexes(&mut self, session: &Session, first_day: i64) -> Result<(), Failure> {
        self.indexes.clear();
        for (host, reply) in self.fleet.call_all(INDEX_TIMEOUT, |_| Some(call::history_index(first_day))).await {
            match reply {
                Ok(index) => drop(self.indexes.insert(host, index)),
                Err(error) => self.mark_unreachable(host, error),
            }
        }
        for (host, index) in self.indexes.iter().filter(|(_, index)| index.damaged_lines > 0) {
            session.warn_once(Note::new("history-damaged").with("host", host).with("count", index.damaged_lines));
        }
        let mut times: Vec<i64> = self.indexes.values().map(|index| index.now_ms).collect();
        times.sort_unstable();
        let now_ms =
            times.get(times.len() / 2).ok_or_else(|| self.fleet.add_connection_errors(Note::new("history-no-host")))?;
        if std::mem::replace(&mut self.now_ms, *now_ms) == 0
            && now_ms.abs_diff(runner::observe::facts::now_ms()) > NOTABLE_SKEW_MS
        {
            session.warn_once(Note::new("history-clock-differs").with("at_ms", now_ms));
        }
        if self.fleet.absent.is_empty()
            && self.indexes.values().all(|index| index.days.is_empty() && index.observed_until_ms.is_none())
        {
            session.warn_once(Note::new("history-not-recording"));
        }
        Ok(())
    }

    fn mark_unreachable(&mut self, host: HostName, error: Note) {
        self.indexes.remove(&host);
        self.fleet.links.remove(&host);
        self.fleet.absent.insert(host, error);
    }

    /// The latest day since which some host has at least `records` records.
    pub fn first_day_covering(&self, records: u64) -> i64 {
        let day_of_host = |index: &Index| {
            let mut sum = 0;
            index.days.iter().rev().find_map(|(day, digest)| {
                sum += digest.count;
                (sum >= records).then_some(*day)
            })
        };
        self.indexes.values().filter_map(day_of_host).max().unwrap_or(0)
    }

    /// Fetches the days that are not loaded yet. If a host fails, another host with the same copy is used.
    pub async fn load(&mut self, first_day: i64) {
        loop {
            let available = self.indexes.iter().flat_map(|(host, index)| {
                index.days.range(first_day..).map(move |(day, digest)| ((*day, *digest), host))
            });
            let mut holders = BTreeMap::<DayVersion, Vec<&HostName>>::new();
            available.for_each(|(version, host)| holders.entry(version).or_default().push(host));
            self.loaded.retain(|version, _| holders.contains_key(version));
            holders.retain(|version, _| !self.loaded.contains_key(version));
            let requests = distribute(&holders);
            let fetch = async |(host, versions): &(HostName, Vec<DayVersion>)| {
                let link = self.fleet.links.get(host).ok_or_else(|| Note::new("host-absent").with("host", host))?;
                let days =
                    link.call(call::history_read(versions.iter().map(|(day, _)| *day).collect()), READ_TIMEOUT).await?;
                let parsed =
                    tokio::task::spawn_blocking(move || days.iter().map(|day| decode(day)).collect::<Option<Vec<_>>>());
                parsed.await.ok().flatten().ok_or_else(|| Note::new("host-answer").with("host", host))
            };
            let mut pending = Vec::new();
            for request in &requests {
                pending.push(fetch(request));
            }
            let replies = join_all(pending).await;
            let mut failed = BTreeSet::new();
            for ((host, versions), reply) in requests.into_iter().zip(replies) {
                match reply {
                    Ok(days) => self.loaded.extend(versions.into_iter().zip(days)),
                    Err(error) => drop(failed.insert((host, error))),
                }
            }
            if failed.is_empty() {
                return;
            }
            failed.into_iter().for_each(|(host, error)| self.mark_unreachable(host, error));
        }
    }

    /// The loaded records in no order, with duplicates.
    pub fn into_records(self) -> impl Iterator<Item = Record> {
        self.loaded.into_values().flatten().map(|(_, record)| record)
    }

    pub fn records(&self) -> Records<'_> {
        let positions =
            self.indexes.iter().filter_map(|(host, index)| Some((host.to_string(), index.observed_until_ms?)));
        Records::new(self.loaded.values().flatten(), positions.collect())
    }
}

/// Groups the days into requests, and spreads these over the hosts that have them.
fn distribute(holders: &BTreeMap<DayVersion, Vec<&HostName>>) -> Vec<(HostName, Vec<DayVersion>)> {
    let mut requests: Vec<(HostName, Vec<DayVersion>)> = Vec::new();
    for (version, hosts) in holders {
        let has_room = |versions: &[DayVersion]| {
            versions.iter().map(|(_, digest)| digest.count).sum::<u64>() < RECORDS_PER_REQUEST
        };
        match requests.iter_mut().rev().find(|(host, versions)| hosts.contains(&host) && has_room(versions)) {
            Some((_, versions)) => versions.push(*version),
            None => requests.push((hosts[requests.len() % hosts.len()].clone(), vec![*version])),
        }
    }
    requests
}

fn decode(day: &str) -> Option<Vec<(u64, Record)>> {
    let (compressed, mut text) = (STANDARD.decode(day).ok()?, String::new());
    zstd::Decoder::with_buffer(&compressed[..]).ok()?.take(MAX_DAY_BYTES).read_to_string(&mut text).ok()?;
    Some(parse(&text))
}
