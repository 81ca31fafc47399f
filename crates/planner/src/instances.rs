//! The state of each instance of the user's services, from its units and its health check.

use std::collections::BTreeMap;

use components::{service_leaf, service_unit, stopped_service};
use model::{Cluster, HostName, Program, Service};
use serde::Serialize;
use wire::maintenance::Maintenance;
use wire::{AWAITED, Facts, Note, ProbeReport, Query, query};

use crate::health::ClusterReports;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum UnitState {
    Running,
    Starting,
    /// The process has exited, and systemd is about to start it again.
    Restarting,
    Stopping,
    Stopped,
    Failed,
    NotDeployed,
    /// The service has no `run`, so Quorate does not know its unit.
    Unmanaged,
    Unknown,
}

/// A unit as systemd reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnitStatus {
    pub state: UnitState,
    pub since_ms: Option<i64>,
    pub restarts: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum InstanceHealth {
    Healthy,
    Unhealthy,
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum SingletonRole {
    Active,
    Standby,
}

/// One service on one host.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Instance {
    pub service: String,
    pub host: HostName,
    /// For a singleton that is not active here, the state of its lease controller.
    pub state: UnitState,
    pub health: InstanceHealth,
    pub role: Option<SingletonRole>,
    /// When it entered this state, in milliseconds since 1970 by the host's clock.
    pub since_ms: Option<i64>,
    /// Automatic restarts since the last explicit start. `None` for a singleton, which fails over instead.
    pub restarts: Option<u32>,
    /// Whether the host is in maintenance. A drained host is not.
    pub maintenance: bool,
    /// Whether `service stop` keeps it stopped. `None` if its host is unreachable.
    pub stopped: Option<bool>,
    /// Why the instance is unhealthy, or else a note that its singleton has no active instance.
    pub note: Option<Note>,
}

impl Instance {
    pub fn is_stopped(&self) -> bool {
        self.stopped == Some(true)
    }
}

/// The units of a service that Quorate runs.
pub struct Units {
    /// The unit that runs on every host of the service: the server, or the lease controller of a singleton.
    pub enabled_unit: String,
    pub server: String,
}

pub fn units(cluster: &Cluster, service: &Service) -> Option<Units> {
    let server = match &service.run.as_ref()?.program {
        Program::Unit(unit) => unit.clone(),
        _ => wire::service::unit(&service.name),
    };
    Some(Units { enabled_unit: service_unit(cluster, &service_leaf(&service.name))?, server })
}

/// Queries whether a singleton may run on a host. Unlike its probe, this also identifies an unhealthy active instance.
pub fn lease_query(service: &Service) -> Query<bool> {
    query::exists(wire::singleton::permit_file(&service.name))
}

/// The result of an instance's health check.
pub(crate) fn health_report<'a>(
    seen: ClusterReports<'a>,
    service: &Service,
    host: &HostName,
) -> Option<&'a ProbeReport> {
    let leaf = service_leaf(&service.name);
    seen.reports.get(host)?.iter().find(|report| report.component == leaf)
}

/// All instances, in the order of the cluster file. `status` looks up a unit in a host's facts.
pub fn instances(
    seen: ClusterReports<'_>,
    facts: &BTreeMap<HostName, Facts>,
    status: &dyn Fn(&Facts, &str) -> Option<UnitStatus>,
) -> Vec<Instance> {
    let maintenance_hosts = Maintenance::latest(facts.values().map(|facts| facts.maintenance.clone())).hosts;
    let instance = |service: &Service, host: &HostName| {
        let (facts, units) = (facts.get(host), units(seen.cluster, service));
        let active = service.is_singleton() && facts.and_then(|facts| facts.get(&lease_query(service))) == Some(&true);
        let unit = units.as_ref().map(|units| if active { &units.server } else { &units.enabled_unit });
        let status = facts.zip(unit).and_then(|(facts, unit)| status(facts, unit));
        let state = match status {
            Some(status) => status.state,
            None if unit.is_none() => UnitState::Unmanaged,
            None => UnitState::Unknown,
        };
        let standby = service.is_singleton() && state == UnitState::Running;
        let (health, note) = match health_report(seen, service, host) {
            Some(report) if report.readings.contains_key(AWAITED) => (InstanceHealth::Unknown, None),
            Some(report) if report.ok => (InstanceHealth::Healthy, None),
            Some(report) => (InstanceHealth::Unhealthy, report.note.clone()),
            None => (InstanceHealth::Unknown, seen.absent.get(host).cloned()),
        };
        Instance {
            service: service.name.clone(),
            host: host.clone(),
            state,
            health,
            role: if active { Some(SingletonRole::Active) } else { standby.then_some(SingletonRole::Standby) },
            since_ms: status.and_then(|status| status.since_ms),
            restarts: status.and_then(|status| status.restarts).filter(|_| !service.is_singleton()),
            maintenance: maintenance_hosts.iter().any(|entry| entry.quiet && entry.host == host.as_str()),
            stopped: facts.map(|facts| stopped_service::is_marked(facts, service)),
            note,
        }
    };
    let instances_of = |service: &Service| {
        let mut all: Vec<_> = service.hosts().iter().map(|host| instance(service, host)).collect();
        if service.is_singleton() {
            note_missing_active(&mut all);
        }
        all
    };
    seen.cluster.services.iter().flat_map(instances_of).collect()
}

/// Standbys pass their health check while a singleton is down, so their rows alone would hide the outage.
fn note_missing_active(instances: &mut [Instance]) {
    if instances.iter().any(|it| it.role == Some(SingletonRole::Active)) {
        return;
    }
    let unknown: Vec<_> =
        instances.iter().filter(|it| it.state == UnitState::Unknown).map(|it| it.host.as_str()).collect();
    let note = if unknown.is_empty() {
        Note::new("instance-none-active")
    } else {
        Note::new("instance-none-known-active").with("hosts", unknown.join(", "))
    };
    for instance in instances.iter_mut().filter(|it| it.state != UnitState::Unknown) {
        instance.note.get_or_insert_with(|| note.clone());
    }
}
