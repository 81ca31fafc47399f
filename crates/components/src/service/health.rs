//! The health check of one server, in the protocol that the gateways speak with it.

use std::net::SocketAddr;

use model::{BackendTls, BackendTrust, Health, Protocol};
use wire::service::{Check, Exchange, Tls, Trust};

use super::values::Values;

fn tls(settings: &BackendTls) -> Tls {
    let trust = match &settings.trust {
        BackendTrust::System => Trust::System,
        BackendTrust::Ca(pem) => Trust::Ca(pem.clone()),
        BackendTrust::Any => Trust::Any,
    };
    Tls { server_name: settings.server_name.clone(), trust }
}

/// The service's own check, and a handshake for each route with TLS that this does not cover. So a version with a
/// certificate that the gateways would reject is rolled back.
pub(super) fn check(of: Values<'_>) -> Check {
    let mut checks = vec![configured_check(of)];
    for route in &of.service.routes {
        let Some(settings) = route.backend_tls.as_ref().map(tls) else { continue };
        let (at, settings) = (SocketAddr::new(of.host.address, of.port(route.port)), Some(settings));
        let covers =
            |check: &Check| matches!(check, Check::Session { address, tls, .. } if *address == at && *tls == settings);
        if !checks.iter().any(covers) {
            checks.push(Check::Session { address: at, tls: settings, exchange: connection(of, route.port) });
        }
    }
    if checks.len() == 1 { checks.remove(0) } else { Check::All(checks) }
}

/// The exchange that proves that a port is served. The kernel accepts connections for a frozen server too.
fn connection(of: Values<'_>, port: u16) -> Exchange {
    let grpc = of.service.routes.iter().any(|route| route.port == port && route.protocol == Protocol::Grpc);
    if grpc { Exchange::Ping } else { Exchange::Handshake }
}

fn configured_check(of: Values<'_>) -> Check {
    let address = |port: u16| SocketAddr::new(of.host.address, of.port(port));
    let session = |port: u16, exchange| match (of.service.tls_at(port), exchange) {
        (None, Exchange::Handshake) => Check::Tcp(address(port)),
        (None, Exchange::Http { path, host }) => Check::Http { address: address(port), path, host },
        (settings, exchange) => Check::Session { address: address(port), tls: settings.map(tls), exchange },
    };
    let host = of.service.routes.iter().flat_map(|route| &route.hosts).find(|name| !name.starts_with('*')).cloned();
    match &of.service.health {
        Some(Health::Http { port, path }) => session(*port, Exchange::Http { path: path.clone(), host }),
        Some(Health::Grpc { port, service }) => session(*port, Exchange::Grpc { service: service.clone(), host }),
        Some(Health::Tcp { port }) => session(*port, connection(of, *port)),
        Some(Health::Nfs { port }) => Check::Nfs(address(*port)),
        Some(Health::Command(run)) => Check::Command(run.clone()),
        Some(Health::Runs) | None => Check::Runs,
    }
}
