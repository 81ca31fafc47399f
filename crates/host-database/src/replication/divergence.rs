//! Marker files that record that a replica's data differs from the primary's. They are in the data directory, so they
//! survive restarts and disappear when the data is replaced.

use std::collections::BTreeSet;
use std::fs;
use std::ops::RangeInclusive;
use std::path::Path;

use host_system::{Error, json_file, store};
use wire::Note;
use wire::database::replication::{ERRANT, ROWS_DIFFER, SKIPPED};

const ERRANT_MARKER: &str = "quorate-errant";
/// Marks an errant transaction that an audit has found to change data.
const AUDITED_MARKER: &str = "quorate-errant-audited";
/// Stores the GTID sequence numbers around an error or a manual restart of the replication SQL thread.
const SUSPECT_MARKER: &str = "quorate-apply-interrupted";
const SKIPPED_MARKER: &str = "quorate-skipped";
const TABLES_MARKER: &str = "quorate-rows-differ";

pub fn is_diverged(data: &Path) -> bool {
    needs_clone(data) || rows_differ(data) || super::filter::is_marked(data)
}

pub(super) fn needs_clone(data: &Path) -> bool {
    has_errant(data) || data.join(SKIPPED_MARKER).exists()
}

fn has_errant(data: &Path) -> bool {
    data.join(ERRANT_MARKER).exists()
}

pub(super) fn rows_differ(data: &Path) -> bool {
    data.join(TABLES_MARKER).exists()
}

pub(super) fn record_errant(data: &Path, gtid: &str) -> Result<(), Error> {
    if has_errant(data) { Ok(()) } else { store::replace(&data.join(ERRANT_MARKER), gtid.as_bytes(), 0o644) }
}

/// The GTID of an errant transaction that may turn out to be harmless.
pub(super) fn unaudited_errant(data: &Path) -> Option<String> {
    fs::read_to_string(data.join(ERRANT_MARKER)).ok().filter(|_| !data.join(AUDITED_MARKER).exists())
}

pub(super) fn resolve_errant(data: &Path, harmless: bool) -> Result<(), Error> {
    if harmless {
        store::remove_if_present(&data.join(ERRANT_MARKER))
    } else {
        store::replace(&data.join(AUDITED_MARKER), b"", 0o644)
    }
}

/// The sequence numbers that the SQL thread may skip, and that have not been audited.
pub(super) fn suspect_range(data: &Path) -> Option<RangeInclusive<u64>> {
    json_file::read(data.join(SUSPECT_MARKER))
}

/// Extends the range that awaits an audit.
pub(super) fn record_suspect(data: &Path, range: RangeInclusive<u64>) -> Result<(), Error> {
    let previous = suspect_range(data);
    let merged =
        previous.as_ref().map_or(range.clone(), |it| *it.start().min(range.start())..=*it.end().max(range.end()));
    if previous.as_ref() == Some(&merged) { Ok(()) } else { json_file::publish(data.join(SUSPECT_MARKER), &merged) }
}

/// Records an audit of the binary log up to `through`. `is_complete`: no transaction was skipped.
pub(super) fn resolve_suspect(data: &Path, through: u64, is_complete: bool) -> Result<(), Error> {
    if !is_complete {
        store::replace(&data.join(SKIPPED_MARKER), b"", 0o644)?;
    }
    match suspect_range(data).map(|range| through + 1..=*range.end()).filter(|rest| !rest.is_empty()) {
        Some(rest) => json_file::publish(data.join(SUSPECT_MARKER), &rest),
        None => store::remove_if_present(&data.join(SUSPECT_MARKER)),
    }
}

pub(super) fn differing_tables(data: &Path) -> BTreeSet<String> {
    json_file::read(data.join(TABLES_MARKER)).unwrap_or_default()
}

pub(super) fn record_tables(data: &Path, tables: &BTreeSet<String>) -> Result<(), Error> {
    let path = data.join(TABLES_MARKER);
    if tables.is_empty() { store::remove_if_present(&path) } else { json_file::publish(&path, tables) }
}

/// Removes all markers, because a promoted replica's data is the new reference.
pub(super) fn clear(data: &Path) -> Result<(), Error> {
    [ERRANT_MARKER, AUDITED_MARKER, SUSPECT_MARKER, SKIPPED_MARKER, TABLES_MARKER]
        .iter()
        .try_for_each(|marker| store::remove_if_present(&data.join(marker)))
}

pub(super) fn note(data: &Path, host: &str) -> Option<Note> {
    if let Ok(gtid) = fs::read_to_string(data.join(ERRANT_MARKER)) {
        return Some(Note::new(ERRANT).with("gtid", gtid));
    }
    if data.join(SKIPPED_MARKER).exists() {
        return Some(Note::new(SKIPPED));
    }
    let names = || net::sanitize_line(&Vec::from_iter(differing_tables(data)).join(", "));
    rows_differ(data).then(|| Note::new(ROWS_DIFFER).with("host", host).with("tables", names()))
}
