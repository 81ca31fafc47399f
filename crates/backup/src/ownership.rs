//! Ownership of backups. Clusters with the same name may share a backup target: a lost one and its replacement, or two
//! that run at the same time. A cluster must not delete another cluster's backups, report them as its own, or apply its
//! binary logs to them.

use sha2::{Digest, Sha256};
use wire::backup::{BackupRecord, BinlogSpan, ListedBackup, RecoveryTarget};

use crate::names::Binlog;
use crate::replay::spans;
use crate::replay_range::is_past_target;

/// Derives a cluster's ID from its intermediate CA certificate, which is unique to it.
pub fn cluster_id(certificate: &str) -> String {
    Sha256::digest(certificate.as_bytes()).iter().take(8).map(|b| format!("{b:02x}")).collect()
}

/// Decides which objects at a target belong to this cluster.
#[derive(Clone, Copy, Debug)]
pub struct Ownership<'a> {
    /// This cluster's ID; `None` if this host has not received it yet.
    pub cluster: Option<&'a str>,
    /// Backups without a cluster ID may belong to this cluster, because no key has identified their owner yet.
    pub may_own_unlabelled: bool,
}

impl Ownership<'_> {
    /// Whether this cluster certainly took the backup.
    pub fn owns(&self, record: &BackupRecord) -> bool {
        self.cluster.is_some() && record.cluster.as_deref() == self.cluster
    }

    /// Whether the backup is treated as this cluster's, so that this cluster's logs may be applied to it.
    pub fn may_own(&self, record: &BackupRecord) -> bool {
        record.cluster.as_deref() == self.cluster || record.cluster.is_none() && self.may_own_unlabelled
    }

    /// The logs that may be applied to a backup: those of the backup's cluster, and those without a cluster ID.
    pub fn logs_for(&self, record: &BackupRecord, mut logs: Vec<Binlog>) -> Vec<Binlog> {
        let cluster = record.cluster.as_deref().or(self.cluster);
        logs.retain(|l| l.cluster.is_none() || l.cluster.as_deref() == cluster);
        logs
    }

    /// The periods that logs cover without a gap, separately for each cluster.
    pub fn spans(&self, logs: &[Binlog]) -> Vec<BinlogSpan> {
        let spans_where = |wanted: &dyn Fn(Option<&str>) -> bool| {
            spans(&logs.iter().filter(|l| wanted(l.cluster.as_deref())).cloned().collect::<Vec<_>>())
        };
        let mut reported = spans_where(&|c| c.is_none() || c == self.cluster);
        let mut others: Vec<Option<&str>> = logs.iter().map(|l| l.cluster.as_deref()).collect();
        others.sort_unstable();
        others.dedup();
        others.retain(|c| *c != self.cluster);
        for other in others {
            for span in spans_where(&|c| c == other) {
                // Skip logs without a cluster ID that this cluster's logs continue: they are already included.
                let within = |s: &BinlogSpan| s.host == span.host && s.from_s <= span.from_s && span.to_s <= s.to_s;
                if !reported.iter().any(within) {
                    reported.push(BinlogSpan { of_another: true, ..span });
                }
            }
        }
        reported
    }
}

/// Resolves `latest`: the last backup that ended before the recovery target, preferably this cluster's. Failed backups
/// and safety backups, which are taken before a schema is replaced, are never selected.
pub fn latest_backup<'b>(until: &RecoveryTarget, backups: &'b [ListedBackup]) -> Option<&'b ListedBackup> {
    let usable = |b: &&ListedBackup| {
        let in_time = !matches!(until, RecoveryTarget::Time(at_s) if b.record.ended_s > *at_s);
        in_time && b.failed.is_none() && !b.record.is_safety_backup()
    };
    // Every cluster numbers its transactions from one, so a GTID must not decide whose backup is restored.
    let only_foreign = backups.iter().filter(usable).all(|b| b.of_another);
    let candidates = backups.iter().filter(usable).filter(|b| b.of_another == only_foreign);
    candidates.filter(|b| !is_past_target(&b.record, until)).max_by_key(|b| b.record.begun_s)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::retention::tests::backup;

    fn log(cluster: Option<&str>, from_s: i64, to_s: i64, sequence: u32) -> Binlog {
        Binlog { host: "a".into(), from_s, to_s, sequence, cluster: cluster.map(str::to_owned) }
    }

    #[test]
    fn latest_skips_safety_and_failed_backups_and_prefers_this_cluster() {
        let mut all = [10, 20, 30, 40, 50].map(|at_s| backup(at_s, false));
        let name = |until: &RecoveryTarget, all: &[ListedBackup]| latest_backup(until, all).map(|b| b.record.begun_s);
        assert_eq!(name(&RecoveryTarget::Backup, &all), Some(50));
        all[4].record.held_until_s = Some(99);
        all[3].failed =
            Some(wire::backup::FailedVerification { host: "a".into(), at_s: 41, why: wire::Note::new("x") });
        all[2].of_another = true;
        assert_eq!(name(&RecoveryTarget::Backup, &all), Some(20));
        assert_eq!(name(&RecoveryTarget::Time(75), &all), Some(10));
        // After all hosts were lost, only the lost cluster's backups exist.
        assert_eq!(name(&RecoveryTarget::Latest, &all[2..]), Some(30));
        assert_eq!(name(&RecoveryTarget::Latest, &all[3..]), None);
    }

    #[test]
    fn an_early_gtid_target_does_not_select_another_clusters_backup() {
        let mut all = [10, 20].map(|at_s| backup(at_s, false));
        all[0].of_another = true;
        all[0].record.gtid = "0-1-3".into();
        all[1].record.gtid = "0-1-9".into();
        for (gtid, backups, expected) in [
            ("0-1-5", &all[..], None),
            ("0-1-9", &all[..], Some(20)),
            ("0-1-5", &all[..1], Some(10)),
            ("0-1-2", &all[..1], None),
        ] {
            assert_eq!(
                latest_backup(&RecoveryTarget::Gtid(gtid.into()), backups).map(|b| b.record.begun_s),
                expected,
                "{gtid}"
            );
        }
    }

    #[test]
    fn binlogs_of_clusters_with_the_same_name_are_kept_apart() {
        let ownership = Ownership { cluster: Some("new"), may_own_unlabelled: false };
        // This cluster with logs from before an upgrade, and then a lost cluster whose host had the same name.
        let taken_over = [log(None, 0, 100, 1), log(None, 100, 200, 2), log(Some("new"), 200, 300, 3)];
        let reported = |logs: &[Binlog]| -> Vec<_> {
            ownership.spans(logs).into_iter().map(|s| (s.from_s, s.to_s, s.of_another)).collect()
        };
        assert_eq!(reported(&taken_over), [(0, 300, false)]);
        let lost = [log(None, 0, 100, 7), log(Some("new"), 200, 300, 1), log(Some("old"), 0, 150, 4)];
        assert_eq!(reported(&lost), [(200, 300, false), (0, 100, true), (0, 150, true)]);
        let mut record = backup(50, false).record;
        record.cluster = Some("old".into());
        assert_eq!(ownership.logs_for(&record, lost.to_vec()), [lost[0].clone(), lost[2].clone()]);
        record.cluster = None;
        assert_eq!(ownership.logs_for(&record, lost.to_vec()), lost[..2]);
    }
}
