//! Hosts that run containers of their own, as a kubelet does: they need cgroups that they may write to, and rights that other
//! lab hosts do not get. So they are walled off from this machine less than those.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::error::IoContext;
use crate::options::Filesystem;
use crate::{Result, names};

/// The host's first process. systemd-nspawn has mounted the controllers read-only, and systemd looks at them once. The kubelet
/// insists on kernel settings that are this machine's: it is shown files instead.
const INIT: &str = r#"
set -eu
for controller in /sys/fs/cgroup/*/; do mount -o remount,bind,rw "$controller" 2>/dev/null || true; done
mount --make-rshared /
mkdir -p /run/lab
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  name=${setting%=*}
  echo "${setting#*=}" > "/run/lab/${name##*/}"
  mount --bind "/run/lab/${name##*/}" "/proc/sys/$name"
done
exec /lib/systemd/systemd
"#;

/// Images are unpacked to overlays, which cannot lie on the overlay that a host's root is. The kubelet evicts all pods
/// when its filesystem is 90 % full, so it must not see this machine's disk.
pub fn filesystems() -> [Filesystem; 2] {
    ["/var/lib/containerd", "/var/lib/kubelet"].map(|path| Filesystem { path: path.into(), mib: 4096 })
}

/// What systemd-nspawn is told last, instead of `--boot`.
pub fn boot(command: &mut Command) {
    command.args(["--capability=all", "--system-call-filter=bpf perf_event_open @keyring"]);
    // The kubelet follows the kernel's log, which is this machine's.
    command.args(["--bind=/dev/null:/dev/kmsg", "--", "/bin/sh", "-c", INIT]);
}

/// A lab's cgroup in each controller of cgroup v1: below this process's own, so that its limits hold for the hosts.
pub fn controllers(bridge: &str) -> Result<Vec<PathBuf>> {
    let own = fs::read_to_string("/proc/self/cgroup").doing("cannot read", "/proc/self/cgroup")?;
    Ok(below(&own, bridge))
}

fn below(own: &str, bridge: &str) -> Vec<PathBuf> {
    let place = |line: &str| {
        let (controller, path) = line.split_once(':')?.1.split_once(":/")?;
        let lab = Path::new("/sys/fs/cgroup").join(controller).join(path).join(format!("{}-{bridge}", names::PREFIX));
        (!controller.is_empty() && !controller.starts_with("name=")).then_some(lab)
    };
    own.lines().filter_map(place).collect()
}

/// Makes a cgroup of `cpuset` with its parents. A new one has no processor and no memory until it is given its parent's.
pub fn with_processors(cgroup: &Path) -> Result<()> {
    let Some(parent) = cgroup.parent() else { return Ok(()) };
    if fs::read_to_string(cgroup.join("cpuset.mems")).is_ok_and(|mems| !mems.trim().is_empty()) {
        return Ok(());
    }
    with_processors(parent)?;
    fs::create_dir_all(cgroup).doing("cannot create the cgroup", cgroup)?;
    for file in ["cpuset.cpus", "cpuset.mems"] {
        let inherited = fs::read(parent.join(file)).and_then(|value| fs::write(cgroup.join(file), value));
        inherited.doing("cannot write", cgroup.join(file))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_stay_below_the_limits_of_whoever_starts_them() {
        let own = "9:name=systemd:/\n4:memory:/jobs/7\n1:cpu,cpuacct:/\n0::/\n";
        let place = |path: &str| PathBuf::from(format!("/sys/fs/cgroup/{path}/{}-b", names::PREFIX));
        assert_eq!(below(own, "b"), [place("memory/jobs/7"), place("cpu,cpuacct")]);
    }
}
