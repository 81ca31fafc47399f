//! Plans the rolling restart of one service. Its steps are those of a rolling update without new files, so they get the
//! same guard, drain and spare port.

use std::collections::BTreeMap;

use components::{Losses, SERVICE, requirements, service_leaf};
use model::{HostName, Service};
use wire::text::printable;
use wire::{Note, Resource, UnitEffect, UnitTrigger};

use crate::guard::{self, check_maintenance_reliance};
use crate::health::{ClusterReports, probes};
use crate::instances::{Instance, InstanceHealth, SingletonRole, UnitState, health_report, units};
use crate::plan::{ChangeKind, Plan, PlannedChange, Stage, Step};

/// Seconds that a restart may take in addition to `drainSeconds` and `startSeconds`: the stop, and the unit's hooks.
const OVERHEAD_S: u64 = 120;

#[derive(Clone, Debug, PartialEq)]
pub struct Restart {
    /// One step for each instance. Each needs the previous one.
    pub plan: Plan,
    /// The hosts whose instances come first because they are not healthy.
    pub unhealthy: Vec<HostName>,
    /// The instances that are left out, with the reason.
    pub skipped: Vec<(HostName, Note)>,
    /// The warning, if clients lose the service during the restart.
    pub outage: Option<Note>,
}

impl Restart {
    pub fn hosts(&self) -> Vec<HostName> {
        self.plan.steps.iter().map(|step| step.host.clone()).collect()
    }
}

/// Plans restarts on the `selected` hosts, or on all if none is selected. Fails if the guard would refuse any step.
pub fn plan(
    seen: ClusterReports<'_>,
    service: &Service,
    instances: &[Instance],
    selected: &[HostName],
) -> Result<Restart, Note> {
    let units = units(seen.cluster, service).ok_or_else(|| unmanaged_error(service))?;
    let instances: Vec<_> = instances.iter().filter(|instance| instance.service == service.name).collect();
    if instances.iter().all(|instance| instance.is_stopped()) {
        return Err(stopped_note(&service.name));
    }
    let (mut targets, mut skipped) = (Vec::new(), Vec::new());
    for instance in instances.iter().copied() {
        let is_selected = selected.contains(&instance.host);
        // A healthy standby has no server to restart.
        let is_idle = instance.role == Some(SingletonRole::Standby) && is_healthy(instance);
        if !is_selected && (is_idle || !selected.is_empty()) {
            continue;
        }
        match skip_reason(instance, is_selected) {
            Some(why) if is_selected => {
                return Err(Note::new("restart-impossible").with("host", &instance.host).with_note("why", &why));
            }
            Some(why) => skipped.push((instance.host.clone(), why)),
            None => targets.push(instance),
        }
    }
    if targets.is_empty() {
        let note = Note::new("restart-nothing").with("service", &service.name);
        return Err(skipped.iter().fold(note, |note, (host, why)| note.caused_by(host.as_str(), why)));
    }
    // A repaired instance can then serve while the healthy ones restart.
    targets.sort_by_key(|instance| (is_healthy(instance), instance.role == Some(SingletonRole::Active)));
    check_guard(seen, service, &targets, &instances).map_err(|note| reword_for_restart(&note))?;

    let mut steps: Vec<Step> = Vec::new();
    for instance in &targets {
        let needs = steps.last().map(|previous| previous.id.clone()).into_iter().collect();
        steps.push(Step { needs, ..step(seen, service, &units.enabled_unit, &instance.host) });
    }
    Ok(Restart {
        plan: plan_of(seen, steps),
        unhealthy: targets.iter().filter(|it| !is_healthy(it)).map(|it| it.host.clone()).collect(),
        skipped,
        outage: targets.iter().find_map(|instance| outage(seen, service, instance)),
    })
}

pub(crate) fn plan_of(seen: ClusterReports<'_>, steps: Vec<Step>) -> Plan {
    let (cluster, absent) = (seen.cluster.name.clone(), seen.absent.clone());
    Plan { cluster, steps, absent, leftovers: BTreeMap::new(), differs: vec![], remarks: vec![] }
}

/// The time for one instance to stop and start.
pub(crate) fn time_limit_s(service: &Service) -> u64 {
    service.run.as_ref().map_or(0, |run| u64::from(run.start_s) + u64::from(run.drain_s)) + OVERHEAD_S
}

/// The error for a service that Quorate does not start.
pub fn unmanaged_error(service: &Service) -> Note {
    Note::new("restart-unmanaged").with("service", &service.name)
}

fn stopped_note(service: &str) -> Note {
    Note::new(wire::code::SERVICE_STOPPED).with("service", service)
}

fn is_healthy(instance: &Instance) -> bool {
    instance.health == InstanceHealth::Healthy
}

fn skip_reason(instance: &Instance, is_selected: bool) -> Option<Note> {
    match instance.state {
        UnitState::Unknown => Some(instance.note.clone().unwrap_or_else(|| Note::new("restart-state-unknown"))),
        UnitState::NotDeployed => Some(Note::new("service-missing").with("service", &instance.service)),
        _ if instance.is_stopped() => Some(stopped_note(&instance.service)),
        // Its operator may have stopped it on purpose.
        _ if instance.maintenance && !is_selected => {
            Some(Note::new("restart-in-maintenance").with("host", &instance.host))
        }
        _ => None,
    }
}

/// Runs the quorum guard for each step in advance, assuming that the earlier steps succeed.
fn check_guard(
    seen: ClusterReports<'_>,
    service: &Service,
    targets: &[&Instance],
    all: &[&Instance],
) -> Result<(), Note> {
    let leaf = service_leaf(&service.name);
    let in_maintenance = all.iter().filter(|it| it.maintenance && seen.reports.contains_key(&it.host));
    let in_maintenance: Vec<_> = in_maintenance.map(|it| it.host.clone()).collect();
    let mut reports = seen.reports.clone();
    for instance in targets {
        guard::guard(ClusterReports { reports: &reports, ..seen }, &leaf, &instance.host)?;
        if is_healthy(instance) {
            check_maintenance_reliance(seen.cluster, &in_maintenance, &leaf, &instance.host)?;
        }
        for report in reports.get_mut(&instance.host).into_iter().flatten() {
            report.ok |= report.component == leaf;
        }
    }
    Ok(())
}

fn outage(seen: ClusterReports<'_>, service: &Service, instance: &Instance) -> Option<Note> {
    let leaf = service_leaf(&service.name);
    let others = |component: &str, host: &HostName| component != leaf || *host != instance.host;
    // An instance that fails its check may still serve clients, for example if it is only slow.
    let note = if instance.state != UnitState::Running {
        return None;
    } else if instance.role == Some(SingletonRole::Active) {
        Note::new("restart-outage-singleton")
    } else if service.is_singleton()
        || service.spare_port().is_some()
        || requirements(seen.cluster).iter().all(|required| required.rule.holds(Losses::AtOnce, &others))
    {
        return None;
    } else {
        Note::new("restart-outage")
    };
    Some(note.with("service", &service.name).with("host", &instance.host))
}

fn step(seen: ClusterReports<'_>, service: &Service, unit: &str, host: &HostName) -> Step {
    let running = Resource::Unit { name: unit.to_owned(), enabled: true, active: true };
    let change = PlannedChange { key: running.key(), kind: ChangeKind::Restart, changes: vec![], drift: false };
    let mut resources =
        vec![Resource::Touch(UnitTrigger { unit: unit.to_owned(), effect: UnitEffect::Restart }), running];
    // An earlier failure may have left a temporary instance on the spare port.
    if health_report(seen, service, host)
        .is_some_and(|report| report.readings.contains_key(wire::service::SPARE_MARKER))
    {
        let name = wire::service::unit(&wire::service::spare_name(&service.name));
        resources.push(Resource::Unit { name, enabled: false, active: false });
    }
    let leaf = service_leaf(&service.name);
    let all_probes = seen.cluster.host(host).map(|host| probes(seen.cluster, host)).unwrap_or_default();
    Step {
        id: format!("{SERVICE}/{host}/restart"),
        number: components::component_number(SERVICE),
        component: SERVICE.to_owned(),
        host: host.clone(),
        stage: Stage::Run,
        resources,
        changes: vec![change],
        needs: vec![],
        awaits: all_probes.into_iter().filter(|probe| probe.component == leaf).collect(),
        disturbs: true,
        blocked: None,
        limit_s: time_limit_s(service) * if service.spare_port().is_some() { 2 } else { 1 },
    }
}

/// Rewords a step's refusal or failure for a restart. The original messages mention a new version and `apply`.
pub fn reword_for_restart(note: &Note) -> Note {
    let reworded = match note.code.as_str() {
        guard::REFUSED_CODE => Note::new("restart-refused"),
        guard::RELIES_ON_MAINTENANCE => Note::new("restart-relies-on-maintenance"),
        "rollback-nothing" => Note::new("restart-unhealthy"),
        "rollback-beside" => Note::new("restart-spare-failed"),
        "rollback-stands-in" => Note::new("restart-spare-serves"),
        _ => return note.clone(),
    };
    // A failure quotes the service's log.
    let args = note.args.iter().filter(|(name, _)| !name.starts_with("why."));
    let args = args.map(|(name, text)| (name.clone(), printable(text).into_owned())).collect();
    let reworded = Note { args, ..reworded };
    match note.inner("why").as_ref().map(reword_for_restart) {
        Some(mut why) => {
            for (name, text) in &mut why.args {
                *text = match name.ends_with("log_lines") {
                    true => text.lines().map(printable).collect::<Vec<_>>().join("\n"),
                    false => printable(text).into_owned(),
                };
            }
            reworded.with_note("why", &why)
        }
        None => reworded,
    }
}
