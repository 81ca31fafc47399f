//! A running remote command: stdin, stdout, the tail of stderr and the exit status.
//!
//! One task per channel drains the host's messages. Otherwise a caller that writes to an exited command would wait
//! forever for window space, and unread output would block the keepalives of the whole connection.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use russh::client::Msg;
use russh::{Channel, ChannelMsg, ChannelReadHalf, ChannelWriteHalf};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::{mpsc, watch};
use tokio_util::sync::{CancellationToken, DropGuard, WaitForCancellationFutureOwned};
use wire::Note;

use crate::keep_open::KeepOpen;

/// The length of the tail of stderr that is kept for error messages.
const MAX_STDERR_BYTES: usize = 64 * 1024;

/// How a command ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Exit {
    Status(u32),
    /// Killed by this signal (`TERM`, `KILL`, …).
    Signal(String),
    /// The server refused to start the command.
    Refused,
    /// The connection was lost before the command exited.
    Lost(Note),
}

impl Exit {
    pub(crate) fn note(&self) -> Note {
        match self {
            Self::Status(status) => Note::new("ssh-exit-status").with("status", status),
            Self::Signal(name) => Note::new("ssh-exit-signal").with("signal", name),
            Self::Refused => Note::new("ssh-exit-refused"),
            Self::Lost(reason) => reason.clone(),
        }
    }
}

/// A running command. Dropping all its parts closes the channel, which ends most programs.
pub struct Exec {
    /// Shut it down to send EOF.
    pub stdin: Stdin,
    /// Buffered in memory until it is read, so that no channel blocks another.
    pub stdout: Stdout,
    pub(crate) control: Control,
}

impl Exec {
    pub(crate) fn start(channel: Channel<Msg>, lost: Arc<Mutex<Option<Note>>>, connection: Arc<KeepOpen>) -> Self {
        let (read, write) = channel.split();
        let write = Arc::new(write);
        let dropped = CancellationToken::new();
        let shared = Arc::new(Shared {
            stderr: Mutex::new(Vec::new()),
            stderr_seen: watch::Sender::new(0),
            exit: watch::Sender::new(None),
            closed: CancellationToken::new(),
        });
        let (sender, queue) = mpsc::unbounded_channel();
        tokio::spawn(drain(read, write.clone(), shared.clone(), sender, dropped.clone(), lost));
        let control = Control { shared, write, _alive: Arc::new(dropped.drop_guard()), _connection: connection };
        Self { stdin: Stdin::new(control.clone()), stdout: Stdout::new(queue, control.clone()), control }
    }

    /// The last 64 KiB that the command has written to stderr.
    pub fn stderr(&self) -> String {
        self.control.stderr()
    }

    pub async fn wait(&mut self) -> Exit {
        self.control.exit().await
    }

    /// Resizes the command's terminal.
    pub async fn resize(&self, (columns, rows): (u32, u32)) {
        // A command that has ended needs no terminal.
        let _ = self.control.write.window_change(columns, rows, 0, 0).await;
    }
}

/// State shared by all parts of a running command.
#[derive(Clone)]
pub(crate) struct Control {
    shared: Arc<Shared>,
    write: Arc<ChannelWriteHalf<Msg>>,
    _alive: Arc<DropGuard>,
    _connection: Arc<KeepOpen>,
}

struct Shared {
    stderr: Mutex<Vec<u8>>,
    stderr_seen: watch::Sender<u64>,
    exit: watch::Sender<Option<Exit>>,
    closed: CancellationToken,
}

impl Control {
    pub(crate) fn stderr(&self) -> String {
        let buffer = self.shared.stderr.lock().unwrap_or_else(PoisonError::into_inner);
        String::from_utf8_lossy(&buffer).into_owned()
    }

    /// Discards stderr up to and including the first occurrence of `marker`, if any.
    pub(crate) fn discard_stderr_through(&self, marker: &str) {
        let mut buffer = self.shared.stderr.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(at) = buffer.windows(marker.len()).position(|window| window == marker.as_bytes()) {
            buffer.drain(..at + marker.len());
        }
    }

    /// Changes whenever stderr has grown.
    pub(crate) fn stderr_seen(&self) -> watch::Receiver<u64> {
        self.shared.stderr_seen.subscribe()
    }

    pub(crate) async fn exit(&self) -> Exit {
        let mut exit = self.shared.exit.subscribe();
        let exit = exit.wait_for(Option::is_some).await;
        exit.ok().and_then(|exit| exit.clone()).unwrap_or_else(|| Exit::Lost(Note::new("ssh-closed")))
    }

    /// Sends without copying. Fails with the exit status if the command has exited.
    pub(crate) async fn send(&self, bytes: Bytes) -> Result<(), Exit> {
        let sent = tokio::select! {
            sent = self.write.data_bytes(bytes) => sent.is_ok(),
            () = self.shared.closed.cancelled() => false,
        };
        if sent { Ok(()) } else { Err(self.exit().await) }
    }

    pub(crate) async fn send_eof(&self) -> Result<(), Exit> {
        match self.write.eof().await {
            Ok(()) => Ok(()),
            Err(_) => Err(self.exit().await),
        }
    }
}

async fn drain(
    mut read: ChannelReadHalf,
    write: Arc<ChannelWriteHalf<Msg>>,
    shared: Arc<Shared>,
    stdout: mpsc::UnboundedSender<Bytes>,
    dropped: CancellationToken,
    lost: Arc<Mutex<Option<Note>>>,
) {
    let (mut exit, mut end_of_output) = (None, false);
    // A background process may hold the output open after the command exits, and the output may close before the exit.
    while !(exit.is_some() && end_of_output) {
        let message = tokio::select! {
            message = read.wait() => message,
            () = dropped.cancelled() => break,
        };
        match message {
            Some(ChannelMsg::Data { data }) => {
                let _ = stdout.send(data);
            }
            Some(ChannelMsg::ExtendedData { data, .. }) => {
                let mut buffer = shared.stderr.lock().unwrap_or_else(PoisonError::into_inner);
                buffer.extend_from_slice(&data);
                let excess = buffer.len().saturating_sub(MAX_STDERR_BYTES);
                buffer.drain(..excess);
                drop(buffer);
                shared.stderr_seen.send_modify(|seen| *seen += 1);
            }
            Some(ChannelMsg::ExitStatus { exit_status }) => exit = Some(Exit::Status(exit_status)),
            Some(ChannelMsg::ExitSignal { signal_name, .. }) => {
                exit = Some(Exit::Signal(signal_to_string(&signal_name)))
            }
            Some(ChannelMsg::Failure) => {
                exit = Some(Exit::Refused);
                break;
            }
            Some(ChannelMsg::Eof) => end_of_output = true,
            Some(ChannelMsg::Close) => break,
            Some(_) => {}
            None => {
                let reason = lost.lock().unwrap_or_else(PoisonError::into_inner).clone();
                exit.get_or_insert(Exit::Lost(reason.unwrap_or_else(|| Note::new("ssh-closed"))));
                break;
            }
        }
    }
    // The order matters: a reader that sees EOF on stdout must find the exit status already set.
    let exit = exit.unwrap_or_else(|| Exit::Lost(Note::new("ssh-closed")));
    shared.exit.send_replace(Some(exit));
    shared.closed.cancel();
    // Unread messages would block the connection, and therefore the close.
    drop((stdout, read));
    let _ = write.close().await;
}

fn signal_to_string(signal: &russh::Sig) -> String {
    match signal {
        russh::Sig::Custom(name) => name.clone(),
        known => format!("{known:?}"),
    }
}

pub struct Stdin {
    writer: Pin<Box<dyn AsyncWrite + Send>>,
    closed: Pin<Box<WaitForCancellationFutureOwned>>,
    _control: Control,
}

impl Stdin {
    fn new(control: Control) -> Self {
        let closed = Box::pin(control.shared.closed.clone().cancelled_owned());
        Self { writer: Box::pin(control.write.make_writer()), closed, _control: control }
    }

    fn is_closed(&mut self, cx: &mut Context<'_>) -> bool {
        self.closed.as_mut().poll(cx).is_ready()
    }
}

impl AsyncWrite for Stdin {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        if self.is_closed(cx) {
            return Poll::Ready(Err(io::ErrorKind::BrokenPipe.into()));
        }
        if buf.is_empty() {
            return Poll::Ready(Ok(0));
        }
        self.writer.as_mut().poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.writer.as_mut().poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if self.is_closed(cx) {
            return Poll::Ready(Ok(()));
        }
        self.writer.as_mut().poll_shutdown(cx)
    }
}

pub struct Stdout {
    chunks: Chunks,
    _control: Control,
}

/// Output that has not been read yet.
struct Chunks {
    /// Precedes the queue: the rest of a partly read chunk.
    pending: Bytes,
    queue: mpsc::UnboundedReceiver<Bytes>,
}

impl Chunks {
    fn poll_next(&mut self, cx: &mut Context<'_>) -> Poll<Option<Bytes>> {
        if self.pending.is_empty() {
            self.queue.poll_recv(cx)
        } else {
            Poll::Ready(Some(std::mem::take(&mut self.pending)))
        }
    }
}

impl Stdout {
    fn new(queue: mpsc::UnboundedReceiver<Bytes>, control: Control) -> Self {
        Self { chunks: Chunks { pending: Bytes::new(), queue }, _control: control }
    }

    /// Returns the unconsumed part of a chunk from [`Self::next`] to the stream.
    pub(crate) fn unread(&mut self, rest: Bytes) {
        self.chunks.pending = rest;
    }

    /// The next chunk of output, or `None` at EOF. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Option<Bytes> {
        std::future::poll_fn(|cx| self.chunks.poll_next(cx)).await
    }
}

impl AsyncRead for Stdout {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        while let Some(mut chunk) = ready!(self.chunks.poll_next(cx)) {
            if !chunk.is_empty() {
                buf.put_slice(&chunk.split_to(chunk.len().min(buf.remaining())));
                self.unread(chunk);
                break;
            }
        }
        Poll::Ready(Ok(()))
    }
}

/// Runs `work` with a timeout; `None` if it expires.
pub(crate) async fn with_timeout<T>(limit: Duration, work: impl Future<Output = T>) -> Option<T> {
    tokio::time::timeout(limit, work).await.ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unread_bytes_precede_the_queued_output() {
        let (sender, queue) = mpsc::unbounded_channel();
        sender.send(Bytes::from("queued")).unwrap();
        drop(sender);
        let mut chunks = Chunks { pending: Bytes::from("unread"), queue };
        let mut cx = Context::from_waker(std::task::Waker::noop());
        for expected in [Some("unread"), Some("queued"), None] {
            assert_eq!(chunks.poll_next(&mut cx), Poll::Ready(expected.map(Bytes::from)));
        }
    }
}
