//! Emulated hosts: QEMU virtual machines with their own kernel, clock and page cache.
//!
//! They exist to test power loss. A killed container's writes survive in this machine's page cache, whereas killing
//! QEMU discards the guest's memory, including all data not yet written to its disk. Writes that have reached the disk
//! survive even without a flush, because the disk has no volatile cache.
//!
//! Emulation is in software, because test machines rarely offer hardware virtualization. It is many times slower than a
//! container.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

use crate::cgroup::Cgroup;
use crate::command::{new_command, run};
use crate::disk::Disk;
use crate::emulator::Emulator;
use crate::error::IoContext;
use crate::kernel::Kernel;
use crate::names::Names;
use crate::state::{HostState, State, key_file};
use crate::{Error, Result, faults, names, network};

/// The boot timeout. Booting takes 15 s on an idle machine, but test machines are busy.
pub const BOOT_TIMEOUT: Duration = Duration::from_secs(240);

/// The kernel command line. Mitigations and address randomization are off: a test host needs neither, and QEMU would
/// translate a relocated program again at each start. Dirty pages expire after 10 minutes instead of 30 s, so that a
/// power loss discards unflushed data.
const KERNEL_CMDLINE: &str = "root=/dev/nvme0n1 rw net.ifnames=0 loglevel=4 mitigations=off nokaslr norandmaps \
                      sysctl.vm.dirty_expire_centisecs=60000";

/// Builds a sparse disk image from the layers that a container would see. It runs in its own mount namespace, so a
/// crash leaks no mount. With SELinux, the root is already labelled, but the host's own files and the kernel's layer
/// are not.
const MAKE_DISK_SCRIPT: &str = r#"
set -eu
mount -t overlay overlay -o "$1" "$2"
if [ -e "$2/etc/selinux/config" ]; then
  mount -t proc proc "$2/proc"
  chroot "$2" setfiles -F -m /etc/selinux/default/contexts/files/file_contexts /etc /home /root /usr/lib/modules
  umount "$2/proc"
  chcon system_u:object_r:root_t:s0 "$2"
fi
exec mke2fs -q -F -t ext4 -i 131072 -J size=64 -d "$2" "$3" 32G
"#;

/// Joins the given cgroups, so that no process of the host is ever outside them, and executes QEMU with the given
/// niceness, if permitted. It also sets the autogroup's niceness, because with autogrouping that of a process counts
/// only within its session.
const LAUNCH_SCRIPT: &str = r#"
set -eu
while [ "$1" != -- ]; do echo $$ > "$1/cgroup.procs"; shift; done
shift
exec setsid sh -c '
{ echo "$1" > /proc/self/autogroup; } 2>/dev/null || true
exec nice -n "$@"
' launch "$@"
"#;

/// The nice value that prioritizes an emulated host over the containers, which are about 12 times faster. It gives
/// three times a container's CPU share, and more in a large lab.
fn niceness(hosts: usize) -> String {
    format!("-{}", 5 + hosts.saturating_sub(6).min(5))
}

/// Joins the cgroup in the first argument, and executes the remaining arguments.
const JOIN_CGROUP_SCRIPT: &str = r#"echo $$ > "$1/cgroup.procs"; shift; exec "$@""#;

/// The files of one emulated host.
struct Files {
    disk: PathBuf,
    kernel: PathBuf,
    known_hosts: PathBuf,
}

impl Files {
    fn of(lab_dir: &Path, host: &HostState) -> Self {
        let dir = names::host_dir(lab_dir, host.index);
        Self { disk: dir.join("disk.img"), kernel: dir.join("vmlinuz"), known_hosts: dir.join("known_hosts") }
    }
}

/// Builds the host's disk image. The per-host files must already be written.
pub fn prepare(lab_dir: &Path, host: &HostState, root: &Path, kernel: &Kernel) -> Result<()> {
    let (disk, files) = (Disk::of(lab_dir, host.index), Files::of(lab_dir, host));
    fs::copy(&kernel.image, &files.kernel).doing("cannot write", &files.kernel)?;
    let key = disk.upper.join("etc/ssh/ssh_host_ed25519_key.pub");
    let public = fs::read_to_string(&key).doing("cannot read", &key)?;
    fs::write(&files.known_hosts, format!("{} {public}", host.address)).doing("cannot write", &files.known_hosts)?;
    // The root filesystem is the top lower layer: an overlay shows the attributes of the uppermost directory, including
    // its SELinux label.
    let layers = format!(
        "lowerdir={}:{},upperdir={},workdir={}",
        root.display(),
        kernel.layer.display(),
        disk.upper.display(),
        disk.work.display()
    );
    let (mount, image) = (disk.mount.to_string_lossy(), files.disk.to_string_lossy());
    let args =
        ["--mount", "--propagation", "private", "sh", "-c", MAKE_DISK_SCRIPT, "make-disk", &layers, &mount, &image];
    run("creating the disk of an emulated host", "unshare", &args, &[]).map(drop)
}

/// Starts the host, detached from this process. Does not wait for it to boot.
pub fn start(lab_dir: &Path, names: &Names, state: &State, host: &HostState) -> Result<()> {
    let (disk, files) = (Disk::of(lab_dir, host.index), Files::of(lab_dir, host));
    let cgroup = Cgroup::of_lab(&names.bridge())?.host(host.index);
    cgroup.remove()?;
    host.networks().try_for_each(|number| network::create_tap(names, host.index, number))?;
    let log = File::options().create(true).append(true).open(&disk.console).doing("cannot open", &disk.console)?;
    let errors = log.try_clone().doing("cannot open", &disk.console)?;
    let Emulator { program: emulator, hardware, thread_mode: threads, console, .. } =
        Emulator::of(state.emulation.architecture);
    let mut command = new_command("sh");
    command.args(["-c", LAUNCH_SCRIPT, "launch"]).args(cgroup.create()?).args([
        "--",
        &niceness(state.hosts.len()),
        emulator,
    ]);
    command.args(["-name", &names.machine_name(host.index), "-no-user-config", "-nodefaults", "-display", "none"]);
    command.args(hardware).args(["-accel", &format!("tcg,thread={threads},tb-size=512")]);
    command
        .args(["-smp", &host.size.processors.to_string(), "-m", &host.size.mib.to_string(), "-kernel"])
        .arg(&files.kernel);
    let security = if state.emulation.selinux { " security=selinux" } else { "" };
    command.args(["-append", &format!("{KERNEL_CMDLINE} console={console}{security}")]);
    command.args(["-chardev", &format!("file,id=console,append=on,path={}", escape_qemu_path(&disk.console))]);
    command.args(["-serial", "chardev:console"]);
    // The guest sees a disk with a cache that it must flush; a flush becomes an fsync on this machine.
    let drive = format!("if=none,id=disk,format=raw,cache=writeback,file={}", escape_qemu_path(&files.disk));
    command.args(["-drive", &drive, "-device", "nvme,serial=disk,drive=disk"]);
    for number in host.networks() {
        let netdev =
            format!("tap,id=cable{number},script=no,downscript=no,ifname={}", names.host_interface(host.index, number));
        let nic = format!("virtio-net-pci,netdev=cable{number},mac={}", names.mac(host.index, number));
        command.args(["-netdev", &netdev, "-device", &nic]);
    }
    command.current_dir("/").stdin(Stdio::null()).stdout(log).stderr(errors);
    let mut child = command.spawn().map_err(|e| Error::Command {
        doing: format!("starting host {}", host.name),
        program: emulator.to_owned(),
        status: e.to_string(),
        stderr: String::new(),
    })?;
    // Reaps the child if it exits while this process is running, as in a test.
    thread::spawn(move || child.wait());
    Ok(())
}

/// Escapes the commas of a path for use in a QEMU option.
fn escape_qemu_path(path: &Path) -> String {
    path.to_string_lossy().replace(',', ",,")
}

/// The command that runs `argv` in the host as root. It uses SSH, because the network is the only access.
pub fn exec_command(lab_dir: &Path, names: &Names, state: &State, host: &HostState, argv: &[&str]) -> Result<Command> {
    let cgroup = Cgroup::of_lab(&names.bridge())?.host(host.index);
    let obstacle = if cgroup.is_frozen() {
        Some(("paused", "resume it first"))
    } else if !cgroup.is_populated() {
        Some(("dead", "start it first"))
    } else if faults::is_isolated(host, &state.cuts) {
        Some(("cut off", "an emulated host is reached through the lab's network only: heal it first"))
    } else {
        None
    };
    if let Some((state_name, hint)) = obstacle {
        return Err(Error::WrongState { lab: state.name.clone(), host: host.name.clone(), state: state_name, hint });
    }
    let mut command = new_command("sh");
    command.args(["-c", JOIN_CGROUP_SCRIPT, "visit"]).arg(cgroup.create_exec_group()?);
    let known = Files::of(lab_dir, host).known_hosts;
    command.arg("ssh").arg("-i").arg(key_file(lab_dir)).args([
        "-F",
        "none",
        "-o",
        "LogLevel=ERROR",
        "-o",
        "BatchMode=yes",
    ]);
    command.args(["-o", "ConnectTimeout=60", "-o", "ServerAliveInterval=20", "-o", "IdentitiesOnly=yes"]);
    command.arg("-o").arg(format!("UserKnownHostsFile={}", known.display()));
    command.arg(format!("root@{}", host.address)).arg("--").arg(remote_command_line(argv));
    Ok(command)
}

/// A command line for the host's shell, in the environment that a command in a container gets.
fn remote_command_line(argv: &[&str]) -> String {
    let clean_env = "env -i --chdir=/ PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
                 HOME=/root USER=root LOGNAME=root LANG=C.UTF-8";
    let args = argv.iter().map(|arg| format!(" {}", wire::shell::quote_always(arg)));
    std::iter::once(clean_env.to_owned()).chain(args).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_are_shell_quoted() {
        let line = remote_command_line(&["echo", "it's $HOME", "a  b", ""]);
        assert!(line.ends_with(r#" 'echo' 'it'\''s $HOME' 'a  b' ''"#), "{line}");
    }

    #[test]
    fn commas_in_paths_are_escaped() {
        assert_eq!(escape_qemu_path(Path::new("/a,b/disk")), "/a,,b/disk");
    }
}
