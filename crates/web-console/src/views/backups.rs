//! The backups at the backup target or, without access to it, those that the hosts have reported.

use std::cmp::Reverse;
use std::sync::Arc;

use backup::{BackupName, parse_timestamp};
use history::read::{Entry, Filter};
use messages::Texts;
use ops::backup::Listing;
use tokio::sync::Semaphore;
use wire::Note;
use wire::backup::{ListedBackup, ListedFiles, ListedSnapshot};
use wire::history::DAY_MS;

use super::observer::Shared;
use super::{MAX_PAGE_SIZE, run_exclusively};
use crate::api::{BackupView, BackupsView, Message, Named};
use crate::error::messages;
use crate::source::Observation;

const BACKUP_COMPONENTS: [&str; 3] = ["backup", "files-backup", "kube-snapshots"];
const DATABASE: &str = "database";
const HISTORY_LOOKBACK_MS: i64 = 7 * DAY_MS;

pub(super) async fn read(
    shared: &Shared,
    semaphore: Arc<Semaphore>,
    observation: &Observation,
    texts: &Texts,
) -> BackupsView {
    let mut view = BackupsView {
        configured: false,
        backups: vec![],
        complete: true,
        recoverable_until_ms: None,
        warnings: vec![],
    };
    if observation.cluster.backup_destination().is_none() {
        return view;
    }
    view.configured = true;
    view.warnings = findings(observation, texts);
    let source = Arc::clone(&shared.source);
    let listing = run_exclusively(semaphore, async move { source.backups().await }).await.unwrap_or_else(|failure| {
        view.warnings.extend(messages(&failure, texts));
        None
    });
    if let Some(listing) = listing {
        add_listed(&mut view, &listing, texts);
    } else {
        let since_ms = Some(observation.at_ms.saturating_sub(HISTORY_LOOKBACK_MS));
        let history = shared.history(Filter { since_ms, limit: Some(MAX_PAGE_SIZE), ..Filter::default() }).await;
        view.warnings.extend(history.as_ref().err().into_iter().flat_map(|failure| messages(failure, texts)));
        add_reported(&mut view, &history.map(|report| report.content.events).unwrap_or_default(), observation, texts);
    }
    view.backups.sort_by_key(|backup| Reverse(backup.taken_ms));
    view
}

/// The warnings of `status` about backups, such as overdue ones.
fn findings(Observation { health, .. }: &Observation, texts: &Texts) -> Vec<Message> {
    let components = health.components.iter().filter(|it| BACKUP_COMPONENTS.contains(&it.component.as_str()));
    let notes = report::status::merge_similar(components.flat_map(|it| &it.notes), health, texts).into_iter();
    notes.map(|(host, note, text)| Message { text, ..Message::from_note(note, texts).with_host(host) }).collect()
}

fn row(kind: &str, id: &str, taken_s: i64, texts: &Texts) -> BackupView {
    BackupView {
        id: id.to_owned(),
        kind: Named { id: kind.to_owned(), title: texts.plain(&format!("console-backup-{kind}")) },
        taken_ms: taken_s.saturating_mul(1000),
        host: BackupName::parse(id).map(|name| name.host),
        bytes: None,
        verified: None,
        schemas: vec![],
    }
}

fn add_listed(view: &mut BackupsView, listing: &Listing, texts: &Texts) {
    view.backups.extend(listing.backups.iter().map(|ListedBackup { record, verified, failed, .. }| BackupView {
        host: Some(record.host.clone()),
        bytes: Some(record.stored_bytes),
        verified: (verified.is_some() || failed.is_some()).then_some(verified.is_some()),
        ..row(DATABASE, &record.name, record.ended_s, texts)
    }));
    view.backups.extend(listing.files.iter().map(|ListedFiles { name, begun_s, verified, failed, .. }| BackupView {
        bytes: verified.map(|content| content.bytes),
        verified: (verified.is_some() || failed.is_some()).then_some(verified.is_some()),
        ..row("files", name, *begun_s, texts)
    }));
    for (kind, snapshots) in [("etcd", &listing.snapshots), ("kubernetes", &listing.kubernetes_snapshots)] {
        view.backups.extend(snapshots.iter().map(|ListedSnapshot { name, taken_s, failed, .. }| BackupView {
            verified: failed.as_ref().map(|_| false),
            ..row(kind, name, *taken_s, texts)
        }));
    }
    let usable = listing.backups.iter().filter(|backup| !backup.of_another && backup.failed.is_none());
    view.recoverable_until_ms = usable.filter_map(|backup| backup.reaches_s).max().map(|s| s.saturating_mul(1000));
    for backup in &listing.backups {
        let failed = backup.failed.as_ref().map(|failed| report::backup::describe_damage(failed, texts));
        let flags = [
            (backup.of_another, "backup-of-another"),
            (backup.record.without_primary, "backup-may-lack"),
            (backup.record.diverged, "backup-diverged"),
        ];
        let caveats = flags.into_iter().filter(|(is_set, _)| *is_set).map(|(_, id)| texts.plain(id)).chain(failed);
        view.warnings.extend(caveats.map(|text| Message::plain(format!("{}: {text}", backup.record.name))));
    }
    let gap =
        |(from, to)| Message::plain(texts.get("backup-hole", &[("from", format_time(from)), ("to", format_time(to))]));
    view.warnings.extend(backup::unrecoverable_periods(&listing.backups).into_iter().map(gap));
}

fn format_time(at_s: i64) -> String {
    ::messages::format_utc(at_s.saturating_mul(1000))
}

fn add_reported(view: &mut BackupsView, history: &[Entry], observation: &Observation, texts: &Texts) {
    view.complete = false;
    view.warnings.push(Message::from_note(&Note::new("console-backups-reported"), texts));
    let recorded = history.iter().filter_map(|entry| {
        let kind = match entry.note.code.as_str() {
            "history-database-backup" => DATABASE,
            "history-files-backup" => "files",
            "history-snapshot" => "etcd",
            _ => return None,
        };
        let row = row(kind, entry.note.args.get("name")?, entry.at_ms / 1000, texts);
        Some(BackupView { host: entry.host.clone(), ..row })
    });
    view.backups.extend(recorded);
    // Only the database's readings are used: the others may show when backups were configured, not taken.
    let reading = |name: &str| {
        let reports = observation.reports.values().flatten().filter(|report| report.component == BACKUP_COMPONENTS[0]);
        reports.filter_map(|report| parse_timestamp(report.readings.get(name)?)).max()
    };
    let Some(latest_s) = reading("latest") else { return };
    view.recoverable_until_ms = reading("binlogs").filter(|s| *s >= latest_s).map(|s| s.saturating_mul(1000));
    let verified = (reading("verified") == Some(latest_s)).then_some(true);
    // Probes report a backup's end time, and its history entry is written after that.
    let is_latest = |backup: &&mut BackupView| backup.kind.id == DATABASE && backup.taken_ms / 1000 >= latest_s;
    match view.backups.iter_mut().find(is_latest) {
        Some(latest) => latest.verified = verified,
        None => view.backups.push(BackupView { verified, ..row(DATABASE, "latest", latest_s, texts) }),
    }
}
