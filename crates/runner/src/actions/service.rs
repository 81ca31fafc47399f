//! Observes the instances of the user's services, and executes their restart, stop or start under the run lock.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use model::{Cluster, HostName};
use planner::Plan;
use planner::health::{ClusterReports, probes};
use planner::instances::{Instance, UnitState, UnitStatus, instances, lease_query, units};
use time::macros::format_description;
use time::{OffsetDateTime, PrimitiveDateTime};
use tokio::sync::mpsc::UnboundedSender;
use tokio_util::sync::CancellationToken;
use wire::query::{self, Output};
use wire::state::ClusterSecrets;
use wire::{FactQuery, Facts, Note, ProbeReport, Query};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{Fleet, call_each};
use crate::event::{Event, StepOutcome};
use crate::execution::context::Run;
use crate::execution::steps::execute;
use crate::observe::facts::FACTS_TIMEOUT;
use crate::state::journal::Journal;
use crate::state::lock::{self, RunLockGuard};
use crate::state::revision;

const PROPERTIES: &str = "LoadState,ActiveState,SubState,ActiveEnterTimestamp,StateChangeTimestamp,NRestarts";

/// The instances of all services, and the observations that they derive from.
pub struct ServiceObservation {
    pub instances: Vec<Instance>,
    pub facts: BTreeMap<HostName, Facts>,
    pub reports: BTreeMap<HostName, Vec<ProbeReport>>,
    pub absent: BTreeMap<HostName, Note>,
}

/// Reads the state of all instances. A host that does not answer within `limit` is marked as absent.
pub async fn observe(cluster: &Cluster, fleet: &mut Fleet, limit: Duration) -> ServiceObservation {
    let (facts, reports) = tokio::join!(
        call_each(&fleet.links, limit, |host| Some(call::facts(queries(cluster, host)))),
        call_each(&fleet.links, limit, |host| Some(call::probe(probes(cluster, cluster.host(host)?)))),
    );
    let (mut facts, mut reports) = (fleet.successes_marking_absent(facts), fleet.successes_marking_absent(reports));
    facts.retain(|host, _| fleet.links.contains_key(host));
    reports.retain(|host, _| fleet.links.contains_key(host));
    let absent = fleet.absent.clone();
    let seen = ClusterReports { cluster, reports: &reports, absent: &absent, overlap: None };
    let instances =
        instances(seen, &facts, &|facts, unit| Some(parse_status(facts.get(&unit_status_query(unit))?.as_ref().ok()?)));
    ServiceObservation { instances, facts, reports, absent }
}

fn queries(cluster: &Cluster, host: &HostName) -> Vec<FactQuery> {
    let mut queries: Vec<FactQuery> = Vec::new();
    for service in cluster.services.iter().filter(|service| service.hosts().contains(host)) {
        let Some(units) = units(cluster, service) else { continue };
        queries.push(unit_status_query(&units.enabled_unit).into());
        if service.is_singleton() {
            queries.push(unit_status_query(&units.server).into());
            queries.push(lease_query(service).into());
        }
    }
    queries
}

/// Requests timestamps in UTC, because `--timestamp=unix` would need systemd 251.
fn unit_status_query(unit: &str) -> Query<Output> {
    query::printed(["env", "TZ=UTC", "systemctl", "show", "-p", PROPERTIES, "--", unit].map(str::to_owned).into(), None)
}

fn parse_status(shown: &str) -> UnitStatus {
    let properties: BTreeMap<_, _> = shown.lines().filter_map(|line| line.split_once('=')).collect();
    let get = |name: &str| properties.get(name).copied().unwrap_or_default();
    let state = match (get("LoadState"), get("ActiveState")) {
        (_, "active" | "reloading" | "refreshing") => UnitState::Running,
        ("not-found", _) => return UnitStatus { state: UnitState::NotDeployed, since_ms: None, restarts: None },
        (_, "activating") if get("SubState").starts_with("auto-restart") => UnitState::Restarting,
        (_, "activating") => UnitState::Starting,
        (_, "deactivating") => UnitState::Stopping,
        (_, "inactive") => UnitState::Stopped,
        (_, "failed") => UnitState::Failed,
        _ => UnitState::Unknown,
    };
    // A reload updates `StateChangeTimestamp`, so a running unit uses the time at which it became active.
    let since = get(if state == UnitState::Running { "ActiveEnterTimestamp" } else { "StateChangeTimestamp" });
    let format = format_description!("[year]-[month]-[day] [hour]:[minute]:[second] UTC");
    let since = since.split_once(' ').and_then(|(_weekday, time)| PrimitiveDateTime::parse(time, format).ok());
    let since_ms = since.map(|time| time.assume_utc().unix_timestamp() * 1000);
    UnitStatus { state, since_ms, restarts: get("NRestarts").parse().ok() }
}

/// A run that holds the lock and commits no cluster file. Dropping it makes the hosts release the lock.
pub struct LockedRun {
    pub fleet: Fleet,
    lock: RunLockGuard,
    journal: Journal,
}

impl LockedRun {
    /// `directory` is this machine's directory for the cluster.
    pub async fn begin(cluster: &Cluster, mut fleet: Fleet, directory: &Path, holder: String) -> Result<Self, Error> {
        let replies = call_each(&fleet.links, FACTS_TIMEOUT, |_| Some(call::facts(vec![]))).await;
        let facts = fleet.successes_marking_absent(replies);
        lock::require_reachable_majority(cluster, &fleet)?;
        revision::newest(&facts).ok_or_else(|| fleet.missing_state_error())?;
        let journal = Journal::begin(directory, OffsetDateTime::now_utc())?;
        let lock = RunLockGuard::take(cluster, &fleet, &facts, holder, journal.run.clone()).await?;
        Ok(Self { fleet, lock, journal })
    }

    pub async fn release(self) {
        self.lock.release().await;
    }

    /// Executes the plans in order, and releases the lock. `secrets` are removed from the logs that a failure quotes.
    pub async fn execute(
        self,
        cluster: &Cluster,
        plans: &[Plan],
        secrets: ClusterSecrets,
        events: UnboundedSender<Event>,
        stop: CancellationToken,
    ) -> (BTreeMap<String, StepOutcome>, Fleet) {
        let Self { fleet, lock, journal } = self;
        let token = lock.token;
        let run = Run {
            cluster: cluster.clone(),
            links: fleet.links.clone(),
            absent: fleet.absent.clone(),
            secrets,
            token,
            journal: Arc::new(journal),
            renewer: lock.into_renewer(),
            pause_point: None,
            events,
            stop,
        };
        let (run, mut outcomes) = (Arc::new(run), BTreeMap::new());
        for plan in plans {
            outcomes.extend(execute(Arc::clone(&run), plan).await);
        }
        drop(run);
        lock::release(&fleet.links, token).await;
        (outcomes, fleet)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn systemctl_show_is_parsed_into_state_timestamp_and_restart_count() {
        let times =
            "ActiveEnterTimestamp=Thu 1970-01-01 00:01:00 UTC\nStateChangeTimestamp=Fri 1970-01-02 00:00:00 UTC";
        let (entered, changed) = (Some(60_000), Some(86_400_000));
        for (properties, state, since_ms, restarts) in [
            ("ActiveState=active NRestarts=2", UnitState::Running, entered, Some(2)),
            ("ActiveState=reloading", UnitState::Running, entered, None),
            ("ActiveState=activating SubState=auto-restart NRestarts=7", UnitState::Restarting, changed, Some(7)),
            ("ActiveState=activating SubState=start-post", UnitState::Starting, changed, None),
            ("ActiveState=failed", UnitState::Failed, changed, None),
            ("ActiveState=inactive StateChangeTimestamp=", UnitState::Stopped, None, None),
            ("LoadState=not-found ActiveState=inactive NRestarts=0", UnitState::NotDeployed, None, None),
            ("ActiveState=new StateChangeTimestamp=n/a NRestarts=-1", UnitState::Unknown, None, None),
        ] {
            let shown = format!("{times}\n{}\n", properties.replace(' ', "\n"));
            assert_eq!(parse_status(&shown), UnitStatus { state, since_ms, restarts }, "{properties}");
        }
    }
}
