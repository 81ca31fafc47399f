//! What a full disk or a sudden end leaves undone in a brick. GlusterFS makes a file, and then a link to it under the file's
//! identifier. Where it did not come to that, healing never finds the file, and the brick stays behind for good.

use std::fs;
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, symlink};
use std::path::{Path, PathBuf};

use host_system::store;
use rustix::fs::lgetxattr;
use wire::storage::BRICK_UNIT;

/// On another disk than the brick, and there after a reboot.
const WAS_FULL: &str = "/var/lib/quorate/brick-was-full";
/// Seconds: GlusterFS may still be at work on what is younger.
const SETTLED: i64 = 5;

/// Whether less is free than the hundredth at which GlusterFS stops writing, when it notices in time.
fn full(data: &Path) -> bool {
    host_system::disk::under(data).is_some_and(|disk| disk.free < disk.size / 100)
}

pub(super) fn note_if_full(data: &Path) {
    if full(data) && !Path::new(WAS_FULL).exists() {
        let _ = store::replace(Path::new(WAS_FULL), b"", 0o644);
    }
}

/// After each start of the brick, and once there is room again. It reads the whole brick's directories. `repaired`: the start
/// after which that was done last.
pub(super) fn repair_if_due(data: &Path, repaired: &mut Option<PathBuf>) {
    let start = host_system::systemd::invocation(BRICK_UNIT);
    let started = start.is_some() && start != *repaired;
    if (started || Path::new(WAS_FULL).exists()) && !full(data) {
        match repair(data, host_system::clock::now_ms() / 1000 - SETTLED) {
            Ok(true) => {
                *repaired = start;
                let _ = fs::remove_file(WAS_FULL);
            }
            Ok(false) => {}
            Err(error) => tracing::warn!(%error, "cannot create the brick's missing GFID links"),
        }
    }
}

/// The identifier as GlusterFS writes it, below its two directories.
pub(super) fn handle(path: &Path) -> Option<PathBuf> {
    let mut id = [0; 16];
    lgetxattr(path, "trusted.gfid", &mut id).ok()?;
    let hex = store::hex(&id);
    let name = [&hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..]].join("-");
    Some([&hex[..2], &hex[2..4], &name].iter().collect())
}

/// Makes the links that are missing, and changes nothing else; whether none was too young for that.
fn repair(data: &Path, changed_before: i64) -> io::Result<bool> {
    let (own, mut open, mut all) = (data.join(".glusterfs"), vec![data.to_owned()], true);
    // Clients go on removing what is being looked at.
    while let Some(directory) = open.pop() {
        for entry in fs::read_dir(&directory).into_iter().flatten().flatten().filter(|entry| entry.path() != own) {
            let (path, Ok(metadata)) = (entry.path(), entry.metadata()) else { continue };
            open.extend(metadata.is_dir().then(|| path.clone()));
            let Some(link) =
                handle(&path).map(|handle| own.join(handle)).filter(|link| !link.is_symlink() && !link.exists())
            else {
                continue;
            };
            if metadata.ctime() >= changed_before {
                all = false;
                continue;
            }
            fs::DirBuilder::new().recursive(true).mode(0o700).create(link.parent().unwrap_or(&own))?;
            let made = match handle(&directory).filter(|_| metadata.is_dir()) {
                Some(parent) => symlink(Path::new("../..").join(parent).join(entry.file_name()), &link),
                None => fs::hard_link(&path, &link),
            };
            match made {
                Err(error) if error.kind() == io::ErrorKind::StorageFull => return Err(error),
                Err(error) => tracing::warn!(%error, ?path, "cannot create a GFID link"),
                Ok(()) => tracing::info!(?path, "created a missing GFID link"),
            }
        }
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use rustix::fs::{XattrFlags, setxattr};

    use super::*;

    #[test]
    fn files_and_directories_are_found_by_their_identifiers_again() {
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
        assert!(!repair(data, 0).unwrap() && !file.exists(), "too young");
        assert!(repair(data, i64::MAX).unwrap());
        assert_eq!(fs::metadata(&file).unwrap().nlink(), 2);
        assert_eq!(fs::read_to_string(own.join("ab/00/ab000000-0000-0000-0000-000000000000/file")).unwrap(), "content");
        assert!(repair(data, 0).unwrap(), "nothing is left");
    }
}
