//! GlusterFS's records on a brick of the changes that other bricks have missed.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use rustix::fs::lgetxattr;
use wire::storage::subvolume;

pub(super) const INDEX: &str = ".glusterfs/indices/xattrop";
const ENTRY_INDEX: &str = ".glusterfs/indices/entry-changes";
const MAX_DIRECTORIES: usize = 200;
/// Counts the operations that began on a file and whose result is unknown.
pub(super) const DIRTY: &str = "trusted.afr.dirty";

/// Three big-endian counters: changes of data, of metadata and of directory entries.
type Counters = [u8; 12];
const NONE: Counters = [0; 12];
pub(super) const ENTRIES_OFFSET: usize = 8;

/// The identifiers of the files that wait for healing.
pub(super) fn waiting(data: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(data.join(INDEX)).into_iter().flatten().flatten();
    // The others are links to this one.
    entries.filter_map(|entry| entry.file_name().into_string().ok()).filter(|name| !name.starts_with("xattrop-"))
}

/// The identifiers of some directories in which another brick has missed a name.
pub(super) fn changed_directories(data: &Path) -> Vec<String> {
    let entries = fs::read_dir(data.join(ENTRY_INDEX)).into_iter().flatten().flatten().take(MAX_DIRECTORIES);
    let ids = entries.filter_map(|entry| entry.file_name().into_string().ok());
    ids.filter(|id| !id.starts_with("xattrop-") && data.join(INDEX).join(id).exists()).collect()
}

/// The paths at which the attributes of the waiting files are found. Each ends in the file's identifier.
pub(super) fn pending_files(data: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let own = data.join(super::INTERNAL_PREFIX);
    waiting(data).filter_map(move |id| {
        let file = own.join(id.get(..2)?).join(id.get(2..4)?).join(&id);
        // A directory is a symbolic link there, and a symbolic link is a hard link to itself.
        let is_directory = fs::symlink_metadata(&file).is_ok_and(|it| it.nlink() == 1 && it.is_symlink());
        Some(if is_directory { file.join(".") } else { file })
    })
}

pub(super) fn blame_attribute(place: usize) -> String {
    format!("trusted.afr.{}", subvolume(place))
}

pub(super) fn counters(file: &Path, attribute: &str) -> Counters {
    let mut counters = NONE;
    lgetxattr(file, attribute, &mut counters).map_or(NONE, |_| counters)
}

pub(super) fn blames(file: &Path, place: usize) -> bool {
    counters(file, &blame_attribute(place)) != NONE
}
