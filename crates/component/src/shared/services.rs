//! The user's services on a host, and their units.

use model::{Cluster, Host, Program, Service};

/// The services on a host that have a health check.
pub fn with_health_check<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = &'c Service> {
    cluster.services.iter().filter(|service| service.health.is_some() && service.hosts().contains(&host.name))
}

/// The health-checked services on a host that have routes. The gateways query the agent for their state.
pub fn published<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = &'c Service> {
    with_health_check(cluster, host).filter(|service| !service.routes.is_empty())
}

/// Whether the host has a health-checked service that Quorate does not start.
pub fn has_unmanaged(cluster: &Cluster, host: &Host) -> bool {
    with_health_check(cluster, host).any(|service| service.run.is_none())
}

/// Whether this is the unit of a health-checked service on the host.
pub fn is_health_checked_unit(cluster: &Cluster, host: &Host, unit: &str) -> bool {
    with_health_check(cluster, host).filter_map(self::unit).any(|own| own == unit)
}

/// The service's unit; `None` if Quorate does not start it.
pub fn unit(service: &Service) -> Option<String> {
    Some(match &service.run.as_ref()?.program {
        Program::Unit(unit) => unit.clone(),
        Program::Image { .. } | Program::Command(_) | Program::Export { .. } => wire::service::unit(&service.name),
    })
}

/// The unit that is enabled on each of a service's hosts: the server's own, or a singleton's lease controller.
pub fn enabled_unit(service: &Service) -> Option<String> {
    if service.is_singleton() { Some(wire::singleton::lease_controller_unit(&service.name)) } else { unit(service) }
}
