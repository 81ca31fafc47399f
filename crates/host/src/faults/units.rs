//! Kills, freezes and stops units, and restores them.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::{Duration, Instant};

use host_database::mariadb::systemctl;
use host_system::command::{self, DEFAULT_TIMEOUT};
use host_system::procfs::{Process, cgroups, pids, systemd_path, unit_processes, unit_property};
use host_system::resources::unit::is_running_state;
use host_system::{Error, systemd};
use retry::Retry;
use wire::Note;

use super::not_undone_error;

/// How long processes may take to exit or stop. A process finishes its current disk write first.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// After this long, a process that has not stopped is assumed to be waiting for a stopped process.
const DEADLOCK_TIMEOUT: Duration = Duration::from_millis(250);
/// Prefixes of the units that are needed to reach the host and to undo faults.
const PROTECTED_PREFIXES: [&str; 5] = ["ssh", "systemd-", "dbus", super::PREFIX, "user@"];

/// Refuses a unit that is protected or not running. Returns the units to start again after the fault: this unit, and
/// the units that systemd stops along with it.
pub fn check(unit: &str) -> Result<Vec<String>, Error> {
    let is_valid_name =
        unit.ends_with(".service") && unit.bytes().all(|b| b.is_ascii_alphanumeric() || b"@._:-\\".contains(&b));
    if !is_valid_name || is_protected(unit) {
        return Err(Error::Noted(Note::new("fault-unit-refused").with("unit", unit)));
    }
    let state = active_state(unit);
    if !is_running_state(&state) {
        return Err(Error::Noted(Note::new("fault-unit-not-running").with("unit", unit).with("state", state)));
    }
    let mut units = vec![unit.to_owned()];
    let related = unit_property(unit, "RequiredBy,BoundBy,ConsistsOf")?;
    let dependents =
        related.split_whitespace().filter(|u| u.ends_with(".service") && is_running_state(&active_state(u)));
    units.extend(dependents.map(str::to_owned));
    Ok(units)
}

fn is_protected(unit: &str) -> bool {
    PROTECTED_PREFIXES.iter().any(|p| unit.starts_with(p))
}

/// The services with open files on this device, which may exit when its filesystem is full.
pub fn services_using(device: u64) -> Result<Vec<String>, Error> {
    let is_on_device = |path: &Path| fs::metadata(path).is_ok_and(|m| m.dev() == device);
    let uses = |pid: &u32| {
        let process = Path::new("/proc").join(pid.to_string());
        let files = fs::read_dir(process.join("fd")).into_iter().flatten().flatten();
        is_on_device(&process.join("cwd")) || files.into_iter().any(|f| is_on_device(&f.path()))
    };
    let services = pids()?.filter_map(|pid| uses(&pid).then(|| service_of(&cgroups(pid))).flatten());
    let services: BTreeSet<String> = services.filter(|s| !is_protected(s)).collect();
    Ok(services.into_iter().collect())
}

/// Extracts the service name from the content of `/proc/PID/cgroup`.
fn service_of(groups: &str) -> Option<String> {
    let paths = groups.lines().filter_map(systemd_path);
    paths.filter_map(|p| p.split('/').find(|part| part.ends_with(".service"))).map(str::to_owned).next()
}

/// SIGKILL to every process of the unit; returns when they are gone. systemd may have started others by then.
pub fn kill(unit: &str) -> Result<(), Error> {
    let before = unit_processes(unit)?;
    command::run_checked("systemctl", &["kill", "--signal=KILL", "--", unit], DEFAULT_TIMEOUT)?;
    wait(unit, || Ok(before.iter().all(Process::has_exited)))
}

/// SIGSTOP to every process of the unit; returns when all of them are stopped.
pub fn freeze(unit: &str) -> Result<(), Error> {
    let mut since = Instant::now();
    wait(unit, || {
        // Repeated for processes that were forked while the others were being stopped.
        signal_stop(unit)?;
        let processes = unit_processes(unit)?;
        if !processes.is_empty() && processes.iter().all(|p| p.is_stopped() || p.is_zombie_or_dead()) {
            return Ok(true);
        }
        // After vfork(2), the parent handles no signal until its child calls exec, which a stopped child never does.
        // Let both continue briefly.
        if since.elapsed() >= DEADLOCK_TIMEOUT {
            command::run("systemctl", &["kill", "--signal=CONT", "--", unit], DEFAULT_TIMEOUT)?;
            since = Instant::now();
        }
        Ok(false)
    })
}

pub fn signal_stop(unit: &str) -> Result<(), Error> {
    command::run_checked("systemctl", &["kill", "--signal=STOP", "--", unit], DEFAULT_TIMEOUT).map(drop)
}

/// SIGCONT to every process of the unit; returns when none of them is stopped.
pub fn thaw(unit: &str) -> Result<(), Error> {
    wait(unit, || {
        if !unit_processes(unit)?.iter().any(Process::is_stopped) {
            return Ok(true);
        }
        // Ignores the exit status: `systemctl kill` fails if the last process has just exited.
        command::run("systemctl", &["kill", "--signal=CONT", "--", unit], DEFAULT_TIMEOUT)?;
        Ok(false)
    })
    .map_err(|_| not_undone_error(unit))
}

pub fn stop(unit: &str) -> Result<(), Error> {
    systemctl("stop", unit)
}

/// Starts the units that are not running, and waits until they run.
pub fn start_all(units: &[String]) -> Result<(), Error> {
    for unit in units {
        let state = systemd::unit(unit);
        if !is_running_state(&state.active) && state.exists {
            match start(unit) {
                // systemd only waits for a start in progress, and a start that began during the fault may still fail.
                Err(_) if state.active == "activating" => start(unit)?,
                started => started?,
            }
        }
    }
    Ok(())
}

fn start(unit: &str) -> Result<(), Error> {
    // Clear the start rate limit of a unit that has failed repeatedly.
    command::run("systemctl", &["reset-failed", "--", unit], DEFAULT_TIMEOUT)?;
    systemctl("start", unit)?;
    // A unit whose conditions are not met is started later by another process: the agent starts a replicated database's
    // server once it has a role. That process may also stop the unit again meanwhile.
    let settled = || {
        let state = systemd::show(unit);
        let field = |name: &str| state.get(name).map(String::as_str).unwrap_or_default();
        Ok(is_running_state(field("ActiveState")) || field("ConditionResult") == "no")
    };
    wait(unit, settled).map_err(|_| not_undone_error(unit))
}

fn active_state(unit: &str) -> String {
    systemd::show(unit).remove("ActiveState").unwrap_or_default()
}

fn wait(unit: &str, mut done: impl FnMut() -> Result<bool, Error>) -> Result<(), Error> {
    let retry = Retry::new(SETTLE_TIMEOUT, POLL_INTERVAL);
    while !done()? {
        if !retry.pause() {
            return Err(Error::Noted(Note::new("fault-no-effect").with("unit", unit)));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_service_is_read_from_the_cgroup() {
        let hybrid = "9:cpu:/\n1:name=systemd:/system.slice/mariadb.service/inner\n0::/";
        assert_eq!(service_of(hybrid).as_deref(), Some("mariadb.service"));
        assert_eq!(service_of("0::/user.slice/user-0.slice/session-1.scope"), None);
    }

    #[test]
    fn protected_units_and_invalid_names_are_refused() {
        for unit in
            ["ssh.service", "systemd-journald.service", "dbus.service", "quorate-drill-1.service", "a.timer", "a b"]
        {
            let error = check(unit).unwrap_err().note();
            assert_eq!(error.code, "fault-unit-refused", "{unit}");
        }
    }
}
