//! The dependencies between steps.

use std::collections::{BTreeMap, BTreeSet};

use components::{LEFTOVERS, MembershipPlan, Rollout, Start, VIP};
use model::HostName;
use wire::{Note, Resource};

use crate::plan::{ChangeKind, Stage, Step};

/// Fills in each step's `needs`.
pub(crate) fn add_dependencies(steps: &mut Vec<Step>, memberships: &BTreeMap<&str, MembershipPlan>) {
    add_basic_dependencies(steps, memberships);
    start_new_servers_first(steps);
    wait_for_replacements(steps);
    wait_for_vips(steps);
    configure_notifiers_first(steps);
    suspend_last(steps);
    finish_with_final_steps(steps);
}

/// Makes the steps that depend on the whole cluster wait for all others, including those of later passes.
fn finish_with_final_steps(steps: &mut [Step]) {
    let is_final = |step: &Step| step.resources.iter().any(|resource| resource.final_step_limit_s().is_some());
    let (last, others): (Vec<_>, Vec<_>) = steps.iter_mut().partition(|step| is_final(step));
    let stops = |step: &Step| step.changes.iter().any(|change| change.kind == ChangeKind::Stop);
    let is_unfinished = others.iter().any(|it| it.suspends() || (it.needs_replanning() && stops(it)));
    for step in last {
        step.blocked = is_unfinished.then(|| Note::new("platform-next-pass"));
        step.needs = others.iter().map(|other| other.id.clone()).collect();
    }
}

/// Adds the basic dependencies: configure before run, prerequisite components first, disruptive steps one host at a
/// time, and initial members before joiners.
fn add_basic_dependencies(steps: &mut [Step], memberships: &BTreeMap<&str, MembershipPlan>) {
    let all: Vec<(String, String, HostName, Stage, bool)> =
        steps.iter().map(|s| (s.id.clone(), s.component.clone(), s.host.clone(), s.stage, s.disturbs)).collect();
    let (mut by_host, mut by_component) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
    for entry in &all {
        by_host.entry(&entry.2).or_default().push(entry);
        by_component.entry(entry.1.as_str()).or_default().push(entry);
    }
    let predecessors = rolling_predecessors(steps, memberships);
    let after_leftovers: Vec<_> = components::all().iter().map(|c| c.id()).filter(|id| follows_leftovers(id)).collect();
    for step in steps {
        let (after, after_everywhere) =
            (components::predecessors(&step.component), components::global_predecessors(&step.component));
        let mut needs: Vec<String> = Vec::new();
        let component = components::by_id(&step.component);
        let start = |host: &HostName| memberships.get(step.component.as_str()).and_then(|m| m.starts.get(host));
        let starts_after = match start(&step.host) {
            Some(Start::WithFlags { after, .. }) => after.as_slice(),
            _ => &[],
        };
        // Initial members wait for each other inside their engine, so none starts before all are configured. Otherwise,
        // one failed package installation would leave the others waiting in a partial bootstrap.
        let bootstraps =
            |host: &HostName| matches!(start(host), Some(Start::WithFlags { after, .. }) if after.is_empty());
        let initial_member = bootstraps(&step.host);
        let when_ready = memberships.get(step.component.as_str()).and_then(|m| m.start_prerequisites);
        let first = |id: &str| components::by_id(id).is_some_and(|c| c.descriptor().order.prepares_host);
        let issues_certificate = step.issues_certificate();
        let configures_source =
            |id: &str| components::by_id(id).is_some_and(|c| c.descriptor().order.configures_package_source);
        let installs =
            step.resources.iter().any(|r| matches!(r, Resource::Package { image: None, .. } | Resource::Release(_)));
        let for_packages = |other: &str| match configures_source(&step.component) {
            true => after.contains(&other),
            false => installs && configures_source(other),
        };
        // The components whose steps on other hosts the rules below can select. Trying all pairs would be quadratic.
        let remote: Vec<&str> = match step.stage {
            Stage::Configure | Stage::Once => vec![],
            Stage::Run if step.component == LEFTOVERS || when_ready.is_some() => by_component.keys().copied().collect(),
            Stage::Run => {
                let together = (step.rolls_back() && step.disturbs) || !starts_after.is_empty() || initial_member;
                after_everywhere.iter().copied().chain(together.then_some(step.component.as_str())).collect()
            }
        };
        let remote = remote.into_iter().filter_map(|id| by_component.get(id));
        for (id, other, host, stage, _) in by_host.get(&step.host).into_iter().chain(remote).flatten().copied() {
            let same_host = *host == step.host;
            let is_needed = match step.stage {
                Stage::Configure => {
                    // Certificates and accounts wait for the host's identity. Every step waits for the host's firewall,
                    // or a member would wait for peers that cannot connect. Certificates also wait for the clock, which
                    // determines their validity.
                    same_host
                        && match stage {
                            Stage::Configure => (first(other) || for_packages(other)) && !first(&step.component),
                            _ => first(other) && issues_certificate,
                        }
                }
                // The replacement of a leftover unit starts first.
                Stage::Run if step.component == LEFTOVERS => {
                    (*stage == Stage::Run && other != LEFTOVERS && !after_leftovers.contains(&other.as_str()))
                        || (same_host && other == LEFTOVERS && *stage == Stage::Configure)
                }
                Stage::Run => {
                    let earlier = after.contains(&other.as_str());
                    let everywhere = after_everywhere.contains(&other.as_str());
                    let configured =
                        component.is_some_and(|c| c.descriptor().order.after_configuring.contains(&other.as_str()));
                    (same_host && *other == step.component && *stage == Stage::Configure)
                        // If one host cannot be configured (an image is missing, for example), disrupt no other.
                        || (*other == step.component && *stage == Stage::Configure && step.rolls_back() && step.disturbs)
                        || (same_host && earlier)
                        || when_ready.is_some_and(|first| *stage == Stage::Configure || first.contains(&other.as_str()))
                        || (everywhere && *stage != Stage::Configure)
                        || (same_host && other == LEFTOVERS && *stage == Stage::Configure && !first(&step.component))
                        || (same_host && configured && *stage == Stage::Configure)
                        || (*other == step.component && *stage == Stage::Run && starts_after.contains(host))
                        || (*other == step.component && *stage == Stage::Configure && initial_member && bootstraps(host))
                }
                Stage::Once => *other == step.component && *stage == Stage::Run && same_host,
            };
            if is_needed && *id != step.id {
                needs.push(id.clone());
            }
        }
        needs.extend(predecessors.get(&step.id).cloned());
        needs.sort_unstable();
        needs.dedup();
        step.needs = needs;
    }
}

fn starts_server(step: &Step) -> bool {
    step.rolls_back() && step.changes.iter().any(|change| change.kind == ChangeKind::Start)
}

/// New servers must not wait for the restart of an existing one: the guard allows that restart only once they serve.
/// The other new servers wait for the first one instead, so that one server still starts alone and migrates the schema.
fn start_new_servers_first(steps: &mut [Step]) {
    if !steps.iter().any(starts_server) {
        return;
    }
    for restart in 0..steps.len() {
        if !steps[restart].disturbs {
            continue;
        }
        let (id, component) = (steps[restart].id.clone(), steps[restart].component.clone());
        let is_new = |step: &Step| step.component == component && !step.disturbs && starts_server(step);
        let mut new: Vec<String> = Vec::new();
        for step in steps.iter_mut().filter(|step| is_new(step) && step.needs.contains(&id)) {
            step.needs.retain(|need| *need != id && Some(need) != new.first());
            step.needs.extend(new.first().cloned());
            new.push(step.id.clone());
        }
        if !new.is_empty() {
            let waiting = with_dependents(steps, |step| step.id == id);
            steps[restart].needs.extend(new.into_iter().filter(|step| !waiting.contains(step)));
        }
    }
}

/// Makes a component that only reloads wait for the new versions that it routes to, unless those wait for it.
fn wait_for_replacements(steps: &mut [Step]) {
    for at in 0..steps.len() {
        let step = &steps[at];
        let followed =
            components::by_id(&step.component).map(|c| c.descriptor().order.after_upgrade_of).unwrap_or_default();
        let reloads = |run: &Step| {
            run.needs.contains(&step.id)
                && run.component == step.component
                && run.changes.iter().all(|c| c.kind == ChangeKind::Reload)
        };
        if followed.is_empty() || step.stage != Stage::Configure || !steps.iter().any(reloads) {
            continue;
        }
        let waiting = with_dependents(steps, |s| s.id == step.id);
        let replaces = |s: &&Step| s.disturbs && followed.contains(&s.component.as_str()) && !waiting.contains(&s.id);
        let needs: Vec<_> = steps.iter().filter(replaces).map(|s| s.id.clone()).collect();
        steps[at].needs.extend(needs);
    }
}

/// Makes a step that uses an endpoint wait for the virtual IPs. Those wait for the removal of leftovers, which
/// therefore cannot wait for this step.
fn wait_for_vips(steps: &mut [Step]) {
    let uses_endpoint = |step: &Step| step.resources.iter().any(Resource::uses_endpoint);
    let assigns_vips = |step: &&Step| step.component == VIP && step.stage == Stage::Run;
    let addresses: Vec<_> = steps.iter().filter(assigns_vips).map(|step| step.id.clone()).collect();
    if addresses.is_empty() || !steps.iter().any(uses_endpoint) {
        return;
    }
    let dependent = with_dependents(steps, uses_endpoint);
    for step in steps {
        if step.component == LEFTOVERS {
            step.needs.retain(|need| !dependent.contains(need));
        } else if uses_endpoint(step) {
            step.needs.extend(addresses.iter().cloned());
        }
    }
}

/// Writes every notifier's configuration before a service is removed. A notifier on a slow host would otherwise report
/// the removal as an outage.
fn configure_notifiers_first(steps: &mut [Step]) {
    let services = format!("file:{}/", wire::service::DIRECTORY);
    let configuration = format!("file:{}", components::notify::CONFIGURATION);
    let mut changes = steps.iter().flat_map(|step| &step.changes);
    if !changes.any(|change| change.kind == ChangeKind::Remove && change.key.starts_with(&services)) {
        return;
    }
    let configures = |step: &&Step| step.changes.iter().any(|c| c.kind == ChangeKind::Change && c.key == configuration);
    let notifiers: Vec<String> = steps.iter().filter(configures).map(|step| step.id.clone()).collect();
    // The prerequisites of the notifier steps cannot wait for those steps.
    let (mut earlier, mut pending) = (BTreeSet::<String>::new(), notifiers.clone());
    while let Some(id) = pending.pop() {
        if earlier.insert(id.clone()) {
            pending.extend(steps.iter().filter(|step| step.id == id).flat_map(|step| step.needs.clone()));
        }
    }
    for step in steps {
        if (step.stage == Stage::Run || step.component == LEFTOVERS) && !earlier.contains(&step.id) {
            step.needs.extend(notifiers.iter().cloned());
            step.needs.sort_unstable();
            step.needs.dedup();
        }
    }
}

/// For each step, the positions of the steps that need it.
fn dependents(steps: &[Step]) -> Vec<Vec<usize>> {
    let positions: BTreeMap<&str, usize> = steps.iter().enumerate().map(|(at, step)| (step.id.as_str(), at)).collect();
    let mut followers = vec![Vec::new(); steps.len()];
    for (at, step) in steps.iter().enumerate() {
        for need in step.needs.iter().filter_map(|need| positions.get(need.as_str())) {
            followers[*need].push(at);
        }
    }
    followers
}

/// The IDs of the selected steps and of all steps that depend on them, directly or indirectly.
fn with_dependents(steps: &[Step], is_selected: impl Fn(&Step) -> bool) -> BTreeSet<String> {
    let followers = dependents(steps);
    let mut pending: Vec<usize> = (0..steps.len()).filter(|at| is_selected(&steps[*at])).collect();
    let mut all = BTreeSet::new();
    while let Some(at) = pending.pop() {
        if all.insert(steps[at].id.clone()) {
            pending.extend(&followers[at]);
        }
    }
    all
}

/// Shortens an outage that lasts until the next pass: the suspending steps run last, and the steps that would wait
/// during the outage are deferred to that pass.
fn suspend_last(steps: &mut Vec<Step>) {
    let Some(component) = steps.iter().find(|step| step.suspends()).map(|step| step.component.clone()) else { return };
    let next_pass = with_dependents(steps, |s| s.suspends() || (s.component == component && s.blocked.is_some()));
    steps.retain(|step| step.suspends() || !next_pass.contains(&step.id));
    let deferred = with_dependents(steps, |step| step.suspends() || step.blocked.is_some());
    let before: Vec<_> = steps.iter().map(|step| step.id.clone()).filter(|id| !deferred.contains(id)).collect();
    for step in steps.iter_mut().filter(|step| step.suspends()) {
        step.needs.extend(before.iter().cloned());
        step.needs.sort_unstable();
        step.needs.dedup();
    }
}

/// Whether a component must run after the removal of leftovers, directly or through another component.
fn follows_leftovers(id: &str) -> bool {
    let mut before = components::predecessors(id).into_iter().chain(components::global_predecessors(id));
    before.any(|other| other == LEFTOVERS || (other != id && follows_leftovers(other)))
}

/// Maps each disruptive step to the previous one of its component. Steps follow the host order, except that the member
/// whose disruption has the most impact goes last.
fn rolling_predecessors(steps: &[Step], memberships: &BTreeMap<&str, MembershipPlan>) -> BTreeMap<String, String> {
    let mut sequences: BTreeMap<&str, Vec<&Step>> = BTreeMap::new();
    for step in steps {
        let is_rolling =
            components::by_id(&step.component).is_some_and(|c| c.descriptor().rollout == Rollout::OneByOne);
        if step.disturbs && is_rolling {
            sequences.entry(&step.component).or_default().push(step);
        }
    }
    let mut predecessors = BTreeMap::new();
    for (component, mut sequence) in sequences {
        let last = memberships.get(component).and_then(|m| m.disrupted_last.as_ref());
        let comes_first = |step: &Step, membership: &MembershipPlan| {
            let by_action = step.resources.iter().any(Resource::is_disruptive)
                && membership.upgraded_first.iter().any(|(host, _)| *host == step.host);
            by_action || restarted_first(step, membership).next().is_some()
        };
        let first = |step: &Step| memberships.get(component).is_some_and(|m| comes_first(step, m));
        // A newly started server may be the substitute that the next restart needs.
        sequence.sort_by_key(|step| (!first(step), !starts_server(step), Some(&step.host) == last));
        predecessors.extend(sequence.windows(2).map(|pair| (pair[1].id.clone(), pair[0].id.clone())));
    }
    predecessors
}

/// The units that a step restarts and that are [upgraded first](MembershipPlan::upgraded_first).
pub(crate) fn restarted_first<'a>(step: &'a Step, membership: &'a MembershipPlan) -> impl Iterator<Item = &'a str> {
    let restarts =
        |unit: &&str| step.changes.iter().any(|c| c.kind == ChangeKind::Restart && c.key == format!("unit:{unit}"));
    membership
        .upgraded_first
        .iter()
        .filter(|(host, _)| *host == step.host)
        .map(|(_, unit)| unit.as_str())
        .filter(restarts)
}

/// Sorts the steps topologically, and otherwise keeps their order.
pub(crate) fn sort_topologically(steps: Vec<Step>) -> Vec<Step> {
    let followers = dependents(&steps);
    let mut unmet = vec![0_usize; steps.len()];
    followers.iter().flatten().for_each(|at| unmet[*at] += 1);
    let mut ready: BTreeSet<usize> = (0..steps.len()).filter(|at| unmet[*at] == 0).collect();
    let mut remaining: BTreeMap<usize, Step> = steps.into_iter().enumerate().collect();
    let mut done = Vec::with_capacity(remaining.len());
    // The rules above cannot create a cycle. If they did, `check` would reject the plan.
    while let Some(at) = ready.pop_first().or_else(|| remaining.keys().next().copied()) {
        done.extend(remaining.remove(&at));
        for follower in &followers[at] {
            unmet[*follower] -= 1;
            if unmet[*follower] == 0 && remaining.contains_key(follower) {
                ready.insert(*follower);
            }
        }
    }
    done
}
