//! The periods in which no host committed a heartbeat write to the database. The periodic observations (views) of the
//! recording agents miss or shorten these outages.

use std::ops::Range;

use model::Capability;
use wire::Note;
use wire::history::{Event, Record, StopReason};
use wire::network::Impairment;

use super::Records;
use super::causes::SERVER_KILLED;
use super::entry::{Entry, Kind};
use super::spans::Span;
use crate::{MIN_STALL_MS, NETWORK};

/// Recorders detect a real stall within this time. If all saw the database work for longer, the record of its end is
/// missing: the next writer ran an earlier release, its history was not read, or a host was restored from a snapshot.
const MAX_UNNOTICED_MS: i64 = 6000;
/// A recorder with a bad link, or on an overloaded host, can rely on an old snapshot of the writer for this long.
const MAX_STALE_MS: i64 = 15_000;
/// An agent that has started can commit heartbeats for this long before its first view.
const WARM_UP_MS: i64 = 10_000;
/// An isolated heartbeat is recorded as both `CommitsStarted` and `CommitsStopped`. Cluster time can shift by this much
/// between the two records.
const JITTER_MS: i64 = 200;
/// An MTU black hole is recorded after three probes, a second apart, and one exchange of reports.
const BLACK_HOLE_DETECTION_MS: i64 = 4000;
const DATABASE_VIP_ROLE: &str = "vip-database";

pub(super) struct Stall<'a> {
    pub period: Range<i64>,
    /// The end of the unobserved time after the stall, in which the heartbeat shows that the database worked.
    pub works_until_ms: i64,
    host: &'a str,
    reason: StopReason,
}

/// The stalls, sorted by start.
pub(super) fn stalls<'a>(records: &Records<'a>, spans: &[Span<'_>]) -> Vec<Stall<'a>> {
    let working = union(spans.iter().filter(|span| span.view.up.contains(Capability::Database.id())));
    let failing = union(spans.iter().filter(|span| span.view.down.contains(Capability::Database.id())));
    let observed = union(spans.iter());
    let Some(horizon_ms) = observed.last().map(|period| period.end) else { return vec![] };
    let starts: Vec<_> = records.sorted.iter().filter(|record| record.event == Event::CommitsStarted).collect();
    let stall = |record: &'a Record| {
        let Event::CommitsStopped { reason, after_ms } = record.event else { return None };
        let later = &starts[starts.partition_point(|start| start.at_ms < record.at_ms)..];
        let resumed = later.iter().find(|start| start.host != record.host || start.at_ms - record.at_ms > JITTER_MS);
        let expected_ms = record.at_ms.saturating_add(after_ms.max(0));
        let start_ms = killed_at_ms(records, &record.host, record.at_ms..expected_ms).unwrap_or(expected_ms);
        let end_ms = resumed.map_or(horizon_ms, |start| start.at_ms.min(horizon_ms));
        let unnoticed_ms = overlap_ms(&observed, start_ms..end_ms) - overlap_ms(&failing, start_ms..end_ms);
        let is_one_writer = reason == StopReason::Stalled && resumed.is_some_and(|start| start.host == record.host);
        let is_contradicted = overlap_ms(&working, start_ms..end_ms) > MAX_STALE_MS
            || (!is_one_writer && unnoticed_ms > MAX_UNNOTICED_MS)
            || (resumed.is_none() && overlap_ms(&working, end_ms - 1..end_ms) > 0);
        if end_ms - start_ms < MIN_STALL_MS || is_contradicted {
            return None;
        }
        let next_view_ms = not_ended_at(&observed, end_ms).first().map_or(end_ms, |period| period.start.max(end_ms));
        // If the first view has the database down, clients could not reach the writer yet.
        let lasts_until_view =
            next_view_ms - end_ms <= WARM_UP_MS && overlap_ms(&working, next_view_ms..next_view_ms + 1) == 0;
        let start_ms = black_hole_start_ms(records, &record.host, start_ms).map_or(start_ms, |ms| ms.min(start_ms));
        let period = start_ms..if lasts_until_view { next_view_ms } else { end_ms };
        Some(Stall { period, works_until_ms: next_view_ms.min(end_ms + WARM_UP_MS), host: &record.host, reason })
    };
    let mut stalls: Vec<_> = records.sorted.iter().copied().filter_map(stall).collect();
    stalls.sort_by_key(|stall| stall.period.start);
    stalls
}

/// When the host's server was killed within `period`. A restarted agent can kill it before the old lease expires.
fn killed_at_ms(records: &Records<'_>, host: &str, period: Range<i64>) -> Option<i64> {
    let later = &records.sorted[records.sorted.partition_point(|record| record.at_ms < period.start)..];
    let is_kill = |event: &Event| matches!(event, Event::Notice { note, .. } if note.code == SERVER_KILLED);
    let mut within = later.iter().take_while(|record| record.at_ms < period.end);
    within.find(|record| record.host == host && is_kill(&record.event)).map(|record| record.at_ms)
}

/// When the MTU black hole that stopped a writer began, if its clients came through another host. Their requests were
/// dropped from then on, while the local heartbeat still committed.
fn black_hole_start_ms(records: &Records<'_>, writer: &str, stopped_ms: i64) -> Option<i64> {
    let before = |at_ms: i64| records.sorted.partition_point(|record| record.at_ms < at_ms);
    let is_black_hole = |event: &Event| {
        matches!(event, Event::MemberFailed { component, reason: Some(reason) }
            if component == NETWORK && reason.args.get("fault.code") == Some(&Impairment::Mtu.note().code))
    };
    let (from_ms, until_ms) =
        (stopped_ms.saturating_sub(BLACK_HOLE_DETECTION_MS), stopped_ms.saturating_add(BLACK_HOLE_DETECTION_MS));
    let nearby = &records.sorted[before(from_ms)..before(until_ms)];
    let detected = nearby.iter().find(|record| record.host == writer && is_black_hole(&record.event))?;
    let began_ms = detected.at_ms.saturating_sub(BLACK_HOLE_DETECTION_MS);
    let holder = records.sorted[..before(began_ms)].iter().rfind(
        |record| matches!(&record.event, Event::RoleAcquired(role) | Event::RoleHeld(role) if role == DATABASE_VIP_ROLE),
    )?;
    (holder.host != writer).then_some(began_ms)
}

impl Stall<'_> {
    pub fn entry(&self) -> Entry {
        let note = match self.reason {
            StopReason::Stalled => Note::new("history-writer-stalled"),
            StopReason::AgentDown => Note::new("history-writer-agent-down"),
            StopReason::HostDown => Note::new("history-writer-host-down"),
        };
        let entry = Entry::new(self.period.start, Kind::WritesStopped, note.with("host", self.host));
        entry.with_host(self.host).with_component(Capability::Database.id())
    }
}

/// The disjoint periods that sorted spans cover.
fn union<'a>(spans: impl Iterator<Item = &'a Span<'a>>) -> Vec<Range<i64>> {
    let mut periods: Vec<Range<i64>> = Vec::new();
    for span in spans {
        match periods.last_mut().filter(|last| span.from_ms <= last.end) {
            Some(last) => last.end = last.end.max(span.until_ms),
            None => periods.push(span.from_ms..span.until_ms),
        }
    }
    periods
}

fn not_ended_at(periods: &[Range<i64>], at_ms: i64) -> &[Range<i64>] {
    &periods[periods.partition_point(|period| period.end <= at_ms)..]
}

fn overlap_ms(periods: &[Range<i64>], range: Range<i64>) -> i64 {
    let overlapping = not_ended_at(periods, range.start).iter().take_while(|period| period.start < range.end);
    overlapping.map(|period| period.end.min(range.end) - period.start.max(range.start)).sum()
}
