//! Tracks whether this host is drained or in maintenance, for the gateways' checks of its services.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use components::agent_config::Config;
use wire::maintenance::Maintenance;
use wire::reach::ReachReport;

use crate::board::Board;
use crate::{Error, client, worker};

/// Well within the time that a drain allows for the gateways to notice.
const INTERVAL: Duration = Duration::from_millis(400);

pub fn start(config: &Config, board: &Arc<Board>) -> Result<(), Error> {
    if config.verdicts.get(components::SERVICE).is_none_or(Vec::is_empty) {
        return Ok(());
    }
    // An agent that is no candidate for any role reports to these peers, but does not query them.
    let peers = config.reach.iter().flat_map(|reach| &reach.witnesses).filter(|peer| peer.host != config.host);
    let sources: Vec<_> = peers.map(|peer| peer.agent).chain(config.maintenance_sources.values().copied()).collect();
    let board = Arc::clone(board);
    worker::start("drain", move || {
        let mut list = Maintenance::default();
        loop {
            list = Maintenance::latest([list, board.maintained(), host_system::maintenance::maintained()]);
            board.drained.store(list.has(board.host()), Ordering::Relaxed);
            // The maintenance may have ended while this host was off.
            if list.has(board.host()) {
                list = Maintenance::latest(sources.iter().filter_map(list_of).chain([list]));
            }
            std::thread::sleep(INTERVAL);
        }
    })
}

fn list_of(agent: &SocketAddr) -> Option<Maintenance> {
    let (_, body) = client::get(*agent, "/reach").ok()?;
    serde_json::from_str::<ReachReport>(&body).ok().map(|report| report.maintenance)
}
