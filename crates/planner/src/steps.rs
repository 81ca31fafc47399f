//! Derives a plan's steps from the desired and the observed state.

use std::collections::BTreeMap;

use components::{ClusterFacts, MembershipPlan, Start};
use model::{Cluster, HostName};
use wire::{Comparison, Difference, Facts, Note, Resource, UnitEffect, code};

use crate::desired::{DesiredPart, EngineSource, parts};
use crate::plan::{ChangeKind, Plan, PlannedChange, Stage, Step};
use crate::preflight::{self, applied};
use crate::remarks::{remarks, unfinished_move_remarks};
use crate::{leftovers, order};

/// Time to install packages over a slow connection.
const CONFIGURE_TIMEOUT_S: u64 = 1200;
/// Time for a unit to start and pass its probes, unless its component sets another limit.
const RUN_TIMEOUT_S: u64 = 180;
/// Time to run statements in a running engine.
const ONCE_TIMEOUT_S: u64 = 60;

/// The observed state from which a plan is derived.
#[derive(Clone, Copy)]
pub struct Comparisons<'a> {
    pub facts: &'a BTreeMap<HostName, Facts>,
    /// Per reached host, one entry per resource of [`crate::desired::per_host`].
    pub observed: &'a BTreeMap<HostName, Vec<Comparison>>,
    pub absent: &'a BTreeMap<HostName, Note>,
    /// The database member whose data the operator chose as authoritative after a full outage.
    pub recover_with: Option<&'a HostName>,
    pub engine_source: EngineSource<'a>,
}

/// Plans the steps that make the reachable hosts match the file.
pub fn plan(cluster: &Cluster, seen: Comparisons<'_>) -> Plan {
    components::memoized(cluster, || plan_steps(cluster, seen))
}

fn plan_steps(cluster: &Cluster, seen: Comparisons<'_>) -> Plan {
    let parts = parts(cluster, seen.facts, seen.recover_with, seen.engine_source);
    let mut steps: Vec<Step> = Vec::new();
    let mut memberships: BTreeMap<&str, MembershipPlan> = BTreeMap::new();
    for part in &parts {
        let id = part.component.id();
        let membership = memberships.entry(id).or_insert_with(|| {
            let view = ClusterFacts { cluster, facts: seen.facts, recover_with: seen.recover_with };
            part.component.membership().plan(view)
        });
        if part.is_cluster_wide {
            steps.extend(once_step(cluster, part, seen));
        } else {
            let configure = configure_step(part, seen, membership);
            let run = run_step(cluster, part, seen, configure.as_ref(), membership);
            steps.extend(configure);
            steps.extend(run);
        }
    }
    let leftovers = leftovers::leftovers(&parts, seen.facts);
    steps.extend(leftovers::steps(&leftovers));
    // Suspending steps must run on all their hosts, and the guard would refuse the last one.
    steps.iter_mut().filter(|step| step.suspends()).for_each(|step| step.disturbs = false);
    order::add_dependencies(&mut steps, &memberships);
    let mut remarks = applied(seen.facts.values()).map(|before| remarks(&before, cluster)).unwrap_or_default();
    let move_remarks: Vec<_> =
        unfinished_move_remarks(cluster, seen.facts).into_iter().filter(|note| !remarks.contains(note)).collect();
    remarks.extend(move_remarks);
    remarks.extend(memberships.values().flat_map(|m| m.remarks.clone()));
    remarks.extend(client_disconnect_remarks(&steps, &memberships));
    remarks.extend(steps.iter().flat_map(|step| singleton_restarts(step, &memberships)));
    remarks.extend(parts.iter().filter_map(|part| dropped_connections_remark(part, &steps)));
    remarks.extend(preflight::disagreements(cluster, seen.facts));
    remarks.extend(preflight::missing_backup_directory(cluster, seen.facts));
    let newest = seen.facts.values().filter_map(|f| f.state.as_ref()).max_by_key(|state| state.version());
    if let Some(state) = newest.filter(|state| !state.leaving.is_empty()) {
        let is_still_listed = state.leaving.iter().any(|name| cluster.host(&name.as_str().into()).is_some());
        let note = if is_still_listed { Note::new("plan-removal-undone") } else { Note::new(code::REMOVAL_UNFINISHED) };
        remarks.push(note.with("hosts", state.leaving.join(",")));
    }
    Plan {
        cluster: cluster.name.clone(),
        steps: order::sort_topologically(steps),
        absent: seen.absent.clone(),
        leftovers,
        differs: tolerated_differences(seen),
        remarks,
    }
}

fn comparison_of<'a>(seen: Comparisons<'a>, host: &HostName, resource: &Resource) -> Option<&'a Comparison> {
    let key = resource.key();
    seen.observed.get(host)?.iter().find(|o| o.key == key)
}

fn step(part: &DesiredPart, stage: Stage, limit_s: u64) -> Step {
    let component = part.component.id();
    Step {
        id: format!("{component}/{}/{}", part.host, stage.id()),
        number: components::component_number(component),
        component: component.to_owned(),
        host: part.host.clone(),
        stage,
        resources: vec![],
        changes: vec![],
        needs: vec![],
        awaits: vec![],
        disturbs: false,
        blocked: None,
        limit_s,
    }
}

/// Whether a change is made together with the restart that it needs, on one host after another.
fn is_rolling_change(
    part: &DesiredPart,
    seen: Comparisons<'_>,
    membership: &MembershipPlan,
    resource: &Resource,
) -> bool {
    let difference_of =
        |resource: &Resource| comparison_of(seen, &part.host, resource).map(|observed| &observed.difference);
    let descriptor = part.component.descriptor();
    let is_listed = matches!(resource, Resource::File { path, .. } if descriptor.files_installed_on_restart.iter().any(|it| path.as_os_str() == *it));
    if !(descriptor.rolls_back || is_listed || matches!(resource, Resource::ServerSettings { .. })) {
        return difference_of(resource).is_some_and(|difference| resource.is_rolling(difference));
    }
    let triggers = resource.triggers();
    // Settings that prevent a start must not be left on the other hosts until their next reboot. A server that is down
    // gets them immediately, because they may repair it, and so does one that is to stay stopped.
    let is_running = |unit: &Resource| match difference_of(unit) {
        _ if matches!(unit, Resource::Unit { active: false, .. }) => false,
        Some(Difference::None | Difference::Left(_)) => true,
        Some(Difference::Differs(changes)) => changes.iter().all(|change| change.aspect != "active"),
        _ => false,
    };
    let is_triggered = |unit: &&Resource| match unit {
        Resource::Unit { name, .. } | Resource::Piloted { unit: name, .. } => triggers.iter().any(|t| t.unit == *name),
        _ => false,
    };
    matches!(membership.starts.get(&part.host), None | Some(Start::Plain))
        && part.resources.iter().filter(is_triggered).any(is_running)
}

/// The step that changes all resources except units.
fn configure_step(part: &DesiredPart, seen: Comparisons<'_>, membership: &MembershipPlan) -> Option<Step> {
    let mut step = step(part, Stage::Configure, CONFIGURE_TIMEOUT_S);
    let is_rolling = |r: &&Resource| is_rolling_change(part, seen, membership, r);
    add_changes(&mut step, part.resources.iter().filter(|r| !r.is_unit() && !is_rolling(r)), &part.host, seen);
    (!step.resources.is_empty()).then_some(step)
}

fn once_step(cluster: &Cluster, part: &DesiredPart, seen: Comparisons<'_>) -> Option<Step> {
    let limit_s = part.resources.iter().find_map(Resource::final_step_limit_s);
    let mut step = step(part, Stage::Once, limit_s.unwrap_or(ONCE_TIMEOUT_S));
    if let Some(host) = cluster.host(&part.host).filter(|_| limit_s.is_some()) {
        step.awaits = part.component.monitoring().readiness_probes(cluster, host);
    }
    add_changes(&mut step, part.resources.iter(), &part.host, seen);
    (!step.resources.is_empty()).then_some(step)
}

fn add_changes<'r>(
    step: &mut Step,
    resources: impl Iterator<Item = &'r Resource>,
    host: &HostName,
    seen: Comparisons<'_>,
) {
    for resource in resources {
        let Some(observed) = comparison_of(seen, host, resource) else { continue };
        let (kind, changes) = match &observed.difference {
            Difference::None | Difference::Left(_) => continue,
            Difference::Missing => (ChangeKind::Create, vec![]),
            Difference::Differs(_) if resource.removes_file() => (ChangeKind::Remove, vec![]),
            Difference::Differs(changes) => (ChangeKind::Change, changes.clone()),
            Difference::Unknown(why) => (
                ChangeKind::Change,
                vec![wire::Change { aspect: "unknown".to_owned(), before: why.clone(), after: String::new() }],
            ),
        };
        step.resources.push(resource.clone());
        step.changes.push(PlannedChange { key: observed.key.clone(), kind, changes, drift: observed.drift });
    }
}

/// The step that starts or stops units, or restarts or reloads them for the changes of `configure`.
fn run_step(
    cluster: &Cluster,
    part: &DesiredPart,
    seen: Comparisons<'_>,
    configure: Option<&Step>,
    membership: &MembershipPlan,
) -> Option<Step> {
    let start = membership.starts.get(&part.host);
    let mut step = step(part, Stage::Run, RUN_TIMEOUT_S);
    let mut comes_up = false;
    // New binaries and settings are installed just before their restart, so the next host gets them only after this one
    // works with them.
    let mut rolling = self::step(part, Stage::Run, RUN_TIMEOUT_S);
    let is_rolling = |r: &&Resource| is_rolling_change(part, seen, membership, r);
    add_changes(&mut rolling, part.resources.iter().filter(is_rolling), &part.host, seen);
    for resource in part.resources.iter().filter(|r| r.is_unit()) {
        let (name, active) = match resource {
            Resource::Unit { name, active, .. } => (name, *active),
            Resource::Piloted { unit, .. } => (unit, true),
            _ => continue,
        };
        let effect = triggered_effect(name, configure.into_iter().chain([&rolling]));
        let Some(change) = unit_change(resource, active, comparison_of(seen, &part.host, resource), effect) else {
            continue;
        };
        comes_up |= matches!(change.kind, ChangeKind::Start | ChangeKind::Restart);
        step.disturbs |= matches!(change.kind, ChangeKind::Restart | ChangeKind::Stop) && active;
        step.resources.push(resource.clone());
        step.changes.push(change);
    }
    if rolling.resources.iter().any(|r| matches!(r, Resource::Package { .. })) {
        step.limit_s = CONFIGURE_TIMEOUT_S;
    }
    if !rolling.resources.is_empty() {
        rolling.resources.append(&mut step.resources);
        rolling.changes.append(&mut step.changes);
        (step.resources, step.changes) = (rolling.resources, rolling.changes);
        step.disturbs = true;
    }
    if let (Some(Start::Prepare(actions)), false) = (start, comes_up) {
        step.changes.extend(actions.iter().map(|action| membership_change(action, ChangeKind::Stop)));
        step.resources.clone_from(actions);
        return Some(step);
    }
    let follow_up = membership.after_start.get(&part.host).map(Vec::as_slice).unwrap_or_default();
    if step.resources.is_empty() && follow_up.is_empty() {
        return None;
    }
    // This includes a restart: if the distribution's package started the engine with its own configuration, the restart
    // is the member's first start in its group.
    if comes_up {
        match start {
            Some(Start::Deferred(note) | Start::Refused(note)) => step.blocked = Some(note.clone()),
            Some(Start::WithFlags { flags, .. }) => {
                let units = std::mem::take(&mut step.resources);
                step.resources = flags.iter().cloned().chain(units).collect();
                // Initial members are in no group yet and wait for each other, so they must start in parallel.
                step.disturbs = false;
            }
            Some(Start::Prepare(actions)) => {
                step.resources.clone_from(actions);
                return Some(step);
            }
            Some(Start::Plain) | None => {}
        }
        let view = ClusterFacts { cluster, facts: seen.facts, recover_with: seen.recover_with };
        if let Some(limit) = start.and_then(|it| part.component.membership().start_timeout_s(view, &part.host, it)) {
            step.limit_s = limit;
        }
    }
    step.disturbs |= follow_up.iter().any(Resource::is_disruptive);
    step.resources.extend_from_slice(follow_up);
    if step.resources.iter().any(Resource::is_long_running) {
        step.limit_s = CONFIGURE_TIMEOUT_S;
    }
    let kind = |action: &Resource| if action.is_disruptive() { ChangeKind::Restart } else { ChangeKind::Change };
    step.changes.extend(follow_up.iter().map(|action| membership_change(action, kind(action))));
    if let Some(host) = cluster.host(&part.host).filter(|_| !follow_up.iter().any(Resource::ends_step)) {
        step.awaits = part.component.monitoring().readiness_probes(cluster, host);
    }
    Some(step)
}

/// The change for a one-time membership action, which has no state to compare.
fn membership_change(action: &Resource, kind: ChangeKind) -> PlannedChange {
    PlannedChange { key: action.key(), kind, changes: vec![], drift: false }
}

/// The strongest effect (reload or restart) that these steps' changes have on a unit.
fn triggered_effect<'s>(unit: &str, steps: impl Iterator<Item = &'s Step>) -> Option<UnitEffect> {
    steps
        .flat_map(|step| step.resources.iter().zip(&step.changes))
        .flat_map(|(resource, change)| resource.triggered_by(&change.changes))
        .filter(|trigger| trigger.unit == unit)
        .map(|trigger| trigger.effect)
        .max()
}

/// The change that a unit needs, if any. `active` is its desired state.
fn unit_change(
    unit: &Resource,
    active: bool,
    observed: Option<&Comparison>,
    effect: Option<UnitEffect>,
) -> Option<PlannedChange> {
    let (kind, changes, drift) = match observed.map(|o| (&o.difference, o.drift)) {
        Some((Difference::Differs(changes), drift)) => (Some(unit_change_kind(changes)), changes.clone(), drift),
        Some((Difference::Missing, drift)) => {
            (Some(if active { ChangeKind::Start } else { ChangeKind::Stop }), vec![], drift)
        }
        Some((Difference::Unknown(_), drift)) => (Some(ChangeKind::Change), vec![], drift),
        Some((Difference::None | Difference::Left(_), _)) | None => (None, vec![], false),
    };
    // A unit that starts anyway reads its new files then.
    let is_running = active && matches!(kind, None | Some(ChangeKind::Enable | ChangeKind::Reload));
    let kind = match effect.filter(|_| is_running) {
        Some(UnitEffect::Restart) => ChangeKind::Restart,
        Some(UnitEffect::Reload) => ChangeKind::Reload,
        None => kind?,
    };
    Some(PlannedChange { key: unit.key(), kind, changes, drift })
}

fn unit_change_kind(changes: &[wire::Change]) -> ChangeKind {
    let find = |aspect: &str| changes.iter().find(|c| c.aspect == aspect);
    if let Some(active) = find("active") {
        return if active.after == "active" { ChangeKind::Start } else { ChangeKind::Stop };
    }
    match find("owes").map(|c| c.before.as_str()) {
        Some("restart") => ChangeKind::Restart,
        Some(_) => ChangeKind::Reload,
        None => ChangeKind::Enable,
    }
}

/// Remarks for the singleton services that a step restarts.
fn singleton_restarts(step: &Step, memberships: &BTreeMap<&str, MembershipPlan>) -> Vec<Note> {
    let units = memberships.get(step.component.as_str()).into_iter().flat_map(|m| order::restarted_first(step, m));
    let note = |service| Note::new("plan-once-restarts").with("service", service).with("host", &step.host);
    units.filter_map(wire::singleton::service_of_lease_controller).map(note).collect()
}

/// Remarks for restarts of the member that clients are connected to.
fn client_disconnect_remarks(steps: &[Step], memberships: &BTreeMap<&str, MembershipPlan>) -> Vec<Note> {
    let restarts_active = |step: &&Step| {
        let last = memberships.get(step.component.as_str()).and_then(|m| m.disrupted_last.as_ref());
        step.disturbs && step.blocked.is_none() && last == Some(&step.host)
    };
    let note = |step: &Step| Note::new("plan-connections-end").with("host", &step.host).with("step", &step.id);
    steps.iter().filter(restarts_active).map(note).collect()
}

/// A remark if a component that drops client connections on a reload or restart gets one.
fn dropped_connections_remark(part: &DesiredPart, steps: &[Step]) -> Option<Note> {
    if !part.component.descriptor().drops_connections {
        return None;
    }
    let restarts =
        |step: &&Step| step.changes.iter().any(|c| matches!(c.kind, ChangeKind::Reload | ChangeKind::Restart));
    let is_of_part =
        |step: &&Step| step.component == part.component.id() && step.host == part.host && !part.is_cluster_wide;
    let step = steps.iter().filter(is_of_part).find(restarts)?;
    Some(Note::new("plan-connections-cut").with("host", &step.host).with("step", &step.id))
}

/// The differences that applications are allowed to make.
fn tolerated_differences(seen: Comparisons<'_>) -> Vec<PlannedChange> {
    let tolerated = |observed: &Comparison| match &observed.difference {
        Difference::Left(changes) => {
            let (key, changes) = (observed.key.clone(), changes.clone());
            Some(PlannedChange { key, kind: ChangeKind::Change, changes, drift: false })
        }
        _ => None,
    };
    seen.observed.values().flatten().filter_map(tolerated).collect()
}
