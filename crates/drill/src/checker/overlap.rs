//! Detects two hosts that acknowledged writes at the same time.
//!
//! After a failover, the acknowledgements of one host follow those of another, and the writer role may move back later.
//! But if a host's writes lie between two writes of another host that are too close together for a failover and a
//! failback, both were writers at once: an old primary acknowledged after the new one had started, or both did
//! throughout.

use std::collections::BTreeMap;

use components::Capability;
use serde::{Deserialize, Serialize};

use crate::history::{History, Operation};

/// The minimum duration of a failover and failback, in microseconds. The agents take seconds to move the writer role,
/// and the workload writes every few milliseconds.
pub const MIN_FAILBACK_US: u64 = 1_000_000;

/// Two hosts that both acknowledged writes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Overlap {
    /// Sorted by name.
    pub hosts: (String, String),
    /// The start of the first overlapping write of either host; `until` is the end of the last.
    pub from: u64,
    pub until: u64,
    /// The number of writes that lie between writes of the other host.
    pub writes: usize,
}

pub(super) fn find(history: &History, min_failback_us: u64) -> Vec<Overlap> {
    let mut hosts: BTreeMap<&str, Vec<&Operation>> = BTreeMap::new();
    for (_, write) in history.operations_of(Capability::Database).filter(|(_, o)| o.written_value().is_some()) {
        if let Some(host) = write.acknowledged_by() {
            hosts.entry(host).or_default().push(write);
        }
    }
    let times: Vec<_> = hosts.iter().map(|(host, writes)| (*host, WriteTimes::new(writes))).collect();

    let mut found: BTreeMap<(&str, &str), Overlap> = BTreeMap::new();
    for (host, writes) in &hosts {
        for (other, times) in times.iter().filter(|(o, _)| o != host) {
            for write in writes.iter().filter(|w| times.idle_time_around(w).is_some_and(|s| s < min_failback_us)) {
                let pair = (*host.min(other), *host.max(other));
                let overlap = found.entry(pair).or_insert_with(|| Overlap {
                    hosts: (pair.0.to_owned(), pair.1.to_owned()),
                    from: write.sent,
                    until: write.ended,
                    writes: 0,
                });
                overlap.from = overlap.from.min(write.sent);
                overlap.until = overlap.until.max(write.ended);
                overlap.writes += 1;
            }
        }
    }
    found.into_values().collect()
}

/// The start and end times of a host's acknowledged writes, each sorted.
struct WriteTimes {
    sent: Vec<u64>,
    ended: Vec<u64>,
}

impl WriteTimes {
    fn new(writes: &[&Operation]) -> Self {
        let mut times =
            Self { sent: writes.iter().map(|w| w.sent).collect(), ended: writes.iter().map(|w| w.ended).collect() };
        times.sent.sort_unstable();
        times.ended.sort_unstable();
        times
    }

    /// The time from this host's last write that ended before `write` to its first write that started after it.
    fn idle_time_around(&self, write: &Operation) -> Option<u64> {
        let before = self.ended.partition_point(|e| *e <= write.sent).checked_sub(1)?;
        let after = self.sent.partition_point(|s| *s < write.ended);
        Some(self.sent.get(after)?.saturating_sub(*self.ended.get(before)?))
    }
}
