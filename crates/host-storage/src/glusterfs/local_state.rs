//! The state of this host's brick: whether it runs or waits for permission to start, and its ledger.

use std::collections::BTreeMap;
use std::path::Path;

use failover::bricks::{Brick, Peer, SetView};
use host_system::probes::unit;
use host_system::{Error, processes};
use wire::Note;
use wire::storage::{BRICK_UNIT, DATA, WatcherConfig};

use super::ledger::LedgerFile;
use super::{brick, pending_heals};

/// Exists while a start is being checked or was refused. Contains the time at which the grace period began.
pub(super) const START_PENDING_FILE: &str = "/run/quorate-brick/start-pending";

pub fn is_start_pending() -> bool {
    Path::new(START_PENDING_FILE).exists()
}

pub(super) fn has_process() -> bool {
    !is_start_pending() && processes::has_processes(BRICK_UNIT)
}

/// Reads the ledger. Query `peers` first, so that their reports cannot refer to a later count than the ledger has.
pub(super) fn load(watch: &WatcherConfig, peers: BTreeMap<usize, Peer>) -> Result<(LedgerFile, SetView), Error> {
    brick::require_startable(&watch.directory)?;
    let place = watch.place().ok_or_else(|| Error::Noted(Note::new("brick-not-configured")))?;
    let serving = has_process() && unit::probe_active(BRICK_UNIT).ok;
    // Do not create the file for a stopped brick: the operator may be deleting it.
    let mut file = LedgerFile::open(&watch.directory.join(DATA), serving || is_start_pending())?;
    let ledger = file.load(brick::generation(&watch.directory))?;
    let own = Brick {
        place,
        arbiter: watch.arbiters.contains(&place),
        serving,
        blames: pending_heals::blamed(watch),
        ledger,
    };
    Ok((file, SetView { own, peers }))
}
