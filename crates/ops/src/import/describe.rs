//! Describes the state of an import for the operator.

use wire::Note;
use wire::database::import::{Phase, Progress, Stage, Status, TableId};
use wire::transfer::{bytes_note, format_size};

/// The heartbeat age at which a worker counts as dead: several missed heartbeats.
const STALE_SECONDS: u64 = 20;
const LISTED_TABLES: usize = 10;

pub fn is_worker_alive(status: &Status) -> bool {
    status.worker.as_ref().is_some_and(|(_, seconds)| *seconds < STALE_SECONDS)
}

/// One line about an import in any phase.
pub fn summary(status: &Status) -> Note {
    let state = match &status.error {
        _ if status.phase.is_finished() => activity(status, None),
        _ if status.has_failed => Note::new("import-state-failed"),
        _ if !is_worker_alive(status) => Note::new("import-state-no-worker"),
        Some(_) if !status.is_cutover_cancelled => Note::new("import-state-troubled"),
        _ => activity(status, None),
    };
    Note::new("import-summary").with("source", &status.source).with_note("state", &state)
}

/// The worker's current activity. `rate` is in bytes per second.
pub(super) fn activity(status: &Status, rate: Option<u64>) -> Note {
    let progress = &status.progress;
    match (status.phase, progress.stage, progress.lag_seconds) {
        (Phase::Done, ..) => Note::new("import-state-done"),
        (Phase::Aborted, ..) => Note::new("import-state-aborted"),
        (Phase::Aborting, ..) => Note::new("import-state-aborting"),
        (Phase::Publishing, ..) => Note::new("import-state-publishing"),
        (Phase::Copying | Phase::Following, ..) if status.is_dump => Note::new("import-state-loading"),
        (Phase::Following, Stage::Log, Some(lag)) => Note::new("import-state-following").with("seconds", lag),
        (Phase::Following, ..) => Note::new("import-state-ready"),
        (_, Stage::Definitions, _) => Note::new("import-state-definitions"),
        (_, Stage::Log, lag) => Note::new("import-state-log").with("seconds", lag.unwrap_or_default()),
        (Phase::Copying, Stage::Rows, _) => with_counts(Note::new("import-state-copying"), progress, rate),
        (_, Stage::Rows, _) => with_counts(Note::new("import-state-comparing"), progress, rate),
    }
}

fn with_counts(note: Note, progress: &Progress, rate: Option<u64>) -> Note {
    let bytes = bytes_note(progress.bytes, Some(progress.total_bytes));
    let amount = match rate {
        Some(rate) => Note::new("import-amount-at-rate").with_note("amount", &bytes).with("rate", format_size(rate)),
        None => bytes,
    };
    note.with("done", progress.tables).with("tables", progress.total_tables).with_note("amount", &amount)
}

/// Lists the first few tables whose changes are not replicated.
pub fn deferred_tables(tables: &[TableId]) -> Option<Note> {
    let mut names: Vec<_> = tables.iter().take(LISTED_TABLES).map(TableId::to_string).collect();
    names.extend((tables.len() > LISTED_TABLES).then(|| "…".to_owned()));
    let note = Note::new("import-deferred").with("tables", tables.len());
    (!tables.is_empty()).then(|| note.with("names", wire::text::printable(&names.join(", "))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summary_prefers_errors_to_progress() {
        let alive = Status { worker: Some(("node1".into(), 1)), ..Status::default() };
        let in_stage = |phase, stage, lag_seconds| Status {
            phase,
            progress: Progress { stage, lag_seconds, ..Progress::default() },
            ..alive.clone()
        };
        let error = Some(Note::new("error"));
        for (status, expected) in [
            (in_stage(Phase::Copying, Stage::Rows, None), "import-state-copying"),
            (in_stage(Phase::Verifying, Stage::Rows, None), "import-state-comparing"),
            (in_stage(Phase::Copying, Stage::Log, Some(9)), "import-state-log"),
            (in_stage(Phase::Following, Stage::Log, Some(0)), "import-state-following"),
            (in_stage(Phase::Following, Stage::Rows, None), "import-state-ready"),
            (Status { is_dump: true, ..alive.clone() }, "import-state-loading"),
            (Status { error: error.clone(), ..alive.clone() }, "import-state-troubled"),
            (
                Status {
                    error: error.clone(),
                    is_cutover_cancelled: true,
                    ..in_stage(Phase::Following, Stage::Log, Some(0))
                },
                "import-state-following",
            ),
            (Status { error: error.clone(), has_failed: true, ..alive.clone() }, "import-state-failed"),
            (Status { worker: Some(("node1".into(), 60)), ..alive.clone() }, "import-state-no-worker"),
            (Status { phase: Phase::Aborted, error, worker: None, ..alive.clone() }, "import-state-aborted"),
        ] {
            assert_eq!(summary(&status).inner("state").unwrap().code, expected, "{status:?}");
        }
    }
}
