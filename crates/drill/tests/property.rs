//! Random histories of a correct cluster have no anomalies. With one planted anomaly, exactly that one is found.

use std::collections::BTreeSet;

use crate::common::*;
use drill::checker::{AnomalyKind, check};
use drill::history::{FinalState, History, Operation, OperationKind, Outcome, Value};
use proptest::prelude::*;
use proptest::sample::Index;

/// The parameters of one operation of a closed-loop client. Times are in microseconds.
#[derive(Clone, Debug)]
struct Step {
    client: u16,
    pause: u64,
    duration: u64,
    /// When within the operation, in per mille, it took effect.
    effect: u64,
    outcome_roll: u8,
}

fn steps(client: u16) -> impl Strategy<Value = Vec<Step>> {
    let step = (1..30_000_u64, 1..40_000_u64, 0..=1000_u64, 0..100_u8).prop_map(move |(pause, took, effect, fate)| {
        Step { client, pause, duration: took, effect, outcome_roll: fate }
    });
    prop::collection::vec(step, 2..60)
}

/// The primary at a given time. There is none during a failover, and a host becomes the primary again only after more
/// than `MIN_FAILBACK_US`.
fn primary(at: u64) -> Option<&'static str> {
    match at % 2_100_000 {
        0..650_000 => Some("a"),
        700_000..1_350_000 => Some("b"),
        1_400_000..2_050_000 => Some("c"),
        _ => None,
    }
}

/// Simulates a store that never loses a write, in chronological order.
fn simulate(clients: Vec<Vec<Step>>) -> (History, FinalState) {
    let mut events: Vec<(u64, Operation)> = Vec::new();
    let mut late_effects = Vec::new();
    for steps in clients {
        let mut now = 0;
        for (n, step) in steps.into_iter().enumerate() {
            let sent = now + step.pause;
            let ended = sent + step.duration;
            now = ended;
            let effect = sent + step.duration * step.effect / 1000;
            let reader = step.client == READER;
            let value = value(step.client, n as u64 + 1);
            let act = if reader {
                OperationKind::Highest { about: vec![SESSION, RECONNECTING_WRITER], saw: vec![] }
            } else {
                OperationKind::Write(value)
            };
            let (outcome, effect) = match (step.outcome_roll, primary(effect)) {
                (0..70, Some(host)) => (ok(host), Some(effect)),
                (_, None) | (0..80, _) => (refusal(), None),
                (80..88, _) => (unknown(), None),
                (88..94, _) => (unknown(), Some(effect)),
                // It takes effect long after the client's timeout.
                _ => (unknown(), Some(ended + 70_000)),
            };
            let operation = Operation { client: step.client, sent, ended, late: 0, act, outcome };
            match effect {
                Some(at) if at > ended => {
                    events.push((ended, operation));
                    late_effects.push((at, value));
                }
                Some(at) => events.push((at, operation)),
                None => events.push((ended, operation)),
            }
        }
    }
    let last = events.iter().map(|(at, _)| *at).chain(late_effects.iter().map(|(at, _)| *at)).max().unwrap_or(0);
    events.sort_by_key(|(at, _)| *at);
    late_effects.sort_unstable();

    let mut store: BTreeSet<Value> = BTreeSet::new();
    let mut operations = Vec::new();
    let mut late = late_effects.into_iter().peekable();
    let effects_of = |operation: &Operation, at: u64| match operation.outcome {
        Outcome::Acknowledged { .. } => true,
        // An operation that took effect is scheduled before its end, or at its end by chance.
        Outcome::Unknown(_) => at < operation.ended,
        _ => false,
    };
    for (at, mut operation) in events {
        while let Some((_, value)) = late.next_if(|(when, _)| *when <= at) {
            store.insert(value);
        }
        let effective = effects_of(&operation, at);
        match (&mut operation.act, effective) {
            (OperationKind::Write(value), true) => drop(store.insert(*value)),
            (OperationKind::Highest { saw, .. }, true) => {
                for writer in [SESSION, RECONNECTING_WRITER] {
                    let all = value(writer, 0)..=value(writer, u64::MAX);
                    saw.extend(store.range(all).next_back());
                }
            }
            _ => {}
        }
        operations.push(operation);
    }
    store.extend(late.map(|(_, value)| value));
    let values: Vec<_> = store.into_iter().filter(|v| v.writer != READER).map(|v| (v, 1)).collect();
    let mut history = history_of(operations);
    history.ended = history.ended.max(last);
    (history, final_state(&values))
}

prop_compose! {
    fn correct_histories()(session in steps(SESSION), visitor in steps(RECONNECTING_WRITER), reader in steps(READER)) -> (History, FinalState) {
        simulate(vec![session, visitor, reader])
    }
}

/// Plants an anomaly. Returns false if the history has no suitable operation.
fn plant(anomaly: AnomalyKind, history: &mut History, last: &mut FinalState, at: Index) -> bool {
    let values = last.copies[0].values.as_mut().unwrap();
    let pick = |candidates: Vec<usize>| (!candidates.is_empty()).then(|| candidates[at.index(candidates.len())]);
    let operations = &mut history.operations;
    let all = 0..operations.len();
    match anomaly {
        AnomalyKind::Lost => {
            let acknowledged = all.filter(|i| operations[*i].succeeded() && operations[*i].written_value().is_some());
            let Some(chosen) = pick(acknowledged.collect()) else { return false };
            let lost = operations[chosen].written_value().unwrap();
            values.retain(|(v, _)| *v != lost);
            true
        }
        AnomalyKind::Unexpected => {
            let refused = all.filter(|i| matches!(operations[*i].outcome, Outcome::Refused(_)));
            let refused: Vec<_> = refused.filter(|i| operations[*i].written_value().is_some()).collect();
            let unexpected =
                pick(refused).and_then(|i| operations[i].written_value()).unwrap_or(value(SESSION, 10_000));
            values.push((unexpected, 1));
            true
        }
        AnomalyKind::Repeated => {
            if values.is_empty() {
                return false;
            }
            let chosen = at.index(values.len());
            values[chosen].1 = 2;
            true
        }
        AnomalyKind::WentBack | AnomalyKind::Stale | AnomalyKind::Phantom => plant_read(anomaly, operations, at),
        AnomalyKind::TwoWriters => {
            let mut writes: Vec<usize> =
                all.filter(|i| operations[*i].succeeded() && operations[*i].written_value().is_some()).collect();
            writes.sort_by_key(|i| operations[*i].sent);
            let inside = writes.iter().copied().filter(|i| {
                let (sent, ended) = (operations[*i].sent, operations[*i].ended);
                let same = |o: &Operation| o.acknowledged_by() == operations[*i].acknowledged_by();
                let near = |o: &Operation| sent.abs_diff(o.sent) < 300_000;
                let before = writes.iter().map(|j| &operations[*j]).any(|o| same(o) && near(o) && o.ended <= sent);
                let after = writes.iter().map(|j| &operations[*j]).any(|o| same(o) && near(o) && o.sent >= ended);
                before && after
            });
            let Some(chosen) = pick(inside.collect()) else { return false };
            operations[chosen].outcome = ok("z");
            true
        }
    }
}

/// Makes one read wrong.
fn plant_read(anomaly: AnomalyKind, operations: &mut [Operation], at: Index) -> bool {
    let mut reads: Vec<usize> = (0..operations.len())
        .filter(|i| operations[*i].succeeded() && matches!(operations[*i].act, OperationKind::Highest { .. }))
        .collect();
    reads.sort_by_key(|i| operations[*i].sent);
    let saw = |i: usize| match &operations[i].act {
        OperationKind::Highest { saw, .. } => {
            saw.iter().filter(|v| v.writer == SESSION).map(|v| v.sequence).max().unwrap_or(0)
        }
        _ => 0,
    };
    let known = |i: usize| {
        let before = operations.iter().filter(|o| o.succeeded() && o.client == SESSION && o.ended < operations[i].sent);
        before.filter_map(Operation::written_value).map(|v| v.sequence).max().unwrap_or(0)
    };
    let mut candidates = Vec::new();
    for (n, read) in reads.iter().enumerate() {
        let previous = n.checked_sub(1).map_or(0, |p| saw(reads[p]));
        let wrong = match anomaly {
            AnomalyKind::WentBack => (previous > 0).then_some(0),
            AnomalyKind::Stale => (previous < known(*read)).then_some(previous),
            _ => Some(10_000),
        };
        candidates.extend(wrong.map(|w| (*read, w)));
    }
    if candidates.is_empty() {
        return false;
    }
    let (chosen, wrong) = candidates[at.index(candidates.len())];
    if let OperationKind::Highest { saw, .. } = &mut operations[chosen].act {
        saw.retain(|v| v.writer != SESSION);
        saw.extend((wrong > 0).then_some(value(SESSION, wrong)));
    }
    true
}

fn anomalies() -> impl Strategy<Value = AnomalyKind> {
    prop::sample::select(vec![
        AnomalyKind::Lost,
        AnomalyKind::Unexpected,
        AnomalyKind::Repeated,
        AnomalyKind::WentBack,
        AnomalyKind::Stale,
        AnomalyKind::Phantom,
        AnomalyKind::TwoWriters,
    ])
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn correct_histories_have_no_anomalies((history, last) in correct_histories()) {
        let findings = check(&history, Some(&last));
        prop_assert_eq!(findings.anomaly_kinds(), vec![], "{:?}", findings);
        prop_assert!(findings.lags.is_empty() && findings.unread.is_empty());
    }

    #[test]
    fn only_the_planted_anomaly_is_found((mut history, mut last) in correct_histories(), fault in anomalies(), at: Index) {
        prop_assume!(plant(fault, &mut history, &mut last, at));
        let findings = check(&history, Some(&last));
        prop_assert_eq!(findings.anomaly_kinds(), vec![fault], "{:?}", findings);
    }

    #[test]
    fn outage_durations_are_within_their_bounds_and_outages_do_not_overlap((history, _) in correct_histories()) {
        for service in check(&history, None).services {
            let mut last = 0;
            for gap in &service.gaps {
                prop_assert!(gap.at_least <= gap.observed && gap.observed <= gap.at_most);
                prop_assert!(gap.start >= last && gap.failed > 0);
                last = gap.end.unwrap_or(u64::MAX);
            }
            prop_assert_eq!(service.failed, service.gaps.iter().map(|g| g.failed).sum::<usize>());
        }
    }

    #[test]
    fn a_history_round_trips((history, _) in correct_histories()) {
        let mut text = Vec::new();
        history.save(&mut text).unwrap();
        prop_assert_eq!(History::load(&text[..]).unwrap(), history);
    }
}
