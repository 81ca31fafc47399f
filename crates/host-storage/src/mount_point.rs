//! The mount point. It is empty and immutable, so the mount hides no files, and writes fail while it is unmounted.
//!
//! This module never accesses the mounted storage, because that could block forever.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::shared_mount::mount_point;
use host_system::store::{OriginalState, Store};
use host_system::{Error, mounts};
use nix::mount::{MntFlags, umount2};
use rustix::fs::{IFlags, ioctl_getflags, ioctl_setflags};
use wire::{Difference, Note};

pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The path as it appears in the mount table.
pub(crate) fn resolved(path: &Path) -> PathBuf {
    let parent = path.parent().and_then(|parent| fs::canonicalize(parent).ok());
    parent.zip(path.file_name()).map_or_else(|| path.to_owned(), |(parent, name)| parent.join(name))
}

fn is_shared_mount(path: &Path) -> bool {
    mount_point().is_some_and(|point| point == path || point == resolved(path))
}

/// Why the storage cannot be mounted at this path.
pub fn obstacle(path: &Path) -> Option<Note> {
    let taken =
        |other: &Path| Some(Note::new("mount-taken").with("path", path.display()).with("other", other.display()));
    match mount_point() {
        Some(point) if point != path && (path.starts_with(&point) || point.starts_with(path)) => return taken(&point),
        _ if is_shared_mount(path) => return None,
        _ => {}
    }
    let point = resolved(path);
    if mounts::all().iter().any(|mount| mount.point == point) || fs::symlink_metadata(path).is_ok_and(|m| !m.is_dir()) {
        return taken(path);
    }
    fs::read_dir(path).ok()?.next().map(|_| Note::new("mount-hides").with("path", path.display()))
}

fn is_immutable(path: &Path) -> bool {
    File::open(path)
        .is_ok_and(|directory| ioctl_getflags(directory).is_ok_and(|flags| flags.contains(IFlags::IMMUTABLE)))
}

fn set_immutable(path: &Path, immutable: bool) -> std::io::Result<()> {
    let directory = File::open(path)?;
    let mut flags = ioctl_getflags(&directory)?;
    flags.set(IFlags::IMMUTABLE, immutable);
    Ok(ioctl_setflags(&directory, flags)?)
}

pub fn observe(path: &Path) -> Difference {
    if is_shared_mount(path) || is_immutable(path) { Difference::None } else { Difference::Missing }
}

pub fn apply(store: &Store, cluster: &str, path: &Path) -> Result<(), Error> {
    let before = || match fs::metadata(path) {
        Ok(metadata) => {
            let (owner, group) = host_system::resources::owner_of(&metadata);
            Ok(OriginalState::Directory {
                mode: std::os::unix::fs::MetadataExt::mode(&metadata) & 0o7777,
                owner,
                group,
            })
        }
        Err(_) => Ok(OriginalState::Nothing),
    };
    store.record_original(cluster, &format!("mountPoint:{}", path.display()), before)?;
    create(path)
}

pub(crate) fn create(path: &Path) -> Result<(), Error> {
    if let Some(note) = obstacle(path) {
        return Err(Error::Noted(note));
    }
    fs::create_dir_all(path).map_err(Error::file("cannot create", path))?;
    set_immutable(path, true)
        .map_err(|e| Error::Noted(Note::new("mount-not-sealed").with("path", path.display()).with("error", e)))
}

/// Reverts the mount point after its unit has stopped. Returns whether anything changed.
pub fn revert(path: &Path, was_created: bool) -> bool {
    !is_shared_mount(path) && set_immutable(path, false).is_ok() && (!was_created || fs::remove_dir(path).is_ok())
}

/// Unmounts lazily, so open files stay open. A killed client leaves a mount on which all I/O fails.
pub fn unmount() {
    while mount_point().is_some_and(|point| umount2(&point, MntFlags::MNT_DETACH).is_ok()) {}
    let _ = fs::remove_file(host_system::shared_mount::ATTEMPT_FILE);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_occupied_mount_point_is_rejected() {
        let directory = tempfile::tempdir().unwrap();
        let error_code = |name: &str| obstacle(&directory.path().join(name)).map(|note| note.code);
        fs::create_dir_all(directory.path().join("full/empty")).unwrap();
        std::os::unix::fs::symlink("full/empty", directory.path().join("link")).unwrap();
        assert_eq!((error_code("none/yet"), error_code("full/empty")), (None, None));
        assert_eq!(error_code("full").as_deref(), Some("mount-hides"));
        assert_eq!(error_code("link").as_deref(), Some("mount-taken"));
        assert_eq!(obstacle(Path::new("/proc")).unwrap().code, "mount-taken");
    }
}
