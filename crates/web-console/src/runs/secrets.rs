//! Decides which answers to prompts are kept, and which of them a later run may reuse.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ops::SecretPrompt;
use secret::Secret;

use crate::workspace::Workspace;

/// What a secret was asked for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Purpose {
    Question(String),
    Key(PathBuf),
}

impl Purpose {
    pub fn of(prompt: SecretPrompt<'_>) -> Self {
        match prompt {
            SecretPrompt::Question(question) => Self::Question(question.to_owned()),
            SecretPrompt::Passphrase { key, .. } => Self::Key(key.to_owned()),
        }
    }

    fn prompt(&self) -> SecretPrompt<'_> {
        match self {
            Self::Question(question) => SecretPrompt::Question(question),
            Self::Key(key) => SecretPrompt::Passphrase { key, retry: false },
        }
    }
}

/// The answers of earlier runs. A wrong passphrase is asked for again at once, but a wrong password only fails the run.
pub struct Remembered {
    workspace: Arc<Workspace>,
    /// The passwords that no failure has put in doubt.
    trusted: Mutex<BTreeSet<Purpose>>,
}

impl Remembered {
    pub fn new(workspace: Arc<Workspace>) -> Self {
        Self { workspace, trusted: Mutex::default() }
    }

    fn trusted(&self) -> MutexGuard<'_, BTreeSet<Purpose>> {
        self.trusted.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn get(&self, purpose: &Purpose) -> Option<Secret> {
        let is_reusable = matches!(purpose, Purpose::Key(_)) || self.trusted().contains(purpose);
        self.workspace.answer(purpose.prompt()).filter(|_| is_reusable)
    }

    /// Call this only after a login: the views would repeat a wrong password until the account is locked.
    pub fn keep(&self, purpose: &Purpose, secret: &Secret) {
        // An empty answer skips a prompt once.
        if !secret.expose().is_empty() {
            self.workspace.remember(purpose.prompt(), secret.clone());
            self.trusted().insert(purpose.clone());
        }
    }

    /// The next run asks for its passwords again.
    pub fn distrust(&self) {
        self.trusted().clear();
    }
}
