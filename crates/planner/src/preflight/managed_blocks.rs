//! Managed blocks in shared files. Without its end marker, a block cannot be distinguished from the lines after it.

use wire::{Change, Note, Resource};

use super::{Finding, Severity};
use crate::{Plan, Step};

/// Errors for the blocks that a plan must change but that have no end marker.
pub fn unterminated_blocks(plan: &Plan) -> Vec<Finding> {
    plan.steps.iter().flat_map(|step| step.resources.iter().filter_map(|resource| finding(step, resource))).collect()
}

fn finding(step: &Step, resource: &Resource) -> Option<Finding> {
    let Resource::Block { path, .. } = resource else { return None };
    let planned = step.changes.iter().find(|change| change.key == resource.key())?;
    let end = planned.changes.iter().find(|change| change.aspect == Change::BLOCK_END)?;
    Some(Finding {
        severity: Severity::Error,
        host: Some(step.host.clone()),
        note: Note::block_without_end(path, &end.after),
    })
}
