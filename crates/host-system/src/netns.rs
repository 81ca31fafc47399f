//! Running code in the network namespace of a container.

use std::fs::{self, File};
use std::net::IpAddr;
use std::{io, thread};

use nix::sched::{CloneFlags, setns};

/// containerd keeps the namespace of each pod here.
const NETNS_DIR: &str = "/run/netns";

/// Runs `work` in the namespace that has this address, or returns `None` if none has. Threads that it starts inherit the
/// namespace; the calling thread stays in its own.
pub fn run_in<T: Send>(address: IpAddr, work: impl FnOnce() -> T + Send) -> io::Result<Option<T>> {
    let entries = match fs::read_dir(NETNS_DIR) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        entries => entries?,
    };
    let search = || {
        // Pods that start or stop concurrently leave files that are not namespaces.
        for namespace in entries.flatten().filter_map(|entry| File::open(entry.path()).ok()) {
            match setns(&namespace, CloneFlags::CLONE_NEWNET) {
                Ok(()) if crate::addresses::interface_of(address).is_some() => return Ok(Some(work())),
                Ok(()) | Err(nix::Error::EINVAL) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(None)
    };
    thread::scope(|scope| scope.spawn(search).join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
}
