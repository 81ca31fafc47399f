//! The SSH library's callbacks for one connection.

use std::sync::{Arc, Mutex, PoisonError};

use russh::client::{self, DisconnectReason};
use russh::keys::PublicKeyOrCertificate;
use wire::Note;

use crate::error::{Error, external_note};
use crate::host_key::HostKey;
use crate::target::Target;
use crate::trust::Trust;

/// Verifies the host key during the key exchange, and records why the connection ended.
pub(crate) struct Verifier {
    pub target: Target,
    pub trust: Arc<Trust>,
    pub disconnect_reason: Arc<Mutex<Option<Note>>>,
}

/// A handshake error, from this crate or from russh.
#[derive(Debug)]
pub(crate) enum HandshakeError {
    Transport(Box<Error>),
    Ssh(russh::Error),
}

impl From<russh::Error> for HandshakeError {
    fn from(error: russh::Error) -> Self {
        Self::Ssh(error)
    }
}

impl client::Handler for Verifier {
    type Error = HandshakeError;

    async fn check_server_key(&mut self, offered: &PublicKeyOrCertificate) -> Result<bool, HandshakeError> {
        let offered = HostKey::new(&self.target, &offered.public_key());
        let checked = match self.target.routing.same_key_as {
            Some(known) => {
                let expected = HostKey { address: known.ip(), hostname: None, port: known.port(), ..offered.clone() };
                self.trust.check(expected).and_then(|()| self.trust.pin(&[offered]))
            }
            None => self.trust.check(offered),
        };
        checked.map(|()| true).map_err(|error| HandshakeError::Transport(Box::new(error)))
    }

    async fn auth_banner(&mut self, banner: &str, _: &mut client::Session) -> Result<(), HandshakeError> {
        tracing::debug!(host = self.target.host, banner, "received the SSH banner");
        Ok(())
    }

    async fn disconnected(&mut self, reason: DisconnectReason<HandshakeError>) -> Result<(), HandshakeError> {
        let (text, result) = match reason {
            DisconnectReason::ReceivedDisconnect(info) => (external_note(&info.message), Ok(())),
            DisconnectReason::Error(HandshakeError::Ssh(error)) => {
                (protocol_error_note(&error), Err(HandshakeError::Ssh(error)))
            }
            DisconnectReason::Error(HandshakeError::Transport(error)) => {
                (error.note(), Err(HandshakeError::Transport(error)))
            }
        };
        *self.disconnect_reason.lock().unwrap_or_else(PoisonError::into_inner) = Some(text);
        result
    }
}

pub(crate) fn protocol_error_note(error: &russh::Error) -> Note {
    match error {
        russh::Error::HUP | russh::Error::Disconnect => Note::new("ssh-closed"),
        russh::Error::KeepaliveTimeout => Note::new("ssh-silent"),
        russh::Error::NoCommonAlgo { kind, theirs, .. } => {
            Note::new("ssh-nothing-common").with("kind", format!("{kind:?}")).with("theirs", theirs.join(", "))
        }
        other => external_note(other),
    }
}
