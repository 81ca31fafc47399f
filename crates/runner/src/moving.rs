//! Virtual IPs that change: the new address is made to serve beside the old one before any name points to it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use model::Cluster;
use planner::moving::{between, first, last, not_left};
use planner::select::select;
use planner::{Plan, check};
use wire::{ClusterState, Note, Probe, Progress, code};

use crate::call;
use crate::execute::{Run, StepOutcome, execute};
use crate::fleet::ask;

/// For a new address to be taken by a host, and to answer.
const SERVES: Duration = Duration::from_secs(20);
const PAUSE: Duration = Duration::from_millis(200);
const HANG_UP: Duration = Duration::from_secs(5);

/// The cluster with both addresses, where the last file moves virtual IPs and no host has been brought to it whole: a run
/// that was cut off left all hosts on the way, and a host that was away finds the others there already.
pub fn under_way<'p>(
    cluster: &Cluster,
    state: &ClusterState,
    hosts: impl Iterator<Item = &'p Progress>,
) -> Option<Cluster> {
    between(&not_left(state.previous.as_deref(), state.generation, hosts)?, cluster)
}

/// Whether names still point to addresses of the file before the last one, which moved them and was not carried out, and this
/// file moves them once more: then those are to be served until names point to the newest. `generation`: the last file's.
pub fn names_at_former<'p>(
    cluster: &Cluster,
    previous: Option<&str>,
    generation: u64,
    hosts: impl Iterator<Item = &'p Progress>,
) -> bool {
    not_left(previous, generation, hosts).is_some_and(|previous| between(&previous, cluster).is_some())
}

/// Carries out what makes both addresses answer, and sees the new ones do. `full` brings the hosts to `between`.
pub async fn serve_both(run: &Arc<Run>, between: &Cluster, full: Plan) -> BTreeMap<String, StepOutcome> {
    let plan = select(full, &first(between));
    if !check::check(&plan).is_empty() {
        // The run's own plan does without it.
        return BTreeMap::new();
    }
    let mut outcomes = execute(Arc::clone(run), &plan).await;
    if outcomes.values().all(|o| matches!(o, StepOutcome::Done { .. }))
        && let Some(note) = silent(run, between).await
        && let Some(last) = plan.steps.last()
    {
        outcomes.insert(last.id.clone(), StepOutcome::Failed(note));
    }
    outcomes
}

/// Brings the names to the new addresses. Who is still connected at a former one then hears that this ends, while somebody is
/// there to say so: once the address has gone, a client would wait for an answer until its patience ends. `full` brings the
/// hosts to the new file.
pub async fn leave(run: &Arc<Run>, between: &Cluster, full: Plan) -> BTreeMap<String, StepOutcome> {
    let plan = select(full, &last(between));
    if !check::check(&plan).is_empty() {
        return BTreeMap::new();
    }
    let outcomes = execute(Arc::clone(run), &plan).await;
    if outcomes.values().all(|o| matches!(o, StepOutcome::Done { .. })) {
        for (_, vip) in between.vips().filter(|(endpoint, _)| endpoint.former) {
            // A host that cannot do it lets the address go all the same.
            ask(&run.links, HANG_UP, |_| Some(call::hang_up(run.token, vip.address))).await;
        }
    }
    outcomes
}

/// Why a new address does not answer; `None` once all do, on some host at least.
async fn silent(run: &Run, between: &Cluster) -> Option<Note> {
    let moves = |name: &str| between.endpoints.iter().any(|e| e.former && e.name == name);
    let published = components::published(between).into_iter();
    let mut open: Vec<Probe> =
        published.filter(|p| !p.endpoint.former && moves(&p.endpoint.name)).map(|p| p.probe).collect();
    let deadline = Instant::now() + SERVES;
    loop {
        let answers = ask(&run.links, PAUSE * 20, |_| Some(call::probe(open.clone()))).await;
        let reports: Vec<_> = answers.into_values().flatten().flatten().collect();
        open.retain(|probe| !reports.iter().any(|r| r.name == probe.name && r.ok));
        let still = open.first()?;
        if Instant::now() >= deadline || run.stop.is_cancelled() {
            let seen = reports.into_iter().find(|r| r.name == still.name).and_then(|r| r.note);
            return Some(seen.unwrap_or_else(|| Note::new(code::RUN_STOPPED)));
        }
        tokio::time::sleep(PAUSE).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_that_names_point_to_is_kept_over_two_moves() {
        let text = |last: &str| model::preset(model::Preset::ThreeNode).replace("10.88.0.101", last);
        let newest = model::parse(&text("10.88.0.131")).unwrap();
        let kept = |previous: &str, reached: u64| {
            let hosts = [Progress { generation: Some(reached), begun: None }];
            names_at_former(&newest, Some(&text(previous)), 2, hosts.iter())
        };
        assert!(kept("10.88.0.101", 1), "the move of generation 2 was cut off");
        assert!(!kept("10.88.0.101", 2), "names point to what generation 2 has");
        assert!(!kept("10.88.0.131", 1), "it is taken back");
    }
}
