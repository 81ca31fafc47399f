//! Checks the runs that follow the removal of hosts, while those hosts still serve.

use model::Host;
use planner::Plan;
use runner::credentials::rotation::Rotation;

use super::request::{CheckedRemoval, RemovalRequest};
use crate::failure::Failure;
use crate::run::{self, Mode};
use crate::{files, inputs};

/// Whether the later runs can be checked in advance. They cannot if all hosts with the cluster state are replaced,
/// because the successors get the state only when they join.
pub(super) fn can_check_ahead(removal: &CheckedRemoval<'_>) -> bool {
    removal.transition.is_none()
        || removal.facts.iter().any(|(host, facts)| !removal.hosts.contains(host) && facts.state.is_some())
}

/// Returns the plan that applies the edited cluster file to the remaining and the new hosts, if it can be known yet.
pub(super) async fn check(removal: &CheckedRemoval<'_>) -> Result<Option<Plan>, Failure> {
    let RemovalRequest { original: saved, next, options, .. } = &removal.request;
    if let Some(note) = run::undeployable_reason(&next.cluster) {
        return Err(note.into());
    }
    if next.text != saved.text {
        files::check_replaceable(&saved.path)?;
    }
    let leaving: Vec<_> = removal.hosts.iter().filter_map(|host| removal.applied.cluster.host(host)).cloned().collect();
    if !can_check_ahead(removal) {
        return check_before_join(removal, &leaving).await.map(|()| None);
    }
    let plan = plan_after_removal(removal, &leaving, Rotation::Nothing).await?;
    // The CA rotation restarts more servers, which a host in maintenance may not allow.
    let in_maintenance = removal.facts.values().any(|facts| !facts.maintenance.hosts.is_empty());
    if in_maintenance && !options.skip_ca_rotation && plan.absent.is_empty() {
        plan_after_removal(removal, &leaving, Rotation::Authorities { outside: false, of_engines: false }).await?;
    }
    Ok(Some(plan))
}

/// The deferred check: the successors have the cluster state now, and no host has been removed yet.
pub(super) async fn check_after_join(removal: &CheckedRemoval<'_>) -> Result<(), Failure> {
    let Err(why) = check(removal).await else { return Ok(()) };
    Err(match planner::host_removal::unfinished_replacements(&removal.applied.cluster).next() {
        Some(incomplete) => Failure::new(why.kind, incomplete).caused_by(why),
        None => why,
    })
}

async fn plan_after_removal(
    removal: &CheckedRemoval<'_>,
    leaving: &[Host],
    rotation: Rotation,
) -> Result<Plan, Failure> {
    let RemovalRequest { session, next, options, .. } = &removal.request;
    let mode = Mode::confirmed(rotation);
    let (inputs, mut fleet) = inputs::load_for_later_phase(session, next, &options.run, &mode, &removal.fleet).await?;
    runner::execution::forecast::after_removal(&inputs, &mut fleet, leaving).await.map_err(|error| next.failure(error))
}

/// Checks the edited cluster file against the leaving hosts' state, as far as possible before their successors join.
async fn check_before_join(removal: &CheckedRemoval<'_>, leaving: &[Host]) -> Result<(), Failure> {
    let RemovalRequest { session, next, options, .. } = &removal.request;
    let Some(state) = runner::state::revision::newest(&removal.facts) else { return Ok(()) };
    let (inputs, mut fleet) =
        inputs::load_for_later_phase(session, next, &options.run, &Mode::default(), &removal.fleet).await?;
    runner::execution::forecast::before_join(&inputs, &mut fleet, leaving, state)
        .await
        .map_err(|error| next.failure(error))
}
