//! The agent's heartbeat write, once a second while this host is the writable primary. It detects a server that answers
//! queries but cannot commit, as with a hung disk.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use host_database::replication::{HeartbeatOutcome, ReplicationHost, ensure_accounts, write_heartbeat};
use host_system::{clock, disk};

use crate::board::Board;
use crate::{Error, worker};

const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);
/// The minimum pause between heartbeats. A new primary sends its first one within this time.
const MIN_PAUSE: Duration = Duration::from_millis(100);
/// A slower write counts as failed.
const WRITE_TIME_LIMIT: Duration = Duration::from_millis(1500);
/// A heartbeat that takes this long is not waiting for a lock, because a lock wait times out after a second.
const LOCK_WAIT_LIMIT: Duration = Duration::from_secs(3);
/// How often the agents' tables and accounts are reconciled, because hosts can be added.
const PROVISION_INTERVAL: Duration = Duration::from_secs(60);

/// The state of the heartbeat writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Canary {
    /// When the last heartbeat committed, or else when heartbeats were enabled; `None` while they are disabled.
    last_commit: Option<Duration>,
    write_started: Option<Duration>,
    last_outcome: Option<HeartbeatOutcome>,
}

impl Canary {
    pub fn set_active(&mut self, active: bool, now: Duration) {
        if self.last_commit.is_some() != active {
            *self = Self {
                last_commit: active.then_some(now),
                write_started: self.write_started.and(Some(now)),
                last_outcome: None,
            };
        }
    }

    pub fn last_commit(&self) -> Option<Duration> {
        self.last_commit
    }

    /// Whether the server completes writes; `None` while that is unknown.
    pub fn can_commit(&self, now: Duration) -> Option<bool> {
        self.last_commit?;
        match self.last_outcome {
            _ if self.write_duration(now) > WRITE_TIME_LIMIT => Some(false),
            Some(HeartbeatOutcome::Committed) => Some(true),
            Some(HeartbeatOutcome::Locked | HeartbeatOutcome::Failed) => Some(false),
            Some(HeartbeatOutcome::Rejected(_)) | None => None,
        }
    }

    pub fn waits_for_lock(&self, now: Duration) -> bool {
        self.last_outcome == Some(HeartbeatOutcome::Locked) && self.write_duration(now) < LOCK_WAIT_LIMIT
    }

    /// The server's error, if it rejects heartbeats.
    pub fn rejection(&self) -> Option<&str> {
        if let Some(HeartbeatOutcome::Rejected(error)) = &self.last_outcome { Some(error) } else { None }
    }

    fn write_duration(&self, now: Duration) -> Duration {
        now.saturating_sub(self.write_started.unwrap_or(now))
    }
}

/// Starts the thread that writes heartbeats while the canary is active.
pub fn start(site: ReplicationHost, canary: Arc<Mutex<Canary>>, board: Arc<Board>) -> Result<(), Error> {
    worker::start("canary", move || {
        let (mut session, mut provisioned) = (None, None::<Instant>);
        loop {
            std::thread::sleep(MIN_PAUSE);
            let started = Instant::now();
            if lock(&canary).last_commit.is_none() {
                (session, provisioned) = (None, None);
                continue;
            }
            if provisioned.is_none_or(|at| at.elapsed() > PROVISION_INTERVAL) {
                provisioned = Some(started);
                if let Err(error) = ensure_accounts(&site) {
                    tracing::warn!(trouble = %error, "cannot create the agent's database tables and accounts");
                }
                // This host may have stopped being the primary meanwhile.
                continue;
            }
            lock(&canary).write_started = Some(clock::now());
            let outcome = write_heartbeat(&site, &mut session);
            // The heartbeat needs no new page, so it still commits on a full disk when client writes fail.
            let outcome = if disk::usage_of_mount(&site.data_dir).is_some_and(|disk| disk.is_full()) {
                HeartbeatOutcome::Failed
            } else {
                outcome
            };
            let mut state = lock(&canary);
            if outcome == HeartbeatOutcome::Committed {
                board.writes.heartbeat_committed();
                state.last_commit = state.last_commit.and(Some(clock::now()));
            }
            (state.write_started, state.last_outcome) = (None, state.last_commit.and(Some(outcome)));
            drop(state);
            std::thread::sleep(HEARTBEAT_INTERVAL.saturating_sub(started.elapsed() + MIN_PAUSE));
        }
    })
}

pub fn lock(canary: &Mutex<Canary>) -> MutexGuard<'_, Canary> {
    canary.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hung_heartbeat_write_is_reported_as_failed() {
        let mut canary = Canary::default();
        let at = Duration::from_millis;
        assert_eq!(canary.can_commit(at(0)), None);
        canary.set_active(true, at(0));
        assert_eq!(canary.can_commit(at(0)), None);
        canary.write_started = Some(at(1000));
        assert_eq!((canary.can_commit(at(2500)), canary.can_commit(at(2501))), (None, Some(false)));
        canary.last_outcome = Some(HeartbeatOutcome::Committed);
        assert_eq!((canary.can_commit(at(2500)), canary.can_commit(at(2501))), (Some(true), Some(false)));
        canary.write_started = None;
        assert_eq!(canary.can_commit(at(9999)), Some(true));
        // Results from an earlier term as primary are discarded.
        canary.set_active(false, at(9999));
        canary.set_active(true, at(9999));
        assert_eq!(canary.can_commit(at(9999)), None);
    }

    #[test]
    fn a_heartbeat_beyond_the_lock_wait_limit_is_not_treated_as_a_lock_wait() {
        let canary = Canary {
            last_commit: Some(Duration::ZERO),
            write_started: Some(Duration::ZERO),
            last_outcome: Some(HeartbeatOutcome::Locked),
        };
        assert_eq!([1, 4].map(|seconds| canary.waits_for_lock(Duration::from_secs(seconds))), [true, false]);
    }
}
