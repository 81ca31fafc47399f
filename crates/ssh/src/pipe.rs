//! Frames to and from a running helper: a length of four bytes, big-endian, then the content.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::{BufMut, BytesMut};
use tokio_util::codec::{Decoder, LengthDelimitedCodec};
use wire::Note;

use crate::bootstrap::tail;
use crate::channel::{Control, Exec, Exit, Stdout, with_timeout};
use crate::error::{Error, Phase};
use crate::session::Session;

/// The maximum payload of a frame, in bytes.
pub const MAX_FRAME_BYTES: usize = 64 * 1024 * 1024;

/// A running helper on one host.
pub struct HelperPipe {
    sender: HelperSender,
    receiver: HelperReceiver,
    uploaded: Option<u64>,
}

pub struct HelperSender {
    link: HelperChannel,
}

pub struct HelperReceiver {
    link: HelperChannel,
    stdout: Stdout,
    buffer: BytesMut,
    codec: LengthDelimitedCodec,
}

#[derive(Clone)]
struct HelperChannel {
    session: Session,
    control: Control,
    traffic: Arc<Counters>,
}

#[derive(Default)]
struct Counters {
    sent: AtomicU64,
    received: AtomicU64,
}

/// Frame bytes, including length prefixes but not SSH overhead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Traffic {
    pub sent: u64,
    pub received: u64,
}

impl HelperPipe {
    pub(crate) fn new(session: Session, exec: Exec, leftover: BytesMut, uploaded: Option<u64>) -> Self {
        let traffic = Arc::new(Counters::default());
        traffic.received.store(leftover.len() as u64, Ordering::Relaxed);
        let link = HelperChannel { session, control: exec.control, traffic };
        let codec = LengthDelimitedCodec::builder().max_frame_length(MAX_FRAME_BYTES).new_codec();
        let receiver = HelperReceiver { link: link.clone(), stdout: exec.stdout, buffer: leftover, codec };
        Self { sender: HelperSender { link }, receiver, uploaded }
    }

    /// The size of the binary's upload in bytes, if one was necessary.
    pub fn uploaded_bytes(&self) -> Option<u64> {
        self.uploaded
    }

    /// See [`HelperSender::send`].
    pub async fn send(&mut self, frame: Vec<u8>) -> Result<(), Error> {
        self.sender.send(frame).await
    }

    /// See [`HelperReceiver::recv`].
    pub async fn recv(&mut self) -> Result<Option<Vec<u8>>, Error> {
        self.receiver.recv().await
    }

    /// The last 64 KiB of the helper's stderr.
    pub fn stderr(&self) -> String {
        self.receiver.stderr()
    }

    /// The bytes sent and received so far.
    pub fn traffic(&self) -> Traffic {
        self.receiver.traffic()
    }

    /// Splits the pipe for use by two tasks.
    pub fn split(self) -> (HelperSender, HelperReceiver) {
        (self.sender, self.receiver)
    }

    /// Sends EOF and waits for the helper to exit. A non-zero exit status is an error. Unread frames are dropped.
    pub async fn finish(mut self) -> Result<(), Error> {
        self.sender.finish().await?;
        let limit = self.receiver.link.session.limits().start;
        let ended = with_timeout(limit, async {
            while self.receiver.recv().await?.is_some() {}
            Ok(())
        })
        .await;
        ended.unwrap_or_else(|| Err(self.receiver.link.session.timeout(Phase::Finish)))
    }
}

impl HelperSender {
    /// Sends one frame of at most [`MAX_FRAME_BYTES`]. Not cancel-safe: a partial frame may be sent, so do not use the
    /// pipe after a cancellation.
    pub async fn send(&mut self, frame: Vec<u8>) -> Result<(), Error> {
        self.send_parts(frame, vec![]).await
    }

    /// Sends `head` and `tail` as one frame, without copying `tail`.
    pub async fn send_parts(&mut self, head: Vec<u8>, tail: Vec<u8>) -> Result<(), Error> {
        let (host, bytes) = (|| self.link.session.target().host.clone(), head.len() + tail.len());
        let Some(length) = u32::try_from(bytes).ok().filter(|_| bytes <= MAX_FRAME_BYTES) else {
            let reason = Note::new("ssh-frame-large").with("bytes", bytes).with("limit", MAX_FRAME_BYTES);
            return Err(Error::Frame { host: host(), reason });
        };
        let mut packet = BytesMut::with_capacity(4 + head.len());
        packet.put_u32(length);
        packet.extend_from_slice(&head);
        for part in [packet.freeze(), tail.into()].into_iter().filter(|part| !part.is_empty()) {
            self.link.control.send(part).await.map_err(|exit| self.link.exit_error(exit))?;
        }
        let size = 4 + u64::from(length);
        self.link.traffic.sent.fetch_add(size, Ordering::Relaxed);
        Ok(())
    }

    /// Sends EOF to the helper.
    pub async fn finish(&mut self) -> Result<(), Error> {
        self.link.control.send_eof().await.map_err(|exit| self.link.exit_error(exit))
    }
}

impl HelperReceiver {
    /// The next frame; `None` once the helper has exited successfully. Cancel-safe.
    pub async fn recv(&mut self) -> Result<Option<Vec<u8>>, Error> {
        loop {
            match self.codec.decode(&mut self.buffer) {
                Ok(Some(frame)) => return Ok(Some(frame.into())),
                Ok(None) => {}
                Err(_) => return Err(self.invalid_frame_error()),
            }
            match self.stdout.next().await {
                Some(chunk) => {
                    self.link.traffic.received.fetch_add(chunk.len() as u64, Ordering::Relaxed);
                    self.buffer.extend_from_slice(&chunk);
                }
                None => {
                    return match self.link.control.exit().await {
                        Exit::Status(0) if self.buffer.is_empty() => Ok(None),
                        exit => Err(self.link.exit_error(exit)),
                    };
                }
            }
        }
    }

    /// The last 64 KiB of the helper's stderr.
    pub fn stderr(&self) -> String {
        self.link.control.stderr()
    }

    /// The bytes sent and received so far.
    pub fn traffic(&self) -> Traffic {
        let Counters { sent, received } = self.link.traffic.as_ref();
        Traffic { sent: sent.load(Ordering::Relaxed), received: received.load(Ordering::Relaxed) }
    }

    fn invalid_frame_error(&self) -> Error {
        let start = self.buffer.get(..self.buffer.len().min(200)).unwrap_or_default();
        let text = tail(&String::from_utf8_lossy(start));
        let reason = Note::new("ssh-frame-garbage").with("text", format!("{text:?}"));
        Error::Frame { host: self.link.session.target().host.clone(), reason }
    }
}

impl HelperChannel {
    fn exit_error(&self, exit: Exit) -> Error {
        let host = self.session.target().host.clone();
        match exit {
            Exit::Lost(reason) => Error::Lost { host, reason },
            exit => Error::Helper { host, exit, output: tail(&self.control.stderr()) },
        }
    }
}
