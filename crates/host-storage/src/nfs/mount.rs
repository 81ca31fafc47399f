//! The process of the NFS mount's unit. It mounts the export as soon as possible, and again after any unmount.
//!
//! It is a hard mount, so writes wait for an unreachable server and are not lost. This module never accesses the mount.

use std::fs;
use std::path::Path;
use std::time::Duration;

use host_system::json_file::{publish, read_required};
use host_system::shared_mount::{ATTEMPT_FILE, MountAttempt, PROBE_INTERVAL, last_attempt};
use host_system::{Error, shared_mount};
use retry::Retry;
use wire::storage::nfs::{CONFIGURATION, Export};

use crate::mount_point::{self, POLL_INTERVAL};

const DIRECTORY: &str = "/run/quorate-mount";
/// How long dependent units wait for a server that accepts connections but does not respond.
const FIRST_ATTEMPT_TIMEOUT: Duration = Duration::from_secs(10);

/// Runs until it is stopped.
pub fn maintain(path: &Path) -> Result<(), Error> {
    let export: Export = read_required(Path::new(CONFIGURATION))?;
    fs::create_dir_all(DIRECTORY).map_err(Error::file("cannot create", Path::new(DIRECTORY)))?;
    let mut last = MountAttempt { source: export.source(), point: None, failure: None };
    loop {
        if shared_mount::mount_point().is_none() {
            let created = mount_point::create(path).map_err(|error| error.note());
            last.point = created.is_ok().then(|| mount_point::resolved(path));
            publish(ATTEMPT_FILE, &last)?;
            let failure = created.and_then(|()| super::mount_export(&export, path, &[])).err();
            if let Some(failure) = failure.as_ref().filter(|_| failure != last.failure) {
                tracing::warn!("mount failed, retrying every second: {failure}");
            }
            last.failure = failure;
            publish(ATTEMPT_FILE, &last)?;
        }
        std::thread::sleep(PROBE_INTERVAL);
    }
}

/// Waits for the first mount attempt, so that dependent units start after it. A failing server does not block the boot.
pub fn await_first_attempt() {
    let has_ended = || shared_mount::mount_point().is_some() || last_attempt().is_some_and(|it| it.failure.is_some());
    Retry::new(FIRST_ATTEMPT_TIMEOUT, POLL_INTERVAL).until_true(has_ended);
}
