//! The staging schemas of a load. One hides the loaded tables from clients until they are complete, and one receives
//! the replaced tables. Each additional loaded schema has another pair. They are replicated with the live database, so
//! if the loading host is lost, another host can see what was in progress.
//!
//! A marker table (the mark) identifies them. The statement that swaps the tables also moves the mark from the first
//! schema to the second, so its location shows whether the swap has happened. A schema without a mark is not ours, and
//! its data is kept.

use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread::JoinHandle;
use std::time::Duration;

use host_database::mariadb::{Session, SessionError, literal, quote};
use host_system::Error;
use net::probes::ProbeResult;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::Note;

use super::{live, now_s, outcome};

const LOADING: &str = "quorate_loading_";
const REPLACED: &str = "quorate_replaced_";
const MARK: &str = "quorate_restore";
/// An SQL condition that matches the names of staging schemas.
const IS_STAGING_NAME: &str =
    "(LEFT(schema_name, 16) = 'quorate_loading_' OR LEFT(schema_name, 17) = 'quorate_replaced_')";
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
/// The loader counts as lost after this long without a heartbeat.
pub(super) const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(16);
/// The same limit for a probe, which cannot wait and so compares the clocks of two hosts.
const HEARTBEAT_MAX_AGE_S: i64 = 60;
/// The characters per row of the recorded change: a statement may have a megabyte.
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

    fn word(self) -> &'static str {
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
pub(super) struct Staged {
    id: String,
}

impl Staged {
    /// IDs are UTC timestamps, so they sort by age.
    fn at(time_s: i64) -> Self {
        Self { id: backup::format_timestamp(time_s).chars().filter(char::is_ascii_digit).collect() }
    }

    /// The load that a schema belongs to, according to its name.
    fn from_schema(schema: &str) -> Option<Self> {
        let id = schema.strip_prefix(LOADING).or_else(|| schema.strip_prefix(REPLACED))?.split('_').next()?;
        (!id.is_empty() && id.bytes().all(|b| b.is_ascii_digit())).then(|| Self { id: id.to_owned() })
    }

    /// Creates the first staging schema and its mark. `what` is the display name of the load.
    pub fn begin(session: &mut Session, host: &str, what: &str) -> Result<Self, Error> {
        let staged = Self::at(now_s());
        session.change(&format!("CREATE DATABASE {}", quote(&staged.loading(0))))?;
        let mark = staged.mark(false);
        session.change(&format!(
            "CREATE TABLE {mark} (part INT UNSIGNED NOT NULL PRIMARY KEY, text LONGTEXT NOT NULL, \
             host VARCHAR(255) NOT NULL DEFAULT '', phase VARCHAR(16) NOT NULL DEFAULT '', \
             beat BIGINT NOT NULL DEFAULT 0) ENGINE=InnoDB CHARACTER SET utf8mb4"
        ))?;
        session.change(&format!(
            "INSERT INTO {mark} VALUES (0, {}, {}, {}, UNIX_TIMESTAMP())",
            literal(what),
            literal(host),
            literal(Phase::Loading.word())
        ))?;
        Ok(staged)
    }

    /// The schema for the loaded tables. The one with index 0 has the mark.
    pub fn loading(&self, place: usize) -> String {
        self.named(LOADING, place)
    }

    /// The schema for the replaced tables.
    pub fn replaced(&self, place: usize) -> String {
        self.named(REPLACED, place)
    }

    fn named(&self, kind: &str, place: usize) -> String {
        let further = if place == 0 { String::new() } else { format!("_{place}") };
        format!("{kind}{}{further}", self.id)
    }

    /// Whether a schema is one of this load's staging schemas.
    fn has(&self, schema: &str) -> bool {
        let rest = [LOADING, REPLACED].iter().find_map(|kind| schema.strip_prefix(kind)?.strip_prefix(&self.id));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('_'))
    }

    /// The mark's qualified name, before or after the swap.
    pub fn mark(&self, changed: bool) -> String {
        let schema = if changed { self.replaced(0) } else { self.loading(0) };
        format!("{}.{}", quote(&schema), quote(MARK))
    }

    /// Records what another host needs to continue, all or nothing.
    pub fn write_change(&self, session: &mut Session, changed: bool, what: &impl Serialize) -> Result<(), Error> {
        let text = serde_json::to_string(what).map_err(|e| Error::Damaged(e.to_string()))?;
        let characters: Vec<char> = text.chars().collect();
        let mark = self.mark(changed);
        let insert = |(index, piece): (usize, &[char])| {
            let piece = literal(&piece.iter().collect::<String>());
            format!("INSERT INTO {mark} (part, text) VALUES ({}, {piece})", index + 1)
        };
        let begin = ["BEGIN".to_owned(), format!("DELETE FROM {mark} WHERE part > 0")];
        let mut statements = begin.into_iter().chain(characters.chunks(CHUNK_CHARS).enumerate().map(insert));
        let written = statements.try_for_each(|statement| session.change(&statement).map(drop));
        // An open transaction would block the cleanup, which uses another session.
        let ended = session.change(if written.is_ok() { "COMMIT" } else { "ROLLBACK" });
        Ok(written.and(ended.map(drop))?)
    }

    pub fn enter(&self, session: &mut Session, changed: bool, phase: Phase) -> Result<(), Error> {
        let word = literal(phase.word());
        session.change(&format!("UPDATE {} SET phase = {word} WHERE part = 0", self.mark(changed)))?;
        Ok(())
    }

    pub fn find(&self, session: &mut Session) -> Result<Option<LoadRecord>, SessionError> {
        Ok(list_loads(session)?.into_iter().find(|left| left.staged == *self))
    }

    /// Drops all its staging schemas with their content.
    pub fn remove(&self, session: &mut Session) -> Result<(), Error> {
        session.change("SET SESSION foreign_key_checks = 0")?;
        let schemas: Vec<String> =
            session.column(&format!("SELECT schema_name FROM information_schema.schemata WHERE {IS_STAGING_NAME}"))?;
        let (first, further): (Vec<_>, Vec<_>) =
            schemas.into_iter().filter(|s| self.has(s)).partition(|s| [self.loading(0), self.replaced(0)].contains(s));
        for schema in further.into_iter().chain(first) {
            // The mark is dropped last, so that the remains of an interrupted removal are still recognized.
            let tables: Vec<String> = session.column(&format!(
                "SELECT table_name FROM information_schema.tables WHERE table_schema = {} AND table_name <> '{MARK}'",
                literal(&schema)
            ))?;
            for table in tables {
                session.change(&format!("DROP TABLE IF EXISTS {}.{}", quote(&schema), quote(&table)))?;
            }
            session.change(&format!("DROP DATABASE IF EXISTS {}", quote(&schema)))?;
        }
        Ok(())
    }
}

/// Writes the load's heartbeat until it is dropped.
pub(super) struct HeartbeatGuard {
    end: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl HeartbeatGuard {
    pub fn new(staged: &Staged) -> Self {
        let (end, ended) = channel();
        let marks = [staged.mark(false), staged.mark(true)];
        // Opened at once, because clients that wait for the swap may use up the connections.
        let mut kept = live::session().ok();
        let beats = move || {
            while ended.recv_timeout(HEARTBEAT_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let Some(mut session) = kept.take().or_else(|| live::session().ok()) else { continue };
                // The mark is in one of the two schemas, or is being moved.
                let beat = |mark| session.change(&format!("UPDATE {mark} SET beat = UNIX_TIMESTAMP() WHERE part = 0"));
                let is_lost =
                    marks.each_ref().map(beat).iter().any(|it| matches!(it, Err(SessionError::Unresponsive(_))));
                kept = (!is_lost).then_some(session);
            }
        };
        Self { end: Some(end), thread: Some(std::thread::spawn(beats)) }
    }
}

impl Drop for HeartbeatGuard {
    fn drop(&mut self) {
        drop(self.end.take());
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

/// A load that is running, or that has left its staging schemas behind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LoadRecord {
    pub staged: Staged,
    /// The display name of the load.
    pub what: String,
    pub host: String,
    pub phase: Phase,
    /// Whether the tables have been swapped.
    pub changed: bool,
    pub beat: i64,
    /// Seconds since the last heartbeat, by this host's clock.
    silent_s: i64,
}

impl LoadRecord {
    /// Whether its owner has stopped. A load of `own`, this host, always has: a host runs one load at a time, and that
    /// is the caller's.
    pub fn is_abandoned(&self, session: &mut Session, own: &str) -> Result<bool, Error> {
        if self.host == own {
            return Ok(true);
        }
        let begun = std::time::Instant::now();
        while begun.elapsed() < HEARTBEAT_TIMEOUT {
            std::thread::sleep(Duration::from_secs(1));
            if self.staged.find(session)?.is_none_or(|now| now.beat != self.beat) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Changes the owner, unless the owner or its heartbeat has changed since this was read. Returns whether it did.
    pub fn transfer(&self, session: &mut Session, to: &str) -> Result<bool, Error> {
        let (mark, from, to) = (self.staged.mark(self.changed), literal(&self.host), literal(to));
        let condition = format!("part = 0 AND host = {from} AND beat = {}", self.beat);
        match session.change(&format!("UPDATE {mark} SET host = {to}, beat = UNIX_TIMESTAMP() WHERE {condition}")) {
            Err(error) if error.is_lock_conflict() => Ok(false),
            changed => Ok(changed? == 1),
        }
    }

    /// Reads what [`Staged::write_change`] recorded.
    pub fn read_change<T: DeserializeOwned>(&self, session: &mut Session) -> Result<T, Error> {
        let mark = self.staged.mark(self.changed);
        let parts: Vec<String> = session.column(&format!("SELECT text FROM {mark} WHERE part > 0 ORDER BY part"))?;
        serde_json::from_str(&parts.concat())
            .map_err(|e| Error::Damaged(format!("the record of an interrupted load in {mark} is damaged: {e}")))
    }
}

/// Every running or interrupted load, oldest first.
pub(super) fn list_loads(session: &mut Session) -> Result<Vec<LoadRecord>, SessionError> {
    let schemas: Vec<String> =
        session.column(&format!("SELECT schema_name FROM information_schema.schemata WHERE {IS_STAGING_NAME}"))?;
    let mut all: Vec<Staged> = schemas.iter().filter_map(|schema| Staged::from_schema(schema)).collect();
    all.sort();
    all.dedup();
    let mut found = Vec::new();
    for staged in all {
        for changed in [false, true] {
            let query = format!(
                "SELECT text, host, phase, beat, UNIX_TIMESTAMP() - beat FROM {} WHERE part = 0",
                staged.mark(changed)
            );
            match session.first::<(String, String, String, i64, i64)>(&query) {
                Ok(Some((what, host, phase, beat, silent_s))) => {
                    let phase = Phase::ALL.into_iter().find(|p| p.word() == phase).unwrap_or(Phase::Loading);
                    found.push(LoadRecord { staged: staged.clone(), what, host, phase, changed, beat, silent_s });
                }
                Ok(None) | Err(SessionError::Missing(_)) => {}
                Err(error) => return Err(error),
            }
        }
    }
    Ok(found)
}

/// Staging schemas without data that no mark accounts for. Creating the schema, the mark and its row takes three
/// statements, and a load can be interrupted after each.
fn orphans(session: &mut Session) -> Result<Vec<String>, SessionError> {
    let schemas: Vec<String> =
        session.column(&format!("SELECT schema_name FROM information_schema.schemata WHERE {IS_STAGING_NAME}"))?;
    let marked = list_loads(session)?;
    let mut found = Vec::new();
    for schema in schemas.into_iter().filter(|s| !marked.iter().any(|l| l.staged.has(s))) {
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
    Staged::from_schema(schema).is_some() && tables.iter().all(|table| table == MARK)
}

/// Whether the schema is too old to belong to a load that is just starting.
fn is_stale(schema: &str, time_s: i64) -> bool {
    Staged::from_schema(schema).is_some_and(|staged| staged < Staged::at(time_s - HEARTBEAT_MAX_AGE_S))
}

/// Drops the orphaned staging schemas.
pub(super) fn sweep(session: &mut Session) -> Result<(), Error> {
    for schema in orphans(session)? {
        session.change(&format!("DROP DATABASE IF EXISTS {}", quote(&schema)))?;
    }
    Ok(())
}

/// What is being loaded into the live database right now.
pub fn load_in_progress() -> Option<String> {
    let loads =
        Session::open(net::probes::PROBE_TIMEOUT).and_then(|mut session| list_loads(&mut session)).unwrap_or_default();
    let active = |l: &LoadRecord| l.phase != Phase::Kept && l.silent_s < HEARTBEAT_TIMEOUT.as_secs().cast_signed();
    loads.into_iter().find(active).map(|l| l.what)
}

/// Reports interrupted loads in the live database. The probe never fails, because the server works.
pub fn probe_interrupted() -> ProbeResult {
    let found = Session::open(net::probes::PROBE_TIMEOUT)
        .and_then(|mut session| Ok((list_loads(&mut session)?, orphans(&mut session)?)));
    // The server's own probes report an unresponsive server.
    let (loads, mut orphaned) = found.unwrap_or_default();
    orphaned.retain(|schema| is_stale(schema, now_s()));
    orphaned.sort();
    let seen = outcome::add_readings(evaluate(&loads));
    if orphaned.is_empty() { seen } else { seen.reading(components::RESTORE_ORPHANS, orphaned.join(", ")) }
}

fn evaluate(found: &[LoadRecord]) -> ProbeResult {
    let cut_off: Vec<&LoadRecord> = found.iter().filter(|l| l.silent_s > HEARTBEAT_MAX_AGE_S).collect();
    let mut seen = ProbeResult::good();
    if let Some(left) = cut_off.iter().find(|l| l.phase == Phase::Changing) {
        seen.note = Some(Note::new("restore-half-changed").with("what", &left.what));
    }
    let of = |done: bool| {
        let these = cut_off.iter().filter(|l| l.phase != Phase::Changing && l.changed == done);
        these.map(|l| if done { l.staged.replaced(0) } else { l.what.clone() }).collect::<Vec<_>>().join(", ")
    };
    for (name, what) in [(wire::backup::RESTORE_INTERRUPTED, of(false)), (wire::backup::RESTORE_REPLACED, of(true))] {
        if !what.is_empty() {
            seen = seen.reading(name, what);
        }
    }
    seen
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_interrupted_loads_are_reported_and_only_a_partial_swap_has_a_note() {
        let left = |phase, silent_s| LoadRecord {
            staged: Staged { id: "7".into() },
            what: "shop".into(),
            host: "a".into(),
            phase,
            changed: matches!(phase, Phase::Done | Phase::Kept),
            beat: 0,
            silent_s,
        };
        let told = |phase, silent_s| {
            let seen = evaluate(&[left(phase, silent_s)]);
            assert!(seen.ok, "the server works");
            (seen.note.map(|n| n.code), seen.readings.into_iter().next())
        };
        for phase in Phase::ALL {
            assert_eq!(told(phase, 7), (None, None), "under way");
        }
        let reading = |name: &str, value: &str| Some((name.to_owned(), value.to_owned()));
        assert_eq!(told(Phase::Loading, 99), (None, reading(wire::backup::RESTORE_INTERRUPTED, "shop")));
        assert_eq!(told(Phase::Changing, 99), (Some("restore-half-changed".into()), None));
        assert_eq!(told(Phase::Done, 99), (None, reading(wire::backup::RESTORE_REPLACED, "quorate_replaced_7")));
    }

    #[test]
    fn a_schema_with_only_the_mark_is_disposable_and_is_reported_after_a_minute() {
        let staged = Staged::at(1_800_000_000);
        for schema in [staged.loading(0), staged.replaced(2)] {
            assert!(is_empty_staging(&schema, &[]) && is_empty_staging(&schema, &[MARK.into()]));
            assert!(!is_empty_staging(&schema, &[MARK.into(), "orders".into()]));
            assert!(!is_stale(&schema, 1_800_000_060) && is_stale(&schema, 1_800_000_061));
        }
        assert!(!is_empty_staging("quorate_loading_dock", &[]));
    }
}
