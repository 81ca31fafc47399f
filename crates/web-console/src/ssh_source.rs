//! The data source of the console on the operator's machine. It reads over SSH, and never prompts.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::{Duration, Instant};

use futures_util::future::BoxFuture;
use history::read::{Filter, Timeline};
use messages::Texts;
use model::HostName;
use ops::backup::Listing;
use ops::history::Report;
use ops::watch::{Hosts, Status, WatchError, Watcher};
use ops::{Answer, Event, Failure, Frontend, Preview, Question, SecretPrompt, Session};
use secret::Secret;
use tokio_util::sync::CancellationToken;
use wire::Note;

use crate::source::{Observation, ObserveError, Source};
use crate::views::FILE_INVALID;
use crate::workspace::{PromptKey, Workspace};

const INTERVAL: Duration = Duration::from_secs(2);
/// Connections that are unused for this long are closed.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

pub struct SshSource {
    workspace: Arc<Workspace>,
    watching: tokio::sync::Mutex<Option<ActiveWatcher>>,
    /// The connections of the latest observation. They are kept separately, so that slow reads do not delay the next.
    hosts: Arc<Mutex<Option<Hosts>>>,
}

struct ActiveWatcher {
    shared: Arc<tokio::sync::Mutex<WatcherState>>,
    answers: Arc<CachedAnswersFrontend>,
}

struct WatcherState {
    watcher: Watcher,
    last_used: Instant,
    /// Why the saved file cannot replace the one that the watcher uses.
    file_error: Option<Failure>,
}

impl SshSource {
    pub fn new(workspace: Arc<Workspace>) -> Self {
        Self { workspace, watching: Default::default(), hosts: Arc::default() }
    }

    /// The hosts that are reachable now, without probing them.
    pub async fn connect(&self) -> Result<Hosts, ObserveError> {
        let mut current = self.lock_watcher().await?;
        Ok(current.watcher.hosts().await?)
    }

    /// Locks the watcher. If the cluster file, the pinned host keys or the cached secrets have changed, a new watcher
    /// retries all hosts immediately. An error in the file does not end the observation of a deployed cluster.
    async fn lock_watcher(&self) -> Result<tokio::sync::OwnedMutexGuard<WatcherState>, ObserveError> {
        let mut watching = self.watching.lock().await;
        if let Some(ActiveWatcher { shared, answers }) = watching.as_ref() {
            let mut current = Arc::clone(shared).lock_owned().await;
            current.last_used = Instant::now();
            let is_outdated = current.watcher.is_outdated() || answers.have_changed();
            let may_continue = is_outdated && current.watcher.has_found_cluster() && self.workspace.path.exists();
            current.file_error = if may_continue { self.workspace.load().err() } else { None };
            if !is_outdated || current.file_error.is_some() {
                return Ok(current);
            }
        }
        *watching = None;
        let workspace = &self.workspace;
        let file =
            workspace.load().map_err(|failure| ObserveError::NoFile(workspace.path.exists().then_some(failure)))?;
        let answers =
            Arc::new(CachedAnswersFrontend { workspace: Arc::clone(workspace), served_secrets: Mutex::default() });
        let session = Session::new(workspace.settings.clone(), answers.clone(), CancellationToken::new());
        let state = WatcherState { watcher: Watcher::new(session, file), last_used: Instant::now(), file_error: None };
        let shared = Arc::new(tokio::sync::Mutex::new(state));
        tokio::spawn(close_unused(Arc::downgrade(&shared), Arc::downgrade(&self.hosts)));
        *watching = Some(ActiveWatcher { shared: Arc::clone(&shared), answers });
        Ok(shared.lock_owned().await)
    }

    async fn status(&self) -> Result<Status, ObserveError> {
        let mut current = self.lock_watcher().await?;
        let mut status = current.watcher.status().await?;
        if let Some(failure) = &current.file_error {
            status.health.remarks.insert(0, invalid_file(failure));
        }
        Ok(status)
    }

    fn observed_hosts(&self) -> Result<Hosts, Failure> {
        let hosts = self.hosts.lock().unwrap_or_else(PoisonError::into_inner).clone();
        hosts.ok_or_else(|| Failure::failed(Note::new("console-not-observed")))
    }
}

/// The remark about an invalid cluster file. Its problems are not notes, so the first is included in each language.
fn invalid_file(failure: &Failure) -> Note {
    ["en", "zh-CN"].into_iter().fold(Note::new(FILE_INVALID), |note, language| {
        let texts = Texts::choose(Some(language));
        let first = crate::error::messages(failure, &texts).into_iter().next();
        note.with(texts.language_tag(), first.map(|message| message.text).unwrap_or_default())
    })
}

/// Closes idle connections. Returns when the watcher is dropped.
async fn close_unused(shared: Weak<tokio::sync::Mutex<WatcherState>>, hosts: Weak<Mutex<Option<Hosts>>>) {
    loop {
        tokio::time::sleep(IDLE_TIMEOUT / 4).await;
        let (Some(shared), Some(hosts)) = (shared.upgrade(), hosts.upgrade()) else { return };
        if let Ok(mut current) = shared.try_lock()
            && current.last_used.elapsed() >= IDLE_TIMEOUT
        {
            current.watcher.disconnect();
            *hosts.lock().unwrap_or_else(PoisonError::into_inner) = None;
        }
    }
}

impl From<WatchError> for ObserveError {
    fn from(why: WatchError) -> Self {
        match why {
            WatchError::NotConnected(failure) => Self::NotConnected(failure),
            WatchError::NotDeployed => Self::NotDeployed,
            WatchError::Failed(failure) => Self::Failed(failure),
        }
    }
}

impl Source for SshSource {
    fn interval(&self) -> Duration {
        INTERVAL
    }

    fn observe(&self) -> BoxFuture<'_, Result<Observation, ObserveError>> {
        Box::pin(async {
            let status = self.status().await;
            let hosts = status.as_ref().ok().map(|status| status.hosts.clone());
            *self.hosts.lock().unwrap_or_else(PoisonError::into_inner) = hosts;
            let Status { hosts, health, reports, at_ms } = status?;
            Ok(Observation { cluster: Arc::new(hosts.cluster().clone()), health, reports, at_ms })
        })
    }

    fn metrics(&self) -> BoxFuture<'_, Result<BTreeMap<HostName, String>, Failure>> {
        Box::pin(async {
            let hosts = self.observed_hosts()?;
            Ok(hosts.metrics().await)
        })
    }

    fn history(&self, filter: Filter) -> BoxFuture<'_, Result<Report<Timeline>, Failure>> {
        Box::pin(async move {
            let hosts = self.observed_hosts()?;
            hosts.history(&filter).await
        })
    }

    fn backups(&self) -> BoxFuture<'_, Result<Option<Listing>, Failure>> {
        Box::pin(async {
            let hosts = self.observed_hosts()?;
            hosts.backups().await.map(Some)
        })
    }
}

/// Answers prompts only with the operator's earlier answers.
struct CachedAnswersFrontend {
    workspace: Arc<Workspace>,
    served_secrets: Mutex<BTreeMap<PromptKey, Option<Secret>>>,
}

impl CachedAnswersFrontend {
    fn have_changed(&self) -> bool {
        let given = self.served_secrets.lock().unwrap_or_else(PoisonError::into_inner);
        given.iter().any(|(purpose, answer)| {
            self.workspace.cached_secret(purpose).as_ref().map(Secret::expose) != answer.as_ref().map(Secret::expose)
        })
    }
}

impl Frontend for CachedAnswersFrontend {
    fn event(&self, _: Event<'_>) {}

    fn confirm<'a>(&'a self, _: &'a Preview, _: &'a Question) -> Answer<'a> {
        Box::pin(async { false })
    }

    fn secret(&self, prompt: SecretPrompt<'_>) -> std::io::Result<Secret> {
        if matches!(prompt, SecretPrompt::Passphrase { retry: true, .. }) {
            return Err(std::io::ErrorKind::NotFound.into());
        }
        let purpose = PromptKey::of(prompt);
        let answer = self.workspace.cached_secret(&purpose);
        self.served_secrets.lock().unwrap_or_else(PoisonError::into_inner).insert(purpose, answer.clone());
        answer.ok_or_else(|| std::io::Error::other("not entered yet"))
    }
}
