//! Finds directories that were removed from only some bricks. GlusterFS records every change that fails on a brick,
//! except with "Directory not empty". A brick that is being healed can therefore keep a directory that the others
//! removed, or remove one that they keep. Self-heal does not detect that, and never heals files that were moved out of
//! such a directory.
//!
//! The bricks are therefore compared during healing. Nothing is removed here: the deviating brick is blamed, and
//! GlusterFS heals it.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use host_system::clock;
use rustix::fs::lgetxattr;
use rustix::io::Errno;
use wire::storage::{BRICK_DIR, DATA, subvolume};

use super::INTERNAL_PREFIX;
use super::changelog::{INDEX, pending_gfids};
use super::temporary_mount::TemporaryMount;
use crate::read_config;

const MOUNT_POINTS: &str = "/run/quorate-brick/compared";
/// A change in progress causes a brief difference, so only a difference that is seen twice in a row is blamed.
const COMPARE_INTERVAL: Duration = Duration::from_secs(2);
/// How far back the first comparison looks, because the watcher may restart during healing.
const STARTUP_LOOKBACK_S: i64 = 600;

/// A brick's position, and a directory that it wrongly has or lacks.
type Deviation = (usize, PathBuf);

/// The subdirectories of one directory, by brick position.
type Listings = BTreeMap<usize, BTreeSet<OsString>>;

/// The root directories of a replica set's bricks on this host, by position.
struct BrickRoots {
    own: usize,
    roots: BTreeMap<usize, PathBuf>,
}

impl BrickRoots {
    /// The counters (data, metadata, entries) with which brick `recorded_by` blames `position` for a directory.
    fn pending_changes(&self, recorded_by: usize, directory: &Path, position: usize) -> io::Result<[u8; 12]> {
        let (mut changes, name) = ([0; 12], format!("trusted.afr.{}", subvolume(position)));
        match lgetxattr(self.roots[&recorded_by].join(directory), name, &mut changes) {
            Ok(_) | Err(Errno::NODATA) => Ok(changes),
            Err(error) => Err(error.into()),
        }
    }

    fn blamed(&self, by: usize, directory: &Path) -> io::Result<BTreeSet<usize>> {
        let mut blamed = BTreeSet::new();
        for position in self.roots.keys().filter(|position| **position != by) {
            blamed.extend((self.pending_changes(by, directory, *position)? != [0; 12]).then_some(*position));
        }
        Ok(blamed)
    }

    /// Like [`Self::blamed`], but recursive.
    fn blamed_within(&self, by: usize, directory: PathBuf) -> io::Result<BTreeSet<usize>> {
        let (mut blamed, mut pending) = (self.blamed(by, &directory)?, vec![directory]);
        while let Some(directory) = pending.pop() {
            for entry in fs::read_dir(self.roots[&by].join(&directory))? {
                let entry = entry?;
                let path = directory.join(entry.file_name());
                blamed.extend(self.blamed(by, &path)?);
                pending.extend(entry.file_type()?.is_dir().then_some(path));
            }
        }
        Ok(blamed)
    }

    fn subdirectories(&self, position: usize, directory: &Path) -> io::Result<BTreeSet<OsString>> {
        let mut names = BTreeSet::new();
        for entry in fs::read_dir(self.roots[&position].join(directory))? {
            let entry = entry?;
            let is_internal =
                directory == Path::new(".") && entry.file_name().to_string_lossy().starts_with(INTERNAL_PREFIX);
            names.extend((entry.file_type()?.is_dir() && !is_internal).then(|| entry.file_name()));
        }
        Ok(names)
    }

    /// The directories to compare: those changed on this brick, and the parents of those with pending heals.
    fn candidates(&self, since: i64) -> BTreeSet<PathBuf> {
        let (mut pending, mut found) = (vec![(PathBuf::from("."), BTreeSet::new())], BTreeSet::new());
        // Clients may delete directories during the walk.
        while let Some((directory, parent_blamed)) = pending.pop() {
            let Ok(metadata) = fs::symlink_metadata(self.roots[&self.own].join(&directory)) else { continue };
            let blamed = self.blamed(self.own, &directory).unwrap_or_default();
            found.extend(parent(&directory).filter(|_| !blamed.is_subset(&parent_blamed)));
            // A directory with two links has no subdirectories, so its files need not be listed.
            if metadata.nlink() != 2 {
                let names = self.subdirectories(self.own, &directory).unwrap_or_default();
                pending.extend(names.into_iter().map(|name| (directory.join(name), blamed.clone())));
            }
            found.extend((metadata.ctime() >= since).then_some(directory));
        }
        found
    }

    /// Whether the brick at `position` can be healed from any other brick in this directory without data loss.
    /// GlusterFS removes its extra entries without checking them for pending heals.
    fn may_be_blamed(&self, position: usize, directory: &Path, listed: &Listings) -> io::Result<bool> {
        let extra = listed[&position].iter().filter(|name| listed.values().any(|names| !names.contains(*name)));
        for name in extra {
            // With two bricks, one accepts writes alone, so it could receive the only copy of a file before the heal.
            if listed.len() == 2 || !self.blamed_within(position, directory.join(name))?.is_empty() {
                return Ok(false);
            }
        }
        Ok(self.blamed(position, directory)?.is_empty())
    }

    fn deviations_in(&self, directory: &Path, listed: &Listings, position: usize) -> io::Result<Vec<Deviation>> {
        let (own_names, peer_names, mut deviations) = (&listed[&self.own], &listed[&position], Vec::new());
        let pending = self.pending_changes(self.own, directory, position)?;
        // Self-heal already checks all entries of a directory with a pending data change.
        for name in own_names.symmetric_difference(peer_names).filter(|_| pending[..4] == [0; 4]) {
            let agreeing = listed.values().filter(|names| names.contains(name) == own_names.contains(name)).count();
            let path = directory.join(name);
            // A missing directory counts only if this brick has pending heals in it that self-heal cannot reach.
            if (listed.len() == 2 || agreeing * 2 > listed.len())
                && (peer_names.contains(name)
                    || (pending == [0; 12] && self.blamed_within(self.own, path.clone())?.contains(&position)))
            {
                deviations.push((position, path));
            }
        }
        Ok(if deviations.is_empty() || self.may_be_blamed(position, directory, listed)? { deviations } else { vec![] })
    }

    fn deviations(&self, mut directories: BTreeSet<PathBuf>) -> BTreeSet<Deviation> {
        let mut deviations = BTreeSet::new();
        while let Some(directory) = directories.pop_last() {
            let listed = self.roots.keys().map(|position| Ok((*position, self.subdirectories(*position, &directory)?)));
            match listed.collect::<io::Result<Listings>>() {
                // An unreadable brick is not blamed.
                Ok(listed) => {
                    deviations.extend(
                        listed.keys().flat_map(|position| self.deviations_in(&directory, &listed, *position)).flatten(),
                    );
                }
                // A brick lacks the directory, so compare its parent.
                Err(_) => directories.extend(parent(&directory)),
            }
        }
        deviations
    }
}

fn parent(path: &Path) -> Option<PathBuf> {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).map(Path::to_owned)
}

fn now() -> i64 {
    // File timestamps are coarser than the clock.
    host_system::clock::now_ms() / 1000 - 1
}

/// Whether a heal is pending, or was at any time after `since`.
fn is_due(data: &Path, since: i64) -> bool {
    pending_gfids(data).next().is_some() || fs::metadata(data.join(INDEX)).is_ok_and(|index| index.mtime() >= since)
}

pub(super) fn watch(data: &Path) {
    let mut since = now() - STARTUP_LOOKBACK_S;
    loop {
        std::thread::sleep(COMPARE_INTERVAL);
        let begun = now();
        if !is_due(data, since) {
            since = begun;
        } else if let Err(why) = compare_while_due(&mut since) {
            tracing::debug!(why, "the bricks cannot be compared now");
        }
    }
}

/// Compares the bricks while heals are pending. Skips directories that are unchanged after `since`, and advances it.
fn compare_while_due(since: &mut i64) -> Result<(), String> {
    let config = read_config(BRICK_DIR).map_err(|e| e.to_string())?;
    let positions: Vec<_> = config.peers().into_iter().chain(config.place()).collect();
    let (own, data) = (config.place().ok_or("this host has no brick")?, config.directory.join(DATA));

    let point = |name: &str| Path::new(MOUNT_POINTS).join(name);
    let mount = |position: &usize| Ok((*position, TemporaryMount::of_brick(*position, &point(&subvolume(*position)))?));
    let others =
        positions.iter().filter(|position| **position != own).map(mount).collect::<Result<Vec<_>, String>>()?;
    others.iter().try_for_each(|(position, brick)| brick.wait_for(&[subvolume(*position)]))?;
    let roots = others.iter().map(|(position, brick)| (*position, brick.point.clone())).chain([(own, data.clone())]);
    let set = BrickRoots { own, roots: roots.collect() };

    let (mut from, mut before) = (*since, BTreeSet::<Deviation>::new());
    while is_due(&data, from) || !before.is_empty() {
        let (round_start_s, started) = (now(), clock::now());
        let mut directories = set.candidates(from);
        directories.extend(before.iter().filter_map(|(_, path)| parent(path)));
        let deviations = set.deviations(directories);
        others.iter().try_for_each(|(position, brick)| brick.check_connected(&[subvolume(*position)]))?;
        // Use at most a tenth of the time.
        let pause = COMPARE_INTERVAL.max(clock::now().saturating_sub(started) * 9);
        let persistent =
            deviations.intersection(&before).filter_map(|(position, path)| Some((*position, parent(path)?)));
        blame(&persistent.collect(), &positions, &point("set"))?;
        (from, before) = (round_start_s, deviations.difference(&before).cloned().collect());
        if before.is_empty() {
            *since = from;
        }
        std::thread::sleep(if before.is_empty() { pause } else { COMPARE_INTERVAL });
    }
    Ok(())
}

/// Blames each brick for its directory, which starts a full entry heal.
fn blame(deviations: &BTreeSet<(usize, PathBuf)>, positions: &[usize], point: &Path) -> Result<(), String> {
    if deviations.is_empty() {
        return Ok(());
    }
    let set = TemporaryMount::of_set(point)?;
    set.wait_for(&positions.iter().copied().map(subvolume).collect::<Vec<_>>())?;
    for (position, directory) in deviations {
        let brick = subvolume(*position);
        match set.blame(&brick, directory) {
            Ok(()) => tracing::info!(brick, ?directory, "subdirectories differ between the bricks; healing them"),
            Err(error) => {
                tracing::warn!(%error, brick, ?directory, "subdirectories differ between the bricks, and healing cannot be started")
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use rustix::fs::{XattrFlags, setxattr};

    use super::*;

    /// (name, which bricks have `p/d/e/file`, blame as (by, path, blamed), the bricks that brick 0 finds deviating).
    type Case = (&'static str, &'static [bool], &'static [(usize, &'static str, usize)], &'static [usize]);

    const CASES: &[Case] = &[
        ("all have it", &[true, true, true], &[(0, "p/d", 1)], &[]),
        ("one has kept it", &[false, true, false], &[], &[1]),
        ("one of two has kept it, or has got it by a rename that was cut off", &[false, true], &[], &[]),
        ("one has kept it, and is healed name by name", &[false, true, false], &[(0, "p", 1)], &[1]),
        ("one has removed what it took for empty", &[true, false, true], &[(0, "p/d", 1)], &[1]),
        ("one of two has", &[true, false], &[(0, "p/d", 1)], &[1]),
        ("it is new, and healing knows", &[true, false, true], &[(0, "p", 1), (0, "p/d", 1)], &[]),
        ("this one has kept it", &[true, false, false], &[(0, "p/d", 1)], &[]),
        ("this one of two has kept it", &[true, false], &[], &[]),
        ("this one has removed it", &[false, true, true], &[], &[]),
        ("this one of two has, and the other has the only copy of a file in it", &[false, true], &[(1, "p/d", 0)], &[]),
        ("two have, and the third has the only copy", &[false, true, false], &[(1, "p/d", 0), (1, "p/d", 2)], &[]),
        ("the only copy lies deeper", &[false, true], &[(1, "p/d/e/file", 0)], &[]),
        ("one has removed all of a path", &[true, false, true], &[(0, "p/d/e", 1)], &[1]),
        ("it is new, and two are behind", &[false, true, false], &[(1, "p", 0), (1, "p", 2)], &[]),
    ];

    fn set(root: &Path, has: &[bool]) -> BrickRoots {
        let roots: BTreeMap<_, _> =
            (0..has.len()).map(|position| (position, root.join(position.to_string()))).collect();
        for (brick_root, has) in roots.values().zip(has) {
            fs::create_dir_all(brick_root.join(if *has { "p/d/e" } else { "p" })).unwrap();
            if *has {
                fs::write(brick_root.join("p/d/e/file"), "").unwrap();
            }
        }
        fs::create_dir(roots[&1].join(".glusterfs-anonymous-inode")).unwrap();
        BrickRoots { own: 0, roots }
    }

    fn record_blame(set: &BrickRoots, (by, directory, position): (usize, &str, usize), changes: [u8; 12]) {
        let name = format!("trusted.afr.{}", subvolume(position));
        setxattr(set.roots[&by].join(directory), name, &changes, XattrFlags::empty()).unwrap();
    }

    const ENTRY: [u8; 12] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1];

    #[test]
    fn a_deviating_brick_is_healed_only_if_it_has_no_unreplicated_data() {
        if !without_lab::is_privileged() {
            return;
        }
        for (name, has, blames, expected) in CASES {
            let root = tempfile::tempdir().unwrap();
            let set = set(root.path(), has);
            blames.iter().for_each(|blame| record_blame(&set, *blame, ENTRY));
            let expected = expected.iter().map(|position| (*position, PathBuf::from("./p/d"))).collect();
            assert_eq!(set.deviations(set.candidates(0)), expected, "{name}");
        }
    }

    #[test]
    fn an_unreplicated_entry_prevents_healing_of_its_parent_directory() {
        if !without_lab::is_privileged() {
            return;
        }
        let root = tempfile::tempdir().unwrap();
        let set = set(root.path(), &[true, false, true]);
        record_blame(&set, (0, "p/d", 1), ENTRY);
        ["p/stale", "p/theirs"].iter().for_each(|name| fs::create_dir(set.roots[&1].join(name)).unwrap());
        assert_eq!(set.deviations(set.candidates(0)).len(), 3);
        record_blame(&set, (1, "p/theirs", 0), ENTRY);
        assert_eq!(set.deviations(set.candidates(0)), BTreeSet::new());
    }

    #[test]
    fn a_directory_with_a_pending_full_heal_is_not_marked_again() {
        if !without_lab::is_privileged() {
            return;
        }
        let root = tempfile::tempdir().unwrap();
        let set = set(root.path(), &[false, true, false]);
        record_blame(&set, (0, "p", 1), [0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1]);
        assert_eq!(set.deviations(set.candidates(0)), BTreeSet::new());
    }

    #[test]
    fn an_unchanged_directory_is_compared_only_if_a_child_has_a_pending_heal() {
        if !without_lab::is_privileged() {
            return;
        }
        let root = tempfile::tempdir().unwrap();
        let set = set(root.path(), &[true, false, true]);
        assert_eq!(set.candidates(i64::MAX), BTreeSet::new());
        record_blame(&set, (0, "p/d", 1), ENTRY);
        assert_eq!(set.candidates(i64::MAX), [PathBuf::from("./p")].into());
    }
}
