//! Derives observations from the clients' history. No I/O.

use std::ops::Range;

use components::Capability;

use crate::checker::{Findings, tally};
use crate::history::{ClientKind, History, Operation, Outcome};
use crate::report::{Span, Timeline};
use crate::verdict::{CapabilityObservation, DataObservation, Observed};

/// The phases of a trial, in microseconds on the clients' clock.
#[derive(Clone, Copy, Debug)]
pub struct TrialTimes {
    pub injected: u64,
    /// The start of the evaluation window, which ends at `reverted`.
    pub window_start: u64,
    pub reverted: u64,
}

/// One failure per this many successes is attributed to a briefly busy client machine, not to the cluster.
const SUCCESSES_PER_TOLERATED_FAILURE: usize = 50;

pub fn capability_observations(
    history: &History,
    findings: &Findings,
    exercised: &[Capability],
    span: &TrialTimes,
) -> Vec<CapabilityObservation> {
    exercised
        .iter()
        .map(|capability| {
            let tally = tally(history, *capability, span.window_start, span.reverted);
            let observed = match (tally.good, tally.failed) {
                (0, 0) if !was_waiting(history, *capability, span) => Observed::NotAsked,
                (0, _) => Observed::Lost,
                (good, failed) if failed * SUCCESSES_PER_TOLERATED_FAILURE <= good => Observed::Served,
                _ => Observed::Unsteady,
            };
            let gap = findings.availability_of(*capability).and_then(|s| s.longest_since(span.injected));
            let ms = |us: u64| us as f64 / 1000.0;
            CapabilityObservation {
                capability: *capability,
                observed,
                gap_ms: gap.map(|g| ms(g.observed)),
                gap_at_most_ms: gap.map(|g| ms(g.at_most)),
            }
        })
        .collect()
}

/// A client that waits for a response sends nothing new, and may wait for longer than the evaluation window.
fn was_waiting(history: &History, capability: Capability, span: &TrialTimes) -> bool {
    let mut overlapping =
        history.availability_probes(capability).filter(|o| o.sent < span.reverted && o.ended >= span.window_start);
    overlapping.any(|o| o.failed() || (o.succeeded() && o.ended >= span.reverted))
}

/// Whether a capability failed an operation in `span` after it served at the span's start or at some time `since`.
pub fn failed_after_serving(history: &History, capability: Capability, since: u64, span: Range<u64>) -> bool {
    let sent = |within: Range<u64>| {
        history
            .availability_probes(capability)
            .filter(move |o| within.contains(&o.sent) && o.outcome != Outcome::Unsent)
    };
    let served = sent(since..span.start).any(Operation::succeeded)
        || sent(span.clone()).min_by_key(|o| o.sent).is_some_and(Operation::succeeded);
    served && sent(span).any(Operation::failed)
}

/// Summarizes the data anomalies, with the affected values.
pub fn data_observation(history: &History, findings: &Findings) -> DataObservation {
    let acknowledged = history
        .operations
        .iter()
        .filter(|o| {
            let writes = history.client(o).is_some_and(|c| matches!(c.kind, ClientKind::Write | ClientKind::WriteAnew));
            writes && matches!(o.outcome, Outcome::Acknowledged { .. })
        })
        .count() as u64;
    let label = |capability: Capability, value: crate::history::Value| {
        format!("{} {}.{}", capability.id(), value.writer, value.sequence)
    };
    let mut invented: Vec<String> = findings.unexpected.iter().map(|s| label(s.capability, s.value)).collect();
    invented.extend(findings.phantoms.iter().map(|m| label(m.capability, m.value)));
    let mut back_in_time: Vec<String> = findings.went_back.iter().map(|m| label(m.capability, m.value)).collect();
    back_in_time.extend(findings.stale.iter().map(|m| label(m.capability, m.value)));
    DataObservation {
        acknowledged,
        lost: findings.lost.iter().map(|l| label(l.capability, l.value)).collect(),
        invented,
        twice: findings.repeated.iter().map(|r| label(r.capability, r.value)).collect(),
        back_in_time,
        two_writers: findings.overlaps.iter().map(|o| format!("{} + {}", o.hosts.0, o.hosts.1)).collect(),
        unknown_written: findings.unknown_writes.iter().map(|g| g.written as u64).sum(),
        unknown_not_written: findings.unknown_writes.iter().map(|g| g.not_written as u64).sum(),
        unread: findings
            .unread
            .iter()
            .map(|u| {
                let host_suffix = u.host.as_deref().map(|host| format!(" {host}")).unwrap_or_default();
                format!("{}{host_suffix}: {}", u.capability.id(), u.reason)
            })
            .collect(),
    }
}

/// When each capability was available, according to its availability probes.
pub fn timeline(history: &History, exercised: &[Capability]) -> Timeline {
    let ms = |us: u64| us as f64 / 1000.0;
    let capabilities = exercised
        .iter()
        .map(|capability| {
            // Unsent operations say nothing about the cluster.
            let mut operations: Vec<_> =
                history.availability_probes(*capability).filter(|o| o.outcome != Outcome::Unsent).collect();
            operations.sort_by_key(|o| o.sent);
            let mut spans: Vec<Span> = Vec::new();
            for operation in operations {
                let good = matches!(operation.outcome, Outcome::Acknowledged { .. });
                let (from_ms, to_ms) = (ms(operation.sent), ms(operation.ended));
                match spans.last_mut() {
                    Some(last) if last.good == good => last.to_ms = last.to_ms.max(to_ms),
                    _ => spans.push(Span { from_ms, to_ms, good }),
                }
            }
            (*capability, spans)
        })
        .collect();
    let marks = history.marks.iter().map(|m| (ms(m.at), m.what.clone())).collect();
    Timeline { ended_ms: ms(history.ended), marks, capabilities }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checker::check;
    use crate::history::{Client, Mark, OperationKind};

    const SPAN: TrialTimes = TrialTimes { injected: 1_000, window_start: 2_000, reverted: 3_000 };

    /// The indexes of a client of the stable endpoint, and of a client of a single host.
    const ENDPOINT_CLIENT: u16 = 0;
    const MEMBER_CLIENT: u16 = 1;

    fn operation(client: u16, sent: u64, ended: u64, outcome: Outcome) -> Operation {
        Operation { client, sent, ended, late: 0, act: OperationKind::Probe, outcome }
    }

    fn good() -> Outcome {
        Outcome::Acknowledged { by: None }
    }

    fn bad() -> Outcome {
        Outcome::Refused("no".to_owned())
    }

    fn history(operations: Vec<Operation>) -> History {
        let client = |member: Option<&str>| Client {
            name: "page".to_owned(),
            capability: Capability::Ingress,
            kind: ClientKind::Http,
            member: member.map(str::to_owned),
            interval: 10,
            timeout: 1_000,
        };
        History { clients: vec![client(None), client(Some("node1"))], operations, ended: 4_000, ..History::default() }
    }

    /// The observation for these numbers of successful and failed operations in the evaluation window.
    fn observed(succeeded: u64, failed: u64) -> Observed {
        let outcomes = (0..succeeded).map(|_| good()).chain((0..failed).map(|_| bad()));
        let operations =
            (0..).zip(outcomes).map(|(n, o)| operation(ENDPOINT_CLIENT, 2_000 + n, 2_001 + n, o)).collect();
        ingress_observation(&history(operations)).observed
    }

    fn ingress_observation(history: &History) -> CapabilityObservation {
        capability_observations(history, &check(history, None), &[Capability::Ingress], &SPAN).remove(0)
    }

    #[test]
    fn failed_after_serving_requires_a_success_before_the_failure() {
        let has_failed = |outcomes: [fn() -> Outcome; 3]| {
            let operations = outcomes.iter().zip([2_000, 2_400, 2_800]);
            let history = history(operations.map(|(o, at)| operation(ENDPOINT_CLIENT, at, at + 10, o())).collect());
            failed_after_serving(&history, Capability::Ingress, SPAN.window_start, SPAN.window_start..SPAN.reverted)
        };
        assert!(has_failed([good, bad, good]) && has_failed([good, good, bad]));
        assert!(!has_failed([good, good, good]) && !has_failed([bad, good, good]) && !has_failed([bad, bad, bad]));
        assert!(!has_failed([|| Outcome::Unsent, bad, good]));
    }

    #[test]
    fn a_stall_may_start_just_before_the_evaluation_window() {
        let has_failed = |last_good| {
            let before = operation(ENDPOINT_CLIENT, last_good, last_good + 10, good());
            let history = history(vec![
                before,
                operation(ENDPOINT_CLIENT, 2_000, 2_010, bad()),
                operation(ENDPOINT_CLIENT, 2_400, 2_410, good()),
            ]);
            failed_after_serving(&history, Capability::Ingress, 1_500, SPAN.window_start..SPAN.reverted)
        };
        assert!(has_failed(1_600) && !has_failed(1_400));
    }

    #[test]
    fn one_failure_per_fifty_successes_counts_as_served() {
        let cases = [
            (0, 0, Observed::NotAsked),
            (0, 1, Observed::Lost),
            (0, 90, Observed::Lost),
            (90, 0, Observed::Served),
            (50, 1, Observed::Served),
            (49, 1, Observed::Unsteady),
            (100, 2, Observed::Served),
            (99, 2, Observed::Unsteady),
            (1, 500, Observed::Unsteady),
        ];
        for (good, failed, expected) in cases {
            assert_eq!(observed(good, failed), expected, "{good} good, {failed} failed");
        }
    }

    #[test]
    fn only_endpoint_requests_in_the_evaluation_window_count() {
        let failed = history(vec![
            operation(ENDPOINT_CLIENT, 1_999, 2_500, bad()),
            operation(ENDPOINT_CLIENT, 2_000, 2_100, good()),
            operation(MEMBER_CLIENT, 2_200, 2_300, bad()),
            operation(ENDPOINT_CLIENT, 2_400, 2_500, Outcome::Unsent),
            operation(ENDPOINT_CLIENT, 2_998, 2_999, good()),
            operation(ENDPOINT_CLIENT, 3_000, 3_100, bad()),
        ]);
        assert_eq!(ingress_observation(&failed).observed, Observed::Served);
        // The successful request waited for the fault to end.
        let waited = history(vec![
            operation(ENDPOINT_CLIENT, 2_100, 2_900, bad()),
            operation(ENDPOINT_CLIENT, 2_950, 3_100, good()),
        ]);
        assert_eq!(ingress_observation(&waited).observed, Observed::Lost);
        let late = history(vec![
            operation(ENDPOINT_CLIENT, 3_000, 3_100, good()),
            operation(MEMBER_CLIENT, 2_000, 2_100, good()),
        ]);
        assert_eq!(ingress_observation(&late).observed, Observed::NotAsked);
    }

    #[test]
    fn a_request_pending_in_the_window_counts_as_an_outage() {
        for (ended, outcome, expected) in [
            (3_500, bad(), Observed::Lost),
            (2_500, bad(), Observed::Lost),
            (3_500, good(), Observed::Lost),
            (1_900, bad(), Observed::NotAsked),
        ] {
            assert_eq!(
                ingress_observation(&history(vec![operation(ENDPOINT_CLIENT, 1_500, ended, outcome)])).observed,
                expected,
                "{ended}"
            );
        }
    }

    #[test]
    fn outages_are_reported_in_milliseconds() {
        let served = history(vec![operation(ENDPOINT_CLIENT, 1_100, 1_200, good())]);
        assert_eq!((ingress_observation(&served).gap_ms, ingress_observation(&served).gap_at_most_ms), (None, None));
        let broken = history(vec![
            operation(ENDPOINT_CLIENT, 900, 950, good()),
            operation(ENDPOINT_CLIENT, 1_100, 1_200, bad()),
            operation(ENDPOINT_CLIENT, 2_000, 2_100, good()),
        ]);
        assert_eq!(
            (ingress_observation(&broken).gap_ms, ingress_observation(&broken).gap_at_most_ms),
            (Some(1.0), Some(1.2))
        );
    }

    fn spans(operations: Vec<Operation>) -> Vec<(f64, f64, bool)> {
        let timeline = timeline(&history(operations), &[Capability::Ingress]);
        timeline.capabilities[0].1.iter().map(|s| (s.from_ms, s.to_ms, s.good)).collect()
    }

    #[test]
    fn consecutive_operations_with_the_same_result_form_one_span() {
        let found = spans(vec![
            operation(ENDPOINT_CLIENT, 0, 100, good()),
            // Lasts longer than the one that follows.
            operation(ENDPOINT_CLIENT, 200, 900, good()),
            operation(ENDPOINT_CLIENT, 300, 400, good()),
            // Recorded by end time, reported by start time.
            operation(ENDPOINT_CLIENT, 2_000, 2_100, good()),
            operation(ENDPOINT_CLIENT, 1_000, 2_200, bad()),
            operation(ENDPOINT_CLIENT, 1_500, 1_600, Outcome::Unknown("late".to_owned())),
        ]);
        assert_eq!(found, [(0.0, 0.9, true), (1.0, 2.2, false), (2.0, 2.1, true)]);
    }

    #[test]
    fn a_timeline_omits_member_clients_and_unsent_operations() {
        let found = spans(vec![
            operation(ENDPOINT_CLIENT, 0, 100, good()),
            operation(MEMBER_CLIENT, 200, 300, bad()),
            operation(ENDPOINT_CLIENT, 400, 400, Outcome::Unsent),
            operation(ENDPOINT_CLIENT, 500, 600, good()),
        ]);
        assert_eq!(found, [(0.0, 0.6, true)]);
        assert_eq!(spans(vec![]), []);
    }

    #[test]
    fn a_timeline_includes_drill_actions_and_the_end_time() {
        let mut history = history(vec![]);
        history.marks.push(Mark { at: 1_500, what: "inject".to_owned() });
        let timeline = timeline(&history, &[]);
        assert_eq!((timeline.ended_ms, timeline.marks), (4.0, vec![(1.5, "inject".to_owned())]));
    }
}
