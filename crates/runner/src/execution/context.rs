//! The context that all steps of a run share.

use std::collections::BTreeMap;
use std::sync::Arc;

use model::{Cluster, HostName};
use planner::Step;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use wire::Note;
use wire::message::Breakpoint;
use wire::state::ClusterSecrets;

use crate::connection::link::Link;
use crate::event::{Event, StepOutcome};
use crate::state::journal::Journal;
use crate::state::lock::Renewer;

/// The point at which a run pauses, so that a test can kill it there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PausePoint {
    pub step: String,
    pub point: PauseLocation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PauseLocation {
    /// In the CLI, after the step's intent was written to the journal.
    Operator,
    Helper(Breakpoint),
}

pub struct Run {
    pub cluster: Cluster,
    pub links: BTreeMap<HostName, Link>,
    pub absent: BTreeMap<HostName, Note>,
    pub secrets: ClusterSecrets,
    pub token: u64,
    pub journal: Arc<Journal>,
    pub renewer: Renewer,
    pub pause_point: Option<PausePoint>,
    pub events: mpsc::UnboundedSender<Event>,
    /// After cancellation, running steps finish and no new step starts.
    pub stop: CancellationToken,
}

impl Run {
    /// Sends an event to the front end, and writes it to the run's log.
    pub(super) fn emit(&self, event: Event) {
        self.journal.log(&match &event {
            Event::Resumed { entry } => format!("{} was interrupted in run {}", entry.step, entry.run),
            Event::Noted { note } => note.to_string(),
            Event::Waiting { step, note } => format!("{step} waits: {note}"),
            Event::Transfers { step, notes } => {
                let counts: Vec<_> = notes.iter().map(Note::to_string).collect();
                format!("{} transfers: [{}]", step.as_deref().unwrap_or("run"), counts.join(", "))
            }
            Event::Started { step } => format!("{step} begins"),
            Event::Ended { step, outcome } => match outcome {
                StepOutcome::Done { changed, took_ms } => {
                    format!("{step} done in {took_ms} ms, changed: {}", changed.join(", "))
                }
                StepOutcome::Failed(note) => format!("{step} failed: {note}"),
                StepOutcome::Blocked(note) => format!("{step} blocked: {note}"),
                StepOutcome::Skipped { needs } => format!("{step} skipped: {needs} did not complete"),
            },
        });
        let _ = self.events.send(event);
    }

    /// Reports why a step waits, unless the last reported reason had the same code.
    pub(super) fn report_waiting(&self, step: &Step, note: Note, last_reason: &mut Option<Note>) {
        if last_reason.as_ref().map(|s| &s.code) != Some(&note.code) {
            *last_reason = Some(note.clone());
            self.emit(Event::Waiting { step: step.id.clone(), note });
        }
    }
}
