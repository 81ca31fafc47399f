//! Quorate's step journal on a host. It records each step's intent before its first change, and its result after the
//! last.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::os::unix::fs::{FileExt, OpenOptionsExt};

use wire::{JournalEntry, Outcome};

use crate::Error;
use crate::clock::now_ms;
use crate::store::Store;

pub const FILE_NAME: &str = "journal.jsonl";
const PREVIOUS_FILE_NAME: &str = "journal.previous.jsonl";
/// The journal is rotated at this size, and one previous file is kept.
const ROTATE_AT: u64 = 4 << 20;

/// Appends one entry and syncs it to the disk.
pub fn append(store: &Store, run: &str, step: &str, outcome: Outcome) -> Result<(), Error> {
    let _guard = store.lock();
    let entry = JournalEntry { run: run.to_owned(), step: step.to_owned(), at_ms: now_ms(), outcome };
    let mut line = serde_json::to_vec(&entry).map_err(|e| Error::Other(e.to_string()))?;
    line.push(b'\n');
    let path = store.root().join(FILE_NAME);
    fs::create_dir_all(store.root()).map_err(Error::file("cannot create the directory", store.root()))?;
    if fs::metadata(&path).is_ok_and(|m| m.len() > ROTATE_AT) {
        let _ = fs::rename(&path, store.root().join(PREVIOUS_FILE_NAME));
    }
    let mut file = fs::OpenOptions::new()
        .read(true)
        .create(true)
        .append(true)
        .mode(0o600)
        .open(&path)
        .map_err(Error::file("cannot open", &path))?;
    if ends_mid_line(&file).map_err(Error::file("cannot read", &path))? {
        line.insert(0, b'\n');
    }
    file.write_all(&line).map_err(Error::file("cannot write", &path))?;
    file.sync_data().map_err(Error::file("cannot sync", &path))
}

/// Whether a crash truncated the last line, which would otherwise corrupt the next entry.
fn ends_mid_line(file: &fs::File) -> std::io::Result<bool> {
    let Some(offset) = file.metadata()?.len().checked_sub(1) else { return Ok(false) };
    let mut last = [0];
    file.read_exact_at(&mut last, offset)?;
    Ok(last != *b"\n")
}

/// Marks the steps that a crash interrupted as superseded, after a later run has completed their work.
pub fn supersede(store: &Store) -> Result<(), Error> {
    unfinished(store).iter().try_for_each(|entry| append(store, &entry.run, &entry.step, Outcome::Superseded))
}

/// The steps of a run that have completed since `since_ms`.
pub(crate) fn completed_steps(store: &Store, run: &str, since_ms: i64) -> BTreeSet<String> {
    let text = |name| fs::read_to_string(store.root().join(name)).unwrap_or_default();
    let mut done = BTreeSet::new();
    // The journal may have been rotated during the run.
    let texts = [text(PREVIOUS_FILE_NAME), text(FILE_NAME)];
    let entries = texts.iter().flat_map(|t| t.lines()).filter_map(parse_entry);
    for entry in entries.filter(|e| e.run == run && e.at_ms >= since_ms) {
        match entry.outcome {
            Outcome::Done => done.insert(entry.step),
            _ => done.remove(&entry.step),
        };
    }
    done
}

fn parse_entry(line: &str) -> Option<JournalEntry> {
    serde_json::from_str(line).ok()
}

/// Intents without a result, which are steps that a crash interrupted. A line damaged by the crash is skipped.
pub fn unfinished(store: &Store) -> Vec<JournalEntry> {
    let text = fs::read_to_string(store.root().join(FILE_NAME)).unwrap_or_default();
    let mut pending: Vec<JournalEntry> = Vec::new();
    for entry in text.lines().filter_map(parse_entry) {
        // A step of an older run may end after a newer run began the same one: its result closes its own intent only.
        let intent = entry.outcome == Outcome::Intent;
        pending.retain(|e| e.step != entry.step || (!intent && e.run != entry.run));
        if intent {
            pending.push(entry);
        }
    }
    pending
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_stays_unfinished_until_its_own_run_records_a_result() {
        let dir = std::env::temp_dir().join(format!("quorate-journal-{}", std::process::id()));
        let _ = fs::remove_dir_all(&dir);
        let store = Store::new(&dir);
        let pending = || unfinished(&store).into_iter().map(|e| e.run).collect::<Vec<_>>();
        append(&store, "one", "etcd/node1/run", Outcome::Intent).unwrap();
        append(&store, "two", "etcd/node1/run", Outcome::Intent).unwrap();
        assert_eq!(pending(), ["two"], "begun again");
        append(&store, "one", "etcd/node1/run", Outcome::Done).unwrap();
        assert_eq!(pending(), ["two"], "an older run's helper ended late");
        append(&store, "two", "etcd/node1/run", Outcome::Done).unwrap();
        assert!(pending().is_empty());
        fs::remove_dir_all(dir).unwrap();
    }

    #[test]
    fn an_entry_after_a_truncated_line_is_kept() {
        let dir = std::env::temp_dir().join(format!("quorate-journal-truncated-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        fs::write(dir.join(FILE_NAME), r#"{"run":"one","st"#).unwrap();
        let store = Store::new(&dir);
        append(&store, "two", "etcd/node1/run", Outcome::Intent).unwrap();
        assert_eq!(unfinished(&store).len(), 1);
        fs::remove_dir_all(dir).unwrap();
    }
}
