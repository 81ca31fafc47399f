//! Usage of the filesystems that engines write to.

use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc;
use std::time::{Duration, Instant};
use std::{fs, iter, thread};

use net::probes::ProbeResult;
use rustix::fs::{Mode, OFlags};
use rustix::io::Errno;
use wire::disk::Inodes;
use wire::{Disk, Note};

use crate::mounts;

const MIB: u64 = 1 << 20;

/// The filesystem that contains a directory; `None` if the directory does not exist or cannot be queried.
pub fn usage_of_directory(directory: &Path) -> Option<Disk> {
    // Other accounts cannot enter an engine's private directory, so the nearest accessible ancestor is queried.
    let stat = directory.ancestors().map(rustix::fs::statvfs).find(|stat| !matches!(stat, Err(Errno::ACCESS)))?.ok()?;
    let mount = mount_point_of(&fs::canonicalize(directory).unwrap_or_else(|_| directory.to_owned()));
    Some(Disk {
        logs: database_log_bytes(directory),
        rotational: is_rotational(directory),
        ..disk_from_statvfs(mount, &stat)
    })
}

/// The usage of the filesystem at `mount`, from a single `statvfs` call.
pub fn usage_of_mount(mount: &Path) -> Option<Disk> {
    Some(disk_from_statvfs(mount.to_owned(), &rustix::fs::statvfs(mount).ok()?))
}

fn disk_from_statvfs(mount: PathBuf, stat: &rustix::fs::StatVfs) -> Disk {
    Disk {
        mount,
        // Excludes the blocks reserved for root, which engines cannot use. `df` does the same.
        size: (stat.f_blocks.saturating_sub(stat.f_bfree) + stat.f_bavail).saturating_mul(stat.f_frsize),
        free: stat.f_bavail.saturating_mul(stat.f_frsize),
        logs: 0,
        rotational: false,
        inodes: (stat.f_files > 0).then_some(Inodes { total: stat.f_files, free: stat.f_favail }),
    }
}

/// Probes whether an engine has space to write in the directory. Passes if the directory does not exist yet.
pub fn probe_free_space(directory: &Path) -> ProbeResult {
    usage_of_directory(directory).map_or_else(ProbeResult::passed, |disk| assess_usage(directory, &disk))
}

/// Whether a directory is known to have run out of blocks or inodes.
pub fn is_full(directory: &Path) -> bool {
    usage_of_mount(directory).is_some_and(|disk| disk.is_full() || disk.inodes.is_some_and(Inodes::are_exhausted))
}

/// Writes one block to an unnamed file in the directory, and waits until it is on disk.
pub fn flush_test_block(directory: &Path) -> io::Result<()> {
    let flags = OFlags::TMPFILE | OFlags::WRONLY | OFlags::CLOEXEC;
    let mut file = fs::File::from(rustix::fs::open(directory, flags, Mode::RUSR)?);
    file.write_all(&[0; 4096])?;
    file.sync_data()
}

/// The shortest of several flushes in the directory, or in its nearest existing ancestor. Other I/O only ever adds
/// time, so the minimum is the most repeatable figure.
pub fn flush_time(directory: &Path) -> Option<Duration> {
    let directory = directory.ancestors().find(|path| path.is_dir())?.to_owned();
    shortest_time(Duration::from_secs(1), move || flush_test_block(&directory))
}

/// Returns `limit` if the first flush takes longer, and `None` if it fails.
fn shortest_time(limit: Duration, flush: impl Fn() -> io::Result<()> + Send + 'static) -> Option<Duration> {
    const SAMPLES: usize = 16;
    let (deadline, (sender, samples)) = (Instant::now() + limit, mpsc::channel());
    // A hung disk must not delay the host's other facts.
    thread::spawn(move || {
        for _ in 0..SAMPLES {
            let started = Instant::now();
            if flush().is_err() || sender.send(started.elapsed()).is_err() {
                return;
            }
        }
    });
    let next = || samples.recv_timeout(deadline.saturating_duration_since(Instant::now())).ok();
    iter::from_fn(next).min().or_else(|| (samples.try_recv() != Err(mpsc::TryRecvError::Disconnected)).then_some(limit))
}

pub(crate) fn assess_usage(directory: &Path, disk: &Disk) -> ProbeResult {
    let note = |code: &str| {
        let note = Note::new(code).with("directory", directory.display()).with("mount", disk.mount.display());
        let logs = if disk.logs < MIB { "none".to_owned() } else { (disk.logs / MIB).to_string() };
        note.with("used", disk.used_percent()).with("free", disk.free / MIB).with("logs", logs)
    };
    let inode_note = |code: &str, inodes: Inodes| {
        Note::new(code)
            .with("directory", directory.display())
            .with("mount", disk.mount.display())
            .with("free", inodes.free)
    };
    let mut seen = if disk.is_full() {
        ProbeResult::failed(note("disk-full"))
    } else if let Some(inodes) = disk.inodes.filter(|inodes| inodes.are_exhausted()) {
        ProbeResult::failed(inode_note(wire::code::DISK_INODES_EXHAUSTED, inodes))
    } else if disk.is_nearly_full() {
        ProbeResult { note: Some(note("disk-filling")), ..ProbeResult::passed() }
    } else {
        let scarce = disk.inodes.filter(|inodes| inodes.are_low());
        ProbeResult { note: scarce.map(|inodes| inode_note("disk-inodes-scarce", inodes)), ..ProbeResult::passed() }
    };
    if let Some(inodes) = disk.inodes {
        seen = seen.with_reading("inodes", inodes.total).with_reading("inodesFree", inodes.free);
    }
    seen.with_reading("directory", directory.display())
        .with_reading("diskSize", disk.size)
        .with_reading("diskFree", disk.free)
}

/// The mount point of the filesystem that contains a path.
fn mount_point_of(path: &Path) -> PathBuf {
    let points = mounts::all().into_iter().map(|mount| mount.point);
    points.filter(|m| path.starts_with(m)).max_by_key(|m| m.components().count()).unwrap_or_else(|| "/".into())
}

/// Whether the directory is on a spinning disk. False for a filesystem that is not on exactly one block device, such as
/// Btrfs, ZFS or NFS.
fn is_rotational(directory: &Path) -> bool {
    let Ok(device) = fs::metadata(directory).map(|metadata| metadata.dev()) else { return false };
    let device = format!("/sys/dev/block/{}:{}", rustix::fs::major(device), rustix::fs::minor(device));
    // A partition uses the queue of its disk.
    let flag = |queue: &str| fs::read_to_string(format!("{device}/{queue}/rotational"));
    flag("queue").or_else(|_| flag("../queue")).is_ok_and(|text| text.trim() == "1")
}

/// The size of a database's binary and relay logs. Only its own account and root can list them.
fn database_log_bytes(directory: &Path) -> u64 {
    let log = |name: &str| name.starts_with("mariadb-bin.") || name.starts_with("mariadb-relay");
    let files = fs::read_dir(directory).into_iter().flatten().flatten();
    files.filter(|f| log(&f.file_name().to_string_lossy())).filter_map(|f| f.metadata().ok()).map(|m| m.len()).sum()
}

/// Whether a path is on the root filesystem or that of the database. If the path does not exist yet, its nearest
/// existing ancestor decides.
pub fn is_on_root_or_database_disk(path: &Path) -> bool {
    let device = |path: &Path| fs::metadata(path).map(|m| m.dev()).ok();
    let path_device = path.ancestors().find_map(device);
    [Path::new("/"), Path::new(components::server::DATA_DIR)]
        .into_iter()
        .filter_map(device)
        .any(|d| Some(d) == path_device)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_filling_disk_warns_and_a_full_disk_fails() {
        let data = Path::new("/var/lib/mysql");
        let assess = |free: u64, logs: u64| {
            let disk = Disk { mount: "/var".into(), size: 10_000 * MIB, free, logs, ..Disk::default() };
            let seen = assess_usage(data, &disk);
            (seen.ok, seen.note.map(|n| n.to_string()).unwrap_or_default())
        };
        assert_eq!(assess(5000 * MIB, 0), (true, String::new()));
        let filling = "disk-filling directory=/var/lib/mysql free=1100 logs=919 mount=/var used=89";
        assert_eq!(assess(1100 * MIB, 919 * MIB), (true, filling.to_owned()));
        let full = "disk-full directory=/var/lib/mysql free=0 logs=none mount=/var used=100";
        assert_eq!(assess(4096, 0), (false, full.to_owned()));
    }

    #[test]
    fn low_inodes_warn_and_exhausted_inodes_fail() {
        for (total, free, ok, code) in [
            (1000, 500, true, None),
            (1000, 100, true, Some("disk-inodes-scarce")),
            (1000, 3, false, Some("disk-inodes-exhausted")),
            (100_000_000, 1_000_000, true, None),
        ] {
            let disk =
                Disk { size: 100 * MIB, free: 50 * MIB, inodes: Some(Inodes { total, free }), ..Disk::default() };
            let seen = assess_usage(Path::new("/data"), &disk);
            assert_eq!((seen.ok, seen.note.as_ref().map(|note| note.code.as_str())), (ok, code));
        }
    }

    #[test]
    fn a_flush_that_exceeds_the_limit_counts_as_slow() {
        let (limit, (_release, blocked)) = (Duration::from_millis(20), mpsc::channel::<()>());
        assert_eq!(shortest_time(limit, move || blocked.recv().map_err(io::Error::other)), Some(limit));
        assert_eq!(shortest_time(Duration::from_secs(60), || Err(io::Error::other("unsupported"))), None);
    }

    #[test]
    fn usage_of_directory_finds_the_mount_point() {
        assert_eq!(usage_of_directory(Path::new("/proc/self")).unwrap().mount, Path::new("/proc"));
        assert_eq!(usage_of_directory(Path::new("/nonexistent/quorate")), None);
    }
}
