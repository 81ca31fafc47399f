//! The mount's watcher. It periodically writes a file on the shared storage, and publishes the result.

use std::fs::{File, TryLockError};
use std::io;
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;
use std::time::Duration;

use host_system::json_file::publish;
use host_system::processes::binary_was_replaced;
use host_system::shared_mount::{MountStatus, PROBE_INTERVAL, PROBE_TIMEOUT, STATUS_FILE, mount_point, probe};
use host_system::{Error, clock, disk, shared_mount};
use wire::Note;
use wire::storage::{MOUNT_DIR, WatcherConfig};

use super::read_config;
use crate::glusterfs::{client, hosts_file};

/// The prefix of the probe files, followed by the host's name. They are in the volume's root, because a directory that
/// several hosts create at once can end up in split-brain.
pub(crate) const PROBE_FILE_PREFIX: &str = ".quorate-";
/// The retry interval after a failure, so that waiting services start as soon as the storage is back.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

fn write_probe_file(mount: &Path, host: &str) -> io::Result<File> {
    let file = File::options()
        .write(true)
        .create(true)
        .truncate(false)
        .mode(0o600)
        .open(mount.join(format!("{PROBE_FILE_PREFIX}{host}")))?;
    file.write_all_at(format!("{:20}\n", host_system::clock::now_ms()).as_bytes(), 0)?;
    file.sync_data().map(|()| file)
}

fn failed(note: Note) -> MountStatus {
    MountStatus { at: clock::now(), failure: Some(note), ..MountStatus::default() }
}

fn io_failure(code: &str, error: &io::Error) -> MountStatus {
    failed(Note::new(code).with("error", net::sanitize_line(&error.to_string())))
}

/// Probes a GlusterFS mount. Writes the probe file only if `due`.
fn probe_volume(watch: &WatcherConfig, due: bool) -> MountStatus {
    let names = hosts_file::restore_entries();
    let Some(mount) = mount_point() else { return failed(Note::new("mount-missing")) };
    if let Some(Err(error)) = due.then(|| write_probe_file(&mount, &watch.host)) {
        return names.map_or_else(|| io_failure("mount-fails", &error), failed);
    }
    let unreached = client::unreached_hosts(&mount, &watch.bricks);
    let lost_locks = client::lost_locks(&mount, &watch.bricks);
    MountStatus { at: clock::now(), failure: quorum_loss(watch, &unreached), unreached, lost_locks, names, disk: None }
}

fn quorum_loss(watch: &WatcherConfig, unreached: &[String]) -> Option<Note> {
    watch.sets.iter().find_map(|set| {
        let missing: Vec<_> = set.bricks.iter().filter(|host| unreached.contains(host)).map(String::as_str).collect();
        (set.bricks.len() - missing.len() < set.quorum)
            .then(|| Note::new("mount-set-lost").with("hosts", missing.join(", ")))
    })
}

fn probe_export(watch: &WatcherConfig, due: bool) -> MountStatus {
    let Some(mount) = mount_point() else {
        let failure = shared_mount::last_attempt().and_then(|attempt| attempt.failure);
        return failed(failure.unwrap_or_else(|| Note::new("mount-missing")));
    };
    match due.then(|| write_probe_file(&mount, &watch.host).map(|file| file.try_lock())) {
        Some(Err(error)) => io_failure("export-fails", &error),
        Some(Ok(Err(TryLockError::Error(error)))) => io_failure("export-no-locks", &error),
        // `WouldBlock` passes too: it is caused by this host's own lock from before a crash.
        _ => {
            // Some servers do not report their size.
            let disk = disk::usage_of_mount(&mount).filter(|disk| disk.size > 0);
            MountStatus { disk, at: clock::now(), ..MountStatus::default() }
        }
    }
}

/// Runs until the binary is replaced. Calls `lift_fence` while writes fail, because this host may be fenced.
pub fn watch(lift_fence: fn()) -> Result<(), Error> {
    let (mut next, mut fence_lifted_at) = (Duration::ZERO, Duration::ZERO);
    while !binary_was_replaced() {
        let watch = read_config(MOUNT_DIR)?;
        let due = clock::now() >= next;
        let status = if watch.bricks.is_empty() { probe_export(&watch, due) } else { probe_volume(&watch, due) };
        publish(STATUS_FILE, &status)?;
        if due && status.failure.is_none() {
            next = status.at + Duration::from_millis(watch.every_ms);
        }
        if status.failure.is_some() && status.at >= fence_lifted_at + PROBE_TIMEOUT {
            lift_fence();
            fence_lifted_at = clock::now();
        }
        std::thread::sleep(if status.failure.is_some() { RETRY_INTERVAL } else { PROBE_INTERVAL });
    }
    Ok(())
}

/// Runs before a service that needs the storage. The unit's timeout ends the wait.
pub fn wait() {
    host_system::chroot::leave();
    if !probe().ok {
        tracing::warn!(
            "waiting for the shared storage to become writable on this host; run `quorate status` for the cause"
        );
    }
    while !probe().ok {
        std::thread::sleep(RETRY_INTERVAL);
    }
}
