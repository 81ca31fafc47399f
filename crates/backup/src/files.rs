//! Backups of the shared files, which lie beside those of the database: their names, when one is due, and which ones stay.
//!
//! ```text
//! files/20261120T023000Z-node2-5f0c91d27a3be846.begun      while it is made
//! files/20261120T023000Z-node2-5f0c91d27a3be846.age        a tar archive, sealed; it appears when it is whole
//! files/20261120T023000Z-node2-5f0c91d27a3be846.verified   what it held when it was read back
//! ```

use std::collections::BTreeSet;

use wire::backup::Keep;

use crate::names::unstamp;
use crate::snapshot::{self, Snapshot};

pub const PREFIX: &str = "files/";
pub const BEGUN: &str = "begun";
pub const ARCHIVE: &str = "age";
pub const VERIFIED: &str = "verified";
/// Each is a whole copy, so an hourly schedule of the database does not hold for them.
const SHORTEST_S: u64 = 86_400;

pub fn object(backup: &Snapshot, kind: &str) -> String {
    format!("{PREFIX}{}-{}.{kind}", backup.name(), backup.cluster)
}

/// With its kind.
pub fn of_object(object: &str) -> Option<(Snapshot, &str)> {
    let (stem, kind) = object.strip_prefix(PREFIX)?.rsplit_once('.')?;
    let (name, cluster) = stem.rsplit_once('-')?;
    let (time, host) = name.split_once('-')?;
    Some((Snapshot { taken_s: unstamp(time)?, host: host.to_owned(), cluster: cluster.to_owned() }, kind))
}

/// What lies at the target, oldest first.
#[derive(Debug, Default)]
pub struct Present {
    pub begun: BTreeSet<Snapshot>,
    pub whole: BTreeSet<Snapshot>,
    pub verified: BTreeSet<Snapshot>,
}

impl Present {
    pub fn of(objects: &[String]) -> Self {
        let of_kind = |wanted: &str| -> BTreeSet<_> {
            objects.iter().filter_map(|o| of_object(o)).filter(|(_, kind)| *kind == wanted).map(|(it, _)| it).collect()
        };
        let whole = of_kind(ARCHIVE);
        Self { begun: of_kind(BEGUN), verified: &of_kind(VERIFIED) & &whole, whole }
    }

    pub fn latest_verified(&self, cluster: &str) -> Option<&Snapshot> {
        self.verified.iter().rfind(|backup| backup.cluster == cluster)
    }

    /// `interval_s` is that of the database's backups.
    pub fn is_due(&self, cluster: &str, interval_s: u64, now_s: i64) -> bool {
        let own = self.whole.iter().chain(&self.begun).filter(|backup| backup.cluster == cluster);
        crate::is_due(now_s, interval_s.max(SHORTEST_S), own.map(|backup| backup.taken_s))
    }

    /// Those of this cluster that go. One that was never read back takes the place of no other that was.
    pub fn outdated(&self, keep: Keep, cluster: &str, now_s: i64) -> Vec<Snapshot> {
        let of = |backups: &BTreeSet<Snapshot>| -> BTreeSet<Snapshot> {
            let backups: Vec<_> = backups.iter().cloned().collect();
            snapshot::outdated(keep, &backups, cluster, now_s).into_iter().cloned().collect()
        };
        of(&self.verified).into_iter().chain(&of(&self.whole) - &self.verified).collect()
    }
}

/// Whether it is too long since the latest one.
pub fn late(last_s: i64, interval_s: u64, now_s: i64) -> bool {
    u64::try_from(now_s - last_s).is_ok_and(|age_s| age_s > 2 * interval_s.max(SHORTEST_S))
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: i64 = 86_400;

    /// Of each its day, whose it is, and its objects.
    fn present(backups: &[(i64, &str, &[&str])]) -> Present {
        let objects = |(day, cluster, kinds): &(i64, &str, &[&str])| {
            let backup = Snapshot { taken_s: day * DAY, host: "db-1.a".to_owned(), cluster: (*cluster).to_owned() };
            kinds.iter().map(|kind| object(&backup, kind)).collect::<Vec<_>>()
        };
        Present::of(&backups.iter().flat_map(objects).collect::<Vec<_>>())
    }

    #[test]
    fn only_verified_ones_make_verified_ones_go_and_those_of_others_stay() {
        let (good, unread) = (&[ARCHIVE, VERIFIED][..], &[ARCHIVE][..]);
        let all =
            present(&[(1, "other", good), (2, "own", good), (3, "own", good), (4, "own", unread), (5, "own", unread)]);
        let gone = all.outdated(Keep { daily: 1, weekly: 0 }, "own", 9 * DAY);
        assert_eq!(gone.iter().map(|backup| backup.taken_s / DAY).collect::<Vec<_>>(), [2, 4]);
        assert_eq!(all.latest_verified("own").unwrap().taken_s, 3 * DAY);
        assert_eq!(present(&[(1, "own", &[VERIFIED])]).latest_verified("own"), None, "its archive is gone");
    }

    #[test]
    fn one_is_due_twice_a_day_at_most_and_not_beside_one_that_is_being_made() {
        let begun = present(&[(1, "own", &[BEGUN])]);
        assert!(!begun.is_due("own", 3600, DAY + 7200) && begun.is_due("own", 3600, 2 * DAY));
        assert!(begun.is_due("other", 3600, DAY + 7200));
        assert!(!late(0, 3600, 2 * DAY) && late(0, 3600, 2 * DAY + 1) && !late(0, 7 * 86_400, 13 * DAY));
    }
}
