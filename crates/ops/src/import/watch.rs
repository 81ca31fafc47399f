//! Waits for the import worker and reports its progress, across failovers and lost connections.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use runner::observe::transfers::Reporter;
use wire::Note;
use wire::database::import::{Phase, Status};

use super::client::Client;
use super::describe::activity;
use super::monitor::{Goal, HEARTBEAT_TIMEOUT, Monitor, Verdict};
use crate::failure::Failure;
use crate::frontend::{self, Event};
use crate::preview::Level;
use crate::session::boxed;

const POLL_INTERVAL: Duration = Duration::from_millis(400);
/// The heartbeat age at which a worker is started on the writer, which may have been offline when the import began.
const WORKER_RESTART_DELAY: Duration = Duration::from_secs(10);

/// Waits for `goal`, starting from `last_status`. Cancellation only ends the wait.
pub(super) async fn watch(client: &mut Client<'_>, last_status: Status, goal: Goal) -> Result<Status, Failure> {
    let session = client.session;
    let detached = Note::new("import-detached").with_note("remedy", &remedy(&last_status, goal));
    let watching = async {
        tokio::select! {
            result = boxed(|| follow(client, last_status, goal)) => result,
            () = session.cancellation.cancelled() => Err(Failure::cancelled(detached)),
        }
    };
    session.phase(frontend::Phase::WatchImport, watching).await
}

async fn follow(client: &mut Client<'_>, mut last_status: Status, goal: Goal) -> Result<Status, Failure> {
    let (session, started) = (client.session, Instant::now());
    let mut progress = Reporter::new(None, |event| session.emit(Event::Step(event)));
    let (mut monitor, mut last_answer) = (Monitor::new(goal), started);
    let (mut shown_errors, mut restarted) = (BTreeSet::new(), BTreeSet::new());
    loop {
        let (writer, status) = match client.poll().await {
            Ok((writer, Some(status))) if status.id == last_status.id => (writer, status),
            Ok(_) => return Err(Note::new("import-superseded").into()),
            Err(error) if last_answer.elapsed() >= HEARTBEAT_TIMEOUT => {
                return Err(failure(Note::new("import-lost-sight"), &last_status, goal).caused_by(error.into()));
            }
            Err(_) => {
                progress.update(vec![Note::new("import-waiting-for-writer")]);
                tokio::time::sleep(POLL_INTERVAL).await;
                continue;
            }
        };
        last_answer = Instant::now();
        let stop_reason = match monitor.observe(&status, started.elapsed()) {
            Verdict::Waiting => None,
            Verdict::Reached => return Ok(status),
            Verdict::Aborted => return Err(with_cause(Note::new("import-was-aborted").into(), &status)),
            Verdict::Completed => return Err(Note::new("import-completed-meanwhile").into()),
            Verdict::Failed if goal == Goal::CutOver => Some(Note::new("import-cutover-failed")),
            Verdict::Failed => Some(Note::new("import-failed")),
            Verdict::ErrorPersists => Some(Note::new("import-error-persists")),
            Verdict::NoWorker => Some(Note::new("import-no-worker").with("host", &writer)),
        };
        if let Some(note) = stop_reason {
            return Err(with_cause(failure(note, &status, goal), &status));
        }
        // Warn only about errors that are retried. Any other error is about to be reported as the result.
        let is_retrying = !monitor.has_given_up(&status) && (status.phase != Phase::Following || status.has_order);
        if let Some(error) = &status.error
            && is_retrying
            && shown_errors.insert(error.clone())
        {
            session.report(Level::Warning, Note::new("import-retrying").with_note("error", error));
        }
        if status.is_source_stopped && !last_status.is_source_stopped {
            session.report(Level::Progress, Note::new("import-source-stopped").with("source", &status.source));
        }
        if monitor.heartbeat_age(started.elapsed()) >= WORKER_RESTART_DELAY
            && restarted.insert(writer.clone())
            && let Err(error) = client.start_worker(&writer, &status.id).await
        {
            session.report(Level::Warning, error.to_note());
        }
        progress.update(vec![activity(&status, monitor.rate())]);
        last_status = status;
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn failure(note: Note, status: &Status, goal: Goal) -> Failure {
    let source = if status.is_source_stopped { "stopped" } else { "running" };
    note.with("writes", source).with_note("remedy", &remedy(status, goal)).into()
}

fn with_cause(failure: Failure, status: &Status) -> Failure {
    match &status.error {
        Some(error) => failure.caused_by(error.clone().into()),
        None => failure,
    }
}

/// How to resume or abort an import that has stopped.
pub fn resume_hint(status: &Status) -> Note {
    remedy(status, Goal::Imported)
}

fn remedy(status: &Status, goal: Goal) -> Note {
    match goal {
        _ if status.phase == Phase::Aborting => Note::new("import-resume-abort"),
        Goal::Aborted => Note::new("import-resume-abort"),
        _ if status.phase == Phase::Publishing => Note::new("import-resume-publication"),
        Goal::CutOver => Note::new("import-resume-cutover"),
        _ => Note::new("import-resume"),
    }
}
