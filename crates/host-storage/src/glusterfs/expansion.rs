//! This host's steps when replica sets are added to the volume.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use host_system::Error;
use host_system::resources::unit::systemctl;
use host_system::store::replace;
use rustix::fs::{XattrFlags, lsetxattr, syncfs};
use rustix::io::Errno;
use wire::storage::{DATA, MOUNT_HOLD_FILE, MOUNT_UNIT, PLACE_FILE, STOPPED, VolumeExpansion};

use super::INTERNAL_PREFIX;

/// The xattr of the volume's root that assigns the whole hash range to this replica set.
const ROOT_LAYOUT: (&str, &[u8]) = ("trusted.glusterfs.dht", &[0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 255, 255]);
/// The xattr of other directories that makes this replica set the source of their owner and mode.
const METADATA_SOURCE: (&str, &[u8]) = ("trusted.glusterfs.dht.mds", &[0; 4]);

/// Sets the DHT attributes, which clients of a volume with one replica set do not write. Without them, clients of the
/// expanded volume find no source for a directory's owner and mode, and GlusterFS 10.3 sets them to zero on all bricks.
fn set_dht_attributes(root: &Path) -> Result<(), Error> {
    let mut pending = vec![root.to_owned()];
    while let Some(directory) = pending.pop() {
        let (name, value) = if directory == root { ROOT_LAYOUT } else { METADATA_SOURCE };
        let mut visit = || {
            match lsetxattr(&directory, name, value, XattrFlags::CREATE) {
                Ok(()) | Err(Errno::EXIST) => {}
                Err(error) => return Err(error.into()),
            }
            for entry in fs::read_dir(&directory)? {
                let entry = entry?;
                let is_internal = directory == root && entry.file_name().to_string_lossy().starts_with(INTERNAL_PREFIX);
                if !is_internal && entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                    pending.push(entry.path());
                }
            }
            std::io::Result::Ok(())
        };
        match visit() {
            // Clients may still be deleting directories.
            Err(error)
                if directory != root && [ErrorKind::NotFound, ErrorKind::NotADirectory].contains(&error.kind()) => {}
            result => result.map_err(Error::file("cannot set an attribute of", &directory))?,
        }
    }
    fs::File::open(root).and_then(|root| Ok(syncfs(root)?)).map_err(Error::file("cannot write", root))
}

pub fn perform(growth: &VolumeExpansion) -> Result<(), Error> {
    let held = Path::new(MOUNT_HOLD_FILE);
    match growth {
        VolumeExpansion::Mark { directory } => set_dht_attributes(&directory.join(DATA)),
        VolumeExpansion::Place { directory, place } => {
            replace(&directory.join(PLACE_FILE), format!("{place}\n").as_bytes(), 0o644)
        }
        VolumeExpansion::Hold => {
            replace(held, b"", 0o644)?;
            // systemd first stops the services that use the mount.
            systemctl("stop", MOUNT_UNIT)?;
            replace(held, STOPPED.as_bytes(), 0o644)
        }
        VolumeExpansion::Release => match fs::remove_file(held) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(Error::file("cannot remove", held)(error)),
            _ => Ok(()),
        },
    }
}
