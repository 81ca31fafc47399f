//! The processes of a unit, by its control group: whether there are any, told as soon as they come or go, and ended at
//! once.

use std::collections::BTreeSet;
use std::fs;
use std::mem::MaybeUninit;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill as signal};
use nix::unistd::Pid;
use rustix::fs::inotify;

use crate::{clock, command, procfs};

const SYSTEMCTL: Duration = Duration::from_secs(20);
/// For a clean end, which spares a database its recovery at the next start.
const STOP: Duration = Duration::from_secs(30);
/// Before a group that is not there is looked for again: a start takes longer.
const UNOBSERVED: Duration = Duration::from_millis(300);

/// Whether the unit has a process.
pub fn runs(unit: &str) -> bool {
    match fs::read_to_string(group(unit).join("cgroup.events")) {
        Ok(events) => events.lines().any(|l| l == "populated 1"),
        Err(_) if root().is_some() => false,
        Err(_) => !procfs::processes(unit).unwrap_or_default().is_empty(),
    }
}

/// The IDs of the unit's processes, without starting a program.
pub fn ids(unit: &str) -> BTreeSet<u32> {
    let root = root().unwrap_or(Path::new("/sys/fs/cgroup/systemd"));
    let listed = fs::read_to_string(root.join("system.slice").join(unit).join("cgroup.procs")).unwrap_or_default();
    listed.lines().filter_map(|line| line.parse().ok()).collect()
}

/// The bytes that the unit's processes have written to files. Needs `CAP_SYS_PTRACE`.
pub fn bytes_written(unit: &str) -> u64 {
    let of_process = |pid| {
        let counters = fs::read_to_string(format!("/proc/{pid}/io")).unwrap_or_default();
        let counter =
            |name| counters.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).unwrap_or(0);
        // The first misses asynchronous I/O, and the second misses some filesystems. Most writes are in both.
        u64::midpoint(counter("wchar:"), counter("write_bytes:"))
    };
    ids(unit).into_iter().map(of_process).sum()
}

/// Tells whenever the unit's first process comes or its last one goes, at once where the kernel's control groups can; for
/// ever. Whoever is told looks for himself.
pub fn observe(unit: &str, mut tell: impl FnMut()) {
    let events = group(unit).join("cgroup.events");
    loop {
        // There is no such group while the unit is stopped, and its next one is another one.
        if until_gone(&events, &mut tell).is_ok() {
            tell();
        }
        sleep(UNOBSERVED);
    }
}

fn until_gone(events: &Path, tell: &mut impl FnMut()) -> rustix::io::Result<()> {
    let watch = inotify::init(inotify::CreateFlags::CLOEXEC)?;
    inotify::add_watch(&watch, events, inotify::WatchFlags::MODIFY)?;
    // It may have changed before.
    tell();
    let mut buffer = [MaybeUninit::uninit(); 512];
    let mut changes = inotify::Reader::new(watch, &mut buffer);
    while !changes.next()?.events().contains(inotify::ReadFlags::IGNORED) {
        tell();
    }
    Ok(())
}

/// Ends the unit's processes at once and sees them gone, however long that takes: whoever asks for it may go on only
/// then.
pub fn kill(unit: &str) {
    let mut told = clock::now();
    while runs(unit) {
        if fs::write(group(unit).join("cgroup.kill"), "1").is_err() {
            for process in procfs::processes(unit).unwrap_or_default() {
                let _ = i32::try_from(process.pid).map(|pid| signal(Pid::from_raw(pid), Signal::SIGKILL));
            }
        }
        sleep(Duration::from_millis(2));
        if clock::now().saturating_sub(told) > Duration::from_secs(5) {
            told = clock::now();
            tracing::warn!(unit, "the unit was killed, but its processes have not exited yet");
        }
    }
}

/// Stops the unit cleanly, or ends it at once when that takes too long.
pub fn stop(unit: &str) {
    let since = Instant::now();
    let _ = command::run("systemctl", &["stop", "--no-block", unit], SYSTEMCTL);
    while runs(unit) && since.elapsed() < STOP {
        sleep(Duration::from_millis(20));
    }
    kill(unit);
}

/// The unit's control group: services lie in systemd's usual slice.
fn group(unit: &str) -> PathBuf {
    root().unwrap_or(Path::new(ROOTS[0])).join("system.slice").join(unit)
}

/// Where systemd keeps the groups of units that tell whether they are populated: everywhere, or beside the controllers of
/// the first version (systemd calls that hybrid).
const ROOTS: [&str; 2] = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"];

fn root() -> Option<&'static Path> {
    let told = |root: &&Path| root.join("cgroup.controllers").exists() && root.join("system.slice").exists();
    ROOTS.iter().map(Path::new).find(told)
}

/// Whether the program was replaced since this process began. A watcher then ends, and its unit starts the new one.
pub fn superseded() -> bool {
    // An upgrade changes the link, and the previous binary stays on the host.
    static STARTED_AS: std::sync::OnceLock<Option<std::path::PathBuf>> = std::sync::OnceLock::new();
    let current = fs::read_link(wire::PROGRAM).ok();
    *STARTED_AS.get_or_init(|| current.clone()) != current
        || fs::read_link("/proc/self/exe").is_ok_and(|program| program.to_string_lossy().ends_with(" (deleted)"))
}
