//! Restarts containers with a stale mount of the shared storage. A container keeps its original mount after the
//! GlusterFS client has exited, and all I/O on it fails.

use std::path::Path;

use host_system::Error;
use host_system::mounts::{self, Mount};
use host_system::shared_mount::{is_own_mount, is_shared};
use wire::kubernetes::VOLUMES;

use super::ctr::tasks;

/// `done` is the device of the last mount that was handled. An old mount keeps its device number while it is in use.
pub(super) fn restart_containers(done: &mut Option<String>) -> Result<(), Error> {
    let whole = mounts::all().into_iter().rfind(is_own_mount);
    let present = whole.map(|mount| mount.device).filter(|device| Some(device) != done.as_ref());
    let Some(present) = present.filter(|_| host_system::shared_mount::probe().ok) else { return Ok(()) };
    let volumes = Path::new("/").join(VOLUMES);
    let stale = |mount: &Mount| is_shared(mount) && mount.device != present && mount.root.starts_with(&volumes);
    // A graceful stop is useless, because they cannot write.
    kill_containers("the shared storage was remounted", stale)?;
    *done = Some(present);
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
        let mut words = line.split_whitespace();
        let Some((id, process)) = words.next().zip(words.next()) else { continue };
        if mounts::of_process(process).iter().any(&matches) {
            ids.push(id.to_owned());
        }
    }
    Ok(ids)
}
