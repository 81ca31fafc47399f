//! Units that are killed, frozen or stopped, and brought back.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::{Duration, Instant};

use host_database::mariadb::systemctl;
use host_system::command::{self, SHORT};
use host_system::procfs::{Process, groups, pids, processes, property, systemd_path};
use host_system::resources::unit::runs;
use host_system::{Error, systemd};
use wire::Note;

use super::not_undone;

/// How long processes may take to end or to stand still: one in the middle of a disk write does so after it.
const SETTLE: Duration = Duration::from_secs(10);
const STEP: Duration = Duration::from_millis(5);
/// After this long, who does not stand still waits for somebody who does.
const KNOT: Duration = Duration::from_millis(250);
/// What the host is reached and healed through.
const PROTECTED: [&str; 5] = ["ssh", "systemd-", "dbus", super::PREFIX, "user@"];

/// Refuses a unit that does not run or must not be broken. Returns the units that must run again afterwards: itself,
/// and those that systemd stops along with it.
pub fn check(unit: &str) -> Result<Vec<String>, Error> {
    let named =
        unit.ends_with(".service") && unit.bytes().all(|b| b.is_ascii_alphanumeric() || b"@._:-\\".contains(&b));
    if !named || protected(unit) {
        return Err(Error::Noted(Note::new("fault-unit-refused").with("unit", unit)));
    }
    let state = active_state(unit);
    if !runs(&state) {
        return Err(Error::Noted(Note::new("fault-unit-not-running").with("unit", unit).with("state", state)));
    }
    let mut units = vec![unit.to_owned()];
    let shown = property(unit, "RequiredBy,BoundBy,ConsistsOf")?;
    let dependents = shown.split_whitespace().filter(|u| u.ends_with(".service") && runs(&active_state(u)));
    units.extend(dependents.map(str::to_owned));
    Ok(units)
}

fn protected(unit: &str) -> bool {
    PROTECTED.iter().any(|p| unit.starts_with(p))
}

/// The services that have files open on a filesystem, by its device: those that a full one may end.
pub fn using(device: u64) -> Result<Vec<String>, Error> {
    let on_it = |path: &Path| fs::metadata(path).is_ok_and(|m| m.dev() == device);
    let uses = |pid: &u32| {
        let process = Path::new("/proc").join(pid.to_string());
        let files = fs::read_dir(process.join("fd")).into_iter().flatten().flatten();
        on_it(&process.join("cwd")) || files.into_iter().any(|f| on_it(&f.path()))
    };
    let services = pids()?.filter_map(|pid| uses(&pid).then(|| service_of(&groups(pid))).flatten());
    let services: BTreeSet<String> = services.filter(|s| !protected(s)).collect();
    Ok(services.into_iter().collect())
}

/// The service whose group `/proc/PID/cgroup` names.
fn service_of(groups: &str) -> Option<String> {
    let paths = groups.lines().filter_map(systemd_path);
    paths.filter_map(|p| p.split('/').find(|part| part.ends_with(".service"))).map(str::to_owned).next()
}

/// SIGKILL to every process of the unit; returns when they are gone. systemd may have started others by then.
pub fn kill(unit: &str) -> Result<(), Error> {
    let before = processes(unit)?;
    command::succeed("systemctl", &["kill", "--signal=KILL", "--", unit], SHORT)?;
    wait(unit, || Ok(before.iter().all(Process::gone)))
}

/// SIGSTOP to every process of the unit; returns when all of them stand still.
pub fn freeze(unit: &str) -> Result<(), Error> {
    let mut since = Instant::now();
    wait(unit, || {
        // Again for those that were born while the first ones were being stopped.
        signal_stop(unit)?;
        let processes = processes(unit)?;
        if !processes.is_empty() && processes.iter().all(|p| p.stopped() || p.ended()) {
            return Ok(true);
        }
        // vfork(2): a parent heeds no signal until its child has begun its own program, which one that was stopped before
        // never does. Both go on for a moment.
        if since.elapsed() >= KNOT {
            command::run("systemctl", &["kill", "--signal=CONT", "--", unit], SHORT)?;
            since = Instant::now();
        }
        Ok(false)
    })
}

pub fn signal_stop(unit: &str) -> Result<(), Error> {
    command::succeed("systemctl", &["kill", "--signal=STOP", "--", unit], SHORT).map(drop)
}

/// SIGCONT to every process of the unit; returns when none of them stands still.
pub fn thaw(unit: &str) -> Result<(), Error> {
    wait(unit, || {
        if !processes(unit)?.iter().any(Process::stopped) {
            return Ok(true);
        }
        // It fails when the last process has just gone.
        command::run("systemctl", &["kill", "--signal=CONT", "--", unit], SHORT)?;
        Ok(false)
    })
    .map_err(|_| not_undone(unit))
}

/// Stops the unit in order.
pub fn stop(unit: &str) -> Result<(), Error> {
    systemctl("stop", unit)
}

/// Brings units back that ran before, and sees them run.
pub fn start_all(units: &[String]) -> Result<(), Error> {
    for unit in units {
        let state = systemd::unit(unit);
        if !runs(&state.active) && state.exists {
            match start(unit) {
                // systemd only waits for a start that is under way, and one that began during the fault may fail of it.
                Err(_) if state.active == "activating" => start(unit)?,
                started => started?,
            }
        }
    }
    Ok(())
}

fn start(unit: &str) -> Result<(), Error> {
    // A unit that failed too often lately must still be startable.
    command::run("systemctl", &["reset-failed", "--", unit], SHORT)?;
    systemctl("start", unit)?;
    // One whose conditions do not hold is started by somebody else, when its time has come: a replicated database's server
    // by the agent, in a role. Who is just doing so may end it once more.
    let settled = || {
        let state = systemd::show(unit);
        let field = |name: &str| state.get(name).map(String::as_str).unwrap_or_default();
        Ok(runs(field("ActiveState")) || field("ConditionResult") == "no")
    };
    wait(unit, settled).map_err(|_| not_undone(unit))
}

fn active_state(unit: &str) -> String {
    systemd::show(unit).remove("ActiveState").unwrap_or_default()
}

fn wait(unit: &str, mut done: impl FnMut() -> Result<bool, Error>) -> Result<(), Error> {
    let deadline = Instant::now() + SETTLE;
    while !done()? {
        if Instant::now() >= deadline {
            return Err(Error::Noted(Note::new("fault-no-effect").with("unit", unit)));
        }
        std::thread::sleep(STEP);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_process_tells_its_service() {
        let hybrid = "9:cpu:/\n1:name=systemd:/system.slice/mariadb.service/inner\n0::/";
        assert_eq!(service_of(hybrid).as_deref(), Some("mariadb.service"));
        assert_eq!(service_of("0::/user.slice/user-0.slice/session-1.scope"), None);
    }

    #[test]
    fn what_the_host_is_healed_through_is_not_broken() {
        for unit in
            ["ssh.service", "systemd-journald.service", "dbus.service", "quorate-drill-1.service", "a.timer", "a b"]
        {
            let error = check(unit).unwrap_err().note();
            assert_eq!(error.code, "fault-unit-refused", "{unit}");
        }
    }
}
