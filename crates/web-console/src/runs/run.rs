//! The state of one run, which its workflow writes and requests read.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use axum::http::StatusCode;
use messages::Texts;
use model::Cluster;
use ops::now_ms;
use ops::{Phase, Question};
use secret::Secret;
use tokio::sync::{oneshot, watch};
use tokio_util::sync::CancellationToken;
use wire::Note;

use super::transcript::Transcript;
use crate::api::{Answer, HostKeyView, Message, Operation, QuestionKind, QuestionView, RunState, RunSummary, RunView};
use crate::error::ApiError;

pub struct Run {
    pub id: u64,
    pub operation: Operation,
    pub command: String,
    pub cancellation: CancellationToken,
    /// Set if a question was declined or timed out.
    pub refusal: OnceLock<Note>,
    /// Supplies the service names for messages.
    cluster: Cluster,
    started_ms: i64,
    answer_timeout: Duration,
    status: watch::Sender<Status>,
    transcript: watch::Sender<Transcript>,
    /// The open question's ID, and the channel for its reply.
    reply: Mutex<Option<(u64, oneshot::Sender<Reply>)>>,
}

/// The part of a run's state that clients must see without delay.
#[derive(Clone, Default)]
pub struct Status {
    question: Option<(u64, Prompt)>,
    end: Option<(RunState, i64)>,
}

/// `None` declines. A confirmation is an empty secret.
type Reply = Option<Secret>;

/// An untranslated question.
#[derive(Clone)]
pub enum Prompt {
    Confirm {
        kind: QuestionKind,
        id: &'static str,
        arguments: Vec<(&'static str, String)>,
        /// Whether the time limit for an answer applies.
        expires: bool,
    },
    HostKeys(Vec<HostKeyView>),
    /// The text of a `prompt:` in the cluster file.
    Secret(String),
    Passphrase {
        key: PathBuf,
        retry: bool,
    },
}

impl Prompt {
    pub fn from_question(question: &Question, operation: &Operation) -> Self {
        let kind = match question {
            Question::TrustHostKeys(keys) => {
                let views = keys.iter().map(|key| HostKeyView {
                    host: format!("{} ({})", key.host, key.location()),
                    algorithm: key.algorithm.clone(),
                    fingerprint: key.fingerprint.clone(),
                });
                return Self::HostKeys(views.collect());
            }
            Question::AcceptOutage | Question::ChangeDatabase | Question::RemoveContent | Question::InjectFaults => {
                QuestionKind::ConfirmDangerous
            }
            Question::LoadBackup if matches!(operation, Operation::Restore { replace: true, .. }) => {
                QuestionKind::ConfirmDangerous
            }
            Question::Proceed if matches!(operation, Operation::ReplaceHost { lost: true, .. }) => {
                QuestionKind::ConfirmDangerous
            }
            _ => QuestionKind::Confirm,
        };
        let (id, arguments) = question.message();
        // Distributing a root CA takes long, and no lock is held meanwhile.
        Self::Confirm { kind, id, arguments, expires: !matches!(question, Question::RootDistributed) }
    }

    fn is_secret(&self) -> bool {
        matches!(self, Self::Secret(_) | Self::Passphrase { .. })
    }

    fn view(&self, id: u64, texts: &Texts) -> QuestionView {
        let (kind, text, host_keys) = match self {
            Self::Confirm { kind, id, arguments, .. } => (*kind, texts.get(id, arguments), vec![]),
            Self::HostKeys(keys) => (QuestionKind::HostKeys, texts.plain("host-keys-new"), keys.clone()),
            Self::Secret(text) => (QuestionKind::Secret, text.clone(), vec![]),
            Self::Passphrase { key, retry } => {
                let id = if *retry { "passphrase-again" } else { "passphrase-question" };
                (QuestionKind::Secret, texts.get(id, &[("path", key.display().to_string())]), vec![])
            }
        };
        // The `[y/N]` suffix is only for terminals.
        QuestionView { id, kind, text: text.trim_end_matches("[y/N]").trim_end().to_owned(), host_keys }
    }
}

impl Run {
    pub fn new(id: u64, operation: Operation, command: String, cluster: Cluster, answer_limit: Duration) -> Self {
        Self {
            id,
            operation,
            command,
            cancellation: CancellationToken::new(),
            refusal: OnceLock::new(),
            cluster,
            started_ms: now_ms(),
            answer_timeout: answer_limit,
            status: watch::Sender::default(),
            transcript: watch::Sender::default(),
            reply: Mutex::default(),
        }
    }

    pub fn write(&self, change: impl FnOnce(&mut Transcript)) {
        self.transcript.send_modify(change);
    }

    pub fn subscribe(&self) -> (watch::Receiver<Status>, watch::Receiver<Transcript>) {
        (self.status.subscribe(), self.transcript.subscribe())
    }

    /// The estimated size of the run in memory and of its view, in bytes.
    pub fn size(&self) -> usize {
        self.transcript.borrow().size()
    }

    pub fn phases(&self) -> Vec<Phase> {
        self.transcript.borrow().phases.clone()
    }

    pub fn has_ended(&self) -> bool {
        self.status.borrow().end.is_some()
    }

    pub async fn ended(&self) {
        let _ = self.status.subscribe().wait_for(|status| status.end.is_some()).await;
    }

    /// Waits until no event stream follows this run.
    pub async fn wait_for_no_subscribers(&self) {
        self.status.closed().await;
    }

    pub fn outcome(&self, texts: &Texts) -> Vec<Message> {
        texts.set_service_names(&self.cluster);
        self.transcript.borrow().outcome(texts)
    }

    pub fn end(&self, state: RunState) {
        self.status.send_replace(Status { question: None, end: Some((state, now_ms())) });
    }

    /// Takes effect at the workflow's next safe point.
    pub fn stop(&self) {
        self.cancellation.cancel();
        self.status.send_modify(|_| ());
    }

    /// Waits for an answer, a stop or the time limit.
    pub async fn ask(&self, prompt: Prompt) -> Reply {
        /// Shared by all runs, so that a late answer cannot confirm the question of another run.
        static NEXT: AtomicU64 = AtomicU64::new(1);
        if self.cancellation.is_cancelled() {
            return None;
        }
        let expires = !matches!(prompt, Prompt::Confirm { expires: false, .. });
        let (id, (sender, receiver)) = (NEXT.fetch_add(1, Ordering::Relaxed), oneshot::channel());
        *self.reply.lock().unwrap_or_else(PoisonError::into_inner) = Some((id, sender));
        self.status.send_modify(|status| status.question = Some((id, prompt)));
        let reply = tokio::select! {
            biased;
            () = self.cancellation.cancelled() => Ok(None),
            reply = receiver => reply.ok().flatten().map(Some).ok_or_else(|| Note::new("console-run-declined")),
            () = tokio::time::sleep(self.answer_timeout), if expires => {
                Err(Note::new("console-run-expired").with("minutes", self.answer_timeout.as_secs() / 60))
            }
        };
        self.status.send_modify(|status| status.question = None);
        reply.unwrap_or_else(|refusal| {
            let _ = self.refusal.set(refusal);
            None
        })
    }

    pub fn answer(&self, Answer { question, confirmed, secret }: Answer) -> Result<(), ApiError> {
        let not_asked = || ApiError::new(StatusCode::CONFLICT, Note::new("console-run-not-asked"));
        let open_question = self.status.borrow().question.clone();
        let (_, prompt) = open_question.filter(|(id, _)| *id == question).ok_or_else(not_asked)?;
        if confirmed && prompt.is_secret() && secret.is_none() {
            return Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, Note::new("console-run-needs-secret")));
        }
        let pending = self.reply.lock().unwrap_or_else(PoisonError::into_inner).take_if(|(id, _)| *id == question);
        let (_, sender) = pending.ok_or_else(not_asked)?;
        // Clear the question before the workflow continues: no later response may show it, and the next must be kept.
        self.status.send_modify(|status| drop(status.question.take_if(|(id, _)| *id == question)));
        sender.send(confirmed.then(|| Secret::new(secret.unwrap_or_default()))).map_err(|_| not_asked())
    }

    pub fn summary(&self) -> RunSummary {
        self.summary_at(&self.status.borrow())
    }

    fn summary_at(&self, status: &Status) -> RunSummary {
        let active = if status.question.is_some() { RunState::Waiting } else { RunState::Running };
        RunSummary {
            id: self.id,
            operation: self.operation.clone(),
            command: self.command.clone(),
            state: status.end.map_or(active, |(state, _)| state),
            started_ms: self.started_ms,
            ended_ms: status.end.map(|(_, at_ms)| at_ms),
        }
    }

    /// Renders a copy of the state, so that translation does not block the workflow.
    pub fn view(&self, texts: &Texts) -> RunView {
        // The status is read first: a question or an end is then never shown without the preceding entries.
        let status = self.status.borrow().clone();
        let transcript = self.transcript.borrow().clone();
        texts.set_service_names(&self.cluster);
        let summary = self.summary_at(&status);
        let (blocks, reasons) = transcript.render(summary.state, texts);
        RunView {
            summary,
            stopping: status.end.is_none() && self.cancellation.is_cancelled(),
            phases: transcript.phases(texts),
            blocks,
            reasons,
            question: status.question.map(|(id, prompt)| prompt.view(id, texts)),
            errors: transcript.errors(texts),
        }
    }
}
