//! Marks damaged copies for GlusterFS's self-heal daemon, which copies the data under its own locks.

use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use rustix::fs::{XattrFlags, lgetxattr, lsetxattr};
use wire::registry::Digest;
use wire::storage::{DATA, WatcherConfig, subvolume};

use super::compare::{MountedSet, has_pending, intact_gfid_link};
use crate::glusterfs::INTERNAL_PREFIX;
use crate::glusterfs::changelog::{INDEX, pending_gfids};
use crate::glusterfs::refill::PRESERVED_PREFIX;
use crate::glusterfs::temporary_mount::TemporaryMount;

/// The content of the index entries that Quorate adds. GlusterFS's own entries are empty.
const INDEX_MARK: &str = "quorate";
/// The delay between a client's timestamp and the write on the brick, including clock skew.
const WRITE_DELAY: Duration = Duration::from_secs(1);
/// An older modification does not explain a new difference.
const MAX_EDIT_AGE: Duration = Duration::from_secs(3600);

/// Whether the file was recently modified after the last change that GlusterFS recorded for it.
pub(super) fn was_edited_directly(file: &Path) -> bool {
    let edited = || {
        // A version byte and flags, then ctime, mtime and atime as seconds and nanoseconds.
        let mut times = [0; 57];
        lgetxattr(file, "trusted.glusterfs.mdata", &mut times).ok()?;
        let field = |offset: usize| times[offset..].first_chunk().copied().map(u64::from_be_bytes);
        let time = |offset| Duration::from_secs(field(offset)?).checked_add(Duration::from_nanos(field(offset + 8)?));
        let modified = fs::symlink_metadata(file).ok()?.modified().ok()?;
        let delay = modified.duration_since(UNIX_EPOCH).ok()?.checked_sub(time(9)?.max(time(25)?))?;
        Some(delay > WRITE_DELAY && modified.elapsed().ok()? < MAX_EDIT_AGE)
    };
    edited().unwrap_or(false)
}

impl MountedSet {
    fn backup_path(&self, version: &str, path: &Path) -> io::Result<PathBuf> {
        let backup = self.config.directory.join(format!("{PRESERVED_PREFIX}files")).join(version).join(path);
        backup.parent().map_or(Ok(()), |parent| DirBuilder::new().recursive(true).mode(0o700).create(parent))?;
        Ok(backup)
    }

    /// Saves the local content before it is overwritten: even a majority can be wrong.
    pub fn save(&self, path: &Path, digest: &Digest) -> io::Result<()> {
        let (file, backup) = (self.data.join(path), self.backup_path(&digest.hex()[..12], path)?);
        let size = fs::metadata(&file)?.len();
        if fs::metadata(&backup).is_ok_and(|backup| backup.len() == size) {
            return Ok(());
        }
        if host_system::disk::usage_of_mount(&self.data)
            .is_some_and(|disk| disk.free.saturating_sub(size) < disk.size / 50)
        {
            return Err(ErrorKind::StorageFull.into());
        }
        fs::copy(&file, &backup).and_then(|_| File::open(&backup)?.sync_all())?;
        tracing::warn!(?path, kept = ?backup, "saved a damaged copy before its repair");
        Ok(())
    }

    /// Moves a file out of the brick. The directory then lacks an entry, which is healed.
    pub fn move_out(&self, path: &Path) -> io::Result<()> {
        let (file, backup) = (self.data.join(path), self.backup_path(&host_system::clock::now_ms().to_string(), path)?);
        let has_other_names = fs::symlink_metadata(&file)?.nlink() > 2;
        let handle = intact_gfid_link(&self.data, &file).filter(|_| !has_other_names);
        fs::rename(&file, &backup)?;
        tracing::warn!(?path, kept = ?backup, "moved a foreign file out of the brick");
        handle.map_or(Ok(()), fs::remove_file)
    }

    pub fn heal_entries(&self, directory: &Path, positions: &[usize]) -> io::Result<()> {
        let set = TemporaryMount::of_set(&self.mount_dir.join("set")).map_err(io::Error::other)?;
        let all: Vec<_> = self.config.peers().into_iter().chain([self.own_position]).map(subvolume).collect();
        set.wait_for(&all).map_err(io::Error::other)?;
        tracing::warn!(?directory, places = ?positions, "healing the entries of a directory");
        positions.iter().try_for_each(|position| set.blame(&subvolume(*position), directory))
    }

    /// Records on the local copy that the brick at `position` has missed a write.
    pub fn heal_content(&self, path: &Path, position: usize) -> io::Result<()> {
        let (file, name) = (self.data.join(path), format!("trusted.afr.{}", subvolume(position)));
        let handle = intact_gfid_link(&self.data, &file).ok_or(ErrorKind::NotFound)?;
        let mut counters = [0; 12];
        let _ = lgetxattr(&handle, &name, &mut counters);
        counters[3] |= 1;
        lsetxattr(&handle, &name, &counters, XattrFlags::empty())?;
        tracing::warn!(?path, place = position, "healing the content of a file");
        add_to_index(&self.data.join(INDEX).join(handle.file_name().unwrap_or_default()))
    }
}

fn add_to_index(entry: &Path) -> io::Result<()> {
    match File::create_new(entry) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
        created => io::Write::write_all(&mut created?, INDEX_MARK.as_bytes()),
    }
}

/// Removes Quorate's index entries for healed files. The brick caches its index, so it may not remove them itself.
pub(super) fn clean_index(watch: &WatcherConfig) -> io::Result<()> {
    let data = watch.directory.join(DATA);
    for id in pending_gfids(&data) {
        let (entry, Some(first), Some(second)) = (data.join(INDEX).join(&id), id.get(..2), id.get(2..4)) else {
            continue;
        };
        let is_pending =
            || has_pending(watch, &data.join(INTERNAL_PREFIX).join(first).join(second).join(&id)).unwrap_or(true);
        if fs::metadata(&entry).is_ok_and(|entry| entry.len() > 0) && !is_pending() {
            fs::remove_file(&entry)?;
            if is_pending() {
                add_to_index(&entry)?;
            }
        }
    }
    Ok(())
}
