//! Plans `service stop` and `service start`. The operator has asked for the outage, so no step is guarded.

use std::collections::BTreeMap;

use components::{SERVICE, service_leaf, stopped_service};
use model::{HostName, Service};
use wire::{Facts, Note, Resource, code};

use crate::health::{ClusterReports, probes};
use crate::instances::{Instance, InstanceHealth, SingletonRole, UnitState, units};
use crate::plan::{Plan, Stage, Step};
use crate::restart::{plan_of, time_limit_s};

/// The observed state of the services.
#[derive(Clone, Copy)]
pub struct Observed<'a> {
    pub seen: ClusterReports<'a>,
    pub facts: &'a BTreeMap<HostName, Facts>,
    pub instances: &'a [Instance],
}

/// Two plans that run one after the other. The second runs even if a step of the first has failed.
pub type Waves = [Plan; 2];

/// Stops all instances. The active instance of a singleton is last, because a standby would take over from it.
pub fn stop(observed: Observed<'_>, services: &[&Service]) -> Result<Waves, Note> {
    let mut waves = [Vec::new(), Vec::new()];
    for service in services {
        if let Some((host, why)) = observed.seen.absent.iter().find(|(host, _)| service.hosts().contains(host)) {
            let note = Note::new("service-stop-unreachable").with("service", &service.name);
            return Err(note.with("host", host).with_note("why", why));
        }
        // A host that has not joined yet must stay untouched. It inherits the stop when it joins.
        for (host, facts) in observed.facts.iter().filter(|(_, facts)| facts.cluster.is_some()) {
            let resources = match observed.instance(service, host) {
                Some(_) => stopped_service::stop(service),
                None if stopped_service::is_deployed(facts, service) => {
                    return Err(Note::new("service-stop-former-host")
                        .with("service", &service.name)
                        .with("host", host));
                }
                None => vec![stopped_service::marker(service)],
            };
            let is_active = observed.instance(service, host).is_some_and(|it| it.role == Some(SingletonRole::Active));
            waves[usize::from(is_active)].push(step(service, host, "stop", resources));
        }
    }
    Ok(waves.map(|steps| plan_of(observed.seen, steps)))
}

/// Starts the instances on all reachable hosts. One starts before the others, because it may migrate a restored schema.
/// An instance on an isolated host is started but not awaited: it may be unable to pass its check until the partition ends.
pub fn start(observed: Observed<'_>, services: &[&Service]) -> Waves {
    let (mut waves, isolated) = ([Vec::new(), Vec::new()], observed.seen.isolated_hosts());
    for service in services {
        let is_startable =
            |instance: &&Instance| !matches!(instance.state, UnitState::Unknown | UnitState::NotDeployed);
        let startable = |host| observed.instance(service, host).filter(is_startable);
        let first = service.hosts().iter().find(|host| startable(host).is_some() && !isolated.contains(host));
        for (host, facts) in observed.facts {
            let steps = &mut waves[usize::from(first != Some(host))];
            let release = step(service, host, "release", stopped_service::release(facts, service));
            let release = Some(release).filter(|step| !step.resources.is_empty());
            let needs = release.iter().map(|step| step.id.clone()).collect();
            steps.extend(release);
            if let Some(instance) = startable(host).filter(|it| it.is_stopped() || it.health != InstanceHealth::Healthy)
            {
                let mut start = Step { needs, ..start_step(observed.seen, service, instance) };
                start.awaits.retain(|_| !isolated.contains(host));
                steps.push(start);
            }
        }
    }
    waves.map(|steps| plan_of(observed.seen, steps))
}

/// Whether the instance's own probe confirms that it has no processes, or it does not exist.
pub fn has_stopped(instance: &Instance) -> bool {
    instance.state == UnitState::NotDeployed
        || instance.note.as_ref().is_some_and(|note| note.code == code::SERVICE_STOPPED)
}

impl Observed<'_> {
    fn instance(&self, service: &Service, host: &HostName) -> Option<&Instance> {
        self.instances.iter().find(|it| it.service == service.name && it.host == *host)
    }
}

fn start_step(seen: ClusterReports<'_>, service: &Service, instance: &Instance) -> Step {
    // A running instance is only awaited: its unit may have a pending restart, which needs the guard.
    let units = units(seen.cluster, service).filter(|_| instance.state != UnitState::Running);
    let running = units.map(|units| Resource::Unit { name: units.enabled_unit, enabled: true, active: true });
    let mut awaits = seen.cluster.host(&instance.host).map(|host| probes(seen.cluster, host)).unwrap_or_default();
    awaits.retain(|probe| probe.component == service_leaf(&service.name));
    Step { stage: Stage::Run, awaits, ..step(service, &instance.host, "start", running.into_iter().collect()) }
}

/// In the configure stage, the host applies the resources in order and rolls nothing back.
fn step(service: &Service, host: &HostName, action: &str, resources: Vec<Resource>) -> Step {
    Step {
        id: format!("{}/{host}/{action}", service_leaf(&service.name)),
        number: components::component_number(SERVICE),
        component: SERVICE.to_owned(),
        host: host.clone(),
        stage: Stage::Configure,
        resources,
        changes: vec![],
        needs: vec![],
        awaits: vec![],
        disturbs: false,
        blocked: None,
        limit_s: time_limit_s(service),
    }
}
