//! The threads of a synchronization, each with one session on either server.

use std::panic::resume_unwind;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread::{scope, sleep};
use std::time::Duration;

use host_database::mariadb::{Session, Trouble};
use host_system::Error;
use wire::Note;
use wire::database::import::TableId;

use super::throttle::Throttle;
use crate::control::Control;
use crate::target::Target;

/// `unique_checks` stays on: without it, InnoDB may accept a duplicate.
const SETTINGS: [&str; 2] = [
    "SET SESSION foreign_key_checks = 0, unique_checks = 1, check_constraint_checks = 1, sql_notes = 0",
    // Gap locks would make neighbouring chunks wait for each other.
    "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
];
/// A lock wait timeout, and a deadlock or Galera conflict. Both roll the statement back.
const TRANSIENT: [&str; 2] = ["1205 ", "1213 "];
const DUPLICATE: &str = "1062 ";
const ATTEMPTS: u32 = 10;
const PAUSE: Duration = Duration::from_millis(100);

pub(super) struct Shared<'a> {
    control: &'a Control,
    throttle: Throttle,
    /// The first one, which stops the other threads.
    failure: Mutex<Option<Error>>,
}

impl<'a> Shared<'a> {
    pub fn new(control: &'a Control, target: &Target) -> Self {
        Self { control, throttle: Throttle::for_host(&target.host), failure: Mutex::default() }
    }

    pub fn checkpoint(&self) -> Result<(), Error> {
        self.control.checkpoint()?;
        lock(&self.failure).as_ref().map_or(Ok(()), |error| Err(Error::Noted(error.note())))
    }

    pub fn advance(&self, tables: u64, bytes: u64) {
        self.control.advance(tables, bytes);
    }

    /// Runs one transaction on a staged table.
    pub fn write<T>(
        &self,
        target: &mut Session,
        table: &TableId,
        transaction: impl Fn(&mut Session) -> Result<T, Trouble>,
    ) -> Result<T, Error> {
        self.throttle.wait(|| self.control.is_cancelled());
        let mut attempt = 1;
        loop {
            self.checkpoint()?;
            match transaction(target) {
                Err(Trouble::Refused(why)) if attempt < ATTEMPTS && TRANSIENT.iter().any(|it| why.starts_with(it)) => {
                    sleep(PAUSE * attempt);
                    attempt += 1;
                }
                result => return result.map_err(|trouble| target_error(table, trouble)),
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
    pub fn new(source: &'a mut Session, target: &Target, shared: &'a Shared<'a>) -> Result<Self, Error> {
        let mut target = target.open()?;
        for setting in SETTINGS {
            target.change(setting)?;
        }
        let version: Option<String> = source.first("SELECT VERSION()").map_err(crate::source::error)?;
        Ok(Self { source, is_mysql: version.is_some_and(|version| !version.contains("MariaDB")), target, shared })
    }
}

/// Starts the items in order, and returns their results in any order.
pub(super) fn in_parallel<'a, T, R: Send>(
    workers: &mut [Worker<'a>],
    items: impl Iterator<Item = T> + Send,
    work: impl Fn(&mut Worker<'a>, T) -> Result<R, Error> + Sync,
) -> Result<Vec<R>, Error> {
    let items = Mutex::new(items);
    let next = || lock(&items).next();
    let drain = |worker: &mut Worker<'a>| {
        let mut results = Vec::new();
        while let Some(item) = next() {
            match worker.shared.checkpoint().and_then(|()| work(worker, item)) {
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

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Names the table if the server rejected a statement.
pub(super) fn target_error(table: &TableId, trouble: Trouble) -> Error {
    match trouble {
        Trouble::Refused(why) => {
            let is_duplicate = why.starts_with(DUPLICATE);
            let note = if is_duplicate { Note::new("import-rows-duplicate") } else { Note::new("import-rows-refused") };
            Error::Noted(note.with("table", table).with("error", why))
        }
        trouble => trouble.into(),
    }
}
