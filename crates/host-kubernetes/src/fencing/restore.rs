//! Stops all use of fenced volumes before an etcd snapshot restore, which replaces the volume locks that nodes hold.

use host_system::Error;
use rustix::process::Signal;
use wire::Note;

use super::volume_link;
use crate::ctr::POD_GRACE;
use crate::{retry_until, shims, stale_mounts};

/// Disables all volume symlinks and stops the containers that use them. The kubelet must be stopped, so that no symlink
/// is enabled again.
pub(crate) fn stop_writers() -> Result<(), Error> {
    // After an interrupted attempt, containers may still use volumes whose symlinks are disabled.
    let gates = volume_link::list_all()?;
    if gates.is_empty() {
        return Ok(());
    }
    gates.iter().try_for_each(|id| volume_link::close(id))?;
    let writers = || stale_mounts::containers_with(|mount| gates.iter().any(|id| volume_link::is_mount_of(id, mount)));
    let stop = |signal: Signal| -> Result<(), Error> {
        writers()?.into_iter().try_for_each(|pid| shims::signal(pid, signal))?;
        retry_until(POD_GRACE, || {
            let running = writers().map_err(|error| error.note())?;
            if running.is_empty() { Ok(()) } else { Err(Note::new("kubernetes-pods-stay")) }
        })
    };
    stop(Signal::TERM).or_else(|_| stop(Signal::KILL))
}
