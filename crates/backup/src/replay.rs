//! Selects the binary logs that roll a restored backup forward to a recovery target.

use std::collections::BTreeMap;

use wire::backup::{BackupRecord, BinlogSpan, ListedBackup, RecoveryTarget};

use crate::names::Binlog;

/// Why the recovery target cannot be reached.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnreachableTarget {
    /// The target is before the end of the backup.
    #[error("the recovery target is earlier than the backup")]
    BeforeBackup,
    /// No host's logs continue from the backup.
    #[error("no host's binary logs reach back to the start of the backup")]
    NoLogs,
    /// The longest chain of logs ends before the target, at this Unix time.
    #[error("the binary logs end at {0}")]
    LogsEnd(i64),
}

/// The logs to apply, in order: an unbroken chain of one host that starts before the backup. The backup's own host is
/// preferred, but any member with the same GTIDs can be used.
///
/// The caller must stop at the first transaction after the target, not at the first log that was opened after it: a
/// server that was offline first writes the transactions that it missed into its new log.
pub fn select_binlogs(
    record: &BackupRecord,
    until: &RecoveryTarget,
    all: &[Binlog],
) -> Result<Vec<Binlog>, UnreachableTarget> {
    let target_s = match until {
        RecoveryTarget::Backup => return Ok(vec![]),
        // The data is from some time during the backup, so a target before its end may be unreachable.
        RecoveryTarget::Time(at_s) if *at_s < record.ended_s => return Err(UnreachableTarget::BeforeBackup),
        RecoveryTarget::Time(at_s) => Some(*at_s),
        RecoveryTarget::Latest | RecoveryTarget::Gtid(_) => None,
    };
    if *until == RecoveryTarget::Latest
        && let Some(at_s) = gap_after(record, all)
    {
        return Err(if at_s > record.ended_s { UnreachableTarget::LogsEnd(at_s) } else { UnreachableTarget::NoLogs });
    }
    let mut chains: Vec<Vec<Binlog>> =
        by_host(all).into_values().filter_map(|logs| unbroken_chain(record, logs)).collect();
    let is_other_host = |c: &Vec<Binlog>| c.first().is_none_or(|b| b.host != record.host);
    // Without a target time, prefer the longest chain: other hosts keep logging while the backup's host is down.
    let furthest = |c: &Vec<Binlog>| std::cmp::Reverse(if target_s.is_none() { chain_end(c) } else { i64::MIN });
    chains.sort_by_key(|c| (furthest(c), is_other_host(c), std::cmp::Reverse(chain_end(c))));
    let reaches = |c: &&Vec<Binlog>| target_s.is_none_or(|at_s| chain_end(c) >= at_s);
    match (chains.iter().find(reaches), chains.iter().map(|c| chain_end(c)).max()) {
        (Some(chain), _) => Ok(chain.clone()),
        (None, Some(end)) => Err(UnreachableTarget::LogsEnd(end)),
        (None, None) => Err(UnreachableTarget::NoLogs),
    }
}

/// The latest time that any host's logs can recover from this backup. `None` if only the backup can be restored.
pub fn latest_recoverable_time(record: &BackupRecord, all: &[Binlog]) -> Option<i64> {
    let ends =
        by_host(all).into_values().filter_map(|logs| unbroken_chain(record, logs)).map(|chain| chain_end(&chain));
    ends.max().filter(|at_s| *at_s > record.ended_s)
}

/// The time at which recovery from a backup must stop, if later logs exist but every host's logs have a gap before
/// them.
pub fn gap_after(record: &BackupRecord, all: &[Binlog]) -> Option<i64> {
    // Hosts archive at different times, so an unbroken chain may end before another host's latest log.
    let is_unbroken = |logs: Vec<Binlog>| {
        let last = logs.last().cloned();
        unbroken_chain(record, logs).is_some_and(|mut chain| chain.pop() == last)
    };
    let end_s = latest_recoverable_time(record, all).unwrap_or(record.ended_s);
    (all.iter().any(|log| log.to_s > end_s) && !by_host(all).into_values().any(is_unbroken)).then_some(end_s)
}

/// The unrecoverable periods between this cluster's backups, oldest first. The time after the last archived log is
/// excluded, because the next log may still arrive.
pub fn unrecoverable_periods(backups: &[ListedBackup]) -> Vec<(i64, i64)> {
    let own_backups: Vec<_> = backups.iter().filter(|b| !b.of_another && b.failed.is_none()).collect();
    let mut gaps = Vec::new();
    let mut reached: Option<i64> = None;
    for (index, backup) in own_backups.iter().enumerate() {
        let recoverable_from = backup.record.ended_s;
        let has_later_logs = own_backups.iter().skip(index).any(|b| b.reaches_s.is_some());
        if let Some(at_s) = reached.filter(|at_s| *at_s < recoverable_from && has_later_logs) {
            gaps.push((at_s, recoverable_from));
        }
        reached = reached.max(backup.reaches_s.or(Some(recoverable_from)));
    }
    gaps
}

/// The latest period that each host's logs cover without a gap.
pub fn spans(all: &[Binlog]) -> Vec<BinlogSpan> {
    let latest = |(host, logs): (String, Vec<Binlog>)| {
        let begin = (1..logs.len()).rev().find(|i| !follows(&logs[i - 1], &logs[*i])).unwrap_or(0);
        Some(BinlogSpan { host, from_s: logs.get(begin)?.from_s, to_s: logs.last()?.to_s, of_another: false })
    };
    by_host(all).into_iter().filter_map(latest).collect()
}

/// Groups the logs by host, in the order in which they were written.
fn by_host(all: &[Binlog]) -> BTreeMap<String, Vec<Binlog>> {
    let mut hosts: BTreeMap<String, Vec<Binlog>> = BTreeMap::new();
    for binlog in all {
        hosts.entry(binlog.host.clone()).or_default().push(binlog.clone());
    }
    for logs in hosts.values_mut() {
        logs.sort();
    }
    hosts
}

fn follows(earlier: &Binlog, later: &Binlog) -> bool {
    later.from_s == earlier.to_s && later.sequence == earlier.sequence + 1
}

fn chain_end(chain: &[Binlog]) -> i64 {
    chain.last().map_or(i64::MIN, |b| b.to_s)
}

/// The unbroken chain of a host's logs, from the one that contains the start of the backup.
fn unbroken_chain(record: &BackupRecord, logs: Vec<Binlog>) -> Option<Vec<Binlog>> {
    let first = logs.iter().rposition(|b| b.from_s <= record.begun_s && record.begun_s <= b.to_s)?;
    let mut chain: Vec<Binlog> = Vec::new();
    for binlog in logs.into_iter().skip(first) {
        if chain.last().is_some_and(|last| !follows(last, &binlog)) {
            break;
        }
        chain.push(binlog);
    }
    Some(chain)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(begun_s: i64) -> BackupRecord {
        BackupRecord {
            name: String::new(),
            cluster: None,
            host: "a".into(),
            begun_s,
            ended_s: begun_s + 5,
            stored_bytes: 0,
            raw_bytes: 0,
            server: String::new(),
            gtid: "0-1-7".into(),
            canary: true,
            held_until_s: None,
            without_primary: false,
            diverged: false,
            time_zone: None,
        }
    }

    fn log(host: &str, from_s: i64, to_s: i64, sequence: u32) -> Binlog {
        Binlog { host: host.into(), from_s, to_s, sequence, cluster: None }
    }

    #[test]
    fn logs_are_applied_from_the_backup_if_they_reach_the_target() {
        let all: Vec<_> = (0..5).map(|n| log("a", n * 100, n * 100 + 100, n as u32 + 1)).collect();
        let sequences = |until| {
            select_binlogs(&record(150), &until, &all).map(|c| c.iter().map(|b| b.sequence).collect::<Vec<_>>())
        };
        assert_eq!(sequences(RecoveryTarget::Backup), Ok(vec![]));
        // The last log may start with transactions that are older than the log itself.
        assert_eq!(sequences(RecoveryTarget::Time(160)), Ok(vec![2, 3, 4, 5]));
        assert_eq!(sequences(RecoveryTarget::Time(350)), Ok(vec![2, 3, 4, 5]));
        assert_eq!(sequences(RecoveryTarget::Latest), Ok(vec![2, 3, 4, 5]));
        assert_eq!(sequences(RecoveryTarget::Gtid("0-1-9".into())), Ok(vec![2, 3, 4, 5]));
        assert_eq!(sequences(RecoveryTarget::Time(154)), Err(UnreachableTarget::BeforeBackup));
        assert_eq!(sequences(RecoveryTarget::Time(501)), Err(UnreachableTarget::LogsEnd(500)));
        assert_eq!(select_binlogs(&record(600), &RecoveryTarget::Latest, &all), Err(UnreachableTarget::NoLogs));
    }

    #[test]
    fn no_binlog_after_a_gap_is_replayed() {
        // A missing log, and a rebuilt server whose numbering restarts at one.
        for all in [
            [log("a", 0, 100, 1), log("a", 100, 200, 2), log("a", 300, 400, 4)],
            [log("a", 0, 100, 1), log("a", 100, 200, 2), log("a", 200, 300, 1)],
        ] {
            assert_eq!(
                select_binlogs(&record(50), &RecoveryTarget::Time(250), &all),
                Err(UnreachableTarget::LogsEnd(200))
            );
            assert_eq!(
                select_binlogs(&record(50), &RecoveryTarget::Latest, &all),
                Err(UnreachableTarget::LogsEnd(200))
            );
        }
    }

    #[test]
    fn a_gap_is_reported_only_if_no_hosts_binlogs_cover_it() {
        let broken = [log("a", 0, 100, 1), log("a", 130, 200, 2)];
        for (case, other, begun_s, expected) in [
            ("the log failed", None, 50, Some(100)),
            ("the backup began in the gap", None, 110, Some(115)),
            ("a later backup", None, 150, None),
            ("its log is not archived yet", None, 250, None),
            ("another host archives later", Some(log("b", 0, 190, 7)), 50, None),
            ("another host began after the backup", Some(log("b", 60, 190, 7)), 50, Some(100)),
        ] {
            let all = Vec::from_iter(broken.iter().cloned().chain(other));
            assert_eq!(gap_after(&record(begun_s), &all), expected, "{case}");
        }
    }

    #[test]
    fn another_members_logs_are_used_if_they_reach_further() {
        let all = [log("a", 0, 100, 1), log("b", 0, 100, 7), log("b", 100, 200, 8)];
        let host_for = |at_s| select_binlogs(&record(50), &RecoveryTarget::Time(at_s), &all).map(|c| c[0].host.clone());
        assert_eq!((host_for(90), host_for(190)), (Ok("a".into()), Ok("b".into())));
        assert_eq!(select_binlogs(&record(50), &RecoveryTarget::Latest, &all).unwrap()[0].host, "b");
    }

    #[test]
    fn the_latest_span_without_a_gap_is_reported() {
        let all = [log("a", 0, 100, 1), log("a", 100, 200, 3), log("a", 200, 300, 4), log("b", 5, 6, 1)];
        let reported: Vec<_> = spans(&all).into_iter().map(|s| (s.host, s.from_s, s.to_s)).collect();
        assert_eq!(reported, [("a".to_owned(), 100, 300), ("b".to_owned(), 5, 6)]);
    }

    #[test]
    fn the_latest_recoverable_time_is_the_end_of_the_longest_binlog_chain() {
        let all = [log("a", 0, 100, 1), log("a", 300, 400, 4), log("b", 0, 100, 7), log("b", 100, 200, 8)];
        assert_eq!(
            [50, 120, 350, 500].map(|at_s| latest_recoverable_time(&record(at_s), &all)),
            [Some(200), Some(200), Some(400), None]
        );
    }

    #[test]
    fn an_unrecoverable_period_is_reported_only_if_later_binlogs_exist() {
        let backup = |at_s, reaches_s| ListedBackup { reaches_s, ..crate::retention::tests::backup(at_s, true) };
        let ended = |at_s: i64| backup(at_s, None).record.ended_s;
        let broken = [backup(50, Some(200)), backup(350, Some(600)), backup(380, Some(600))];
        assert_eq!(unrecoverable_periods(&broken), [(200, ended(350))]);
        // The current log is not archived yet.
        assert_eq!(unrecoverable_periods(&[backup(50, Some(200)), backup(350, None)]), []);
        assert_eq!(unrecoverable_periods(&[backup(50, Some(600)), backup(350, Some(600))]), []);
        // No log continues from the first backup.
        assert_eq!(unrecoverable_periods(&[backup(50, None), backup(350, Some(600))]), [(ended(50), ended(350))]);
    }
}
