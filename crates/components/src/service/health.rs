//! The health check of one server, in the protocol that the gateways use for it.

use std::net::SocketAddr;

use model::{BackendTls, BackendTrust, Health, Protocol};
use wire::service::{Check, Exchange, Tls, Trust};

use super::values::ServiceInstance;

fn tls(settings: &BackendTls) -> Tls {
    let trust = match &settings.trust {
        BackendTrust::System => Trust::System,
        BackendTrust::Ca(pem) => Trust::Ca(pem.clone()),
        BackendTrust::Any => Trust::Any,
    };
    Tls { server_name: settings.server_name.clone(), trust }
}

/// The configured check, plus a handshake for each TLS route that it does not cover. A version whose certificate the
/// gateways would reject is therefore rolled back.
pub(super) fn check(instance: ServiceInstance<'_>) -> Check {
    let mut checks = vec![configured_check(instance)];
    for route in &instance.service.routes {
        let Some(settings) = route.backend_tls.as_ref().map(tls) else { continue };
        let (target, settings) = (SocketAddr::new(instance.host.address, instance.port(route.port)), Some(settings));
        let covers = |check: &Check| matches!(check, Check::Session { address, tls, .. } if *address == target && *tls == settings);
        if !checks.iter().any(covers) {
            checks.push(Check::Session {
                address: target,
                tls: settings,
                exchange: liveness_exchange(instance, route.port),
            });
        }
    }
    if checks.len() == 1 { checks.remove(0) } else { Check::All(checks) }
}

/// The exchange that proves that a port is served. The kernel accepts connections for a frozen server too.
fn liveness_exchange(instance: ServiceInstance<'_>, port: u16) -> Exchange {
    let grpc = instance.service.routes.iter().any(|route| route.port == port && route.protocol == Protocol::Grpc);
    if grpc { Exchange::Ping } else { Exchange::Handshake }
}

fn configured_check(instance: ServiceInstance<'_>) -> Check {
    let address = |port: u16| SocketAddr::new(instance.host.address, instance.port(port));
    let session = |port: u16, exchange| match (instance.service.tls_at(port), exchange) {
        (None, Exchange::Handshake) => Check::Tcp(address(port)),
        (None, Exchange::Http { path, host }) => Check::Http { address: address(port), path, host },
        (settings, exchange) => Check::Session { address: address(port), tls: settings.map(tls), exchange },
    };
    let host =
        instance.service.routes.iter().flat_map(|route| &route.hosts).find(|name| !name.starts_with('*')).cloned();
    match &instance.service.health {
        Some(Health::Http { port, path }) => session(*port, Exchange::Http { path: path.clone(), host }),
        Some(Health::Grpc { port, service }) => session(*port, Exchange::Grpc { service: service.clone(), host }),
        Some(Health::Tcp { port }) => session(*port, liveness_exchange(instance, *port)),
        Some(Health::Nfs { port }) => Check::Nfs(address(*port)),
        Some(Health::Command(run)) => Check::Command(run.clone()),
        Some(Health::Runs) | None => Check::Runs,
    }
}
