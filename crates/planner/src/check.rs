//! Checks the invariants of a plan, whatever produced it. A plan that violates one is never executed.

use std::collections::{BTreeMap, BTreeSet};

use wire::{Probe, Resource};

use crate::plan::{Plan, Stage, Step};

/// A violated invariant, caused by a bug in the planner or by a damaged plan file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Violation {
    #[error("two steps are called {0}")]
    Duplicate(String),
    #[error("step {step} needs {needs}, which does not come before it")]
    Order { step: String, needs: String },
    #[error("steps {0} and {1} would disrupt the same component at the same time")]
    ConcurrentDisruptions(String, String),
    #[error("{0} and {1} would both bootstrap the cluster")]
    TwoBootstraps(String, String),
    #[error("step {0} carries a secret")]
    Secret(String),
}

pub fn check(plan: &Plan) -> Vec<Violation> {
    let mut flaws = Vec::new();
    let mut seen: BTreeSet<&str> = BTreeSet::new();
    let by_id: BTreeMap<&str, &Step> = plan.steps.iter().map(|step| (step.id.as_str(), step)).collect();
    for step in &plan.steps {
        for needs in &step.needs {
            let known = by_id.contains_key(needs.as_str());
            if known && !seen.contains(needs.as_str()) {
                flaws.push(Violation::Order { step: step.id.clone(), needs: needs.clone() });
            }
        }
        if !seen.insert(&step.id) {
            flaws.push(Violation::Duplicate(step.id.clone()));
        }
        if step.resources.iter().any(Resource::carries_secret) || step.awaits.iter().any(Probe::carries_secret) {
            flaws.push(Violation::Secret(step.id.clone()));
        }
    }
    flaws.extend(concurrent_disruptions(plan, &by_id));
    flaws.extend(duplicate_bootstraps(plan));
    flaws
}

/// Disruptive steps of one component must form a chain: each waits for the previous one.
fn concurrent_disruptions(plan: &Plan, by_id: &BTreeMap<&str, &Step>) -> Vec<Violation> {
    let mut flaws = Vec::new();
    let mut latest: BTreeMap<&str, &Step> = BTreeMap::new();
    for later in plan.steps.iter().filter(|s| s.disturbs && s.stage == Stage::Run) {
        if let Some(earlier) = latest.insert(&later.component, later)
            && !waits_for(by_id, later, &earlier.id)
        {
            flaws.push(Violation::ConcurrentDisruptions(earlier.id.clone(), later.id.clone()));
        }
    }
    flaws
}

fn waits_for(by_id: &BTreeMap<&str, &Step>, step: &Step, earlier: &str) -> bool {
    let mut pending = vec![step];
    let mut seen = BTreeSet::new();
    while let Some(step) = pending.pop() {
        if step.needs.iter().any(|need| need == earlier) {
            return true;
        }
        let unseen = step.needs.iter().map(String::as_str).filter(|need| seen.insert(*need));
        pending.extend(unseen.filter_map(|need| by_id.get(need).copied()));
    }
    false
}

/// At most one member bootstraps a cluster alone. A joint bootstrap by all members counts as one.
fn duplicate_bootstraps(plan: &Plan) -> Vec<Violation> {
    let bootstraps_alone = |step: &&Step| {
        components::by_id(&step.component)
            .is_some_and(|c| step.resources.iter().any(|r| c.membership().is_bootstrap_flag(r)))
    };
    let bootstrapping: Vec<_> = plan.steps.iter().filter(bootstraps_alone).collect();
    let before =
        |at: usize, later: &Step| bootstrapping[..at].iter().rfind(|s| s.component == later.component).copied();
    let pairs = bootstrapping.iter().enumerate().filter_map(|(at, later)| Some((before(at, later)?, *later)));
    pairs.map(|(earlier, later)| Violation::TwoBootstraps(earlier.id.clone(), later.id.clone())).collect()
}
