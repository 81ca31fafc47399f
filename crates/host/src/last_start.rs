//! Explains a failed update with the unit's latest invocation: the failed health check, and the last log lines.

use host_service::StartFailure;
use host_system::{Error, command};
use serde_json::Value;
use wire::Note;

const MAX_LINES: usize = 8;

/// The error's note, with the `reason` for the failed start and the last log lines of the failed unit.
pub fn note_with_log(error: &Error) -> Note {
    let why = error.note();
    let entries = latest_entries(&why);
    explain(why, &entries, start_failure(&entries))
}

/// Like [`note_with_log`], for a second failure in a message that already has a log.
pub fn note_with_reason(error: &Error) -> Note {
    let why = error.note();
    match start_failure(&latest_entries(&why)) {
        Some(failure) => why.with_note("reason", &failure.reason),
        None => why,
    }
}

/// The last journal entries of the latest invocation of the note's unit, without systemd's own messages.
fn latest_entries(note: &Note) -> Vec<Value> {
    let Some(unit) = note.args.get("unit") else { return vec![] };
    let unit = host_service::server_unit_of_controller(unit).unwrap_or_else(|| unit.clone());
    let _ = command::run("journalctl", &["--sync"], command::DEFAULT_TIMEOUT);
    let filter = format!("_SYSTEMD_UNIT={unit}");
    let read = command::run("journalctl", &[&filter, "-n", "40", "--no-pager", "-o", "json"], command::DEFAULT_TIMEOUT);
    let journal = read.map(|output| output.stdout).unwrap_or_default();
    let mut entries: Vec<Value> = journal.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    let invocation = entries.last().map(|entry| entry["_SYSTEMD_INVOCATION_ID"].clone()).unwrap_or_default();
    entries.retain(|entry| entry["_SYSTEMD_INVOCATION_ID"] == invocation);
    entries
}

fn start_failure(entries: &[Value]) -> Option<StartFailure> {
    StartFailure::find(entries.last()?["_SYSTEMD_INVOCATION_ID"].as_str()?)
}

fn explain(mut why: Note, entries: &[Value], failure: Option<StartFailure>) -> Note {
    // The hook's lines would repeat the reason.
    let hook_pid = failure.as_ref().map(|failure| failure.hook_pid.to_string());
    let server_entries = entries.iter().filter(|entry| hook_pid.as_ref().is_none_or(|pid| entry["_PID"] != *pid));
    // `log` is the one-line form, for readers of the JSON output.
    for (name, log) in [("log", last_lines(entries.iter(), "; ")), ("log_lines", last_lines(server_entries, "\n"))] {
        if !log.is_empty() {
            why = why.with(name, log);
        }
    }
    match failure {
        Some(failure) => why.with_note("reason", &failure.reason),
        None => why,
    }
}

fn last_lines<'e>(entries: impl Iterator<Item = &'e Value>, separator: &str) -> String {
    let mut lines: Vec<_> = entries.filter_map(|entry| entry["MESSAGE"].as_str()).map(net::sanitize_line).collect();
    lines.dedup();
    lines[lines.len().saturating_sub(MAX_LINES)..].join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_failed_check_is_separate_from_the_servers_log_lines() {
        let entries = [("7", "ready; port 80"), ("8", "error: check failed"), ("7", "stopping")]
            .map(|(pid, message)| serde_json::json!({ "_PID": pid, "MESSAGE": message }));
        let (failed, reason) = (Note::new(wire::code::UNIT_FAILED), Note::new("service-late"));
        let failure = StartFailure { invocation: String::new(), hook_pid: 8, reason: reason.clone() };
        let why = explain(failed.clone(), &entries, Some(failure));
        assert_eq!(why.inner("reason"), Some(reason));
        assert_eq!(why.args["log_lines"], "ready; port 80\nstopping");
        assert_eq!(why.args["log"], "ready; port 80; error: check failed; stopping");
        assert_eq!(explain(failed.clone(), &entries, None).args["log_lines"].lines().count(), 3);
        assert_eq!(explain(failed.clone(), &[], None), failed);
    }
}
