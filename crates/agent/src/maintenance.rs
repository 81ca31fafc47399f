//! Synchronises the list of hosts in maintenance between the agent's in-memory board and the disk.
//!
//! The operator's changes are written to disk. Changes that this host has missed reach the board when agents poll each
//! other for the history.

use std::sync::Arc;
use std::time::Duration;

use host_system::maintenance::{current_list, save_learned};

use crate::board::Board;
use crate::{Error, worker};

/// Much shorter than the time that a drain waits for the gateways to react.
const INTERVAL: Duration = Duration::from_millis(400);

pub fn start(board: &Arc<Board>) -> Result<(), Error> {
    let board = Arc::clone(board);
    worker::start("maintenance", move || {
        let mut has_warned = false;
        loop {
            let stored = current_list();
            let stored_ms = stored.changed_ms;
            board.adopt_maintenance(stored);
            let newest = board.maintenance();
            if newest.changed_ms == stored_ms {
                has_warned = false;
            } else if let Err(error) = save_learned(&newest)
                && !std::mem::replace(&mut has_warned, true)
            {
                tracing::warn!(%error, "cannot save the list of hosts in maintenance; retrying");
            }
            std::thread::sleep(INTERVAL);
        }
    })
}
