//! The staging schemas of a load, which copies restored tables into the live database. One hides the loaded tables from
//! clients until they are complete, and one receives the replaced tables. Each additional loaded schema has another
//! pair. They are replicated with the live database, so another host can recover the load if the loading host is lost.
//!
//! A marker table identifies them. The statement that swaps the tables also moves the marker from the first schema to
//! the second, so its location shows whether the swap has happened. The data in a schema without a marker is kept,
//! because Quorate did not create it.

use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::Duration;

use host_database::mariadb::{Session, SessionError, literal, quote};
use host_system::Error;
use net::probes::ProbeResult;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::Note;

use super::{live_server, now_s, restore_status};

const LOADING_PREFIX: &str = "quorate_loading_";
const REPLACED_PREFIX: &str = "quorate_replaced_";
const MARKER_TABLE: &str = "quorate_restore";
/// An SQL condition that matches the names of staging schemas.
const IS_STAGING_NAME: &str =
    "(LEFT(schema_name, 16) = 'quorate_loading_' OR LEFT(schema_name, 17) = 'quorate_replaced_')";
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
/// The loading host counts as lost after this long without a heartbeat.
pub(super) const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(16);
/// The same limit for a probe, which cannot wait and so compares the clocks of two hosts.
const HEARTBEAT_MAX_AGE_S: i64 = 60;
/// The characters per row of the recorded change: a statement is limited to a megabyte.
const CHUNK_CHARS: usize = 100_000;

/// The progress of a load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    /// Nothing live has changed.
    Loading,
    /// The tables are being swapped. Some may reject writes, and views, routines or events may be missing.
    Changing,
    /// The loaded tables and their objects are live. Only the replaced data remains to be dropped.
    Done,
    /// Like `Done`, and the result was reported. The replaced data is kept until a backup is proven to contain it.
    Kept,
}

impl Phase {
    const ALL: [Self; 4] = [Self::Loading, Self::Changing, Self::Done, Self::Kept];

    fn as_str(self) -> &'static str {
        match self {
            Self::Loading => "loading",
            Self::Changing => "changing",
            Self::Done => "done",
            Self::Kept => "kept",
        }
    }
}

/// The two schemas of one load.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StagingSchemas {
    id: String,
}

impl StagingSchemas {
    /// IDs are UTC timestamps, so they sort by age.
    fn from_time(time_s: i64) -> Self {
        Self { id: backup::format_timestamp(time_s).chars().filter(char::is_ascii_digit).collect() }
    }

    /// The load that a schema belongs to, according to its name.
    fn from_schema(schema: &str) -> Option<Self> {
        let id =
            schema.strip_prefix(LOADING_PREFIX).or_else(|| schema.strip_prefix(REPLACED_PREFIX))?.split('_').next()?;
        (!id.is_empty() && id.bytes().all(|b| b.is_ascii_digit())).then(|| Self { id: id.to_owned() })
    }

    /// Creates the first staging schema and its marker. `name` is the display name of the load.
    pub fn begin(session: &mut Session, host: &str, name: &str) -> Result<Self, Error> {
        let staged = Self::from_time(now_s());
        session.execute(&format!("CREATE DATABASE {}", quote(&staged.loading_schema(0))))?;
        let mark = staged.marker_table(false);
        session.execute(&format!(
            "CREATE TABLE {mark} (part INT UNSIGNED NOT NULL PRIMARY KEY, text LONGTEXT NOT NULL, \
             host VARCHAR(255) NOT NULL DEFAULT '', phase VARCHAR(16) NOT NULL DEFAULT '', \
             beat BIGINT NOT NULL DEFAULT 0) ENGINE=InnoDB CHARACTER SET utf8mb4"
        ))?;
        session.execute(&format!(
            "INSERT INTO {mark} VALUES (0, {}, {}, {}, UNIX_TIMESTAMP())",
            literal(name),
            literal(host),
            literal(Phase::Loading.as_str())
        ))?;
        Ok(staged)
    }

    /// The schema for the loaded tables. The one with index 0 has the marker.
    pub fn loading_schema(&self, index: usize) -> String {
        self.schema_name(LOADING_PREFIX, index)
    }

    /// The schema for the replaced tables.
    pub fn replaced_schema(&self, index: usize) -> String {
        self.schema_name(REPLACED_PREFIX, index)
    }

    fn schema_name(&self, prefix: &str, index: usize) -> String {
        let suffix = if index == 0 { String::new() } else { format!("_{index}") };
        format!("{prefix}{}{suffix}", self.id)
    }

    /// Whether a schema is one of this load's staging schemas.
    fn contains(&self, schema: &str) -> bool {
        let rest =
            [LOADING_PREFIX, REPLACED_PREFIX].iter().find_map(|kind| schema.strip_prefix(kind)?.strip_prefix(&self.id));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('_'))
    }

    /// The marker's qualified name, before or after the swap.
    pub fn marker_table(&self, is_swapped: bool) -> String {
        let schema = if is_swapped { self.replaced_schema(0) } else { self.loading_schema(0) };
        format!("{}.{}", quote(&schema), quote(MARKER_TABLE))
    }

    /// Atomically records the change, so that another host can resume it.
    pub fn write_change(&self, session: &mut Session, is_swapped: bool, change: &impl Serialize) -> Result<(), Error> {
        let text = serde_json::to_string(change).map_err(|e| Error::Other(e.to_string()))?;
        let characters: Vec<char> = text.chars().collect();
        let mark = self.marker_table(is_swapped);
        let insert = |(index, chunk): (usize, &[char])| {
            let chunk = literal(&chunk.iter().collect::<String>());
            format!("INSERT INTO {mark} (part, text) VALUES ({}, {chunk})", index + 1)
        };
        let begin = ["BEGIN".to_owned(), format!("DELETE FROM {mark} WHERE part > 0")];
        let mut statements = begin.into_iter().chain(characters.chunks(CHUNK_CHARS).enumerate().map(insert));
        let written = statements.try_for_each(|statement| session.execute(&statement).map(drop));
        // An open transaction would block the cleanup, which uses another session.
        let ended = session.execute(if written.is_ok() { "COMMIT" } else { "ROLLBACK" });
        Ok(written.and(ended.map(drop))?)
    }

    pub fn set_phase(&self, session: &mut Session, is_swapped: bool, phase: Phase) -> Result<(), Error> {
        let phase_literal = literal(phase.as_str());
        session
            .execute(&format!("UPDATE {} SET phase = {phase_literal} WHERE part = 0", self.marker_table(is_swapped)))?;
        Ok(())
    }

    pub fn find(&self, session: &mut Session) -> Result<Option<LoadRecord>, SessionError> {
        Ok(list_loads(session)?.into_iter().find(|record| record.staged == *self))
    }

    /// Drops all of this load's staging schemas with their content.
    pub fn remove(&self, session: &mut Session) -> Result<(), Error> {
        session.execute("SET SESSION foreign_key_checks = 0")?;
        let schemas: Vec<String> =
            session.column(&format!("SELECT schema_name FROM information_schema.schemata WHERE {IS_STAGING_NAME}"))?;
        let (first, additional): (Vec<_>, Vec<_>) = schemas
            .into_iter()
            .filter(|s| self.contains(s))
            .partition(|s| [self.loading_schema(0), self.replaced_schema(0)].contains(s));
        for schema in additional.into_iter().chain(first) {
            // The marker is dropped last, so that the remains of an interrupted removal are still recognized.
            let tables: Vec<String> = session.column(&format!(
                "SELECT table_name FROM information_schema.tables WHERE table_schema = {} AND table_name <> '{MARKER_TABLE}'",
                literal(&schema)
            ))?;
            for table in tables {
                session.execute(&format!("DROP TABLE IF EXISTS {}.{}", quote(&schema), quote(&table)))?;
            }
            session.execute(&format!("DROP DATABASE IF EXISTS {}", quote(&schema)))?;
        }
        Ok(())
    }
}

/// Writes the load's heartbeat until it is dropped.
pub(super) struct HeartbeatGuard {
    stop: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl HeartbeatGuard {
    pub fn new(staged: &StagingSchemas) -> Self {
        let (stop, stopped) = channel();
        let marks = [staged.marker_table(false), staged.marker_table(true)];
        // Opened at once, because clients that wait for the swap may use up the connections.
        let mut cached_session = live_server::session().ok();
        let beats = move || {
            while stopped.recv_timeout(HEARTBEAT_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let Some(mut session) = cached_session.take().or_else(|| live_server::session().ok()) else { continue };
                // The marker is in one of the two schemas, or is being moved.
                let beat = |mark| session.execute(&format!("UPDATE {mark} SET beat = UNIX_TIMESTAMP() WHERE part = 0"));
                let is_lost =
                    marks.each_ref().map(beat).iter().any(|it| matches!(it, Err(SessionError::Unresponsive(_))));
                cached_session = (!is_lost).then_some(session);
            }
        };
        Self { stop: Some(stop), thread: Some(std::thread::spawn(beats)) }
    }
}

impl Drop for HeartbeatGuard {
    fn drop(&mut self) {
        drop(self.stop.take());
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

/// A load that is running, or that has left its staging schemas behind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LoadRecord {
    pub staged: StagingSchemas,
    pub display_name: String,
    pub host: String,
    pub phase: Phase,
    pub is_swapped: bool,
    pub heartbeat_s: i64,
    /// Seconds since the last heartbeat, by this host's clock.
    heartbeat_age_s: i64,
}

impl LoadRecord {
    /// Whether the owning host has stopped working on the load. Always true if that is `this_host`, because a host runs
    /// one load at a time, which is now the caller's.
    pub fn is_abandoned(&self, session: &mut Session, this_host: &str) -> Result<bool, Error> {
        if self.host == this_host {
            return Ok(true);
        }
        let started = std::time::Instant::now();
        while started.elapsed() < HEARTBEAT_TIMEOUT {
            std::thread::sleep(Duration::from_secs(1));
            if self.staged.find(session)?.is_none_or(|current| current.heartbeat_s != self.heartbeat_s) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Changes the owner, unless the owner or its heartbeat has changed since this was read. Returns whether it did.
    pub fn transfer(&self, session: &mut Session, to: &str) -> Result<bool, Error> {
        let (mark, from, to) = (self.staged.marker_table(self.is_swapped), literal(&self.host), literal(to));
        let condition = format!("part = 0 AND host = {from} AND beat = {}", self.heartbeat_s);
        match session.execute(&format!("UPDATE {mark} SET host = {to}, beat = UNIX_TIMESTAMP() WHERE {condition}")) {
            Err(error) if error.is_lock_conflict() => Ok(false),
            changed => Ok(changed? == 1),
        }
    }

    /// Reads the change that [`StagingSchemas::write_change`] recorded.
    pub fn read_change<T: DeserializeOwned>(&self, session: &mut Session) -> Result<T, Error> {
        let mark = self.staged.marker_table(self.is_swapped);
        let parts: Vec<String> = session.column(&format!("SELECT text FROM {mark} WHERE part > 0 ORDER BY part"))?;
        serde_json::from_str(&parts.concat())
            .map_err(|e| Error::Other(format!("the record of an interrupted load in {mark} is damaged: {e}")))
    }
}

/// Every running or interrupted load, oldest first.
pub(super) fn list_loads(session: &mut Session) -> Result<Vec<LoadRecord>, SessionError> {
    let schemas: Vec<String> =
        session.column(&format!("SELECT schema_name FROM information_schema.schemata WHERE {IS_STAGING_NAME}"))?;
    let mut all: Vec<StagingSchemas> =
        schemas.iter().filter_map(|schema| StagingSchemas::from_schema(schema)).collect();
    all.sort();
    all.dedup();
    let mut found = Vec::new();
    for staged in all {
        for is_swapped in [false, true] {
            let query = format!(
                "SELECT text, host, phase, beat, UNIX_TIMESTAMP() - beat FROM {} WHERE part = 0",
                staged.marker_table(is_swapped)
            );
            match session.first::<(String, String, String, i64, i64)>(&query) {
                Ok(Some((what, host, phase, beat, silent_s))) => {
                    let phase = Phase::ALL.into_iter().find(|p| p.as_str() == phase).unwrap_or(Phase::Loading);
                    found.push(LoadRecord {
                        staged: staged.clone(),
                        display_name: what,
                        host,
                        phase,
                        is_swapped,
                        heartbeat_s: beat,
                        heartbeat_age_s: silent_s,
                    });
                }
                Ok(None) | Err(SessionError::NoSuchTable(_)) => {}
                Err(error) => return Err(error),
            }
        }
    }
    Ok(found)
}

/// Staging schemas without data that belong to no recorded load. Creating the schema, the marker and its row takes
/// three statements, and a load can be interrupted after each.
fn orphans(session: &mut Session) -> Result<Vec<String>, SessionError> {
    let schemas: Vec<String> =
        session.column(&format!("SELECT schema_name FROM information_schema.schemata WHERE {IS_STAGING_NAME}"))?;
    let marked = list_loads(session)?;
    let mut found = Vec::new();
    for schema in schemas.into_iter().filter(|s| !marked.iter().any(|l| l.staged.contains(s))) {
        let tables: Vec<String> = session.column(&format!(
            "SELECT table_name FROM information_schema.tables WHERE table_schema = {}",
            literal(&schema)
        ))?;
        if is_empty_staging(&schema, &tables) {
            found.push(schema);
        }
    }
    Ok(found)
}

fn is_empty_staging(schema: &str, tables: &[String]) -> bool {
    StagingSchemas::from_schema(schema).is_some() && tables.iter().all(|table| table == MARKER_TABLE)
}

/// Whether the schema is too old to belong to a load that is just starting.
fn is_stale(schema: &str, time_s: i64) -> bool {
    StagingSchemas::from_schema(schema)
        .is_some_and(|staged| staged < StagingSchemas::from_time(time_s - HEARTBEAT_MAX_AGE_S))
}

pub(super) fn drop_orphans(session: &mut Session) -> Result<(), Error> {
    for schema in orphans(session)? {
        session.execute(&format!("DROP DATABASE IF EXISTS {}", quote(&schema)))?;
    }
    Ok(())
}

/// The display name of the load that is running in the live database, if any.
pub fn load_in_progress() -> Option<String> {
    let loads =
        Session::open(net::probes::PROBE_TIMEOUT).and_then(|mut session| list_loads(&mut session)).unwrap_or_default();
    let active =
        |l: &LoadRecord| l.phase != Phase::Kept && l.heartbeat_age_s < HEARTBEAT_TIMEOUT.as_secs().cast_signed();
    loads.into_iter().find(active).map(|l| l.display_name)
}

/// Reports interrupted loads in the live database. The probe never fails, because the server works.
pub fn probe_interrupted() -> ProbeResult {
    let found = Session::open(net::probes::PROBE_TIMEOUT)
        .and_then(|mut session| Ok((list_loads(&mut session)?, orphans(&mut session)?)));
    // The server's own probes report an unresponsive server.
    let (loads, mut orphaned) = found.unwrap_or_default();
    orphaned.retain(|schema| is_stale(schema, now_s()));
    orphaned.sort();
    let result = restore_status::add_readings(evaluate(&loads));
    if orphaned.is_empty() { result } else { result.with_reading(components::RESTORE_ORPHANS, orphaned.join(", ")) }
}

fn evaluate(found: &[LoadRecord]) -> ProbeResult {
    let interrupted: Vec<&LoadRecord> = found.iter().filter(|l| l.heartbeat_age_s > HEARTBEAT_MAX_AGE_S).collect();
    let mut result = ProbeResult::passed();
    if let Some(record) = interrupted.iter().find(|l| l.phase == Phase::Changing) {
        result.note = Some(Note::new("restore-half-changed").with("what", &record.display_name));
    }
    let names_where = |done: bool| {
        let matching = interrupted.iter().filter(|l| l.phase != Phase::Changing && l.is_swapped == done);
        matching
            .map(|l| if done { l.staged.replaced_schema(0) } else { l.display_name.clone() })
            .collect::<Vec<_>>()
            .join(", ")
    };
    for (name, names) in
        [(wire::backup::RESTORE_INTERRUPTED, names_where(false)), (wire::backup::RESTORE_REPLACED, names_where(true))]
    {
        if !names.is_empty() {
            result = result.with_reading(name, names);
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_probe_reports_interrupted_loads_and_warns_only_of_a_partial_swap() {
        let record = |phase, silent_s| LoadRecord {
            staged: StagingSchemas { id: "7".into() },
            display_name: "shop".into(),
            host: "a".into(),
            phase,
            is_swapped: matches!(phase, Phase::Done | Phase::Kept),
            heartbeat_s: 0,
            heartbeat_age_s: silent_s,
        };
        let report = |phase, silent_s| {
            let seen = evaluate(&[record(phase, silent_s)]);
            assert!(seen.ok, "the server works");
            (seen.note.map(|n| n.code), seen.readings.into_iter().next())
        };
        for phase in Phase::ALL {
            assert_eq!(report(phase, 7), (None, None), "under way");
        }
        let reading = |name: &str, value: &str| Some((name.to_owned(), value.to_owned()));
        assert_eq!(report(Phase::Loading, 99), (None, reading(wire::backup::RESTORE_INTERRUPTED, "shop")));
        assert_eq!(report(Phase::Changing, 99), (Some("restore-half-changed".into()), None));
        assert_eq!(report(Phase::Done, 99), (None, reading(wire::backup::RESTORE_REPLACED, "quorate_replaced_7")));
    }

    #[test]
    fn an_empty_staging_schema_is_an_orphan_and_is_stale_after_a_minute() {
        let staged = StagingSchemas::from_time(1_800_000_000);
        for schema in [staged.loading_schema(0), staged.replaced_schema(2)] {
            assert!(is_empty_staging(&schema, &[]) && is_empty_staging(&schema, &[MARKER_TABLE.into()]));
            assert!(!is_empty_staging(&schema, &[MARKER_TABLE.into(), "orders".into()]));
            assert!(!is_stale(&schema, 1_800_000_060) && is_stale(&schema, 1_800_000_061));
        }
        assert!(!is_empty_staging("quorate_loading_dock", &[]));
    }
}
