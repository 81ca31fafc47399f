//! Retention of database backups and binary logs.

use std::collections::BTreeSet;

use time::OffsetDateTime;
use wire::backup::{BackupRecord, ListedBackup, Retention};

use crate::names::Binlog;
use crate::ownership::Ownership;

/// The backups and logs that retention deletes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expired {
    pub backups: Vec<String>,
    /// Binary logs that no remaining backup can use.
    pub binlogs: Vec<Binlog>,
}

/// Every backup is kept this long: an operator who notices a mistake takes a backup first, and needs the previous one.
const MIN_RETENTION_S: i64 = 6 * 3600;
/// Point-in-time recovery must cover this period, so one older backup is kept.
const RECOVERY_WINDOW_S: i64 = 24 * 3600;

/// One backup is kept for each of the latest `daily` days and `weekly` weeks (UTC, from Monday) that have any: the last
/// verified one, or else the last. Regardless of `keep`, these are kept too: recent backups, the last one that is a day
/// old, the latest, the latest verified, and safety backups of replaced data until their hold expires. Nothing is
/// deleted that belongs, or may belong, to another cluster.
pub fn select_expired(
    keep: Retention,
    backups: &[ListedBackup],
    binlogs: &[Binlog],
    ownership: Ownership<'_>,
    now_s: i64,
) -> Expired {
    let mut newest_first: Vec<&ListedBackup> = backups.iter().filter(|b| ownership.owns(&b.record)).collect();
    newest_first.sort_by_key(|b| (-b.record.begun_s, b.record.name.clone()));
    let mut retained: BTreeSet<&str> = BTreeSet::new();
    retained.extend(name(newest_first.first()));
    for b in newest_first
        .iter()
        .filter(|b| b.record.held_until_s > Some(now_s) || now_s - b.record.begun_s < MIN_RETENTION_S)
    {
        retained.extend(name(Some(b)));
    }
    // A safety backup is never the daily or weekly backup. It is deleted when its hold expires.
    newest_first.retain(|b| !b.record.is_safety_backup());
    retained.extend(select_retained(keep, &newest_first, now_s));
    // An isolated replica backs up the same old data every day, which must not cause the deletion of up-to-date
    // backups.
    newest_first.retain(|b| !b.record.without_primary);
    retained.extend(select_retained(keep, &newest_first, now_s));
    let expired: BTreeSet<&str> = backups
        .iter()
        .filter(|b| ownership.owns(&b.record))
        .map(|b| b.record.name.as_str())
        .filter(|n| !retained.contains(n))
        .collect();
    Expired {
        binlogs: obsolete_binlogs(backups, &expired, binlogs, ownership),
        backups: expired.into_iter().map(str::to_owned).collect(),
    }
}

/// The names of the backups to keep as the latest, for the recovery window, and for each day and week.
fn select_retained<'b>(keep: Retention, newest_first: &[&'b ListedBackup], now_s: i64) -> Vec<&'b str> {
    let mut retained = Vec::from_iter(name(newest_first.first()));
    retained.extend(name(newest_first.iter().find(|b| b.verified.is_some())));
    let backups_where = |wanted: &dyn Fn(&BackupRecord) -> bool| -> Vec<&'b ListedBackup> {
        newest_first.iter().copied().filter(|b| wanted(&b.record)).collect()
    };
    retained.extend(name(most_reliable(&backups_where(&|r| now_s - r.ended_s >= RECOVERY_WINDOW_S))));
    for (count, period) in [(keep.daily, day as fn(i64) -> i64), (keep.weekly, week)] {
        let mut periods: Vec<i64> = newest_first.iter().map(|b| period(b.record.begun_s)).collect();
        periods.dedup();
        for wanted in periods.into_iter().take(count.try_into().unwrap_or(usize::MAX)) {
            retained.extend(name(most_reliable(&backups_where(&|r| period(r.begun_s) == wanted))));
        }
    }
    retained
}

fn name<'b>(backup: Option<&&'b ListedBackup>) -> Option<&'b str> {
    backup.map(|b| b.record.name.as_str())
}

/// The most reliable backup: the last verified one, or else the last that did not fail verification.
fn most_reliable<'a, 'b>(newest_first: &'a [&'b ListedBackup]) -> Option<&'a &'b ListedBackup> {
    let first = |wanted: fn(&ListedBackup) -> bool| newest_first.iter().find(|b| wanted(b));
    first(|b| b.verified.is_some()).or_else(|| first(|b| b.failed.is_none())).or_else(|| newest_first.first())
}

/// Logs that end before the oldest remaining backup that they could be applied to.
fn obsolete_binlogs(
    backups: &[ListedBackup],
    expired: &BTreeSet<&str>,
    binlogs: &[Binlog],
    ownership: Ownership<'_>,
) -> Vec<Binlog> {
    let oldest = |is_relevant: &dyn Fn(&BackupRecord) -> bool| {
        let remaining =
            backups.iter().map(|b| &b.record).filter(|r| !expired.contains(r.name.as_str()) && is_relevant(r));
        remaining.map(|r| r.begun_s).min()
    };
    let (oldest_own, oldest_overall) = (oldest(&|r| ownership.may_own(r)), oldest(&|_| true));
    // A log without a cluster ID may belong to another cluster, if the target has another cluster's backups.
    let is_only_cluster = backups.iter().all(|b| ownership.owns(&b.record));
    let is_obsolete = |b: &&Binlog| {
        // Without any backup, the logs may belong to one that is in progress.
        let oldest = match &b.cluster {
            Some(cluster) => oldest_own.filter(|_| ownership.cluster == Some(cluster)),
            None => oldest_overall.filter(|_| is_only_cluster),
        };
        oldest.is_some_and(|oldest| b.to_s < oldest)
    };
    binlogs.iter().filter(is_obsolete).cloned().collect()
}

pub(crate) fn day(at_s: i64) -> i64 {
    at_s.div_euclid(86_400)
}

/// A week number that increases every Monday.
pub(crate) fn week(at_s: i64) -> i64 {
    OffsetDateTime::from_unix_timestamp(at_s).map_or(0, |t| i64::from(t.to_julian_day()).div_euclid(7))
}

#[cfg(test)]
pub(crate) mod tests {
    use proptest::prelude::*;
    use wire::backup::Verification;

    use super::*;

    /// A Monday's midnight.
    const MONDAY: i64 = 1_794_787_200;
    const HOUR: i64 = 3600;
    const OWN: Ownership<'_> = Ownership { cluster: Some("this"), may_own_unlabelled: false };

    pub(crate) fn backup(at_s: i64, verified: bool) -> ListedBackup {
        let verification = Verification { host: "a".into(), at_s, took_ms: 1, tables: 1, rows: 1 };
        ListedBackup {
            record: BackupRecord {
                name: crate::names::BackupName { started_s: at_s, host: "a".into() }.to_string(),
                cluster: Some("this".into()),
                host: "a".into(),
                begun_s: at_s,
                ended_s: at_s + 60,
                stored_bytes: 1,
                raw_bytes: 1,
                server: String::new(),
                gtid: String::new(),
                canary: true,
                held_until_s: None,
                without_primary: false,
                diverged: false,
                time_zone: None,
            },
            verified: verified.then_some(verification),
            failed: None,
            reaches_s: None,
            of_another: false,
        }
    }

    /// The kept backups, in hours since `MONDAY`.
    fn kept_at(keep: Retention, backups: &[ListedBackup], now_s: i64) -> Vec<i64> {
        let expired = select_expired(keep, backups, &[], OWN, now_s).backups;
        let mut hours: Vec<i64> = backups
            .iter()
            .filter(|b| !expired.contains(&b.record.name))
            .map(|b| (b.record.begun_s - MONDAY) / HOUR)
            .collect();
        hours.sort_unstable();
        hours
    }

    fn kept(keep: Retention, backups: &[ListedBackup]) -> Vec<i64> {
        let last = backups.iter().map(|b| b.record.begun_s).max().unwrap_or(0);
        kept_at(keep, backups, last + 14 * 24 * HOUR)
    }

    #[test]
    fn the_last_backup_of_each_day_and_week_is_kept() {
        // Four weeks, twice a day; hours since the first Monday.
        let all: Vec<_> = (0..56).map(|n| backup(MONDAY + n * 12 * HOUR, true)).collect();
        let keep = |daily, weekly| kept(Retention { daily, weekly }, &all);
        assert_eq!(keep(3, 0), [612, 636, 660]);
        assert_eq!(keep(1, 3), [324, 492, 660]);
        assert_eq!(keep(2, 9), [156, 324, 492, 636, 660]);
        assert_eq!(keep(0, 0), [660], "the latest is kept regardless of the settings");
    }

    #[test]
    fn backups_taken_without_a_primary_do_not_expire_older_backups() {
        let mut all: Vec<_> = (0..6).map(|n| backup(MONDAY + n * 24 * HOUR, true)).collect();
        all[3..].iter_mut().for_each(|b| b.record.without_primary = true);
        assert_eq!(kept(Retention { daily: 2, weekly: 0 }, &all), [24, 48, 96, 120]);
    }

    #[test]
    fn recent_backups_and_the_24_hour_recovery_window_are_retained() {
        let keep = Retention { daily: 1, weekly: 0 };
        let all = [backup(MONDAY + 2 * HOUR, true), backup(MONDAY + 7 * HOUR, true)];
        assert_eq!(kept_at(keep, &all, MONDAY + 7 * HOUR), [2, 7]);
        // The last 24 hours stay recoverable, from the last backup before them.
        let mut all: Vec<_> = (0..72).map(|n| backup(MONDAY + n * HOUR, true)).collect();
        assert_eq!(kept_at(keep, &all, MONDAY + 71 * HOUR), [46, 66, 67, 68, 69, 70, 71]);
        all[46].verified = None;
        assert_eq!(kept_at(keep, &all, MONDAY + 71 * HOUR)[0], 45);
    }

    #[test]
    fn backups_that_may_belong_to_another_cluster_are_kept() {
        let mut all: Vec<_> = (0..4).map(|n| backup(MONDAY + n * HOUR, true)).collect();
        all[0].record.cluster = Some("lost".into());
        all[1].record.cluster = None;
        let keep = Retention { daily: 1, weekly: 0 };
        assert_eq!(kept(keep, &all), [0, 1, 3]);
        let log = |cluster: Option<&str>, from_h: i64| Binlog {
            host: "a".into(),
            from_s: MONDAY + from_h * HOUR,
            to_s: MONDAY + from_h * HOUR + 1,
            sequence: 1,
            cluster: cluster.map(str::to_owned),
        };
        let logs =
            [log(None, -1), log(Some("lost"), -1), log(Some("this"), 0), log(Some("this"), 2), log(Some("this"), 3)];
        let expired = |ownership| select_expired(keep, &all, &logs, ownership, MONDAY + 999 * HOUR).binlogs;
        assert_eq!(expired(OWN), logs[2..4]);
        assert_eq!(
            expired(Ownership { may_own_unlabelled: true, ..OWN }),
            logs[2..3],
            "the backup without a cluster ID may need them"
        );
        // A host that does not know its cluster ID yet deletes nothing.
        let without_id = select_expired(
            keep,
            &all,
            &logs,
            Ownership { cluster: None, may_own_unlabelled: true },
            MONDAY + 999 * HOUR,
        );
        assert_eq!(without_id, Expired::default());
    }

    #[test]
    fn a_verified_backup_is_preferred_to_a_later_unverified_one() {
        let all = [backup(MONDAY, true), backup(MONDAY + HOUR, false), backup(MONDAY + 30 * HOUR, false)];
        assert_eq!(kept(Retention { daily: 1, weekly: 0 }, &all), [0, 30]);
        let all = [backup(MONDAY, true), backup(MONDAY + HOUR, true), backup(MONDAY + 2 * HOUR, false)];
        assert_eq!(kept(Retention { daily: 1, weekly: 0 }, &all), [1, 2]);
    }

    #[test]
    fn a_safety_backup_is_kept_until_its_hold_expires_and_uses_no_daily_slot() {
        let mut all = [backup(MONDAY, false), backup(MONDAY + HOUR, true), backup(MONDAY + 2 * HOUR, true)];
        let until = MONDAY + 900 * HOUR;
        all[1].record.held_until_s = Some(until);
        let kept = |now_s| kept_at(Retention { daily: 1, weekly: 0 }, &all, now_s);
        assert_eq!((kept(until - 1), kept(until)), (vec![1, 2], vec![2]));
        all[2].record.held_until_s = Some(until);
        assert_eq!(kept_at(Retention { daily: 1, weekly: 0 }, &all, until), [0, 2]);
    }

    #[test]
    fn binlogs_are_retained_while_a_backup_can_use_them() {
        let log = |from_s, to_s| Binlog { host: "b".into(), from_s, to_s, sequence: 1, cluster: Some("this".into()) };
        let logs = [log(MONDAY - 900, MONDAY - 300), log(MONDAY - 300, MONDAY + 300), log(MONDAY + 300, MONDAY + 900)];
        let keep = Retention { daily: 1, weekly: 0 };
        assert_eq!(select_expired(keep, &[backup(MONDAY, true)], &logs, OWN, 0).binlogs, logs[..1]);
        assert_eq!(select_expired(keep, &[], &logs, OWN, 0).binlogs, []);
        let without_id = logs.clone().map(|l| Binlog { cluster: None, ..l });
        assert_eq!(select_expired(keep, &[backup(MONDAY, true)], &without_id, OWN, 0).binlogs, without_id[..1]);
    }

    proptest! {
        #[test]
        fn the_latest_and_the_latest_verified_backup_are_always_kept(
            times in prop::collection::btree_map(0i64..40_000_000, any::<bool>(), 1..40), daily in 0u32..9, weekly in 0u32..5,
        ) {
            let all: Vec<_> = times.iter().map(|(t, v)| backup(MONDAY + t, *v)).collect();
            let expired = select_expired(Retention { daily, weekly }, &all, &[], OWN, MONDAY + 50_000_000).backups;
            let is_kept = |b: &ListedBackup| !expired.contains(&b.record.name);
            prop_assert!(all.last().is_some_and(is_kept));
            prop_assert!(all.iter().rev().find(|b| b.verified.is_some()).is_none_or(is_kept));
            prop_assert!(all.iter().filter(|b| is_kept(b)).count() as u32 <= daily + weekly + 2);
        }
    }
}
