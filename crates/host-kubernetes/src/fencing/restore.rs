//! A snapshot restore also restores the locks, so no node may rely on one that it acquired before.

use host_system::Error;
use wire::Note;

use super::gate;
use crate::ctr::POD_GRACE;
use crate::{ctr, retry_until, stale_mounts};

/// Closes all gates and stops the containers that use them. The kubelet must be stopped, so that no gate opens again.
pub(crate) fn stop_writers() -> Result<(), Error> {
    // An interrupted attempt can leave containers behind closed gates.
    let gates = gate::list_all()?;
    if gates.is_empty() {
        return Ok(());
    }
    gates.iter().try_for_each(|id| gate::close(id))?;
    let writers = || stale_mounts::containers_with(|mount| gates.iter().any(|id| gate::is_mount_of(id, mount)));
    let stop = |signal: &str| -> Result<(), Error> {
        for id in writers()? {
            // The container may have exited meanwhile. The check below detects a real failure.
            let _ = ctr::tasks(&["kill", "--signal", signal, &id]);
        }
        retry_until(POD_GRACE, || {
            let running = writers().map_err(|error| error.note())?;
            if running.is_empty() { Ok(()) } else { Err(Note::new("kubernetes-pods-stay")) }
        })
    };
    stop("SIGTERM").or_else(|_| stop("SIGKILL"))
}
