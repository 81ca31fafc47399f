//! The health page of a gateway without routes.

use std::net::SocketAddr;

use model::{Cluster, Host};
use wire::ProbeKind;

/// The response contains the names of the cluster and the host.
pub const HEALTH_PATH: &str = "/healthz";

/// A probe that this page is served at a port of a host.
pub fn health_probe(cluster: &Cluster, host: &Host, port: u16) -> ProbeKind {
    let (address, contains) = (SocketAddr::new(host.address, port), format!("{} {}", cluster.name, host.name));
    ProbeKind::Http { address, path: HEALTH_PATH.to_owned(), contains }
}
