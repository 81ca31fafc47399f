//! An external load balancer: how it is probed, and what the probes report about its backends.

use std::fmt;
use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

/// Reading key: the gateways that answered through the balancer, separated by spaces.
pub const ANSWERED: &str = "answered";
/// Reading key of the TCP reachability probe ([`crate::ProbeKind::Doors`]): the reachable addresses, separated by
/// spaces.
pub const OPEN: &str = "open";
/// The note code of a probe that could not resolve the balancer's name.
pub const UNRESOLVED: &str = "balancer-unresolved";

/// A port at an IP address, or at a name that the probing host resolves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Address {
    pub host: String,
    pub port: u16,
}

impl Address {
    /// `None` unless `host` is an IP address.
    pub fn socket_addr(&self) -> Option<SocketAddr> {
        Some(SocketAddr::new(self.host.parse().ok()?, self.port))
    }
}

impl From<SocketAddr> for Address {
    fn from(address: SocketAddr) -> Self {
        Self { host: address.ip().to_string(), port: address.port() }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.socket_addr() {
            Some(address) => address.fmt(f),
            None => write!(f, "{}:{}", self.host, self.port),
        }
    }
}

/// The response that shows that a balancer serves a port.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ExpectedResponse {
    Connection,
    /// A connection that stays open. A balancer without backends closes it immediately.
    KeptConnection,
    SqlGreeting,
    /// The page that identifies the cluster and the gateway. It is requested until `gateways` gateways have answered.
    Page {
        /// The site name that clients use. A balancer may route by it.
        site: String,
        path: String,
        tls: bool,
        cluster: String,
        gateways: usize,
    },
}
