//! Selects the entries that a reader of a growing history has not seen.

use std::collections::HashMap;

use super::entry::{Entry, Kind};

/// Changes are confirmed after a few seconds and backdated. Waiting this long keeps the output in order.
const SETTLE_MS: i64 = 5000;
/// An entry's time can shift by this much when the observations of another host arrive.
const SHIFT_MS: u64 = 3000;

type Identity = (Kind, Option<String>, Option<String>, Option<String>);

#[derive(Debug)]
pub struct Follower {
    /// Earlier entries are ignored.
    from_ms: i64,
    shown: HashMap<Identity, Vec<i64>>,
}

impl Follower {
    pub fn new(from_ms: i64) -> Self {
        Self { from_ms, shown: HashMap::new() }
    }

    /// `entries` is the whole timeline. An entry that arrives late, as after a partition, is returned when it arrives.
    pub fn advance(&mut self, entries: Vec<Entry>, now_ms: i64) -> Vec<Entry> {
        let mut unmatched = self.shown.clone();
        let mut new = Vec::new();
        for entry in entries.into_iter().filter(|entry| (self.from_ms..=now_ms - SETTLE_MS).contains(&entry.at_ms)) {
            let detail = entry.argument("action").or(entry.argument("role")).map(str::to_owned);
            let identity = (entry.kind, entry.host.clone(), entry.component.clone(), detail);
            let times = unmatched.entry(identity.clone()).or_default();
            match times.iter().position(|at_ms| at_ms.abs_diff(entry.at_ms) <= SHIFT_MS) {
                Some(index) => drop(times.remove(index)),
                None => {
                    self.shown.entry(identity).or_default().push(entry.at_ms);
                    new.push(entry);
                }
            }
        }
        new
    }

    /// Ignores and forgets everything before this time, which bounds the memory.
    pub fn forget_before(&mut self, ms: i64) {
        self.from_ms = self.from_ms.max(ms);
        self.shown.retain(|_, times| {
            times.retain(|at_ms| at_ms.saturating_add_unsigned(SHIFT_MS) >= ms);
            !times.is_empty()
        });
    }
}
