//! Executes a plan in passes. Each additional pass is planned from a new observation of the hosts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use model::{Cluster, HostName};
use planner::select::{Selection, select};
use planner::{Plan, Step};
use wire::{ClusterState, Note, code};

use crate::Error;
use crate::connection::fleet::Fleet;
use crate::event::StepOutcome;
use crate::execution::admission::validate_plan;
use crate::execution::context::Run;
use crate::execution::options::{ApplyOptions, emit_notes};
use crate::execution::steps::execute;
use crate::execution::vip_transition::{leave_former_addresses, serve_old_and_new_vips};
use crate::observe::facts::{self, FACTS_TIMEOUT, FleetFacts};
use crate::state::progress::RunProgress;

/// Enough for steps that depend on the result of an earlier pass, and a bound on endless loops.
const MAX_PASSES: usize = 4;
/// Time for another host to become the primary, before a step that only the primary can execute is retried.
const NEW_PRIMARY_DELAY: Duration = Duration::from_secs(4);

/// The remaining plan, and the outcomes of the steps so far.
pub struct Passes<'a> {
    pub options: &'a ApplyOptions,
    pub state: &'a ClusterState,
    pub fleet: &'a mut Fleet,
    pub fleet_facts: &'a mut FleetFacts,
    pub plan: Plan,
    /// The hosts with steps that the selection omits.
    pub partial_hosts: BTreeSet<HostName>,
    pub outcomes: BTreeMap<String, StepOutcome>,
}

impl Passes<'_> {
    /// Executes all passes, after the transition of any virtual IPs that change.
    pub async fn execute_all(
        &mut self,
        run: &Arc<Run>,
        run_progress: &RunProgress,
        overlap: Option<&Cluster>,
    ) -> Result<(), Error> {
        if let Some(overlap) = overlap
            && !self.move_addresses(run, run_progress, overlap).await?
        {
            return Ok(());
        }
        // Keep the failures of hosts that have become unreachable, although later plans have no steps for them.
        let mut unreachable_steps = BTreeSet::new();
        for pass in 1..=MAX_PASSES + 1 {
            run_progress.begin(&self.fleet.links, &self.plan).await;
            let outcomes = execute(Arc::clone(run), &self.plan).await;
            let made_progress = outcomes.values().any(is_done);
            // Work also remains if a step only prepared for a decision that needs a new observation.
            let has_work_left = !outcomes.values().all(is_done) || self.plan.steps.iter().any(Step::needs_replanning);
            let needs_extra_pass =
                self.plan.steps.iter().any(|s| s.requires_next_pass() && outcomes.get(&s.id).is_some_and(is_done));
            self.outcomes.extend(outcomes);
            let primary_moved = self.has_failed(&Note::is_not_primary);
            let is_retryable = self.has_failed(&|note| note.code == code::STEP_TIMEOUT) || primary_moved;
            let has_work_left = has_work_left && !self.has_failed(&Note::forbids_retry);
            let is_last_pass = pass >= MAX_PASSES + usize::from(needs_extra_pass);
            if is_last_pass || !(made_progress || is_retryable) || !has_work_left || self.options.stop.is_cancelled() {
                break;
            }
            if pass < MAX_PASSES && self.has_failed(&|_| true) {
                emit_notes(
                    self.options,
                    vec![Note::new("run-tries-again").with("pass", pass + 1).with("passes", MAX_PASSES)],
                );
            }
            if primary_moved {
                tokio::time::sleep(NEW_PRIMARY_DELAY).await;
            }
            // The completed steps may have unblocked others.
            let before = std::mem::take(&mut self.plan.steps);
            self.plan_again().await?;
            unreachable_steps
                .extend(before.into_iter().filter(|s| self.fleet.absent.contains_key(&s.host)).map(|s| s.id));
            let plan = &self.plan;
            self.outcomes.retain(|id, o| is_done(o) || unreachable_steps.contains(id) || plan.step(id).is_some());
            if self.plan.is_empty() {
                break;
            }
        }
        Ok(())
    }

    /// Serves both the old and the new virtual IPs, then switches to the new ones. Returns `false` if serving both
    /// failed.
    async fn move_addresses(
        &mut self,
        run: &Arc<Run>,
        run_progress: &RunProgress,
        overlap: &Cluster,
    ) -> Result<bool, Error> {
        run_progress.begin(&self.fleet.links, &self.plan).await;
        emit_notes(self.options, vec![Note::new("address-moves").with("endpoints", moving_endpoints(overlap))]);
        let overlap_plan = self.plan_for(overlap).await;
        let outcomes = serve_old_and_new_vips(run, overlap, overlap_plan).await;
        if let Some(needs) = outcomes.iter().find(|(_, o)| !is_done(o)).map(|(id, _)| id.clone()) {
            let skipped = self.plan.steps.iter().filter(|s| !outcomes.contains_key(&s.id)).map(|s| s.id.clone());
            self.outcomes.extend(skipped.map(|id| (id, StepOutcome::Skipped { needs: needs.clone() })));
            self.outcomes.extend(outcomes);
            return Ok(false);
        }
        self.outcomes.extend(outcomes);
        self.refresh_facts().await;
        let rest = self.plan_for(&self.options.cluster).await;
        self.outcomes.extend(leave_former_addresses(run, overlap, rest).await);
        self.plan_again().await?;
        Ok(true)
    }

    fn has_failed(&self, predicate: &dyn Fn(&Note) -> bool) -> bool {
        self.outcomes.values().any(|o| matches!(o, StepOutcome::Failed(note) if predicate(note)))
    }

    async fn refresh_facts(&mut self) {
        *self.fleet_facts = facts::collect(&self.options.cluster, self.fleet, FACTS_TIMEOUT, |_| vec![]).await;
    }

    async fn plan_again(&mut self) -> Result<(), Error> {
        self.refresh_facts().await;
        let full = self.plan_for(&self.options.cluster).await;
        validate_plan(&full)?;
        (self.plan, self.partial_hosts) = select_steps(full, &self.options.selection);
        Ok(())
    }

    /// The plan that brings the hosts from their last observed state to `cluster`.
    async fn plan_for(&mut self, cluster: &Cluster) -> Plan {
        let wanted = self.options.plan_inputs(self.state);
        facts::compare(cluster, self.fleet, &self.fleet_facts.facts, self.state, wanted, None).await.0
    }
}

fn is_done(outcome: &StepOutcome) -> bool {
    matches!(outcome, StepOutcome::Done { .. })
}

/// The endpoints whose address moves.
fn moving_endpoints(overlap: &Cluster) -> String {
    overlap.endpoints.iter().filter(|e| e.former).map(|e| e.name.as_str()).collect::<Vec<_>>().join(", ")
}

/// Returns the selected part of a plan, and the hosts with steps that the selection omits.
pub fn select_steps(full: Plan, selection: &Selection) -> (Plan, BTreeSet<HostName>) {
    let all: Vec<_> = full.steps.iter().map(|s| (s.id.clone(), s.host.clone())).collect();
    let plan = select(full, selection);
    let kept: BTreeSet<&String> = plan.steps.iter().map(|step| &step.id).collect();
    let partial_hosts = all.into_iter().filter(|(id, _)| !kept.contains(id)).map(|(_, host)| host).collect();
    (plan, partial_hosts)
}
