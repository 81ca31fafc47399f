//! The failure tolerance that remains when the hosts in maintenance are stopped.

use std::collections::BTreeSet;

use components::{Capability, Losses, Rule};
use model::{Cluster, HostName};
use planner::health::Health;
use wire::code;

use crate::api::AfterStop;

/// `None` unless a host in maintenance is still running. Drained hosts are not expected to stop.
pub(super) fn after_stop(cluster: &Cluster, health: &Health) -> Option<AfterStop> {
    let remarks = health.remarks.iter().filter(|note| note.code == code::HOST_MAINTENANCE);
    let listed: BTreeSet<_> = remarks.filter_map(|note| note.args.get("host")).collect();
    let running = health.hosts.iter().filter(|host| host.reached).map(|host| host.host.clone());
    let (stopping, remaining): (Vec<HostName>, Vec<HostName>) = running.partition(|host| listed.contains(&host.0));
    if stopping.is_empty() {
        return None;
    }
    let up = |component: &str, host: &HostName| {
        remaining.contains(host)
            && !health.components.iter().any(|it| it.component == component && it.failed.contains(host))
    };
    let tolerance = |(capability, rule): (Capability, Rule)| {
        let now = health.capabilities.iter().find(|it| it.capability == capability)?.margin?;
        if !rule.leaves().into_iter().any(|(_, host)| stopping.contains(host)) {
            return Some(Some(now));
        }
        let after = survival::margin(&rule.as_settled(&up), &remaining, Losses::AtOnce, &up, now);
        Some(after.works.then_some(after.survives.unwrap_or(now)))
    };
    let tolerance = components::capabilities(cluster).into_iter().filter_map(tolerance).min()?;
    Some(AfterStop { hosts: stopping.into_iter().map(|host| host.0).collect(), tolerance })
}
