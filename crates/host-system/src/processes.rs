//! Checks, watches and kills the processes of a unit through its cgroup.

use std::collections::BTreeSet;
use std::fs;
use std::mem::MaybeUninit;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Duration;

use nix::sys::signal::{Signal, kill as signal};
use nix::unistd::Pid;
use retry::Retry;
use rustix::fs::inotify;

use crate::{clock, command, procfs};

const SYSTEMCTL_TIMEOUT: Duration = Duration::from_secs(20);
/// Time allowed for a clean shutdown, which avoids crash recovery at a database's next start.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
/// How often a missing cgroup is checked for. Starting a unit takes longer than this.
const REWATCH_INTERVAL: Duration = Duration::from_millis(300);

pub fn has_processes(unit: &str) -> bool {
    match fs::read_to_string(cgroup_path(unit).join("cgroup.events")) {
        Ok(events) => events.lines().any(|l| l == "populated 1"),
        Err(_) if cgroup2_root().is_some() => false,
        Err(_) => !procfs::unit_processes(unit).unwrap_or_default().is_empty(),
    }
}

/// The IDs of the unit's processes, without starting a program.
pub fn pids(unit: &str) -> BTreeSet<u32> {
    let root = cgroup2_root().unwrap_or(Path::new("/sys/fs/cgroup/systemd"));
    let listed = fs::read_to_string(root.join("system.slice").join(unit).join("cgroup.procs")).unwrap_or_default();
    listed.lines().filter_map(|line| line.parse().ok()).collect()
}

/// The bytes that the unit's processes have written to files. Needs `CAP_SYS_PTRACE`.
pub fn bytes_written(unit: &str) -> u64 {
    // `wchar` misses asynchronous I/O, and `write_bytes` misses some filesystems. Most writes are in both.
    pids(unit).into_iter().filter_map(procfs::io_counters).map(|io| io.wchar.midpoint(io.write_bytes)).sum()
}

/// Calls `notify` when the unit's first process starts or its last one exits, immediately if the kernel's cgroups
/// support that. Never returns. The callback must check the state itself.
pub fn watch_unit(unit: &str, mut notify: impl FnMut()) {
    let events = cgroup_path(unit).join("cgroup.events");
    loop {
        // The cgroup does not exist while the unit is stopped, and each start creates a new one.
        if watch_until_removed(&events, &mut notify).is_ok() {
            notify();
        }
        sleep(REWATCH_INTERVAL);
    }
}

fn watch_until_removed(events: &Path, notify: &mut impl FnMut()) -> rustix::io::Result<()> {
    let watch = inotify::init(inotify::CreateFlags::CLOEXEC)?;
    inotify::add_watch(&watch, events, inotify::WatchFlags::MODIFY)?;
    // The state may have changed before the watch was added.
    notify();
    let mut buffer = [MaybeUninit::uninit(); 512];
    let mut changes = inotify::Reader::new(watch, &mut buffer);
    while !changes.next()?.events().contains(inotify::ReadFlags::IGNORED) {
        notify();
    }
    Ok(())
}

/// Kills the unit's processes, and waits without a timeout until they have exited. The caller must not continue before
/// then.
pub fn kill(unit: &str) {
    let mut last_warning = clock::now();
    while has_processes(unit) {
        if fs::write(cgroup_path(unit).join("cgroup.kill"), "1").is_err() {
            for process in procfs::unit_processes(unit).unwrap_or_default() {
                let _ = i32::try_from(process.pid).map(|pid| signal(Pid::from_raw(pid), Signal::SIGKILL));
            }
        }
        sleep(Duration::from_millis(2));
        if clock::now().saturating_sub(last_warning) > Duration::from_secs(5) {
            last_warning = clock::now();
            tracing::warn!(unit, "the unit was killed, but its processes have not exited yet");
        }
    }
}

/// Stops the unit cleanly, and kills it if that takes too long.
pub fn stop(unit: &str) {
    let retry = Retry::new(STOP_TIMEOUT, Duration::from_millis(20));
    let _ = command::run("systemctl", &["stop", "--no-block", unit], SYSTEMCTL_TIMEOUT);
    retry.until_true(|| !has_processes(unit));
    kill(unit);
}

/// The unit's cgroup. Services are in systemd's default slice.
fn cgroup_path(unit: &str) -> PathBuf {
    cgroup2_root().unwrap_or(Path::new(CGROUP2_ROOTS[0])).join("system.slice").join(unit)
}

/// Mount points of cgroup v2, which reports whether a group is populated: in systemd's unified mode, and in its hybrid
/// mode, next to the v1 controllers.
const CGROUP2_ROOTS: [&str; 2] = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"];

fn cgroup2_root() -> Option<&'static Path> {
    let is_cgroup2 = |root: &&Path| root.join("cgroup.controllers").exists() && root.join("system.slice").exists();
    CGROUP2_ROOTS.iter().map(Path::new).find(is_cgroup2)
}

/// Whether the binary was replaced since this process started. A watcher then exits, and its unit starts the new one.
pub fn binary_was_replaced() -> bool {
    // An upgrade changes the link, and the previous binary stays on the host.
    static STARTED_AS: std::sync::OnceLock<Option<std::path::PathBuf>> = std::sync::OnceLock::new();
    let current = fs::read_link(wire::PROGRAM).ok();
    *STARTED_AS.get_or_init(|| current.clone()) != current
        || fs::read_link("/proc/self/exe").is_ok_and(|program| program.to_string_lossy().ends_with(" (deleted)"))
}
