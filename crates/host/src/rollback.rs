//! A step that leaves the former version running when the new one does not work.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

use wire::{Act, Note, Resource};

use crate::error::Error;
use crate::resources::{self, unit};
use crate::store::{self, Store};
use crate::{command, systemd};

type File = (Vec<u8>, fs::Metadata);

/// The files of a step as they were, and those of its units that ran. In memory alone: they hold secrets.
pub struct Former<'a> {
    files: Vec<(&'a PathBuf, Option<File>)>,
    running: Vec<&'a str>,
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

impl<'a> Former<'a> {
    /// Before the step. A unit that is starting again and again is stopped: it would go on with what it has read.
    pub fn keep(act: &'a Act) -> Result<Self, Error> {
        let mut running = Vec::new();
        for name in units(act) {
            match systemd::unit(name).active.as_str() {
                "activating" | "deactivating" => unit::systemctl("stop", name)?,
                state if unit::runs(state) => running.push(name),
                _ => {}
            }
        }
        let file = |resource: &'a Resource| match resource {
            Resource::File { path, .. } | Resource::SecretFile { path, .. } => {
                Some((path, fs::read(path).ok().zip(fs::metadata(path).ok())))
            }
            _ => None,
        };
        Ok(Self { files: act.resources.iter().filter_map(file).collect(), running })
    }

    /// After it has failed; what the operator is told.
    pub fn restore(self, store: &Store, cluster: &str, error: Error) -> Error {
        let mut why = error.note();
        // Whoever has the lock now decides what runs.
        if why.code == "lock-lost" {
            return error;
        }
        if let Some(log) = why.args.get("unit").and_then(|unit| last_words(unit)) {
            why = why.with("log", log);
        }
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
            store.owe(name, wire::UnitEffect::Restart)?;
            if !unit::runs(&systemd::unit(name).active) {
                unit::systemctl("stop", name)?;
            }
        }
        for (path, former) in &self.files {
            match former {
                Some((content, metadata)) => {
                    let (owner, group) = resources::owner_of(metadata);
                    let mode = metadata.mode() & 0o7777;
                    store::replace_with(path, content, mode, |file| resources::set_owner(file, &owner, &group))?;
                }
                None if path.exists() => fs::remove_file(path).map_err(Error::file("cannot remove", *path))?,
                None => {}
            }
        }
        unit::note_change()?;
        self.running.iter().try_for_each(|name| unit::apply(store, cluster, (name, None), true, true))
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
    let mut lines: Vec<_> = said.map(command::tame).collect();
    lines.dedup();
    let lines = &lines[lines.len().saturating_sub(8)..];
    (!lines.is_empty()).then(|| lines.join("; "))
}
