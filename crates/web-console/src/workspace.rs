//! The operator's cluster file and settings, which the routes of `quorate console` share.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use ops::{ClusterFile, Failure, SecretOrigin, SecretPrompt, Settings};
use secret::Secret;

pub struct Workspace {
    pub path: PathBuf,
    pub settings: Settings,
    /// The answers to prompts, in memory only. Without them, each observation would need a passphrase.
    answers: Mutex<BTreeMap<PromptKey, Secret>>,
}

impl Workspace {
    pub fn new(path: PathBuf, settings: Settings) -> Self {
        Self { path, settings, answers: Mutex::default() }
    }

    /// The file as it is saved now.
    pub fn load(&self) -> Result<ClusterFile, Failure> {
        ClusterFile::load(&self.path, &self.settings)
    }

    /// The secret that the operator entered earlier for this prompt.
    pub fn cached_secret(&self, purpose: &PromptKey) -> Option<Secret> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner).get(purpose).cloned()
    }

    pub fn cache_secret(&self, purpose: PromptKey, answer: Secret) {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner).insert(purpose, answer);
    }
}

/// Identifies the prompt for a secret. An answer is never reused for another prompt.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PromptKey {
    Question { cluster: String, key: String, text: String, repetition: usize },
    Passphrase(PathBuf),
}

impl PromptKey {
    pub fn of(prompt: SecretPrompt<'_>) -> Self {
        match prompt {
            SecretPrompt::Question { text, origin: SecretOrigin { cluster, key, repetition } } => {
                Self::Question { cluster: cluster.to_owned(), key: key.to_owned(), text: text.to_owned(), repetition }
            }
            SecretPrompt::Passphrase { key, .. } => Self::Passphrase(key.to_owned()),
        }
    }
}
