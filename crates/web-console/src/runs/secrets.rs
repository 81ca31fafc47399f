//! Caches the passwords and passphrases that the operator enters, and decides which a later run may reuse.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use secret::Secret;

use crate::workspace::{PromptKey, Workspace};

/// The secrets of earlier runs. A passphrase is always reused, because a wrong one prompts again. A wrong password
/// would fail the run, so only trusted ones are reused.
pub struct SecretCache {
    workspace: Arc<Workspace>,
    /// The passwords that were accepted, and after which no run has failed.
    trusted: Mutex<BTreeSet<PromptKey>>,
}

impl SecretCache {
    pub fn new(workspace: Arc<Workspace>) -> Self {
        Self { workspace, trusted: Mutex::default() }
    }

    fn trusted(&self) -> MutexGuard<'_, BTreeSet<PromptKey>> {
        self.trusted.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn get(&self, purpose: &PromptKey) -> Option<Secret> {
        let is_reusable = matches!(purpose, PromptKey::Passphrase(_)) || self.trusted().contains(purpose);
        self.workspace.cached_secret(purpose).filter(|_| is_reusable)
    }

    /// Caches a secret. Call this only after a login: status polling would retry a wrong password until the account is
    /// locked.
    pub fn store(&self, purpose: &PromptKey, secret: &Secret) {
        // An empty answer skips a prompt once.
        if !secret.expose().is_empty() {
            self.workspace.cache_secret(purpose.clone(), secret.clone());
            self.trusted().insert(purpose.clone());
        }
    }

    /// Makes the next run prompt for its passwords again.
    pub fn distrust(&self) {
        self.trusted().clear();
    }
}
