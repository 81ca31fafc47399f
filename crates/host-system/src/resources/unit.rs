//! systemd units: their comparison with the desired state, and the `systemctl` calls that change them.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use wire::{Difference, UnitEffect, UnitFacts, code};

use super::{change, from_changes};
use crate::store::{OriginalState, Store};
use crate::{Error, command, systemd};

/// A unit's properties, as printed by `systemctl show`.
pub type UnitProperties = BTreeMap<String, String>;

/// A database stays `activating` throughout a state transfer, and extends systemd's timeout. This limit is longer than
/// the step's one-hour timeout, which therefore expires first.
const START_TIMEOUT: Duration = Duration::from_secs(3700);

pub fn compare(store: &Store, name: &str, unit: &UnitFacts, enabled: bool, active: bool) -> Result<Difference, Error> {
    if !unit.exists {
        return Ok(if active || enabled { Difference::Missing } else { Difference::None });
    }
    let mut changes = Vec::new();
    if unit.enabled != enabled {
        changes.push(change("enabled", unit.enabled, enabled));
    }
    if !matches_desired_state(&unit.active, active) {
        changes.push(change("active", &unit.active, if active { "active" } else { "inactive" }));
    } else if active && let Some(effect) = store.pending_effects()?.get(name) {
        changes.push(change("owes", effect_name(*effect), ""));
    }
    Ok(from_changes(changes))
}

/// The name of a pending reload or restart in a comparison.
pub fn effect_name(effect: UnitEffect) -> &'static str {
    match effect {
        UnitEffect::Reload => "reload",
        UnitEffect::Restart => "restart",
    }
}

/// A unit that is still starting counts as not running: its step waits for it.
pub fn is_running_state(state: &str) -> bool {
    matches!(state, "active" | "reloading" | "refreshing")
}

/// An activating or deactivating unit is neither running nor stopped: it does not serve, but has its data open.
fn matches_desired_state(state: &str, active: bool) -> bool {
    if active {
        is_running_state(state)
    } else {
        !is_running_state(state) && !matches!(state, "activating" | "deactivating")
    }
}

/// Whether systemd reports the unit as fully stopped: not running, starting or stopping.
pub fn is_stopped(name: &str) -> bool {
    // systemd keeps this link from before a service's first process starts until its last one has exited.
    let has_invocation = fs::symlink_metadata(format!("/run/systemd/units/invocation:{name}")).is_ok();
    if name.ends_with(".service") && !has_invocation {
        return true;
    }
    let properties = systemd::show(name);
    let is = |property: &str, value: &str| properties.get(property).is_some_and(|s| s == value);
    is("LoadState", "not-found") || is("ActiveState", "inactive") || is("ActiveState", "failed")
}

/// Reloads systemd if necessary, and records the unit's original state in the manifest. Returns the unit's properties
/// and facts. Pass `properties` if they were just read from systemd.
pub fn prepare(
    store: &Store,
    cluster: &str,
    name: &str,
    properties: Option<UnitProperties>,
) -> Result<(UnitProperties, UnitFacts), Error> {
    // One caller at a time reloads systemd. Later callers find the reload already done.
    static RELOADING: Mutex<()> = Mutex::new(());
    let _guard = RELOADING.lock().unwrap_or_else(PoisonError::into_inner);
    let properties = reload_if_needed(name, properties)?;
    let unit = systemd::facts_from_properties(name, &properties);
    store.record_original(cluster, &format!("unit:{name}"), || {
        Ok(OriginalState::Unit { enabled: unit.enabled, active: is_running_state(&unit.active) })
    })?;
    Ok((properties, unit))
}

/// Reloads systemd for a drop-in that triggers no restart, so that the drop-in applies at the unit's next start.
pub fn reload_for_drop_in(store: &Store, cluster: &str, path: &Path) -> Result<(), Error> {
    let unit_in = |directory: &str| path.parent()?.strip_prefix(directory).ok()?.to_str()?.strip_suffix(".d");
    // Drop-ins in this directory are for units of other components or the system, whose steps would not notice them.
    if unit_in(wire::LOCAL_UNITS).is_some_and(|unit| systemd::unit(unit).exists) {
        return systemd::reload();
    }
    let Some(unit) = unit_in(DIRECTORY) else { return Ok(()) };
    let deployed = store.manifest()?.is_some_and(|manifest| manifest.came_up.iter().any(|other| other == unit));
    if deployed { prepare(store, cluster, unit, None).map(drop) } else { Ok(()) }
}

/// Disables a unit at boot, so that only Quorate starts it.
pub fn disable_at_boot(store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
    let (_, unit) = prepare(store, cluster, name, None)?;
    if unit.enabled && unit.exists { enable(name, false) } else { Ok(()) }
}

/// Where unit files and drop-ins are written.
pub const DIRECTORY: &str = "/etc/systemd/system";
/// Marks a pending systemd reload. A reboot clears it, and systemd then reads all units anyway.
const RELOAD_PENDING_FILE: &str = "/run/quorate/units-changed";
const RELOAD_IN_PROGRESS_FILE: &str = "/run/quorate/units-being-read";

/// Records a pending systemd reload before a unit file is written. `NeedDaemonReload` misses the first drop-in
/// directory of a unit that is already loaded.
pub fn mark_reload_pending() -> Result<(), Error> {
    super::file::write_flag(Path::new(RELOAD_PENDING_FILE), "")
}

/// Reloads systemd if unit files were written, or if it does not know this unit.
fn reload_if_needed(name: &str, properties: Option<UnitProperties>) -> Result<UnitProperties, Error> {
    let outdated = |properties: &UnitProperties| {
        properties.get("NeedDaemonReload").is_some_and(|v| v == "yes")
            || properties.get("LoadState").is_none_or(|v| v == "not-found")
    };
    // A unit with only the distribution's files ignores `RELOAD_PENDING_FILE`; `NeedDaemonReload` detects its changes.
    let directory = Path::new(DIRECTORY);
    let has_own_files = directory.join(name).exists() || directory.join(format!("{name}.d")).exists();
    // A write during the reload creates a new marker. If the helper dies, `RELOAD_IN_PROGRESS_FILE` remains.
    let is_marked = has_own_files
        && (fs::rename(RELOAD_PENDING_FILE, RELOAD_IN_PROGRESS_FILE).is_ok()
            || fs::exists(RELOAD_IN_PROGRESS_FILE).unwrap_or(false));
    // Another caller may have reloaded systemd since `properties` was read.
    let properties = properties.filter(|properties| !outdated(properties)).unwrap_or_else(|| systemd::show(name));
    if is_marked || outdated(&properties) {
        systemd::reload()?;
        let _ = fs::remove_file(RELOAD_IN_PROGRESS_FILE);
        return Ok(systemd::show(name));
    }
    Ok(properties)
}

/// Kills every process of a unit, and waits until it is inactive.
pub fn kill(name: &str) -> Result<(), Error> {
    let _ = command::run("systemctl", &["kill", "-s", "KILL", name], command::DEFAULT_TIMEOUT);
    command::run_checked("systemctl", &["stop", name], command::DEFAULT_TIMEOUT).map(|_| ())
}

pub fn enable(name: &str, enabled: bool) -> Result<(), Error> {
    let verb = if enabled { "enable" } else { "disable" };
    command::run_checked("systemctl", &["--no-reload", verb, name], command::DEFAULT_TIMEOUT).map(|_| ())
}

/// Runs `systemctl` with a verb. The error includes the last lines of the unit's journal.
pub fn systemctl(verb: &str, name: &str) -> Result<(), Error> {
    systemctl_with(&[verb], verb, name, journal_tail)
}

/// Runs `systemctl` with these arguments. A failure is reported under `verb`, with the text that `log` returns.
pub fn systemctl_with(arguments: &[&str], verb: &str, name: &str, log: fn(&str) -> String) -> Result<(), Error> {
    let Err(error) = command::run_checked("systemctl", &[arguments, &[name]].concat(), START_TIMEOUT) else {
        return Ok(());
    };
    Err(Error::Noted(failure_note(verb, name, &log(name)).with("error", error)))
}

pub fn failure_note(verb: &str, name: &str, log: &str) -> wire::Note {
    wire::Note::new(code::UNIT_FAILED).with("unit", name).with("verb", verb).with("log", log)
}

/// The `[ALERT]` and `[emerg]` lines at the end of the unit's journal, or else all of its last lines.
pub fn journal_tail(name: &str) -> String {
    let read =
        command::run("journalctl", &["-u", name, "-n", "8", "--no-pager", "-o", "cat"], command::DEFAULT_TIMEOUT);
    let text = read.map(|output| output.stdout).unwrap_or_default();
    let alerts: Vec<_> = text.lines().filter(|line| line.contains("[ALERT]") || line.contains("[emerg]")).collect();
    if alerts.is_empty() { text.trim().replace('\n', "; ") } else { alerts.join("; ") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_in_transition_is_neither_running_nor_stopped() {
        let results = |state| [true, false].map(|active| matches_desired_state(state, active));
        assert_eq!(["active", "reloading"].map(results), [[true, false]; 2]);
        assert_eq!(["activating", "deactivating"].map(results), [[false, false]; 2]);
        assert_eq!(["inactive", "failed"].map(results), [[false, true]; 2]);
    }
}
