//! Reads a brick's AFR changelog: GlusterFS's records of the changes that other bricks have missed ("blame").

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use rustix::fs::lgetxattr;
use wire::storage::subvolume;

pub(super) const INDEX: &str = ".glusterfs/indices/xattrop";
const ENTRY_INDEX: &str = ".glusterfs/indices/entry-changes";
const MAX_DIRECTORIES: usize = 200;
/// The xattr that counts the operations on a file that began and have an unknown result.
pub(super) const DIRTY_XATTR: &str = "trusted.afr.dirty";

/// Three big-endian counters: changes of data, of metadata and of directory entries.
type Counters = [u8; 12];
const NONE: Counters = [0; 12];
pub(super) const ENTRIES_OFFSET: usize = 8;

/// The GFIDs of the files with pending heals.
pub(super) fn pending_gfids(data: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(data.join(INDEX)).into_iter().flatten().flatten();
    // Skip the `xattrop-` base file, to which the other entries are hard links.
    entries.filter_map(|entry| entry.file_name().into_string().ok()).filter(|name| !name.starts_with("xattrop-"))
}

/// The GFIDs of up to [`MAX_DIRECTORIES`] directories in which another brick has missed an entry change.
pub(super) fn changed_directories(data: &Path) -> Vec<String> {
    let entries = fs::read_dir(data.join(ENTRY_INDEX)).into_iter().flatten().flatten().take(MAX_DIRECTORIES);
    let ids = entries.filter_map(|entry| entry.file_name().into_string().ok());
    ids.filter(|id| !id.starts_with("xattrop-") && data.join(INDEX).join(id).exists()).collect()
}

/// The GFID paths of the files with pending heals, from which their attributes can be read.
pub(super) fn pending_files(data: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let internal = data.join(super::INTERNAL_PREFIX);
    pending_gfids(data).filter_map(move |id| {
        let file = internal.join(id.get(..2)?).join(id.get(2..4)?).join(&id);
        // A directory's GFID path is a symlink with one link. A real symlink's is a hard link, so it has at least two.
        let is_directory = fs::symlink_metadata(&file).is_ok_and(|it| it.nlink() == 1 && it.is_symlink());
        Some(if is_directory { file.join(".") } else { file })
    })
}

pub(super) fn blame_attribute(position: usize) -> String {
    format!("trusted.afr.{}", subvolume(position))
}

pub(super) fn counters(file: &Path, attribute: &str) -> Counters {
    let mut counters = NONE;
    lgetxattr(file, attribute, &mut counters).map_or(NONE, |_| counters)
}

pub(super) fn blames(file: &Path, position: usize) -> bool {
    counters(file, &blame_attribute(position)) != NONE
}
