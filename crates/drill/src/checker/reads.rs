//! Checks reads against the writes that were acknowledged before them. Each anomalous read is reported once, as the
//! most severe kind that applies: phantom, non-monotonic, then stale.

use std::collections::{HashMap, HashSet};

use components::Capability;
use serde::{Deserialize, Serialize};

use super::writes::WriteIndex;
use super::{DuplicateValue, Findings, REGISTER_CAPABILITY, highest};
use crate::history::{History, Operation, OperationKind, Outcome, Value};

/// An anomalous read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadAnomaly {
    pub capability: Capability,
    /// The client that read.
    pub reader: u16,
    pub sent: u64,
    /// The host that responded, if known.
    pub by: Option<String>,
    /// The value that the read missed, or should not have returned.
    pub value: Value,
    /// The highest sequence number of that writer that the read returned, or 0.
    pub saw: u64,
}

pub(super) fn check(history: &History, ledger: &WriteIndex<'_>, findings: &mut Findings) {
    let lost: HashSet<Value> = findings.lost.iter().map(|l| l.value).collect();
    let repeated: HashSet<Value> = findings.repeated.iter().map(|r| r.value).collect();
    let mut checker = ReadChecker {
        write_index: ledger,
        lost,
        duplicates: repeated,
        acknowledged: HashMap::new(),
        highest_seen: HashMap::new(),
        seen: HashSet::new(),
    };
    let mut reads: Vec<&Operation> = history.operations.iter().filter(|o| o.succeeded()).collect();
    reads.sort_by_key(|o| o.sent);
    for read in reads {
        let Some(client) = history.client(read).filter(|it| it.capability != REGISTER_CAPABILITY) else { continue };
        match &read.act {
            OperationKind::Highest { about, saw } => {
                for writer in about {
                    checker.check_highest(client.capability, read, *writer, highest(saw, *writer), findings);
                }
            }
            OperationKind::Times { value, saw } => checker.check_count(client.capability, read, *value, *saw, findings),
            OperationKind::Write(_) | OperationKind::Probe => {}
        }
    }
}

struct ReadChecker<'l, 'h> {
    write_index: &'l WriteIndex<'h>,
    /// Already reported as lost. Reads that miss these values are not reported again.
    lost: HashSet<Value>,
    duplicates: HashSet<Value>,
    /// Per writer: acknowledgement times in ascending order, each with the highest sequence number acknowledged so far.
    acknowledged: HashMap<u16, Vec<(u64, u64)>>,
    /// The highest sequence number seen, by reader and writer.
    highest_seen: HashMap<(u16, u16), u64>,
    /// The individual values that each reader has seen.
    seen: HashSet<(u16, Value)>,
}

impl ReadChecker<'_, '_> {
    fn check_highest(
        &mut self,
        capability: Capability,
        read: &Operation,
        writer: u16,
        saw: u64,
        findings: &mut Findings,
    ) {
        let anomaly =
            |sequence| ReadAnomaly { value: Value { writer, sequence }, saw, ..ReadAnomaly::new(capability, read) };
        if saw > 0 && !self.could_exist(Value { writer, sequence: saw }, read) {
            findings.phantoms.push(anomaly(saw));
            return;
        }
        let acknowledged = self.acknowledged_before(writer, read.sent);
        let highest_seen = self.highest_seen.entry((read.client, writer)).or_default();
        if saw < *highest_seen {
            findings.went_back.push(anomaly(*highest_seen));
        } else if saw < acknowledged {
            findings.stale.push(anomaly(acknowledged));
        }
        // Store `saw` even if it is lower, or every later read would be reported again.
        *highest_seen = saw;
        if saw > 0 {
            self.seen.insert((read.client, Value { writer, sequence: saw }));
        }
    }

    fn check_count(
        &mut self,
        capability: Capability,
        read: &Operation,
        value: Value,
        saw: u64,
        findings: &mut Findings,
    ) {
        let anomaly = || ReadAnomaly { value, saw: 0, ..ReadAnomaly::new(capability, read) };
        if saw == 0 {
            let write = self.write_index.get(value).filter(|w| w.succeeded() && w.ended < read.sent);
            if self.seen.remove(&(read.client, value)) {
                findings.went_back.push(anomaly());
            } else if write.is_some() && !self.lost.contains(&value) {
                findings.stale.push(anomaly());
            }
            return;
        }
        if !self.could_exist(value, read) {
            findings.phantoms.push(ReadAnomaly { saw: value.sequence, ..anomaly() });
            return;
        }
        self.seen.insert((read.client, value));
        if saw > 1 && self.duplicates.insert(value) {
            findings.repeated.push(DuplicateValue { capability, value, times: saw });
        }
    }

    /// Whether the value could have been stored when the read ended.
    fn could_exist(&self, value: Value, read: &Operation) -> bool {
        self.write_index.get(value).is_some_and(|w| w.sent <= read.ended && !matches!(w.outcome, Outcome::Refused(_)))
    }

    /// The writer's highest sequence number that was acknowledged before `time`.
    fn acknowledged_before(&mut self, writer: u16, time: u64) -> u64 {
        let acknowledged = self.acknowledged.entry(writer).or_insert_with(|| {
            let mut ends: Vec<_> = self
                .write_index
                .acknowledged(writer)
                .filter(|(v, _)| !self.lost.contains(v))
                .map(|(v, o)| (o.ended, v.sequence))
                .collect();
            ends.sort_unstable();
            let mut highest = 0;
            for (_, sequence) in &mut ends {
                highest = highest.max(*sequence);
                *sequence = highest;
            }
            ends
        });
        let before = acknowledged.partition_point(|(ended, _)| *ended < time);
        before.checked_sub(1).and_then(|last| acknowledged.get(last)).map_or(0, |(_, highest)| *highest)
    }
}

impl ReadAnomaly {
    fn new(capability: Capability, read: &Operation) -> Self {
        let value = Value { writer: 0, sequence: 0 };
        let by = read.acknowledged_by().map(str::to_owned);
        Self { capability, reader: read.client, sent: read.sent, by, value, saw: 0 }
    }
}
