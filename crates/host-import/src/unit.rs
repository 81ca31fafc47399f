//! The worker's systemd unit, and the file that assigns an import to it.

use std::fs::File;
use std::path::{Path, PathBuf};

use components::IMPORT_UNIT;
use host_system::resources::{program, unit};
use host_system::store::{self, Store};
use host_system::{Error, command, systemd};
use serde::{Deserialize, Serialize};
use wire::STATE_DIR;
use wire::database::external::ExternalServer;

/// The assignment's file in the state directory, whose files only root can read.
const ASSIGNMENT_FILE: &str = "import.json";
const WANTS_DIR: &str = "/etc/systemd/system/multi-user.target.wants";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Assignment {
    pub id: String,
    /// The source server, including its password. `None` for a dump.
    pub source: Option<ExternalServer>,
}

/// Starts and enables the worker. A running worker with the same assignment and binary is not restarted.
pub(crate) fn start(assignment: &Assignment) -> Result<(), Error> {
    // Use the running binary: only `apply` updates the installed one, which may not understand this build's record.
    let text = render(&program::running_binary()?);
    let is_current = load().is_ok_and(|stored| stored.as_ref() == Some(assignment))
        && std::fs::read_to_string(path()).is_ok_and(|installed| installed == text);
    let state = systemd::unit(IMPORT_UNIT);
    if is_current && state.enabled && state.active == "active" {
        return Ok(());
    }
    // Stop first, so that an interruption cannot leave an old worker running with files that look current.
    stop()?;
    Store::new(STATE_DIR).write(ASSIGNMENT_FILE, assignment)?;
    store::replace(&path(), text.as_bytes(), 0o644)?;
    unit::enable(IMPORT_UNIT, true)?;
    File::open(WANTS_DIR).and_then(|directory| directory.sync_all()).map_err(Error::file("cannot sync", WANTS_DIR))?;
    systemd::reload()?;
    unit::systemctl("start", IMPORT_UNIT)
}

pub(crate) fn load() -> Result<Option<Assignment>, Error> {
    Store::new(STATE_DIR).read(ASSIGNMENT_FILE)
}

/// Deletes the credentials and the unit without stopping it: the caller is the worker, which then exits.
pub(crate) fn remove() -> Result<(), Error> {
    store::remove_if_present(&Path::new(STATE_DIR).join(ASSIGNMENT_FILE))?;
    store::remove_if_present(&Path::new(WANTS_DIR).join(IMPORT_UNIT))?;
    if path().exists() {
        store::remove_if_present(&path())?;
        systemd::reload()?;
    }
    Ok(())
}

/// Stops and removes the worker, if this host has one.
pub fn uninstall() -> Result<(), Error> {
    stop()?;
    remove()
}

fn stop() -> Result<(), Error> {
    if path().exists() && systemd::unit(IMPORT_UNIT).active != "inactive" {
        unit::systemctl("stop", IMPORT_UNIT)?;
        command::run("systemctl", &["reset-failed", IMPORT_UNIT], command::DEFAULT_TIMEOUT)?;
    }
    Ok(())
}

fn path() -> PathBuf {
    Path::new(unit::DIRECTORY).join(IMPORT_UNIT)
}

fn render(binary: &Path) -> String {
    include_str!("quorate-import.service")
        .replace("@STATE_DIR@", STATE_DIR)
        .replace("@PROGRAM@", &binary.to_string_lossy())
}
