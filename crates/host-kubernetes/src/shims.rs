//! Finds and kills the containers and shims that containerd has lost track of.
//!
//! A restarted containerd forgets a container whose cgroup appears empty, although the container and its shim may keep
//! running. On cgroup v1, that happens if systemd has moved the process out of its devices cgroup.

use std::fs;

use host_system::procfs::{self, Process, Status};
use host_system::{Error, command};
use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process};
use wire::Note;

use super::retry_until;

/// Docker uses another namespace, and K3s and RKE2 use another socket.
const SHIM_OPTIONS: [[&str; 2]; 2] = [["-namespace", "k8s.io"], ["-address", "/run/containerd/containerd.sock"]];

fn is_pod_shim(command_line: &str) -> bool {
    let args: Vec<_> = command_line.split('\0').collect();
    args[0].rsplit('/').next().is_some_and(|name| name.starts_with("containerd-shim"))
        && SHIM_OPTIONS.iter().all(|option| args.windows(2).any(|pair| pair == option))
}

fn is_in_pod(cgroups: &str) -> bool {
    cgroups.lines().filter_map(procfs::systemd_path).any(|path| path.contains("/kubepods"))
}

fn shims() -> Result<Vec<u32>, Error> {
    // A process in a pod can be the shim of a nested runtime.
    let is_shim = |pid: &u32| {
        fs::read_to_string(format!("/proc/{pid}/cmdline")).is_ok_and(|line| is_pod_shim(&line))
            && !is_in_pod(&procfs::cgroups(*pid))
    };
    Ok(procfs::pids()?.filter(is_shim).collect())
}

/// The main processes of all containers, whether or not containerd knows them.
pub(super) fn container_processes() -> Result<Vec<u32>, Error> {
    let shims = shims()?;
    // A shim's other children are runc commands, which must finish.
    let is_container = |pid: &u32| {
        Status::read(format!("/proc/{pid}")).is_some_and(|status| shims.contains(&status.parent))
            && is_in_pod(&procfs::cgroups(*pid))
    };
    Ok(procfs::pids()?.filter(is_container).collect())
}

/// Signals a process, unless it has exited.
pub(super) fn signal(pid: u32, signal: Signal) -> Result<(), Error> {
    match Pid::from_raw(pid.cast_signed()).map(|pid| kill_process(pid, signal)) {
        None | Some(Ok(()) | Err(Errno::SRCH)) => Ok(()),
        Some(Err(errno)) => Err(Error::file("cannot signal the process", format!("/proc/{pid}"))(errno.into())),
    }
}

/// Searches again after each round, because a shim adopts the children of a container that shares the host's PIDs.
fn kill_all(find: fn() -> Result<Vec<u32>, Error>) -> Result<(), Error> {
    retry_until(command::DEFAULT_TIMEOUT, || {
        let mut pids = find().map_err(|error| error.note())?;
        pids.retain(|pid| Process::read(*pid).is_some_and(|process| !process.is_zombie_or_dead()));
        pids.iter().try_for_each(|pid| signal(*pid, Signal::KILL)).map_err(|error| error.note())?;
        if pids.is_empty() { Ok(()) } else { Err(Note::new("kubernetes-pods-stay")) }
    })
}

/// Kills the containers that still run after containerd has stopped all of its tasks.
pub(super) fn kill_lost_containers() -> Result<(), Error> {
    kill_all(container_processes)
}

/// Kills the remaining shims. Their containers must have exited.
pub(super) fn kill_shims() -> Result<(), Error> {
    kill_all(shims)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_shims_of_this_nodes_pods_are_selected() {
        let shim =
            "/usr/bin/containerd-shim-runc-v2 -namespace k8s.io -id 02a1 -address /run/containerd/containerd.sock ";
        let is_selected = |line: &str| is_pod_shim(&line.replace(' ', "\0"));
        assert!(is_selected(shim));
        assert!(!is_selected(&shim.replace("k8s.io", "moby")));
        assert!(!is_selected(&shim.replace("/run/", "/run/k3s/")));
        assert!(!is_selected(&format!("grep {shim}")));
        assert!(!is_selected(""));
    }

    #[test]
    fn pod_membership_is_read_from_systemds_hierarchy() {
        assert!(is_in_pod("0::/kubepods.slice/kubepods-pod1.slice/cri-containerd-02a1.scope\n"));
        assert!(is_in_pod("5:devices:/\n1:name=systemd:/kubepods.slice/cri-containerd-02a1.scope\n"));
        assert!(!is_in_pod("1:name=systemd:/system.slice/containerd.service\n"));
    }
}
