//! Shows what applying a cluster file would change.

use model::Cluster;
use planner::Plan;
use serde::Serialize;

use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::preview::Level;
use crate::run::{self, Mode, RunOptions};
use crate::session::Session;

#[derive(Debug, Serialize)]
pub struct Planned {
    pub plan: Plan,
    /// The last applied cluster, for [`crate::Tolerance`].
    #[serde(skip)]
    pub applied: Option<Cluster>,
}

/// Observes the hosts and plans. Changes nothing.
pub async fn plan(session: &Session, file: &ClusterFile, options: &RunOptions) -> Result<Planned, Failure> {
    // Report this before connecting, because it applies even if the hosts are unreachable.
    if let Some(note) = run::undeployable_reason(&file.cluster) {
        session.report(Level::Notice, note);
    }
    let planned = run::plan(session, file, options, &Mode { includes_release: true, ..Mode::default() }).await?;
    Ok(Planned { applied: planner::preflight::applied(planned.facts.values()), plan: planned.plan })
}
