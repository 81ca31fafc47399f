//! The GlusterFS client: the hooks of its mount unit, and its connection state.

use std::path::Path;

use host_system::mounts::{self, Mount};
use host_system::shared_mount::is_shared;
use host_system::{Error, shared_mount};
use nix::mount::{MntFlags, umount2};
use wire::storage::subvolume;

use super::{client_state, connected, hosts_file};
use crate::mount_point::{self, POLL_INTERVAL};

/// Runs before each start of the client.
pub fn prepare_mount(path: &Path) -> Result<(), Error> {
    mount_point::unmount();
    release_subpaths();
    mount_point::create(path)?;
    if let Some(note) = shared_mount::hold_reason() {
        return Err(Error::Noted(note));
    }
    // If this fails, the mount watcher reports it and retries.
    let _ = hosts_file::restore_entries();
    Ok(())
}

/// Unmounts the kubelet's `subPath` bind mounts. The kubelet cannot start a container on a stale bind mount, and
/// recreates one only if it is missing.
fn release_subpaths() {
    let is_subpath = |mount: &Mount| mount.point.iter().any(|part| part == "volume-subpaths");
    for mount in mounts::all().into_iter().filter(|mount| is_shared(mount) && is_subpath(mount)) {
        let _ = umount2(&mount.point, MntFlags::MNT_DETACH);
    }
}

/// Waits for the mount, so that dependent units start after it.
pub fn await_mount() {
    while shared_mount::mount_point().is_none() {
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// The hosts whose bricks the client is not connected to. `bricks` is indexed by position.
pub(crate) fn unreached_hosts(mount: &Path, bricks: &[String]) -> Vec<String> {
    let is_disconnected = |(position, _): &(usize, &String)| connected(mount, &subvolume(*position)) != Some(true);
    bricks.iter().enumerate().filter(is_disconnected).map(|(_, host)| host.clone()).collect()
}

/// The hosts whose bricks have reconnected, but have lost a file lock that a process on this host holds.
pub(crate) fn lost_locks(mount: &Path, bricks: &[String]) -> Vec<String> {
    let is_affected =
        |position: usize| client_state(mount, &subvolume(position)).is_some_and(|state| has_lost_lock(&state));
    bricks.iter().enumerate().filter(|(position, _)| is_affected(*position)).map(|(_, host)| host.clone()).collect()
}

/// With `strict-locks`, the client does not reopen a locked file after a reconnect, so its remote descriptor stays -1.
fn has_lost_lock(state: &str) -> bool {
    let mut descriptors = state.split(".remote_fd = ").skip(1);
    state.lines().any(|line| line == "connected = 1")
        && descriptors.any(|descriptor| descriptor.starts_with("-1") && descriptor.contains("granted-posix-lock"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_is_lost_if_its_file_is_not_open_on_a_connected_brick() {
        for (unlocked, locked, link, expected) in [(0, -1, 1, true), (-1, 0, 1, false), (-1, -1, 0, false)] {
            let state = format!(
                "fd.0.remote_fd = {unlocked}\nfd.1.remote_fd = {locked}\n\
                 granted-posix-lock[0] = owner = 1\nconnected = {link}\n"
            );
            assert_eq!(has_lost_lock(&state), expected, "{state}");
        }
    }
}
