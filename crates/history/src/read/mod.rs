//! Derives one timeline, its incidents and the observed availability from the records of all hosts.

mod availability;
mod causes;
mod entry;
mod follow;
mod incidents;
mod merged_views;
mod planned;
mod roles;
mod spans;
mod stalls;
#[cfg(test)]
mod tests;
mod timeline;
mod unresolved;

use std::collections::BTreeMap;

pub use availability::{Availability, availability};
pub use entry::{Entry, Filter, Kind, duration_text};
pub use follow::Follower;
pub use incidents::{Incident, Outage};
pub use timeline::{Timeline, timeline};
pub use unresolved::{FailedItem, unresolved};
use wire::history::{Event, Line, Record};

/// The union of the hosts' records.
#[derive(Clone, Debug, Default)]
pub struct Records<'a> {
    /// Deduplicated and sorted by time.
    sorted: Vec<&'a Record>,
    /// For each recorder that answered, the time until which its latest view is valid.
    observed_until_ms: BTreeMap<String, i64>,
}

impl<'a> Records<'a> {
    pub fn new(all: impl IntoIterator<Item = &'a (u64, Record)>, observed_until_ms: BTreeMap<String, i64>) -> Self {
        let mut all: Vec<_> = all.into_iter().collect();
        // An amended view has the time of the original and lists more hosts. It comes later, and so replaces it.
        let host_count = |record: &Record| if let Event::View(view) = &record.event { view.hosts.len() } else { 0 };
        all.sort_by(|(a_id, a), (b_id, b)| {
            a.at_ms.cmp(&b.at_ms).then_with(|| (host_count(a), a_id).cmp(&(host_count(b), b_id)))
        });
        all.dedup_by_key(|(id, _)| *id);
        Self { sorted: all.into_iter().map(|(_, record)| record).collect(), observed_until_ms }
    }
}

/// Parses history lines into IDs and records. Skips record kinds that this release does not know.
pub fn parse(text: &str) -> Vec<(u64, Record)> {
    let lines = text.lines().filter_map(Line::parse);
    lines.filter_map(|line| Some((line.id, serde_json::from_str(line.text).ok()?))).collect()
}
