//! Naming, selection and retention of a platform's backup sets.
//!
//! ```text
//! platform/20261120T023000Z-5f0c91d27a3be846.json     names its parts, which retention keeps as long as it exists
//! ```

use wire::backup::{BackupSet, SetReason};

pub const PREFIX: &str = "platform/";
/// For each reason, so that frequent manual sets do not displace the one from before an upgrade.
const SETS_PER_REASON: usize = 3;

pub fn object(name: &str, cluster: &str) -> String {
    format!("{PREFIX}{name}-{cluster}.json")
}

/// The name of the set, and the identity of its cluster.
pub fn parse_object_name(object: &str) -> Option<(&str, &str)> {
    object.strip_prefix(PREFIX)?.strip_suffix(".json")?.split_once('-')
}

/// The default of a restore. It prefers this cluster's sets, then those of a finished release, and is never a safety set.
pub fn latest(sets: &[BackupSet]) -> Option<&BackupSet> {
    let candidates = sets.iter().filter(|set| set.reason != SetReason::Restore);
    candidates.max_by_key(|set| (!set.of_another, set.complete, set.taken_s))
}

/// The sets to delete after one was taken for `reason`. A safety set displaces none, because any may be about to be restored.
pub fn outdated(sets: &[BackupSet], reason: SetReason) -> Vec<&BackupSet> {
    let own = || sets.iter().filter(|set| !set.of_another && reason != SetReason::Restore);
    let successors = |set: &BackupSet| {
        // Sets of a failed release never displace one that works.
        own().filter(|it| it.reason == set.reason && it.taken_s > set.taken_s && it.complete >= set.complete).count()
    };
    own().filter(|set| successors(set) >= SETS_PER_REASON).collect()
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
    fn an_object_names_its_set_and_its_cluster() {
        assert_eq!(parse_object_name(&object("20261120T023000Z", "5f0c")), Some(("20261120T023000Z", "5f0c")));
        assert_eq!(parse_object_name("platform/notes.txt"), None);
    }

    #[test]
    fn only_newer_working_sets_of_the_same_reason_displace_a_set() {
        let gone = |sets: &[BackupSet], reason| Vec::from_iter(outdated(sets, reason).iter().map(|set| set.taken_s));
        let mut all = sets(&[Upgrade, Manual, Manual, Manual, Manual]);
        assert_eq!(gone(&all, Manual), [1]);
        assert_eq!(gone(&all, Restore), [0; 0]);
        all[4].complete = false;
        assert_eq!(gone(&all, Manual), [0; 0]);
        (all[4].complete, all[1].of_another) = (true, true);
        assert_eq!(gone(&all, Manual), [0; 0]);
    }

    #[test]
    fn the_latest_set_is_a_working_one_of_this_cluster() {
        let mut all = sets(&[Manual, Upgrade, Manual, Manual, Restore]);
        (all[2].complete, all[3].of_another) = (false, true);
        let of = |sets: &[BackupSet]| latest(sets).map(|set| set.taken_s);
        assert_eq!([0, 2, 3, 4].map(|from| of(&all[from..])), [Some(1), Some(2), Some(3), None]);
    }
}
