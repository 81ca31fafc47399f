//! systemd units: their comparison with the desired state, and the `systemctl` calls that change them.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use wire::{Difference, UnitEffect, UnitFacts, code};

use super::{change, differs};
use crate::store::{Before, Store};
use crate::{Error, command, systemd};

/// What systemd says of a unit, by property.
pub type Shown = BTreeMap<String, String>;

/// A database that copies its state from another is starting all the while, and tells systemd to wait for it. The step's own
/// limit, an hour for that, comes first.
const START: Duration = Duration::from_secs(3700);

pub fn compare(store: &Store, name: &str, unit: &UnitFacts, enabled: bool, active: bool) -> Result<Difference, Error> {
    if !unit.exists {
        return Ok(if active || enabled { Difference::Missing } else { Difference::None });
    }
    let mut changes = Vec::new();
    if unit.enabled != enabled {
        changes.push(change("enabled", unit.enabled, enabled));
    }
    if !is_as_wanted(&unit.active, active) {
        changes.push(change("active", &unit.active, if active { "active" } else { "inactive" }));
    } else if active && let Some(effect) = store.debts()?.get(name) {
        changes.push(change("owes", word(*effect), ""));
    }
    Ok(differs(changes))
}

/// What a unit owes, as comparisons tell it.
pub fn word(effect: UnitEffect) -> &'static str {
    match effect {
        UnitEffect::Reload => "reload",
        UnitEffect::Restart => "restart",
    }
}

/// A unit that is still starting counts as not running: its step waits for it.
pub fn runs(active: &str) -> bool {
    matches!(active, "active" | "reloading" | "refreshing")
}

/// One that is starting or ending is neither: it does not serve, and has its data open.
fn is_as_wanted(state: &str, active: bool) -> bool {
    if active { runs(state) } else { !runs(state) && !matches!(state, "activating" | "deactivating") }
}

/// Whether nothing of a unit runs, comes or goes, as far as systemd says so.
pub fn at_rest(name: &str) -> bool {
    // Here systemd notes a service before its first process begins, until the last one has ended.
    let noted = fs::symlink_metadata(format!("/run/systemd/units/invocation:{name}")).is_ok();
    if name.ends_with(".service") && !noted {
        return true;
    }
    let shown = systemd::show(name);
    let is = |property: &str, word: &str| shown.get(property).is_some_and(|s| s == word);
    is("LoadState", "not-found") || is("ActiveState", "inactive") || is("ActiveState", "failed")
}

/// Makes systemd know what the unit's files say, and notes how it was. What systemd says of it, which may be `shown` already.
pub fn prepare(store: &Store, cluster: &str, name: &str, shown: Option<Shown>) -> Result<(Shown, UnitFacts), Error> {
    // systemd reads its units again for one caller at a time; later ones find it done.
    static RELOADING: Mutex<()> = Mutex::new(());
    let _one = RELOADING.lock().unwrap_or_else(PoisonError::into_inner);
    let shown = read_changed_units(name, shown)?;
    let unit = systemd::understood(name, &shown);
    store.own(cluster, &format!("unit:{name}"), || {
        Ok(Before::Unit { enabled: unit.enabled, active: runs(&unit.active) })
    })?;
    Ok((shown, unit))
}

/// Makes systemd read a drop-in that restarts nothing, so that it applies when the unit next starts for any reason.
pub fn read_drop_in(store: &Store, cluster: &str, path: &Path) -> Result<(), Error> {
    let unit_in = |directory: &str| path.parent()?.strip_prefix(directory).ok()?.to_str()?.strip_suffix(".d");
    // These are for units of other components, or of the system, whose steps would not notice the change.
    if unit_in(wire::LOCAL_UNITS).is_some_and(|unit| systemd::unit(unit).exists) {
        return systemd::reload();
    }
    let Some(unit) = unit_in(DIRECTORY) else { return Ok(()) };
    let deployed = store.manifest()?.is_some_and(|manifest| manifest.came_up.iter().any(|other| other == unit));
    if deployed { prepare(store, cluster, unit, None).map(drop) } else { Ok(()) }
}

/// Has a unit start not at boot but when this program says so.
pub fn take_over(store: &Store, cluster: &str, name: &str) -> Result<(), Error> {
    let (_, unit) = prepare(store, cluster, name, None)?;
    if unit.enabled && unit.exists { enable(name, false) } else { Ok(()) }
}

/// Where unit files and what is added to them are written.
pub const DIRECTORY: &str = "/etc/systemd/system";
/// Unit files were written that systemd has not read yet. It goes with a reboot, as what systemd knows does.
const CHANGED: &str = "/run/quorate/units-changed";
const TAKEN: &str = "/run/quorate/units-being-read";

/// Notes, before a unit file is written, that systemd must read its units again. Its own `NeedDaemonReload` says nothing
/// of the first directory of additions to a unit that it has read already.
pub fn note_change() -> Result<(), Error> {
    super::file::write_flag(Path::new(CHANGED), "")
}

/// Makes systemd read its units again if some were written, or if it does not know this one.
fn read_changed_units(name: &str, shown: Option<Shown>) -> Result<Shown, Error> {
    let outdated = |shown: &Shown| {
        shown.get("NeedDaemonReload").is_some_and(|v| v == "yes")
            || shown.get("LoadState").is_none_or(|v| v == "not-found")
    };
    // A unit of the distribution's alone is as systemd read it; its own word covers what others change of it.
    let here = Path::new(DIRECTORY);
    let written = here.join(name).exists() || here.join(format!("{name}.d")).exists();
    // What is written while systemd reads is noted again; a helper that dies meanwhile leaves the other note.
    let noted = written && (fs::rename(CHANGED, TAKEN).is_ok() || fs::exists(TAKEN).unwrap_or(false));
    // Another caller may have had it read them since.
    let shown = shown.filter(|shown| !outdated(shown)).unwrap_or_else(|| systemd::show(name));
    if noted || outdated(&shown) {
        systemd::reload()?;
        let _ = fs::remove_file(TAKEN);
        return Ok(systemd::show(name));
    }
    Ok(shown)
}

/// Ends every process of a unit and sees it inactive.
pub fn kill(name: &str) -> Result<(), Error> {
    let _ = command::run("systemctl", &["kill", "-s", "KILL", name], command::SHORT);
    command::succeed("systemctl", &["stop", name], command::SHORT).map(|_| ())
}

pub fn enable(name: &str, enabled: bool) -> Result<(), Error> {
    let verb = if enabled { "enable" } else { "disable" };
    command::succeed("systemctl", &["--no-reload", verb, name], command::SHORT).map(|_| ())
}

/// Runs a verb; its failure carries the last lines of the unit's journal.
pub fn systemctl(verb: &str, name: &str) -> Result<(), Error> {
    systemctl_with(&[verb], verb, name, journal_tail)
}

/// Runs `systemctl` with these arguments. A failure is reported as one of `verb`, with the reason that `log` finds.
pub fn systemctl_with(arguments: &[&str], verb: &str, name: &str, log: fn(&str) -> String) -> Result<(), Error> {
    let Err(error) = command::succeed("systemctl", &[arguments, &[name]].concat(), START) else { return Ok(()) };
    Err(Error::Noted(failure(verb, name, &log(name)).with("error", error)))
}

pub fn failure(verb: &str, name: &str, log: &str) -> wire::Note {
    wire::Note::new(code::UNIT_FAILED).with("unit", name).with("verb", verb).with("log", log)
}

/// The alerts among the last lines of the unit's journal, or else all of those lines.
pub fn journal_tail(name: &str) -> String {
    let read = command::run("journalctl", &["-u", name, "-n", "8", "--no-pager", "-o", "cat"], command::SHORT);
    let text = read.map(|output| output.stdout).unwrap_or_default();
    let alerts: Vec<_> = text.lines().filter(|line| line.contains("[ALERT]") || line.contains("[emerg]")).collect();
    if alerts.is_empty() { text.trim().replace('\n', "; ") } else { alerts.join("; ") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_on_its_way_is_neither_running_nor_stopped() {
        let judged = |state| [true, false].map(|active| is_as_wanted(state, active));
        assert_eq!(["active", "reloading"].map(judged), [[true, false]; 2]);
        assert_eq!(["activating", "deactivating"].map(judged), [[false, false]; 2]);
        assert_eq!(["inactive", "failed"].map(judged), [[false, true]; 2]);
    }
}
