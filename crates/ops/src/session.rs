//! The state that the phases of one workflow share: settings, the front end, cancellation and cached secrets.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use model::SecretSource;
use runner::connection::changes::ChangeTracker;
use secret::Secret;
use tokio_util::sync::CancellationToken;
use wire::Note;

use crate::action::Action;
use crate::failure::Failure;
use crate::frontend::{Event, Frontend, Phase};
use crate::preview::{Level, Message, Preview, Question};
use crate::settings::Settings;

/// The reaction to a lock that another run holds, or may hold.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IfLocked {
    #[default]
    Refuse,
    /// Refuse, and suggest the front end's option for [`Self::Proceed`].
    SuggestOverride,
    /// Bypass the lock, in an emergency during a stuck run. That run keeps its lock.
    Proceed,
}

/// A secret by its key in the cluster file and its source, with the outcome of reading it.
type CachedSecret = ((String, SecretSource), Result<Secret, Note>);

/// The context of one workflow. Clones share their state.
#[derive(Clone)]
pub struct Session {
    pub settings: Arc<Settings>,
    pub(crate) frontend: Arc<dyn Frontend>,
    pub(crate) cancellation: CancellationToken,
    pub(crate) secrets: Arc<Mutex<Vec<CachedSecret>>>,
    pub(crate) action: Option<Action>,
    pub(crate) changes: ChangeTracker,
    pub(crate) if_locked: IfLocked,
    warnings: Arc<Mutex<BTreeSet<Note>>>,
}

impl Session {
    /// Cancelling the token stops the workflow at its next safe point; see [`Phase`].
    pub fn new(settings: Settings, frontend: Arc<dyn Frontend>, cancellation: CancellationToken) -> Self {
        // Probes from this machine need a TLS provider. The front end may have installed one already.
        net::crypto::install_provider();
        Self {
            settings: Arc::new(settings),
            frontend,
            cancellation,
            secrets: Arc::default(),
            action: None,
            changes: ChangeTracker::default(),
            if_locked: IfLocked::default(),
            warnings: Arc::default(),
        }
    }

    /// Records this session's changes in the cluster's history. Call [`Action::finish`] when the workflow has ended.
    #[must_use]
    pub fn with_action(self, action: Action) -> Self {
        Self { action: Some(action), ..self }
    }

    /// Records in `changes` whether this session attempts any change.
    #[must_use]
    pub fn with_changes(self, changes: ChangeTracker) -> Self {
        Self { changes, ..self }
    }

    /// Sets how a switchover, maintenance or a drain reacts to a held run lock. A run with a plan is always refused.
    #[must_use]
    pub fn if_locked(self, if_locked: IfLocked) -> Self {
        Self { if_locked, ..self }
    }

    pub fn is_cancelled(&self) -> bool {
        self.cancellation.is_cancelled()
    }

    /// Fails if the session is cancelled. Call it only where the workflow can safely be restarted.
    pub(crate) fn check_cancelled(&self) -> Result<(), Failure> {
        if self.is_cancelled() { Err(Failure::cancelled(Note::new("workflow-stopped"))) } else { Ok(()) }
    }

    /// Runs `wait` until the session is cancelled. `wait` may be dropped at any point, so it must not change anything.
    pub(crate) fn cancellable<F: Future>(&self, wait: F) -> impl Future<Output = Result<F::Output, Failure>> {
        let wait = self.cancellation.run_until_cancelled(Box::pin(wait));
        async move { wait.await.ok_or_else(|| Failure::cancelled(Note::new("workflow-stopped"))) }
    }

    /// A session for work that must complete once started.
    pub(crate) fn ignoring_cancellation(&self) -> Self {
        Self { cancellation: CancellationToken::new(), ..self.clone() }
    }

    pub(crate) fn emit(&self, event: Event<'_>) {
        self.frontend.event(event);
    }

    pub(crate) fn report(&self, level: Level, note: Note) {
        self.emit(Event::Message(&Message { level, note }));
    }

    /// Reports a warning once per session, because each phase repeats some checks.
    pub(crate) fn warn_once(&self, note: Note) {
        if self.warnings.lock().unwrap_or_else(PoisonError::into_inner).insert(note.clone()) {
            self.report(Level::Warning, note);
        }
    }

    /// Runs `work` as a named phase. Boxing keeps the futures of nested workflows small.
    pub(crate) fn phase<F: Future>(&self, phase: Phase, work: F) -> impl Future<Output = F::Output> {
        let work = Box::pin(work);
        async move {
            self.emit(Event::PhaseStarted(&phase));
            let outcome = work.await;
            self.emit(Event::PhaseEnded(&phase));
            outcome
        }
    }

    /// Fails with `declined` unless the front end confirms.
    pub(crate) async fn confirm(&self, preview: &Preview, question: Question, declined: Note) -> Result<(), Failure> {
        self.check_cancelled()?;
        let confirmed = self.frontend.confirm(preview, &question).await;
        self.check_cancelled()?;
        if confirmed { Ok(()) } else { Err(Failure::input(declined)) }
    }

    /// The single confirmation of a workflow with several phases.
    pub(crate) async fn confirm_workflow(&self, preview: &Preview) -> Result<(), Failure> {
        self.confirm(preview, Question::Proceed, Note::new(wire::code::APPLY_DECLINED)).await
    }
}

/// Moves a large future to the heap. Creating it here keeps its copies out of the caller's stack frame, which would
/// overflow a thread's default stack in an unoptimized build.
pub(crate) fn boxed<F: Future>(create: impl FnOnce() -> F) -> std::pin::Pin<Box<F>> {
    Box::pin(create())
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::frontend::{Answer, SecretPrompt};

    struct UnattendedFrontend;

    impl Frontend for UnattendedFrontend {
        fn event(&self, _: Event<'_>) {}

        fn confirm<'a>(&'a self, _: &'a Preview, _: &'a Question) -> Answer<'a> {
            Box::pin(async { false })
        }

        fn secret(&self, _: SecretPrompt<'_>) -> std::io::Result<Secret> {
            Err(std::io::ErrorKind::NotFound.into())
        }
    }

    /// A session in which no question is answered.
    pub fn unattended() -> Session {
        Session::new(Settings::from_environment(), Arc::new(UnattendedFrontend), CancellationToken::new())
    }
}
