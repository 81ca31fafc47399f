//! Counts this brick's unhealed files, and finds the bricks that lack their changes.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use host_system::clock;
use host_system::json_file::read;
use serde::{Deserialize, Serialize};
use wire::storage::{DATA, WatcherConfig};

use super::changelog;

pub(super) const FACTS_FILE: &str = "/run/quorate-brick/seen.json";
/// The maximum number of files that are counted each second. The attributes of `SAMPLE_SIZE` of them are read.
const MAX_COUNTED: usize = 20_000;
const SAMPLE_SIZE: usize = 200;
/// The watcher's report is stale after this time.
const MAX_FACTS_AGE: Duration = Duration::from_secs(5);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct HealingFacts {
    pub at: Duration,
    pub unhealed: usize,
    /// The hosts whose bricks lack changes.
    pub behind: BTreeSet<String>,
    /// The number of files in split-brain.
    pub split: usize,
}

pub(super) fn observe(watch: &WatcherConfig) -> HealingFacts {
    let data = watch.directory.join(DATA);
    let files = changelog::pending_gfids(&data).take(MAX_COUNTED).count();
    let mut behind = BTreeSet::new();
    for file in changelog::pending_files(&data).take(SAMPLE_SIZE.min(files)) {
        let blamed = (0..watch.bricks.len()).filter(|position| changelog::blames(&file, *position));
        behind.extend(blamed.map(|position| watch.bricks[position].clone()));
    }
    HealingFacts { at: clock::now(), unhealed: if behind.is_empty() { 0 } else { files }, behind, split: 0 }
}

/// The positions of the bricks that have missed changes of this brick.
pub(super) fn blamed(watch: &WatcherConfig) -> BTreeSet<usize> {
    recent_facts().unwrap_or_else(|| observe(watch)).behind.iter().filter_map(|host| watch.place_of(host)).collect()
}

pub(super) fn recent_facts() -> Option<HealingFacts> {
    read::<HealingFacts>(Path::new(FACTS_FILE)).filter(|seen| clock::now().saturating_sub(seen.at) < MAX_FACTS_AGE)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use rustix::fs::{XattrFlags, setxattr};

    use super::*;

    #[test]
    fn pending_heals_are_read_from_files_and_directories() {
        if !without_lab::is_privileged() {
            return;
        }
        let directory = tempfile::tempdir().unwrap();
        let (data, bricks) = (directory.path().join(DATA), ["a", "b", "c"].map(str::to_owned).to_vec());
        let watch = WatcherConfig {
            host: "a".to_owned(),
            bricks,
            sets: vec![],
            directory: directory.path().to_owned(),
            every_ms: 1000,
            addresses: vec![],
            arbiters: vec![],
        };
        let index = data.join(changelog::INDEX);
        for path in [&index, &data.join(".glusterfs/ab/cd"), &data.join("folder")] {
            fs::create_dir_all(path).unwrap();
        }
        fs::write(data.join("file"), "").unwrap();
        fs::hard_link(data.join("file"), data.join(".glusterfs/ab/cd/abcd1")).unwrap();
        std::os::unix::fs::symlink("../../../folder", data.join(".glusterfs/ab/cd/abcd2")).unwrap();
        for name in ["xattrop-0", "abcd1", "abcd2"] {
            fs::write(index.join(name), "").unwrap();
        }
        let set_blame = |name: &str, position: usize, changes: u8| {
            let counters = [0, 0, 0, changes, 0, 0, 0, 0, 0, 0, 0, 0];
            setxattr(data.join(name), changelog::blame_attribute(position), &counters, XattrFlags::empty()).unwrap();
            let facts = observe(&watch);
            (facts.unhealed, facts.behind.into_iter().collect::<String>())
        };
        assert_eq!(set_blame("file", 1, 0), (0, String::new()), "healed, but still in the index");
        assert_eq!(set_blame("file", 1, 3), (2, "b".to_owned()));
        assert_eq!(set_blame("folder", 2, 1), (2, "bc".to_owned()));
    }
}
