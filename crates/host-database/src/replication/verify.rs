//! Compares a replica's tables with the primary's while replication continues. Nothing is written to either server.
//!
//! Each chunk is first compared without locks. A mismatch may come from concurrent writes, so it is confirmed at equal
//! positions: the chunk is share-locked on the primary until the replica has caught up and computed its checksum.

use std::net::SocketAddr;
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use components::agent_config::ReservedAccess;
use host_system::Error;
use wire::database::replication::TableComparison;

use super::{divergence, source_login};
use crate::mariadb::checksum::{self, ATTEMPTS, CHUNK_ROWS, Checksum, Chunk, MAX_LOCKED_ROWS, TIMEOUT, Table};
use crate::mariadb::{Session, SessionError, damage, literal};

const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(20);
const LOCKED_CATCH_UP_TIMEOUT: Duration = Duration::from_millis(300);

/// The result of comparing a table or a chunk, in order of severity.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Identical,
    Skipped,
    Different,
}

/// Compares all application tables and records those that differ. Returns `None` if the server is not a running replica.
pub fn verify(data: &Path) -> Option<TableComparison> {
    let mut replica = Session::open(TIMEOUT).ok()?;
    let source = current_source(&mut replica)?;
    let mut result = TableComparison::default();
    let finished =
        Comparison::connect(replica, &source).map_err(Error::from).and_then(|mut c| c.run(data, &mut result));
    result.error = finished.err().map(|error| error.note());
    Some(result)
}

fn current_source(replica: &mut Session) -> Option<ReservedAccess> {
    source_login(replica.named_rows("SHOW SLAVE STATUS").ok()?.first()?)
}

struct Comparison {
    replica: Session,
    primary: Session,
    source: SocketAddr,
    /// The columns that differ in the last confirmed mismatch.
    columns: Vec<String>,
}

impl Comparison {
    fn connect(mut replica: Session, source: &ReservedAccess) -> Result<Self, SessionError> {
        let mut primary = Session::open_reserved(source, TIMEOUT)?;
        checksum::prepare(&mut primary)?;
        checksum::prepare(&mut replica)?;
        // Fails without the SELECT privilege. The table list would merely be empty.
        primary.first::<u8>("SELECT 1 FROM quorate.canary")?;
        Ok(Self { replica, primary, source: source.address, columns: vec![] })
    }

    fn run(&mut self, data: &Path, result: &mut TableComparison) -> Result<(), Error> {
        let tables: Vec<(String, String, bool)> =
            self.primary.rows(&checksum::list_tables("ENGINE = 'InnoDB'", "'InnoDB', 'Aria', 'MyISAM'"))?;
        let mut recorded = divergence::differing_tables(data);
        for (schema, table, has_row_locks) in tables {
            let name = format!("{schema}.{table}");
            let outcome = self.compare_table(&schema, &table, has_row_locks);
            match outcome.and_then(|outcome| self.check_for_damage(&schema, &table, result).map(|()| outcome)) {
                Ok(Outcome::Identical) => result.identical += 1,
                Ok(Outcome::Different) => {
                    let columns = std::mem::take(&mut self.columns);
                    result.columns.extend((!columns.is_empty()).then(|| (name.clone(), columns)));
                    recorded.insert(name.clone());
                    result.different.push(name);
                    divergence::record_tables(data, &recorded)?;
                }
                Ok(Outcome::Skipped) => result.skipped.push(name),
                Err(error @ (SessionError::Refused(_) | SessionError::NoSuchTable(_))) => {
                    tracing::warn!(table = name, %error, "cannot compare the table");
                    result.skipped.push(name);
                }
                Err(error) => return Err(error.into()),
            }
        }
        recorded.retain(|name| result.different.contains(name) || result.skipped.contains(name));
        divergence::record_tables(data, &recorded)
    }

    /// Checks defaults, sequences and generated columns. The primary runs no comparison itself, so its generated
    /// columns are checked too.
    fn check_for_damage(
        &mut self,
        schema: &str,
        table: &str,
        result: &mut TableComparison,
    ) -> Result<(), SessionError> {
        damage::compare_defaults([&mut self.replica, &mut self.primary], schema, table, result)?;
        damage::check_sequences(&mut self.replica, schema, table, result)?;
        damage::check_generated(&mut self.replica, schema, table, result)?;
        damage::check_generated(&mut self.primary, schema, table, result)
    }

    fn compare_table(&mut self, schema: &str, name: &str, has_row_locks: bool) -> Result<Outcome, SessionError> {
        let table = Table::describe(&mut self.primary, schema, name)?;
        let (mut after, mut outcome) = (None, Outcome::Identical);
        loop {
            let started = Instant::now();
            let through = table.chunk_end(&mut self.primary, after.as_ref(), CHUNK_ROWS)?;
            outcome = outcome.max(self.compare_chunk(&table, (after.as_ref(), through.as_ref()), has_row_locks)?);
            if through.is_none() || outcome == Outcome::Different {
                return Ok(outcome);
            }
            after = through;
            // Throttle, so that the comparison loads the servers at most half of the time.
            sleep(started.elapsed());
        }
    }

    fn compare_chunk(&mut self, table: &Table, chunk: Chunk<'_>, has_row_locks: bool) -> Result<Outcome, SessionError> {
        let query = &table.checksum_query(chunk.0, chunk.1);
        for attempt in 0..ATTEMPTS {
            let expected: Checksum = self.primary.first(query)?;
            if !self.catch_up(CATCH_UP_TIMEOUT)? {
                return Err(SessionError::Unresponsive("the replica did not catch up with the primary".to_owned()));
            }
            if checksum::read(&mut self.replica, query)? == expected {
                return Ok(Outcome::Identical);
            }
            if attempt > 0 && has_row_locks && expected.is_some_and(|(rows, _)| rows <= MAX_LOCKED_ROWS) {
                self.primary.execute("BEGIN")?;
                let outcome = self.compare_locked(query);
                if outcome == Ok(Outcome::Different) {
                    self.columns = table.different_columns(chunk, [&mut self.primary, &mut self.replica]);
                }
                self.primary.execute("ROLLBACK AND NO CHAIN NO RELEASE")?;
                match outcome {
                    // A client holds a lock, or the replica lags.
                    Ok(Outcome::Skipped) | Err(SessionError::Refused(_)) => sleep(LOCKED_CATCH_UP_TIMEOUT),
                    result => return result,
                }
            }
        }
        Ok(Outcome::Skipped)
    }

    fn compare_locked(&mut self, query: &str) -> Result<Outcome, SessionError> {
        let query = checksum::with_time_limit(query);
        let expected: Checksum = self.primary.first(&format!("{query} LOCK IN SHARE MODE"))?;
        if !self.catch_up(LOCKED_CATCH_UP_TIMEOUT)? {
            return Ok(Outcome::Skipped);
        }
        if checksum::read(&mut self.replica, &query)? == expected {
            return Ok(Outcome::Identical);
        }
        // The locks prove nothing if another server has become the primary in the meantime.
        let same_source = current_source(&mut self.replica).is_some_and(|source| source.address == self.source);
        Ok(if same_source && self.primary.is_writable()? { Outcome::Different } else { Outcome::Skipped })
    }

    /// Returns whether the replica reached the primary's current position in time.
    fn catch_up(&mut self, timeout: Duration) -> Result<bool, SessionError> {
        let position: String = self.primary.first("SELECT @@GLOBAL.gtid_binlog_pos")?.unwrap_or_default();
        let wait = format!("SELECT MASTER_GTID_WAIT({}, {})", literal(&position), timeout.as_secs_f32());
        Ok(self.replica.first::<i8>(&wait)? == Some(0))
    }
}
