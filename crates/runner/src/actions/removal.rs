//! Removes hosts from a running cluster: they hand over their active roles, leave their groups, stop, and are cleaned
//! up. The run that follows reconfigures the remaining hosts.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use components::Replicas;
use model::{Cluster, Host, HostName};
use planner::confirmation::{CONFIRMATION_TIMEOUT, Confirmation};
use planner::guard;
use planner::health::{ClusterReports, probes};
use planner::host_removal::{RemovalAction, check_successors_joined, removal_actions};
use planner::slow_hosts::SlowHosts;
use tokio_util::sync::CancellationToken;
use wire::database::replication::AgentRequest;
use wire::{Facts, Note, ProbeReport, Resource};

use crate::Error;
use crate::actions::database;
use crate::connection::call;
use crate::connection::fleet::{Fleet, comma_separated, successes};
use crate::credentials::external_ca;
use crate::execution::settle::SLOW_ROUND_INTERVAL;
use crate::observe::facts;
use crate::observe::facts::FACTS_TIMEOUT;
use crate::state::lock::RunLockGuard;
use crate::state::maintenance_list;
use crate::state::revision::{newest, state_hosts};

const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(60);
const MEMBER_REMOVAL_TIMEOUT: Duration = Duration::from_secs(90);
/// Time for pods to leave a node. The drain timeout in the cluster file expires first.
pub(crate) const DRAIN_TIMEOUT: Duration = Duration::from_secs(1200);
/// Time for a host to stop all units, which includes a database flushing its memory to disk.
const STOP_TIMEOUT: Duration = Duration::from_secs(600);
/// Time for a slow successor (replacement host) to pass its probes.
const SUCCESSOR_TIMEOUT: Duration = Duration::from_secs(45);
const PROBE_TIMEOUT: Duration = Duration::from_secs(4);

/// The hosts to remove, and the options of the removal.
pub struct Removal<'a> {
    /// The running cluster.
    pub before: &'a Cluster,
    /// The cluster without these hosts.
    pub after: &'a Cluster,
    pub hosts: &'a [HostName],
    /// Whether the unreachable `hosts` are permanently lost.
    pub lost: bool,
    /// The CAs must be rotated afterwards, even if this command does not get that far.
    pub needs_ca_rotation: bool,
    /// Whether the removed hosts' etcd data is deleted too.
    pub delete_data: bool,
}

/// Refuses a removal that is impossible regardless of the cluster's health. Changes nothing. Returns the hosts' facts.
pub async fn check_feasible(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<BTreeMap<HostName, Facts>, Error> {
    let Removal { before, after, hosts, lost, .. } = removal;
    let facts = facts::collect(before, fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
    crate::state::lock::require_reachable_majority(before, fleet)?;
    let unreachable: Vec<_> = hosts.iter().filter(|host| !fleet.links.contains_key(host)).collect();
    match unreachable.first() {
        Some(host) if !lost => {
            return Err(fleet.add_connection_errors(Note::new("remove-host-silent").with("host", host)).into());
        }
        None if *lost => {
            return Err(Note::new("remove-host-answers").with("host", comma_separated(hosts.iter())).into());
        }
        _ => {}
    }
    for host in unreachable.into_iter().filter_map(|host| before.host(host)) {
        require_down_for_peers(before, host, fleet).await?;
    }
    let remaining = components::capabilities(after);
    let is_removed = |(capability, _): &(_, _)| !remaining.iter().any(|(kept, _)| kept == capability);
    if let Some((capability, _)) = components::capabilities(before).into_iter().find(is_removed) {
        return Err(Note::new("remove-last").with("capability", capability.id()).into());
    }
    // Otherwise the run that follows would refuse the change, after the hosts are already removed.
    if let Some(note) =
        components::all().iter().find_map(|component| component.preflight().change_refusal(before, after))
    {
        return Err(note.into());
    }
    refuse_single_database_member(before, after.database_members().len())?;
    require_drainable(before, hosts, fleet).await?;
    Ok(facts)
}

/// Refuses a removal that would make an available capability unavailable.
pub async fn check_no_outage(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<(), Error> {
    // The probes of a leaving host would otherwise count for a successor of the same name, which does not serve yet.
    if !removal.lost && removal.hosts.iter().any(|host| removal.after.host(host).is_some()) {
        require_stoppable(removal.before, removal.hosts, fleet).await?;
    }
    Ok(confirmed_verdict(removal.before, fleet, |seen| guard::check_shrink(seen, removal.after)).await?)
}

/// Like [`check_no_outage`], and also refuses while a successor is unhealthy.
pub async fn check_successors(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<(), Error> {
    let check = |seen: ClusterReports<'_>| {
        check_successors_joined(seen, removal.hosts).and_then(|()| guard::check_shrink(seen, removal.after))
    };
    let (begun, mut slow_hosts) = (Instant::now(), SlowHosts::new(SUCCESSOR_TIMEOUT));
    // As in `confirmed_verdict`, a second probe round must confirm a refusal.
    let mut is_first = true;
    loop {
        let seen = reports(removal.before, fleet).await;
        let verdict =
            check(ClusterReports { cluster: removal.before, reports: &seen, absent: &fleet.absent, overlap: None });
        let is_slow = slow_hosts.observe(begun.elapsed(), &seen).is_some() && fleet.absent.is_empty();
        match verdict {
            Err(_) if is_first || is_slow => tokio::time::sleep(SLOW_ROUND_INTERVAL).await,
            verdict => return Ok(verdict?),
        }
        is_first = false;
    }
}

/// Refuses to shrink a database of several servers to one server, which could not serve alone.
pub fn refuse_single_database_member(before: &Cluster, remaining_members: usize) -> Result<(), Note> {
    if before.database_members().len() > 1 && remaining_members == 1 {
        Err(Note::new("remove-to-single"))
    } else {
        Ok(())
    }
}

/// Refuses if another host can still reach the lost host's services. A failed login from this machine is no proof.
async fn require_down_for_peers(cluster: &Cluster, lost: &Host, fleet: &mut Fleet) -> Result<(), Note> {
    let probes: Vec<_> = components::components_on_host(cluster, lost)
        .filter_map(|it| it.membership().liveness_probe(cluster, lost))
        .collect();
    if probes.is_empty() {
        return Ok(());
    }
    let (mut failure, mut is_confirmed) = (None, false);
    for (witness, answer) in fleet.call_all(PROBE_TIMEOUT, |_| Some(call::probe(probes.clone()))).await {
        match answer {
            Ok(reports) => {
                if let Some(ProbeReport { component, .. }) = reports.iter().find(|report| report.ok) {
                    let note = Note::new("remove-host-serves").with("host", &lost.name);
                    return Err(note.with("component", component).with("witness", witness));
                }
                is_confirmed = true;
            }
            Err(note) => failure = Some(note),
        }
    }
    failure.filter(|_| !is_confirmed).map_or(Ok(()), Err)
}

/// Refuses if an available capability would be lost when these hosts are powered off.
pub async fn require_stoppable(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    Ok(confirmed_verdict(cluster, fleet, |seen| {
        guard::check_no_restore(seen, hosts).and_then(|()| guard::refuse_outage(seen, hosts))
    })
    .await?)
}

/// Refuses if moving the active roles off these hosts would interrupt a restore, or needs failover while it is paused.
pub async fn require_drainable(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Result<(), Error> {
    if cluster.database_members().iter().any(|member| hosts.contains(&member.name)) {
        crate::actions::pause::require_failover(cluster, fleet).await?;
    }
    if cluster.backup_destination().is_none() {
        return Ok(());
    }
    Ok(confirmed_verdict(cluster, fleet, |seen| guard::check_no_restore(seen, hosts)).await?)
}

/// Probes the cluster until the verdict of `check` is reliable; see [`Confirmation`].
pub(crate) async fn confirmed_verdict<E>(
    cluster: &Cluster,
    fleet: &mut Fleet,
    check: impl Fn(ClusterReports<'_>) -> Result<(), E>,
) -> Result<(), E> {
    let (begun, mut confirmation) = (Instant::now(), Confirmation::default());
    loop {
        // A host that misses the deadline counts as down and is not probed again, so allow time for a slow probe.
        let reports = reports_within(cluster, fleet, CONFIRMATION_TIMEOUT).await;
        let seen = ClusterReports { cluster, reports: &reports, absent: &fleet.absent, overlap: None };
        if let Some(verdict) = confirmation.decide(begun.elapsed(), seen, &check) {
            return verdict;
        }
        tokio::time::sleep(SLOW_ROUND_INTERVAL).await;
    }
}

pub(crate) async fn reports(cluster: &Cluster, fleet: &mut Fleet) -> BTreeMap<HostName, Vec<ProbeReport>> {
    reports_within(cluster, fleet, PROBE_TIMEOUT).await
}

async fn reports_within(cluster: &Cluster, fleet: &mut Fleet, limit: Duration) -> BTreeMap<HostName, Vec<ProbeReport>> {
    successes(fleet.call_all(limit, |name| Some(call::probe(probes(cluster, cluster.host(name)?)))).await)
}

/// Removes the hosts one at a time. Safe to repeat after an interruption.
pub async fn remove(
    removal: &Removal<'_>,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    holder: String,
    stop: &CancellationToken,
    on_progress: impl Fn(Note),
) -> Result<(), Error> {
    let run = crate::unique::name("remove");
    let lock_guard = RunLockGuard::take(removal.before, fleet, facts, holder, run.clone()).await?;
    let outcome = remove_locked(removal, fleet, facts, (lock_guard.token, &run), stop, on_progress).await;
    lock_guard.release().await;
    outcome?;
    // Nothing more may be written to the removed hosts.
    fleet.links.retain(|host, _| !removal.hosts.contains(host));
    end_maintenance(removal, fleet).await
}

async fn remove_locked(
    removal: &Removal<'_>,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    (token, run): (u64, &str),
    stop: &CancellationToken,
    on_progress: impl Fn(Note),
) -> Result<(), Error> {
    let remaining_state_hosts = state_hosts(removal.after);
    let Some(mut state) = newest(facts).cloned() else { return Err(fleet.missing_state_error().into()) };
    let names = || removal.hosts.iter().map(HostName::to_string);
    state.leaving = names().collect();
    facts::store(fleet, &remaining_state_hosts, token, &state).await?;
    for host in removal.hosts {
        if stop.is_cancelled() {
            return Err(Note::new("remove-stopped").with("hosts", names().collect::<Vec<_>>().join(",")).into());
        }
        on_progress(Note::new("remove-begins").with("host", host));
        for step in removal_actions(removal.before, host) {
            match step {
                RemovalAction::RemoveMember { component, resources } => {
                    remove_member(removal, fleet, host, (token, run), component, resources).await?;
                }
                RemovalAction::HandOver => {
                    hand_over(removal, fleet, host, &on_progress).await?;
                    database::move_sync_replica(removal.before, fleet, host).await?;
                }
                RemovalAction::Uninstall => {
                    let Some(link) = fleet.links.get(host) else { continue };
                    let (cluster, delete_data) = (removal.before.name.clone(), removal.delete_data);
                    link.call(call::withdraw(token, cluster, delete_data), STOP_TIMEOUT).await?;
                }
            }
        }
    }
    state.left.extend(std::mem::take(&mut state.leaving));
    if removal.needs_ca_rotation {
        external_ca::distrust_hosts(&mut state, removal.before, removal.hosts, removal.lost);
    }
    facts::store(fleet, &remaining_state_hosts, token, &state).await
}

/// Takes the removed hosts off the maintenance list. Otherwise, alerts would wait for hosts that never return.
async fn end_maintenance(removal: &Removal<'_>, fleet: &mut Fleet) -> Result<(), Error> {
    let listed = maintenance_list::entries(fleet).await;
    let others: Vec<_> = listed.iter().filter(|m| !removal.hosts.contains(&m.host.as_str().into())).cloned().collect();
    if others.len() == listed.len() { Ok(()) } else { maintenance_list::store(fleet, &others).await }
}

/// If `host` is the primary of a replicated database, performs a switchover.
pub(crate) async fn hand_over(
    removal: &Removal<'_>,
    fleet: &Fleet,
    host: &HostName,
    on_progress: impl Fn(Note),
) -> Result<(), Error> {
    let in_maintenance = maintenance_list::peek(fleet).await;
    let (replies, _) = database::statuses(removal.before, fleet).await;
    let lost = database::hosts_with_vip_link_down(removal.before, fleet).await;
    let replicas = Replicas::new(removal.before, &replies).with_maintenance(&in_maintenance).with_lost_links(&lost);
    let successor = replicas.successor(host, removal.hosts)?;
    let Some(successor) = successor else { return Ok(()) };
    on_progress(Note::new("remove-hands-over").with("host", host).with("to", &successor));
    database::send_command(fleet, host, AgentRequest::Switchover { to: Some(successor.to_string()) }).await?;
    let is_promoted = |replies: &BTreeMap<_, _>| Replicas::new(removal.before, replies).primary() == Some(&successor);
    match database::poll_until(removal.before, fleet, SWITCHOVER_TIMEOUT, is_promoted).await {
        Some(_) => Ok(()),
        None => Err(Note::new("remove-no-heir").with("host", host).into()),
    }
}

/// Removes the host from the component's group, through a remaining member.
async fn remove_member(
    removal: &Removal<'_>,
    fleet: &Fleet,
    host: &HostName,
    (token, run): (u64, &str),
    component: &str,
    resources: Vec<Resource>,
) -> Result<(), Error> {
    let members = components::by_id(component).map(|c| c.hosts(removal.before)).unwrap_or_default();
    let others: Vec<_> = members.iter().map(|h| &h.name).filter(|name| !removal.hosts.contains(name)).collect();
    let names = || comma_separated(others.iter().copied());
    if let Some(definition) = components::by_id(component).filter(|_| !fleet.links.contains_key(host)) {
        let resources = definition.membership().disconnect_member(removal.before, host);
        for link in others.iter().filter(|_| !resources.is_empty()).filter_map(|name| fleet.links.get(*name)) {
            let step = format!("{component}/{host}/disconnect");
            // Disconnecting only keeps the group from stalling, so a failure must not prevent the removal.
            drop(
                link.execute_step(removal.before, (token, run), step, resources.clone(), MEMBER_REMOVAL_TIMEOUT).await,
            );
        }
    }
    let link = others.iter().find_map(|h| fleet.links.get(*h));
    let link = link.ok_or_else(|| Note::new("host-absent").with("host", names()))?;
    let limit = if resources.iter().any(Resource::is_long_running) { DRAIN_TIMEOUT } else { MEMBER_REMOVAL_TIMEOUT };
    link.execute_step(removal.before, (token, run), format!("{component}/{host}/leave"), resources, limit).await?;
    Ok(())
}
