//! Closes a connection when its last user is gone, even if the host is unresponsive.
//!
//! The SSH library's task owns the socket and cannot be aborted. It would wait for a frozen host indefinitely, during a
//! handshake or on a full send buffer, and a long-running process would leak one socket per attempt.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_util::sync::{CancellationToken, DropGuard, WaitForCancellationFutureOwned};

/// Keeps a connection open, and the connection to its bastion. Sessions and running commands hold one.
pub(crate) struct KeepOpen {
    _cancel: DropGuard,
    _bastion: Option<Arc<KeepOpen>>,
}

/// A stream on which every operation fails once its [`KeepOpen`] is dropped.
pub(crate) struct CancellableStream<S> {
    inner: S,
    cancelled: Pin<Box<WaitForCancellationFutureOwned>>,
}

impl<S: Unpin> CancellableStream<S> {
    pub(crate) fn new(inner: S, bastion: Option<Arc<KeepOpen>>) -> (Self, Arc<KeepOpen>) {
        let token = CancellationToken::new();
        let cancelled = Box::pin(token.clone().cancelled_owned());
        (Self { inner, cancelled }, Arc::new(KeepOpen { _cancel: token.drop_guard(), _bastion: bastion }))
    }

    /// The inner stream, unless it is cancelled. Registers the waker, so that cancellation wakes a pending operation.
    fn stream(&mut self, cx: &mut Context<'_>) -> io::Result<Pin<&mut S>> {
        match self.cancelled.as_mut().poll(cx) {
            Poll::Ready(()) => Err(io::ErrorKind::TimedOut.into()),
            Poll::Pending => Ok(Pin::new(&mut self.inner)),
        }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for CancellableStream<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.stream(cx)?.poll_read(cx, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for CancellableStream<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        self.stream(cx)?.poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.stream(cx)?.poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.stream(cx)?.poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt;

    use super::*;

    #[tokio::test]
    async fn a_blocked_write_fails_when_keep_open_is_dropped() {
        let (inner, _unread) = tokio::io::duplex(1);
        let (mut stream, keep_open) = CancellableStream::new(inner, None);
        let writing = tokio::spawn(async move { stream.write_all(b"too much").await });
        tokio::task::yield_now().await;
        assert!(!writing.is_finished());
        drop(keep_open);
        let written = tokio::time::timeout(std::time::Duration::from_secs(5), writing).await;
        assert!(written.unwrap().unwrap().is_err());
    }
}
