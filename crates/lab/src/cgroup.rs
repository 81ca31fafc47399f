//! One cgroup per host, so that killing or freezing a host affects exactly its processes.
//!
//! The launcher joins the host's cgroup before it executes systemd-nspawn, so no process of a lab is ever outside the
//! lab's cgroup. With the hybrid layout, systemd-nspawn also needs the same path in the `name=systemd` hierarchy.
//! Killing and freezing need only cgroup2.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Duration;

use procfs::process::{MountInfo, Process};
use retry::Retry;

use crate::error::IoContext;
use crate::{Error, Result, names, nested};

/// The timeout for killed processes to exit. A process first completes any disk write in progress.
const EXIT_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The cgroups of a lab, or of one host in it.
#[derive(Clone, Debug)]
pub struct Cgroup {
    description: String,
    unified: PathBuf,
    /// The cgroup's directory in each hierarchy that systemd-nspawn uses, including the unified one.
    dirs: Vec<PathBuf>,
}

impl Cgroup {
    /// The cgroup of the lab with this bridge.
    pub fn of_lab(bridge: &str) -> Result<Self> {
        let mounts = fs::read_to_string("/proc/self/mountinfo").doing("cannot read", "/proc/self/mountinfo")?;
        let (unified, named) = hierarchies(&mounts).ok_or(Error::NoCgroup)?;
        let all = std::iter::once(&unified).chain(&named).map(|h| h.join(names::PREFIX).join(bridge)).collect();
        Ok(Self { description: format!("lab {bridge}"), unified: unified.join(names::PREFIX).join(bridge), dirs: all })
    }

    /// The bridges of all labs that have a cgroup on this machine.
    pub fn lab_bridges() -> Vec<String> {
        let Ok(lab) = Self::of_lab("") else { return Vec::new() };
        let dirs = lab.dirs.iter().filter_map(|d| fs::read_dir(d).ok()).flatten().flatten();
        dirs.filter(|e| e.path().is_dir()).filter_map(|e| e.file_name().into_string().ok()).collect()
    }

    /// Adds the cgroup's directories in other hierarchies.
    pub fn with_extra_dirs(mut self, additional: Option<&[PathBuf]>) -> Self {
        self.dirs.extend_from_slice(additional.unwrap_or_default());
        self
    }

    /// The child cgroup of one host.
    pub fn host(&self, index: usize) -> Self {
        let name = format!("{index:03}");
        Self {
            description: format!("host {index}"),
            unified: self.unified.join(&name),
            dirs: self.dirs.iter().map(|d| d.join(&name)).collect(),
        }
    }

    /// Creates the cgroup, and returns its directory in each hierarchy, which a process must join.
    pub fn create(&self) -> Result<&[PathBuf]> {
        for dir in &self.dirs {
            if dir.iter().any(|name| name == "cpuset") {
                nested::create_cpuset(dir)?;
            }
            fs::create_dir_all(dir).doing("cannot create the cgroup", dir)?;
        }
        Ok(&self.dirs)
    }

    /// Creates the child cgroup for commands that are run in the host from outside.
    pub fn create_exec_group(&self) -> Result<PathBuf> {
        let dir = self.unified.join("visitors");
        fs::create_dir_all(&dir).doing("cannot create the cgroup", &dir)?;
        Ok(dir)
    }

    /// Creates the child cgroup for the processes that undo faults, so that they end with the lab.
    pub fn create_supervisor_group(&self) -> Result<PathBuf> {
        let dir = self.unified.join("supervisors");
        fs::create_dir_all(&dir).doing("cannot create the cgroup", &dir)?;
        Ok(dir)
    }

    pub fn is_populated(&self) -> bool {
        self.event("populated") == Some(true)
    }

    pub fn is_frozen(&self) -> bool {
        self.event("frozen") == Some(true)
    }

    fn event(&self, name: &str) -> Option<bool> {
        let events = fs::read_to_string(self.unified.join("cgroup.events")).ok()?;
        events.lines().find_map(|l| l.strip_prefix(name)?.strip_prefix(' ').map(|v| v == "1"))
    }

    /// Sends SIGKILL to all processes in the cgroup, including frozen ones, and waits until they have exited. Succeeds
    /// if there are none.
    pub fn kill(&self) -> Result<()> {
        if !self.unified.exists() {
            return Ok(());
        }
        let file = self.unified.join("cgroup.kill");
        fs::write(&file, "1").doing("cannot kill through", &file)?;
        self.wait(EXIT_TIMEOUT, |c| !c.is_populated())
    }

    /// Freezes or thaws all its processes, and waits for completion.
    pub fn freeze(&self, stop: bool) -> Result<()> {
        let file = self.unified.join("cgroup.freeze");
        fs::write(&file, if stop { "1" } else { "0" }).doing("cannot freeze through", &file)?;
        self.wait(EXIT_TIMEOUT, |c| c.is_frozen() == stop)
    }

    /// Removes the cgroup recursively. Its processes must have exited.
    pub fn remove(&self) -> Result<()> {
        for dir in &self.dirs {
            remove_tree(dir)?;
        }
        Ok(())
    }

    /// Removes the parent of all labs when no lab is left.
    pub fn remove_parent_if_empty(&self) {
        for parent in self.dirs.iter().filter_map(|d| d.parent()) {
            let _ = fs::remove_dir(parent);
        }
    }

    /// The PID of the host's init process in this machine's namespace.
    pub fn init_pid(&self) -> Option<u32> {
        let payload = self.unified.join("payload");
        [payload.join("init.scope"), payload].iter().find_map(|dir| {
            let pids = fs::read_to_string(dir.join("cgroup.procs")).ok()?;
            pids.lines().filter_map(|p| p.parse().ok()).find(|pid| is_pid_one(*pid))
        })
    }

    /// The PID of an emulated host's QEMU process.
    pub fn qemu_pid(&self) -> Option<u32> {
        fs::read_to_string(self.unified.join("cgroup.procs")).ok()?.lines().next()?.parse().ok()
    }

    fn wait(&self, limit: Duration, done: impl Fn(&Self) -> bool) -> Result<()> {
        let in_time = Retry::new(limit, POLL_INTERVAL).until_true(|| done(self));
        in_time.ok_or_else(|| Error::StillAlive { what: self.description.clone(), waited: limit })
    }
}

/// Whether a process is pid 1 of a namespace directly below ours.
fn is_pid_one(pid: u32) -> bool {
    let status = Process::new(pid.cast_signed()).and_then(|process| process.status());
    status.is_ok_and(|status| matches!(status.nspid.as_deref(), Some([_, 1])))
}

/// Removes a tree of cgroups, leaves first. Its files vanish with their directories.
fn remove_tree(dir: &Path) -> Result<()> {
    let Ok(entries) = fs::read_dir(dir) else { return Ok(()) };
    for entry in entries.flatten().filter(|e| e.path().is_dir()) {
        remove_tree(&entry.path())?;
    }
    // A cgroup stays busy briefly after its last process has exited.
    match Retry::new(EXIT_TIMEOUT, POLL_INTERVAL)
        .while_err(|| fs::remove_dir(dir), |e| e.kind() == ErrorKind::ResourceBusy)
    {
        Err(e) if e.kind() == ErrorKind::NotFound => Ok(()),
        other => other.doing("cannot remove the cgroup", dir),
    }
}

/// Where cgroup2 and, on hybrid machines, the `name=systemd` hierarchy are mounted.
fn hierarchies(mountinfo: &str) -> Option<(PathBuf, Option<PathBuf>)> {
    let mut unified = None;
    let mut named = None;
    for mount in mountinfo.lines().flat_map(MountInfo::from_line) {
        match (mount.fs_type.as_str(), mount.super_options.get("name").and_then(Option::as_deref)) {
            ("cgroup2", _) => unified = unified.or(Some(mount.mount_point)),
            ("cgroup", Some("systemd")) => named = Some(mount.mount_point),
            _ => {}
        }
    }
    Some((unified?, named))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cgroup_mounts_are_found_in_hybrid_and_unified_layouts() {
        let hybrid = "\
30 25 0:26 / /sys/fs/cgroup rw - tmpfs tmpfs rw,mode=755
31 30 0:27 / /sys/fs/cgroup/freezer rw,relatime - cgroup cgroup rw,freezer
32 30 0:28 / /sys/fs/cgroup/systemd rw,relatime - cgroup cgroup rw,name=systemd
33 30 0:29 / /sys/fs/cgroup/unified rw,relatime - cgroup2 cgroup2 rw";
        assert_eq!(hierarchies(hybrid), Some(("/sys/fs/cgroup/unified".into(), Some("/sys/fs/cgroup/systemd".into()))));
        let unified = "30 25 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate";
        assert_eq!(hierarchies(unified), Some(("/sys/fs/cgroup".into(), None)));
        assert_eq!(hierarchies("31 30 0:27 / /sys/fs/cgroup/freezer rw - cgroup cgroup rw,freezer"), None);
    }
}
