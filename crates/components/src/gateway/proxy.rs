//! HAProxy as the gateway in front of services. Its health checks add and remove servers without a reload, so no old
//! process has to stay alive for open WebSockets.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

use minijinja::{Value, context};
use model::{Cluster, Endpoint, EndpointKind, Host, Protocol, Route, Service};
use wire::{AGENT_PORT, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::certificates::{self, DIRECTORY};
use super::{backend_tls, placement};
use crate::component::HostFacts;
use crate::shared::credentials::AGENT_ACCOUNT;
use crate::shared::ids::GATEWAY as ID;
use crate::shared::units::GATEWAY as UNIT;
use crate::shared::{directory, plain_file, probe, render};

pub(crate) const SOCKET: &str = "/run/haproxy/quorate-gateway.sock";
/// The health page, which contains the cluster and host names. The path is unlikely to collide with a service's.
pub const HEALTH_PATH: &str = "/.quorate/healthz";

/// gRPC's content types, without gRPC-Web, which is ordinary HTTP.
const GRPC_CONDITION: &str = " { req.hdr(content-type) -i -m reg ^application/grpc([+;]|$) }";
/// The name suffix of a backend that only checks the TLS of another backend's servers.
const TLS_CHECK_SUFFIX: &str = ".tls";

/// The ports at the host's own address, each with the endpoint served there. If endpoints share a port, the first one
/// without a virtual IP wins, or else the first one.
pub(super) fn ports<'c>(cluster: &'c Cluster, host: &'c Host) -> BTreeMap<u16, &'c Endpoint> {
    let mut all: Vec<_> = placement::endpoints(cluster, host).filter(|endpoint| !endpoint.former).collect();
    all.sort_by_key(|endpoint| matches!(endpoint.kind, EndpointKind::Vip(_)));
    all.into_iter().rev().flat_map(|endpoint| endpoint.ports.iter().map(move |port| (*port, endpoint))).collect()
}

/// The idle timeout that a load balancer in front of the gateways needs.
pub(crate) fn idle_timeout_s(cluster: &Cluster) -> u32 {
    cluster.routes().map(|(_, route)| route.timeout_s + 60).fold(3600, u32::max)
}

/// The protocol of a frontend port.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FrontendProtocol {
    Http,
    Https,
    Tcp,
}

pub(crate) fn frontend_protocol(cluster: &Cluster, endpoint: &Endpoint, port: u16) -> FrontendProtocol {
    if endpoint.tls.as_ref().is_some_and(|tls| tls.ports.contains(&port)) {
        FrontendProtocol::Https
    } else if routes(cluster, endpoint, port).iter().any(|(_, _, route)| route.protocol == Protocol::Tcp) {
        FrontendProtocol::Tcp
    } else {
        FrontendProtocol::Http
    }
}

/// The probe of a gateway at an address. With `host`, that host must be the one that answers.
pub(crate) fn frontend_probe(
    cluster: &Cluster,
    endpoint: &Endpoint,
    address: SocketAddr,
    host: Option<&Host>,
) -> ProbeKind {
    let contains = host.map_or_else(|| cluster.name.clone(), |host| format!("{} {}", cluster.name, host.name));
    match frontend_protocol(cluster, endpoint, address.port()) {
        FrontendProtocol::Http => ProbeKind::Http { address, path: HEALTH_PATH.to_owned(), contains },
        FrontendProtocol::Https | FrontendProtocol::Tcp => ProbeKind::Listens { address },
    }
}

pub(super) fn probes(cluster: &Cluster, host: &Host) -> Vec<Probe> {
    let mut probes = vec![probe(ID, "alive", ProbeKind::HaproxyAlive { socket: SOCKET.into() })];
    probes.push(probe(ID, "backends", ProbeKind::HaproxyBackends { socket: SOCKET.into() }));
    for (port, endpoint) in ports(cluster, host) {
        let kind = frontend_probe(cluster, endpoint, SocketAddr::new(host.address, port), Some(host));
        probes.push(probe(ID, &format!("http-{port}"), kind));
    }
    for endpoint in placement::endpoints(cluster, host).filter(|endpoint| !endpoint.former) {
        probes.extend(
            certificates::probe(endpoint).map(|kind| probe(ID, &format!("certificate-{}", endpoint.name), kind)),
        );
        if let (EndpointKind::Vip(vip), Some(_)) = (&endpoint.kind, &endpoint.lvs) {
            probes.push(probe(ID, &format!("has-{}", endpoint.name), ProbeKind::Has { address: vip.address }));
        }
    }
    probes
}

/// Whether a gateway reports that the backend of a service's route has no server. `route` counts from 1.
pub(crate) fn lacks_servers(report: &wire::ProbeReport, service: &Service, route: usize) -> bool {
    let mut empty = report.list(wire::EMPTY_BACKENDS);
    empty.any(|backend| backend.strip_suffix(TLS_CHECK_SUFFIX).unwrap_or(backend) == backend_name(service, route))
}

fn backend_name(service: &Service, route: usize) -> String {
    format!("{}.{route}", service.name)
}

/// The routes of a port, each with the name of its backend.
fn routes<'c>(cluster: &'c Cluster, endpoint: &Endpoint, port: u16) -> Vec<(String, &'c Service, &'c Route)> {
    let numbered = |s: &'c Service| s.routes.iter().zip(1..).map(move |(route, n)| (backend_name(s, n), s, route));
    let all = cluster.services.iter().flat_map(numbered);
    all.filter(|(_, _, route)| route.endpoint == endpoint.name && route.at.contains(&port)).collect()
}

/// The backend selection rules, in order: gRPC, which no HTTP route can serve; then exact host, wildcard and any host;
/// then the longest path.
fn backend_rules(routes: &[(String, &Service, &Route)]) -> Vec<Value> {
    let mut choices = Vec::new();
    for (backend, _, route) in routes {
        let (any, grpc) = ([String::new()], route.protocol == Protocol::Grpc);
        for name in if route.hosts.is_empty() { &any[..] } else { &route.hosts } {
            let host = match name.strip_prefix('*') {
                _ if name.is_empty() => String::new(),
                Some(suffix) => format!(" {{ var(txn.host) -m end {suffix} }}"),
                None => format!(" {{ var(txn.host) -m str {name} }}"),
            };
            let (host, path) = (if grpc { host + GRPC_CONDITION } else { host }, &route.path);
            let when = match path.as_str() {
                "" => host,
                _ => format!("{host} {{ path {path} }} ||{host} {{ path_beg {path}/ }}"),
            };
            let when = if when.is_empty() { when } else { format!(" if{when}") };
            choices.push((
                (!grpc, name.starts_with('*') || name.is_empty(), Reverse(name.len()), Reverse(path.len())),
                backend,
                when,
            ));
        }
    }
    choices.sort();
    choices.into_iter().map(|(_, backend, when)| context! { backend, when }).collect()
}

/// The service addresses at which this endpoint answers the LVS directors' health checks, which use the same network as
/// the forwarded traffic. If several endpoints share a port and a network, the first one answers for all.
fn checked_addresses(at: HostFacts<'_>, endpoint: &Endpoint, port: u16) -> Vec<IpAddr> {
    let mut owners = BTreeMap::new();
    for other in placement::endpoints(at.cluster, at.host).filter(|it| it.lvs.is_some() && it.ports.contains(&port)) {
        if let EndpointKind::Vip(vip) = &other.kind
            && let Some(link) = at.cluster.service_link(at.host, vip.address)
        {
            owners.entry(link.address).or_insert(other.name.as_str());
        }
    }
    owners.into_iter().filter(|(_, owner)| *owner == endpoint.name.as_str()).map(|(address, _)| address).collect()
}

fn frontend(at: HostFacts<'_>, endpoint: &Endpoint, port: u16) -> Value {
    let own = ports(at.cluster, at.host).get(&port).is_some_and(|first| first.name == endpoint.name);
    let vips = at.cluster.vips().filter(|(e, _)| e.name == endpoint.name).map(|(_, vip)| vip.address);
    let binds = own.then_some(at.host.address).into_iter().chain(checked_addresses(at, endpoint, port)).chain(vips);
    let binds: Vec<_> = binds.map(|address| SocketAddr::new(address, port).to_string()).collect();
    let (routes, protocol) = (routes(at.cluster, endpoint, port), frontend_protocol(at.cluster, endpoint, port));
    let redirect = endpoint
        .tls
        .as_ref()
        .filter(|tls| tls.redirect && protocol == FrontendProtocol::Http)
        .and_then(|tls| tls.ports.first());
    context! {
        name => format!("{}:{port}", endpoint.name), binds, tcp => protocol == FrontendProtocol::Tcp, choices => backend_rules(&routes),
        certificate => (protocol == FrontendProtocol::Https).then(|| certificates::certificate_path(endpoint)),
        redirect => redirect.is_some(),
        redirect_port => redirect.filter(|port| **port != 443).map(|port| format!(":{port}")).unwrap_or_default(),
        behind_another => matches!(endpoint.kind, EndpointKind::External { .. }),
        timeout => routes.iter().map(|(_, _, route)| route.timeout_s).max().unwrap_or(60),
    }
}

/// The server ID by which HAProxy assigns sticky clients. It is a hash of the name, so it is stable when hosts change.
fn server_id(name: &str, taken: &mut BTreeSet<u32>) -> u32 {
    // HAProxy hashes it in twenty bits.
    const IDS: u32 = (1 << 20) - 1;
    let fnv = name.bytes().fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    (0..IDS).map(|offset| (fnv % IDS + offset) % IDS + 1).find(|id| taken.insert(*id)).unwrap_or(1)
}

fn backend(at: HostFacts<'_>, name: &str, service: &Service, route: &Route) -> Value {
    let (cluster, mut ids) = (at.cluster, BTreeSet::new());
    let tls = route.backend_tls.as_ref().map(|tls| backend_tls::options(at, name, tls));
    let server = |host: &Host| {
        let socket = |port| SocketAddr::new(host.address, port).to_string();
        let id = server_id(host.name.as_str(), &mut ids);
        context! { name => host.name.as_str(), id, address => socket(route.port), beside => service.spare_port().map(socket) }
    };
    let servers: Vec<_> = service.hosts().iter().filter_map(|host| cluster.host(host)).map(server).collect();
    let balance = match route.protocol {
        _ if route.sticky => "source",
        Protocol::Http => "roundrobin",
        Protocol::Websocket | Protocol::Grpc | Protocol::Tcp => "leastconn",
    };
    context! {
        name, service => service.name.as_str(), servers, balance, tcp => route.protocol == Protocol::Tcp,
        grpc => route.protocol == Protocol::Grpc, tls, tls_check => TLS_CHECK_SUFFIX,
        timeout => route.timeout_s, most => route.max_body_mib.map(|mib| u64::from(mib) << 20),
    }
}

pub fn config_path() -> String {
    format!("{DIRECTORY}/haproxy.cfg")
}

pub(super) fn desired(at: HostFacts<'_>) -> Vec<Resource> {
    let trigger = |effect| UnitTrigger { unit: UNIT.to_owned(), effect };
    let (mut frontends, mut backends, mut ca_files) = (Vec::new(), BTreeMap::new(), BTreeMap::new());
    for endpoint in placement::endpoints(at.cluster, at.host).filter(|endpoint| !endpoint.former) {
        for port in &endpoint.ports {
            frontends.push(frontend(at, endpoint, *port));
            for (name, service, route) in routes(at.cluster, endpoint, *port) {
                backends.insert(name.clone(), backend(at, &name, service, route));
                let tls = route.backend_tls.as_ref();
                let ca_file = tls.and_then(|tls| backend_tls::ca_file(&name, tls, &trigger(UnitEffect::Reload)));
                ca_files.extend(ca_file.map(|file| (name, file)));
            }
        }
    }
    let backends: Vec<_> = backends.into_values().collect();
    let content = render(
        include_str!("gateway.cfg.j2"),
        context! {
            cluster => at.cluster.name.as_str(), host => at.host.name.as_str(), frontends, backends,
            socket => SOCKET, group => AGENT_ACCOUNT, agent_port => AGENT_PORT, health => HEALTH_PATH,
        },
    );
    let path = config_path();
    let unit = render(include_str!("quorate-gateway.service.j2"), context! { configuration => path.as_str() });
    let mut resources = vec![
        Resource::package("haproxy"),
        Resource::User { name: AGENT_ACCOUNT.to_owned() },
        directory(DIRECTORY, "root", "root", 0o755),
    ];
    resources.extend(certificates::desired(at, &trigger(UnitEffect::Reload)));
    resources.extend(ca_files.into_values());
    resources.push(plain_file(&path, content, vec![trigger(UnitEffect::Reload)]));
    resources.push(plain_file(&format!("/etc/systemd/system/{UNIT}"), unit, vec![trigger(UnitEffect::Restart)]));
    resources
}
