//! Opens a session: TCP connection or bastion tunnel, key exchange with host key verification, and login. Each phase
//! has a timeout.

use std::collections::HashMap;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use russh::client::{self, Handle};
use russh::keys::Algorithm;
use russh::{Preferred, cipher, kex};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use wire::{Note, code};

use crate::agent::PendingSignatures;
use crate::auth::log_in;
use crate::channel::with_timeout;
use crate::error::{Error, Phase, external_note};
use crate::keep_open::CancellableStream;
use crate::session::Session;
use crate::target::{Auth, Limits, Target};
use crate::trust::Trust;
use crate::verifier::{HandshakeError, Verifier, protocol_error_note};

/// Connects to the hosts of one cluster. Bastions are connected to once and shared.
pub struct Connector {
    trust: Arc<Trust>,
    limits: Limits,
    bastions: Mutex<HashMap<Vec<(String, String)>, BastionSlot>>,
}

/// The last attempt to connect to a bastion, and when it ended.
type BastionSlot = Arc<tokio::sync::Mutex<Option<(Instant, Result<Session, Error>)>>>;

impl Connector {
    pub fn new(trust: Arc<Trust>, limits: Limits) -> Self {
        Self { trust, limits, bastions: Default::default() }
    }

    /// The pinned keys. Use it to pin the key from [`Error::UnknownHostKey`].
    pub fn trust(&self) -> &Trust {
        &self.trust
    }

    pub(crate) async fn connect_without_fallback(&self, target: &Target) -> Result<Session, Error> {
        if let Auth::Unavailable(error) = &target.auth {
            return Err(Error::clone(error));
        }
        let Some(bastion) = &target.bastion else { return self.connect_directly(target).await };
        let wrap = |source| Error::Bastion {
            host: target.host.clone(),
            bastion: bastion.host.clone(),
            source: Box::new(source),
        };
        let via = self.bastion(bastion).await.map_err(wrap)?;
        self.connect_through(target, via).await.map_err(|error| match error {
            error @ (Error::Unreachable { .. } | Error::Lost { .. }) => wrap(error),
            other => other,
        })
    }

    async fn connect_directly(&self, target: &Target) -> Result<Session, Error> {
        let started = Instant::now();
        let stream = match with_timeout(self.limits.connect, TcpStream::connect(target.socket())).await {
            Some(Ok(stream)) => stream,
            Some(Err(error)) => return Err(unreachable(target, network_error_note(&error))),
            None => return Err(timeout(target, Phase::Connect, self.limits.connect)),
        };
        let round_trip = started.elapsed();
        if let Err(error) = stream.set_nodelay(true) {
            tracing::debug!(host = target.host, %error, "TCP_NODELAY is not set");
        }
        self.handshake(target, stream, Some(round_trip), None).await
    }

    async fn connect_through(&self, target: &Target, via: Session) -> Result<Session, Error> {
        let opening = via.tunnel(target);
        let channel = match with_timeout(self.limits.connect, opening).await {
            Some(Ok(channel)) => channel,
            Some(Err(russh::Error::ChannelOpenFailure(reason))) => {
                return Err(unreachable(target, Note::new("ssh-bastion-answers").with("error", format!("{reason:?}"))));
            }
            Some(Err(error)) => {
                return Err(unreachable(target, Note::new("ssh-bastion-answers").with("error", error)));
            }
            None => return Err(timeout(target, Phase::Connect, self.limits.connect)),
        };
        self.handshake(target, channel.into_stream(), None, Some(via)).await
    }

    /// The shared session with a bastion, opened on first use.
    fn bastion<'a>(&'a self, target: &'a Target) -> Pin<Box<dyn Future<Output = Result<Session, Error>> + Send + 'a>> {
        Box::pin(async move {
            let slot = {
                let mut bastions = self.bastions.lock().unwrap_or_else(PoisonError::into_inner);
                let chain = target.chain().map(|hop| (hop.user.clone(), hop.endpoint())).collect();
                bastions.entry(chain).or_default().clone()
            };
            let requested_at = Instant::now();
            let mut slot = slot.lock().await;
            match slot.as_ref() {
                Some((_, Ok(session))) if session.is_open() => return Ok(session.clone()),
                // Share a failure with the waiting callers, or each host behind the bastion would add a timeout or a
                // refused login.
                Some((ended, Err(error))) if *ended > requested_at => return Err(error.clone()),
                _ => {}
            }
            let outcome = self.connect(target).await;
            *slot = Some((Instant::now(), outcome.clone()));
            outcome
        })
    }

    async fn handshake<S>(
        &self,
        target: &Target,
        stream: S,
        round_trip: Option<Duration>,
        via: Option<Session>,
    ) -> Result<Session, Error>
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let lost = Arc::new(Mutex::new(None));
        let verifier = Verifier { target: target.clone(), trust: self.trust.clone(), disconnect_reason: lost.clone() };
        // Dropped on every early return and with this future, so an incomplete connection never outlives its timeout.
        let (stream, keep_open) = CancellableStream::new(stream, via.as_ref().map(Session::keep_open));

        let connecting = client::connect_stream(Arc::new(self.config(target)), stream, verifier);
        let mut handle: Handle<Verifier> = match with_timeout(self.limits.key_exchange, connecting).await {
            Some(Ok(handle)) => handle,
            Some(Err(HandshakeError::Transport(error))) => return Err(*error),
            Some(Err(HandshakeError::Ssh(error))) => {
                let (host, address) = (target.host.clone(), target.endpoint());
                return Err(Error::Handshake { host, address, reason: protocol_error_note(&error) });
            }
            None => return Err(timeout(target, Phase::Connect, self.limits.key_exchange)),
        };
        let pending = PendingSignatures::default();
        {
            let mut login = std::pin::pin!(log_in(&mut handle, target, &pending));
            loop {
                match with_timeout(self.limits.login, &mut login).await {
                    Some(result) => break result?,
                    None if pending.is_pending() => {}
                    None => return Err(timeout(target, Phase::Login, self.limits.login)),
                }
            }
        }
        Ok(Session::new(handle, target.clone(), self.limits, lost, round_trip, via, keep_open))
    }

    fn config(&self, target: &Target) -> client::Config {
        let mut ciphers = vec![cipher::AES_256_GCM];
        ciphers.extend(Preferred::DEFAULT.cipher.iter().filter(|c| **c != cipher::AES_256_GCM));
        let mut config = client::Config::default();
        config.window_size = 16 * 1024 * 1024;
        config.channel_buffer_size = 512;
        config.keepalive_interval = Some(self.limits.keepalive);
        config.keepalive_max = self.limits.keepalive_max;
        config.nodelay = true;
        config.preferred = Preferred {
            // AES-GCM comes first: with hardware support, which every server has, it needs half the CPU of ChaCha20.
            cipher: ciphers.into(),
            kex: [&Preferred::DEFAULT.kex, FALLBACK_KEY_EXCHANGES].concat().into(),
            key: host_key_order(&self.trust.algorithms(target)).into(),
            ..Preferred::DEFAULT
        };
        config
    }
}

/// Offered after the library's defaults, for hardened servers that allow none of those.
const FALLBACK_KEY_EXCHANGES: &[kex::Name] = &[
    kex::ECDH_SHA2_NISTP256,
    kex::ECDH_SHA2_NISTP384,
    kex::ECDH_SHA2_NISTP521,
    kex::DH_G16_SHA512,
    kex::DH_G18_SHA512,
    kex::DH_G17_SHA512,
    kex::DH_G15_SHA512,
];

/// Prefers the algorithms of the pinned keys, and excludes SHA-1 signatures.
fn host_key_order(pinned: &[Algorithm]) -> Vec<Algorithm> {
    let rsa = |a: &Algorithm| matches!(a, Algorithm::Rsa { .. });
    let same_kind = |a: &Algorithm, b: &Algorithm| a == b || (rsa(a) && rsa(b));
    let offered = Preferred::DEFAULT.key.iter().filter(|a| **a != Algorithm::Rsa { hash: None });
    let (first, rest): (Vec<_>, Vec<_>) = offered.cloned().partition(|a| pinned.iter().any(|p| same_kind(a, p)));
    first.into_iter().chain(rest).collect()
}

fn unreachable(target: &Target, reason: Note) -> Error {
    Error::Unreachable { host: target.host.clone(), address: target.endpoint(), reason }
}

fn timeout(target: &Target, phase: Phase, after: Duration) -> Error {
    Error::Timeout { host: target.host.clone(), address: target.endpoint(), phase, after }
}

fn network_error_note(error: &std::io::Error) -> Note {
    use std::io::ErrorKind;
    match error.kind() {
        ErrorKind::ConnectionRefused => Note::new(code::SSH_CONNECTION_REFUSED),
        ErrorKind::HostUnreachable => Note::new("ssh-no-route"),
        ErrorKind::NetworkUnreachable => Note::new("ssh-no-network"),
        _ => external_note(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use russh::keys::HashAlg;

    #[test]
    fn pinned_algorithms_are_preferred() {
        let rsa = Algorithm::Rsa { hash: None };
        let order = host_key_order(&[rsa]);
        assert_eq!(order.first(), Some(&Algorithm::Rsa { hash: Some(HashAlg::Sha512) }));
        assert_eq!(order.get(2), Some(&Algorithm::Ed25519));
        assert!(!order.contains(&Algorithm::Rsa { hash: None }));
        assert_eq!(host_key_order(&[]).first(), Some(&Algorithm::Ed25519));
    }
}
