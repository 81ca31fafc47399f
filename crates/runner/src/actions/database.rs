//! The state of the database servers, and commands to the agents of a replicated database.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use components::{Capability, Replicas};
use model::{Cluster, DatabaseMode, HostName};
use planner::health::{CapabilityHealth, ComponentHealth};
use retry::Retry;
use wire::database::replication::{
    AgentRequest, MemberState, STOP_REFUSALS, SYNC_HANDOVER_TIMEOUT, Status, TableComparison,
};
use wire::transfer::{Kind, PROGRESS_PREFIX};
use wire::{FactQuery, Facts, Note};

use crate::connection::call;
use crate::connection::call::Call;
use crate::connection::fleet::{self, Fleet};
use crate::observe::{health, transfers};
use crate::state::maintenance_list;

/// Short, because an agent answers from memory.
const AGENT_TIMEOUT: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(150);
/// The timeout for a comparison of all tables.
const VERIFY_TIMEOUT: Duration = Duration::from_secs(24 * 3600);
/// A crashed server replays its redo log to find its position, for which the host allows two minutes.
const CRASH_RECOVERY_TIMEOUT: Duration = Duration::from_secs(130);
/// The time allowed for replicas to follow a new primary.
const REPLICA_SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// A stopped agent refuses the connection at once. A query that fails after this long has timed out.
const TIMED_OUT_AFTER: Duration = Duration::from_millis(850);
/// How long to keep retrying an agent whose queries time out.
const SLOW_AGENT_TIMEOUT: Duration = Duration::from_secs(30);

/// The status of each database host's agent, and the error for each host that did not answer.
pub async fn statuses(cluster: &Cluster, fleet: &Fleet) -> (BTreeMap<HostName, Status>, BTreeMap<HostName, Note>) {
    query_members(cluster, fleet, AGENT_TIMEOUT, call::database_status).await
}

async fn query_members<R: Send + 'static>(
    cluster: &Cluster,
    fleet: &Fleet,
    limit: Duration,
    request: impl Fn() -> Call<R>,
) -> (BTreeMap<HostName, R>, BTreeMap<HostName, Note>) {
    let members: Vec<_> = cluster.database_members().iter().map(|h| h.name.clone()).collect();
    let answers = fleet::call_each(&fleet.links, limit, |host| members.contains(host).then(&request)).await;
    let mut failures: BTreeMap<HostName, Note> =
        fleet.absent.iter().filter(|(h, _)| members.contains(h)).map(|(h, n)| (h.clone(), n.clone())).collect();
    (fleet::partition(answers, &mut failures), failures)
}

/// Has every member of a multi-primary database compare its tables with the others'.
pub async fn verify_members(cluster: &Cluster, fleet: &Fleet) -> BTreeMap<HostName, TableComparison> {
    let members: Vec<_> = cluster.database_members().iter().map(|h| h.name.clone()).collect();
    let call = if cluster.database.as_ref().is_some_and(|it| it.mode == model::DatabaseMode::Single) {
        call::inspect_tables
    } else {
        call::verify_tables
    };
    let request = |host: &HostName| members.contains(host).then(call);
    let mut answers = fleet::call_each(&fleet.links, VERIFY_TIMEOUT, request).await;
    let verification = |host: HostName| {
        let error = match answers.remove(&host) {
            Some(Ok(verification)) => return (host, verification),
            Some(Err(note)) => note,
            None => fleet.absent.get(&host).cloned().unwrap_or_else(|| Note::new("db-host-silent").with("host", &host)),
        };
        (host, TableComparison { error: Some(error), ..TableComparison::default() })
    };
    members.into_iter().map(verification).collect()
}

/// Queries each database host for its position. Returns the facts, and the error for each host that did not answer.
/// Neither the servers nor etcd need to run.
pub async fn positions(
    cluster: &Cluster,
    fleet: &Fleet,
    query: FactQuery,
) -> (BTreeMap<HostName, Facts>, BTreeMap<HostName, Note>) {
    query_members(cluster, fleet, CRASH_RECOVERY_TIMEOUT, || call::facts(vec![query.clone()])).await
}

/// The part of the cluster's health that concerns the database.
pub struct DatabaseHealth {
    pub capability: Option<CapabilityHealth>,
    /// The components that the database depends on.
    pub components: Vec<ComponentHealth>,
    /// The progress of state transfers, clones and backups.
    pub transfers: Vec<Note>,
}

/// The database's health as `status` reports it.
pub async fn health(cluster: &Cluster, fleet: &mut Fleet) -> DatabaseHealth {
    let health = health::status(cluster, fleet, 2 * AGENT_TIMEOUT).await;
    let kinds = [Kind::Sst, Kind::Ist, Kind::ReplicaClone, Kind::DatabaseBackup];
    let mut transfers = transfers::from_health(&health);
    transfers.retain(|note| kinds.iter().any(|kind| note.code.strip_prefix(PROGRESS_PREFIX) == Some(kind.id())));
    let rules = components::capabilities(cluster);
    let leaves: Vec<_> =
        rules.iter().filter(|(c, _)| *c == Capability::Database).flat_map(|(_, r)| r.leaves()).collect();
    let needed = health.components.into_iter().filter(|c| leaves.iter().any(|(leaf, _)| *leaf == c.component));
    let components = needed.collect();
    let capability = health.capabilities.into_iter().find(|c| c.capability == Capability::Database);
    DatabaseHealth { capability, components, transfers }
}

/// The database hosts whose link for the primary's virtual IP is down.
pub(crate) async fn hosts_with_vip_link_down(cluster: &Cluster, fleet: &Fleet) -> Vec<HostName> {
    let members = cluster.database_members();
    let request = |host: &HostName| {
        let member = members.iter().find(|member| member.name == *host)?;
        components::primary_link_probe(cluster, member).map(|probe| call::probe(vec![probe]))
    };
    let reports = fleet::successes(fleet::call_each(&fleet.links, AGENT_TIMEOUT, request).await);
    reports.into_iter().filter(|(_, reports)| reports.iter().any(|report| !report.ok)).map(|(host, _)| host).collect()
}

/// Returns the primary and its switchover target. Waits for the replicas to settle after a recent switchover.
pub async fn plan_switchover(cluster: &Cluster, fleet: &Fleet, to: Option<&str>) -> Result<(HostName, HostName), Note> {
    crate::actions::pause::require_failover(cluster, fleet).await?;
    let in_maintenance = maintenance_list::peek(fleet).await;
    let hosts_without_link = hosts_with_vip_link_down(cluster, fleet).await;
    let begun = Instant::now();
    loop {
        let queried_at = Instant::now();
        let (replies, failures) = statuses(cluster, fleet).await;
        let timed_out: Vec<&HostName> = failures
            .keys()
            .filter(|host| queried_at.elapsed() >= TIMED_OUT_AFTER && fleet.links.contains_key(*host))
            .collect();
        let replicas =
            Replicas::new(cluster, &replies).with_maintenance(&in_maintenance).with_lost_links(&hosts_without_link);
        match replicas.check_switchover(to) {
            Err(refusal) if replicas.is_transient_refusal(&refusal) && begun.elapsed() < REPLICA_SETTLE_TIMEOUT => {}
            Err(refusal) if replicas.awaits_agent(&refusal, &timed_out) && begun.elapsed() < SLOW_AGENT_TIMEOUT => {}
            decided => return decided,
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Waits until the primary has a synchronous replica again, which takes a second after a switchover. Returns `false` on
/// timeout.
pub async fn wait_for_sync_replica(cluster: &Cluster, fleet: &Fleet) -> bool {
    poll_until(cluster, fleet, SYNC_HANDOVER_TIMEOUT, |replies| {
        replies.values().any(|s| has_sync_replica(s) == Some(true))
    })
    .await
    .is_some()
}

/// Whether this primary has a synchronous replica. `None` if the member is not the primary.
fn has_sync_replica(status: &Status) -> Option<bool> {
    (status.state == MemberState::Primary).then(|| status.record.as_ref().is_some_and(|r| !r.sync.is_empty()))
}

/// Whether there is a primary without a synchronous replica, so that no host could take over now.
pub(crate) async fn primary_lacks_sync_replica(cluster: &Cluster, fleet: &Fleet) -> bool {
    matches!(cluster.database.as_ref().map(|d| &d.mode), Some(DatabaseMode::Replication(_)))
        && statuses(cluster, fleet).await.0.values().any(|s| has_sync_replica(s) == Some(false))
}

/// Sends a command to one host's agent. Returns when the command is accepted, not when it is complete.
pub async fn send_command(fleet: &Fleet, host: &HostName, request: AgentRequest) -> Result<(), Note> {
    let link = fleet.links.get(host).ok_or_else(|| Note::new("db-host-silent").with("host", host))?;
    link.call(call::database_order(request), AGENT_TIMEOUT).await
}

/// If this host is the synchronous replica, moves that role to another replica, provided that there is one.
pub async fn move_sync_replica(cluster: &Cluster, fleet: &Fleet, host: &HostName) -> Result<(), Note> {
    let retry = Retry::new(SYNC_HANDOVER_TIMEOUT, POLL_INTERVAL);
    let mut last = None;
    loop {
        let Err(why) = send_command(fleet, host, AgentRequest::Rest {}).await else { return Ok(()) };
        last = Some(why).filter(|why| STOP_REFUSALS.contains(&why.code.as_str())).or(last);
        // The host is lost, or has no replicated database.
        let Some(why) = &last else { return Ok(()) };
        if !retry.pause_async().await {
            let (replies, _) = statuses(cluster, fleet).await;
            let has_other_primary =
                replies.iter().any(|(other, status)| other != host && status.state == MemberState::Primary);
            return if has_other_primary { Ok(()) } else { Err(why.clone()) };
        }
    }
}

/// Polls the agents until `satisfied` holds. Returns the time that this took, or `None` on timeout.
pub async fn poll_until(
    cluster: &Cluster,
    fleet: &Fleet,
    limit: Duration,
    satisfied: impl Fn(&BTreeMap<HostName, Status>) -> bool,
) -> Option<Duration> {
    let begun = Instant::now();
    while begun.elapsed() < limit {
        let (replies, _) = statuses(cluster, fleet).await;
        if satisfied(&replies) {
            return Some(begun.elapsed());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    None
}
