//! Keeps the data that earlier clones replaced. After a forced failover, it can hold the only copy of acknowledged writes.

use std::path::{Path, PathBuf};
use std::{fs, io};

use host_system::history::record_repair;
use wire::{Disk, Note};

use super::{REPLACED_DIR, clone_size};
use crate::replication::COMPONENT;

/// The prefix of the numbered directories in [`REPLACED_DIR`]. Each holds the data that one earlier clone replaced.
const ARCHIVE_PREFIX: &str = ".earlier-";

/// Moves the latest replaced data into a new numbered directory.
pub(super) fn archive(data: &Path) -> io::Result<()> {
    let old = data.join(REPLACED_DIR);
    let (earlier, latest) = entries(&old);
    let target = old.join(format!("{ARCHIVE_PREFIX}{}", earlier.last().map_or(1, |(number, _)| number + 1)));
    for path in latest {
        fs::create_dir_all(&target)?;
        fs::rename(&path, target.join(path.file_name().unwrap_or_default()))?;
    }
    Ok(())
}

/// Deletes replaced data, oldest first, until a quarter of the disk stays free after a clone of `needed` bytes. Deletes
/// nothing if the clone would not fit even then.
pub(super) fn reclaim_space(data: &Path, needed: u64, disk: impl Fn() -> Option<Disk>) -> io::Result<()> {
    let is_low_on_space =
        |disk: Disk| disk.free < needed + disk.size / 4 || disk.inodes.is_some_and(|inodes| inodes.are_low());
    let old = data.join(REPLACED_DIR);
    if disk().is_some_and(|disk| disk.free + clone_size(&old) < needed) {
        return Ok(());
    }
    let generations = entries(&old).0.into_iter().map(|(_, path)| path).chain(old.exists().then_some(old));
    for path in generations.take_while(|_| disk().is_some_and(is_low_on_space)) {
        fs::remove_dir_all(&path)?;
        record_repair(Some(COMPONENT), Note::new("history-replaced-data-deleted").with("path", path.display()));
    }
    Ok(())
}

/// The numbered directories in order, and all other entries.
fn entries(old: &Path) -> (Vec<(u64, PathBuf)>, Vec<PathBuf>) {
    let (mut earlier, mut latest) = (Vec::new(), Vec::new());
    for entry in fs::read_dir(old).into_iter().flatten().flatten() {
        match entry.file_name().to_str().and_then(|name| name.strip_prefix(ARCHIVE_PREFIX)?.parse().ok()) {
            Some(number) => earlier.push((number, entry.path())),
            None => latest.push(entry.path()),
        }
    }
    earlier.sort();
    (earlier, latest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replaced_data_is_deleted_only_for_space_and_oldest_first() {
        let data = tempfile::tempdir().unwrap();
        let old = data.path().join(REPLACED_DIR);
        for content in ["a", "b", "c"] {
            archive(data.path()).unwrap();
            fs::create_dir_all(&old).unwrap();
            fs::write(old.join("ibdata1"), content).unwrap();
        }
        let files = [".earlier-1/ibdata1", ".earlier-2/ibdata1", "ibdata1"];
        let kept = || files.map(|file| fs::read_to_string(old.join(file)).unwrap_or_default()).concat();
        let disk = || Some(Disk { size: 100, free: 80 - 10 * kept().len() as u64, ..Disk::default() });
        for (needed, expected) in [(20, "abc"), (90, "abc"), (30, "bc"), (50, "")] {
            reclaim_space(data.path(), needed, disk).unwrap();
            assert_eq!(kept(), expected);
        }
    }
}
