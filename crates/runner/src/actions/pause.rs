//! Refuses operations that need database failover while failover is paused.

use std::collections::BTreeMap;

use components::Capability;
use model::{Cluster, HostName};
use planner::Plan;
use planner::pause::{Paused, refusal};
use wire::{Facts, Note, ProbeKind};

use crate::connection::call;
use crate::connection::fleet::{self, Fleet};
use crate::state::maintenance_list::REQUEST_TIMEOUT;

pub async fn is_paused(cluster: &Cluster, fleet: &Fleet) -> bool {
    let members = cluster.database_members();
    let request = |name: &HostName| {
        let probes = planner::health::probes(cluster, members.iter().find(|host| host.name == *name)?);
        Some(call::probe(vec![probes.into_iter().find(|probe| probe.kind == ProbeKind::FailoverPause)?]))
    };
    Paused::find(&fleet::successes(fleet::call_each(&fleet.links, REQUEST_TIMEOUT, request).await)).is_some()
}

pub async fn require_failover(cluster: &Cluster, fleet: &Fleet) -> Result<(), Note> {
    if is_paused(cluster, fleet).await { Err(refusal()) } else { Ok(()) }
}

/// While failover is paused, refuses any step for a component that the database needs. Even a start would undo the
/// operator's work, and a new member would not know of the pause.
pub(crate) async fn check_plan(plan: &Plan, fleet: &Fleet, facts: &BTreeMap<HostName, Facts>) -> Result<(), Note> {
    let applied = plan.steps.first().and_then(|_| planner::preflight::applied(facts.values()));
    let Some(applied) = applied else { return Ok(()) };
    let rules = components::capabilities(&applied);
    let changes = |(component, _): (&str, &HostName)| plan.steps.iter().any(|step| step.component == component);
    let is_affected = rules
        .iter()
        .any(|(capability, rule)| *capability == Capability::Database && rule.leaves().into_iter().any(changes));
    if is_affected { require_failover(&applied, fleet).await } else { Ok(()) }
}
