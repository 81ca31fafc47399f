//! Predicts the refusals of a run that follows other steps, such as the `apply` at the end of a host replacement.

use std::collections::BTreeMap;

use components::{ClusterFacts, Start};
use model::{Cluster, Host, HostName};
use wire::{Facts, Note};

use super::{Check, Finding, Severity, address_conflicts, refusals};
use crate::Plan;
use crate::select::Selection;

/// Machines that leave and join again under another name: the new host and its former name.
fn renamed<'a>(cluster: &'a Cluster, leaving: &'a [Host]) -> impl Iterator<Item = (&'a Host, &'a HostName)> {
    leaving.iter().filter_map(|old| Some((cluster.hosts.iter().find(|new| new.address == old.address)?, &old.name)))
}

/// Updates the facts to the hosts' expected state after `leaving` have been removed. Data directories are kept.
pub fn simulate_removal(cluster: &Cluster, facts: &mut BTreeMap<HostName, Facts>, leaving: &[Host]) {
    for (name, facts) in facts {
        facts.maintenance.hosts.retain(|entry| leaving.iter().all(|host| host.name.as_str() != entry.host));
        if let Some(state) = &mut facts.state {
            state.leaving.clear();
            state.left.extend(leaving.iter().map(|host| host.name.to_string()));
        }
        if renamed(cluster, leaving).any(|(host, _)| host.name == *name) {
            facts.owned.clear();
            facts.came_up.clear();
        }
    }
}

/// Predicts the preflight errors after `leaving` are removed. The facts come from [`simulate_removal`].
pub fn after_removal(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>, leaving: &[Host]) -> Vec<Finding> {
    let mut check = Check { cluster, facts, findings: Vec::new() };
    if !super::conflict_queries(cluster, facts).is_empty() {
        check.findings = address_conflicts(cluster, facts);
    }
    refusals::check_without_groups(&mut check, &Selection::default());
    let view = ClusterFacts { cluster, facts, recover_with: None };
    for (host, former) in renamed(cluster, leaving) {
        // The removal frees the host's processes, ports and mounts. Only its data can conflict.
        check.findings.retain(|finding| finding.host.as_ref() != Some(&host.name));
        for component in
            crate::host_removal::stateful_components(cluster, host).filter(|c| c.descriptor().refusals_are_per_host)
        {
            // The component's own advice is for stale data, but this data is still in use.
            if matches!(component.membership().plan(view).starts.get(&host.name), Some(Start::Refused(_))) {
                let note = Note::new("replace-same-machine").with("former", former).with("component", component.id());
                check.add_for_host(Severity::Error, host, note);
            }
        }
    }
    check.findings
}

/// Predicts the preflight errors after a snapshot restore. Skips components that depend on a restorable one, because
/// their checks may depend on the replaced data.
pub fn after_restore(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Finding> {
    let except =
        components::all().iter().map(|component| component.id()).filter(|id| depends_on_restorable_component(id));
    let selection = Selection { except: except.map(str::to_owned).collect(), ..Selection::default() };
    let mut check = Check { cluster, facts, findings: Vec::new() };
    refusals::check_without_groups(&mut check, &selection);
    check.findings
}

fn depends_on_restorable_component(id: &str) -> bool {
    let mut earlier = components::predecessors(id).into_iter().chain(components::global_predecessors(id));
    earlier.any(|other| {
        other != id
            && (components::by_id(other).is_some_and(|c| c.membership().snapshots().is_some())
                || depends_on_restorable_component(other))
    })
}

/// The steps that wait for an unreachable host. Unlike other blocked steps, no later pass of the run unblocks them.
pub fn needs_absent_hosts(plan: &Plan) -> Vec<Finding> {
    let finding = |step: &crate::Step| {
        let awaited = step.blocked.as_ref()?.args.get("absent")?.split(", ");
        let absent: Vec<_> = awaited.filter(|host| plan.absent.contains_key(&HostName::from(*host))).collect();
        let note = Note::new("step-needs-hosts").with("component", &step.component).with("absent", absent.join(", "));
        (!absent.is_empty()).then(|| Finding { severity: Severity::Error, host: Some(step.host.clone()), note })
    };
    plan.steps.iter().filter_map(finding).collect()
}
