//! A step that leaves the former version running when the new one does not work.
//!
//! A zero-downtime update uses a temporary instance, not blue-green slots. It serves on the spare port while the main
//! instance restarts. This costs a second start, but leaves one unit on one port and no slot state.

use std::path::PathBuf;

use host_database::mariadb;
use host_system::resources::unit;
use host_system::store::Store;
use host_system::{Error, command, systemd};
use wire::{Act, Note, Resource, UnitEffect, code};

use crate::revert::SavedFile;
use crate::units;

/// The files of a step as they were, and those of its units that ran. In memory alone: they hold secrets.
struct Former<'a> {
    files: Vec<SavedFile>,
    running: Vec<&'a str>,
    /// Those of them that ran with other files than these already.
    outdated: Vec<&'a str>,
    starts: Vec<Option<PathBuf>>,
}

fn units(act: &Act) -> impl Iterator<Item = &str> {
    act.resources.iter().filter_map(|resource| match resource {
        Resource::Unit { name, .. } => Some(name.as_str()),
        _ => None,
    })
}

/// The step in parts: each unit with the files that it takes up.
pub fn by_unit(act: &Act) -> Vec<Act> {
    let part = |name: &str| {
        let key = format!("unit:{name}");
        let of_it =
            |resource: &&Resource| resource.key() == key || resource.touches().iter().any(|touch| touch.unit == name);
        Act { resources: act.resources.iter().filter(of_it).cloned().collect(), ..act.clone() }
    };
    units(act).map(part).collect()
}

/// Carries out one of those parts. Where the unit runs and has a spare port, the new version must work there before the
/// old one is touched, and serves while that is replaced.
pub fn replace(store: &Store, part: &Act, mut apply: impl FnMut(&Act) -> Result<(), Error>) -> Result<(), Error> {
    if units(part).any(stands_in) {
        return Ok(());
    }
    let former = Former::keep(store, part)?;
    let (units, files) = part.resources.iter().cloned().partition(Resource::is_unit);
    let [files, units] = [files, units].map(|resources| Act { resources, ..part.clone() });
    let restore = |error| former.restore(store, &part.cluster, error);
    apply(&files).map_err(restore)?;
    let debts = store.debts()?;
    let replaced = former.running.iter().find(|unit| debts.contains_key(**unit));
    let Some((old, beside)) = replaced.and_then(|unit| Some((*unit, host_service::unit_beside(unit)?))) else {
        return apply(&units).map_err(restore);
    };
    let set = |active| units::apply(store, &part.cluster, (&beside, None), false, active);
    // One that a run has left behind may be of another version.
    let done = store.owe(&beside, UnitEffect::Restart).and_then(|()| set(true)).and_then(|()| apply(&units));
    let done = match done {
        Err(error) if is_lock_lost(&error) => return Err(error),
        Err(error) if former.starts.contains(&systemd::invocation(old)) => Err(former.spare(store, error)),
        done => done.map_err(restore),
    };
    if stands_in(&beside) {
        let note = |error: Error| Note::new("rollback-stands-in").with_note("why", &error.note()).with("unit", &beside);
        return done.map_err(|error| Error::Noted(note(error)));
    }
    let stopped = set(false);
    let _ = command::run("systemctl", &["reset-failed", &beside], command::SHORT);
    done.and(stopped)
}

/// Whether a unit runs beside a server that does not: then it is all that the host has.
fn stands_in(name: &str) -> bool {
    let runs = |name: &str| unit::runs(&systemd::unit(name).active);
    wire::service::stood_in_for(name).is_some_and(|server| runs(name) && !runs(&server))
}

/// Whoever has the lock now decides what runs.
fn is_lock_lost(error: &Error) -> bool {
    error.note().code == code::LOCK_LOST
}

/// With the last words of the unit that has failed.
fn explained(error: &Error) -> Note {
    let why = error.note();
    match why.args.get("unit").and_then(|unit| last_words(&host_service::kept_by(unit).unwrap_or_else(|| unit.clone())))
    {
        Some(log) => why.with("log", log),
        None => why,
    }
}

impl<'a> Former<'a> {
    /// Before the step. A unit that is starting again and again is stopped: it would go on with what it has read.
    fn keep(store: &Store, act: &'a Act) -> Result<Self, Error> {
        let mut running = Vec::new();
        for name in units(act) {
            host_service::hooks::await_announced(name);
            match systemd::unit(name).active.as_str() {
                "activating" | "deactivating" => mariadb::systemctl("stop", name)?,
                state if unit::runs(state) => running.push(name),
                _ => {}
            }
        }
        let files = act.resources.iter().flat_map(Resource::files).map(SavedFile::read).collect::<Result<_, _>>()?;
        let debts = store.debts()?;
        let outdated = running.iter().copied().filter(|name| debts.contains_key(*name)).collect();
        let starts = running.iter().map(|name| systemd::invocation(name)).collect();
        Ok(Self { files, running, outdated, starts })
    }

    /// After the new version has failed beside the former one, which still runs; what the operator is told.
    fn spare(&self, store: &Store, error: Error) -> Error {
        let why = explained(&error);
        let mut current = self.running.iter().filter(|name| !self.outdated.contains(name));
        match self.put_files_back().and_then(|()| current.try_for_each(|name| store.settle(name))) {
            Ok(()) if why.code != code::STEP_CANCELLED => {
                Error::Noted(Note::new("rollback-beside").with_note("why", &why))
            }
            _ => error,
        }
    }

    /// After it has failed; what the operator is told.
    fn restore(&self, store: &Store, cluster: &str, error: Error) -> Error {
        if is_lock_lost(&error) {
            return error;
        }
        let why = explained(&error);
        if self.files.is_empty() {
            return Error::Noted(Note::new("rollback-nothing").with_note("why", &why));
        }
        Error::Noted(match self.put_back(store, cluster) {
            Ok(()) => Note::new("rollback-done").with_note("why", &why),
            Err(error) => Note::new("rollback-failed").with_note("why", &why).with_note("error", &error.note()),
        })
    }

    fn put_back(&self, store: &Store, cluster: &str) -> Result<(), Error> {
        for name in &self.running {
            store.owe(name, UnitEffect::Restart)?;
            if !unit::runs(&systemd::unit(name).active) {
                mariadb::systemctl("stop", name)?;
            }
        }
        self.put_files_back()?;
        self.running.iter().try_for_each(|name| units::apply(store, cluster, (name, None), true, true))
    }

    fn put_files_back(&self) -> Result<(), Error> {
        self.files.iter().try_for_each(SavedFile::restore)?;
        unit::note_change()
    }
}

/// What the unit's own processes wrote in the last start, without systemd's lines about it.
fn last_words(unit: &str) -> Option<String> {
    let _ = command::run("journalctl", &["--sync"], command::SHORT);
    let of = format!("_SYSTEMD_UNIT={unit}");
    let read = command::run("journalctl", &[&of, "-n", "40", "--no-pager", "-o", "json"], command::SHORT).ok()?;
    let entries: Vec<serde_json::Value> =
        read.stdout.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    let start = &entries.last()?["_SYSTEMD_INVOCATION_ID"];
    let said = entries
        .iter()
        .filter(|entry| entry["_SYSTEMD_INVOCATION_ID"] == *start)
        .filter_map(|entry| entry["MESSAGE"].as_str());
    let mut lines: Vec<_> = said.map(net::tame).collect();
    lines.dedup();
    let lines = &lines[lines.len().saturating_sub(8)..];
    (!lines.is_empty()).then(|| lines.join("; "))
}
