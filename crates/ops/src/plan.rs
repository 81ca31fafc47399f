//! Shows what applying a cluster file would change.

use model::Cluster;
use planner::Plan;
use serde::Serialize;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::Level;
use crate::run::{self, RunOptions};
use crate::session::Session;

#[derive(Debug, Serialize)]
pub struct Planned {
    pub plan: Plan,
    /// The cluster as it was applied last, for [`crate::Tolerance`].
    #[serde(skip)]
    pub applied: Option<Cluster>,
}

/// Observes the hosts and plans. Changes nothing.
pub async fn plan(session: &Session, file: &ClusterFile, options: &RunOptions) -> Result<Planned, Failure> {
    // Before connecting, because it holds even if the hosts are unreachable.
    if let Some(note) = run::undeployable(&file.cluster) {
        session.report(Level::Notice, note);
    }
    let planned = run::plan(session, file, options).await?;
    let state = planned.facts.values().filter_map(|facts| facts.state.as_ref()).max_by_key(|state| state.version());
    Ok(Planned { applied: state.and_then(|state| model::parse(&state.file).ok()), plan: planned.plan })
}
