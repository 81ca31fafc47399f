//! The journals of the cluster's units, merged by time. Only SSH is needed, so this works while the cluster is down.

mod follow;
mod merge;
pub(crate) mod tail;

use std::collections::BTreeMap;

use components::logs::Units;
use futures_util::future::join_all;
use model::HostName;
use runner::Fleet;
use serde::Serialize;
use wire::Note;
use wire::logs::{LogEntry, Search};

pub use self::follow::{Update, follow};
use self::tail::Window;
use crate::cluster_file::ClusterFile;
use crate::connect::RequiredHosts;
use crate::failure::Failure;
use crate::session::Session;
use crate::settings::QUICK_LIMITS;

/// The maximum number of entries that one read returns.
pub const MAX_LINES: usize = 100_000;
/// The number of entries if neither a number nor a start time is given.
const DEFAULT_LINES: usize = 100;
/// The memory limit for the entries of all hosts.
const MAX_BYTES: usize = 256 << 20;
/// The names of the syslog levels, by number.
pub const PRIORITIES: [&str; 8] = ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"];

/// Parses a syslog level's name or number.
pub fn parse_priority(text: &str) -> Result<u8, Note> {
    let name = match text.to_ascii_lowercase().as_str() {
        "error" => "err".to_owned(),
        "warn" => "warning".to_owned(),
        other => other.to_owned(),
    };
    let found = (0u8..).zip(PRIORITIES).find(|(level, known)| name == *known || name == level.to_string());
    found.map(|(level, _)| level).ok_or_else(|| Note::new("logs-bad-priority").with("names", PRIORITIES.join(", ")))
}

#[derive(Clone, Debug, Default)]
pub struct LogFilter {
    /// A component, a service or a unit. `None` selects all units of the cluster.
    pub component: Option<String>,
    /// Empty selects all hosts.
    pub hosts: Vec<HostName>,
    pub since_ms: Option<i64>,
    pub until_ms: Option<i64>,
    pub search: Search,
    /// How many of the newest entries to return, for all hosts together.
    pub lines: Option<usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LogLine {
    pub host: HostName,
    #[serde(flatten)]
    pub entry: LogEntry,
}

#[derive(Debug, Default, Serialize)]
pub struct Logs {
    /// Oldest first.
    pub entries: Vec<LogLine>,
    /// The selected hosts whose journal could not be read completely.
    pub unreachable: BTreeMap<HostName, Note>,
    /// Whether older entries were omitted because of a built-in limit rather than the filter.
    pub truncated: bool,
    /// Set if the search ran out of time: matches up to this time may be missing.
    pub searched_since_ms: Option<i64>,
}

impl Logs {
    /// The warning that the search did not cover the whole period.
    pub fn incomplete_search(&self) -> Option<Note> {
        // Round up, so that a search that ends at this second leaves no gap.
        let second = self.searched_since_ms? / 1000 + 1;
        Some(Note::new("logs-search-incomplete").with("at_ms", second * 1000).with("second", second))
    }
}

/// Returns the newest entries that match. Fails if no selected host could be read.
pub async fn read(session: &Session, file: &ClusterFile, filter: &LogFilter) -> Result<Logs, Failure> {
    let (_, fleet, units) = connect(session, file, filter).await?;
    read_units(&fleet, &units, filter).await
}

pub(crate) async fn read_units(fleet: &Fleet, units: &Units, filter: &LogFilter) -> Result<Logs, Failure> {
    let (logs, _) = read_newest(fleet, units, filter).await;
    if logs.entries.is_empty() && logs.unreachable.len() == units.len() {
        let note = Note::new("logs-no-host");
        return Err(logs.unreachable.iter().fold(note, |note, (host, why)| note.caused_by(host.as_str(), why)).into());
    }
    Ok(logs)
}

/// Returns the applied file, its hosts, and the selected units on each selected host.
async fn connect(
    session: &Session,
    file: &ClusterFile,
    filter: &LogFilter,
) -> Result<(ClusterFile, Fleet, Units), Failure> {
    check_limits(filter.since_ms, filter.until_ms, filter.lines)?;
    // Check the filter's names after connecting: the applied file may have a host or a service that `file` lacks.
    let (applied, fleet) = session.find_applied(file, RequiredHosts::AnyHost, QUICK_LIMITS, false).await?;
    let units = select_units(&applied, filter)?;
    Ok((applied, fleet, units))
}

pub(crate) fn select_units(applied: &ClusterFile, filter: &LogFilter) -> Result<Units, Failure> {
    applied.require_hosts(&filter.hosts)?;
    let sources = components::logs::sources(&applied.cluster);
    let mut units = components::logs::select(&sources, filter.component.as_deref()).map_err(Failure::input)?;
    let running_on = crate::comma_separated(units.keys());
    units.retain(|host, _| filter.hosts.is_empty() || filter.hosts.contains(host));
    if units.is_empty() {
        return Err(Failure::input(Note::new("logs-not-on-hosts").with("hosts", running_on)));
    }
    Ok(units)
}

pub(crate) fn check_limits(since_ms: Option<i64>, until_ms: Option<i64>, lines: Option<usize>) -> Result<(), Failure> {
    if since_ms.zip(until_ms).is_some_and(|(since, until)| since > until) {
        return Err(Failure::input(Note::new("logs-empty-range")));
    }
    if lines.is_some_and(|lines| lines > MAX_LINES) {
        return Err(Failure::input(Note::new("logs-too-many-lines").with("limit", MAX_LINES)));
    }
    Ok(())
}

/// The cursor of the newest entry on each host that answered; `None` if it has no entry.
type Cursors = BTreeMap<HostName, Option<String>>;

async fn read_newest(fleet: &Fleet, units: &Units, filter: &LogFilter) -> (Logs, Cursors) {
    let has_implicit_limit = filter.lines.is_none() && filter.since_ms.is_some();
    let window = Window {
        since_ms: filter.since_ms,
        until_ms: filter.until_ms,
        lines: filter.lines.unwrap_or(if has_implicit_limit { MAX_LINES } else { DEFAULT_LINES }),
        bytes: MAX_BYTES / units.len().max(1),
    };
    let reads = units.iter().filter_map(|(host, units)| {
        let link = fleet.links.get(host)?;
        let read = tail::read(link, units.iter().cloned().collect(), window, filter.search.clone());
        Some(async move { (host.clone(), read.await) })
    });
    let (mut logs, mut cursors, mut entries) = (Logs::default(), Cursors::new(), BTreeMap::new());
    logs.unreachable.extend(units.keys().filter_map(|host| Some((host.clone(), fleet.absent.get(host)?.clone()))));
    for (host, tail) in join_all(reads).await {
        logs.truncated |= tail.has_older && (has_implicit_limit || tail.entries.len() < window.lines);
        logs.searched_since_ms = logs.searched_since_ms.max(tail.searched_since_ms);
        if tail.error.is_none() || tail.newest_cursor.is_some() {
            cursors.insert(host.clone(), tail.newest_cursor);
        }
        logs.unreachable.extend(tail.error.map(|error| (host.clone(), error)));
        entries.insert(host, tail.entries);
    }
    logs.entries = merge::by_time(entries);
    let surplus = logs.entries.len().saturating_sub(window.lines);
    logs.entries.drain(..surplus);
    logs.truncated |= has_implicit_limit && surplus > 0;
    // Older matches do not matter if newer ones have filled the result.
    let oldest_ms = logs.entries.first().filter(|_| logs.entries.len() == window.lines).map(|line| line.entry.at_ms);
    logs.searched_since_ms = logs.searched_since_ms.filter(|since| oldest_ms.is_none_or(|oldest| oldest <= *since));
    (logs, cursors)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn priorities_are_parsed_by_name_or_number() {
        let parsed = ["emerg", "err", "ERROR", "warn", "7", "8", "", "3..4"].map(|text| parse_priority(text).ok());
        assert_eq!(parsed, [Some(0), Some(3), Some(3), Some(4), Some(7), None, None, None]);
    }
}
