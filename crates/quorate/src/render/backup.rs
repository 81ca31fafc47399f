//! Backup lists, restore results and their progress.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use messages::Texts;
use model::HostName;
use report::Tone;
use report::backup::describe_damage;
use wire::backup::{
    BackupSet, BinlogSpan, FailedVerification, ListedBackup, ListedFiles, ListedSnapshot, RestoreResult, SetReason,
};
use wire::transfer::bytes_note;
pub use wire::transfer::format_size;

use super::progress::LineTimer;
use super::{BOLD, DIM, WARN, format_utc, table, with_symbol};

fn time(at_s: i64) -> String {
    format_utc(at_s.saturating_mul(1000))
}

/// Formats an age in the largest unit that gives a value of at least two.
fn age(seconds: i64, texts: &Texts) -> String {
    let (id, value) = match seconds {
        s if s < 7200 => ("age-minutes", s / 60),
        s if s < 2 * 86_400 => ("age-hours", s / 3600),
        s => ("age-days", s / 86_400),
    };
    texts.get(id, &[("value", value.max(0).to_string())])
}

fn why_unverified(failed: Option<&FailedVerification>, texts: &Texts) -> String {
    failed.map_or_else(|| texts.plain("backup-verified-never"), |failed| describe_damage(failed, texts))
}

/// Lists the backups of the shared storage.
pub fn files(backups: &[ListedFiles], now_s: i64, texts: &Texts) {
    if backups.is_empty() {
        return println!("{}", texts.plain("files-list-empty"));
    }
    let mut rows =
        vec![["name", "age", "size", "verified"].map(|c| texts.plain(&format!("backup-column-{c}"))).to_vec()];
    for backup in backups {
        let (bytes, verified) = match backup.verified {
            Some(seen) => {
                (format_size(seen.bytes), texts.get("files-verified", &[("entries", seen.entries.to_string())]))
            }
            None => ("-".to_owned(), why_unverified(backup.failed.as_ref(), texts)),
        };
        let missed = backup.verified.filter(|seen| seen.missed > 0);
        let missed = missed.map(|seen| texts.get("files-missed", &[("count", seen.missed.to_string())]));
        let remarks: Vec<_> = [verified]
            .into_iter()
            .chain(missed)
            .chain(backup.of_another.then(|| texts.plain("backup-of-another")))
            .collect();
        rows.push(vec![
            backup.name.clone(),
            age(now_s - backup.begun_s, texts),
            bytes,
            remarks.join(&texts.plain("page-semicolon")),
        ]);
    }
    for (index, line) in table(&rows).iter().enumerate() {
        let style = if index == 0 { DIM } else { anstyle::Style::new() };
        println!("{style}{line}{style:#}");
    }
}

pub fn platform_sets(sets: &[BackupSet], now_s: i64, texts: &Texts) {
    if sets.is_empty() {
        return println!("{}", texts.plain("platform-sets-empty"));
    }
    let columns = ["platform-column-set", "backup-column-age", "platform-column-version", "platform-column-reason"];
    let mut rows = vec![columns.map(|column| texts.plain(column)).to_vec()];
    for set in sets {
        let reason = match set.reason {
            SetReason::Manual => "platform-reason-manual",
            SetReason::Upgrade => "platform-reason-upgrade",
            SetReason::Restore => "platform-reason-restore",
        };
        let remarks = [
            Some(reason),
            (!set.complete).then_some("platform-set-incomplete"),
            set.of_another.then_some("backup-of-another"),
        ];
        let remarks: Vec<_> = remarks.into_iter().flatten().map(|id| texts.plain(id)).collect();
        let age = age(now_s - set.taken_s, texts);
        rows.push(vec![set.name.clone(), age, set.version.clone(), remarks.join(&texts.plain("page-semicolon"))]);
    }
    for (index, line) in table(&rows).iter().enumerate() {
        let style = if index == 0 { DIM } else { anstyle::Style::new() };
        println!("{style}{line}{style:#}");
    }
}

/// Lists the database backups, oldest first, and the archived binary logs.
pub fn list(backups: &[ListedBackup], binlogs: &[BinlogSpan], now_s: i64, texts: &Texts) {
    if backups.is_empty() {
        println!("{}", texts.plain("backup-list-empty"));
    } else {
        let columns = ["name", "age", "size", "reaches", "verified"].map(|c| format!("backup-column-{c}"));
        let mut rows = vec![columns.map(|c| texts.plain(&c)).to_vec()];
        for b in backups {
            let verified = match &b.verified {
                Some(v) => texts.get("backup-verified-at", &[("at", time(v.at_s)), ("rows", v.rows.to_string())]),
                None => why_unverified(b.failed.as_ref(), texts),
            };
            let mut verified = vec![verified];
            verified.extend(b.of_another.then(|| texts.plain("backup-of-another")));
            verified.extend(b.record.without_primary.then(|| texts.plain("backup-may-lack")));
            verified.extend(b.record.diverged.then(|| texts.plain("backup-diverged")));
            verified.extend(b.record.held_until_s.map(|at_s| texts.get("backup-safety", &[("until", time(at_s))])));
            let verified = verified.join(&texts.plain("page-semicolon"));
            let age = age(now_s - b.record.ended_s, texts);
            let reaches = b.reaches_s.map_or_else(|| "-".to_owned(), time);
            rows.push(vec![b.record.name.clone(), age, format_size(b.record.stored_bytes), reaches, verified]);
        }
        for (index, line) in table(&rows).iter().enumerate() {
            let unverified = index > 0 && backups.get(index - 1).is_some_and(|b| b.verified.is_none());
            match (index, unverified) {
                (0, _) => println!("{BOLD}{line}{BOLD:#}"),
                (_, true) => println!("{WARN}{line}{WARN:#}"),
                _ => println!("{line}"),
            }
        }
    }
    for (from_s, to_s) in backup::unrecoverable_periods(backups) {
        let arguments = [("from", time(from_s)), ("to", time(to_s))];
        println!("{WARN}{}{WARN:#}", texts.get("backup-hole", &arguments));
    }
    for span in binlogs {
        let arguments = [("host", span.host.clone()), ("from", time(span.from_s)), ("to", time(span.to_s))];
        let id = if span.of_another { "backup-binlogs-of-another" } else { "backup-binlogs" };
        println!("{DIM}{}{DIM:#}", texts.get(id, &arguments));
    }
}

/// Prints the number of etcd snapshots, and the latest one.
pub fn snapshot_summary(snapshots: &[ListedSnapshot], now_s: i64, texts: &Texts) {
    for of_another in [false, true] {
        let mut matching = snapshots.iter().filter(|s| s.of_another == of_another);
        let count = matching.clone().count().to_string();
        if let Some(latest) = matching.next_back() {
            let arguments =
                [("count", count), ("name", latest.name.clone()), ("age", age(now_s - latest.taken_s, texts))];
            let id = if of_another { "snapshot-list-of-another" } else { "snapshot-list" };
            println!("{DIM}{}{DIM:#}", texts.get(id, &arguments));
        }
    }
}

pub fn snapshot_table(snapshots: &[ListedSnapshot], now_s: i64, texts: &Texts) {
    if snapshots.is_empty() {
        return println!("{}", texts.plain("snapshot-list-empty"));
    }
    let mut rows =
        vec![["snapshot-column-name", "backup-column-age", "snapshot-column-by"].map(|c| texts.plain(c)).to_vec()];
    for snapshot in snapshots {
        let by = texts.plain(if snapshot.of_another { "snapshot-by-another" } else { "snapshot-by-this" });
        let remarks: Vec<_> =
            [by].into_iter().chain(snapshot.failed.iter().map(|it| describe_damage(it, texts))).collect();
        let remarks = remarks.join(&texts.plain("page-semicolon"));
        rows.push(vec![snapshot.name.clone(), age(now_s - snapshot.taken_s, texts), remarks]);
    }
    for (number, line) in table(&rows).iter().enumerate() {
        let style = if number == 0 { BOLD } else { anstyle::Style::new() };
        println!("{style}{line}{style:#}");
    }
}

pub fn show_backup_result(backup: &ListedBackup, removed: &[String], texts: &Texts) {
    for line in report::backup::backup_result(backup, removed, texts) {
        if line.tone == Tone::Plain { println!("{DIM}{line}{DIM:#}") } else { println!("{}", with_symbol(&line)) }
    }
}

/// Prints the schemas of a restored instance, and the result of the restore.
pub fn restored(restored: &RestoreResult, texts: &Texts) {
    let mut rows = vec![
        ["restore-column-schema", "restore-column-tables", "restore-column-rows"].map(|c| texts.plain(c)).to_vec(),
    ];
    rows.extend(restored.schemas.iter().map(|s| vec![s.name.clone(), s.tables.to_string(), s.rows.to_string()]));
    for (index, line) in table(&rows).iter().enumerate() {
        if index == 0 { println!("{BOLD}{line}{BOLD:#}") } else { println!("{line}") }
    }
    restored_remarks(restored, texts);
}

pub fn restored_remarks(restored: &RestoreResult, texts: &Texts) {
    for line in report::backup::restore_result(restored, texts) {
        if line.tone == Tone::Plain { println!("  {line}") } else { println!("{}", with_symbol(&line)) }
    }
}

/// A host's backup progress: a spinner on a terminal, or otherwise periodic lines during slow work.
pub struct BackupProgress {
    bar: ProgressBar,
    timer: LineTimer,
}

impl BackupProgress {
    pub fn new() -> Self {
        let terminal = std::io::IsTerminal::is_terminal(&std::io::stderr());
        let target = if terminal { ProgressDrawTarget::stderr() } else { ProgressDrawTarget::hidden() };
        let bar = ProgressBar::with_draw_target(None, target);
        if let Ok(style) = ProgressStyle::with_template("{spinner} {wide_msg}") {
            bar.set_style(style);
        }
        bar.enable_steady_tick(Duration::from_millis(120));
        Self { bar, timer: LineTimer::new() }
    }

    pub fn show(&mut self, host: &HostName, stage: &str, (bytes, total): (u64, Option<u64>), texts: &Texts) {
        let label = texts.plain(&format!("backup-stage-{stage}"));
        let done = if bytes == 0 { String::new() } else { format!("  {}", texts.note(&bytes_note(bytes, total))) };
        let line = format!("{host}: {label}{done}");
        if self.timer.is_due() {
            eprintln!("{line}");
        }
        self.bar.set_message(line);
    }

    pub fn end(&self) {
        self.bar.finish_and_clear();
    }

    pub fn suspend(&self, print: impl FnOnce()) {
        self.bar.suspend(print);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_and_ages_use_the_largest_suitable_unit() {
        assert_eq!(
            [0, 1023, 1024, 5 << 20, (3 << 30) / 2].map(format_size),
            ["0 B", "1023 B", "1.0 KiB", "5.0 MiB", "1.5 GiB"]
        );
        let texts = Texts::choose(Some("en"));
        assert_eq!([90, 7200, 3 * 86_400].map(|s| age(s, &texts)), ["1 min", "2 h", "3 days"]);
    }
}
