//! The public key of a host, as it is shown and pinned.

use std::net::IpAddr;

use russh::keys::PublicKey;

/// The key that a host offered.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct HostKey {
    /// The host's name in the cluster file.
    pub host: String,
    pub address: IpAddr,
    /// The DNS name to which the key is pinned instead of the address, if the operator's SSH configuration gave one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hostname: Option<String>,
    pub port: u16,
    /// For example, `ssh-ed25519`.
    pub algorithm: String,
    /// `SHA256:…`, as `ssh-keygen -lf` prints it.
    pub fingerprint: String,
    #[serde(skip)]
    pub(crate) key: PublicKey,
}

impl HostKey {
    /// Address and port as known_hosts writes them.
    pub fn location(&self) -> String {
        self.hostname.as_ref().map_or_else(|| location(self.address, self.port), |name| location(name, self.port))
    }
}

pub(crate) fn location(address: impl std::fmt::Display, port: u16) -> String {
    if port == 22 { address.to_string() } else { format!("[{address}]:{port}") }
}
