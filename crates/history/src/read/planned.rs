//! Decides whether the maintenance of a host explains an incident.

use model::Capability;

use super::causes::DETECTION_SKEW_MS;
use super::entry::{Entry, Kind};
use super::spans::Span;

/// An operator may end the maintenance while the host is powering on.
const BOOT_GRACE_MS: i64 = 10_000;
/// Services depend on these, which stall briefly when a host stops.
const DEPENDENCIES: [&str; 4] =
    [Capability::Coordination.id(), Capability::Database.id(), Capability::Storage.id(), components::MOUNT];

/// Sets `in_maintenance` on `events`, which must be sorted by time.
pub(super) fn mark_maintenance(events: &mut [Entry], spans: &[Span<'_>]) {
    for span in spans.iter().filter(|span| !span.view.maintenance.is_empty()) {
        let first = events.partition_point(|entry| entry.at_ms < span.from_ms);
        for entry in events[first..].iter_mut().take_while(|entry| entry.at_ms < span.until_ms) {
            entry.in_maintenance |= entry.host.as_ref().is_some_and(|host| span.view.maintenance.contains(host));
        }
    }
    let mut rest = events;
    while let [entry, later @ ..] = rest {
        if entry.in_maintenance && entry.kind == Kind::HostUnreachable {
            entry.in_maintenance = !outlasts_maintenance(entry, later, spans);
        }
        rest = later;
    }
}

fn outlasts_maintenance(loss: &Entry, later: &[Entry], spans: &[Span<'_>]) -> bool {
    let ends_loss = |it: &&Entry| {
        it.host == loss.host && matches!(it.kind, Kind::HostBooted | Kind::HostReachable | Kind::HostRemoved)
    };
    let end_ms = later.iter().find(ends_loss).map(|it| it.at_ms).or_else(|| spans.iter().map(|it| it.until_ms).max());
    let (Some(host), Some(end_ms)) = (loss.host.as_deref(), end_ms) else { return false };
    let at_ms = end_ms - BOOT_GRACE_MS;
    let current = spans.iter().filter(|span| span.recorder != host && (span.from_ms..span.until_ms).contains(&at_ms));
    let is_listed = current.map(|span| span.view.maintenance.contains(host)).max();
    at_ms > loss.at_ms && is_listed == Some(false)
}

/// Whether an incident's entries include a failure that the maintenance does not explain.
pub(super) fn has_unplanned_failure(entries: &[&Entry]) -> bool {
    entries.iter().filter(|entry| !entry.in_maintenance).any(|entry| match entry.kind {
        Kind::HostUnreachable => true,
        Kind::MemberFailed => causes_service_outage(entry, entries) && !is_symptom(entry, entries),
        _ => false,
    })
}

fn causes_service_outage(failure: &Entry, entries: &[&Entry]) -> bool {
    let period = failure.at_ms - DETECTION_SKEW_MS..recovered_at_ms(failure, entries);
    failure.component.as_deref().is_some_and(|id| components::is_part(id, components::SERVICE))
        && entries
            .iter()
            .any(|it| it.kind == Kind::OutageStarted && it.component == failure.component && period.contains(&it.at_ms))
}

/// Whether a service instance failed together with the stopped host, or while a dependency was down.
fn is_symptom(failure: &Entry, entries: &[&Entry]) -> bool {
    let since_ms = failure.at_ms - DETECTION_SKEW_MS;
    entries.iter().take_while(|it| it.at_ms <= failure.at_ms + DETECTION_SKEW_MS).any(|it| {
        let is_dependency = it.component.as_deref().is_some_and(|id| DEPENDENCIES.contains(&id))
            && (it.host.is_none() || it.host == failure.host);
        match it.kind {
            Kind::HostUnreachable => it.at_ms >= since_ms,
            Kind::OutageStarted | Kind::MemberFailed => is_dependency && recovered_at_ms(it, entries) >= since_ms,
            _ => false,
        }
    })
}

/// The end of a member failure or an outage; `i64::MAX` if it is ongoing.
fn recovered_at_ms(failure: &Entry, entries: &[&Entry]) -> i64 {
    let mut ends = entries.iter().filter(|it| matches!(it.kind, Kind::MemberRecovered | Kind::OutageEnded));
    let end = ends.find(|it| it.at_ms >= failure.at_ms && it.host == failure.host && it.component == failure.component);
    end.map_or(i64::MAX, |end| end.at_ms)
}
