//! Marks a backup of any kind as damaged, so that listings, retention and the probes no longer rely on it.

use backup::damage_marker;
use host_system::Error;
use wire::backup::FailedVerification;
use wire::{Note, code};

use super::context::Context;
use super::{now_s, status};

/// The content of this encrypted object's marker, which is listed at the target. An unreadable marker counts too.
pub(super) fn read(context: &Context, object: &str) -> FailedVerification {
    context.read_json(&damage_marker(object)).unwrap_or_else(|error| found_now(context, error.note()))
}

pub(super) fn found_now(context: &Context, why: Note) -> FailedVerification {
    FailedVerification { host: context.config.host.clone(), at_s: now_s(), why }
}

/// Records the outcome of reading a whole backup, and passes it on. A success clears earlier damage, because the
/// operator may have repaired the object. Another cluster's backup is never marked: it may only be unusable here.
pub(super) fn record<T>(context: &Context, object: &str, is_own: bool, outcome: Result<T, Error>) -> Result<T, Error> {
    let marker = damage_marker(object);
    let written = match &outcome {
        Err(Error::Noted(why)) if is_own && is_damage(why, object) => {
            context.put_json(&marker, &found_now(context, why.clone()))
        }
        Ok(_) if is_own && context.target.get(&marker, 1).is_ok() => context.target.remove(&marker),
        _ => return outcome,
    };
    // A restore must also work from a read-only target, which the timers report.
    if let Err(error) = written.and_then(|()| status::update(context, |_| ())) {
        tracing::warn!(%error, object, "cannot record whether the backup is damaged");
    }
    outcome
}

/// Whether a read failed because of this object, and not because of a binary log, a full disk or a busy host.
fn is_damage(why: &Note, object: &str) -> bool {
    let codes =
        [code::BACKUP_TAMPERED, code::BACKUP_CANARY_MISSING, code::BACKUP_TABLE_DAMAGED, code::BACKUP_NOT_STARTED];
    codes.contains(&why.code.as_str()) && why.args.get("object").is_none_or(|it| it == object)
}

/// The warning for the latest damaged backup, unless a reliable one has started since. `kind` is its name on the command
/// line, and each backup is given as its start time and its name.
pub(super) fn warning(
    kind: &str,
    damaged: impl Iterator<Item = (i64, String)>,
    reliable_s: Option<i64>,
) -> Option<Note> {
    let (_, name) = damaged.max().filter(|(at_s, _)| Some(*at_s) > reliable_s)?;
    let remaining = if reliable_s.is_some() { "earlier" } else { "none" };
    Some(Note::new("backup-damaged").with("backup", name).with("word", kind).with("remaining", remaining))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damage_is_reported_until_a_later_backup_replaces_it() {
        for (reliable_s, expected) in [(None, Some("none")), (Some(10), Some("earlier")), (Some(30), None)] {
            let note = warning("db", [(5, "a".to_owned()), (20, "b".to_owned())].into_iter(), reliable_s);
            let found = note.as_ref().map(|note| (note.args["backup"].as_str(), note.args["remaining"].as_str()));
            assert_eq!(found, expected.map(|remaining| ("b", remaining)));
        }
    }

    #[test]
    fn a_damaged_binary_log_or_a_full_disk_does_not_mark_the_backup() {
        let tampered = |object| Note::new(code::BACKUP_TAMPERED).with("object", object);
        let notes = [tampered("base/a.age"), tampered("binlog/b.age"), Note::new("backup-no-room")];
        assert_eq!(notes.map(|note| is_damage(&note, "base/a.age")), [true, false, false]);
    }
}
