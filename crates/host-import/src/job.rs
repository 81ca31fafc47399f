//! The state of an import, and how the operator's commands and failures change it. No I/O.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use wire::Note;
use wire::database::import::{Options, Phase, Status, TableId, WorkerCommand};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Job {
    pub status: Status,
    pub options: Options,
    /// The operator's unfinished command: a cutover or a publication.
    pub order: Option<WorkerCommand>,
    /// Every staged table holds a state that the source once had. False while tables are being copied.
    pub is_complete: bool,
    /// The last cutover failed, and `status.error` is the reason.
    pub is_called_off: bool,
    /// Set before writes on the source are stopped.
    pub freeze: Option<Freeze>,
    /// The tables that the next manual cutover must compare again. Set once `WorkerCommand::Verify` has compared all.
    pub verified: Option<BTreeSet<TableId>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct Freeze {
    /// The statements that restore the source's settings.
    pub resume: Vec<String>,
    pub since_unix_ms: u64,
    /// The tables to compare during the write pause. Stored for a worker that takes over.
    pub to_compare: BTreeSet<TableId>,
}

impl Job {
    /// Whether the staged data is published as soon as it is complete.
    pub fn has_no_cutover(&self) -> bool {
        self.status.is_dump || self.options.once
    }

    /// The job after a command. `None` if the command is already in progress.
    pub fn after_command(&self, order: WorkerCommand) -> Result<Option<Self>, Note> {
        use Phase::{Aborted, Aborting, Copying, CuttingOver, Done, Following, Publishing, Verifying};
        use WorkerCommand::{Cutover, ManualCutover, Verify};
        let mut next = self.clone();
        next.verified.take_if(|_| !matches!(order, ManualCutover { .. }));
        match (order, self.status.phase) {
            (WorkerCommand::Retry, _) if self.status.has_failed => {}
            (WorkerCommand::Retry, _)
            | (WorkerCommand::Abort, Aborting | Aborted)
            | (Cutover { .. } | Verify | ManualCutover { .. } | WorkerCommand::Publish, Publishing | Done)
            | (Cutover { .. } | Verify | ManualCutover { .. }, Verifying | CuttingOver) => return Ok(None),
            (WorkerCommand::Abort, Publishing | Done) => return Err(Note::new("import-job-too-late")),
            (WorkerCommand::Abort, _) => (next.status.phase, next.order) = (Aborting, None),
            (_, Aborting | Aborted) => return Err(Note::new("import-job-aborted")),
            (WorkerCommand::Publish, _) if !self.is_complete => return Err(Note::new("import-job-incomplete")),
            (WorkerCommand::Publish, _) => (next.status.phase, next.order) = (Publishing, Some(order)),
            // The remaining commands belong to a cutover.
            _ if self.has_no_cutover() => return Err(Note::new("import-job-no-cutover")),
            (_, Copying) => return Err(Note::new("import-job-still-copying")),
            (_, Following) => (next.status.phase, next.order) = (Verifying, Some(order)),
        }
        (next.status.error, next.status.has_failed, next.is_called_off) = (None, false, false);
        Ok(Some(next))
    }

    /// Ends a cutover or a publication that has not changed any live table. The worker then restores writes on the
    /// source.
    pub fn cancel_cutover(&mut self) {
        if matches!(self.status.phase, Phase::Verifying | Phase::CuttingOver | Phase::Publishing) {
            (self.status.phase, self.order, self.is_called_off) = (Phase::Following, None, true);
        } else if self.freeze.is_none() {
            // This later error replaces the cutover's error, and must be cleared when the worker recovers.
            self.is_called_off = false;
        }
    }

    /// Whether the source's writes are stopped although no cutover needs that any more.
    pub fn must_thaw(&self) -> bool {
        self.freeze.is_some() && !matches!(self.status.phase, Phase::CuttingOver | Phase::Publishing | Phase::Done)
    }
}

#[cfg(test)]
mod tests {
    use Phase::*;

    use super::*;

    const CUTOVER: WorkerCommand = WorkerCommand::Cutover { verify_all: false };

    fn job(phase: Phase, is_complete: bool) -> Job {
        Job { status: Status { phase, ..Status::default() }, is_complete, ..Job::default() }
    }

    #[test]
    fn import_commands_are_accepted_only_in_safe_phases() {
        for (phase, is_complete, order, expected) in [
            (Following, true, CUTOVER, Ok(Some(Verifying))),
            (Following, false, CUTOVER, Ok(Some(Verifying))),
            (CuttingOver, true, CUTOVER, Ok(None)),
            (Copying, false, CUTOVER, Err("import-job-still-copying")),
            (Following, true, WorkerCommand::Verify, Ok(Some(Verifying))),
            (Following, true, WorkerCommand::ManualCutover { verify_all: false }, Ok(Some(Verifying))),
            (Copying, false, WorkerCommand::Verify, Err("import-job-still-copying")),
            (Aborting, true, CUTOVER, Err("import-job-aborted")),
            (Following, true, WorkerCommand::Publish, Ok(Some(Publishing))),
            (Following, false, WorkerCommand::Publish, Err("import-job-incomplete")),
            (Done, true, WorkerCommand::Publish, Ok(None)),
            (CuttingOver, true, WorkerCommand::Abort, Ok(Some(Aborting))),
            (Publishing, true, WorkerCommand::Abort, Err("import-job-too-late")),
            (Copying, false, WorkerCommand::Retry, Ok(None)),
        ] {
            let result = job(phase, is_complete).after_command(order);
            let result = result.map(|next| next.map(|job| job.status.phase)).map_err(|note| note.code);
            assert_eq!(result, expected.map_err(str::to_owned), "{order:?} in {phase:?}");
        }
    }

    #[test]
    fn a_verification_result_is_kept_only_for_a_manual_cutover() {
        let verified = Job { verified: Some(BTreeSet::new()), ..job(Following, true) };
        for (order, expected) in [
            (WorkerCommand::ManualCutover { verify_all: false }, true),
            (WorkerCommand::Verify, false),
            (CUTOVER, false),
        ] {
            assert_eq!(verified.after_command(order).unwrap().unwrap().verified.is_some(), expected, "{order:?}");
        }
    }

    #[test]
    fn a_later_failure_keeps_the_cutover_error_only_if_the_source_is_frozen() {
        for (freeze, expected) in [(None, false), (Some(Freeze::default()), true)] {
            let mut job = Job { freeze, ..job(Verifying, true) };
            job.cancel_cutover();
            assert!(job.is_called_off);
            job.cancel_cutover();
            assert_eq!(job.is_called_off, expected, "after a later failure with {:?}", job.freeze);
        }
    }

    #[test]
    fn the_source_is_unfrozen_only_after_a_cancelled_or_aborted_cutover() {
        for phase in [CuttingOver, Publishing] {
            let mut job = Job { freeze: Some(Freeze::default()), order: Some(CUTOVER), ..job(phase, true) };
            assert!(!job.must_thaw());
            job.cancel_cutover();
            assert!(job.must_thaw() && job.order.is_none());
        }
        assert!(!Job { freeze: Some(Freeze::default()), ..job(Done, true) }.must_thaw());
        assert!(Job { freeze: Some(Freeze::default()), ..job(Aborting, true) }.must_thaw());
    }
}
