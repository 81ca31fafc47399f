//! The synchronization of one table, which several threads can share.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use super::chunks::{self, Chunk, Cursor, Range, RowChecksum};
use super::definition::{Definition, Kind};
use super::error::{CopyError, TableError};
use super::transfer::transfer;
use super::workers::Worker;
use super::{Report, TablePair, lock};
use crate::mariadb::SessionError;
use crate::mariadb::checksum::Table;
use crate::mariadb::columns::{Column, Origin};
use crate::mariadb::zone_dependent::in_server_zone;

pub(super) struct TableSync<'p> {
    pub pair: &'p TablePair,
    definition: Definition,
    /// Whether the target table was empty, in which case it is filled during the scan.
    was_empty: bool,
    cursor: Mutex<Cursor>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The scanned chunks, with their checksums from before any change.
    chunks: Vec<Chunk>,
    compare_time: Duration,
    reported_bytes: u64,
    is_changed: bool,
    /// Whether a chunk still differed after it was copied.
    has_mismatch: bool,
    is_recomputed: bool,
    /// The first warning of the inserts. It may be harmless, or explain a mismatch.
    warning: Option<String>,
}

impl State {
    fn source_sum(&self) -> RowChecksum {
        chunks::total(self.chunks.iter().map(|chunk| chunk.source))
    }
}

impl<'p> TableSync<'p> {
    pub fn prepare(worker: &mut Worker<'_>, pair: &'p TablePair) -> Result<Self, CopyError> {
        let tables = Definition::read(worker, pair)?;
        let row = worker.target.first::<u8>(&format!("SELECT 1 FROM {} LIMIT 1", tables.target.all_rows()));
        let was_empty = row.map_err(|error| CopyError::target(&pair.id, error))?.is_none();
        Ok(Self { pair, definition: tables, was_empty, cursor: Mutex::default(), state: Mutex::default() })
    }

    /// Compares chunks until none is left. The thread that completes the scan finishes the table, or else returns the chunks
    /// to replace.
    pub fn scan(&self, worker: &mut Worker<'_>) -> Result<Vec<Chunk>, CopyError> {
        loop {
            let mut cursor = lock(&self.cursor);
            let started = Instant::now();
            let Some(range) = cursor.next(worker, &self.pair.id, &self.definition)? else { return Ok(Vec::new()) };
            drop(cursor);
            let source = range.checksum(worker.source, &self.definition.source).map_err(CopyError::source)?;
            let target = if self.was_empty { (0, 0) } else { self.target_sum(worker, &range)? };
            lock(&self.state).compare_time += started.elapsed();
            let chunk = Chunk { range, source, target };
            if source == target {
                self.advance(worker, source.0);
            } else if self.was_empty {
                self.copy(worker, &chunk)?;
            }
            let scanned = {
                let mut state = lock(&self.state);
                state.chunks.push(chunk);
                state.chunks.len()
            };
            if lock(&self.cursor).total() == Some(scanned) {
                let outdated = if self.was_empty { Vec::new() } else { chunks::outdated(&lock(&self.state).chunks) };
                if outdated.is_empty() {
                    self.finish(worker)?;
                }
                return Ok(outdated);
            }
        }
    }

    /// Deletes the target's rows in these chunks, in small transactions.
    pub fn delete(&self, worker: &mut Worker<'_>, outdated: &[Chunk]) -> Result<(), CopyError> {
        let (table, limit) = (&self.definition.target, self.definition.chunk_rows());
        let mut change = |statement: &str| {
            // The server finds a row's index entries by computing its virtual columns.
            let statement =
                if self.definition.zoned.is_some() { in_server_zone(statement) } else { statement.to_owned() };
            worker.shared.write(&mut worker.target, &self.pair.id, |target| target.execute(&statement))
        };
        let rows = |chunks: &[Chunk]| chunks::total(chunks.iter().map(|chunk| chunk.target)).0;
        let is_everything = rows(outdated) == rows(&lock(&self.state).chunks);
        match self.definition.kind {
            Kind::Sequence => return Ok(()),
            // Without a key, a replica would scan the table for each deleted row.
            Kind::Table if is_everything && (table.key.is_empty() || rows(outdated) > 2 * limit) => {
                return change(&format!("TRUNCATE TABLE {}", table.name)).map(drop);
            }
            Kind::Table | Kind::Versioned => {}
        }
        for chunk in outdated.iter().filter(|chunk| chunk.target.0 > 0) {
            let statement = format!("DELETE FROM {} WHERE {} LIMIT {limit}", table.name, chunk.range.condition(table));
            let mut deleted = limit;
            while deleted == limit {
                deleted = change(&statement)?;
                if self.definition.kind == Kind::Versioned {
                    change(&format!("DELETE HISTORY FROM {}", table.name))?;
                }
            }
        }
        Ok(())
    }

    /// Copies a chunk that the target lacks, and compares it.
    pub fn copy(&self, worker: &mut Worker<'_>, chunk: &Chunk) -> Result<(), CopyError> {
        let warning = transfer(worker, &self.pair.id, &self.definition, &chunk.range)?;
        let started = Instant::now();
        let is_equal = self.target_sum(worker, &chunk.range)? == chunk.source;
        self.advance(worker, chunk.source.0);
        let mut state = lock(&self.state);
        state.is_changed = true;
        state.has_mismatch |= !is_equal;
        state.warning = state.warning.take().or(warning);
        if self.was_empty {
            state.compare_time += started.elapsed();
        }
        Ok(())
    }

    /// Fails unless the two tables are equal now.
    pub fn finish(&self, worker: &mut Worker<'_>) -> Result<(), CopyError> {
        // No other thread uses the table any longer.
        let mut state = lock(&self.state);
        let (expected, whole) = (state.source_sum(), Range::default());
        if state.has_mismatch
            && (self.pair.is_stable || state.warning.is_some())
            && self.target_sum(worker, &whole)? != expected
            && (self.pair.is_stable
                || whole.checksum(worker.source, &self.definition.source).map_err(CopyError::source)? == expected)
        {
            let columns = self.different_columns(worker, &self.definition.source.columns)?;
            return Err(self.table_error(TableError::ValuesDiffer { columns, warning: state.warning.clone() }));
        }
        state.is_recomputed = !self.different_columns(worker, &self.definition.tolerated)?.is_empty();
        if let Some(zoned) = &self.definition.zoned {
            let indexes = zoned.inconsistent_indexes(&mut worker.target).map_err(|it| self.target_error(it))?;
            if !indexes.is_empty() {
                return Err(self.table_error(TableError::IndexesDiffer(indexes)));
            }
        }
        if self.pair.is_stable && state.chunks.len() > 1 && !self.definition.has_integer_key() {
            let started = Instant::now();
            self.check_coverage(worker, expected.0)?;
            state.compare_time += started.elapsed();
        }
        worker.shared.advance(1, self.pair.data_bytes - state.reported_bytes);
        state.reported_bytes = self.pair.data_bytes;
        Ok(())
    }

    pub fn add_to(&self, report: &mut Report) {
        let state = lock(&self.state);
        report.rows += state.source_sum().0;
        report.changed.extend(state.is_changed.then(|| self.pair.id.clone()));
        report.recomputed.extend(state.is_recomputed.then(|| self.pair.id.clone()));
        report.compare_time.insert(self.pair.id.clone(), state.compare_time);
    }

    /// Checks that the chunks cover all rows. A row can be missed if the index sorts its key differently than a
    /// comparison does.
    fn check_coverage(&self, worker: &mut Worker<'_>, rows: u64) -> Result<(), CopyError> {
        let count = |table: &Table| format!("SELECT COUNT(*) FROM {}", table.name);
        let source = worker.source.first::<u64>(&count(&self.definition.source)).map_err(CopyError::source)?;
        let target = worker.target.first::<u64>(&count(&self.definition.target)).map_err(|it| self.target_error(it))?;
        if source == Some(rows) && target == Some(rows) {
            return Ok(());
        }
        Err(self.table_error(TableError::RowCountMismatch {
            rows,
            source: source.unwrap_or(0),
            target: target.unwrap_or(0),
        }))
    }

    /// Compares each of these columns separately.
    fn different_columns(&self, worker: &mut Worker<'_>, columns: &[Column]) -> Result<Vec<String>, CopyError> {
        let (mut different, whole) = (Vec::new(), Range::default());
        // The history is visible only if the period is among the columns.
        let period = self.definition.source.columns.iter().filter(|column| column.origin == Origin::RowEnd);
        for column in columns {
            worker.shared.check_cancelled()?;
            let only =
                |table: &Table| Table { columns: period.clone().chain([column]).cloned().collect(), ..table.clone() };
            let source = whole.checksum(worker.source, &only(&self.definition.source)).map_err(CopyError::source)?;
            if whole.checksum(&mut worker.target, &only(&self.definition.target)).map_err(|it| self.target_error(it))?
                != source
            {
                different.push(column.name.clone());
            }
        }
        Ok(different)
    }

    fn target_sum(&self, worker: &mut Worker<'_>, range: &Range) -> Result<RowChecksum, CopyError> {
        range.checksum(&mut worker.target, &self.definition.target).map_err(|error| self.target_error(error))
    }

    fn advance(&self, worker: &Worker<'_>, rows: u64) {
        let mut state = lock(&self.state);
        let bytes = rows.saturating_mul(self.definition.row_bytes).min(self.pair.data_bytes - state.reported_bytes);
        state.reported_bytes += bytes;
        worker.shared.advance(0, bytes);
    }

    fn table_error(&self, fault: TableError) -> CopyError {
        CopyError::Table(self.pair.id.clone(), fault)
    }

    fn target_error(&self, cause: SessionError) -> CopyError {
        CopyError::target(&self.pair.id, cause)
    }
}
