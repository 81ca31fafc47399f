//! Measures the outages of a capability from the clients' point of view.
//!
//! An outage starts when the first failed operation was sent, and ends when a later operation succeeds. This is the
//! time that a user waits. Operations are only samples, so every outage has bounds:
//!
//! - upper: from the start of the last successful operation before the outage, which was served then or later, to the
//!   end of the outage;
//! - lower: from the time by which the first failed operation should have been served to the start of the last failed
//!   one. The expected latency is the 99th percentile before the first failure. The client's timeout is not used,
//!   because it says nothing about the service.
//!
//! An outage shorter than the interval between operations may be missed. A stall that only delays operations is not an
//! outage, but shows in [`Availability::slowest`] and [`Availability::silence`].

use components::Capability;
use serde::{Deserialize, Serialize};

use super::percentile;
use crate::history::{Client, ClientKind, History, Operation, Outcome};

/// The availability of a capability's stable endpoint for one kind of client. Times are in microseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Availability {
    pub capability: Capability,
    pub kind: ClientKind,
    pub good: usize,
    pub failed: usize,
    /// The intended sampling interval. Shorter outages may be missed.
    pub interval: u64,
    /// The clients' timeout.
    #[serde(rename = "patience")]
    pub timeout: u64,
    /// The 99th percentile latency of successful operations before the first failure.
    pub usual: u64,
    /// The highest latency of a successful operation.
    pub slowest: u64,
    /// The longest time between two successes.
    pub silence: u64,
    /// The outages.
    pub gaps: Vec<Outage>,
    /// The total downtime.
    pub total: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Outage {
    pub start: u64,
    /// `None` if the outage lasted until the end of the history.
    pub end: Option<u64>,
    /// The measured duration. `at_least` and `at_most` are the bounds of the true one.
    pub observed: u64,
    pub at_least: u64,
    pub at_most: u64,
    /// The number of failed operations.
    pub failed: usize,
}

/// A client that was late by more than its interval, or skipped operations.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lag {
    pub client: u16,
    pub operations: usize,
    /// Operations that were sent late by more than the interval.
    pub late: usize,
    /// The longest delay.
    pub worst: u64,
    /// Operations that were due and not sent.
    pub unsent: usize,
}

impl Availability {
    pub fn longest(&self) -> Option<&Outage> {
        self.gaps.iter().max_by_key(|g| g.observed)
    }

    /// The longest outage that had not ended by `time`, and so may result from a fault at that time.
    pub fn longest_since(&self, time: u64) -> Option<&Outage> {
        self.gaps.iter().filter(|g| g.end.is_none_or(|e| e > time)).max_by_key(|g| g.observed)
    }
}

/// The numbers of successful and failed availability probes in a time window.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    pub good: usize,
    pub failed: usize,
}

/// Counts the capability's availability probes that were sent in `from..until`. Both numbers are 0 if there were none.
/// A success after `until` is ignored, because it may have waited for the event at `until`. A failure after `until` may
/// have been caused by that event, and counts only if nothing succeeded.
///
/// Overlapping failures count as one: clients send again before a timeout, so a single stall always fails several
/// operations. Refusals are immediate, so each one counts.
pub fn tally(history: &History, capability: Capability, from: u64, until: u64) -> Tally {
    let (good, mut failed): (Vec<_>, Vec<_>) = history
        .availability_probes(capability)
        .filter(|o| (from..until).contains(&o.sent))
        .filter(|o| o.failed() || (o.succeeded() && o.ended < until))
        .partition(|o| o.succeeded());
    failed.retain(|o| o.ended < until || good.is_empty());
    failed.sort_by_key(|o| o.sent);
    let (mut failures, mut failure_end) = (0, None);
    for operation in failed {
        if failure_end.is_none_or(|failure_end| operation.sent >= failure_end) {
            failures += 1;
            failure_end = Some(operation.ended);
        }
    }
    Tally { good: good.len(), failed: failures }
}

pub(super) fn measure_all(history: &History) -> Vec<Availability> {
    let mut kinds: Vec<_> =
        history.clients.iter().filter(|c| c.member.is_none()).map(|c| (c.capability, c.kind)).collect();
    kinds.sort_unstable();
    kinds.dedup();
    kinds.into_iter().map(|(capability, kind)| measure(history, capability, kind)).collect()
}

fn measure(history: &History, capability: Capability, kind: ClientKind) -> Availability {
    let belongs = |c: &Client| c.capability == capability && c.kind == kind && c.member.is_none();
    let mut operations: Vec<&Operation> = history
        .operations_of(capability)
        .filter(|(c, o)| belongs(c) && o.outcome != Outcome::Unsent)
        .map(|(_, o)| o)
        .collect();
    operations.sort_by_key(|o| (o.sent, o.ended));

    let clients = || history.clients.iter().filter(|c| belongs(c));
    let good: Vec<&Operation> = operations.iter().copied().filter(|o| o.succeeded()).collect();
    let latencies: Vec<u64> = good.iter().map(|o| o.ended.saturating_sub(o.sent)).collect();
    // Exclude operations that waited for an outage to end.
    let first_failed = operations.iter().find(|o| o.failed()).map_or(u64::MAX, |o| o.sent);
    let latencies_before_failure: Vec<u64> =
        good.iter().filter(|o| o.ended <= first_failed).map(|o| o.ended.saturating_sub(o.sent)).collect();
    let usual_latency =
        percentile(if latencies_before_failure.is_empty() { &latencies } else { &latencies_before_failure }, 99)
            .unwrap_or(0);
    let mut ends: Vec<u64> = good.iter().map(|o| o.ended).collect();
    ends.sort_unstable();
    let gaps = find_outages(&operations, usual_latency, history.ended);
    // An ongoing outage also counts towards `silence`.
    let open = gaps
        .iter()
        .filter(|g| g.end.is_none())
        .map(|_| history.ended.saturating_sub(ends.last().copied().unwrap_or(0)))
        .max();
    Availability {
        capability,
        kind,
        good: good.len(),
        failed: operations.len() - good.len(),
        interval: clients().map(|c| c.interval).min().unwrap_or(0) / clients().count().max(1) as u64,
        timeout: clients().map(|c| c.timeout).max().unwrap_or(0),
        usual: usual_latency,
        slowest: latencies.into_iter().max().unwrap_or(0),
        silence: ends.windows(2).map(|w| w[1] - w[0]).chain(open).max().unwrap_or(0),
        total: gaps.iter().map(|g| g.observed).sum(),
        gaps,
    }
}

/// `operations` must be sorted by start time.
fn find_outages(operations: &[&Operation], usual_latency: u64, until: u64) -> Vec<Outage> {
    // For each index, the earliest end of a successful operation at or after it.
    let mut next_good = vec![None; operations.len() + 1];
    for (index, operation) in operations.iter().enumerate().rev() {
        let later: Option<u64> = next_good[index + 1];
        let own = operation.succeeded().then_some(operation.ended);
        next_good[index] = own.into_iter().chain(later).min();
    }
    let mut gaps: Vec<Outage> = Vec::new();
    let mut last_good = 0;
    let mut index = 0;
    while let Some(first) = operations.get(index) {
        if !first.failed() {
            last_good = last_good.max(first.sent);
            index += 1;
            continue;
        }
        let end = next_good[index];
        let within = operations[index + 1..].iter().take_while(|o| end.is_none_or(|e| o.sent < e));
        let (mut failed, mut last_failed, mut last_seen) = (1, first.sent, last_good);
        index += 1;
        for operation in within {
            index += 1;
            if operation.failed() {
                (failed, last_failed) = (failed + 1, operation.sent);
            } else {
                last_seen = last_seen.max(operation.sent);
            }
        }
        let last = end.unwrap_or(until).max(first.sent);
        let noticed = first.ended.min(first.sent.saturating_add(usual_latency));
        gaps.push(Outage {
            start: first.sent,
            end,
            observed: last - first.sent,
            at_least: last_failed.saturating_sub(noticed),
            at_most: last - last_good.min(first.sent),
            failed,
        });
        last_good = last_seen;
    }
    gaps
}

pub(super) fn lags(history: &History) -> Vec<Lag> {
    let mut lags: Vec<Lag> = (0..history.clients.len())
        .map(|c| Lag { client: u16::try_from(c).unwrap_or(u16::MAX), operations: 0, late: 0, worst: 0, unsent: 0 })
        .collect();
    for operation in &history.operations {
        let index = usize::from(operation.client);
        if let (Some(client), Some(lag)) = (history.clients.get(index), lags.get_mut(index)) {
            lag.operations += 1;
            lag.late += usize::from(operation.late > client.interval);
            lag.worst = lag.worst.max(operation.late);
            lag.unsent += usize::from(operation.outcome == Outcome::Unsent);
        }
    }
    lags.retain(|l| l.late > 0 || l.unsent > 0);
    lags
}
