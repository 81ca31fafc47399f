//! Restarts containers with a stale mount of the shared storage. A container keeps its original mount after the
//! GlusterFS client has exited, and all I/O on it fails.

use std::path::Path;

use host_system::Error;
use host_system::mounts::{self, Mount};
use host_system::shared_mount::{is_own_mount, is_shared};
use wire::kubernetes::VOLUMES;

use super::ctr::tasks;

/// Kills the containers whose mount has another device number than the host's. `last_device` is the host's device at
/// the previous check. A stale mount's number is not reused while it is in use.
pub(super) fn restart_containers(last_device: &mut Option<String>) -> Result<(), Error> {
    let host_mount = mounts::all().into_iter().rfind(is_own_mount);
    let present = host_mount.map(|mount| mount.device).filter(|device| Some(device) != last_device.as_ref());
    let Some(present) = present.filter(|_| host_system::shared_mount::probe().ok) else { return Ok(()) };
    let volumes = Path::new("/").join(VOLUMES);
    let stale = |mount: &Mount| is_shared(mount) && mount.device != present && mount.root.starts_with(&volumes);
    // A graceful stop is useless, because these containers cannot write.
    kill_containers("the shared storage was remounted", stale)?;
    *last_device = Some(present);
    Ok(())
}

/// Kills the containers that have a matching mount.
pub(super) fn kill_containers(reason: &str, matches: impl Fn(&Mount) -> bool) -> Result<(), Error> {
    for id in containers_with(matches)? {
        tracing::info!("killing container {id}: {reason}");
        tasks(&["kill", "--signal", "SIGKILL", &id])?;
    }
    Ok(())
}

/// The IDs of the running containers that have a matching mount.
pub(super) fn containers_with(matches: impl Fn(&Mount) -> bool) -> Result<Vec<String>, Error> {
    let mut ids = Vec::new();
    for line in tasks(&["list"])?.lines() {
        let mut fields = line.split_whitespace();
        let Some((id, pid)) = fields.next().zip(fields.next()) else { continue };
        if mounts::of_process(pid).iter().any(&matches) {
            ids.push(id.to_owned());
        }
    }
    Ok(ids)
}
