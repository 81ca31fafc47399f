//! Detects overdue backups and binary logs.

use wire::backup::BackupStatus;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// The latest verified backup is recent enough, or backups were only configured recently.
    Fresh,
    /// No backup has been verified. The value is when backups were configured.
    NeverVerified(i64),
    /// The latest verified backup is too old. The value is when it ended.
    Stale(i64),
}

/// A backup is stale after two intervals, so one failed backup raises no alert, but two do.
pub fn freshness(status: &BackupStatus, interval_s: u64, now_s: i64) -> Freshness {
    let limit = i64::try_from(interval_s.saturating_mul(2)).unwrap_or(i64::MAX);
    match status.verified_s {
        Some(at_s) if now_s - at_s > limit => Freshness::Stale(at_s),
        None if now_s - status.since_s > limit => Freshness::NeverVerified(status.since_s),
        _ => Freshness::Fresh,
    }
}

/// Binary logs are never stale within this time, however short their interval, because a host may be rebooting.
const GRACE_PERIOD_S: i64 = 600;

/// The end of the archived binary logs, if that is more than two intervals ago. Later writes would be lost with the
/// database hosts. Logs after a gap are ignored.
pub fn binlogs_stale_since(status: &BackupStatus, every_s: u64, now_s: i64) -> Option<i64> {
    let limit = i64::try_from(every_s.saturating_mul(2)).unwrap_or(i64::MAX).max(GRACE_PERIOD_S);
    let last_s = status.gap_s.or(status.binlogs_s).unwrap_or(status.since_s).max(status.since_s);
    (now_s - last_s > limit).then_some(last_s)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_stale_after_two_intervals() {
        let at = |since_s, verified_s| {
            freshness(&BackupStatus { since_s, verified_s, ..BackupStatus::default() }, 100, 1000)
        };
        assert_eq!(at(900, None), Freshness::Fresh);
        assert_eq!(at(700, None), Freshness::NeverVerified(700));
        assert_eq!(at(0, Some(850)), Freshness::Fresh);
        assert_eq!(at(0, Some(700)), Freshness::Stale(700));
        // An unverified backup is ignored.
        let unverified = BackupStatus { since_s: 0, latest_s: Some(990), ..BackupStatus::default() };
        assert_eq!(freshness(&unverified, 100, 1000), Freshness::NeverVerified(0));
    }
}
