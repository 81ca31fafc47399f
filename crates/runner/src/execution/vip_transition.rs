//! Changes virtual IPs: the new address serves alongside the old one before any DNS name points to it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use model::Cluster;
use planner::select::select;
use planner::vip_change::{overlap_cluster, overlap_steps, previous_if_unfinished, redirect_steps};
use planner::{Plan, check};
use retry::Retry;
use wire::{ClusterState, Note, Probe, Progress, code};

use crate::connection::call;
use crate::connection::fleet::call_each;
use crate::event::StepOutcome;
use crate::execution::context::Run;
use crate::execution::steps::execute;

/// How long a new address may take to be assigned to a host and to respond.
const NEW_ADDRESS_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
const DISCONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The cluster with both the old and the new virtual IPs, if the latest cluster file changes them and no host has
/// finished applying it. After an interrupted run, all hosts are still in the transition. A host that was unreachable
/// needs no transition once the others have finished.
pub fn transition_cluster<'p>(
    cluster: &Cluster,
    state: &ClusterState,
    hosts: impl Iterator<Item = &'p Progress>,
) -> Option<Cluster> {
    overlap_cluster(&previous_if_unfinished(state.previous.as_deref(), state.generation, hosts)?, cluster)
}

/// Whether DNS names still point to the addresses of the `previous` file, and `cluster` changes those addresses. This
/// happens if the latest file (`generation`) was not completed. The addresses must then be served until names point to
/// the newest ones.
pub fn names_use_former_addresses<'p>(
    cluster: &Cluster,
    previous: Option<&str>,
    generation: u64,
    hosts: impl Iterator<Item = &'p Progress>,
) -> bool {
    previous_if_unfinished(previous, generation, hosts)
        .is_some_and(|previous| overlap_cluster(&previous, cluster).is_some())
}

/// Executes the steps that serve both addresses, and waits until the new ones answer. `full` is the plan for `overlap`.
pub async fn serve_old_and_new_vips(run: &Arc<Run>, overlap: &Cluster, full: Plan) -> BTreeMap<String, StepOutcome> {
    let plan = select(full, &overlap_steps(overlap));
    if !check::check(&plan).is_empty() {
        // The main plan then runs without a transition.
        return BTreeMap::new();
    }
    let mut outcomes = execute(Arc::clone(run), &plan).await;
    if outcomes.values().all(|o| matches!(o, StepOutcome::Done { .. }))
        && let Some(note) = wait_for_new_addresses(run, overlap).await
        && let Some(last) = plan.steps.last()
    {
        outcomes.insert(last.id.clone(), StepOutcome::Failed(note));
    }
    outcomes
}

/// Points the DNS names to the new addresses, and then closes the connections at the former ones while these are still
/// assigned. Once an address is gone, its clients would hang until they time out. `full` is the plan for the new file.
pub async fn leave_former_addresses(run: &Arc<Run>, overlap: &Cluster, full: Plan) -> BTreeMap<String, StepOutcome> {
    let plan = select(full, &redirect_steps(overlap));
    if !check::check(&plan).is_empty() {
        return BTreeMap::new();
    }
    let outcomes = execute(Arc::clone(run), &plan).await;
    if outcomes.values().all(|o| matches!(o, StepOutcome::Done { .. })) {
        for (_, vip) in overlap.vips().filter(|(endpoint, _)| endpoint.former) {
            // Failures are ignored: the host releases the address anyway.
            call_each(&run.links, DISCONNECT_TIMEOUT, |_| Some(call::close_connections_to(run.token, vip.address)))
                .await;
        }
    }
    outcomes
}

/// Waits until each new address responds on at least one host. Returns the failure if one does not.
async fn wait_for_new_addresses(run: &Run, overlap: &Cluster) -> Option<Note> {
    let moves = |name: &str| overlap.endpoints.iter().any(|e| e.former && e.name == name);
    let published = components::published(overlap).into_iter();
    let mut pending: Vec<Probe> =
        published.filter(|p| !p.endpoint.former && moves(&p.endpoint.name)).map(|p| p.probe).collect();
    let retry = Retry::new(NEW_ADDRESS_TIMEOUT, POLL_INTERVAL);
    loop {
        let answers = call_each(&run.links, POLL_INTERVAL * 20, |_| Some(call::probe(pending.clone()))).await;
        let reports: Vec<_> = answers.into_values().flatten().flatten().collect();
        pending.retain(|probe| !reports.iter().any(|r| r.name == probe.name && r.ok));
        let first_pending = pending.first()?;
        if run.stop.is_cancelled() || !retry.pause_async().await {
            let seen = reports.into_iter().find(|r| r.name == first_pending.name).and_then(|r| r.note);
            return Some(seen.unwrap_or_else(|| Note::new(code::RUN_STOPPED)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_vip_in_dns_is_retained_across_two_vip_changes() {
        let text = |last: &str| model::preset(model::Preset::ThreeNode).replace("10.88.0.101", last);
        let newest = model::parse(&text("10.88.0.131")).unwrap();
        let kept = |previous: &str, reached: u64| {
            let hosts = [Progress { generation: Some(reached), begun: None }];
            names_use_former_addresses(&newest, Some(&text(previous)), 2, hosts.iter())
        };
        assert!(kept("10.88.0.101", 1), "generation 2 was interrupted");
        assert!(!kept("10.88.0.101", 2), "DNS points to the VIP of generation 2");
        assert!(!kept("10.88.0.131", 1), "the change is reverted");
    }
}
