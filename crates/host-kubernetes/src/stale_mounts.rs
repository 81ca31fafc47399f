//! Restarts containers with a stale mount of the shared storage. A container keeps its original mount after the
//! GlusterFS client has exited, and all I/O on it fails.

use std::collections::BTreeSet;
use std::path::Path;

use host_system::Error;
use host_system::mounts::{self, Mount};
use host_system::shared_mount::{is_own_mount, is_shared};
use rustix::process::Signal;
use wire::kubernetes::VOLUMES;

use super::ctr::tasks;
use super::shims;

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
    for pid in containers_with(matches)? {
        tracing::info!("killing container process {pid}: {reason}");
        shims::signal(pid, Signal::KILL)?;
    }
    Ok(())
}

/// The PIDs of the running containers that have a matching mount, including those that containerd has lost track of.
pub(super) fn containers_with(matches: impl Fn(&Mount) -> bool) -> Result<BTreeSet<u32>, Error> {
    let listed = tasks(&["list"])?;
    let known = listed.lines().filter_map(|line| line.split_whitespace().nth(1)?.parse().ok());
    let has_mount = |pid: &u32| mounts::of_process(&pid.to_string()).iter().any(&matches);
    Ok(known.chain(shims::container_processes()?).filter(has_mount).collect())
}
