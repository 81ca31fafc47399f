//! Keeps a Galera member that was bootstrapped beside the running cluster from becoming a second writer, and resyncs it.

use failover::galera::rival_size;
use host_database::agent::galera_members;
use host_database::galera::{self, Status, preserve, safeguards};
use host_database::mariadb::Session;
use host_system::history::notice_repair;
use host_system::{Error, pause};
use wire::Note;

use crate::quarantine;

/// The size of this member's primary component and of another one that is at least as large.
///
/// Only a component without a majority asks the peers, because an unreachable one delays the answer.
pub fn rival(session: &mut Session) -> Option<(usize, usize)> {
    let view = Status::read(session).ok()?.view();
    if view.is_empty() || 2 * view.len() > galera_members().len() {
        return None;
    }
    let rival = rival_size(&view, quarantine::peers().iter().map(|peer| peer.view.as_slice()))?;
    (rival >= view.len()).then_some((view.len(), rival))
}

/// Runs in the recovery daemon.
#[derive(Default)]
pub struct Monitor {
    previous: Option<(usize, usize)>,
}

impl Monitor {
    /// Of two equal components, only an operator knows which one to keep.
    pub fn check(&mut self, session: &mut Session) -> Result<(), Error> {
        let current = rival(session);
        let confirmed = std::mem::replace(&mut self.previous, current).filter(|previous| Some(*previous) == current);
        safeguards::publish_split(confirmed.is_some())?;
        if confirmed.is_none_or(|(own, rival)| own == rival) {
            return Ok(());
        }
        preserve::mark_forked()?;
        if pause::current().is_some() {
            return Ok(());
        }
        self.previous = None;
        notice_repair(Some("galera"), Note::new("history-galera-split"));
        galera::rejoin()
    }
}
