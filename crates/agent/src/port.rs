//! Keeps the agent's port open across restarts, by storing the socket in systemd's file descriptor store.
//!
//! HAProxy closes a server's sessions after two refused checks, which takes 0.2 s. It waits ten times as long for a
//! reply. When the unit is stopped, systemd closes the socket.

use std::net::{SocketAddr, TcpListener};
use std::os::fd::AsFd;

use listenfd::ListenFd;
use sd_notify::NotifyState;

const FD_NAME: &str = "port";

/// The previous agent's socket, if it is bound to this address. Call this before starting any thread or child process:
/// it changes the environment, and child processes would inherit the socket.
pub fn inherited(address: SocketAddr) -> Option<TcpListener> {
    let listener = ListenFd::from_env().take_tcp_listener(0).ok()??;
    if listener.local_addr().is_ok_and(|bound| bound == address) && listener.set_nonblocking(true).is_ok() {
        return Some(listener);
    }
    let _ = sd_notify::notify(&[NotifyState::FdStoreRemove, NotifyState::FdName(FD_NAME)]);
    None
}

/// Stores the socket in systemd for the next agent process.
pub fn store(listener: &impl AsFd) {
    if let Err(error) =
        sd_notify::notify_with_fds(&[NotifyState::FdStore, NotifyState::FdName(FD_NAME)], &[listener.as_fd()])
    {
        tracing::warn!(%error, "systemd did not store the listening socket: the port will be closed while the agent restarts");
    }
}
