//! The operator's cluster file and settings, which the routes of `quorate console` share.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use ops::{ClusterFile, Failure, SecretPrompt, Settings};
use secret::Secret;

pub struct Workspace {
    pub path: PathBuf,
    pub settings: Settings,
    /// The answers to prompts, in memory only. Without them, each observation would need a passphrase.
    answers: Mutex<BTreeMap<String, Secret>>,
}

impl Workspace {
    pub fn new(path: PathBuf, settings: Settings) -> Self {
        Self { path, settings, answers: Mutex::default() }
    }

    /// The file as it is saved now.
    pub fn load(&self) -> Result<ClusterFile, Failure> {
        ClusterFile::load(&self.path, &self.settings)
    }

    /// The operator's earlier answer to a prompt, unless that has just proved wrong.
    pub fn answer(&self, prompt: SecretPrompt<'_>) -> Option<Secret> {
        let is_retry = matches!(prompt, SecretPrompt::Passphrase { retry: true, .. });
        self.answers.lock().unwrap_or_else(PoisonError::into_inner).get(&key(prompt)).filter(|_| !is_retry).cloned()
    }

    pub fn remember(&self, prompt: SecretPrompt<'_>, answer: Secret) {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner).insert(key(prompt), answer);
    }
}

fn key(prompt: SecretPrompt<'_>) -> String {
    match prompt {
        SecretPrompt::Question(question) => format!("question {question}"),
        SecretPrompt::Passphrase { key, .. } => format!("key {}", key.display()),
    }
}
