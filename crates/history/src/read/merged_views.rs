//! Merges the observations (views) of several recording agents (recorders) into the state of the cluster over time.
//!
//! A capability is up if any recorder sees it work, because it then serves clients. It is down if all recorders see it
//! down. A recorder that is cut off therefore causes no false outage, and no quorum is needed to record a real one.

use std::collections::BTreeMap;

use model::Capability;
use wire::history::{HostState, View};

use super::spans::Span;
use super::stalls::Stall;

/// Outages that are closer than this count as one. Recorders confirm changes separately, which leaves short gaps.
pub(super) const OUTAGE_MERGE_MS: i64 = 1000;

/// The views that are valid during a period, by recorder.
#[derive(Default)]
pub(super) struct Views<'a> {
    pub spans: BTreeMap<&'a str, Span<'a>>,
    /// Set while the database's heartbeats override the views.
    is_database_writable: Option<bool>,
}

/// Visits every period in which no view changes, including those between observations, as its start, end and views.
pub(super) fn for_each_period<'a>(
    spans: &[Span<'a>],
    stalls: &[Stall<'_>],
    mut visit: impl FnMut(i64, i64, &Views<'a>),
) {
    let mut times: Vec<i64> = spans.iter().flat_map(|span| [span.from_ms, span.until_ms]).collect();
    times.extend(stalls.iter().flat_map(|it| [it.period.start, it.period.end, it.works_until_ms]));
    times.sort_unstable();
    times.dedup();
    let (mut views, mut upcoming) = (Views::default(), spans.iter().peekable());
    let (mut stalls, mut stalled_until_ms, mut works_until_ms) = (stalls.iter().peekable(), i64::MIN, i64::MIN);
    for (&from_ms, &until_ms) in times.iter().zip(times.iter().skip(1)) {
        views.spans.retain(|_, span| span.until_ms > from_ms);
        while let Some(span) = upcoming.next_if(|span| span.from_ms <= from_ms) {
            views.spans.insert(span.recorder, *span);
        }
        while let Some(stall) = stalls.next_if(|stall| stall.period.start <= from_ms) {
            stalled_until_ms = stalled_until_ms.max(stall.period.end);
            works_until_ms = works_until_ms.max(stall.works_until_ms);
        }
        views.is_database_writable = (from_ms < works_until_ms).then_some(from_ms >= stalled_until_ms);
        visit(from_ms, until_ms, &views);
    }
}

impl<'a> Views<'a> {
    pub fn all(&self) -> impl Iterator<Item = &'a View> + Clone + '_ {
        self.spans.values().map(|span| span.view)
    }

    /// Whether each observed capability or service is up.
    pub fn up_by_capability(&self) -> BTreeMap<&'a str, bool> {
        let down = self.all().flat_map(|view| &view.down).map(|subject| (subject.as_str(), false));
        let mut subjects: BTreeMap<_, _> = down.collect();
        subjects.extend(self.all().flat_map(|view| &view.up).map(|subject| (subject.as_str(), true)));
        subjects.extend(self.is_database_writable.map(|works| (Capability::Database.id(), works)));
        subjects
    }

    /// The host's state by majority vote of the other recorders; `None` if there are none.
    pub fn host_state(&self, host: &str) -> Option<HostState> {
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
