//! The lease controller of a singleton service. It runs on each of the service's hosts, and is the only process that
//! starts and stops the server there.

use minijinja::context;
use model::{Cluster, Host, HostName, Program, Run, Service};
use wire::query::{self, Query};
use wire::singleton::{STANDBY, leader_role, lease_controller_unit, permit_file};
use wire::{FactQuery, Note, Resource, UnitTrigger};

use crate::component::{ClusterFacts, HostFacts, Reports};
use crate::shared::ids::service_leaf as leaf;
use crate::shared::{plain_file, render};

/// The stop timeout in addition to the drain time. It covers the server's own stop timeout of 30 s.
const STOP_TIMEOUT_S: u32 = 45;

fn packaged_unit(service: &Service) -> Option<&String> {
    match &service.run {
        Some(Run { once: true, program: Program::Unit(unit), .. }) => Some(unit),
        _ => None,
    }
}

pub(crate) fn queries(service: &Service) -> impl Iterator<Item = FactQuery> {
    service
        .is_singleton()
        .then(|| permit_query(service).into())
        .into_iter()
        .chain(packaged_unit(service).cloned().map(FactQuery::Unit))
}

fn permit_query(service: &Service) -> Query<bool> {
    query::exists(permit_file(&service.name))
}

/// Whether the service's server may run on this host now.
pub(crate) fn may_run_on(view: ClusterFacts<'_>, host: &Host, service: &Service) -> bool {
    service.is_singleton() && view.fact(&host.name, &permit_query(service)) == Some(&true)
}

/// The active host, according to its own report or, if that host was not probed, to the standbys.
pub fn active_host(service: &Service, reports: &Reports) -> Option<HostName> {
    let leaf = leaf(&service.name);
    let mut service_reports =
        reports.iter().filter_map(|(host, all)| Some((host, all.iter().find(|r| r.component == leaf)?)));
    let own = service_reports
        .clone()
        .find(|(_, report)| report.readings.get(wire::LEADS) == Some(&leader_role(&service.name)));
    own.map(|(host, _)| host.clone()).or_else(|| {
        let named =
            service_reports.find_map(|(_, report)| report.readings.get(STANDBY).filter(|host| !host.is_empty()))?;
        Some(HostName::from(named.as_str()))
            .filter(|host| !reports.contains_key(host) || !service.hosts().contains(host))
    })
}

pub(crate) fn unit(service: &Service, run: &Run, server: &str, restart: &[UnitTrigger]) -> Resource {
    let values = context! {
        name => service.name.as_str(), program => wire::PROGRAM, server, start_s => run.start_s,
        stop_s => run.drain_s + STOP_TIMEOUT_S, vip => service.vip.map(|vip| vip.to_string()),
        mount => wire::storage::MOUNT_UNIT, reloads => service.is_export(),
    };
    let unit = render(include_str!("keeper.service.j2"), values);
    plain_file(&format!("/etc/systemd/system/{}", lease_controller_unit(&service.name)), unit, restart.to_vec())
}

/// Refuses a packaged unit that runs without its lease controller: the GlusterFS bricks cannot fence a server that has
/// no key in etcd.
pub(crate) fn running_unit_refusal(at: HostFacts<'_>, service: &Service) -> Option<Note> {
    let unit = packaged_unit(service)?;
    let has_controller = at.facts.came_up.contains(&lease_controller_unit(&service.name))
        || at.fact(&permit_query(service)) == Some(&true);
    let runs = at.fact(&query::unit(unit)).is_some_and(|found| found.active == "active");
    (runs && !has_controller).then(|| Note::new("once-runs-already").with("service", &service.name).with("unit", unit))
}

/// Refuses to turn a deployed service into a singleton: an unreachable host would return with its server running.
pub(crate) fn conversion_refusal(before: &Cluster, after: &Cluster) -> Option<Note> {
    let ran =
        |name: &str| before.services.iter().any(|was| was.name == name && was.run.is_some() && !was.is_singleton());
    let service = after.services.iter().find(|service| service.is_singleton() && ran(&service.name))?;
    Some(Note::new("once-was-several").with("service", &service.name))
}
