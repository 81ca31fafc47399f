//! Reconciles scheduled events. A writable primary restores them as the previous primary had them, and all other hosts
//! turn them off.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use host_database::mariadb::{Session, SessionError};
use host_database::replication::{EventSyncState, lead};

use crate::{Error, worker};

/// A change within this time before the primary fails may be unknown to its successor.
const INTERVAL: Duration = Duration::from_secs(1);
/// After this timeout, the session is dropped.
const SQL_TIMEOUT: Duration = Duration::from_secs(5);

/// The epoch in which this host is the writable primary or the Galera writer.
pub type WriterEpoch = Arc<Mutex<Option<u64>>>;

/// `on_standby` runs instead of the reconciliation while this host has no such epoch.
pub fn start(writer_epoch: WriterEpoch, on_standby: fn(&mut Session) -> Result<(), SessionError>) -> Result<(), Error> {
    worker::start("events", move || {
        let (mut session, mut known): (Option<Session>, _) = (None, EventSyncState::default());
        loop {
            let since = Instant::now();
            let epoch = *writer_epoch.lock().unwrap_or_else(PoisonError::into_inner);
            let done = Session::reuse_or_open(&mut session, SQL_TIMEOUT).and_then(|session| match epoch {
                Some(epoch) => lead(session, epoch, &mut known),
                None => on_standby(session),
            });
            if let Err(trouble) = done {
                session = None;
                if epoch.is_some() {
                    tracing::warn!(%trouble, "cannot reconcile scheduled events");
                }
            }
            std::thread::sleep(INTERVAL.saturating_sub(since.elapsed()).max(INTERVAL / 5));
        }
    })
}
