//! Fills a filesystem.
//!
//! The filler file is at the root of the filesystem, where it can be found without the fault's record and where no
//! engine mistakes it for its own. It also uses the blocks that are reserved for root.

use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use host_system::Error;
use host_system::mounts::{self, Mount};
use host_system::store::Store;
use rustix::fs::{FallocateFlags, fallocate, statvfs, syncfs};
use rustix::io::Errno;
use wire::Note;

use super::{PREFIX, not_undone_error, object_name};

/// The most free space that is filled. A drill is meant for a filesystem that holds little besides an engine's data;
/// filling more is slow and probably unintended.
const MAX_FILL_BYTES: u64 = 4 << 30;
/// The number of inodes in an ext4 filesystem of `MAX_FILL_BYTES`.
const MAX_INODES: u64 = 1 << 18;
/// The first and the last allocation size, in bytes. The last is the smallest common block size.
const ALLOCATION_BYTES: (u64, u64) = (1 << 30, 1 << 10);

/// Refuses a directory whose filesystem must not be filled. Returns the file that will fill it, and its device.
pub fn check(store: &Store, directory: &Path, id: &str, exhausts_inodes: bool) -> Result<(PathBuf, u64), Error> {
    let device = |path: &Path| fs::metadata(path).map(|m| m.dev()).map_err(Error::file("cannot inspect", path));
    let mount = mount_of(directory)?;
    let note = |code: Note| Error::Noted(code.with("directory", directory.display()).with("mount", mount.display()));
    let shared = ["/", "/etc", "/run", "/tmp", "/var/log"].map(Path::new);
    let state = store.root().ancestors().find(|p| p.exists()).unwrap_or(Path::new("/"));
    let target_device = device(&mount)?;
    if shared.into_iter().chain([state]).any(|path| device(path).is_ok_and(|d| d == target_device)) {
        return Err(note(Note::new("fault-fill-shared")));
    }
    let usage = statvfs(&mount).map_err(|e| Error::file("cannot inspect", &mount)(e.into()))?;
    if exhausts_inodes && (usage.f_files == 0 || usage.f_ffree > MAX_INODES) {
        return Err(note(Note::new("fault-inodes-many").with("most", MAX_INODES)));
    }
    let free = usage.f_bfree.saturating_mul(usage.f_frsize);
    if !exhausts_inodes && free > MAX_FILL_BYTES {
        return Err(note(Note::new("fault-fill-large").with("free", free >> 20).with("most", MAX_FILL_BYTES >> 20)));
    }
    Ok((mount.join(format!(".{}", object_name(id))), target_device))
}

/// The mount point of the filesystem that contains a directory.
fn mount_of(directory: &Path) -> Result<PathBuf, Error> {
    let metadata = |path: &Path| fs::metadata(path).map_err(Error::file("cannot inspect", path));
    let mut mount = fs::canonicalize(directory).map_err(Error::file("cannot inspect", directory))?;
    let device = metadata(&mount)?.dev();
    while let Some(parent) = mount.parent().map(Path::to_owned) {
        if metadata(&parent)?.dev() != device {
            break;
        }
        mount = parent;
    }
    Ok(mount)
}

/// Creates a directory with as many empty files as fit.
pub fn exhaust_inodes(path: &Path) -> Result<(), Error> {
    fs::create_dir(path).map_err(Error::file("cannot create the directory", path))?;
    match (0..=MAX_INODES).try_for_each(|number| File::create_new(path.join(number.to_string())).map(drop)) {
        Err(e) if e.kind() == ErrorKind::StorageFull || e.kind() == ErrorKind::QuotaExceeded => Ok(()),
        Err(error) => Err(Error::file("cannot fill", path)(error)),
        Ok(()) => Err(Error::Other(format!("the filesystem of {} did not run out of inodes", path.display()))),
    }
}

/// Allocates all free space.
pub fn fill(path: &Path) -> Result<(), Error> {
    let mut file = File::options()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .map_err(Error::file("cannot write", path))?;
    let (mut step, last) = ALLOCATION_BYTES;
    let mut end = 0;
    loop {
        match fallocate(&file, FallocateFlags::empty(), end, step) {
            Ok(()) => end += step,
            Err(Errno::NOSPC | Errno::DQUOT) if step == last => return Ok(()),
            Err(Errno::NOSPC | Errno::DQUOT) => step /= 2,
            Err(Errno::INTR) => {}
            Err(Errno::OPNOTSUPP) => return fill_with_zeros(&mut file).map_err(Error::file("cannot fill", path)),
            Err(error) => return Err(Error::file("cannot fill", path)(error.into())),
        }
    }
}

/// For filesystems without `fallocate`.
fn fill_with_zeros(file: &mut File) -> std::io::Result<()> {
    let zeros = vec![0; 1 << 20];
    loop {
        match file.write_all(&zeros).and_then(|()| file.sync_data()) {
            Err(e) if e.kind() == ErrorKind::StorageFull || e.kind() == ErrorKind::QuotaExceeded => return Ok(()),
            other => other?,
        }
    }
}

/// Removes the filler, and verifies that it is gone.
pub fn remove_filler(path: &Path) -> Result<(), Error> {
    // Check first: on a read-only filesystem, removal fails even if the file does not exist.
    match fs::symlink_metadata(path) {
        Err(e) if e.kind() == ErrorKind::NotFound => return Ok(()),
        Ok(found) if found.is_dir() => fs::remove_dir_all(path).map_err(Error::file("cannot remove", path))?,
        _ => fs::remove_file(path).map_err(Error::file("cannot remove", path))?,
    }
    // Some filesystems reuse freed blocks only after the removal is durable.
    if let Some(directory) = path.parent().and_then(|p| File::open(p).ok()) {
        let _ = syncfs(&directory);
    }
    if path.exists() { Err(not_undone_error(path.display())) } else { Ok(()) }
}

/// Removes this fault's filler from every local filesystem.
pub fn remove_fillers(id: &str) -> Result<(), Error> {
    let name = format!(".{}", object_name(id));
    find_fillers().iter().filter(|p| p.file_name().is_some_and(|n| *n == *name)).try_for_each(|p| remove_filler(p))
}

/// The fillers of all faults, on every local filesystem.
pub fn find_fillers() -> Vec<PathBuf> {
    let points = mounts::all().into_iter().filter_map(fillable_mount_point);
    let files = points.flat_map(|point| fs::read_dir(point).into_iter().flatten().flatten());
    let is_filler = |p: &PathBuf| p.file_name().is_some_and(|n| n.to_string_lossy().starts_with(&format!(".{PREFIX}")));
    let mut fillers: Vec<PathBuf> = files.map(|e| e.path()).filter(is_filler).collect();
    fillers.sort();
    fillers.dedup();
    fillers
}

/// `None` for filesystems that cannot be filled, and for network filesystems, which may hang.
fn fillable_mount_point(mount: Mount) -> Option<PathBuf> {
    let is_local = mount.source.starts_with("/dev/") || ["tmpfs", "zfs", "btrfs", "overlay"].contains(&&*mount.fs_type);
    is_local.then_some(mount.point)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_root_filesystem_is_never_filled() {
        let store = Store::new("/var/lib/quorate");
        let error = check(&store, Path::new("/usr"), "one", false).unwrap_err().note();
        assert_eq!(error.code, "fault-fill-shared");
        assert_eq!(error.args["mount"], "/");
        assert!(check(&store, Path::new("/does/not/exist"), "one", false).is_err());
    }

    #[test]
    fn only_local_filesystems_are_searched_for_filler_files() {
        let line = |point: &str, rest: &str| {
            fillable_mount_point(Mount::parse(&format!("35 24 8:3 / {point} rw,noatime shared:9 - {rest} rw")).unwrap())
        };
        assert_eq!(line("/var/lib/my\\040sql", "ext4 /dev/vdb"), Some("/var/lib/my sql".into()));
        assert_eq!(line("/run", "tmpfs tmpfs"), Some("/run".into()));
        assert_eq!(line("/mnt", "nfs4 server:/share"), None);
        assert_eq!(line("/proc", "proc proc"), None);
    }
}
