//! The operator's login keys. Each file is read and decrypted once, before connecting. Keys in ssh-agent need no
//! passphrase.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use russh::keys::agent::AgentIdentity;
use russh::keys::{Certificate, PrivateKey, PublicKey};
use secret::Secret;
use wire::Note;

use crate::agent::Agent;
use crate::config::KeyRequest;
use crate::error::{AgentStatus, Error, KeyFileReason};
use crate::keyfile::{self, KeyFileContent};

/// Supplies a key file's passphrase, given the number of failed attempts. `None` gives up.
pub type PassphraseProvider<'a> = dyn FnMut(&Path, usize) -> Result<Option<Secret>, Note> + 'a;

/// A key to authenticate with; cheap to clone.
#[derive(Clone)]
pub struct Identity {
    /// The file's path, or the agent's comment.
    pub(crate) name: String,
    pub(crate) key: Key,
}

#[derive(Clone)]
pub(crate) enum Key {
    File(Arc<PrivateKey>),
    Certified(Arc<PrivateKey>, Box<Certificate>),
    /// An entry of the agent, and the certificate to offer with it.
    Agent(Arc<Path>, Box<AgentIdentity>, Option<Box<Certificate>>),
}

impl std::fmt::Debug for Identity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Identity({})", self.name)
    }
}

/// The keys of this machine.
pub struct Keys {
    agent: Agent,
    loaded: BTreeMap<PathBuf, Vec<Identity>>,
    default_identities: Option<Result<Vec<Identity>, Error>>,
}

impl Keys {
    /// `agent` is the value of `SSH_AUTH_SOCK`.
    pub async fn new(agent: Option<PathBuf>) -> Self {
        Self { agent: Agent::query(agent).await, loaded: BTreeMap::new(), default_identities: None }
    }

    /// Loads only the key at `path`. The file may be the public key of a key in the agent.
    pub fn load_file(&mut self, path: &Path, passphrase: &mut PassphraseProvider<'_>) -> Result<Vec<Identity>, Error> {
        if let Some(loaded) = self.loaded.get(path) {
            return Ok(loaded.clone());
        }
        let loaded = self.open(path, passphrase)?;
        self.loaded.insert(path.to_owned(), loaded.clone());
        Ok(loaded)
    }

    /// The keys that `ssh` offers by default: the one at `path`, and those in the agent.
    pub fn default_keys(
        &mut self,
        path: &Path,
        passphrase: &mut PassphraseProvider<'_>,
    ) -> Result<Vec<Identity>, Error> {
        if let Some(keys) = &self.default_identities {
            return keys.clone();
        }
        let request =
            KeyRequest { loaded: Vec::new(), files: vec![path.to_owned()], with_agent: true, may_prompt: true };
        let keys = self.load_usable(request, passphrase);
        self.default_identities = Some(keys.clone());
        keys
    }

    /// Loads the usable keys, without duplicates. An unusable file is an error only if no key remains.
    pub fn load_usable(
        &mut self,
        request: KeyRequest,
        passphrase: &mut PassphraseProvider<'_>,
    ) -> Result<Vec<Identity>, Error> {
        let (mut keys, mut errors) = (request.loaded, Vec::new());
        for path in &request.files {
            match self.load_file(path, passphrase) {
                Ok(loaded) => add_new(&mut keys, loaded),
                Err(error) => {
                    tracing::debug!(%error, "the key is not offered");
                    errors.push(error);
                }
            }
        }
        if request.with_agent {
            add_new(&mut keys, self.agent_identities(None));
        }
        let is_missing = |error: &Error| matches!(error, Error::KeyFile { reason: KeyFileReason::Missing, .. });
        match errors.into_iter().min_by_key(is_missing) {
            Some(error) if keys.is_empty() => Err(error),
            _ => Ok(keys),
        }
    }

    fn open(&self, path: &Path, passphrase: &mut PassphraseProvider<'_>) -> Result<Vec<Identity>, Error> {
        let fail = |reason| Error::KeyFile { path: path.to_owned(), reason };
        let key = match keyfile::read(path) {
            Ok(KeyFileContent::Private(key)) => *key,
            Ok(KeyFileContent::Public(public)) => {
                let agent_keys =
                    self.agent_identities_for_file(&private_key_path(path).unwrap_or_else(|| path.to_owned()), &public);
                if !agent_keys.is_empty() {
                    return Ok(agent_keys);
                }
                return match private_key_path(path).filter(|private| private.is_file()) {
                    Some(private) => self.open(&private, passphrase),
                    None => Err(fail(KeyFileReason::PublicKey(self.agent_status()))),
                };
            }
            Ok(KeyFileContent::Encrypted(text, public)) => {
                let public = public.or_else(|| keyfile::read_public_key_file(path));
                let agent_keys = public.map(|public| self.agent_identities_for_file(path, &public)).unwrap_or_default();
                if !agent_keys.is_empty() {
                    return Ok(agent_keys);
                }
                let mut failed_attempts = 0;
                loop {
                    let reason =
                        if failed_attempts == 0 { KeyFileReason::Encrypted } else { KeyFileReason::WrongPassphrase };
                    let Some(secret) = passphrase(path, failed_attempts).map_err(Error::Input)? else {
                        return Err(fail(reason));
                    };
                    match keyfile::decrypt(&text, &secret) {
                        Ok(key) => break key,
                        Err(_) => failed_attempts += 1,
                    }
                }
            }
            // As with `ssh`, the `.pub` file is enough if the agent has the private key.
            Err(KeyFileReason::Missing) => {
                let agent_keys =
                    keyfile::read_public_key_file(path).map(|public| self.agent_identities_for_file(path, &public));
                return agent_keys.filter(|agent_keys| !agent_keys.is_empty()).ok_or(fail(KeyFileReason::Missing));
            }
            Err(KeyFileReason::PublicKey(_)) => return Err(fail(KeyFileReason::PublicKey(self.agent_status()))),
            Err(reason) => return Err(fail(reason)),
        };
        // The agent may hold a certificate that was never saved.
        let agent_keys = self.agent_identities(Some(key.public_key()));
        let mut keys = file_identities(path, key);
        add_new(&mut keys, agent_keys);
        Ok(keys)
    }

    /// The agent's entries for the key at `path`. The certificate on disk comes first: it may have been renewed since.
    fn agent_identities_for_file(&self, path: &Path, public: &PublicKey) -> Vec<Identity> {
        let certified = self.agent.keys(Some(public)).pop().and_then(|(socket, entry)| {
            let certificate = Box::new(keyfile::read_certificate_file(path, public)?);
            let key = Key::Agent(socket, Box::new(entry), Some(certificate));
            Some(Identity { name: path.display().to_string(), key })
        });
        let mut keys = Vec::from_iter(certified);
        add_new(&mut keys, self.agent_identities(Some(public)));
        keys
    }

    /// Why the agent cannot supply the private key.
    fn agent_status(&self) -> AgentStatus {
        match &self.agent {
            Agent::None => AgentStatus::NoSocket,
            Agent::Unresponsive(error) => AgentStatus::Unresponsive(error.clone()),
            Agent::Available(..) => AgentStatus::KeyNotLoaded,
        }
    }

    fn agent_identities(&self, public: Option<&PublicKey>) -> Vec<Identity> {
        let keys = self.agent.keys(public).into_iter();
        let identity = |(socket, entry): (Arc<Path>, AgentIdentity)| {
            let certificate = match &entry {
                AgentIdentity::Certificate { certificate, .. } => Some(Box::new(certificate.clone())),
                AgentIdentity::PublicKey { .. } => None,
            };
            let name = format!("ssh-agent: {}", entry.comment());
            Identity { name, key: Key::Agent(socket, Box::new(entry), certificate) }
        };
        keys.map(identity).collect()
    }
}

/// The file of the same name without `.pub`.
fn private_key_path(path: &Path) -> Option<PathBuf> {
    path.extension().filter(|e| e.eq_ignore_ascii_case("pub"))?;
    Some(path.with_extension(""))
}

/// Skips duplicates, because a server allows only a few attempts. A key with another certificate is not a duplicate.
fn add_new(keys: &mut Vec<Identity>, others: Vec<Identity>) {
    for other in others {
        if !keys.iter().any(|key| key.public() == other.public() && key.certificate() == other.certificate()) {
            keys.push(other);
        }
    }
}

/// The identities of a private key file: its certificate, if there is one, and then the plain key.
fn file_identities(path: &Path, key: PrivateKey) -> Vec<Identity> {
    let name = path.display().to_string();
    let certificate = keyfile::read_certificate_file(path, key.public_key());
    let key = Arc::new(key);
    let certified = certificate.map(|c| Key::Certified(key.clone(), Box::new(c)));
    let keys = certified.into_iter().chain([Key::File(key)]);
    keys.map(|key| Identity { name: name.clone(), key }).collect()
}

impl Identity {
    fn public(&self) -> russh::keys::ssh_key::public::KeyData {
        match &self.key {
            Key::File(key) | Key::Certified(key, _) => key.public_key().key_data().clone(),
            Key::Agent(_, entry, _) => entry.public_key().key_data().clone(),
        }
    }

    fn certificate(&self) -> Option<&Certificate> {
        match &self.key {
            Key::File(_) => None,
            Key::Certified(_, certificate) => Some(certificate),
            Key::Agent(_, _, certificate) => certificate.as_deref(),
        }
    }
}
