//! Validation of service placement and health checks. See [`super::run`] for `run` and [`super::routes`] for `publish`.

use std::collections::BTreeSet;

use super::fields::{check_format, is_alphanumeric_or, len_i64, refuse_keys_requiring, report_unknown};
use super::hosts::{self, CheckedHost};
use super::service_context::ServiceContext;
use super::{Findings, compose, names, routes, run, ssh};
use crate::capability::Capability;
use crate::problem::Code;
use crate::service::{Health, Service, ServiceAccount, ServicePlacement};
use crate::types::{HostName, Role};
use crate::yaml::At;
use crate::{codes, raw};

pub(super) fn check(context: ServiceContext<'_>, found: &mut Findings) -> Vec<Service> {
    let raw = &context.spec.services;
    names::check_unique("service", raw.iter().map(|s| &s.name), found);
    let known: BTreeSet<&str> = context.hosts.iter().map(CheckedHost::name).collect();
    let mut routes = routes::RouteTable::new(context);
    raw.iter().filter_map(|raw| service(raw, context, &known, &mut routes, found)).collect()
}

fn service(
    raw: &raw::Service,
    context: ServiceContext<'_>,
    known: &BTreeSet<&str>,
    routes: &mut routes::RouteTable<'_>,
    found: &mut Findings,
) -> Option<Service> {
    names::check_label("service", &raw.name, found);
    let keys = [
        ("run", raw.run.as_ref().map(|at| at.span)),
        ("ports", raw.ports.as_ref().map(|at| at.span)),
        ("health", raw.health.as_ref().map(|at| at.span)),
        ("publish", raw.publish.first().map(|at| at.span)),
    ];
    if raw.external.is_some() {
        refuse_keys_requiring("hosts", keys, found);
    } else {
        refuse_keys_requiring("external", [("account", raw.account.as_ref().map(|at| at.span))], found);
    }
    let account = raw.account.as_ref().and_then(|At { value: account, .. }| {
        Some(ServiceAccount {
            user: account.user.value.clone(),
            password: ssh::password_source(&account.password_from, found)?,
        })
    });
    let capability = capability(raw, keys.iter().any(|(_, span)| span.is_some()), found);
    let place = placement(raw, context.hosts, known, found);
    let routes: Vec<_> = raw.publish.iter().filter_map(|at| routes.add(&raw.name.value, at, found)).collect();
    let additional = raw.ports.iter().flat_map(|at| &at.value).flat_map(|at| compose::ports(at, found));
    let mut ports: Vec<u16> = routes.iter().map(|route| route.port).chain(additional).collect();
    let health = match &raw.health {
        Some(at) => health(
            at,
            ports.first().copied(),
            !raw.publish.is_empty() || raw.ports.as_ref().is_some_and(|at| !at.value.is_empty()),
            found,
        ),
        None => ports.first().map(|&port| Health::Tcp { port }).or(raw.run.as_ref().map(|_| Health::Runs)),
    };
    if let Some(Health::Http { port, .. } | Health::Grpc { port, .. } | Health::Tcp { port }) = health {
        ports.push(port);
    }
    ports.sort_unstable();
    ports.dedup();
    let run = raw.run.as_ref().and_then(|at| run::check(raw, at, &ports, context, found));
    let (name, place, capability) = (raw.name.value.clone(), place?, capability?);
    let service = Service { name, place, capability, run, health, ports, routes, vip: None, account };
    // An invalid route has already been reported.
    let spare = raw
        .run
        .as_ref()
        .and_then(|at| at.value.spare_port.as_ref())
        .filter(|_| service.routes.len() == raw.publish.len());
    if let Some((why, at)) = run::spare_port_conflict(&service).zip(spare) {
        found.add(codes::NOT_BESIDE.at(at.span).arg("service", &service.name).arg("why", why));
    }
    Some(service)
}

fn capability(raw: &raw::Service, is_optional: bool, found: &mut Findings) -> Option<Capability> {
    let Some(at) = &raw.capability else {
        if !is_optional {
            found.add(codes::MISSING_KEY.at(raw.name.span).arg("key", "capability"));
        }
        return Some(Capability::Control);
    };
    let capability = Capability::from_id(&at.value).filter(|it| Capability::FOR_SERVICES.contains(it));
    if capability.is_none() {
        report_unknown(
            codes::UNKNOWN_CAPABILITY,
            "capability",
            at,
            &Capability::FOR_SERVICES.map(Capability::id),
            found,
        );
    }
    capability
}

/// Validates a health check. `published` is set if the service lists any port, even an invalid one.
fn health(at: &At<raw::Health>, first_port: Option<u16>, published: bool, found: &mut Findings) -> Option<Health> {
    let raw = &at.value;
    if raw.grpc.is_some() && (raw.http.is_some() || raw.command.is_some()) {
        found.add(codes::ONE_OF.at(at.span).arg("key", "health").arg("keys", "http, grpc, command"));
    }
    if let Some(command) = &raw.command {
        if raw.http.is_some() || raw.port.is_some() {
            found.add(codes::ONE_OF.at(at.span).arg("key", "health").arg("keys", "http, port, command"));
        }
        let program = command.value.list().first().map_or("", |arg| arg.value.as_str());
        check_format("program", program, command.span, program.starts_with('/'), found);
        return Some(Health::Command(command.value.list().iter().map(|arg| arg.value.clone()).collect()));
    }
    if raw.port.is_none() && first_port.is_none() && !published {
        found.add(codes::MISSING_KEY.at(at.span).arg("key", "port"));
    }
    let port = raw.port.as_ref().map_or(first_port, |at| found.port(at))?;
    if let Some(At { value: name, span }) = &raw.grpc {
        // `grpc: true` would ask for a service of that name.
        let is_valid = name.is_empty()
            || (is_alphanumeric_or(name, "._-/") && name.len() <= 255 && name != "true" && name != "false");
        return Some(Health::Grpc { port, service: check_format("grpc", name, *span, is_valid, found) });
    }
    Some(raw.http.as_ref().map_or(Health::Tcp { port }, |path| {
        let is_valid = path.value.starts_with('/') && is_alphanumeric_or(&path.value, "/._~-?=&%+,:");
        Health::Http { port, path: check_format("path", &path.value, path.span, is_valid, found) }
    }))
}

fn placement(
    raw: &raw::Service,
    hosts: &[CheckedHost<'_>],
    known: &BTreeSet<&str>,
    found: &mut Findings,
) -> Option<ServicePlacement> {
    let problem = |code: Code, span| code.at(span).arg("service", &raw.name.value);
    if raw.role.is_none() {
        refuse_keys_requiring("role", [("replicas", raw.replicas.as_ref().map(|at| at.span))], found);
    }
    let (chosen, span) = match (&raw.hosts, &raw.role, &raw.external) {
        (Some(list), None, None) => (check_host_list(&raw.name.value, &list.value, hosts, known, found), list.span),
        (None, Some(role), None) => (hosts_with_role(role, raw.replicas.as_ref(), hosts, found)?, role.span),
        (None, None, None) => (vec![], raw.name.span),
        (None, None, Some(external)) => {
            names::check_server(&external.value.address, found);
            if let Some(needs) = &raw.needs {
                found.add(problem(codes::NEEDS_WITHOUT_HOSTS, needs.span));
            }
            return Some(ServicePlacement::External { address: external.value.address.value.clone() });
        }
        (Some(list), Some(_), None) => {
            found.add(codes::ONE_OF.at(list.span).arg("key", &raw.name.value).arg("keys", "hosts, role"));
            return None;
        }
        (.., Some(_)) => {
            found.add(problem(codes::SERVICE_PLACE_SEVERAL, raw.name.span));
            return None;
        }
    };
    if chosen.is_empty() {
        found.add(problem(codes::SERVICE_PLACE_NONE, span));
        return None;
    }
    let needs = raw.needs.as_ref().map_or(Some(1), |n| found.number("needs", n, 1, len_i64(&chosen)))?;
    Some(ServicePlacement::Hosts { hosts: chosen, needs })
}

fn hosts_with_role(
    at: &At<String>,
    replicas: Option<&At<i64>>,
    hosts: &[CheckedHost<'_>],
    found: &mut Findings,
) -> Option<Vec<HostName>> {
    let Some(role) = Role::from_name(&at.value) else {
        let expected = Role::ALL.map(Role::as_str);
        let finding = codes::UNKNOWN_CHOICE.at(at.span).arg("key", "role").arg("value", &at.value);
        found.add(finding.arg("nearest", found.nearest(&at.value, expected)).arg("expected", expected.join(", ")));
        return None;
    };
    let mut matching: Vec<HostName> =
        hosts.iter().filter(|h| h.roles.contains(&role)).map(|h| h.name().into()).collect();
    if hosts.iter().any(|h| h.has_invalid_roles) {
        return None;
    }
    if let Some(replicas) = replicas.filter(|_| !matching.is_empty()) {
        matching.truncate(found.number("replicas", replicas, 1, len_i64(&matching))?);
    }
    Some(matching)
}

pub(super) fn check_host_list(
    service: &str,
    list: &[At<String>],
    hosts: &[CheckedHost<'_>],
    known: &BTreeSet<&str>,
    found: &mut Findings,
) -> Vec<HostName> {
    let mut seen = BTreeSet::new();
    for at in list {
        if !seen.insert(at.value.as_str()) {
            let finding = codes::DUPLICATE_SERVICE_HOST.at(at.span).arg("name", &at.value);
            found.add(finding.arg("service", service));
        } else if !known.contains(at.value.as_str()) {
            hosts::lookup(at, hosts, found);
        }
    }
    list.iter().map(|at| HostName::from(at.value.as_str())).collect()
}
