//! The progress of a run, as front ends receive it.

use wire::{JournalEntry, Note};

/// How a step ended.
#[derive(Clone, Debug, PartialEq, serde::Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum StepOutcome {
    /// What was changed, and how long it took in milliseconds.
    Done {
        changed: Vec<String>,
        took_ms: u64,
    },
    Failed(Note),
    /// The plan or the guard refused it.
    Blocked(Note),
    /// One of its dependencies did not complete.
    Skipped {
        needs: String,
    },
}

/// A progress event for the front end.
#[derive(Clone, Debug, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Event {
    /// An earlier run was interrupted during this step.
    Resumed {
        entry: JournalEntry,
    },
    /// A note for the operator, independent of the outcome of the steps.
    Noted {
        note: Note,
    },
    /// Why a step waits: the guard's reason, or the failure of an awaited probe. Repeated only when its code changes.
    Waiting {
        step: String,
        note: Note,
    },
    /// The counts of the healing and the transfers that a step waits for; without a step, the command itself waits. They
    /// replace the previous ones of the same wait, and are empty when it ends.
    Transfers {
        step: Option<String>,
        notes: Vec<Note>,
    },
    Started {
        step: String,
    },
    Ended {
        step: String,
        outcome: StepOutcome,
    },
}
