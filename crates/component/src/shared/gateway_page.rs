//! The health page of a gateway that publishes nothing.

use std::net::SocketAddr;

use model::{Cluster, Host};
use wire::ProbeKind;

/// Names cluster and host.
pub const HEALTH: &str = "/healthz";

/// Whether it is this page that answers at a port of a host.
pub fn answers(cluster: &Cluster, host: &Host, port: u16) -> ProbeKind {
    let (address, contains) = (SocketAddr::new(host.address, port), format!("{} {}", cluster.name, host.name));
    ProbeKind::Http { address, path: HEALTH.to_owned(), contains }
}
