//! Host maintenance. All hosts receive the maintenance list, and the listed hosts hand over their active roles.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::{Duration, Instant};

use model::{Cluster, HostName, Owner};
use planner::Plan;
use planner::guard::{check_maintenance_reliance, check_no_restore};
use planner::health::{ClusterReports, held_roles, probes};
use planner::outage::{self, Outage, Refusal};
use wire::database::replication::SYNC_HANDOVER_TIMEOUT;
use wire::maintenance::{Maintenance, MaintenanceEntry};
use wire::{Facts, Note, ProbeKind, RELIEVABLE};

use crate::Error;
use crate::actions::{database, removal};
use crate::connection::call;
use crate::connection::fleet::{Fleet, comma_separated, successes};
use crate::state::maintenance_list::{REQUEST_TIMEOUT, latest};
pub use crate::state::maintenance_list::{entries, store};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Refuses if an available capability would be lost without these hosts. Hosts that are already in maintenance count as
/// stopped, because they may stop at any moment.
pub async fn require_stoppable(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    check_stop(cluster, hosts, fleet).await.map_err(|refusal| refusal.note.into())
}

/// Like [`require_stoppable`], assuming that `others` are in maintenance.
pub async fn require_stoppable_with(
    cluster: &Cluster,
    hosts: &[HostName],
    others: Vec<HostName>,
    fleet: &mut Fleet,
) -> Result<(), Error> {
    check_stop_with(cluster, hosts, others, fleet).await.map_err(|refusal| refusal.note.into())
}

/// Like [`require_stoppable`], but returns the structured [`Refusal`].
pub async fn check_stop(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Box<Refusal>> {
    let others = stoppable_hosts(entries(fleet).await);
    check_stop_with(cluster, hosts, others, fleet).await
}

async fn check_stop_with(
    cluster: &Cluster,
    hosts: &[HostName],
    mut others: Vec<HostName>,
    fleet: &mut Fleet,
) -> Result<(), Box<Refusal>> {
    others.retain(|other| !hosts.contains(other) && cluster.host(other).is_some());
    let check = |seen: ClusterReports<'_>| {
        check_no_restore(seen, &[hosts, &others].concat()).map_err(Refusal::busy)?;
        outage::check(seen, hosts, &others)
    };
    removal::confirmed_verdict(cluster, fleet, check).await.map_err(|mut refusal| {
        if !others.is_empty() {
            let note = Note::new("stop-loses-beside").with("others", comma_separated(&others));
            refusal.note = note.with_note("why", &refusal.note);
        }
        refusal
    })
}

/// Refuses a plan whose restarts rely on a host in maintenance. The quorum guard covers hosts that are already off.
pub(crate) fn check_plan(cluster: &Cluster, plan: &Plan, facts: &BTreeMap<HostName, Facts>) -> Result<(), Note> {
    let mut in_maintenance = stoppable_hosts(Maintenance::latest(facts.values().map(|f| f.maintenance.clone())).hosts);
    in_maintenance.retain(|host| facts.contains_key(host));
    if in_maintenance.is_empty() {
        return Ok(());
    }
    plan.steps.iter().filter(|step| step.disturbs).try_for_each(|step| {
        step.disrupted_parts(cluster)
            .iter()
            .try_for_each(|component| check_maintenance_reliance(cluster, &in_maintenance, component, &step.host))
    })
}

/// The hosts in maintenance, without those that are merely drained.
pub(crate) fn stoppable_hosts(listed: Vec<MaintenanceEntry>) -> Vec<HostName> {
    listed.into_iter().filter(|m| m.quiet).map(|m| HostName::from(m.host.as_str())).collect()
}

/// Moves each component's workloads off these hosts, one host at a time. Unreachable hosts are skipped.
pub async fn drain(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    for component in components::all() {
        let drained = component.disruption().drains(cluster, hosts);
        if drained.is_empty() {
            continue;
        }
        // A component that is down cannot move anything, and its repair may require this very maintenance.
        let reports = removal::reports(cluster, fleet).await;
        let seen = ClusterReports { cluster, reports: &reports, absent: &fleet.absent, overlap: None };
        let works = |(leaf, hosts): &(String, Vec<&model::Host>)| hosts.iter().any(|host| seen.is_up(leaf, &host.name));
        if !component.parts(cluster).iter().any(works) {
            continue;
        }
        for (link, work) in drained.into_iter().filter_map(|(host, work)| Some((fleet.links.get(&host)?, work))) {
            let result = link.call(call::drain(work), removal::DRAIN_TIMEOUT).await;
            result.map_err(|note| Error::AtHost { host: link.host.clone(), note })?;
        }
    }
    Ok(())
}

/// A note for each published service that these drained hosts keep serving as the gateways' last resort.
pub async fn last_resort_notes(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Vec<Note> {
    if cluster.services.iter().all(|service| service.routes.is_empty()) {
        return vec![];
    }
    let drained: Vec<_> = entries(fleet).await.into_iter().map(|entry| HostName(entry.host)).collect();
    let reports = removal::reports(cluster, fleet).await;
    last_instance_notes(
        ClusterReports { cluster, reports: &reports, absent: &fleet.absent, overlap: None },
        hosts,
        &drained,
    )
}

/// A note for each published service that `hosts` must keep serving, because all its healthy instances are on `drained`
/// hosts. `drained` includes `hosts` and the hosts in maintenance.
fn last_instance_notes(seen: ClusterReports<'_>, hosts: &[HostName], drained: &[HostName]) -> Vec<Note> {
    let published =
        seen.cluster.services.iter().filter(|service| !service.routes.is_empty() && !service.is_singleton());
    let notes = published.filter_map(|service| {
        let leaf = components::service_leaf(&service.name);
        let healthy: Vec<_> = service.hosts().iter().filter(|host| seen.is_up(&leaf, host)).collect();
        let serving = comma_separated(hosts.iter().filter(|host| healthy.contains(host)));
        let is_last = !serving.is_empty() && healthy.into_iter().all(|host| drained.contains(host));
        is_last.then(|| Note::new("drain-keeps-serving").with("hosts", serving).with("service", &service.name))
    });
    notes.collect()
}

/// The active roles of each host.
pub type ActiveRoles = BTreeMap<HostName, BTreeSet<String>>;

/// Waits until other hosts have all active roles that `hosts` had `before`. Returns the roles that remain on them at
/// the timeout. The roles of an `accepted` outage may stay.
pub async fn wait_for_handover(
    cluster: &Cluster,
    fleet: &mut Fleet,
    hosts: &[HostName],
    before: &ActiveRoles,
    accepted: &Outage,
    limit: Duration,
) -> ActiveRoles {
    let to_hand_over = |roles_by_host: &ActiveRoles| {
        let mut own_roles = roles_by_host.clone();
        own_roles.values_mut().for_each(|roles| roles.retain(|role| !accepted.has_no_failover_target(cluster, role)));
        own_roles.retain(|host, roles| hosts.contains(host) && !roles.is_empty());
        own_roles
    };
    let all = |roles_by_host: &ActiveRoles| roles_by_host.values().flatten().cloned().collect::<BTreeSet<String>>();
    let wanted = all(&to_hand_over(before));
    let begun = Instant::now();
    loop {
        let now = active_roles(cluster, fleet).await;
        let remaining = to_hand_over(&now);
        let moved = remaining.is_empty() && all(&now).is_superset(&wanted);
        if begun.elapsed() >= limit
            || (moved
                && (begun.elapsed() >= SYNC_HANDOVER_TIMEOUT || has_no_pending_handover(cluster, fleet, hosts).await))
        {
            return remaining;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
        resend_list(fleet, &remaining).await;
    }
}

/// Sends the maintenance list again to the hosts that still have roles. A host hands its roles over when it receives
/// the list, but a role may have been moving to it just then, or may have found no successor.
async fn resend_list(fleet: &mut Fleet, remaining: &ActiveRoles) {
    if remaining.is_empty() {
        return;
    }
    let list = latest(fleet).await;
    let request =
        |host: &HostName| remaining.contains_key(host).then(|| call::maintenance(host.to_string(), list.clone()));
    fleet.call_all(REQUEST_TIMEOUT, request).await;
}

/// Whether these hosts have finished handing over their tasks.
async fn has_no_pending_handover(cluster: &Cluster, fleet: &mut Fleet, hosts: &[HostName]) -> bool {
    // Just after a switchover, one of these hosts may be about to become the synchronous replica.
    if database::primary_lacks_sync_replica(cluster, fleet).await {
        return false;
    }
    let request = |name: &HostName| {
        let host = cluster.host(name).filter(|_| hosts.contains(name))?;
        Some(call::probe(probes(cluster, host)))
    };
    let mut reports = fleet.call_all(REQUEST_TIMEOUT, request).await.into_values().flatten().flatten();
    !reports.any(|r| r.readings.contains_key(RELIEVABLE))
}

/// The virtual IPs that the platform manages. Quorate cannot make a host release them.
pub fn platform_vips(cluster: &Cluster) -> impl Iterator<Item = IpAddr> {
    cluster.vips().filter(|(endpoint, _)| endpoint.address_by == Owner::Platform).map(|(_, vip)| vip.address)
}

/// The current active roles of each host. Hosts without any are omitted.
pub async fn active_roles(cluster: &Cluster, fleet: &mut Fleet) -> ActiveRoles {
    let request = |name: &HostName| {
        let reports_roles = |probe: &wire::Probe| match probe.kind {
            ProbeKind::Holds { address } if platform_vips(cluster).any(|vip| vip == address) => false,
            _ => probe.kind.reports_roles(),
        };
        Some(call::probe(probes(cluster, cluster.host(name)?).into_iter().filter(reports_roles).collect()))
    };
    let answers = fleet.call_all(REQUEST_TIMEOUT, request).await;
    let by_host = successes(answers).into_iter().map(|(host, reports)| (host, held_roles(&reports)));
    by_host.filter(|(_, roles)| !roles.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drained_host_keeps_serving_the_last_healthy_instance() {
        let web = "{ name: web, role: control, run: { command: [/bin/web] }, health: { http: / }, publish: [{ port: 8080 }] }";
        let cluster =
            model::parse(&format!("{}  services:\n    - {web}\n", model::preset(model::Preset::ThreeNode))).unwrap();
        let drained = ["node1", "node2"].map(HostName::from);
        for (healthy, serves) in [("node1", true), ("node1 node2", true), ("node1 node3", false), ("node2", false)] {
            let report = |host: &model::Host| {
                let (component, name) = (components::service_leaf("web"), "web".to_owned());
                let ok = healthy.contains(host.name.as_str());
                let report = wire::ProbeReport { component, name, ok, note: None, readings: [].into(), took_ms: 0 };
                (host.name.clone(), vec![report])
            };
            let reports = cluster.hosts.iter().map(report).collect();
            let seen = ClusterReports { cluster: &cluster, reports: &reports, absent: &BTreeMap::new(), overlap: None };
            let expected = Note::new("drain-keeps-serving").with("hosts", "node1").with("service", "web");
            assert_eq!(
                last_instance_notes(seen, &drained[..1], &drained),
                Vec::from_iter(serves.then_some(expected)),
                "{healthy}"
            );
        }
    }
}
