//! Values that must be equal on several hosts and that the cluster file need not state.

use std::collections::BTreeMap;

use model::HostName;
use wire::{Note, Resource};

use super::monitoring::Reports;

/// Resources, warnings and refusals that a component derives from the facts of all hosts together.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Agreement {
    /// Each is applied before the other resources of the named component on that host, and replaces one with the same key.
    pub resources: Vec<(&'static str, HostName, Resource)>,
    /// Shown by `plan` and `check --hosts`.
    pub warnings: Vec<Note>,
    /// Why a host cannot adopt the common value. If there is any refusal, nothing is applied.
    pub refusals: Vec<(HostName, Note)>,
}

/// The most frequent item by `key`; the first one wins a tie.
pub fn most_common<T: Copy, K: PartialEq>(items: &[T], key: impl Fn(T) -> K) -> Option<T> {
    items.iter().copied().rev().max_by_key(|item| items.iter().filter(|other| key(**other) == key(*item)).count())
}

/// Lists values with their hosts, as in `a (node1, node2); b (node3)`. `None` if all are equal.
pub fn differences<'h>(values: impl IntoIterator<Item = (&'h HostName, String)>) -> Option<String> {
    let mut hosts: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for (host, value) in values {
        hosts.entry(value).or_default().push(host.as_str());
    }
    let groups: Vec<_> = hosts.iter().map(|(value, hosts)| format!("{value} ({})", hosts.join(", "))).collect();
    (groups.len() > 1).then(|| groups.join("; "))
}

/// [`differences`] for one reading of a component's probes.
pub fn differing_readings(reports: &Reports, component: &str, reading: &str) -> Option<String> {
    differences(reports.iter().filter_map(|(host, reports)| {
        let mut matching = reports.iter().filter(|report| report.component == component);
        Some((host, matching.find_map(|report| report.readings.get(reading))?.clone()))
    }))
}
