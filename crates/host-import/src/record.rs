//! The persistent state of an import: one JSON row per part, in a table that is replicated with the staged data.
//!
//! Every row has a fencing token. A new lease or a command increments it, so the previous worker's next write fails.

use std::collections::BTreeSet;

use host_database::mariadb::{Session, SessionError, literal};
use host_system::Error;
use import::Plan;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::database::import::{Phase, Position, Progress, Status, TableId, WorkerCommand};

use crate::control::INTERRUPTED;
use crate::job::Job;
use crate::target::Target;

pub(crate) const TABLE: &str = "quorate.`import`";
pub(crate) const JOB: &str = "job";
pub(crate) const PLAN: &str = "plan";
/// The binlog position. Updated in the same transaction as the applied rows.
pub(crate) const POSITION: &str = "position";
/// The staged tables that do not match the source at [`POSITION`].
pub(crate) const STALE: &str = "stale";
pub(crate) const LEASE: &str = "lease";

/// The value of the [`LEASE`] row.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Holder {
    pub host: String,
    /// The holder is the helper that loads a dump, not the host's worker.
    pub is_loader: bool,
    pub progress: Progress,
}

impl Holder {
    pub fn new(target: &Target, is_loader: bool) -> Self {
        Self { host: target.host.clone(), is_loader, progress: Progress::default() }
    }
}

pub(crate) struct Row<T> {
    pub value: T,
    pub token: u64,
    /// Incremented by every write.
    pub version: u64,
    /// The time since the last write. Only for display, because it depends on the clocks of two hosts.
    pub age_seconds: u64,
}

pub(crate) fn read<T: DeserializeOwned>(session: &mut Session, name: &str) -> Result<Option<Row<T>>, Error> {
    select(session, name, "")
}

/// Reads a row that must exist.
pub(crate) fn read_required<T: DeserializeOwned>(session: &mut Session, name: &str) -> Result<T, Error> {
    Ok(read(session, name)?.ok_or_else(replaced_error)?.value)
}

fn select<T: DeserializeOwned>(session: &mut Session, name: &str, lock: &str) -> Result<Option<Row<T>>, Error> {
    let query = format!(
        "SELECT value, token, version, GREATEST(UNIX_TIMESTAMP() - written, 0) FROM {TABLE} WHERE name = '{name}' {lock}"
    );
    let (text, token, version, age_seconds): (String, _, _, _) = match session.first(&query) {
        Ok(Some(row)) => row,
        Ok(None) | Err(SessionError::NoSuchTable(_)) => return Ok(None),
        Err(error) => return Err(error.into()),
    };
    let value = serde_json::from_str(&text)
        .map_err(|error| Error::Noted(Note::new("import-job-record-damaged").with("error", error)))?;
    Ok(Some(Row { value, token, version, age_seconds }))
}

/// Updates a row. Fails if the fencing token is outdated.
pub(crate) fn write(session: &mut Session, token: u64, name: &str, value: &impl Serialize) -> Result<(), Error> {
    let changed = session.execute(&format!(
        "UPDATE {TABLE} SET value = {}, version = version + 1, written = UNIX_TIMESTAMP() \
         WHERE name = '{name}' AND token = {token}",
        json(value)?
    ))?;
    if changed == 1 { Ok(()) } else { Err(Error::Noted(Note::new(INTERRUPTED))) }
}

fn json(value: &impl Serialize) -> Result<String, Error> {
    serde_json::to_string(value).map(|text| literal(&text)).map_err(|error| Error::Other(error.to_string()))
}

fn replaced_error() -> Error {
    Error::Noted(Note::new("import-job-unknown"))
}

/// Runs `change` in a transaction that locks the job's row.
pub(crate) fn with_job<T>(
    session: &mut Session,
    change: impl FnOnce(&mut Session, Option<Row<Job>>) -> Result<T, Error>,
) -> Result<T, Error> {
    session.execute("BEGIN")?;
    let result = select(session, JOB, "FOR UPDATE").and_then(|job| change(session, job));
    let commit_result = session.execute(if result.is_ok() { "COMMIT" } else { "ROLLBACK" });
    let value = result?;
    commit_result?;
    Ok(value)
}

/// Fails if another import has replaced the job `id`.
pub(crate) fn require(job: Option<Row<Job>>, id: &str) -> Result<Row<Job>, Error> {
    job.filter(|job| job.value.status.id == id).ok_or_else(replaced_error)
}

/// Creates the record. Replaces that of a finished import, and fails if an import is unfinished.
pub(crate) fn create(session: &mut Session, job: &Job, plan: &Plan, holder: Option<&Holder>) -> Result<(), Error> {
    session.execute("CREATE DATABASE IF NOT EXISTS quorate")?;
    session.execute(&format!(
        "CREATE TABLE IF NOT EXISTS {TABLE} (name VARCHAR(16) NOT NULL PRIMARY KEY, value LONGTEXT NOT NULL, \
         token BIGINT UNSIGNED NOT NULL, version BIGINT UNSIGNED NOT NULL, written BIGINT NOT NULL) \
         ENGINE=InnoDB CHARACTER SET utf8mb4"
    ))?;
    let tables: Vec<_> = plan.tables().map(|(id, _)| id).collect();
    let rows = [
        (JOB, json(job)?),
        (PLAN, json(plan)?),
        (POSITION, json(&None::<Cursor>)?),
        (STALE, json(&tables)?),
        (LEASE, json(&holder)?),
    ];
    with_job(session, |session, last| {
        if let Some(last) = last.as_ref().map(|last| &last.value.status).filter(|last| !last.phase.is_finished()) {
            return Err(Error::Noted(Note::new("import-job-unfinished").with("source", &last.source)));
        }
        // If two first imports race, the later `INSERT` fails on the primary key.
        let verb = if last.is_some() { "REPLACE" } else { "INSERT" };
        let token = last.map_or(1, |last| last.token + 1);
        for (name, value) in rows {
            session
                .execute(&format!("{verb} INTO {TABLE} VALUES ('{name}', {value}, {token}, 0, UNIX_TIMESTAMP())"))?;
        }
        Ok(())
    })
}

/// A binlog position, and the server that it refers to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, serde::Deserialize)]
pub(crate) struct Cursor {
    pub server: String,
    pub position: Position,
}

/// The current or the last import.
pub(crate) fn status(session: &mut Session) -> Result<Option<Status>, Error> {
    let Some(Row { value: Job { mut status, order, freeze, is_called_off, .. }, .. }) = read(session, JOB)? else {
        return Ok(None);
    };
    (status.has_order, status.is_source_stopped) = (order.is_some(), freeze.is_some());
    status.is_cutover_cancelled = is_called_off && freeze.is_none();
    status.position = read_required::<Option<Cursor>>(session, POSITION)?.map(|cursor| cursor.position);
    // While the source cannot be read, stale tables stay outdated. Report them as deferred, so that `--source-lost`
    // lists them.
    if status.error.is_some() && status.phase == Phase::Following {
        let mut outdated: BTreeSet<TableId> = read_required(session, STALE)?;
        outdated.extend(status.deferred);
        status.deferred = outdated.into_iter().collect();
    }
    if let Some(Row { value: Some(Holder { host, progress, .. }), age_seconds, .. }) = read(session, LEASE)? {
        (status.worker, status.progress) = (Some((host, age_seconds)), progress);
    }
    Ok(Some(status))
}

/// Stores an operator's command in the job, and interrupts the worker so that it reloads the job.
pub(crate) fn submit_command(session: &mut Session, id: &str, order: WorkerCommand) -> Result<(), Error> {
    with_job(session, |session, job| {
        let Row { value: job, token, .. } = require(job, id)?;
        if let Some(next) = job.after_command(order).map_err(Error::Noted)? {
            write(session, token, JOB, &next)?;
            session.execute(&format!("UPDATE {TABLE} SET token = token + 1 WHERE name <> '{LEASE}'"))?;
        }
        Ok(())
    })
}

pub(crate) fn plan(session: &mut Session, id: &str) -> Result<Plan, Error> {
    require(read(session, JOB)?, id)?;
    read_required(session, PLAN)
}

pub(crate) fn record_dump_loaded(session: &mut Session, id: &str, tables: u64, rows: u64) -> Result<(), Error> {
    with_job(session, |session, job| {
        let Row { value: mut job, token, .. } = require(job, id)?;
        if job.status.phase != Phase::Copying {
            return Err(Error::Noted(Note::new("import-job-aborted")));
        }
        (job.status.phase, job.is_complete) = (Phase::Following, true);
        (job.status.outcome.tables, job.status.outcome.rows) = (tables, rows);
        write(session, token, JOB, &job)
    })
}
