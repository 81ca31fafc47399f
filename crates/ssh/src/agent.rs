//! The ssh-agent client: lists keys and requests signatures. Private keys never leave the agent.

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

use crate::channel::with_timeout;

/// A working agent responds immediately.
const LIST_TIMEOUT: Duration = Duration::from_secs(5);

/// The agent may wait for a confirmation or for a touch of a hardware key. Servers disconnect after two minutes.
const SIGN_TIMEOUT: Duration = Duration::from_secs(120);

/// The result of listing the agent's keys.
#[derive(Debug, Clone)]
pub(crate) enum Agent {
    /// No socket is configured.
    None,
    Unresponsive(String),
    Available(Arc<Path>, Vec<AgentIdentity>),
}

impl Agent {
    pub(crate) async fn query(socket: Option<PathBuf>) -> Self {
        let Some(socket) = socket else { return Self::None };
        let listing = async { AgentClient::connect_uds(&socket).await?.request_identities().await };
        match with_timeout(LIST_TIMEOUT, listing).await {
            Some(Ok(identities)) => Self::Available(socket.into(), identities),
            Some(Err(error)) => Self::Unresponsive(error.to_string()),
            None => Self::Unresponsive(format!("{} s", LIST_TIMEOUT.as_secs())),
        }
    }

    /// All identities, or only those with `public_key`. Certificates come first, as with `ssh`.
    pub(crate) fn keys(&self, public_key: Option<&PublicKey>) -> Vec<(Arc<Path>, AgentIdentity)> {
        let Self::Available(socket, identities) = self else { return Vec::new() };
        let wanted = |identity: &&AgentIdentity| {
            public_key.is_none_or(|public| identity.public_key().key_data() == public.key_data())
        };
        let mut keys: Vec<_> = identities.iter().filter(wanted).map(|i| (socket.clone(), i.clone())).collect();
        keys.sort_by_key(|(_, identity)| matches!(identity, AgentIdentity::PublicKey { .. }));
        keys
    }
}

/// Counts pending signature requests. While there is one, the login does not time out: the delay is not the host's.
#[derive(Debug, Clone, Default)]
pub(crate) struct PendingSignatures(Arc<AtomicUsize>);

impl PendingSignatures {
    pub(crate) fn is_pending(&self) -> bool {
        self.0.load(Ordering::Relaxed) > 0
    }
}

/// Signs through ssh-agent during one login.
pub(crate) struct AgentSigner {
    client: AgentClient<UnixStream>,
    /// The agent's identity that signs. The agent need not hold the certificate that is offered.
    key: AgentIdentity,
    pending: PendingSignatures,
}

impl AgentSigner {
    pub(crate) async fn connect(
        socket: &Path,
        key: AgentIdentity,
        handle: &Handle<impl Handler>,
        pending: PendingSignatures,
    ) -> Result<Self, russh::keys::Error> {
        let mut client = AgentClient::connect_uds(socket).await?;
        // Destination-constrained keys (`ssh-add -h`) need the session binding. Agents without support decline it.
        if let Some(binding) = handle.agent_session_binding() {
            let _ = with_timeout(LIST_TIMEOUT, client.bind_session(binding, false)).await;
        }
        Ok(Self { client, key, pending })
    }
}

impl Signer for AgentSigner {
    type Error = AgentAuthError;

    async fn auth_sign(
        &mut self,
        _offered: &AgentIdentity,
        hash: Option<HashAlg>,
        data: Vec<u8>,
    ) -> Result<Vec<u8>, AgentAuthError> {
        self.pending.0.fetch_add(1, Ordering::Relaxed);
        let signed = with_timeout(SIGN_TIMEOUT, self.client.sign_request(&self.key, hash, data)).await;
        self.pending.0.fetch_sub(1, Ordering::Relaxed);
        signed.unwrap_or(Err(russh::keys::Error::AgentFailure)).map_err(AgentAuthError::Key)
    }
}
