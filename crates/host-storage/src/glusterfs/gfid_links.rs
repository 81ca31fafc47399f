//! Repairs the GFID links that a full disk or a crash leaves missing. GlusterFS creates a file first and then its link.
//! Without the link, self-heal never finds the file, and the brick is never fully healed.

use std::fs;
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, symlink};
use std::path::{Path, PathBuf};

use host_system::store;
use rustix::fs::lgetxattr;
use wire::storage::BRICK_UNIT;

/// Exists if the brick's disk was full since the last repair. It is on another disk, and survives a reboot.
const DISK_FULL_MARKER: &str = "/var/lib/quorate/brick-was-full";
/// GlusterFS may still be creating younger files.
const MIN_FILE_AGE_S: i64 = 5;

/// Whether less than 1% is free, which is when GlusterFS normally stops writing.
fn is_full(data: &Path) -> bool {
    host_system::disk::usage_of_directory(data).is_some_and(|disk| disk.free < disk.size / 100)
}

pub(super) fn record_if_full(data: &Path) {
    if is_full(data) && !Path::new(DISK_FULL_MARKER).exists() {
        let _ = store::replace(Path::new(DISK_FULL_MARKER), b"", 0o644);
    }
}

/// Walks the whole brick after each start, and when a full disk has space again. `repaired` is the brick unit's systemd
/// invocation ID at the last repair.
pub(super) fn repair_if_due(data: &Path, repaired: &mut Option<PathBuf>) {
    let invocation = host_system::systemd::invocation(BRICK_UNIT);
    let started = invocation.is_some() && invocation != *repaired;
    if (started || Path::new(DISK_FULL_MARKER).exists()) && !is_full(data) {
        match repair(data, host_system::clock::now_ms() / 1000 - MIN_FILE_AGE_S) {
            Ok(true) => {
                *repaired = invocation;
                let _ = fs::remove_file(DISK_FULL_MARKER);
            }
            Ok(false) => {}
            Err(error) => tracing::warn!(%error, "cannot create the brick's missing GFID links"),
        }
    }
}

/// The path of a file's GFID link, relative to `.glusterfs`.
pub(super) fn gfid_path(path: &Path) -> Option<PathBuf> {
    let mut id = [0; 16];
    lgetxattr(path, "trusted.gfid", &mut id).ok()?;
    let hex = store::hex(&id);
    let name = [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-");
    Some([&hex[..2], &hex[2..4], &name].iter().collect())
}

/// Creates the missing links, and changes nothing else. Returns `false` if a file was too young to repair.
fn repair(data: &Path, changed_before: i64) -> io::Result<bool> {
    let (internal, mut pending, mut is_complete) = (data.join(".glusterfs"), vec![data.to_owned()], true);
    // Clients may delete files during the walk.
    while let Some(directory) = pending.pop() {
        for entry in fs::read_dir(&directory).into_iter().flatten().flatten().filter(|entry| entry.path() != internal) {
            let (path, Ok(metadata)) = (entry.path(), entry.metadata()) else { continue };
            pending.extend(metadata.is_dir().then(|| path.clone()));
            let Some(link) = gfid_path(&path)
                .map(|handle| internal.join(handle))
                .filter(|link| !link.is_symlink() && !link.exists())
            else {
                continue;
            };
            if metadata.ctime() >= changed_before {
                is_complete = false;
                continue;
            }
            fs::DirBuilder::new().recursive(true).mode(0o700).create(link.parent().unwrap_or(&internal))?;
            let created = match gfid_path(&directory).filter(|_| metadata.is_dir()) {
                Some(parent) => symlink(Path::new("../..").join(parent).join(entry.file_name()), &link),
                None => fs::hard_link(&path, &link),
            };
            match created {
                Err(error) if error.kind() == io::ErrorKind::StorageFull => return Err(error),
                Err(error) => tracing::warn!(%error, ?path, "cannot create a GFID link"),
                Ok(()) => tracing::info!(?path, "created a missing GFID link"),
            }
        }
    }
    Ok(is_complete)
}

#[cfg(test)]
mod tests {
    use rustix::fs::{XattrFlags, setxattr};

    use super::*;

    #[test]
    fn missing_gfid_links_are_recreated() {
        if !without_lab::is_privileged() {
            return;
        }
        let data = tempfile::tempdir().unwrap();
        let (data, own) = (data.path(), data.path().join(".glusterfs"));
        fs::create_dir_all(own.join("00/00")).unwrap();
        symlink("../../..", own.join("00/00/00000000-0000-0000-0000-000000000001")).unwrap();
        fs::create_dir(data.join("folder")).unwrap();
        fs::write(data.join("folder/file"), "content").unwrap();
        for (name, id) in [("", 1), ("folder", 0xab_u128 << 120), ("folder/file", (0xcdef << 112) + 2)] {
            setxattr(data.join(name), "trusted.gfid", &id.to_be_bytes(), XattrFlags::empty()).unwrap();
        }
        let file = own.join("cd/ef/cdef0000-0000-0000-0000-000000000002");
        assert!(!repair(data, 0).unwrap() && !file.exists(), "the files are too recent");
        assert!(repair(data, i64::MAX).unwrap());
        assert_eq!(fs::metadata(&file).unwrap().nlink(), 2);
        assert_eq!(fs::read_to_string(own.join("ab/00/ab000000-0000-0000-0000-000000000000/file")).unwrap(), "content");
        assert!(repair(data, 0).unwrap(), "nothing is left");
    }
}
