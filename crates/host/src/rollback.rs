//! Updates a unit, and keeps or restores its previous version if the new one fails.
//!
//! A zero-downtime update uses a temporary instance, not blue-green slots. That instance serves on the service's spare
//! port while the main instance restarts. This costs a second start, but leaves one unit on one port and no slot state.

use std::path::PathBuf;

use host_database::mariadb;
use host_system::resources::unit;
use host_system::store::Store;
use host_system::{Error, command, systemd};
use wire::{Note, Resource, StepRequest, UnitEffect, code};

use crate::last_start::{note_with_log, note_with_reason};
use crate::revert::SavedFile;
use crate::units;

/// The state before a step: its files, and its units that were running. Never written to disk, as it has secrets.
struct PreviousState<'a> {
    files: Vec<SavedFile>,
    running: Vec<&'a str>,
    /// The running units that already had a pending restart or reload.
    outdated: Vec<&'a str>,
    invocations: Vec<Option<PathBuf>>,
}

fn units(step: &StepRequest) -> impl Iterator<Item = &str> {
    step.resources.iter().filter_map(|resource| match resource {
        Resource::Unit { name, .. } => Some(name.as_str()),
        _ => None,
    })
}

/// Splits a step into one part per unit, with the resources that affect that unit.
pub fn by_unit(step: &StepRequest) -> Vec<StepRequest> {
    let part = |name: &str| {
        let key = format!("unit:{name}");
        let affects_unit = |resource: &&Resource| {
            resource.key() == key || resource.triggers().iter().any(|trigger| trigger.unit == name)
        };
        StepRequest { resources: step.resources.iter().filter(affects_unit).cloned().collect(), ..step.clone() }
    };
    units(step).map(part).collect()
}

/// Applies one part from [`by_unit`]. If the unit is running and has a spare port, the new version must first work on
/// that port, and serves there while the old one is replaced.
pub fn replace(
    store: &Store,
    part: &StepRequest,
    mut apply: impl FnMut(&StepRequest) -> Result<(), Error>,
) -> Result<(), Error> {
    if units(part).any(is_only_instance) {
        return Ok(());
    }
    let previous = PreviousState::capture(store, part)?;
    let (units, files) = part.resources.iter().cloned().partition(Resource::is_unit);
    let [files, units] = [files, units].map(|resources| StepRequest { resources, ..part.clone() });
    let restore = |error| previous.restore(store, &part.cluster, error);
    apply(&files).map_err(restore)?;
    let pending = store.pending_effects()?;
    let replaced = previous.running.iter().find(|unit| pending.contains_key(**unit));
    let Some((old, temporary)) = replaced.and_then(|unit| Some((*unit, host_service::temporary_unit(unit)?))) else {
        return apply(&units).map_err(restore);
    };
    let set_active = |active| units::apply(store, &part.cluster, (&temporary, None), false, active);
    // A temporary instance left by an earlier run may be of another version, so force a restart.
    let result = store
        .add_pending_effect(&temporary, UnitEffect::Restart)
        .and_then(|()| set_active(true))
        .and_then(|()| apply(&units));
    let result = match result {
        Err(error) if is_lock_lost(&error) => return Err(error),
        Err(error) if previous.invocations.contains(&systemd::invocation(old)) => {
            Err(previous.restore_after_temporary_failure(store, error))
        }
        result => result.map_err(restore),
    };
    if is_only_instance(&temporary) {
        let note =
            |error: Error| Note::new("rollback-stands-in").with_note("why", &error.note()).with("unit", &temporary);
        return result.map_err(|error| Error::Noted(note(error)));
    }
    let stopped = set_active(false);
    let _ = command::run("systemctl", &["reset-failed", &temporary], command::DEFAULT_TIMEOUT);
    result.and(stopped)
}

/// Whether this is a running temporary instance whose main instance is down, so that no other instance serves on this
/// host.
fn is_only_instance(name: &str) -> bool {
    let runs = |name: &str| unit::is_running_state(&systemd::unit(name).active);
    wire::service::main_unit_of_spare(name).is_some_and(|server| runs(name) && !runs(&server))
}

/// After a lost lock nothing is rolled back: the new lock holder decides what runs.
fn is_lock_lost(error: &Error) -> bool {
    error.note().code == code::LOCK_LOST
}

impl<'a> PreviousState<'a> {
    /// Captures the state before the step. Stops a unit in a restart loop, which would continue with its old files.
    fn capture(store: &Store, step: &'a StepRequest) -> Result<Self, Error> {
        let mut running = Vec::new();
        for name in units(step) {
            host_service::hooks::await_announced(name);
            match systemd::unit(name).active.as_str() {
                "activating" | "deactivating" => mariadb::systemctl("stop", name)?,
                state if unit::is_running_state(state) => running.push(name),
                _ => {}
            }
        }
        let files = step.resources.iter().flat_map(Resource::files).map(SavedFile::read).collect::<Result<_, _>>()?;
        let pending = store.pending_effects()?;
        let outdated = running.iter().copied().filter(|name| pending.contains_key(*name)).collect();
        let invocations = running.iter().map(|name| systemd::invocation(name)).collect();
        Ok(Self { files, running, outdated, invocations })
    }

    /// Restores the files after the temporary instance has failed while the main instance still runs. Returns the error
    /// to report.
    fn restore_after_temporary_failure(&self, store: &Store, error: Error) -> Error {
        let why = note_with_log(&error);
        let mut current = self.running.iter().filter(|name| !self.outdated.contains(name));
        match self.restore_files().and_then(|()| current.try_for_each(|name| store.clear_pending_effect(name))) {
            Ok(()) if why.code != code::STEP_CANCELLED => {
                Error::Noted(Note::new("rollback-beside").with_note("why", &why))
            }
            _ => error,
        }
    }

    /// Rolls back after a failed update. Returns the error to report.
    fn restore(&self, store: &Store, cluster: &str, error: Error) -> Error {
        if is_lock_lost(&error) {
            return error;
        }
        let why = note_with_log(&error);
        if self.files.is_empty() {
            return Error::Noted(Note::new("rollback-nothing").with_note("why", &why));
        }
        Error::Noted(match self.roll_back(store, cluster) {
            Ok(()) => Note::new("rollback-done").with_note("why", &why),
            Err(error) => {
                Note::new("rollback-failed").with_note("why", &why).with_note("error", &note_with_reason(&error))
            }
        })
    }

    fn roll_back(&self, store: &Store, cluster: &str) -> Result<(), Error> {
        for name in &self.running {
            store.add_pending_effect(name, UnitEffect::Restart)?;
            if !unit::is_running_state(&systemd::unit(name).active) {
                mariadb::systemctl("stop", name)?;
            }
        }
        self.restore_files()?;
        self.running.iter().try_for_each(|name| units::apply(store, cluster, (name, None), true, true))
    }

    fn restore_files(&self) -> Result<(), Error> {
        self.files.iter().try_for_each(SavedFile::restore)?;
        unit::mark_reload_pending()
    }
}
