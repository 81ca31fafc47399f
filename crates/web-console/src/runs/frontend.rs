//! The browser as the front end of a workflow.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ops::{Answer, Event, Frontend, Phase, Preview, Question, SecretPrompt};
use secret::Secret;
use tokio::runtime::Handle;

use super::run::{Prompt, Run};
use super::secrets::SecretCache;
use crate::workspace::PromptKey;

pub struct BrowserFrontend {
    run: Arc<Run>,
    /// The secrets that were entered in earlier runs.
    remembered: Arc<SecretCache>,
    /// The secrets that were entered in this run.
    entered: Mutex<BTreeMap<PromptKey, Secret>>,
}

impl BrowserFrontend {
    pub fn new(run: Arc<Run>, remembered: Arc<SecretCache>) -> Self {
        Self { run, remembered, entered: Mutex::default() }
    }

    fn entered(&self) -> MutexGuard<'_, BTreeMap<PromptKey, Secret>> {
        self.entered.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Shares the entered secrets with the views and with later runs, once the hosts have accepted the login.
    pub fn keep_secrets(&self) {
        self.entered().iter().for_each(|(purpose, secret)| self.remembered.store(purpose, secret));
    }
}

impl Frontend for BrowserFrontend {
    fn event(&self, event: Event<'_>) {
        // A deployment takes minutes, during which the views should work.
        if matches!(event, Event::PhaseStarted(Phase::Execute { .. })) {
            self.keep_secrets();
        }
        self.run.write(|transcript| transcript.record(event));
    }

    fn confirm<'a>(&'a self, preview: &'a Preview, question: &'a Question) -> Answer<'a> {
        Box::pin(async move {
            self.run.write(|transcript| transcript.add_preview(preview));
            self.run.ask(Prompt::from_question(question, &self.run.operation)).await.is_some()
        })
    }

    fn secret(&self, prompt: SecretPrompt<'_>) -> std::io::Result<Secret> {
        let purpose = PromptKey::of(prompt);
        let known = self.entered().get(&purpose).cloned().or_else(|| self.remembered.get(&purpose));
        let prompt = match (prompt, known) {
            (SecretPrompt::Question { .. } | SecretPrompt::Passphrase { retry: false, .. }, Some(known)) => {
                return Ok(known);
            }
            (SecretPrompt::Question { text, .. }, None) => Prompt::Secret(text.to_owned()),
            (SecretPrompt::Passphrase { key, retry }, _) => Prompt::Passphrase { key: key.to_owned(), retry },
        };
        let Some(secret) = tokio::task::block_in_place(|| Handle::current().block_on(self.run.ask(prompt))) else {
            // A workflow treats a missing secret as unavailable, and may continue with the deployed value.
            self.run.stop();
            return Err(ErrorKind::Interrupted.into());
        };
        self.entered().insert(purpose, secret.clone());
        Ok(secret)
    }
}
