//! Observed downtime, compared with the prediction of `quorate survive`.

use std::collections::BTreeMap;
use std::ops::Range;

use components::{Losses, Rule};
use model::Cluster;
use serde::Serialize;
use survival::diagram::{Analysis, Limits};
use survival::{Granularity, capability_tree};

use super::Records;
use super::merged_views::{OUTAGE_MERGE_MS, for_each_period};
use super::spans::spans;
use super::stalls::stalls;

/// The availability of a capability or service. `up_ms`, `down_ms` and `unknown_ms` add up to the period.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Availability {
    /// The capability, or the one that the service belongs to.
    pub capability: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service: Option<String>,
    pub up_ms: i64,
    pub down_ms: i64,
    /// The time in which no host was recording, or the capability or service was not deployed.
    pub unknown_ms: i64,
    pub outages: usize,
    /// The share of the observed time in which it was up.
    pub observed: Option<f64>,
    /// The availability that the fault tree predicts for the current cluster file.
    pub predicted: Option<f64>,
}

/// Returns one row for each capability and service of the cluster.
pub fn availability(records: &Records<'_>, cluster: &Cluster, period: Range<i64>) -> Vec<Availability> {
    let mut observed: BTreeMap<&str, (Availability, Option<i64>)> = BTreeMap::new();
    let spans = spans(records);
    for_each_period(&spans, &stalls(records, &spans), |from_ms, until_ms, views| {
        let overlap_ms = until_ms.min(period.end) - from_ms.max(period.start);
        for (subject, works) in views.up_by_capability().into_iter().filter(|_| overlap_ms > 0) {
            let (row, down_until_ms) = observed.entry(subject).or_default();
            *(if works { &mut row.up_ms } else { &mut row.down_ms }) += overlap_ms;
            if !works {
                row.outages +=
                    usize::from(down_until_ms.replace(until_ms).is_none_or(|ms| from_ms - ms >= OUTAGE_MERGE_MS));
            }
        }
    });
    let scopes = components::scopes(cluster);
    let mut rows = Vec::new();
    for (capability, rule) in components::capabilities(cluster) {
        let id = capability.id();
        let own_scopes = scopes.iter().filter(|scope| scope.subject.capability == capability);
        let services = own_scopes.filter_map(|scope| Some((Some(scope.subject.service.clone()?), &scope.rule)));
        for (service, rule) in [(None, &rule)].into_iter().chain(services) {
            let subject = service.as_ref().map_or(id.to_owned(), |name| format!("{id}/{name}"));
            let row = observed.remove(subject.as_str()).unwrap_or_default().0;
            let known_ms = row.up_ms + row.down_ms;
            rows.push(Availability {
                capability: id.to_owned(),
                service,
                unknown_ms: (period.end - period.start - known_ms).max(0),
                observed: (known_ms > 0).then(|| row.up_ms as f64 / known_ms as f64),
                predicted: predict(cluster, id, rule),
                ..row
            });
        }
    }
    rows
}

/// `None` if the fault tree is too large to be calculated.
fn predict(cluster: &Cluster, name: &str, rule: &Rule) -> Option<f64> {
    let tree = capability_tree(cluster, name, rule, &[], Losses::AtOnce, Granularity::Everything).ok()?.tree;
    let limits = Limits { nodes: survival::survey::MAX_NODES, ..Limits::default() };
    Some(1.0 - Analysis::new(&tree, limits).ok()?.probability().ok()?)
}
