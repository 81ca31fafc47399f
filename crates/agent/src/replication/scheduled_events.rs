//! Reconciles MariaDB's scheduled events. A writable primary restores the states that they had on the previous primary,
//! and all other hosts disable them.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use host_database::mariadb::{Session, SessionError};
use host_database::replication::{EventSyncState, sync_events_on_primary};

use crate::{Error, worker};

/// A change within this time before the primary fails may be unknown to its successor.
const INTERVAL: Duration = Duration::from_secs(1);
/// After this timeout, the session is dropped.
const SQL_TIMEOUT: Duration = Duration::from_secs(5);

/// The epoch in which this host is the writable primary or the Galera writer.
pub type WriterEpoch = Arc<Mutex<Option<u64>>>;

/// Starts the reconciliation thread. While `writer_epoch` is `None`, the thread runs `on_standby` instead.
pub fn start(writer_epoch: WriterEpoch, on_standby: fn(&mut Session) -> Result<(), SessionError>) -> Result<(), Error> {
    worker::start("events", move || {
        let (mut session, mut sync_state): (Option<Session>, _) = (None, EventSyncState::default());
        loop {
            let started = Instant::now();
            let epoch = *writer_epoch.lock().unwrap_or_else(PoisonError::into_inner);
            let result = Session::reuse_or_open(&mut session, SQL_TIMEOUT).and_then(|session| match epoch {
                Some(epoch) => sync_events_on_primary(session, epoch, &mut sync_state),
                None => on_standby(session),
            });
            if let Err(error) = result {
                session = None;
                if epoch.is_some() {
                    tracing::warn!(trouble = %error, "cannot reconcile scheduled events");
                }
            }
            std::thread::sleep(INTERVAL.saturating_sub(started.elapsed()).max(INTERVAL / 5));
        }
    })
}
