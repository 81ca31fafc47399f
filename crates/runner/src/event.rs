//! The progress of a run, as front ends receive it.

use wire::{JournalEntry, Note};

#[derive(Clone, Debug, PartialEq, serde::Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum StepOutcome {
    Done {
        changed: Vec<String>,
        took_ms: u64,
    },
    Failed(Note),
    /// The plan or the quorum guard refused the step.
    Blocked(Note),
    /// A dependency of the step did not complete.
    Skipped {
        /// The dependency's step ID.
        needs: String,
    },
}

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
    /// The progress of the storage healing and data transfers that `step` waits for. If it is `None`, the command
    /// waits. Each event replaces the previous one of the same wait. `notes` is empty when the wait ends.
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
