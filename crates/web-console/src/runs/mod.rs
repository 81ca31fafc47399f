//! Runs the workflows of `ops` for the browser, one at a time. A run belongs to the server, not to a request.

mod block;
mod drill;
mod frontend;
mod health;
mod plan;
mod request;
mod restore;
mod routes;
mod run;
mod secrets;
#[cfg(test)]
mod tests;
mod transcript;
mod workflow;

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::http::StatusCode;
use messages::Texts;
use ops::{ClusterFile, Failure, Phase};
use wire::Note;
use wire::history::Outcome;

pub use self::routes::routes;
use self::run::Run;
use self::secrets::SecretCache;
use self::workflow::Context;
use crate::api::{Message, Operation};
use crate::error::ApiError;
use crate::workspace::Workspace;

const MAX_RUNS: usize = 50;
/// Older runs are dropped sooner if their plans are large.
const MAX_BYTES: usize = 64 << 20;
/// A run may hold the run lock while it waits for an answer, and a closed tab must not block the lock forever.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(600);
/// How long a shutdown waits for the event streams to produce a run's final state.
const STREAM_FLUSH_TIMEOUT: Duration = Duration::from_secs(2);
/// Additional time for the connections to send that state.
const SOCKET_FLUSH_DELAY: Duration = Duration::from_millis(300);

pub struct Runs {
    workspace: Arc<Workspace>,
    secret_cache: Arc<SecretCache>,
    answer_timeout: Duration,
    list: Mutex<RunList>,
}

/// A run that was in progress at the shutdown.
pub struct StoppingRun(Arc<Run>);

impl StoppingRun {
    /// The equivalent CLI command.
    pub fn command(&self) -> &str {
        &self.0.command
    }

    /// The phases in progress, outermost first.
    pub fn phases(&self) -> Vec<Phase> {
        self.0.phases()
    }

    pub async fn ended(&self) {
        self.0.ended().await;
    }

    /// The result and the errors of the run, once it has ended.
    pub fn outcome(&self, texts: &Texts) -> Vec<Message> {
        self.0.outcome(texts)
    }

    /// Gives open event streams a limited time to send the final state.
    pub async fn flush(&self) {
        let _ = tokio::time::timeout(STREAM_FLUSH_TIMEOUT, self.0.wait_for_no_subscribers()).await;
        tokio::time::sleep(SOCKET_FLUSH_DELAY).await;
    }
}

#[derive(Default)]
struct RunList {
    /// Latest first. Only the first can be in progress.
    runs: VecDeque<Arc<Run>>,
    is_closed: bool,
}

impl RunList {
    fn current(&self) -> Option<&Arc<Run>> {
        self.runs.front().filter(|run| !run.has_ended())
    }
}

impl Runs {
    pub fn new(workspace: Arc<Workspace>) -> Arc<Self> {
        Self::with_answer_timeout(workspace, ANSWER_TIMEOUT)
    }

    fn with_answer_timeout(workspace: Arc<Workspace>, answer_limit: Duration) -> Arc<Self> {
        let remembered = Arc::new(SecretCache::new(Arc::clone(&workspace)));
        Arc::new(Self { workspace, secret_cache: remembered, answer_timeout: answer_limit, list: Mutex::default() })
    }

    fn list(&self) -> MutexGuard<'_, RunList> {
        self.list.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The command that is equivalent to the operation in progress.
    pub fn running_command(&self) -> Option<String> {
        self.list().current().map(|run| run.command.clone())
    }

    /// Refuses new runs, and stops the current one at its next safe point.
    pub fn shut_down(&self) -> Option<StoppingRun> {
        let mut list = self.list();
        list.is_closed = true;
        let run = Arc::clone(list.current()?);
        run.stop();
        Some(StoppingRun(run))
    }

    fn get(&self, id: u64) -> Result<Arc<Run>, ApiError> {
        self.list().runs.iter().find(|run| run.id == id).cloned().ok_or_else(ApiError::not_found)
    }

    /// Starts a run on this copy of `file`. Later edits do not affect it.
    fn start(
        &self,
        (operation, command): (Operation, String),
        file: ClusterFile,
        workflow: impl AsyncFnOnce(&Context) -> Result<Outcome, Failure> + Send + 'static,
    ) -> Result<Arc<Run>, ApiError> {
        let mut list = self.list();
        if list.is_closed {
            return Err(ApiError::new(StatusCode::CONFLICT, Note::new("console-run-closing")));
        }
        if let Some(run) = list.current() {
            return Err(ApiError::new(
                StatusCode::CONFLICT,
                Note::new("console-run-busy").with("command", &run.command),
            ));
        }
        let id = list.runs.front().map_or(1, |run| run.id + 1);
        let run = Arc::new(Run::new(id, operation, command, file.cluster.clone(), self.answer_timeout));
        workflow::spawn(Arc::clone(&run), &self.workspace.settings, Arc::clone(&self.secret_cache), file, workflow)?;
        let mut bytes = 0;
        list.runs.retain(|run| {
            bytes += run.size();
            bytes <= MAX_BYTES
        });
        list.runs.push_front(Arc::clone(&run));
        list.runs.truncate(MAX_RUNS);
        Ok(run)
    }
}
