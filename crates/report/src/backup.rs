//! The results of a backup and of a restore.

use messages::{Texts, format_utc};
use wire::backup::{FailedVerification, ListedBackup, RestoreResult};
use wire::transfer::format_size;

use crate::{Line, Tone};

fn seconds(ms: u64) -> String {
    format!("{:.1}", ms as f64 / 1000.0)
}

pub fn describe_damage(failed: &FailedVerification, texts: &Texts) -> String {
    let at = format_utc(failed.at_s.saturating_mul(1000));
    texts.get("backup-verified-failed", &[("at", at), ("why", texts.first_clause(&failed.why))])
}

/// The result of a backup. `removed` lists the backups that retention has deleted.
pub fn backup_result(backup: &ListedBackup, removed: &[String], texts: &Texts) -> Vec<Line> {
    let record = &backup.record;
    let arguments = [
        ("backup", record.name.clone()),
        ("host", record.host.clone()),
        ("size", format_size(record.stored_bytes)),
        ("raw", format_size(record.raw_bytes)),
        ("seconds", (record.ended_s - record.begun_s).to_string()),
    ];
    let mut lines = vec![Line::new(Tone::Good, "backup-taken", &arguments, texts)];
    if let Some(v) = &backup.verified {
        let arguments =
            [("tables", v.tables.to_string()), ("rows", v.rows.to_string()), ("seconds", seconds(v.took_ms))];
        lines.push(Line::new(Tone::Good, "backup-verified", &arguments, texts));
    }
    lines.extend(record.diverged.then(|| Line::new(Tone::Warning, "backup-diverged", &[], texts)));
    let deleted = |name: &String| Line::new(Tone::Plain, "backup-removed", &[("backup", name.clone())], texts);
    lines.extend(removed.iter().map(deleted));
    lines
}

/// The result of a restore, without the sizes of the schemas.
pub fn restore_result(restored: &RestoreResult, texts: &Texts) -> Vec<Line> {
    let mut lines = Vec::new();
    let mut add =
        |tone, id: &str, arguments: &[(&'static str, String)]| lines.push(Line::new(tone, id, arguments, texts));
    let mut arguments = vec![
        ("backup", restored.backup.clone()),
        ("host", restored.host.clone()),
        ("gtid", if restored.gtid.is_empty() { "-".to_owned() } else { restored.gtid.clone() }),
        ("tables", restored.checked.to_string()),
        ("seconds", seconds(restored.took_ms)),
    ];
    add(Tone::Good, "restore-done", &arguments);
    if let Some(source) = &restored.binlogs_of {
        arguments.push(("binlogs", restored.binlogs.to_string()));
        arguments.push(("of", source.clone()));
        arguments
            .push(("at", restored.reached_s.map_or_else(|| "-".to_owned(), |s| format_utc(s.saturating_mul(1000)))));
        add(Tone::Plain, "restore-replayed", &arguments);
    }
    if let Some(saved) = &restored.saved_as {
        add(Tone::Plain, "restore-saved", &[("backup", saved.clone())]);
    }
    if let Some(loaded) = &restored.loaded {
        add(Tone::Good, if restored.ended { "restore-ended" } else { "restore-loaded" }, &[("schema", loaded.clone())]);
    }
    if !restored.open_to.is_empty() {
        add(Tone::Plain, "restore-open-to", &[("accounts", restored.open_to.join(", "))]);
    }
    if !restored.events_off.is_empty() {
        add(Tone::Warning, "restore-events-off", &[("events", restored.events_off.join(", "))]);
    }
    if !restored.left_out.is_empty() {
        add(Tone::Warning, "restore-left-out", &[("views", restored.left_out.join(", "))]);
    }
    if !restored.recomputed.is_empty() {
        add(Tone::Warning, "restore-recomputed", &[("tables", restored.recomputed.join(", "))]);
    }
    if restored.diverged {
        add(Tone::Warning, "backup-diverged", &[]);
    }
    if let Some(zone) = &restored.other_time_zone {
        add(Tone::Warning, "restore-time-zone", &[("zone", zone.clone())]);
    }
    if let Some(kept) = &restored.kept {
        add(Tone::Warning, "restore-kept", &[("schema", kept.clone())]);
    }
    for dangling in &restored.dangling {
        let arguments = [
            ("rows", dangling.rows.to_string()),
            ("table", dangling.table.clone()),
            ("refers", dangling.refers_to.clone()),
        ];
        add(Tone::Warning, "restore-dangling", &arguments);
    }
    for warning in &restored.warnings {
        add(Tone::Warning, "restore-warning", &[("warning", texts.note(warning))]);
    }
    lines
}
