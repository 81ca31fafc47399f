//! Hosts that run their own containers, for example with a kubelet. They need writable cgroups and additional
//! privileges, so they are less isolated from this machine than other lab hosts.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::error::IoContext;
use crate::options::Filesystem;
use crate::{Result, names};

/// The host's first process. It remounts the cgroup controllers read-write, because systemd inspects them only at
/// startup. It also mounts plain files over the machine-wide sysctls that the kubelet requires.
const INIT_SCRIPT: &str = r#"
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

/// The directories that need their own filesystem. containerd unpacks images to overlays, which cannot be stacked on
/// the host's root overlay. The kubelet evicts all pods when its filesystem is 90 % full, so it must not see this
/// machine's disk.
pub fn filesystems() -> [Filesystem; 2] {
    ["/var/lib/containerd", "/var/lib/kubelet"].map(|path| Filesystem { path: path.into(), mib: 4096 })
}

/// Appends the final arguments of systemd-nspawn, which replace `--boot`.
pub fn append_boot_args(command: &mut Command) {
    command.args(["--capability=all", "--system-call-filter=bpf perf_event_open @keyring"]);
    // The kubelet follows the kernel's log, which is this machine's.
    command.args(["--bind=/dev/null:/dev/kmsg", "--", "/bin/sh", "-c", INIT_SCRIPT]);
}

/// A lab's cgroup in each cgroup v1 controller. It is a child of this process's cgroup, whose limits therefore apply to
/// the hosts.
pub fn v1_cgroups(bridge: &str) -> Result<Vec<PathBuf>> {
    let own = fs::read_to_string("/proc/self/cgroup").doing("cannot read", "/proc/self/cgroup")?;
    Ok(lab_cgroups_below(&own, bridge))
}

fn lab_cgroups_below(own: &str, bridge: &str) -> Vec<PathBuf> {
    let lab_cgroup = |line: &str| {
        let (controller, path) = line.split_once(':')?.1.split_once(":/")?;
        let lab = Path::new("/sys/fs/cgroup").join(controller).join(path).join(format!("{}-{bridge}", names::PREFIX));
        (!controller.is_empty() && !controller.starts_with("name=")).then_some(lab)
    };
    own.lines().filter_map(lab_cgroup).collect()
}

/// Creates a `cpuset` cgroup and its parents. A new cgroup has no CPUs or memory nodes, so it copies its parent's.
pub fn create_cpuset(cgroup: &Path) -> Result<()> {
    let Some(parent) = cgroup.parent() else { return Ok(()) };
    if fs::read_to_string(cgroup.join("cpuset.mems")).is_ok_and(|mems| !mems.trim().is_empty()) {
        return Ok(());
    }
    create_cpuset(parent)?;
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
    fn lab_cgroups_are_children_of_the_callers_cgroups() {
        let own = "9:name=systemd:/\n4:memory:/jobs/7\n1:cpu,cpuacct:/\n0::/\n";
        let cgroup = |path: &str| PathBuf::from(format!("/sys/fs/cgroup/{path}/{}-b", names::PREFIX));
        assert_eq!(lab_cgroups_below(own, "b"), [cgroup("memory/jobs/7"), cgroup("cpu,cpuacct")]);
    }
}
