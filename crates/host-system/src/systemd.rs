//! Queries systemd for the state of units.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use wire::UnitFacts;

use crate::{Error, command};

/// Equals systemd's timeout for the generators that a reload runs.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(90);

pub fn reload() -> Result<(), Error> {
    command::run_checked("systemctl", &["daemon-reload"], RELOAD_TIMEOUT).map(drop)
}

/// How long a unit has been starting.
pub fn starting_for(name: &str) -> Duration {
    let since = command::run(
        "systemctl",
        &["show", "-p", "InactiveExitTimestampMonotonic", "--value", name],
        command::DEFAULT_TIMEOUT,
    )
    .ok()
    .and_then(|o| o.stdout.trim().parse::<u64>().ok())
    .map_or(Duration::ZERO, Duration::from_micros);
    let now = rustix::time::clock_gettime(rustix::time::ClockId::Monotonic);
    Duration::from_secs(now.tv_sec.try_into().unwrap_or(0)).saturating_sub(since)
}

/// Whether a unit has a stop job. The unit keeps running until the units ordered after it have stopped.
pub fn has_stop_job(name: &str) -> bool {
    let jobs = command::run("systemctl", &["list-jobs", "--no-legend", "--full", "--", name], command::DEFAULT_TIMEOUT);
    jobs.is_ok_and(|jobs| jobs.stdout.lines().any(|job| job.split_whitespace().nth(2) == Some("stop")))
}

/// Disables core dumps of a daemon with `WatchdogSec=`. systemd 239 ignores `WatchdogSignal=SIGKILL` and sends SIGABRT,
/// so the restart would wait for a core dump, which also contains keys. The limit is 1 because the kernel ignores 0 if
/// dumps are piped to a program.
pub fn disable_core_dumps() {
    let limit = Rlimit { current: Some(1), ..getrlimit(Resource::Core) };
    // This fails only if the hard limit is 0, with which no dump is stored either.
    let _ = setrlimit(Resource::Core, limit);
}

/// The unit's invocation ID, which changes with each start; `None` while it is stopped.
pub fn invocation(name: &str) -> Option<std::path::PathBuf> {
    fs::read_link(format!("/run/systemd/units/invocation:{name}")).ok()
}

/// A unit's state as reported by systemd.
pub fn unit(name: &str) -> UnitFacts {
    facts_from_properties(name, &show(name))
}

/// Like [`unit()`], for several units at once.
pub fn units(names: &[&str]) -> BTreeMap<String, UnitFacts> {
    // Takes a third of the time of `show`, for which systemd computes every property of each unit.
    let list = [&["list-units", "--all", "--plain", "--no-legend", "--full", "--"], names].concat();
    let output = command::run_checked("systemctl", &list, command::DEFAULT_TIMEOUT);
    let mut units = output.as_ref().map(|o| parse_unit_list(&o.stdout)).unwrap_or_default();
    // A unit that systemd has not loaded is not running.
    for name in names.iter().filter(|name| output.is_ok() && has_own_file(name)) {
        let inactive = || UnitFacts { exists: true, enabled: is_enabled(name), active: "inactive".to_owned() };
        units.entry((*name).to_owned()).or_insert_with(inactive);
    }
    // The remaining names may be aliases.
    let rest: Vec<_> = names.iter().copied().filter(|name| !units.contains_key(*name)).collect();
    if !rest.is_empty() {
        // The output has one paragraph for each unit, in the order of the arguments.
        let text = show_output(&rest);
        let unit_properties = text.split("\n\n").map(parse_properties);
        units.extend(
            rest.iter()
                .zip(unit_properties)
                .map(|(name, values)| ((*name).to_owned(), facts_from_properties(name, &values))),
        );
    }
    units
}

/// Whether the first file in systemd's search path with this name is a regular file, not an alias link.
fn has_own_file(name: &str) -> bool {
    let directories = ["/etc", "/run", "/usr/local/lib", "/lib", "/usr/lib"].into_iter();
    let mut found = directories.filter_map(|top| fs::symlink_metadata(format!("{top}/systemd/system/{name}")).ok());
    found.next().is_some_and(|file| file.is_file())
}

fn parse_unit_list(text: &str) -> BTreeMap<String, UnitFacts> {
    let unit = |line: &str| {
        let mut words = line.split_whitespace();
        let (name, load, active) = (words.next()?, words.next()?, words.next()?);
        let unit = UnitFacts { exists: load != "not-found", enabled: is_enabled(name), active: active.to_owned() };
        Some((name.to_owned(), unit))
    };
    text.lines().filter_map(unit).collect()
}

pub fn facts_from_properties(name: &str, properties: &BTreeMap<String, String>) -> UnitFacts {
    UnitFacts {
        exists: properties.get("LoadState").is_some_and(|s| s != "not-found"),
        enabled: is_enabled(name),
        active: properties.get("ActiveState").cloned().unwrap_or_default(),
    }
}

/// Whether a unit starts at boot, because another unit wants or requires it. The links are read directly, because
/// systemd keeps reporting the state as of its last reload.
fn is_enabled(name: &str) -> bool {
    let linked = |directory: &fs::DirEntry| {
        let kind = directory.path().extension().is_some_and(|e| e == "wants" || e == "requires");
        kind && fs::symlink_metadata(directory.path().join(name)).is_ok()
    };
    ["/etc/systemd/system", "/run/systemd/system"]
        .iter()
        .any(|root| fs::read_dir(root).into_iter().flatten().flatten().any(|d| linked(&d)))
}

/// The unit's properties that Quorate uses, from `systemctl show`.
pub fn show(name: &str) -> BTreeMap<String, String> {
    parse_properties(&show_output(&[name]))
}

fn show_output(names: &[&str]) -> String {
    const PROPERTIES: &str = "LoadState,ActiveState,SubState,InactiveEnterTimestampMonotonic,NeedDaemonReload,Result,\
                              CanReload,ConditionResult,MainPID";
    let arguments = [&["show", "-p", PROPERTIES, "--"], names].concat();
    command::run("systemctl", &arguments, command::DEFAULT_TIMEOUT).map(|o| o.stdout).unwrap_or_default()
}

fn parse_properties(text: &str) -> BTreeMap<String, String> {
    text.lines().filter_map(|l| l.split_once('=')).map(|(k, v)| (k.to_owned(), v.to_owned())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_unit_list_is_parsed() {
        let units = parse_unit_list(
            "a.service loaded activating start start An example\nb.socket not-found inactive dead b.socket\n\n",
        );
        let parsed: Vec<_> =
            units.iter().map(|(name, unit)| (name.as_str(), unit.exists, unit.active.as_str())).collect();
        assert_eq!(parsed, [("a.service", true, "activating"), ("b.socket", false, "inactive")]);
    }
}
