//! Validation of routes: each uses ports of an endpoint that Quorate serves, and no request matches two services.

use std::collections::{BTreeMap, BTreeSet};

use super::fields::{check_format, is_alphanumeric_or, refuse_keys_requiring, report_unknown};
use super::service_context::ServiceContext;
use super::{Findings, backend_tls, endpoint_proxy, fields, names};
use crate::problem::Span;
use crate::service::{Protocol, Route};
use crate::types::{Endpoint, PLATFORM};
use crate::yaml::At;
use crate::{codes, raw};

/// The idle timeout from Rancher's guide, whose agents' connections are idle for minutes.
const DEFAULT_TIMEOUT_S: u32 = 900;
/// A stream such as a watch can be idle for hours, and HTTP/2 pings do not reset HAProxy's timers.
const GRPC_TIMEOUT_S: u32 = 86_400;

/// The routes checked so far, to detect conflicts.
pub(super) struct RouteTable<'a> {
    context: ServiceContext<'a>,
    /// The endpoint ports that have a TCP passthrough route.
    tcp: BTreeSet<(&'a str, i64)>,
    /// The service for each (endpoint, port, host name, path, is gRPC). Gateways recognise gRPC by its content type.
    taken: BTreeMap<(String, u16, String, String, bool), String>,
}

pub(super) fn endpoint_of(raw: &raw::Route) -> &str {
    raw.endpoint.as_ref().map_or(PLATFORM, |at| &at.value)
}

impl<'a> RouteTable<'a> {
    pub(super) fn new(context: ServiceContext<'a>) -> Self {
        let all = context.spec.services.iter().flat_map(|service| &service.publish).map(|at| &at.value);
        let tcp = all.filter(|raw| raw.protocol.as_ref().is_some_and(|at| at.value == Protocol::Tcp.as_str()));
        let tcp = tcp.map(|raw| (endpoint_of(raw), raw.at.as_ref().unwrap_or(&raw.port).value)).collect();
        Self { context, tcp, taken: BTreeMap::new() }
    }

    pub(super) fn add(&mut self, service: &str, at: &At<raw::Route>, found: &mut Findings) -> Option<Route> {
        let (raw, span) = (&at.value, Span { len: 0, ..at.span });
        let protocol =
            fields::parse_keyword("protocol", raw.protocol.as_ref(), &Protocol::ALL, Protocol::as_str, found);
        if protocol == Protocol::Tcp {
            let keys = [
                ("hosts", raw.hosts.as_ref().map(|at| at.span)),
                ("path", raw.path.as_ref().map(|at| at.span)),
                ("maxBodyMib", raw.max_body_mib.as_ref().map(|at| at.span)),
            ];
            refuse_keys_requiring("protocol: http", keys, found);
        }
        let grpc = protocol == Protocol::Grpc;
        if grpc {
            // A stream declares no length.
            refuse_keys_requiring(
                "protocol: http",
                [("maxBodyMib", raw.max_body_mib.as_ref().map(|at| at.span))],
                found,
            );
        }
        let name = |at: &At<String>| {
            let name = at.value.to_ascii_lowercase();
            check_format("host", &name, at.span, names::is_dns_name(name.strip_prefix("*.").unwrap_or(&name)), found)
        };
        let hosts: Vec<String> = raw.hosts.iter().flat_map(|at| &at.value).map(name).collect();
        let path = raw.path.as_ref().map_or_else(String::new, |at| {
            let is_valid = at.value.starts_with('/') && is_alphanumeric_or(&at.value, "/._~-");
            check_format("path", &at.value, at.span, is_valid, found).trim_end_matches('/').to_owned()
        });
        let mut number = |key, at: &Option<At<i64>>, max| at.as_ref().and_then(|at| found.number(key, at, 1, max));
        let timeout_s = number("timeoutSeconds", &raw.timeout_seconds, 604_800);
        let timeout_s = timeout_s.unwrap_or(if grpc { GRPC_TIMEOUT_S } else { DEFAULT_TIMEOUT_S });
        let max_body_mib = number("maxBodyMib", &raw.max_body_mib, 1 << 20);
        let backend_tls = raw.backend_tls.as_ref().map(|at| backend_tls::check(at, &hosts, found));
        let port = found.port(&raw.port)?;
        let endpoint = self.endpoint(raw, span, found)?;
        let at = self.ports(raw, protocol, endpoint, span, found)?;
        let names = if hosts.is_empty() { vec![String::new()] } else { hosts.clone() };
        let keys = at.iter().flat_map(|port| names.iter().map(move |name| (*port, name.clone())));
        let mut others = keys.filter_map(|(port, name)| {
            self.taken.insert((endpoint.name.clone(), port, name, path.clone(), grpc), service.to_owned())
        });
        if let Some(other) = others.next() {
            found.add(codes::DUPLICATE_ROUTE.at(span).arg("service", service).arg("other", other));
        }
        let (endpoint, sticky) = (endpoint.name.clone(), raw.sticky);
        Some(Route { endpoint, protocol, port, at, hosts, path, timeout_s, max_body_mib, sticky, backend_tls })
    }

    fn endpoint(&self, raw: &raw::Route, span: Span, found: &mut Findings) -> Option<&'a Endpoint> {
        let name = At { value: endpoint_of(raw).to_owned(), span: raw.endpoint.as_ref().map_or(span, |at| at.span) };
        let declared: Vec<&str> = self.context.spec.endpoints.iter().map(|e| e.name.value.as_str()).collect();
        if !declared.contains(&name.value.as_str()) {
            report_unknown(codes::UNKNOWN_ENDPOINT, "name", &name, &declared, found);
        }
        let endpoint = self.context.endpoints.iter().find(|endpoint| endpoint.name == name.value)?;
        endpoint_proxy::require_gateways(endpoint, self.context.hosts, name.span, found).then_some(endpoint)
    }

    /// The endpoint ports on which a route is served.
    fn ports(
        &self,
        raw: &raw::Route,
        protocol: Protocol,
        endpoint: &Endpoint,
        span: Span,
        found: &mut Findings,
    ) -> Option<Vec<u16>> {
        let tcp = protocol == Protocol::Tcp;
        let is_usable = |port: &u16| match &endpoint.tls {
            Some(tls) if tls.ports.contains(port) => !tcp,
            _ => tcp || !self.tcp.contains(&(endpoint.name.as_str(), i64::from(*port))),
        };
        let free: Vec<u16> = endpoint.ports.iter().copied().filter(is_usable).collect();
        let wanted = raw.at.as_ref().or(tcp.then_some(&raw.port));
        let chosen: Vec<u16> =
            free.iter().copied().filter(|p| wanted.is_none_or(|at| at.value == i64::from(*p))).collect();
        if chosen.is_empty() && !endpoint.ports.is_empty() {
            let free = free.iter().map(u16::to_string).collect::<Vec<_>>().join(", ");
            let finding = codes::ROUTE_PORT.at(wanted.map_or(span, |at| at.span)).arg("endpoint", &endpoint.name);
            found.add(finding.arg("free", if free.is_empty() { "none" } else { &free }));
        }
        Some(chosen).filter(|chosen| !chosen.is_empty())
    }
}
