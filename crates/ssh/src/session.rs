//! An authenticated connection to one host, on which commands run.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use russh::client::{Handle, Msg};
use russh::{Channel, Disconnect};
use wire::Note;

use crate::channel::{Exec, with_timeout};
use crate::error::{Error, Phase, external_note};
use crate::keep_open::KeepOpen;
use crate::target::{Limits, Target};
use crate::verifier::Verifier;

/// An authenticated connection; cheap to clone, closed when the last clone and the last channel are gone.
#[derive(Clone)]
pub struct Session(Arc<Inner>);

struct Inner {
    handle: Handle<Verifier>,
    target: Target,
    limits: Limits,
    disconnect_reason: Arc<Mutex<Option<Note>>>,
    round_trip: Option<Duration>,
    _via: Option<Session>,
    keep_open: Arc<KeepOpen>,
}

impl Session {
    pub(crate) fn new(
        handle: Handle<Verifier>,
        target: Target,
        limits: Limits,
        lost: Arc<Mutex<Option<Note>>>,
        round_trip: Option<Duration>,
        via: Option<Session>,
        keep_open: Arc<KeepOpen>,
    ) -> Self {
        Self(Arc::new(Inner { handle, target, limits, disconnect_reason: lost, round_trip, _via: via, keep_open }))
    }

    pub fn target(&self) -> &Target {
        &self.0.target
    }

    pub fn limits(&self) -> Limits {
        self.0.limits
    }

    /// The time that the TCP handshake took; unknown behind a bastion.
    pub fn round_trip(&self) -> Option<Duration> {
        self.0.round_trip
    }

    pub fn is_open(&self) -> bool {
        !self.0.handle.is_closed()
    }

    /// Runs a command in the account's login shell, without sudo. `ps` shows `command`, so it must hold no secret.
    pub async fn exec(&self, command: &str) -> Result<Exec, Error> {
        self.start(command, None).await
    }

    /// Like [`Self::exec`], with a pseudo-terminal of this type (`TERM`) and size.
    pub async fn exec_at_terminal(&self, command: &str, term: &str, size: (u32, u32)) -> Result<Exec, Error> {
        self.start(command, Some((term, size))).await
    }

    async fn start(&self, command: &str, terminal: Option<(&str, (u32, u32))>) -> Result<Exec, Error> {
        let Inner { target, limits, disconnect_reason: lost, .. } = self.0.as_ref();
        let opening = async {
            let channel = self.0.handle.channel_open_session().await?;
            if let Some((kind, (columns, rows))) = terminal {
                channel.request_pty(false, kind, columns, rows, 0, 0, &[]).await?;
            }
            channel.exec(true, command).await?;
            Ok::<_, russh::Error>(channel)
        };
        match with_timeout(limits.start, opening).await {
            Some(Ok(channel)) => Ok(Exec::start(channel, lost.clone(), self.keep_open())),
            Some(Err(russh::Error::ChannelOpenFailure(reason))) => Err(Error::ExecRefused {
                host: target.host.clone(),
                user: target.user.clone(),
                reason: Note::new("ssh-no-channel").with("error", format!("{reason:?}")),
            }),
            Some(Err(error)) => Err(Error::Lost { host: target.host.clone(), reason: external_note(error) }),
            None => Err(self.timeout(Phase::Start)),
        }
    }

    /// Disconnects, which closes any open channels.
    pub async fn close(&self) {
        let disconnect = self.0.handle.disconnect(Disconnect::ByApplication, "", "en");
        let _ = with_timeout(Duration::from_millis(500), disconnect).await;
    }

    pub(crate) fn keep_open(&self) -> Arc<KeepOpen> {
        Arc::clone(&self.0.keep_open)
    }

    pub(crate) async fn tunnel(&self, to: &Target) -> Result<Channel<Msg>, russh::Error> {
        self.0.handle.channel_open_direct_tcpip(to.hostname(), to.port.into(), "127.0.0.1", 0).await
    }

    pub(crate) fn timeout(&self, phase: Phase) -> Error {
        let (host, address) = (self.0.target.host.clone(), self.0.target.endpoint());
        Error::Timeout { host, address, phase, after: self.0.limits.start }
    }
}

impl std::fmt::Debug for Session {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Session").field("target", &self.0.target).finish_non_exhaustive()
    }
}
