//! The threads of a synchronization, each with one session on each server.

use std::panic::resume_unwind;
use std::sync::Mutex;
use std::thread::{scope, sleep};
use std::time::Duration;

use host_system::Error;
use wire::database::import::TableId;

use super::error::CopyError;
use super::target::Target;
use super::throttle::Throttle;
use super::{Monitor, Policy, lock};
use crate::mariadb::{Session, SessionError};

/// `unique_checks` stays on: without it, InnoDB may accept a duplicate.
const SETTINGS: [&str; 2] = [
    "SET SESSION foreign_key_checks = 0, unique_checks = 1, sql_notes = 0, time_zone = '+00:00'",
    // Gap locks would make neighbouring chunks wait for each other.
    "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
];
const MAX_ATTEMPTS: u32 = 10;
const BACKOFF_STEP: Duration = Duration::from_millis(100);

pub(super) struct Shared<'a> {
    monitor: &'a dyn Monitor,
    pub policy: Policy,
    throttle: Throttle,
    /// The first error, which stops the other threads.
    failure: Mutex<Option<CopyError>>,
}

impl<'a> Shared<'a> {
    pub fn new(monitor: &'a dyn Monitor, target: &Target, policy: Policy) -> Self {
        Self { monitor, policy, throttle: Throttle::for_host(&target.host), failure: Mutex::default() }
    }

    pub fn check_cancelled(&self) -> Result<(), CopyError> {
        self.monitor.checkpoint()?;
        if lock(&self.failure).is_some() {
            Err(Error::Other("another thread has failed".to_owned()).into())
        } else {
            Ok(())
        }
    }

    pub fn advance(&self, tables: u64, bytes: u64) {
        self.monitor.advance(tables, bytes);
    }

    /// Runs one transaction on a staged table.
    pub fn write<T>(
        &self,
        target: &mut Session,
        table: &TableId,
        transaction: impl Fn(&mut Session) -> Result<T, SessionError>,
    ) -> Result<T, CopyError> {
        self.throttle.wait(|| self.monitor.checkpoint().is_err());
        let mut attempt = 1;
        loop {
            self.check_cancelled()?;
            match transaction(target) {
                Err(error) if attempt < MAX_ATTEMPTS && error.is_lock_conflict() => {
                    sleep(BACKOFF_STEP * attempt);
                    attempt += 1;
                }
                result => return result.map_err(|error| CopyError::target(table, error)),
            }
        }
    }
}

pub(super) struct Worker<'a> {
    pub source: &'a mut Session,
    /// Whether the source is MySQL rather than MariaDB.
    pub is_mysql: bool,
    pub target: Session,
    pub shared: &'a Shared<'a>,
}

impl<'a> Worker<'a> {
    pub fn new(source: &'a mut Session, target: &Target, shared: &'a Shared<'a>) -> Result<Self, CopyError> {
        let mut target = target.bulk_writer()?;
        let checks = format!("SET SESSION check_constraint_checks = {}", shared.policy == Policy::Strict);
        for setting in SETTINGS.into_iter().chain([checks.as_str()]) {
            target.execute(setting).map_err(Error::from)?;
        }
        let version: Option<String> = source.first("SELECT VERSION()").map_err(CopyError::source)?;
        Ok(Self { source, is_mysql: version.is_some_and(|version| !version.contains("MariaDB")), target, shared })
    }
}

/// Runs `work` on each item, with one thread per worker. Items start in order, but the results are unordered.
pub(super) fn in_parallel<'a, T, R: Send>(
    workers: &mut [Worker<'a>],
    items: impl Iterator<Item = T> + Send,
    work: impl Fn(&mut Worker<'a>, T) -> Result<R, CopyError> + Sync,
) -> Result<Vec<R>, CopyError> {
    let items = Mutex::new(items);
    let next = || lock(&items).next();
    let drain = |worker: &mut Worker<'a>| {
        let mut results = Vec::new();
        while let Some(item) = next() {
            match worker.shared.check_cancelled().and_then(|()| work(worker, item)) {
                Ok(result) => results.push(result),
                Err(error) => {
                    lock(&worker.shared.failure).get_or_insert(error);
                    break;
                }
            }
        }
        results
    };
    let results = scope(|threads| {
        let drain = &drain;
        let handles: Vec<_> = workers.iter_mut().map(|worker| threads.spawn(move || drain(worker))).collect();
        handles.into_iter().flat_map(|handle| handle.join().unwrap_or_else(|panic| resume_unwind(panic))).collect()
    });
    workers.first().and_then(|worker| lock(&worker.shared.failure).take()).map_or(Ok(results), Err)
}
