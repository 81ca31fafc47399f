//! Probes whether backups are as fresh as the schedule requires, based on the status that the host's timers last wrote.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use backup::{Freshness, binlogs_stale_since, format_timestamp, freshness};
use net::probes::ProbeResult;
use wire::Note;
use wire::backup::{BackupHistory, BackupStatus, STATUS_PATH};
use wire::transfer::Kind;

/// The agent's systemd unit hides these directories, so the probe relies on the timers' status for them.
const HIDDEN_DIRECTORIES: [&str; 5] = ["/home", "/root", "/run/user", "/tmp", "/var/tmp"];
/// If binary logs are archived at least this often, a single failure is not reported.
const SHORT_INTERVAL_S: u64 = 600;

pub fn database_backups(
    path: &Path,
    interval_s: u64,
    directory: Option<&Path>,
    binlogs_every_s: Option<u64>,
) -> ProbeResult {
    let result = probe_status_file(path, directory, |status, now_s| {
        evaluate_database(status, interval_s, binlogs_every_s, now_s)
    });
    fail_if_diverged(result, crate::is_diverged())
}

/// However recent the last backup is, a diverged replica cannot take another.
fn fail_if_diverged(result: ProbeResult, diverged: bool) -> ProbeResult {
    if diverged {
        ProbeResult { ok: false, note: Some(Note::new("backup-replica-diverged")), ..result }
    } else {
        result
    }
}

pub fn snapshots(directory: Option<&Path>) -> ProbeResult {
    probe_status_file(Path::new(STATUS_PATH), directory, evaluate_snapshots)
}

pub fn files(interval_s: u64, directory: Option<&Path>) -> ProbeResult {
    probe_status_file(Path::new(STATUS_PATH), directory, |status, now_s| evaluate_files(status, interval_s, now_s))
}

fn probe_status_file(
    path: &Path,
    directory: Option<&Path>,
    evaluate: impl Fn(&BackupStatus, i64) -> ProbeResult,
) -> ProbeResult {
    crate::inherit_status();
    let status: BackupStatus = match fs::read(path) {
        Ok(bytes) => serde_json::from_slice(&bytes).unwrap_or_default(),
        // Just deployed: the timers have not run yet. `apply` checks that their units are running.
        Err(e) if e.kind() == ErrorKind::NotFound => {
            let missing = directory.filter(|d| is_visible(d)).and_then(|d| crate::unavailable_reason(d, false));
            return missing.map_or_else(ProbeResult::passed, ProbeResult::failed);
        }
        Err(e) => return ProbeResult::failed(Note::new("backup-status-unreadable").with("error", e)),
    };
    let gone = match directory.filter(|d| is_visible(d)) {
        Some(directory) => crate::unavailable_reason(directory, status.place.as_deref() == Some(directory)),
        None => status.gone.clone(),
    };
    let status = BackupStatus { gone, ..status };
    let result = report_damage(evaluate(&status, time::OffsetDateTime::now_utc().unix_timestamp()), &status);
    let result =
        [Kind::DatabaseBackup, Kind::FilesBackup].into_iter().fold(result, host_system::transfer::add_progress);
    let full = directory.filter(|d| is_visible(d) && host_system::disk::is_full(d));
    let full = full.map(|directory| Note::new("backup-place-full").with("directory", directory.display()));
    ProbeResult { note: full.or(result.note.clone()), ..result }
}

/// Damage is a warning while an earlier backup is recent enough. It also explains why the target has no backups left.
fn report_damage(result: ProbeResult, status: &BackupStatus) -> ProbeResult {
    let is_explained = result.note.as_ref().is_none_or(|note| note.code.ends_with("backups-lost"));
    ProbeResult { note: status.damaged.clone().filter(|_| is_explained).or(result.note.clone()), ..result }
}

fn is_visible(directory: &Path) -> bool {
    !HIDDEN_DIRECTORIES.iter().any(|hidden| directory.starts_with(hidden))
}

fn late_snapshots(status: &BackupStatus, binlogs_every_s: u64, now_s: i64) -> Option<Note> {
    let kinds = [("snapshots-late", status.etcd_s), ("kubernetes-snapshots-late", status.kubernetes_s)];
    let late = |(code, last_s): (_, Option<i64>)| {
        Some((code, backup::snapshot::overdue_since(last_s?, binlogs_every_s, now_s)?))
    };
    let (code, at_s) = kinds.into_iter().find_map(late)?;
    let why = status.trouble.as_ref().map_or_else(|| "-".to_owned(), ToString::to_string);
    Some(Note::new(code).with("at", format_timestamp(at_s)).with("hours", (now_s - at_s) / 3600).with("error", why))
}

fn late_files(status: &BackupStatus, interval_s: u64, now_s: i64) -> Option<Note> {
    if status.files_history == BackupHistory::Lost {
        return Some(Note::new("files-backups-lost"));
    }
    let last_s = status.files_s.filter(|last_s| backup::files::is_overdue(*last_s, interval_s, now_s))?;
    let why = status.files_failed.as_ref().map_or_else(|| "-".to_owned(), |failed| failed.why.to_string());
    Some(Note::new("files-late").with("at", format_timestamp(last_s)).with("error", why))
}

fn failed_files(status: &BackupStatus) -> Option<Note> {
    let failed = status.files_failed.as_ref()?;
    Some(Note::new("files-failed").with("at", format_timestamp(failed.at_s)).with_note("error", &failed.why))
}

fn evaluate_files(status: &BackupStatus, interval_s: u64, now_s: i64) -> ProbeResult {
    // A target that was never reached has no time from which a backup could be late.
    let unreached = || failed_files(status).filter(|_| status.files_s.is_none());
    let result = match status.gone.clone().or_else(|| late_files(status, interval_s, now_s)).or_else(unreached) {
        Some(note) => ProbeResult::failed(note),
        None => ProbeResult { note: failed_files(status), ..ProbeResult::passed() },
    };
    status
        .files_s
        .filter(|_| !status.files_awaited)
        .into_iter()
        .fold(result, |result, at_s| result.with_reading("files", format_timestamp(at_s)))
}

fn evaluate_snapshots(status: &BackupStatus, now_s: i64) -> ProbeResult {
    let result = match status.gone.clone().or_else(|| late_snapshots(status, 0, now_s)) {
        Some(note) => ProbeResult::failed(note),
        None => ProbeResult { note: status.trouble.clone().filter(|_| !status.first_trouble), ..ProbeResult::passed() },
    };
    let readings = [("etcd", status.etcd_s), ("kubernetes", status.kubernetes_s)];
    readings
        .into_iter()
        .filter_map(|(name, at_s)| Some((name, format_timestamp(at_s?))))
        .fold(result, |result, (name, at)| result.with_reading(name, at))
}

fn evaluate_database(status: &BackupStatus, interval_s: u64, binlogs_every_s: Option<u64>, now_s: i64) -> ProbeResult {
    if status.snapshots_alone {
        return evaluate_snapshots(status, now_s);
    }
    let failed = status.failed.as_ref();
    let describe = |error: Option<&Note>| error.map_or_else(|| "-".to_owned(), ToString::to_string);
    let (error, backup_error) =
        (describe(status.trouble.as_ref()), describe(failed.map(|f| &f.why).or(status.trouble.as_ref())));
    let late = binlogs_every_s.and_then(|every_s| binlogs_stale_since(status, every_s, now_s));
    let snapshots = late_snapshots(status, binlogs_every_s.unwrap_or_default(), now_s);
    let files = late_files(status, interval_s, now_s);
    let mut result = match freshness(status, interval_s, now_s) {
        _ if status.gone.is_some() => ProbeResult { note: status.gone.clone(), ..ProbeResult::default() },
        _ if status.database_history == BackupHistory::Lost => ProbeResult::failed(Note::new("backups-lost")),
        Freshness::Fresh if late.is_some() && status.gap_s.is_some() => {
            ProbeResult::failed(Note::new("backup-binlogs-gap").with("at", format_timestamp(late.unwrap_or_default())))
        }
        Freshness::Fresh if late.is_some() => {
            let at_s = late.unwrap_or_default();
            let note = Note::new("backup-binlogs-late")
                .with("at", format_timestamp(at_s))
                .with("minutes", (now_s - at_s) / 60);
            ProbeResult::failed(note.with("error", error))
        }
        Freshness::Fresh if snapshots.is_some() => ProbeResult { note: snapshots, ..ProbeResult::default() },
        Freshness::Fresh if files.is_some() => ProbeResult { note: files, ..ProbeResult::default() },
        Freshness::Fresh => {
            let failed = failed.map(|f| {
                Note::new("backup-failed-last").with("at", format_timestamp(f.at_s)).with_note("error", &f.why)
            });
            let failed = failed.or_else(|| failed_files(status));
            // If a server restart interrupted the archiving, the next run catches up.
            let is_transient =
                status.first_trouble && binlogs_every_s.is_some_and(|every_s| every_s <= SHORT_INTERVAL_S);
            ProbeResult { note: status.trouble.clone().filter(|_| !is_transient).or(failed), ..ProbeResult::passed() }
        }
        Freshness::NeverVerified(since_s) => {
            let latest = status.latest_s.map_or_else(|| "-".to_owned(), format_timestamp);
            let note = Note::new("backup-never-verified").with("since", format_timestamp(since_s)).with("made", latest);
            ProbeResult::failed(note.with("error", backup_error))
        }
        Freshness::Stale(at_s) => ProbeResult::failed(
            Note::new("backup-stale")
                .with("at", format_timestamp(at_s))
                .with("hours", (now_s - at_s) / 3600)
                .with("error", backup_error),
        ),
    };
    let readings = [("latest", status.latest_s), ("verified", status.verified_s), ("binlogs", status.binlogs_s)];
    let other_readings = [("etcd", status.etcd_s), ("kubernetes", status.kubernetes_s), ("files", status.files_s)];
    for (name, at_s) in readings.into_iter().chain(other_readings) {
        if let Some(at_s) = at_s {
            result = result.with_reading(name, format_timestamp(at_s));
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_probe_fails_after_two_intervals_or_on_an_unreachable_target() {
        const DAY: i64 = 86_400;
        let describe = |files_s: Option<i64>, failed: bool| {
            let files_failed = failed.then(|| wire::backup::FailedBackup { at_s: 9 * DAY, why: Note::new("x") });
            let seen = evaluate_files(&BackupStatus { files_s, files_failed, ..Default::default() }, 86_400, 10 * DAY);
            (seen.ok, seen.note.map(|note| note.code).unwrap_or_default())
        };
        assert_eq!(describe(Some(8 * DAY), false), (true, String::new()));
        assert_eq!(describe(Some(8 * DAY), true), (true, "files-failed".to_owned()));
        assert_eq!(describe(Some(8 * DAY - 1), false), (false, "files-late".to_owned()));
        assert_eq!(describe(None, true), (false, "files-failed".to_owned()));
        let awaited = BackupStatus { files_s: Some(9 * DAY), files_awaited: true, ..Default::default() };
        assert!(evaluate_files(&awaited, 86_400, 10 * DAY).readings.is_empty());
    }

    #[test]
    fn lost_backups_fail_the_probe_and_a_new_cluster_passes() {
        let new = BackupStatus { since_s: 990, ..BackupStatus::default() };
        let database = BackupStatus { database_history: BackupHistory::Lost, ..new.clone() };
        let files = BackupStatus { files_history: BackupHistory::Lost, ..new.clone() };
        assert_eq!(
            [&new, &database, &files].map(|status| evaluate_database(status, 100, Some(60), 1000).ok),
            [true, false, false]
        );
        assert_eq!([&new, &files].map(|status| evaluate_files(status, 100, 1000).ok), [true, false]);
    }

    #[test]
    fn a_damaged_backup_is_reported_and_fails_the_probe_if_no_other_remains() {
        for (database_history, passes) in [(BackupHistory::Recorded, true), (BackupHistory::Lost, false)] {
            let damaged = Some(Note::new("backup-damaged"));
            let status = BackupStatus { since_s: 990, database_history, damaged, ..BackupStatus::default() };
            let result = report_damage(evaluate_database(&status, 100, Some(60), 1000), &status);
            assert_eq!((result.ok, result.note), (passes, status.damaged));
        }
    }

    #[test]
    fn unverified_stale_and_late_backups_are_reported() {
        let code = |status: &BackupStatus| {
            evaluate_database(status, 100, Some(60), 1000).note.map(|n| n.code).unwrap_or_default()
        };
        let base = BackupStatus { since_s: 0, latest_s: Some(990), binlogs_s: Some(950), ..BackupStatus::default() };
        assert_eq!(code(&base), "backup-never-verified");
        assert_eq!(code(&BackupStatus { verified_s: Some(700), ..base.clone() }), "backup-stale");
        assert_eq!(code(&BackupStatus { verified_s: Some(900), ..base.clone() }), "");
        let fresh = BackupStatus { verified_s: Some(900), ..base.clone() };
        assert_eq!(code(&BackupStatus { binlogs_s: Some(399), ..fresh.clone() }), "backup-binlogs-late");
        assert_eq!(code(&BackupStatus { binlogs_s: Some(400), ..fresh.clone() }), "");
        assert_eq!(code(&BackupStatus { gap_s: Some(399), ..fresh.clone() }), "backup-binlogs-gap");
        assert_eq!(code(&BackupStatus { gone: Some(Note::new("gone")), ..fresh.clone() }), "gone");
        assert_eq!(code(&BackupStatus { etcd_s: Some(1000 - 3 * 3600), ..fresh.clone() }), "");
        assert_eq!(code(&BackupStatus { etcd_s: Some(999 - 3 * 3600), ..fresh.clone() }), "snapshots-late");
        let late = BackupStatus { etcd_s: Some(1000), kubernetes_s: Some(999 - 3 * 3600), ..fresh.clone() };
        assert_eq!(code(&late), "kubernetes-snapshots-late");
        let snapshots_only = BackupStatus { kubernetes_s: Some(900), ..BackupStatus::default() };
        assert_eq!(
            code(&BackupStatus { snapshots_alone: true, ..snapshots_only.clone() }),
            "",
            "no database backup was due yet"
        );
        assert_eq!([&snapshots_only, &late].map(|status| evaluate_snapshots(status, 1000).ok), [true, false]);
        let failed = Some(wire::backup::FailedBackup { at_s: 950, why: Note::new("x") });
        assert_eq!(code(&BackupStatus { files_s: Some(1000 - 2 * 86_400), ..fresh.clone() }), "");
        assert_eq!(code(&BackupStatus { files_s: Some(999 - 2 * 86_400), ..fresh.clone() }), "files-late");
        assert_eq!(code(&BackupStatus { files_failed: failed.clone(), ..fresh.clone() }), "files-failed");
        assert_eq!(code(&BackupStatus { failed, ..fresh.clone() }), "backup-failed-last");
        let failing = BackupStatus { verified_s: Some(900), trouble: Some(Note::new("x")), ..base };
        let once = BackupStatus { first_trouble: true, ..failing.clone() };
        assert_eq!((code(&once).as_str(), code(&failing).as_str()), ("", "x"));
        assert!(evaluate_database(&once, 100, Some(3600), 1000).note.is_some(), "the next transfer is an hour away");
        let seen = evaluate_database(&failing, 100, Some(60), 1000);
        assert!(seen.ok && seen.note.is_some(), "one failed attempt is a warning, not a failure");
    }

    #[test]
    fn a_diverged_replica_fails_the_probe_despite_a_recent_backup() {
        let recent = ProbeResult::passed().with_reading("latest", format_timestamp(990));
        assert_eq!(fail_if_diverged(recent.clone(), false), recent);
        let expected =
            ProbeResult::failed(Note::new("backup-replica-diverged")).with_reading("latest", format_timestamp(990));
        assert_eq!(fail_if_diverged(recent, true), expected);
    }
}
