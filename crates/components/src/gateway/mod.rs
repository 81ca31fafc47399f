//! The ingress gateways: a [`proxy`] in front of the services, or a placeholder [`page`] while nothing is published.

mod backend_tls;
pub(crate) mod certificates;
pub(crate) mod page;
pub(crate) mod placement;
pub(crate) mod proxy;
mod real_server;

use model::{Cluster, EndpointKind, Host};
use placement::{hosts, is_served_by_platform};
use wire::{Fault, Note, Probe, ProbeKind, Resource};

use crate::component::*;
use crate::shared::ids::{self, GATEWAY as ID};
use crate::shared::{Catalog, probe, services, units};

pub struct Gateway(pub Catalog);
declare_component!(Gateway, DESCRIPTOR, [Disruption, FailureModel, Monitoring]);

/// The active unit, and the unit of the other mode.
fn units(cluster: &Cluster) -> [&'static str; 2] {
    if placement::uses_proxy(cluster) { [units::GATEWAY, page::UNIT] } else { [page::UNIT, units::GATEWAY] }
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[page::PACKAGE],
    order: Order {
        after: &[ids::KERNEL],
        // Routes change after the services, so that a rolled-back service keeps its routes.
        after_upgrade_of: &[ids::SERVICE],
        before: &[ids::VIP],
        ..Order::ANY
    },
    processes: &["nginx", "haproxy"],
    metrics: &[certificates::EXPIRY_METRIC],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Gateway {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        hosts(cluster)
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let [serving, other] = units(at.cluster);
        let mut resources = if placement::uses_proxy(at.cluster) { proxy::desired(at) } else { page::desired(at) };
        resources.extend(real_server::desired(at));
        // The former unit holds the ports, and the normal cleanup would stop it only after the new one has started.
        let former = Resource::Unit { name: other.to_owned(), enabled: false, active: false };
        let is_managed =
            at.facts.owned.contains(&former.key()) && !services::is_health_checked_unit(at.cluster, at.host, other);
        resources.extend(is_managed.then_some(former));
        resources.push(Resource::Unit { name: serving.to_owned(), enabled: true, active: true });
        resources
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let ports = if placement::uses_proxy(cluster) {
            proxy::ports(cluster, host).into_keys().collect()
        } else {
            page::ports(cluster)
        };
        ports.into_iter().map(|port| Port::Tcp(port, Caller::Clients)).collect()
    }
}

impl Disruption for Gateway {
    fn vip_roles(&self, _cluster: &Cluster) -> VipRoles {
        VipRoles { serves: true, redirects: true, assigns: false }
    }
}

impl FailureModel for Gateway {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let any = |hosts: Vec<&Host>| {
            (!hosts.is_empty()).then(|| Rule::Any(hosts.iter().map(|h| Rule::up(ID, &h.name)).collect()))
        };
        let rule = |endpoint: &model::Endpoint| match &endpoint.kind {
            // The virtual IP's rule covers the gateways behind it.
            EndpointKind::Vip(_) => None,
            // Clients know only this gateway.
            EndpointKind::Host { host } => Some(Rule::up(ID, host)),
            EndpointKind::External { .. } | EndpointKind::Dns { .. } => any(cluster.gateways()),
        };
        if !placement::uses_proxy(cluster) && cluster.endpoint(model::PLATFORM).is_none() {
            return any(cluster.gateways()).map(|rule| (Capability::Ingress, rule)).into_iter().collect();
        }
        let served = cluster
            .endpoints
            .iter()
            .filter(|e| e.proxied || (e.name == model::PLATFORM && !is_served_by_platform(cluster)));
        served.filter_map(|endpoint| Some((self.0.endpoint_capability(endpoint), rule(endpoint)?))).collect()
    }

    fn failure_modes(&self, cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(units(cluster)[0], None)
    }
}

impl Monitoring for Gateway {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        if placement::uses_proxy(cluster) {
            return proxy::probes(cluster, host);
        }
        page::ports(cluster)
            .into_iter()
            .map(|port| probe(ID, &format!("http-{port}"), page::health_probe(cluster, host, port)))
            .collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // Two probe connections per second would be forwarded to the servers and fill their logs.
        let local_probes = self
            .probes(cluster, host)
            .into_iter()
            .filter(|p| !matches!(p.kind, ProbeKind::Listens { .. } | ProbeKind::HaproxyBackends { .. }));
        local_probes.map(|p| ((!matches!(p.kind, ProbeKind::Expiry { .. })).then_some(ID), p)).collect()
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        certificates::alert_rule(cluster).into_iter().collect()
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        reports.values().flatten().filter(|r| r.component == ID).filter_map(certificates::expiry_warning).collect()
    }
}
