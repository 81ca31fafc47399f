//! Detects a Galera member that was bootstrapped outside the cluster, keeps it from becoming a writer, and resyncs it.

use failover::galera::{Split, SplitDetector, SplitResponse, largest_disjoint_component};
use host_database::agent::galera_members;
use host_database::galera::{self, Status, preserve, safeguards};
use host_database::mariadb::Session;
use host_system::history::record_repair;
use host_system::{Error, pause};
use wire::Note;

use crate::quarantine;

/// Finds another primary component that is at least as large as this member's. Only a component without a majority
/// queries the peers, because an unreachable peer delays the result.
pub fn find_split(session: &mut Session) -> Option<Split> {
    let view = Status::read(session).ok()?.view();
    if view.is_empty() || 2 * view.len() > galera_members().len() {
        return None;
    }
    let rival =
        largest_disjoint_component(&view, quarantine::fetch_peer_reports().iter().map(|peer| peer.view.as_slice()))?;
    (rival >= view.len()).then_some(Split { own: view.len(), rival })
}

/// Reports a split brain, and resyncs this member if the detector decides so. Runs in the recovery daemon.
pub fn check(detector: &mut SplitDetector, session: &mut Session) -> Result<(), Error> {
    let response = detector.observe(find_split(session), pause::current().is_some());
    safeguards::publish_split_brain(response >= SplitResponse::Report)?;
    if response >= SplitResponse::MarkForked {
        preserve::mark_forked()?;
    }
    if response == SplitResponse::Resync {
        record_repair(Some("galera"), Note::new("history-galera-split"));
        galera::rejoin()?;
    }
    Ok(())
}
