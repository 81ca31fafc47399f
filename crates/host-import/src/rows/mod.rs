//! Makes the staged tables equal to a snapshot of the source, chunk by chunk.
//!
//! The same key range may select different rows on the two servers, because a key's collation may have been converted. The
//! chunks still partition the table on each server, and their checksums add up. A table is therefore judged by its total, and
//! the chunks only locate a difference: replacing all chunks that differ repairs the table under any pair of collations.

mod chunks;
mod definition;
mod table;
mod throttle;
mod transfer;
mod workers;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::iter::repeat_n;
use std::time::Duration;

use host_database::mariadb::Session;
use host_system::Error;
use wire::database::import::{Stage, TableId};

use self::table::TableSync;
use self::workers::{Shared, Worker, in_parallel};
use crate::control::Control;
use crate::source;
use crate::target::Target;

/// Text arrives as it is stored, and a key may be an invalid date.
const SOURCE_SETTINGS: &str = "SET character_set_results = binary, SESSION sql_mode = 'ALLOW_INVALID_DATES'";
const SOURCE_DEFAULTS: &str = "SET character_set_results = utf8mb4, SESSION sql_mode = ''";

/// A source table and its staged copy.
pub(crate) struct Pair {
    pub id: TableId,
    pub staging_schema: String,
    pub data_bytes: u64,
    /// False if the source table changes underneath the snapshot. A mismatch after copying is then no error.
    pub is_stable: bool,
}

#[derive(Default)]
pub(crate) struct Report {
    pub rows: u64,
    /// The tables that had to be written.
    pub changed: Vec<TableId>,
    /// The time of one comparison, summed over the table's chunks.
    pub compare_time: BTreeMap<TableId, Duration>,
}

/// Uses one thread for each source session. All of them must see the same data.
pub(crate) fn synchronize(
    sources: &mut [Session],
    target: &Target,
    tables: &[Pair],
    control: &Control,
) -> Result<Report, Error> {
    control.begin(Stage::Rows, tables.len() as u64, tables.iter().map(|pair| pair.data_bytes).sum());
    if tables.is_empty() {
        return Ok(Report::default());
    }
    configure(sources, SOURCE_SETTINGS)?;
    let shared = Shared::new(control, target);
    let workers: Result<Vec<_>, _> = sources.iter_mut().map(|source| Worker::new(source, target, &shared)).collect();
    let report = workers.and_then(|mut workers| run(&mut workers, tables));
    let restored = configure(sources, SOURCE_DEFAULTS);
    report.and_then(|report| restored.map(|()| report))
}

fn configure(sources: &mut [Session], settings: &str) -> Result<(), Error> {
    sources.iter_mut().try_for_each(|session| session.change(settings).map(drop).map_err(source::error))
}

fn run(workers: &mut [Worker<'_>], pairs: &[Pair]) -> Result<Report, Error> {
    let mut tables = in_parallel(workers, pairs.iter(), TableSync::prepare)?;
    tables.sort_by_key(|table| Reverse(table.pair.data_bytes));

    // Threads take separate tables as long as there are any, and then share the unfinished ones.
    let helpers = workers.len().saturating_sub(1);
    let turns = tables.iter().chain(tables.iter().flat_map(|table| repeat_n(table, helpers)));
    let outdated = in_parallel(workers, turns, |worker, table| Ok((table, table.scan(worker)?)))?;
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
