//! The operator's ssh-agent: which keys it holds, and signatures with them. The private halves never come here.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use russh::client::{Handle, Handler};
use russh::keys::agent::AgentIdentity;
use russh::keys::agent::client::AgentClient;
use russh::keys::{HashAlg, PublicKey};
use russh::{AgentAuthError, Signer};
use tokio::net::UnixStream;

use crate::channel::within;

/// An agent that works answers at once.
const LISTING: Duration = Duration::from_secs(5);

/// It may ask its user to confirm, or to touch a key; servers hang up after two minutes.
const SIGNING: Duration = Duration::from_secs(120);

/// What is known of the agent.
#[derive(Debug, Clone)]
pub(crate) enum Agent {
    /// No socket was named.
    None,
    /// It does not answer.
    Silent(String),
    Holds(Arc<Path>, Vec<AgentIdentity>),
}

impl Agent {
    pub(crate) async fn ask(socket: Option<PathBuf>) -> Self {
        let Some(socket) = socket else { return Self::None };
        let listing = async { AgentClient::connect_uds(&socket).await?.request_identities().await };
        match within(LISTING, listing).await {
            Some(Ok(held)) => Self::Holds(socket.into(), held),
            Some(Err(error)) => Self::Silent(error.to_string()),
            None => Self::Silent(format!("{} s", LISTING.as_secs())),
        }
    }

    /// Its keys, or those with one public half; certificates first, as `ssh` offers them.
    pub(crate) fn keys(&self, of: Option<&PublicKey>) -> Vec<(Arc<Path>, AgentIdentity)> {
        let Self::Holds(socket, held) = self else { return Vec::new() };
        let wanted =
            |identity: &&AgentIdentity| of.is_none_or(|public| identity.public_key().key_data() == public.key_data());
        let mut keys: Vec<_> = held.iter().filter(wanted).map(|i| (socket.clone(), i.clone())).collect();
        keys.sort_by_key(|(_, identity)| matches!(identity, AgentIdentity::PublicKey { .. }));
        keys
    }
}

/// How many signatures are being waited for: as long as there is one, it is not the host that takes its time.
#[derive(Debug, Clone, Default)]
pub(crate) struct Waiting(Arc<AtomicUsize>);

impl Waiting {
    pub(crate) fn is_on(&self) -> bool {
        self.0.load(Ordering::Relaxed) > 0
    }
}

/// The agent, for one login.
pub(crate) struct Asked {
    client: AgentClient<UnixStream>,
    /// The entry that signs. The agent need not hold the certificate that is offered.
    key: AgentIdentity,
    waiting: Waiting,
}

impl Asked {
    pub(crate) async fn connect(
        socket: &Path,
        key: AgentIdentity,
        handle: &Handle<impl Handler>,
        waiting: Waiting,
    ) -> Result<Self, russh::keys::Error> {
        let mut client = AgentClient::connect_uds(socket).await?;
        // Keys that may be used for some hosts only (`ssh-add -h`) want to know the host; other agents decline.
        if let Some(binding) = handle.agent_session_binding() {
            let _ = within(LISTING, client.bind_session(binding, false)).await;
        }
        Ok(Self { client, key, waiting })
    }
}

impl Signer for Asked {
    type Error = AgentAuthError;

    async fn auth_sign(
        &mut self,
        _offered: &AgentIdentity,
        hash: Option<HashAlg>,
        data: Vec<u8>,
    ) -> Result<Vec<u8>, AgentAuthError> {
        self.waiting.0.fetch_add(1, Ordering::Relaxed);
        let signed = within(SIGNING, self.client.sign_request(&self.key, hash, data)).await;
        self.waiting.0.fetch_sub(1, Ordering::Relaxed);
        signed.unwrap_or(Err(russh::keys::Error::AgentFailure)).map_err(AgentAuthError::Key)
    }
}
