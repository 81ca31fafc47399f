//! Compares writes with the final state.

use std::collections::{BTreeMap, BTreeSet};

use components::Capability;
use serde::{Deserialize, Serialize};

use super::{Findings, REGISTER_CAPABILITY, Unread};
use crate::history::{DataCopy, FinalState, History, Operation, Outcome, Value};

/// An acknowledged write that is missing from the final state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LostWrite {
    pub capability: Capability,
    pub value: Value,
    /// When the client received the acknowledgement.
    pub acknowledged: u64,
    /// The host that acknowledged it.
    pub by: Option<String>,
    /// The hosts whose copy lacks it; `None` is the data as read through the stable endpoint.
    pub missing_in: Vec<Option<String>>,
}

/// A stored value that should not exist.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnexpectedValue {
    pub capability: Capability,
    pub value: Value,
    /// True if the write was refused, false if it was never sent.
    pub refused: bool,
}

/// A value that is stored more than once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DuplicateValue {
    pub capability: Capability,
    pub value: Value,
    pub times: u64,
}

/// How many of a capability's writes with an unknown outcome took effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UnknownWrites {
    pub capability: Capability,
    pub written: usize,
    pub not_written: usize,
}

/// All writes, indexed by value.
pub(super) struct WriteIndex<'h> {
    history: &'h History,
    writes: BTreeMap<Value, &'h Operation>,
}

impl<'h> WriteIndex<'h> {
    pub fn new(history: &'h History) -> Self {
        let sent = history.operations.iter().filter(|o| o.outcome != Outcome::Unsent);
        Self { history, writes: sent.filter_map(|o| o.written_value().map(|v| (v, o))).collect() }
    }

    /// The write of a value, if it was sent.
    pub fn get(&self, value: Value) -> Option<&'h Operation> {
        self.writes.get(&value).copied()
    }

    /// Acknowledged writes of one writer.
    pub fn acknowledged(&self, writer: u16) -> impl Iterator<Item = (Value, &'h Operation)> {
        let all = Value { writer, sequence: 0 }..=Value { writer, sequence: u64::MAX };
        self.writes.range(all).map(|(v, o)| (*v, *o)).filter(|(_, o)| o.succeeded())
    }

    pub fn compare(&self, final_state: &FinalState, findings: &mut Findings) {
        let capabilities: BTreeSet<Capability> =
            self.writes.values().filter_map(|o| self.history.client(o)).map(|c| c.capability).collect();
        for copy in &final_state.copies {
            if let Err(reason) = &copy.values {
                findings.unread.push(Unread {
                    capability: copy.capability,
                    host: copy.host.clone(),
                    reason: reason.clone(),
                });
            }
        }
        for capability in capabilities.into_iter().filter(|it| *it != REGISTER_CAPABILITY) {
            let copies: Vec<_> = final_state.copies.iter().filter(|c| c.capability == capability).collect();
            if !copies.iter().any(|c| c.host.is_none()) {
                let reason = "it was not read back in the end".to_owned();
                findings.unread.push(Unread { capability, host: None, reason });
            }
            let read: Vec<_> = copies.into_iter().filter_map(CountedCopy::new).collect();
            if !read.is_empty() {
                self.compare_one(capability, &read, findings);
            }
        }
    }

    fn compare_one(&self, capability: Capability, copies: &[CountedCopy<'_>], findings: &mut Findings) {
        let mut unknown = UnknownWrites { capability, written: 0, not_written: 0 };
        for (value, write) in &self.writes {
            if self.history.client(write).is_none_or(|c| c.capability != capability) {
                continue;
            }
            let missing_copies = || copies.iter().filter(|c| !c.values.contains_key(value));
            match &write.outcome {
                Outcome::Acknowledged { by } => {
                    let missing_in: Vec<_> = missing_copies().map(|c| c.host.map(str::to_owned)).collect();
                    if !missing_in.is_empty() {
                        let (value, acknowledged, by) = (*value, write.ended, by.clone());
                        findings.lost.push(LostWrite { capability, value, acknowledged, by, missing_in });
                    }
                }
                Outcome::Unknown(_) if missing_copies().count() < copies.len() => unknown.written += 1,
                Outcome::Unknown(_) => unknown.not_written += 1,
                Outcome::Refused(_) | Outcome::Unsent => {}
            }
        }
        findings.unknown_writes.push(unknown);

        let mut stored: BTreeMap<Value, u64> = BTreeMap::new();
        for (value, times) in copies.iter().flat_map(|c| &c.values) {
            let max_count = stored.entry(*value).or_default();
            *max_count = (*max_count).max(*times);
        }
        for (value, times) in stored {
            let write = self.get(value).filter(|w| self.history.client(w).is_some_and(|c| c.capability == capability));
            let refused = write.is_some_and(|w| matches!(w.outcome, Outcome::Refused(_)));
            if write.is_none() || refused {
                findings.unexpected.push(UnexpectedValue { capability, value, refused });
            }
            if times > 1 {
                findings.repeated.push(DuplicateValue { capability, value, times });
            }
        }
    }
}

/// A readable copy of the data, with the number of occurrences of each value.
struct CountedCopy<'c> {
    host: Option<&'c str>,
    values: BTreeMap<Value, u64>,
}

impl<'c> CountedCopy<'c> {
    fn new(copy: &'c DataCopy) -> Option<Self> {
        let mut values = BTreeMap::new();
        for (value, times) in copy.values.as_ref().ok()? {
            *values.entry(*value).or_default() += times;
        }
        Some(Self { host: copy.host.as_deref(), values })
    }
}
