//! Restores a unit's last working files if it fails to reload or restart with new files.
//!
//! One step writes the files and a later one reloads the unit, possibly in another run. In between, the previous files
//! are kept under `/run`, readable by root only. They are obsolete once the unit has started again.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use components::validators;
use host_system::resources::{file, unit};
use host_system::store::{self, Store};
use host_system::{Error, resources, systemd};
use serde::{Deserialize, Serialize};
use wire::kubernetes::NodeOperation;
use wire::{Note, Resource, StepRequest, UnitEffect, code};

use crate::units;

const DIRECTORY: &str = "/run/quorate-previous";
/// A unit that systemd has started this often within one step is in a crash loop.
const CRASH_LOOP_STARTS: usize = 4;
/// Failures that new files can cause. After a timeout the unit may still be copying data, so it is left alone.
const REVERTIBLE_FAILURE_CODES: [&str; 4] =
    [code::UNIT_FAILED, code::STEP_STUCK, code::CONFIG_REJECTED, code::RELOAD_IGNORED];

/// Files that this run removed as leftovers. A restored configuration may refer to them.
static REMOVED: Mutex<Vec<SavedFile>> = Mutex::new(Vec::new());

/// A file as it was before a change.
#[derive(Serialize, Deserialize)]
pub struct SavedFile {
    path: PathBuf,
    /// `None` if the file did not exist.
    version: Option<FileSnapshot>,
}

#[derive(Serialize, Deserialize)]
struct FileSnapshot {
    content: Vec<u8>,
    owner: String,
    group: String,
    mode: u32,
}

impl SavedFile {
    pub fn read(path: PathBuf) -> Result<Self, Error> {
        let version = match fs::metadata(&path).and_then(|metadata| Ok((fs::read(&path)?, metadata))) {
            Ok((content, metadata)) => {
                let (owner, group) = resources::owner_of(&metadata);
                Some(FileSnapshot { content, owner, group, mode: metadata.mode() & 0o7777 })
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            Err(error) => return Err(Error::file("cannot read", path)(error)),
        };
        Ok(Self { path, version })
    }

    pub fn restore(&self) -> Result<(), Error> {
        match &self.version {
            Some(FileSnapshot { content, owner, group, mode }) => {
                store::replace_with(&self.path, content, *mode, |file| resources::set_owner(file, owner, group))
            }
            None if self.path.exists() => fs::remove_file(&self.path).map_err(Error::file("cannot remove", &self.path)),
            None => Ok(()),
        }
    }

    fn refers_to(&self, other: &Path) -> bool {
        let path = other.display().to_string();
        self.version.as_ref().is_some_and(|version| String::from_utf8_lossy(&version.content).contains(&path))
    }
}

/// The previous versions of the replaced files that one invocation of a unit uses.
#[derive(Default, Serialize, Deserialize)]
struct Checkpoint {
    invocation: PathBuf,
    /// By resource key.
    files: BTreeMap<String, Vec<SavedFile>>,
    /// The unit needs a reload or restart even after these files are restored.
    outdated: bool,
    /// The engine's version or mode changes too, and may convert data that the previous version cannot read.
    irreversible: bool,
}

impl Checkpoint {
    fn load(store: &Store, name: &str) -> Option<Self> {
        let saved: Self = Store::new(DIRECTORY).read(name).ok()??;
        (store.pending_effects().ok()?.contains_key(name) && systemd::invocation(name)? == saved.invocation)
            .then_some(saved)
    }

    fn restore(&self, store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
        let files = || self.files.values().flatten();
        for removed in REMOVED.lock().unwrap_or_else(PoisonError::into_inner).iter() {
            let is_input = validators::for_unit(name).is_some_and(|validator| validator.covers(&removed.path));
            if let Some(old) = &removed.version
                && (is_input || files().any(|file| file.refers_to(&removed.path)))
            {
                file::apply(store, cluster, &removed.path, &old.content, &old.owner, &old.group, old.mode)?;
            }
        }
        files().try_for_each(SavedFile::restore)?;
        unit::mark_reload_pending()?;
        // Otherwise the next plan would report the restored files as drift.
        store.record_fingerprints(self.files.keys().map(|key| (key.clone(), String::new())).collect())
    }

    /// Restores the files of a unit that has not loaded the new files, and clears the restart that they made pending.
    fn restore_unused(&self, store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
        self.restore(store, cluster, name)?;
        if self.outdated { Ok(()) } else { store.clear_pending_effect(name) }
    }
}

fn discard(name: &str) {
    let _ = fs::remove_file(Path::new(DIRECTORY).join(name));
}

pub fn discard_all() {
    let _ = fs::remove_dir_all(DIRECTORY);
}

fn serves_data(name: &str) -> bool {
    components::all().iter().any(|component| component.data_unit() == Some(name))
}

/// Saves the files that a step is about to replace, for each running unit of the cluster that reads them.
fn save(store: &Store, resources: &[Resource]) -> Result<BTreeMap<String, Checkpoint>, Error> {
    let mut saved = BTreeMap::new();
    let units: BTreeSet<_> =
        resources.iter().flat_map(Resource::triggers).map(|trigger| trigger.unit.as_str()).collect();
    for name in units {
        let Some(invocation) = systemd::invocation(name) else { continue };
        if !store.owns(&format!("unit:{name}"))? {
            continue;
        }
        let _guard = store.lock();
        let outdated = store.pending_effects()?.contains_key(name);
        let mut checkpoint =
            Checkpoint::load(store, name).unwrap_or(Checkpoint { invocation, outdated, ..Checkpoint::default() });
        // Uploads can be too large for `/run`. They belong to services, which `rollback` restores.
        for resource in resources.iter().filter(|resource| !matches!(resource, Resource::Upload(_))) {
            let paths = resource.files();
            let is_input = validators::for_unit(name).is_some_and(|it| paths.iter().any(|path| it.covers(path)));
            if !is_input && !resource.triggers().iter().any(|trigger| trigger.unit == name) {
                continue;
            }
            checkpoint.outdated |= paths.is_empty();
            checkpoint.irreversible |= match resource {
                Resource::Package { .. } => true,
                Resource::File { path, .. } => {
                    path.ends_with(wire::engines::DROP_IN_NAME) || (serves_data(name) && !path.exists())
                }
                _ => false,
            };
            if !paths.is_empty() {
                let files = paths.into_iter().map(SavedFile::read).collect::<Result<_, _>>()?;
                checkpoint.files.entry(resource.key()).or_insert(files);
            }
        }
        Store::new(DIRECTORY).write(name, &checkpoint)?;
        saved.insert(name.to_owned(), checkpoint);
    }
    Ok(saved)
}

/// Remembers a file before it is removed as a leftover.
pub fn save_leftover(path: &str) {
    REMOVED.lock().unwrap_or_else(PoisonError::into_inner).extend(SavedFile::read(path.into()));
}

/// Restores the files of units that have not loaded them yet, after the same change has failed on another host.
pub fn restore_pending(store: &Store, cluster: &str, units: &[String]) -> Result<(), Error> {
    for name in units {
        if let Some(checkpoint) = Checkpoint::load(store, name).filter(|checkpoint| !checkpoint.irreversible) {
            checkpoint.restore_unused(store, cluster, name)?;
            discard(name);
        }
    }
    Ok(())
}

/// A unit that a step reloads or restarts with new files.
struct Activation<'a> {
    name: &'a str,
    resource: &'a Resource,
    checkpoint: Checkpoint,
    invocations: BTreeSet<PathBuf>,
}

/// The part of a step that can be reverted.
pub struct Transaction<'a> {
    store: &'a Store,
    step: &'a StepRequest,
    units: Vec<Activation<'a>>,
}

impl<'a> Transaction<'a> {
    pub fn begin(store: &'a Store, act: &'a StepRequest) -> Result<Self, Error> {
        let mut transaction = Self { store, step: act, units: Vec::new() };
        // Services are replaced one by one in `rollback`, possibly with a temporary instance.
        if act.rolls_back {
            return Ok(transaction);
        }
        let mut saved = save(store, &act.resources)?;
        // After a membership change the previous files no longer describe the group. A wait changes nothing.
        let is_wait = |resource: &Resource| matches!(resource, Resource::Kubernetes(NodeOperation::AwaitControlPlane));
        if act.resources.iter().any(|resource| resource.is_action() && !is_wait(resource)) {
            return Ok(transaction);
        }
        for resource in &act.resources {
            if let Some(name) = resource.running_unit()
                && let Some(checkpoint) = saved.remove(name).or_else(|| Checkpoint::load(store, name))
                && !checkpoint.irreversible
                && !checkpoint.files.is_empty()
            {
                transaction.units.push(Activation { name, resource, checkpoint, invocations: BTreeSet::new() });
            }
        }
        Ok(transaction)
    }

    /// Fails if a unit keeps restarting while the step waits. For most unit types a restart succeeds before the engine
    /// has read its files.
    pub fn detect_crash_loop(&mut self) -> Result<(), Error> {
        // Skip the database server, which its recovery restarts on purpose.
        for activation in self.units.iter_mut().filter(|activation| activation.name != host_database::mariadb::UNIT) {
            activation.invocations.extend(systemd::invocation(activation.name));
            if activation.invocations.len() >= CRASH_LOOP_STARTS {
                let log = host_database::mariadb::failure_log(activation.name);
                return Err(Error::Noted(unit::failure_note("restart", activation.name, &log)));
            }
        }
        Ok(())
    }

    /// Reverts the step if it failed. `changed` has the keys of the resources that the step has applied.
    pub fn finish(self, outcome: Result<(), Error>, changed: &[String]) -> Result<(), Error> {
        let outcome = match outcome {
            Err(error) if self.units.is_empty() || !REVERTIBLE_FAILURE_CODES.contains(&error.note().code.as_str()) => {
                return Err(error);
            }
            other => other.map_err(|error| Error::Noted(self.revert(&error.note(), changed))),
        };
        self.step.resources.iter().filter_map(Resource::running_unit).for_each(discard);
        outcome
    }

    fn revert(&self, why: &Note, changed: &[String]) -> Note {
        // If the lock was lost, the new lock holder decides which files the host has.
        if host_system::lock::check_fencing_token(self.store, self.step.token).is_err() {
            return why.clone();
        }
        let errors: Vec<_> = self.units.iter().filter_map(|unit| self.revert_unit(unit, changed).err()).collect();
        let files = self.units.iter().flat_map(|unit| unit.checkpoint.files.values().flatten());
        let files: Vec<_> = files.map(|file| file.path.display().to_string()).collect();
        let note = match errors.first() {
            None => Note::new("rollback-config"),
            Some(error) => Note::new("rollback-config-failed").with_note("error", &error.note()),
        };
        note.with_note("why", why).with("files", files.join(", "))
    }

    fn revert_unit(&self, activation: &Activation<'_>, changed: &[String]) -> Result<(), Error> {
        let Activation { name, resource, checkpoint, .. } = activation;
        let (store, cluster) = (self.store, self.step.cluster.as_str());
        let restarted = systemd::invocation(name).as_ref() != Some(&checkpoint.invocation);
        let running = unit::is_running_state(&systemd::unit(name).active);
        if running && !restarted && !changed.contains(&resource.key()) {
            return checkpoint.restore_unused(store, cluster, name);
        }
        checkpoint.restore(store, cluster, name)?;
        let effect = if restarted { UnitEffect::Restart } else { UnitEffect::Reload };
        // The agent keeps trying to start a unit that it manages.
        let Resource::Unit { enabled, .. } = resource else {
            return if running { store.add_pending_effect(name, effect) } else { Ok(()) };
        };
        store.add_pending_effect(name, effect)?;
        if !running {
            // Stop the unit first, because an automatic restart in progress has read the new files.
            units::apply(store, cluster, (name, None), *enabled, false)?;
        }
        units::apply(store, cluster, (name, None), *enabled, true)
    }
}
