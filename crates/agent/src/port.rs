//! The agent's port stays open while the agent is restarted: systemd keeps the socket in its file descriptor store.
//!
//! HAProxy ends a server's sessions after two refused checks, which takes 0.2 s. For an answer it waits ten times as long.
//! When the unit is stopped, systemd closes the socket.

use std::net::{SocketAddr, TcpListener};
use std::os::fd::AsFd;

use listenfd::ListenFd;
use sd_notify::NotifyState;

const NAME: &str = "port";

/// The socket of the agent before this one, if it has this address. To be called before any thread or program is started:
/// it changes the environment, and programs would inherit the socket.
pub fn kept(address: SocketAddr) -> Option<TcpListener> {
    let listener = ListenFd::from_env().take_tcp_listener(0).ok()??;
    if listener.local_addr().is_ok_and(|own| own == address) && listener.set_nonblocking(true).is_ok() {
        return Some(listener);
    }
    let _ = sd_notify::notify(&[NotifyState::FdStoreRemove, NotifyState::FdName(NAME)]);
    None
}

/// Leaves the socket to the next agent.
pub fn keep(listener: &impl AsFd) {
    if let Err(error) =
        sd_notify::notify_with_fds(&[NotifyState::FdStore, NotifyState::FdName(NAME)], &[listener.as_fd()])
    {
        tracing::warn!(%error, "systemd did not store the listening socket: the port will be closed while the agent restarts");
    }
}
