//! The state of the cluster over time, from the views of several recorders.
//!
//! A capability is up if any recorder sees it work, because it then serves clients. It is down if all recorders see it
//! down. A recorder that is cut off therefore causes no false outage, and no quorum is needed to record a real one.

use std::collections::BTreeMap;

use model::Capability;
use wire::history::{DAY_MS, Event, HostState, Origin, View, day_of};

use super::Records;
use super::stalls::Stall;

/// Recorders whose positions are this close are all still running, and were only read at different moments.
const POSITION_SPREAD_MS: i64 = 5000;
/// A running recorder writes its daily view within this time after midnight.
const DAILY_GRACE_MS: i64 = 10_000;

/// Outages that are closer than this count as one. Recorders confirm changes one by one, which leaves such seams.
pub(super) const MERGE_MS: i64 = 1000;

/// The time for which a recorder's view holds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span<'a> {
    pub recorder: &'a str,
    pub from_ms: i64,
    pub until_ms: i64,
    pub view: &'a View,
}

/// By their beginning. The last view of a recorder that never returned has no known end, and is left out.
pub(super) fn spans<'a>(records: &Records<'a>) -> Vec<Span<'a>> {
    let positions = records.observed_until_ms.values().copied();
    let latest_ms = positions.clone().max().unwrap_or_default();
    // Beyond this, the views of only some recorders would decide.
    let horizon_ms = positions.filter(|ms| latest_ms - ms <= POSITION_SPREAD_MS).min().unwrap_or(i64::MAX);
    let mut ends: BTreeMap<&str, Option<i64>> =
        records.observed_until_ms.iter().map(|(host, until_ms)| (host.as_str(), Some(*until_ms))).collect();
    let mut spans = Vec::new();
    for record in records.sorted.iter().rev() {
        let Event::View(view) = &record.event else { continue };
        let previous_end = match view.origin {
            Origin::Change | Origin::Daily => Some(record.at_ms),
            Origin::Resumed { previous_until_ms } => previous_until_ms.map(|ms| ms.min(record.at_ms)),
        };
        let Some(end_ms) = ends.insert(&record.host, previous_end).flatten() else { continue };
        // If the following views are lost, this one must not stand in for them.
        let until_ms = end_ms.min(horizon_ms).min((day_of(record.at_ms) + 1) * DAY_MS + DAILY_GRACE_MS);
        if record.at_ms < until_ms {
            spans.push(Span { recorder: &record.host, from_ms: record.at_ms, until_ms, view });
        }
    }
    spans.reverse();
    spans
}

/// The views that hold during a period, by recorder.
#[derive(Default)]
pub(super) struct Views<'a> {
    pub spans: BTreeMap<&'a str, Span<'a>>,
    /// Whether the database works, where its heartbeats decide that.
    commits: Option<bool>,
}

/// Visits every period in which no view changes, including those between observations, as its start, end and views.
pub(super) fn sweep<'a>(spans: &[Span<'a>], stalls: &[Stall<'_>], mut visit: impl FnMut(i64, i64, &Views<'a>)) {
    let mut times: Vec<i64> = spans.iter().flat_map(|span| [span.from_ms, span.until_ms]).collect();
    times.extend(stalls.iter().flat_map(|it| [it.period.start, it.period.end, it.works_until_ms]));
    times.sort_unstable();
    times.dedup();
    let (mut views, mut waiting) = (Views::default(), spans.iter().peekable());
    let (mut stalls, mut stalled_until_ms, mut works_until_ms) = (stalls.iter().peekable(), i64::MIN, i64::MIN);
    for (&from_ms, &until_ms) in times.iter().zip(times.iter().skip(1)) {
        views.spans.retain(|_, span| span.until_ms > from_ms);
        while let Some(span) = waiting.next_if(|span| span.from_ms <= from_ms) {
            views.spans.insert(span.recorder, *span);
        }
        while let Some(stall) = stalls.next_if(|stall| stall.period.start <= from_ms) {
            stalled_until_ms = stalled_until_ms.max(stall.period.end);
            works_until_ms = works_until_ms.max(stall.works_until_ms);
        }
        views.commits = (from_ms < works_until_ms).then_some(from_ms >= stalled_until_ms);
        visit(from_ms, until_ms, &views);
    }
}

impl<'a> Views<'a> {
    pub fn all(&self) -> impl Iterator<Item = &'a View> + Clone + '_ {
        self.spans.values().map(|span| span.view)
    }

    /// Whether each observed subject works.
    pub fn subjects(&self) -> BTreeMap<&'a str, bool> {
        let down = self.all().flat_map(|view| &view.down).map(|subject| (subject.as_str(), false));
        let mut subjects: BTreeMap<_, _> = down.collect();
        subjects.extend(self.all().flat_map(|view| &view.up).map(|subject| (subject.as_str(), true)));
        subjects.extend(self.commits.map(|works| (Capability::Database.id(), works)));
        subjects
    }

    /// What most of the other recorders say about a host; `None` if there is none.
    pub fn host(&self, host: &str) -> Option<HostState> {
        let others = self.spans.values().filter(|span| span.recorder != host);
        let votes = others.map(|span| span.view.hosts.get(host).copied().unwrap_or(HostState::Reachable));
        let count = |state: HostState| votes.clone().filter(|vote| *vote == state).count();
        let [reachable, unreachable, unresponsive, removed] =
            [HostState::Reachable, HostState::Unreachable, HostState::Unresponsive, HostState::Removed].map(count);
        match (reachable, unreachable + unresponsive) {
            _ if removed > 0 => Some(HostState::Removed),
            (0, 0) => None,
            (up, down) if up >= down => Some(HostState::Reachable),
            _ if unresponsive > unreachable => Some(HostState::Unresponsive),
            _ => Some(HostState::Unreachable),
        }
    }

    pub fn is_healing(&self, member: &(String, String)) -> bool {
        2 * self.all().filter(|view| view.healing.contains(member)).count() > self.spans.len()
    }
}
