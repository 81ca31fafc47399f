//! Follows the journals. Each host has its own reader, connection and cursor, so no host can delay another.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use model::HostName;
use runner::connection::call;
use runner::connection::link::Link;
use tokio::sync::mpsc;
use tokio::time::{Instant, Interval, MissedTickBehavior, interval_at, sleep};
use wire::Note;
use wire::logs::{Direction, LogEntry, LogRequest, PAGE_ENTRIES};

use super::tail::PAGE_TIMEOUT;
use super::{LogFilter, LogLine, merge};
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::preview::Level;
use crate::session::Session;
use crate::settings::QUICK_LIMITS;
use crate::settings::{Settings, UnknownHostKeys};

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// All hosts are polled at once. The replies that arrive within this time are merged; a later one joins the next batch.
const MERGE_DELAY: Duration = Duration::from_millis(600);
const RECONNECT_DELAY: Duration = Duration::from_secs(2);
/// Frequent failed logins could get the operator's address banned.
const REFUSED_LOGIN_DELAY: Duration = Duration::from_secs(30);
/// Readers wait while this many pages are pending, which bounds the memory if the output is slow.
const PENDING_PAGES: usize = 64;

#[derive(Debug)]
pub enum Update {
    /// Oldest first. Sent in every round, even if empty, so that the sink can stop while the units log nothing.
    Entries(Vec<LogLine>),
    /// Reported once for each outage.
    Unreachable(HostName, Note),
    /// The host is reachable again. The entries that it logged during the outage come next.
    Resumed(HostName),
}

/// Passes the newest entries to `sink`, and then each new one, until `sink` returns `Break` or the session is
/// cancelled. The filter's end time does not apply.
pub async fn follow(
    session: &Session,
    file: &ClusterFile,
    filter: &LogFilter,
    mut sink: impl FnMut(Update) -> ControlFlow<()>,
) -> Result<(), Failure> {
    let filter = LogFilter { until_ms: None, ..filter.clone() };
    let started_ms = runner::observe::facts::now_ms();
    let (applied, mut fleet, units) = super::connect(session, file, &filter).await?;
    let (logs, mut cursors) = super::read_newest(&fleet, &units, &filter).await;
    if logs.truncated {
        session.report(Level::Notice, Note::new("logs-truncated"));
    }
    logs.incomplete_search().into_iter().for_each(|note| session.report(Level::Notice, note));
    // A host that responds later starts at the same point in time as the others.
    let complete_since_ms = filter.since_ms.filter(|_| filter.lines.is_none() && !logs.truncated);
    let oldest_ms = complete_since_ms.or(logs.entries.first().map(|line| line.entry.at_ms.min(started_ms)));
    let late_since_ms = oldest_ms.or(Some(started_ms)).max(filter.since_ms);

    let (sender, mut receiver) = mpsc::channel(PENDING_PAGES);
    let (start, unattended) = (Instant::now(), without_prompts(session));
    let mut readers = Vec::new();
    for (host, units) in units {
        let cursor = cursors.remove(&host);
        let request = LogRequest {
            units: units.into_iter().collect(),
            since_ms: if cursor.is_some() { filter.since_ms } else { late_since_ms },
            until_ms: None,
            search: filter.search.clone(),
            direction: Direction::OldestFirst,
            cursor: cursor.flatten(),
            limit: PAGE_ENTRIES,
        };
        let (link, is_down) = (fleet.links.remove(&host), logs.unreachable.contains_key(&host));
        let reader = Reader { session: &unattended, file: &applied, host, link, is_down, updates: sender.clone() };
        readers.push(reader.run(request, ticks(start)));
    }
    drop(fleet);

    let unreachable = logs.unreachable.into_iter().map(|(host, why)| Update::Unreachable(host, why));
    if unreachable.chain([Update::Entries(logs.entries)]).try_for_each(&mut sink).is_break() {
        return Ok(());
    }
    let output = async {
        let mut ticks = ticks(start + MERGE_DELAY);
        loop {
            ticks.tick().await;
            let pending = std::iter::from_fn(|| receiver.try_recv().ok());
            if batch(pending).into_iter().try_for_each(&mut sink).is_break() {
                return;
            }
        }
    };
    tokio::select! {
        _ = join_all(readers) => {}
        () = output => {}
        () = session.cancellation.cancelled() => {}
    }
    Ok(())
}

fn ticks(start: Instant) -> Interval {
    let mut ticks = interval_at(start, POLL_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
    ticks
}

/// Disables host key prompts: a prompt for one host would block the output of all.
fn without_prompts(session: &Session) -> Session {
    let mut session = session.clone();
    if session.settings.unknown_host_keys == UnknownHostKeys::Ask {
        let unknown_host_keys = UnknownHostKeys::Refuse;
        session.settings = Arc::new(Settings { unknown_host_keys, ..Settings::clone(&session.settings) });
    }
    session
}

enum ReaderEvent {
    Page(HostName, Vec<LogEntry>),
    Change(Update),
}

/// The changes of the hosts' state, and then all entries in order.
fn batch(reports: impl Iterator<Item = ReaderEvent>) -> Vec<Update> {
    let (mut updates, mut entries) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
    for report in reports {
        match report {
            ReaderEvent::Page(host, page) => entries.entry(host).or_default().extend(page),
            ReaderEvent::Change(update) => updates.push(update),
        }
    }
    updates.push(Update::Entries(merge::by_time(entries)));
    updates
}

struct Reader<'a> {
    session: &'a Session,
    file: &'a ClusterFile,
    host: HostName,
    link: Option<Link>,
    is_down: bool,
    updates: mpsc::Sender<ReaderEvent>,
}

impl Reader<'_> {
    /// The cursor advances only with a page that has arrived, so a lost request or reply is simply repeated.
    async fn run(mut self, mut request: LogRequest, mut ticks: Interval) {
        while !self.updates.is_closed() {
            let page = match self.ensure_connected().await {
                Ok(link) => {
                    link.call(call::logs(request.clone()), PAGE_TIMEOUT).await.map_err(|why| (why, RECONNECT_DELAY))
                }
                Err(error) => Err(error),
            };
            match page {
                Ok(page) => {
                    if std::mem::take(&mut self.is_down) {
                        self.send(ReaderEvent::Change(Update::Resumed(self.host.clone()))).await;
                    }
                    request.cursor = page.next.or(request.cursor);
                    if !page.entries.is_empty() {
                        self.send(ReaderEvent::Page(self.host.clone(), page.entries)).await;
                    }
                    if !page.more {
                        ticks.tick().await;
                    }
                }
                Err((why, pause)) => {
                    if why.is_disconnect() {
                        self.link = None;
                    }
                    if !std::mem::replace(&mut self.is_down, true) {
                        self.send(ReaderEvent::Change(Update::Unreachable(self.host.clone(), why))).await;
                    }
                    sleep(pause).await;
                }
            }
        }
    }

    async fn send(&self, report: ReaderEvent) {
        // Without a receiver, `run` ends.
        let _ = self.updates.send(report).await;
    }

    /// Returns the connection, or the error and the delay before the next attempt.
    async fn ensure_connected(&mut self) -> Result<Link, (Note, Duration)> {
        if let Some(link) = &self.link {
            return Ok(link.clone());
        }
        let targets = self.file.targets.get().into_iter().flatten();
        let targets: Vec<_> = targets.filter(|target| target.host == self.host.as_str()).cloned().collect();
        let (directory, cluster) = (&self.file.directory, &self.file.cluster.name);
        let fleet =
            self.session.connect_targets(&targets, directory, cluster, RequiredHosts::AnyHost, QUICK_LIMITS).await;
        let mut fleet = fleet.map_err(|failure| (failure.to_note(), REFUSED_LOGIN_DELAY))?;
        self.link = fleet.links.remove(&self.host);
        let absent = || Note::new("host-absent").with("host", &self.host);
        self.link.clone().ok_or_else(|| (fleet.absent.remove(&self.host).unwrap_or_else(absent), RECONNECT_DELAY))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_batch_is_still_sent_to_the_sink() {
        assert!(matches!(&batch(std::iter::empty())[..], [Update::Entries(lines)] if lines.is_empty()));
    }
}
