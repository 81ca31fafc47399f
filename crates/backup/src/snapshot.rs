//! Naming, scheduling, retention and checksum verification of etcd snapshots, which are stored next to the database
//! backups.
//!
//! ```text
//! etcd/20261120T023000Z-node2-5f0c91d27a3be846.age     time, host and cluster ID
//! etcd/20261120T023000Z-node2-5f0c91d27a3be846.failed  it was found damaged
//! kubernetes/…                                         the same for Kubernetes' etcd; `.pki` has its CAs
//! ```

use std::collections::BTreeSet;

use sha2::{Digest, Sha256};
use wire::backup::Retention;
use wire::etcd::snapshot::EtcdInstance;

use crate::names::{format_timestamp, parse_timestamp};
use crate::retention::{day, week};

/// Seconds between two snapshots.
pub const INTERVAL_S: i64 = 3600;
/// Each host waits this much longer than the previous one, and takes a snapshot only if none has appeared.
const STAGGER_S: i64 = 600;
/// Every snapshot is kept this long.
const MIN_RETENTION_S: i64 = 24 * 3600;
/// The minimum age at which the latest snapshot is reported as overdue.
const OVERDUE_AGE_S: i64 = 3 * INTERVAL_S;

/// One snapshot at the target.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Snapshot {
    /// Seconds since 1970.
    pub taken_s: i64,
    pub host: String,
    /// The cluster ID, which distinguishes clusters with the same name.
    pub cluster: String,
}

/// The prefix of the snapshots' object names.
pub fn folder(instance: EtcdInstance) -> &'static str {
    match instance {
        EtcdInstance::Cluster => "etcd/",
        EtcdInstance::Kubernetes => "kubernetes/",
    }
}

impl Snapshot {
    pub fn object_name(&self, instance: EtcdInstance) -> String {
        format!("{}{}-{}.age", folder(instance), self.name(), self.cluster)
    }

    /// The object with the Kubernetes CAs that belong to this snapshot.
    pub fn ca_object_name(&self) -> String {
        format!("{}{}-{}.pki", folder(EtcdInstance::Kubernetes), self.name(), self.cluster)
    }

    /// The name that operators see.
    pub fn name(&self) -> String {
        format!("{}-{}", format_timestamp(self.taken_s), self.host)
    }

    pub fn from_object_name(instance: EtcdInstance, object: &str) -> Option<Self> {
        let (name, cluster) = object.strip_prefix(folder(instance))?.strip_suffix(".age")?.rsplit_once('-')?;
        let (time, host) = name.split_once('-')?;
        Some(Self { taken_s: parse_timestamp(time)?, host: host.to_owned(), cluster: cluster.to_owned() })
    }
}

/// Whether this host takes a snapshot now. The first host takes one every hour, and the others only if it has not.
/// Before the first snapshot, the schedule starts at `configured_s`, when snapshots were configured.
pub fn is_due(rank: usize, latest_s: Option<i64>, configured_s: i64, now_s: i64) -> bool {
    let delay_s = i64::try_from(rank).unwrap_or(i64::MAX).saturating_mul(STAGGER_S);
    now_s - latest_s.map_or(configured_s, |latest| latest.saturating_add(INTERVAL_S)) >= delay_s
}

/// Returns `last_s` if the next snapshot is overdue. Snapshots are taken when binary logs are archived, which may be
/// infrequent.
pub fn overdue_since(last_s: i64, binlogs_every_s: u64, now_s: i64) -> Option<i64> {
    let limit = i64::try_from(binlogs_every_s.saturating_mul(2)).unwrap_or(i64::MAX).max(OVERDUE_AGE_S);
    (now_s - last_s > limit).then_some(last_s)
}

/// This cluster's snapshots to delete. All of the last 24 hours are kept, and the last of each day and week in `keep`.
pub fn expired<'s>(keep: Retention, all: &'s [Snapshot], cluster: &str, now_s: i64) -> Vec<&'s Snapshot> {
    let mut newest_first: Vec<&Snapshot> = all.iter().filter(|s| s.cluster == cluster).collect();
    newest_first.sort_by_key(|s| std::cmp::Reverse(s.taken_s));
    let last_of = |count: u32, period: fn(i64) -> i64| {
        let mut last: Vec<&Snapshot> = newest_first.clone();
        last.dedup_by_key(|s| period(s.taken_s));
        last.truncate(count.try_into().unwrap_or(usize::MAX));
        last
    };
    let kept = [last_of(keep.daily.max(1), day), last_of(keep.weekly, week)].concat();
    newest_first.iter().copied().filter(|s| now_s - s.taken_s >= MIN_RETENTION_S && !kept.contains(s)).collect()
}

/// Like [`expired`], but a snapshot that is not among the `reliable` ones never causes the deletion of one that is.
pub fn expired_preferring(
    keep: Retention,
    reliable: &BTreeSet<Snapshot>,
    all: &BTreeSet<Snapshot>,
    cluster: &str,
    now_s: i64,
) -> Vec<Snapshot> {
    let expired_among = |snapshots: &BTreeSet<Snapshot>| -> BTreeSet<Snapshot> {
        let snapshots: Vec<_> = snapshots.iter().cloned().collect();
        expired(keep, &snapshots, cluster, now_s).into_iter().cloned().collect()
    };
    expired_among(reliable).into_iter().chain(&expired_among(all) - reliable).collect()
}

/// Verifies that a snapshot is intact: etcd appends the SHA-256 digest of its content.
#[derive(Clone, Default)]
pub struct SnapshotVerifier {
    digest: Sha256,
    tail: Vec<u8>,
    bytes: u64,
}

const DIGEST_BYTES: usize = 32;
/// etcd's database is written in pages, which are a multiple of this.
const PAGE_BYTES: u64 = 512;

impl SnapshotVerifier {
    pub fn update(&mut self, bytes: &[u8]) {
        self.bytes += bytes.len() as u64;
        self.tail.extend_from_slice(bytes);
        let content_len = self.tail.len().saturating_sub(DIGEST_BYTES);
        self.digest.update(self.tail.drain(..content_len).as_slice());
    }

    pub fn is_intact(self) -> bool {
        self.bytes % PAGE_BYTES == DIGEST_BYTES as u64 && self.digest.finalize().as_slice() == self.tail
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: i64 = 3600;
    const MONDAY: i64 = 1_794_787_200;

    fn at(hours: i64) -> Snapshot {
        Snapshot { taken_s: MONDAY + hours * HOUR, host: "db-2".into(), cluster: "5f0c".into() }
    }

    #[test]
    fn names_round_trip() {
        let snapshot = at(0);
        assert_eq!(snapshot.object_name(EtcdInstance::Cluster), "etcd/20261116T000000Z-db-2-5f0c.age");
        assert_eq!(
            Snapshot::from_object_name(EtcdInstance::Cluster, &snapshot.object_name(EtcdInstance::Cluster)),
            Some(snapshot)
        );
        assert_eq!(
            Snapshot::from_object_name(EtcdInstance::Kubernetes, &at(0).object_name(EtcdInstance::Cluster)),
            None
        );
        assert_eq!(Snapshot::from_object_name(EtcdInstance::Kubernetes, &at(0).ca_object_name()), None);
        for object in ["etcd/x.age", "etcd/20261116T000000Z-5f0c", "base/20261116T000000Z-db-2.age", "etcd/-a-b.age"] {
            assert_eq!(Snapshot::from_object_name(EtcdInstance::Cluster, object), None, "{object}");
        }
    }

    #[test]
    fn the_first_host_takes_hourly_snapshots_and_the_others_are_fallbacks() {
        let due = |rank, ago: Option<i64>| is_due(rank, ago.map(|ago| MONDAY - ago), MONDAY - 900, MONDAY);
        assert_eq!([due(0, Some(3599)), due(0, Some(3600))], [false, true]);
        assert_eq!([due(0, None), due(1, None), due(2, None)], [true, true, false]);
        assert_eq!([due(1, Some(3600)), due(1, Some(4200)), due(2, Some(4200))], [false, true, false]);
    }

    #[test]
    fn retention_keeps_24_hours_and_the_last_of_each_day_and_week() {
        let all: Vec<_> = (0..24 * 30).map(at).collect();
        let now_s = MONDAY + 24 * 30 * HOUR;
        let deleted = expired(Retention { daily: 2, weekly: 3 }, &all, "5f0c", now_s);
        let kept: Vec<_> = all.iter().filter(|s| !deleted.contains(s)).map(|s| (s.taken_s - MONDAY) / HOUR).collect();
        // The thirty days end on a Tuesday. Kept: the last of two Sundays and of Monday, and the last 24 hours.
        let hours: Vec<_> = [24 * 21 - 1, 24 * 28 - 1, 24 * 29 - 1].into_iter().chain(24 * 29 + 1..24 * 30).collect();
        assert_eq!(kept, hours);
        assert_eq!(expired(Retention { daily: 0, weekly: 0 }, &all, "another", now_s), Vec::<&Snapshot>::new());
        assert_eq!(expired(Retention { daily: 0, weekly: 0 }, &all[..1], "5f0c", now_s), Vec::<&Snapshot>::new());
    }

    #[test]
    fn only_an_intact_snapshot_passes_verification() {
        let data = vec![7; 1024];
        let intact = [data.clone(), Sha256::digest(&data).to_vec()].concat();
        let verifies = |bytes: &[u8], chunk_size: usize| {
            let mut verifier = SnapshotVerifier::default();
            bytes.chunks(chunk_size).for_each(|chunk| verifier.update(chunk));
            verifier.is_intact()
        };
        assert!(verifies(&intact, 5) && verifies(&intact, 4096));
        assert!(!verifies(&intact[..1024], 100) && !verifies(&data, 512) && !verifies(b"", 1));
        let mut damaged = intact;
        damaged[3] = 8;
        assert!(!verifies(&damaged, 100));
    }
}
