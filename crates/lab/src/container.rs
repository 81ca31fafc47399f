//! Starting a host, and running a command in it.

use std::fs::File;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

use crate::cgroup::Cgroup;
use crate::command::new_command;
use crate::disk::Disk;
use crate::error::IoContext;
use crate::names::Names;
use crate::state::{HostState, State};
use crate::{Error, Result, links, nested, network};

/// Joins the given cgroups, so that no process of the host is ever outside them. Then runs systemd-nspawn until the
/// host powers off, in a mount namespace that hides the overlay and systemd-nspawn's files in /run from the machine.
const LAUNCH_SCRIPT: &str = r#"
set -eu
[ "$1" = 0 ] || echo "$1" > /proc/self/timerslack_ns
shift
while [ "$1" != -- ]; do echo $$ > "$1/cgroup.procs"; shift; done
shift
exec setsid unshare --mount --propagation private sh -c '
set -eu
mkdir -p /run/systemd/nspawn
mount -t tmpfs -o mode=0755 tmpfs /run/systemd/nspawn
mount -t overlay overlay -o "$1" "$2"
images=$3
shift 3
# Image, where it is mounted, and the directory of the host in which it appears.
while [ "$1" != -- ]; do
  # A host that has just died may not have let go of it yet.
  tries=0
  until mount -o "$images" "$1" "$2"; do
    tries=$((tries + 1))
    [ "$tries" -lt 50 ]
    sleep 0.1
  done
  mkdir -p "$3"
  # As mkfs has left it: new.
  if [ -d "$2/lost+found" ]; then
    # Without holes: on a real disk an engine has the room that it has reserved, also when the disk is full.
    cp -a --sparse=never "$3/." "$2"
    rmdir "$2/lost+found"
  fi
  mount --bind "$2" "$3"
  shift 3
done
shift
# How systemd-nspawn asks to be started again: the host has rebooted.
code=133
while [ "$code" = 133 ]; do code=0; "$@" || code=$?; done
exit "$code"
' launch "$@"
"#;

/// How late timers may fire on volatile Kubernetes hosts. An idle Go program polls every 20 µs after each wake-up, so
/// the dozens of them in a cluster would keep two virtual cores busy. Processes inherit the setting, even in pods.
const KUBERNETES_TIMER_SLACK: Duration = Duration::from_millis(10);

/// Hosts need this device to mount shared storage.
const FUSE: &str = "/dev/fuse";

/// Joins the cgroup in the first argument, and executes the remaining arguments.
const JOIN_CGROUP_SCRIPT: &str = r#"echo $$ > "$1/cgroup.procs"; shift; exec "$@""#;

/// Starts a host, detached from this process. Does not wait for it to boot.
pub fn start(lab_dir: &Path, names: &Names, state: &State, host: &HostState) -> Result<()> {
    let disk = Disk::of(lab_dir, host.index);
    let cgroup = Cgroup::of_lab(&names.bridge())?.with_extra_dirs(state.nested.as_deref()).host(host.index);
    // A dead host leaves its services' cgroups behind.
    cgroup.remove()?;
    network::remove_link(&names.first_interface(host.index))?;
    let cgroup_dirs = cgroup.create()?;
    // With redirect_dir a rename of a directory works as on a plain disk.
    let saved = state.saved.iter().map(|saved| Disk::of(saved, host.index).upper);
    let lower_dirs = saved.chain(state.layer.clone()).chain([state.root.clone()]);
    let (overlay_flags, image_options) = if state.volatile { (",volatile", "loop,nobarrier") } else { ("", "loop") };
    disk.clear_volatile_marker()?;
    let overlay = format!(
        "lowerdir={},upperdir={},workdir={},redirect_dir=on,index=off{overlay_flags}",
        lower_dirs.map(|dir| dir.display().to_string()).collect::<Vec<_>>().join(":"),
        disk.upper.display(),
        disk.work.display()
    );
    let log = File::options().create(true).append(true).open(&disk.console).doing("cannot open", &disk.console)?;
    let errors = log.try_clone().doing("cannot open", &disk.console)?;
    let timer_slack = if state.volatile && state.nested.is_some() { KUBERNETES_TIMER_SLACK } else { Duration::ZERO };
    let mut command = new_command("sh");
    command
        .args(["-c", LAUNCH_SCRIPT, "launch"])
        .arg(timer_slack.as_nanos().to_string())
        .args(cgroup_dirs)
        .arg("--")
        .arg(overlay)
        .arg(&disk.mount)
        .arg(image_options);
    for (number, filesystem) in state.filesystems.iter().enumerate() {
        let (image, mount_point) = disk.filesystem(number);
        let inside = filesystem.path.strip_prefix("/").unwrap_or(&filesystem.path);
        command.arg(image).arg(mount_point).arg(disk.mount.join(inside));
    }
    command.arg("--");
    links::append_nspawn(&mut command, names, host)?;
    command.arg("--directory").arg(&disk.mount).arg("--quiet");
    command.arg(format!("--machine={}", names.machine_name(host.index)));
    command.arg(format!("--hostname={}", host.name));
    command.arg(format!("--network-bridge={}", names.bridge()));
    command.args(["--register=no", "--keep-unit", "--link-journal=no", "--console=pipe"]);
    command.args(["--resolv-conf=off", "--timezone=off"]);
    if Path::new(FUSE).exists() {
        command.arg(format!("--bind={FUSE}"));
    }
    if state.nested.is_some() {
        nested::append_boot_args(&mut command);
    } else {
        command.arg("--boot");
    }
    // Debian keeps /tmp on the disk.
    command.env("SYSTEMD_NSPAWN_TMPFS_TMP", "0").env_remove("NOTIFY_SOCKET");
    command.current_dir("/").stdin(Stdio::null()).stdout(log).stderr(errors);
    let mut child = command.spawn().map_err(|e| Error::Command {
        doing: format!("starting host {}", host.name),
        program: "systemd-nspawn".to_owned(),
        status: e.to_string(),
        stderr: String::new(),
    })?;
    // Reaps the child if it exits while this process is running, as in a test.
    thread::spawn(move || child.wait());
    Ok(())
}

/// The command that runs `argv` as root in the host's namespaces, and in its cgroup so that it dies with the host.
pub fn exec_command(names: &Names, state: &State, host: &HostState, argv: &[&str]) -> Result<Command> {
    let cgroup = Cgroup::of_lab(&names.bridge())?.host(host.index);
    let wrong_state = |state_name, hint| Error::WrongState {
        lab: state.name.clone(),
        host: host.name.clone(),
        state: state_name,
        hint,
    };
    if cgroup.is_frozen() {
        return Err(wrong_state("paused", "resume it first"));
    }
    let leader = cgroup.init_pid().ok_or_else(|| wrong_state("dead", "start it first"))?;
    let mut command = new_command("sh");
    command.args(["-c", JOIN_CGROUP_SCRIPT, "visit"]).arg(cgroup.create_exec_group()?);
    // nsenter must not be the command's parent: it would stop with its child and never continue. A host that shuts down
    // briefly stops all its processes, and would then wait forever. So `timeout` is the parent, without a limit.
    command.args(["nsenter", "--target", &leader.to_string(), "--all", "--no-fork", "--"]);
    command.args(["timeout", "--foreground", "0"]);
    command.args(["env", "-i", "--chdir=/", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]);
    command.args(["HOME=/root", "USER=root", "LOGNAME=root", "LANG=C.UTF-8"]);
    if let Ok(term) = std::env::var("TERM") {
        command.arg(format!("TERM={term}"));
    }
    command.args(argv);
    Ok(command)
}
