//! The steps that rename or readdress (move) hosts: stop their units, write new files, and update the engines' records.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use components::component::{HostWork, Relocation};
use components::{ClusterFacts, Component, LEFTOVERS};
use model::HostName;
use wire::host_move::HostMove;
use wire::{Note, Resource};

use crate::desired::{DesiredPart, EngineSource, parts};
use crate::plan::{ChangeKind, Plan, PlannedChange, Stage, Step};

/// Long enough for a database to flush its buffer pool, or for etcd to replay its log.
const STEP_TIMEOUT_S: u64 = 900;

/// Plans the moves. Of `full`, the ordinary plan for the new cluster file, only the configure steps are used; the next
/// run starts the units.
pub fn plan(view: ClusterFacts<'_>, moves: &[HostMove], supply: EngineSource<'_>, full: Plan) -> Result<Plan, Note> {
    let mut relocations = BTreeMap::new();
    for component in components::all() {
        relocations.insert(component.id(), component.membership().relocation(view, moves)?);
    }
    let hosts: Vec<_> = view.cluster.hosts.iter().collect();
    let moved: BTreeSet<_> =
        view.moved(&hosts, moves).into_iter().map(|(host_facts, _)| &host_facts.host.name).collect();

    let mut parts = parts(view.cluster, view.facts, None, supply);
    parts.retain(|part| !part.is_cluster_wide && moved.contains(&part.host) && !prepares_host(part.component.id()));
    let (mut steps, stopped) = stop_steps(view, parts, &relocations);

    // The other hosts' firewalls must admit the new addresses.
    let is_needed = |step: &Step| {
        step.stage == Stage::Configure
            && step.component != LEFTOVERS
            && (moved.contains(&step.host) || prepares_host(&step.component))
    };
    let configure: Vec<_> = full.steps.into_iter().filter(is_needed).collect();
    let kept: BTreeSet<_> = configure.iter().map(|step| step.id.clone()).collect();
    for mut step in configure {
        step.needs.retain(|need| kept.contains(need));
        step.needs.extend(stopped.get(&step.host).cloned());
        steps.push(step);
    }

    append_phase(&mut steps, &relocations, "reconnect", false, |it| &it.reconnect);
    append_phase(&mut steps, &relocations, "update", true, |it| &it.update);
    append_phase(&mut steps, &relocations, "finish", false, |it| &it.finish);
    let remarks = relocations.into_values().flat_map(|relocation| relocation.remarks).collect();
    Ok(Plan { steps, remarks, leftovers: BTreeMap::new(), differs: vec![], cluster: full.cluster, absent: full.absent })
}

/// These components keep running: the clock and the firewall do not depend on the host's name or address.
fn prepares_host(id: &str) -> bool {
    components::by_id(id).is_some_and(|component| component.descriptor().order.prepares_host)
}

/// The length of the longest chain of components that start before this one.
fn depth(id: &'static str, cache: &mut BTreeMap<&'static str, usize>) -> usize {
    if let Some(found) = cache.get(id) {
        return *found;
    }
    cache.insert(id, 0);
    let earlier = components::predecessors(id).into_iter().chain(components::global_predecessors(id));
    let found = earlier.map(|other| depth(other, cache) + 1).max().unwrap_or(0);
    cache.insert(id, found);
    found
}

/// Stops each host's components in the reverse of their start order. Also returns each host's last step.
fn stop_steps(
    view: ClusterFacts<'_>,
    mut parts: Vec<DesiredPart>,
    relocations: &BTreeMap<&'static str, Relocation>,
) -> (Vec<Step>, BTreeMap<HostName, String>) {
    // Engines with data stop last, because the agent would start a database again.
    let mut depths = BTreeMap::new();
    let mut rank =
        |component: &dyn Component| (component.data_unit().is_some(), Reverse(depth(component.id(), &mut depths)));
    parts.sort_by_cached_key(|part| rank(part.component));

    let (mut steps, mut last) = (Vec::new(), BTreeMap::new());
    for DesiredPart { component, host, resources, .. } in parts {
        let is_owned = |unit: &&Resource| view.facts.get(&host).is_some_and(|facts| facts.owned.contains(&unit.key()));
        let stopped = |unit: &Resource| {
            let enabled = matches!(unit, Resource::Unit { enabled: true, .. });
            Some(Resource::Unit { name: unit.running_unit()?.to_owned(), enabled, active: false })
        };
        let own = relocations.get(component.id()).into_iter().flat_map(|relocation| &relocation.before_stop);
        let first = own.filter(|(on, _)| *on == host).flat_map(|(_, resources)| resources.clone());
        let resources: Vec<_> = first.chain(resources.iter().rev().filter(is_owned).filter_map(stopped)).collect();
        if !resources.is_empty() {
            let mut step = step(component.id(), &host, "stop", resources);
            step.needs.extend(last.insert(host, step.id.clone()));
            steps.push(step);
        }
    }
    (steps, last)
}

/// Adds a phase that starts when all earlier steps are done.
fn append_phase(
    steps: &mut Vec<Step>,
    relocations: &BTreeMap<&'static str, Relocation>,
    phase: &str,
    one_at_a_time: bool,
    work: fn(&Relocation) -> &Vec<HostWork>,
) {
    let mut needs: Vec<_> = steps.iter().map(|step| step.id.clone()).collect();
    for (component, relocation) in relocations {
        for (host, resources) in work(relocation) {
            let step = Step { needs: needs.clone(), ..step(component, host, phase, resources.clone()) };
            if one_at_a_time {
                needs = vec![step.id.clone()];
            }
            steps.push(step);
        }
    }
}

/// The quorum guard runs once for the whole move, so no step counts as disruptive, and none is rolled back.
fn step(component: &str, host: &HostName, phase: &str, resources: Vec<Resource>) -> Step {
    let change = |resource: &Resource| {
        let kind = if resource.is_unit() { ChangeKind::Stop } else { ChangeKind::Change };
        PlannedChange { key: resource.key(), kind, changes: vec![], drift: false }
    };
    Step {
        id: format!("{component}/{host}/{phase}"),
        number: components::component_number(component),
        component: component.to_owned(),
        host: host.clone(),
        stage: Stage::Configure,
        changes: resources.iter().map(change).collect(),
        resources,
        needs: vec![],
        awaits: vec![],
        disturbs: false,
        blocked: None,
        limit_s: STEP_TIMEOUT_S,
    }
}
