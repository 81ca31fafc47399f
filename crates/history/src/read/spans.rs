//! The periods in which each observation of the cluster (view) by a recording agent (recorder) is valid.

use std::collections::BTreeMap;

use wire::history::{DAY_MS, Event, View, ViewReason, day_of};

use super::Records;

/// Recorders whose latest observations are this close are all still running, and were only read at different times.
const MAX_READ_SKEW_MS: i64 = 5000;
/// A running recorder writes its daily view within this time after midnight.
const DAILY_GRACE_MS: i64 = 10_000;

/// A recorder's view, and the period in which it is valid.
#[derive(Clone, Copy, Debug)]
pub(super) struct Span<'a> {
    pub recorder: &'a str,
    pub from_ms: i64,
    pub until_ms: i64,
    /// Whether the recorder observed nothing after `until_ms`, until it was restarted.
    pub is_final: bool,
    pub view: &'a View,
}

/// The spans, sorted by start. The last view of a recorder that never returned has no known end, and is omitted.
pub(super) fn spans<'a>(records: &Records<'a>) -> Vec<Span<'a>> {
    let positions = records.observed_until_ms.values().copied();
    let latest_ms = positions.clone().max().unwrap_or_default();
    // After this time, only some recorders have views, and those alone must not determine the state.
    let horizon_ms = positions.filter(|ms| latest_ms - ms <= MAX_READ_SKEW_MS).min().unwrap_or(i64::MAX);
    let mut ends: BTreeMap<&str, Option<(i64, bool)>> =
        records.observed_until_ms.iter().map(|(host, until_ms)| (host.as_str(), Some((*until_ms, true)))).collect();
    let mut spans = Vec::new();
    for record in records.sorted.iter().rev() {
        let Event::View(view) = &record.event else { continue };
        let previous_end = match view.origin {
            ViewReason::Change | ViewReason::Daily => Some((record.at_ms, false)),
            ViewReason::Resumed { previous_until_ms } => previous_until_ms.map(|ms| (ms.min(record.at_ms), true)),
        };
        let Some((end_ms, is_final)) = ends.insert(&record.host, previous_end).flatten() else { continue };
        // End the view at the next daily view, even if that one was lost.
        let until_ms = end_ms.min(horizon_ms).min((day_of(record.at_ms) + 1) * DAY_MS + DAILY_GRACE_MS);
        if record.at_ms < until_ms {
            spans.push(Span { recorder: &record.host, from_ms: record.at_ms, until_ms, is_final, view });
        }
    }
    spans.reverse();
    spans
}
