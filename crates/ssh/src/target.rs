//! Connection parameters and timeouts, which the caller takes from the cluster file.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use secret::Secret;

use crate::config::Fallback;
use crate::error::Error;
use crate::keys::Identity;

/// The connection parameters of one host.
#[derive(Debug, Clone)]
pub struct Target {
    /// The host's name in the cluster file, for messages.
    pub host: String,
    /// The address that is connected to; the host key is pinned to it and the port.
    pub address: IpAddr,
    pub port: u16,
    pub user: String,
    pub auth: Auth,
    /// How the account becomes root; `None` when it is root.
    pub sudo: Option<Sudo>,
    /// The jump host, if the address is not directly reachable. Its `sudo` is not used.
    pub bastion: Option<Box<Target>>,
    pub routing: Routing,
}

/// The additions from the operator's SSH configuration.
#[derive(Debug, Clone, Default)]
pub struct Routing {
    /// Offers other routes if this target fails.
    pub fallback: Option<Fallback>,
    /// The DNS name to which the key is pinned instead of the address. A bastion resolves it itself.
    pub(crate) hostname: Option<String>,
    /// The server must present the key that is pinned for this address and port.
    pub(crate) same_key_as: Option<SocketAddr>,
}

impl Target {
    pub fn socket(&self) -> SocketAddr {
        SocketAddr::new(self.address, self.port)
    }

    /// This target and its bastions, farthest first.
    pub fn chain(&self) -> impl Iterator<Item = &Self> {
        std::iter::successors(Some(self), |target| target.bastion.as_deref())
    }

    /// The DNS name, or else the address.
    pub(crate) fn hostname(&self) -> String {
        self.routing.hostname.clone().unwrap_or_else(|| self.address.to_string())
    }

    /// The DNS name or the address, with the port, for messages.
    pub(crate) fn endpoint(&self) -> String {
        let named = self.routing.hostname.as_ref().map(|name| format!("{name}:{}", self.port));
        named.unwrap_or_else(|| self.socket().to_string())
    }
}

/// An account's credentials.
#[derive(Debug, Clone)]
pub enum Auth {
    /// Keys, in the order in which they are offered.
    Keys(Vec<Identity>),
    /// A password; also answers a keyboard-interactive prompt.
    Password(Secret),
    /// The default key cannot be used, so only the operator's SSH configuration can provide one.
    Unavailable(Box<Error>),
}

/// How an account becomes root.
#[derive(Debug, Clone)]
pub enum Sudo {
    /// Passwordless sudo (`NOPASSWD`).
    NoPassword,
    /// The password is sent only after sudo has prompted for it.
    Password(Secret),
}

/// The timeouts of a connection.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// The TCP connection. A powered-off host fails only after this time.
    pub connect: Duration,
    /// Key exchange and host key verification, which are slow on a busy host.
    pub key_exchange: Duration,
    /// Authentication; servers wait about two seconds before they refuse a password.
    pub login: Duration,
    /// Applies to the helper's start, to each chunk of an upload, and to the helper's exit.
    pub start: Duration,
    /// The keepalive interval.
    pub keepalive: Duration,
    /// The number of unanswered keepalives after which the connection is closed.
    pub keepalive_max: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            connect: Duration::from_secs(5),
            // A host that has accepted the connection is up, and skipping it would leave a change incomplete.
            key_exchange: Duration::from_secs(15),
            login: Duration::from_secs(20),
            start: Duration::from_secs(20),
            keepalive: Duration::from_secs(5),
            keepalive_max: 3,
        }
    }
}
