//! Naming, scheduling and retention of shared file backups, which are stored next to the database backups.
//!
//! ```text
//! files/20261120T023000Z-node2-5f0c91d27a3be846.begun      exists while the backup runs
//! files/20261120T023000Z-node2-5f0c91d27a3be846.age        an encrypted tar archive; appears when it is complete
//! files/20261120T023000Z-node2-5f0c91d27a3be846.verified   the result of its verification
//! files/20261120T023000Z-node2-5f0c91d27a3be846.failed     it was found damaged, even if it was verified earlier
//! ```

use std::collections::BTreeSet;

use wire::backup::Retention;

use crate::names::parse_timestamp;
use crate::snapshot::{self, Snapshot};

pub const PREFIX: &str = "files/";
pub const BEGUN_SUFFIX: &str = "begun";
pub const ARCHIVE_SUFFIX: &str = "age";
pub const VERIFIED_SUFFIX: &str = "verified";
pub const FAILED_SUFFIX: &str = "failed";
/// File backups are full copies, so a shorter schedule counts as daily. Only the schedule's timer starts one, and it
/// skips its turn within half this interval of the last. An hourly schedule therefore yields two backups a day.
const MIN_INTERVAL_S: u64 = 86_400;

pub fn object_name(backup: &Snapshot, kind: &str) -> String {
    format!("{PREFIX}{}-{}.{kind}", backup.name(), backup.cluster)
}

/// Parses an object name into its backup and its kind.
pub fn parse_object_name(object: &str) -> Option<(Snapshot, &str)> {
    let (stem, kind) = object.strip_prefix(PREFIX)?.rsplit_once('.')?;
    let (name, cluster) = stem.rsplit_once('-')?;
    let (time, host) = name.split_once('-')?;
    Some((Snapshot { taken_s: parse_timestamp(time)?, host: host.to_owned(), cluster: cluster.to_owned() }, kind))
}

/// The backups at the target, oldest first.
#[derive(Debug, Default)]
pub struct FileBackups {
    pub begun: BTreeSet<Snapshot>,
    pub complete: BTreeSet<Snapshot>,
    pub verified: BTreeSet<Snapshot>,
    pub damaged: BTreeSet<Snapshot>,
}

impl FileBackups {
    pub fn from_objects(objects: &[String]) -> Self {
        let of_kind = |wanted: &str| -> BTreeSet<_> {
            objects
                .iter()
                .filter_map(|o| parse_object_name(o))
                .filter(|(_, kind)| *kind == wanted)
                .map(|(it, _)| it)
                .collect()
        };
        let archives = of_kind(ARCHIVE_SUFFIX);
        let damaged = &of_kind(FAILED_SUFFIX) & &archives;
        let verified = &(&of_kind(VERIFIED_SUFFIX) & &archives) - &damaged;
        Self { begun: of_kind(BEGUN_SUFFIX), verified, damaged, complete: archives }
    }

    pub fn latest_verified(&self, cluster: &str) -> Option<&Snapshot> {
        self.verified.iter().rfind(|backup| backup.cluster == cluster)
    }

    /// Whether this cluster needs a new file backup. `interval_s` is the interval of the database backups.
    pub fn is_due(&self, cluster: &str, interval_s: u64, now_s: i64) -> bool {
        let cluster_backups = self.complete.iter().chain(&self.begun).filter(|backup| backup.cluster == cluster);
        crate::is_due(now_s, interval_s.max(MIN_INTERVAL_S), cluster_backups.map(|backup| backup.taken_s))
    }

    /// This cluster's backups to delete. An unverified backup never causes the deletion of a verified one.
    pub fn expired(&self, keep: Retention, cluster: &str, now_s: i64) -> Vec<Snapshot> {
        snapshot::expired_preferring(keep, &self.verified, &self.complete, cluster, now_s)
    }
}

pub fn is_overdue(last_s: i64, interval_s: u64, now_s: i64) -> bool {
    u64::try_from(now_s - last_s).is_ok_and(|age_s| age_s > 2 * interval_s.max(MIN_INTERVAL_S))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: i64 = 86_400;

    /// Each backup is given as its day, its cluster and its object kinds.
    fn file_backups(backups: &[(i64, &str, &[&str])]) -> FileBackups {
        let objects = |(day, cluster, kinds): &(i64, &str, &[&str])| {
            let backup = Snapshot { taken_s: day * DAY, host: "db-1.a".to_owned(), cluster: (*cluster).to_owned() };
            kinds.iter().map(|kind| object_name(&backup, kind)).collect::<Vec<_>>()
        };
        FileBackups::from_objects(&backups.iter().flat_map(objects).collect::<Vec<_>>())
    }

    #[test]
    fn retention_ignores_other_clusters_and_keeps_the_latest_verified_backup() {
        let (verified, unverified) = (&[ARCHIVE_SUFFIX, VERIFIED_SUFFIX][..], &[ARCHIVE_SUFFIX][..]);
        let all = file_backups(&[
            (1, "other", verified),
            (2, "own", verified),
            (3, "own", verified),
            (4, "own", unverified),
            (5, "own", unverified),
        ]);
        let expired = all.expired(Retention { daily: 1, weekly: 0 }, "own", 9 * DAY);
        assert_eq!(expired.iter().map(|backup| backup.taken_s / DAY).collect::<Vec<_>>(), [2, 4]);
        assert_eq!(all.latest_verified("own").unwrap().taken_s, 3 * DAY);
        assert_eq!(file_backups(&[(1, "own", &[VERIFIED_SUFFIX])]).latest_verified("own"), None, "its archive is gone");
    }

    #[test]
    fn a_damaged_backup_is_not_verified_and_displaces_no_intact_one() {
        let damaged = &[ARCHIVE_SUFFIX, VERIFIED_SUFFIX, FAILED_SUFFIX][..];
        let all = file_backups(&[(1, "own", &damaged[..2]), (2, "own", damaged)]);
        assert_eq!(all.latest_verified("own").unwrap().taken_s, DAY);
        assert_eq!(all.expired(Retention { daily: 1, weekly: 0 }, "own", 9 * DAY), []);
    }

    #[test]
    fn a_backup_is_due_at_most_twice_a_day_and_not_while_one_is_running() {
        let begun = file_backups(&[(1, "own", &[BEGUN_SUFFIX])]);
        assert!(!begun.is_due("own", 3600, DAY + 7200) && begun.is_due("own", 3600, 2 * DAY));
        assert!(begun.is_due("other", 3600, DAY + 7200));
        assert!(
            !is_overdue(0, 3600, 2 * DAY) && is_overdue(0, 3600, 2 * DAY + 1) && !is_overdue(0, 7 * 86_400, 13 * DAY)
        );
    }
}
