//! The systemd service that undoes a fault.
//!
//! A transient timer starts it in this boot, and a link starts it at the next boot. The link is needed because a reset
//! during a fault loses the timer, but not the file that fills the disk. At boot it runs before all ordinary services,
//! so that a database finds its disk free again. The timer and the link are created and removed with the fault.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::command::{self, DEFAULT_TIMEOUT};
use host_system::{Error, store};
use retry::Retry;
use wire::{Note, PROGRAM};

use super::record::Record;
use super::{PREFIX, object_name};

const UNIT_DIR: &str = "/etc/systemd/system";
/// Units linked here start before all ordinary units.
const SYSINIT_WANTS_DIR: &str = "/etc/systemd/system/sysinit.target.wants";
/// How long systemd may take to report an accepted timer as waiting.
const ARM_TIMEOUT: Duration = Duration::from_secs(2);

/// Installs the undo service and its timer, and verifies that the timer is active.
pub fn arm(record: &Record) -> Result<(), Error> {
    let id = &record.injection.id;
    let service = format!("{}.service", object_name(id));
    let path = Path::new(UNIT_DIR).join(&service);
    store::replace(&path, service_text(record, &program()?).as_bytes(), 0o644)?;
    fs::create_dir_all(SYSINIT_WANTS_DIR).map_err(Error::file("cannot create the directory", SYSINIT_WANTS_DIR))?;
    let link = Path::new(SYSINIT_WANTS_DIR).join(&service);
    match symlink(&path, &link) {
        Err(e) if e.kind() != ErrorKind::AlreadyExists => return Err(Error::file("cannot create the link", &link)(e)),
        _ => {}
    }
    if let Ok(directory) = fs::File::open(SYSINIT_WANTS_DIR) {
        let _ = directory.sync_all();
    }
    let on_active = format!("--on-active={}ms", record.injection.undo_after_ms);
    let unit = format!("--unit={service}");
    command::run_checked(
        "systemd-run",
        &["--quiet", &on_active, "--timer-property=AccuracySec=100ms", &unit],
        DEFAULT_TIMEOUT,
    )?;
    let timer = format!("{}.timer", object_name(id));
    Retry::new(ARM_TIMEOUT, Duration::from_millis(10)).until_ok(|| {
        let properties = host_system::systemd::show(&timer);
        let state = |key: &str| properties.get(key).cloned().unwrap_or_default();
        match (state("ActiveState").as_str(), state("SubState").as_str()) {
            // Elapsed or running: a very short timer has already fired, and the service waits for the record's lock.
            ("active", "waiting" | "running" | "elapsed") => Ok(()),
            (active, sub) => {
                let note = Note::new("fault-timer-not-armed").with("timer", &timer);
                Err(Error::Noted(note.with("state", format!("{active} ({sub})"))))
            }
        }
    })
}

/// Removes the undo service and its timer, if any. The service itself may call this.
pub fn disarm(id: &str) -> Result<(), Error> {
    let (service, timer) = (format!("{}.service", object_name(id)), format!("{}.timer", object_name(id)));
    let is_undo_service = fs::read_to_string("/proc/self/cgroup").unwrap_or_default().contains(&service);
    // systemctl fails for units that no longer exist, so the result is verified below instead.
    let mut stop = vec!["stop", "--", &timer];
    if !is_undo_service {
        stop.push(&service);
    }
    command::run("systemctl", &stop, DEFAULT_TIMEOUT)?;
    for path in [Path::new(SYSINIT_WANTS_DIR).join(&service), Path::new(UNIT_DIR).join(&service)] {
        store::remove_if_present(&path)?;
    }
    command::run("systemctl", &["reset-failed", "--", &timer, &service], DEFAULT_TIMEOUT)?;
    let is_leftover = |unit: &String| !(is_undo_service && *unit == service);
    match active_or_failed_units()?.into_iter().find(|u| (*u == timer || *u == service) && is_leftover(u)) {
        Some(unit) => Err(super::not_undone_error(unit)),
        None => Ok(()),
    }
}

/// The files, links and loaded units of all undo services.
pub fn leftovers() -> Result<Vec<String>, Error> {
    let mut found: Vec<String> = unit_files().into_iter().map(|p| p.display().to_string()).collect();
    found.extend(active_or_failed_units()?);
    found.sort();
    Ok(found)
}

/// The IDs of the faults that have an undo service.
pub fn armed_ids() -> Vec<String> {
    let id = |p: PathBuf| Some(p.file_name()?.to_str()?.strip_prefix(PREFIX)?.strip_suffix(".service")?.to_owned());
    unit_files().into_iter().filter_map(id).collect()
}

fn unit_files() -> Vec<PathBuf> {
    let entries = [UNIT_DIR, SYSINIT_WANTS_DIR]
        .iter()
        .flat_map(|directory| fs::read_dir(directory).into_iter().flatten().flatten());
    let is_undo_unit = |p: &PathBuf| p.file_name().is_some_and(|n| n.to_string_lossy().starts_with(PREFIX));
    entries.map(|e| e.path()).filter(is_undo_unit).collect()
}

/// The undo services and timers that are active or failed. systemd lists an inactive unit until its next reload even if
/// the file is removed, but that unit has no effect.
fn active_or_failed_units() -> Result<Vec<String>, Error> {
    let pattern = format!("{PREFIX}*");
    let list = ["list-units", "--all", "--plain", "--no-legend", "--full", &pattern];
    let output = command::run_checked("systemctl", &list, DEFAULT_TIMEOUT)?;
    Ok(output.stdout.lines().filter_map(unit_unless_inactive).collect())
}

/// The unit of a line of `systemctl list-units`, unless it is inactive.
fn unit_unless_inactive(line: &str) -> Option<String> {
    let mut fields = line.split_whitespace();
    let (unit, _load, active) = (fields.next()?, fields.next()?, fields.next()?);
    (active != "inactive").then(|| unit.to_owned())
}

/// The binary for the undo service. Prefers the running binary, which wrote the record; the installed binary may be of
/// another release.
fn program() -> Result<PathBuf, Error> {
    let own = host_system::resources::program::running_binary()?;
    let usable = [own, PathBuf::from(PROGRAM)].into_iter().find(|p| p.is_file());
    usable.ok_or_else(|| Error::Noted(Note::new("fault-no-program").with("path", PROGRAM)))
}

/// The undo service's unit file. It retries until it succeeds, because a unit may depend on others that return later.
fn service_text(record: &Record, program: &Path) -> String {
    let id = &record.injection.id;
    let mount = record.file.as_ref().and_then(|f| f.parent()).map(|m| format!("RequiresMountsFor={}\n", quoted(m)));
    format!(
        "# Made by `quorate drill` for the time of one fault; it removes itself.\n\
         [Unit]\n\
         Description=Undo of the drill's fault {id}\n\
         DefaultDependencies=no\n\
         After=local-fs.target\n\
         Before=sysinit.target\n\
         {}\
         StartLimitIntervalSec=0\n\
         \n\
         [Service]\n\
         Type=oneshot\n\
         ExecStart={} undo-fault {id}\n\
         Restart=on-failure\n\
         RestartSec=2s\n\
         TimeoutStartSec=900\n",
        mount.unwrap_or_default(),
        quoted(program)
    )
}

/// Quotes a path for a unit file.
fn quoted(path: &Path) -> String {
    let text = path.to_string_lossy().replace('%', "%%").replace('\\', "\\\\").replace('"', "\\\"");
    format!("\"{text}\"")
}

#[cfg(test)]
mod tests {
    use wire::{Fault, Injection};

    use super::*;

    #[test]
    fn an_inactive_undo_unit_is_not_reported_as_a_leftover() {
        assert_eq!(unit_unless_inactive("a.timer loaded active waiting Undo").as_deref(), Some("a.timer"));
        assert_eq!(unit_unless_inactive("a.service loaded failed failed Undo").as_deref(), Some("a.service"));
        assert_eq!(unit_unless_inactive("a.service loaded inactive dead Undo"), None);
    }

    #[test]
    fn the_undo_service_of_a_fill_fault_requires_its_mount() {
        let injection = Injection {
            id: "one".into(),
            cluster: "demo".into(),
            token: 1,
            fault: Fault::Fill { directory: "/data/x".into() },
            undo_after_ms: 1000,
        };
        let file = Some(PathBuf::from("/data/.quorate-drill-one"));
        let mut record = Record { injection, boot_id: "b".into(), units: vec![], file, grouped: false, setting: None };
        let text = service_text(&record, Path::new("/opt/100% q"));
        assert!(text.contains("\nRequiresMountsFor=\"/data\"\n"), "{text}");
        assert!(text.contains("\nExecStart=\"/opt/100%% q\" undo-fault one\n"), "{text}");
        record.file = None;
        assert!(!service_text(&record, Path::new("/q")).contains("RequiresMountsFor"));
    }
}
