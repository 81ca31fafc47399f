//! Loads the rows of a dump, which the CLI sends in batches, into the staging schemas.

mod duplicates;
mod insert;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use host_database::mariadb::zone_dependent::ZoneDependentTable;
use host_database::mariadb::{Session, SessionError, code, literal, quote};
use host_system::Error;
use import::Plan;
use wire::Note;
use wire::database::import::{Batch, DumpRequest, Stage, TableId};

use crate::lease::Lease;
use crate::record;
use crate::staging::Staging;
use crate::target::Target;

const HOLD_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Tables arrive in any order. Unique keys stay checked, because a converted collation may make two values equal. SQL
/// notes are off: they report only conversions that the source makes too, even in a strict mode, such as rounding a
/// number to the scale of its column.
const SETTINGS: &str = "SET SESSION foreign_key_checks = 0, unique_checks = 1, check_constraint_checks = 1, \
     sql_notes = 0, max_error_count = 65535";
/// MySQL rounds the fractional seconds that a column cannot hold, but MariaDB truncates them.
const MYSQL_SETTINGS: &str = "SET SESSION sql_mode = CONCAT(@@sql_mode, ',TIME_ROUND_FRACTIONAL')";

/// The dump load in progress, which spans many requests of the CLI.
static LOAD: Mutex<Option<Arc<Load>>> = Mutex::new(None);

pub(crate) fn handle_dump_request(
    target: &Target,
    request: DumpRequest,
    is_abandoned: &dyn Fn() -> bool,
) -> Result<(), Error> {
    let current = || lock(&LOAD).clone().ok_or_else(|| Error::Noted(Note::new("import-job-aborted")));
    match request {
        DumpRequest::Open { id } => {
            let load = Load::open(target, id)?;
            *lock(&LOAD) = (!is_abandoned()).then(|| Arc::new(load));
            Ok(())
        }
        DumpRequest::Hold => hold(is_abandoned),
        DumpRequest::Part { number, data } => {
            lock(&current()?.parts).entry(number).or_default().extend(data);
            Ok(())
        }
        DumpRequest::Insert { number, batch } => current()?.insert(number, *batch),
        DumpRequest::Close { rows } => {
            let closed = current()?.close(&rows, is_abandoned);
            end_load();
            closed
        }
    }
}

/// The lease is released once the requests in progress have finished.
fn end_load() {
    let load = lock(&LOAD).take();
    drop(load);
}

fn hold(is_abandoned: &dyn Fn() -> bool) -> Result<(), Error> {
    loop {
        let Some(control) = lock(&LOAD).as_ref().map(|load| load.lease.control()) else { return Ok(()) };
        if is_abandoned() {
            control.cancel();
        }
        control.check_cancelled().inspect_err(|_| end_load())?;
        std::thread::sleep(HOLD_POLL_INTERVAL);
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

struct Load {
    id: String,
    target: Target,
    staging: Staging,
    is_from_mariadb: bool,
    tables: Vec<TableId>,
    /// The number of rows of each table that `INSERT IGNORE` has skipped or `REPLACE` has replaced.
    duplicates: Mutex<BTreeMap<TableId, u64>>,
    timestamp_tables: BTreeMap<TableId, ZoneDependentTable>,
    /// The session pool. It grows to the number of batches that the CLI sends in parallel.
    idle_sessions: Mutex<Vec<Session>>,
    parts: Mutex<BTreeMap<u64, Vec<u8>>>,
    lease: Lease,
}

impl Load {
    fn open(target: &Target, id: String) -> Result<Self, Error> {
        let lease = Lease::for_load(target, &id)?;
        let mut session = target.bulk_writer()?;
        let plan = record::plan(&mut session, &id)?;
        let staging = Staging::new(&id, &plan);
        staging.reconcile(&mut session, &plan)?;
        require_single_statements(&mut target.bulk_writer()?, &staging, &plan)?;
        lease.control().check_cancelled()?;
        staging.rehearse(&mut session, &plan)?;
        let tables: Vec<_> = plan.tables().map(|(id, _)| id).collect();
        let mut zoned = BTreeMap::new();
        for id in &tables {
            let table = ZoneDependentTable::read(&mut session, &staging.name_of(&id.schema), &id.table)?;
            zoned.extend(table.map(|table| (id.clone(), table)));
        }
        lease.control().begin(Stage::Rows, tables.len() as u64, plan.check.bytes);
        Ok(Self {
            id,
            target: target.clone(),
            staging,
            is_from_mariadb: plan.check.version.as_ref().is_some_and(|version| version.contains("MariaDB")),
            tables,
            duplicates: Mutex::default(),
            timestamp_tables: zoned,
            idle_sessions: Mutex::default(),
            parts: Mutex::default(),
            lease,
        })
    }

    fn insert(&self, number: u64, mut batch: Batch) -> Result<(), Error> {
        if let Some(mut values) = lock(&self.parts).remove(&number) {
            values.append(&mut batch.values);
            batch.values = values;
        }
        let (control, bytes) = (self.lease.control(), batch.values.len() as u64);
        let idle = lock(&self.idle_sessions).pop();
        let mut session = idle.map_or_else(|| self.connect(), Ok)?;
        control.check_cancelled()?;
        let table = batch.head.table.clone();
        let duplicates =
            insert::run(&mut session, &self.staged_schema(&table)?, self.timestamp_tables.get(&table), batch)?;
        *lock(&self.duplicates).entry(table).or_default() += duplicates;
        control.advance(0, bytes);
        lock(&self.idle_sessions).push(session);
        Ok(())
    }

    fn connect(&self) -> Result<Session, Error> {
        let mut session = self.target.bulk_writer()?;
        session.execute(SETTINGS)?;
        if !self.is_from_mariadb {
            session.execute(MYSQL_SETTINGS)?;
        }
        Ok(session)
    }

    fn close(&self, rows: &[(TableId, u64)], is_abandoned: &dyn Fn() -> bool) -> Result<(), Error> {
        let (mut session, control) = (self.target.bulk_writer()?, self.lease.control());
        let duplicates = |table| lock(&self.duplicates).get(table).copied().unwrap_or(0);
        let counts: BTreeMap<_, _> =
            rows.iter().map(|(table, rows)| (table, rows.saturating_sub(duplicates(table)))).collect();
        for table in &self.tables {
            if is_abandoned() {
                control.cancel();
            }
            control.check_cancelled()?;
            let expected = counts.get(table).copied().unwrap_or(0);
            let staged = format!("{}.{}", quote(&self.staged_schema(table)?), quote(&table.table));
            let found: u64 = session.first(&format!("SELECT COUNT(*) FROM {staged}"))?.unwrap_or(0);
            if found != expected {
                let note = Note::new("import-dump-row-count").with("table", table);
                return Err(Error::Noted(note.with("expected", expected).with("found", found)));
            }
            control.advance(1, 0);
        }
        record::record_dump_loaded(&mut session, &self.id, self.tables.len() as u64, counts.values().sum())
    }

    fn staged_schema(&self, table: &TableId) -> Result<String, Error> {
        let unplanned = || Error::Noted(Note::new("import-dump-no-table").with("table", table));
        self.staging.schema(&table.schema).ok_or_else(unplanned)
    }
}

/// Rejects a definition that contains a second statement, which a session would run too. Only the server's parser knows
/// where a stored program ends, and `PREPARE` parses without running anything.
fn require_single_statements(session: &mut Session, staging: &Staging, plan: &Plan) -> Result<(), Error> {
    for schema in &plan.schemas {
        let Some(staged) = staging.schema(&schema.name) else { continue };
        session.execute(&format!("USE {}", quote(&staged)))?;
        for object in schema.objects.iter().filter(|object| object.create.contains(';')) {
            let sql_mode = object.sql_mode.as_deref().map_or_else(|| "DEFAULT".to_owned(), literal);
            session
                .execute(&format!("SET @definition = {}, SESSION sql_mode = {sql_mode}", literal(&object.create)))?;
            match session.execute("PREPARE definition FROM @definition") {
                Err(SessionError::Refused(error)) if error.code == code::SYNTAX => {
                    let note = Note::new("import-dump-object-syntax").with("error", error);
                    return Err(Error::Noted(note.with("name", format!("{}.{}", schema.name, object.name))));
                }
                // `Staging::rehearse` reports other errors in the definition.
                Ok(_) | Err(SessionError::Refused(_) | SessionError::NoSuchTable(_) | SessionError::Denied(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }
    Ok(())
}
