//! Stops all pods on a node while the platform's data is restored, or while a newer platform version must not migrate
//! it.

use std::fs;
use std::path::Path;

use host_system::{Error, store, systemd};
use wire::kubernetes::{SUSPENSION_DROP_IN, Suspension};

use super::{heartbeat, release, settings, stop, write_if_changed};

pub(super) fn suspend(suspension: &Suspension) -> Result<(), Error> {
    write_if_changed(Path::new(SUSPENSION_DROP_IN), suspension.drop_in().as_bytes(), 0o644)?;
    systemd::reload()?;
    if release::current().is_none() {
        return Ok(());
    }
    heartbeat::stop_kubelet()?;
    stop::terminate_containers();
    stop::halt()?;
    stop::stop_pods()
}

pub(super) fn resume() -> Result<(), Error> {
    // Another host has replaced the volumes' directory. Opening its parent makes an NFS client drop the cached entry.
    if let Some(storage) = settings().ok().and_then(|node| node.storage) {
        let _ = fs::read_dir(storage);
    }
    remove()
}

pub(super) fn remove() -> Result<(), Error> {
    let path = Path::new(SUSPENSION_DROP_IN);
    if !path.exists() {
        return Ok(());
    }
    store::remove_if_present(path)?;
    // Fails harmlessly if the directory has other drop-ins.
    let _ = path.parent().map(fs::remove_dir);
    systemd::reload()
}
