//! Makes staged tables equal to a snapshot of a source, chunk by chunk. The source is the server that is imported, or a
//! restored backup.
//!
//! The same key range may select different rows on the two servers, because a key's collation may have been converted. The
//! chunks still partition the table on each server, and their checksums add up. A table is therefore compared by its total, and
//! the chunks only locate a difference: replacing all chunks that differ repairs the table under any pair of collations.

mod chunks;
mod definition;
mod error;
mod table;
pub mod target;
mod throttle;
mod transfer;
mod workers;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::iter::repeat_n;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use host_system::Error;
use wire::database::import::TableId;

pub use self::error::{CopyError, TableError};
use self::table::TableSync;
use self::target::Target;
use self::workers::{Shared, Worker, in_parallel};
use crate::mariadb::Session;

/// Text is read without conversion, and invalid dates are allowed because a key may contain them.
const SOURCE_SETTINGS: &str =
    "SET character_set_results = binary, SESSION sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00'";
const SOURCE_DEFAULTS: &str = "SET character_set_results = utf8mb4, SESSION sql_mode = ''";

/// Receives the progress of a copy, and can cancel it.
pub trait Monitor: Sync {
    /// Fails once the copy is cancelled.
    fn checkpoint(&self) -> Result<(), Error>;
    fn advance(&self, tables: u64, bytes: u64);
}

/// How to handle a row that the target would reject, or whose generated columns it computes differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    /// The copy fails, so that the operator can correct the source.
    Strict,
    /// The row is copied, because the source cannot be corrected. See [`Report::recomputed`].
    Tolerant,
}

/// A source table and its staged copy.
pub struct TablePair {
    pub id: TableId,
    pub staging_schema: String,
    pub data_bytes: u64,
    /// False if the source table can change despite the snapshot. A mismatch after copying is then not an error.
    pub is_stable: bool,
}

#[derive(Default)]
pub struct Report {
    pub rows: u64,
    /// The tables that had to be written.
    pub changed: Vec<TableId>,
    /// The tables whose stored generated columns have other values on the target.
    pub recomputed: Vec<TableId>,
    /// The time of one comparison, summed over the table's chunks.
    pub compare_time: BTreeMap<TableId, Duration>,
}

/// Copies the rows that differ, with one thread for each source session. All sessions must see the same data.
pub fn synchronize(
    sources: &mut [Session],
    target: &Target,
    tables: &[TablePair],
    policy: Policy,
    monitor: &dyn Monitor,
) -> Result<Report, CopyError> {
    if tables.is_empty() {
        return Ok(Report::default());
    }
    configure(sources, SOURCE_SETTINGS)?;
    let shared = Shared::new(monitor, target, policy);
    let workers: Result<Vec<_>, _> = sources.iter_mut().map(|source| Worker::new(source, target, &shared)).collect();
    let report = workers.and_then(|mut workers| run(&mut workers, tables));
    let restored = configure(sources, SOURCE_DEFAULTS);
    report.and_then(|report| restored.map(|()| report))
}

fn configure(sources: &mut [Session], settings: &str) -> Result<(), CopyError> {
    sources.iter_mut().try_for_each(|session| session.execute(settings).map(drop).map_err(CopyError::source))
}

fn run(workers: &mut [Worker<'_>], pairs: &[TablePair]) -> Result<Report, CopyError> {
    let mut tables = in_parallel(workers, pairs.iter(), TableSync::prepare)?;
    tables.sort_by_key(|table| Reverse(table.pair.data_bytes));

    // Threads take separate tables as long as there are any, and then share the unfinished ones.
    let extra_workers = workers.len().saturating_sub(1);
    let scan_queue = tables.iter().chain(tables.iter().flat_map(|table| repeat_n(table, extra_workers)));
    let outdated = in_parallel(workers, scan_queue, |worker, table| Ok((table, table.scan(worker)?)))?;
    let outdated: Vec<_> = outdated.into_iter().filter(|(_, chunks)| !chunks.is_empty()).collect();

    // All deletions come first, because a value of a unique key may have moved to another chunk.
    in_parallel(workers, outdated.iter(), |worker, (table, chunks)| table.delete(worker, chunks))?;
    let chunks = outdated.iter().flat_map(|(table, chunks)| chunks.iter().map(move |chunk| (*table, chunk)));
    in_parallel(workers, chunks, |worker, (table, chunk)| table.copy(worker, chunk))?;
    in_parallel(workers, outdated.iter(), |worker, (table, _)| table.finish(worker))?;

    let mut report = Report::default();
    for table in &tables {
        table.add_to(&mut report);
    }
    report.changed.sort();
    Ok(report)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
