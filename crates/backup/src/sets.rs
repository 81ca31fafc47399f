//! Naming, selection and retention of backup sets: the etcd, database and file backups that restore a platform.
//!
//! ```text
//! platform/20261120T023000Z-5f0c91d27a3be846.json     lists the set's backups, which are retained while it exists
//! ```

use wire::backup::{BackupSet, SetReason};

pub const PREFIX: &str = "platform/";
/// The limit applies per reason, so that frequent manual sets do not evict the set from before an upgrade.
const SETS_PER_REASON: usize = 3;

pub fn object_name(name: &str, cluster: &str) -> String {
    format!("{PREFIX}{name}-{cluster}.json")
}

/// Returns the set's name and its cluster ID.
pub fn parse_object_name(object: &str) -> Option<(&str, &str)> {
    object.strip_prefix(PREFIX)?.strip_suffix(".json")?.split_once('-')
}

/// The default set for a restore. This cluster's sets come first, then those of a completed release. Safety sets, which
/// are taken before a restore, are never selected.
pub fn latest(sets: &[BackupSet]) -> Option<&BackupSet> {
    let candidates = sets.iter().filter(|set| set.reason != SetReason::Restore);
    candidates.max_by_key(|set| (!set.of_another, set.complete, set.taken_s))
}

/// The sets to delete after one was taken for `reason`. A set taken before a restore evicts none, because any of them
/// may be about to be restored.
pub fn expired(sets: &[BackupSet], reason: SetReason) -> Vec<&BackupSet> {
    let own_sets = || sets.iter().filter(|set| !set.of_another && reason != SetReason::Restore);
    let newer_count = |set: &BackupSet| {
        // Sets of a failed release never evict a set of a working release.
        own_sets()
            .filter(|it| it.reason == set.reason && it.taken_s > set.taken_s && it.complete >= set.complete)
            .count()
    };
    own_sets().filter(|set| newer_count(set) >= SETS_PER_REASON).collect()
}

#[cfg(test)]
mod tests {
    use SetReason::{Manual, Restore, Upgrade};

    use super::*;

    fn sets(reasons: &[SetReason]) -> Vec<BackupSet> {
        let set = |(taken_s, reason): (i64, &SetReason)| BackupSet {
            name: crate::format_timestamp(taken_s),
            taken_s,
            platform: "rancher-2".to_owned(),
            version: "2.15.0".to_owned(),
            complete: true,
            reason: *reason,
            snapshot: String::new(),
            database: None,
            files: None,
            credentials: None,
            of_another: false,
        };
        (0..).zip(reasons).map(set).collect()
    }

    #[test]
    fn object_names_round_trip() {
        assert_eq!(parse_object_name(&object_name("20261120T023000Z", "5f0c")), Some(("20261120T023000Z", "5f0c")));
        assert_eq!(parse_object_name("platform/notes.txt"), None);
    }

    #[test]
    fn only_newer_complete_sets_with_the_same_reason_expire_a_set() {
        let deleted = |sets: &[BackupSet], reason| Vec::from_iter(expired(sets, reason).iter().map(|set| set.taken_s));
        let mut all = sets(&[Upgrade, Manual, Manual, Manual, Manual]);
        assert_eq!(deleted(&all, Manual), [1]);
        assert_eq!(deleted(&all, Restore), [0; 0]);
        all[4].complete = false;
        assert_eq!(deleted(&all, Manual), [0; 0]);
        (all[4].complete, all[1].of_another) = (true, true);
        assert_eq!(deleted(&all, Manual), [0; 0]);
    }

    #[test]
    fn latest_prefers_complete_sets_of_this_cluster() {
        let mut all = sets(&[Manual, Upgrade, Manual, Manual, Restore]);
        (all[2].complete, all[3].of_another) = (false, true);
        let latest_time = |sets: &[BackupSet]| latest(sets).map(|set| set.taken_s);
        assert_eq!([0, 2, 3, 4].map(|from| latest_time(&all[from..])), [Some(1), Some(2), Some(3), None]);
    }
}
