//! The user's services on a host, and their units.

use model::{Cluster, Host, Program, Service};

/// Those on a host that have a health check.
pub fn checked<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = &'c Service> {
    cluster.services.iter().filter(|service| service.health.is_some() && service.hosts().contains(&host.name))
}

/// Those on a host whose state the gateways ask its agent for.
pub fn published<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = &'c Service> {
    checked(cluster, host).filter(|service| !service.routes.is_empty())
}

/// Whether somebody else starts one of those.
pub fn theirs(cluster: &Cluster, host: &Host) -> bool {
    checked(cluster, host).any(|service| service.run.is_none())
}

/// Whether one of those is this unit.
pub fn runs(cluster: &Cluster, host: &Host, unit: &str) -> bool {
    checked(cluster, host).filter_map(self::unit).any(|own| own == unit)
}

/// `None`: somebody else starts it.
pub fn unit(service: &Service) -> Option<String> {
    Some(match &service.run.as_ref()?.program {
        Program::Unit(unit) => unit.clone(),
        Program::Image { .. } | Program::Command(_) | Program::Export { .. } => wire::service::unit(&service.name),
    })
}

/// The unit that runs on each of its hosts: the server's own, or its keeper.
pub fn enabled(service: &Service) -> Option<String> {
    if service.is_singleton() { Some(wire::singleton::keeper(&service.name)) } else { unit(service) }
}
