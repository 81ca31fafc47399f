//! Checks a later step of a multi-step command before the first step changes anything.

use std::collections::BTreeMap;

use model::{Cluster, Host, HostName};
use planner::Plan;
use planner::guard::guard;
use planner::health::ClusterReports;
use planner::preflight::{self, Finding, Severity};
use wire::{ClusterState, FactQuery, Facts};

use crate::Error;
use crate::actions::removal;
use crate::connection::fleet::Fleet;
use crate::credentials::secrets;
use crate::execution::admission::{check_engine_source, preflight_error, require_reachable};
use crate::execution::apply::{ApplyOptions, plan_only, require_installable, review};
use crate::execution::commit::{DesiredState, desired_state};
use crate::execution::steps::is_due_to_absent_hosts;
use crate::observe::facts::{self, FACTS_TIMEOUT, FleetFacts};
use crate::state::revision::state_hosts;

/// Plans a run that later steps depend on. Unlike `apply`, which skips blocked steps, this fails unless the run can
/// finish.
pub async fn plan_complete_run(options: &ApplyOptions, fleet: &mut Fleet) -> Result<Plan, Error> {
    require_reachable(options, fleet, &BTreeMap::new())?;
    let plan = plan_only(options, fleet).await?.plan;
    let mut refusals = preflight::needs_absent_hosts(&plan);
    if !fleet.absent.is_empty() {
        let cluster = &options.cluster;
        let reports = removal::reports(cluster, fleet).await;
        let seen = ClusterReports { cluster, reports: &reports, absent: &fleet.absent, overlap: None };
        let restarts = plan.steps.iter().filter(|step| step.disturbs);
        let mut refused = restarts.filter_map(|step| {
            step.disrupted_parts(cluster).iter().try_for_each(|component| guard(seen, component, &step.host)).err()
        });
        let note = refused.find(|note| is_due_to_absent_hosts(note, &fleet.absent));
        refusals.extend(note.map(|note| Finding {
            severity: Severity::Error,
            host: None,
            note: fleet.add_connection_errors(note),
        }));
    }
    require_no_findings(refusals, fleet)?;
    Ok(plan)
}

/// Plans the run that follows the removal of `leaving`. `fleet` has the hosts of the new file.
pub async fn after_removal(options: &ApplyOptions, fleet: &mut Fleet, leaving: &[Host]) -> Result<Plan, Error> {
    let cluster = &options.cluster;
    let current = facts::collect(cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
    let mut seen = observe_with(options, fleet, &preflight::conflict_queries(cluster, &current)).await?;
    check_removal(cluster, fleet, &mut seen, leaving)?;
    let mut plan = plan_ahead(options, fleet, &seen).await?;
    require_no_findings(preflight::needs_absent_hosts(&plan), fleet)?;
    // The other blocked steps wait for the removal itself.
    plan.steps.iter_mut().for_each(|step| step.blocked = None);
    Ok(plan)
}

/// Like [`after_removal`], if only the `leaving` hosts store `state`. The new control hosts are checked as if they
/// stored it. They have no members and no engine image yet, so the steps and their rollout cannot be checked.
pub async fn before_join(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    leaving: &[Host],
    state: &ClusterState,
) -> Result<(), Error> {
    let (cluster, state_hosts) = (&options.cluster, state_hosts(&options.cluster));
    let project_state = |facts: &mut BTreeMap<HostName, Facts>| {
        let successors = facts.iter_mut().filter(|(host, _)| state_hosts.contains(host));
        successors.for_each(|(_, facts)| facts.state = Some(state.clone()));
    };
    let mut current = facts::collect(cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await.facts;
    if !state_hosts.iter().all(|host| current.contains_key(host)) {
        // The plan with which the successors join reports the unreachable ones.
        return Ok(());
    }
    project_state(&mut current);
    let mut seen = observe_with(options, fleet, &preflight::conflict_queries(cluster, &current)).await?;
    project_state(&mut seen.facts);
    check_removal(cluster, fleet, &mut seen, leaving)?;
    let (mut plan, state) = draft_plan(options, fleet, &seen).await?;
    crate::execution::validate::validate_files(cluster, &fleet.links, &mut plan, &state.secrets).await
}

/// Updates the facts as if the hosts had been removed, and fails if the cluster file would then be refused.
fn check_removal(cluster: &Cluster, fleet: &Fleet, seen: &mut FleetFacts, leaving: &[Host]) -> Result<(), Error> {
    preflight::simulate_removal(cluster, &mut seen.facts, leaving);
    require_no_findings(preflight::after_removal(cluster, &seen.facts, leaving), fleet)
}

/// Plans the run that follows a snapshot restore. The state of the members is not checked: the restore replaces it.
pub async fn after_restore(options: &ApplyOptions, fleet: &mut Fleet) -> Result<Plan, Error> {
    let seen = observe_with(options, fleet, &BTreeMap::new()).await?;
    require_no_findings(preflight::after_restore(&options.cluster, &seen.facts), fleet)?;
    plan_ahead(options, fleet, &seen).await
}

async fn observe_with(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    additional: &BTreeMap<HostName, Vec<FactQuery>>,
) -> Result<FleetFacts, Error> {
    let queries = |host: &Host| {
        let external = components::external_query(&options.cluster, host);
        let external = external.map(|query| secrets::fill_query(query, &options.passwords));
        additional.get(&host.name).into_iter().flatten().cloned().chain(external).collect()
    };
    let seen = facts::collect(&options.cluster, fleet, FACTS_TIMEOUT, queries).await;
    require_reachable(options, fleet, &seen.facts)?;
    Ok(seen)
}

/// Plans a later run, and checks its inputs like `apply`: revision, secrets, image, packages, clocks and maintenance.
async fn plan_ahead(options: &ApplyOptions, fleet: &mut Fleet, seen: &FleetFacts) -> Result<Plan, Error> {
    let (mut plan, state) = draft_plan(options, fleet, seen).await?;
    review(options, fleet, &mut plan, &seen.facts, &state).await?;
    crate::execution::validate::validate_files(&options.cluster, &fleet.links, &mut plan, &state.secrets).await?;
    Ok(plan)
}

/// The plan and the intended state, before the rollout is reviewed and the files are validated.
async fn draft_plan(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    seen: &FleetFacts,
) -> Result<(Plan, ClusterState), Error> {
    let (cluster, facts) = (&options.cluster, &seen.facts);
    let DesiredState { state, .. } = desired_state(options, facts)?;
    require_no_findings(preflight::external_refusals(cluster, facts, is_committed(&state, facts)), fleet)?;
    let notes = check_engine_source(options, fleet, facts).await?;
    let (mut plan, _) = facts::compare(cluster, fleet, facts, &state, options.plan_inputs(&state), None).await;
    require_installable(options, &plan, &state, seen)?;
    plan.remarks.extend(notes);
    Ok((plan, state))
}

fn is_committed(state: &ClusterState, facts: &BTreeMap<HostName, Facts>) -> bool {
    facts.values().filter_map(|facts| facts.state.as_ref()).any(|stored| stored.generation == state.generation)
}

fn require_no_findings(findings: Vec<Finding>, fleet: &Fleet) -> Result<(), Error> {
    if findings.is_empty() { Ok(()) } else { Err(preflight_error(findings, fleet)) }
}
